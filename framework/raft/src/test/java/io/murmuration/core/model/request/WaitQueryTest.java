package io.murmuration.core.model.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Encoded;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Pins the bytes of long polls, which nodes of different releases exchange. */
final class WaitQueryTest {
    private static final Encoded VALUE = new Encoded(7, "Type", new byte[] {1, 2});

    private static Encoded sent(String manifest, String hex) {
        return new Encoded(-0x574149, manifest, HexFormat.of().parseHex(hex));
    }

    private static Encoded cut(Encoded whole, int length) {
        return new Encoded(whole.serializer(), whole.manifest(), Arrays.copyOf(whole.bytes(), length));
    }

    @Test
    void keepsTheBytesOfAQuery() {
        WaitQuery query = new WaitQuery(VALUE, "ab", 3_000);

        assertThat(query.wrapped()).isEqualTo(sent("Type", "01" + "00000007" + "00000bb8" + "026162" + "0102"));
        assertThat(WaitQuery.of(query.wrapped())).isEqualTo(query);
    }

    @Test
    void keepsTheBytesOfEachReply() {
        requireBytes(new WaitReply.Unchanged(), sent("", "01"));
        requireBytes(new WaitReply.Changed("ab", VALUE), sent("Type", "02" + "00000007" + "026162" + "0102"));
        requireBytes(new WaitReply.Failed("é"), sent("", "03c3a9"));
    }

    private static void requireBytes(WaitReply reply, Encoded bytes) {
        assertThat(reply.wrapped()).isEqualTo(bytes);
        assertThat(WaitReply.of(bytes)).isEqualTo(reply);
    }

    @Test
    void readsNeitherOrdinaryValuesNorUnknownOrTruncatedOnes() {
        assertThat(WaitQuery.of(VALUE)).isNull();
        assertThat(WaitReply.of(VALUE)).isNull();
        assertThat(WaitQuery.of(sent("", "02" + "00".repeat(20)))).isNull();
        assertThat(WaitReply.of(sent("", "04" + "01".repeat(20)))).isNull();
        for (int length = 0; length < 12; length++) {
            assertThat(WaitQuery.of(cut(new WaitQuery(VALUE, "ab", 1).wrapped(), length)))
                    .isNull();
        }
        for (int length = 0; length < 8; length++) {
            assertThat(WaitReply.of(cut(new WaitReply.Changed("ab", VALUE).wrapped(), length)))
                    .isNull();
        }
    }
}
