package io.murmuration.actor.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.codec.Releases;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.Command;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** A retry with an idempotency key is recognized after a release has changed the command's type harmlessly. */
class CodecContentsTest {
    private static final Releases RELEASES = new Releases();

    record Pay(String to, int cents, List<Fee> fees) implements Command<Long> {}

    record Fee(short code, float rate) {}

    /** The same in a later release. */
    record Transfer(Optional<String> note, List<Charge> fees, BigDecimal cents, String payee, OptionalInt days)
            implements Command<Long> {}

    record Charge(double rate, long code) {}

    private static final Codec FIRST = Releases.codec(RELEASES.system(""), 0L, Pay.class);
    private static final Codec LATER = Releases.codec(
            RELEASES.system(
                    CodecContentsTest.class,
                    "\"~Transfer\" = \"~Pay\", \"~Charge\" = \"~Fee\", \"~Transfer#payee\" = to",
                    ""),
            0L,
            Transfer.class);

    @AfterAll
    static void stop() {
        RELEASES.close();
    }

    private static long first(String to, int cents, Fee... fees) {
        return FIRST.contents(FIRST.encodeForLog(new Pay(to, cents, List.of(fees))));
    }

    private static long later(Optional<String> note, String cents) {
        Transfer transfer =
                new Transfer(note, List.of(new Charge(0.5, 7)), new BigDecimal(cents), "ann", OptionalInt.empty());
        return LATER.contents(LATER.encodeForLog(transfer));
    }

    @Test
    void reorderingWideningAliasesAndEmptyOptionalsKeepACommandEqual() {
        assertThat(later(Optional.empty(), "500")).isEqualTo(first("ann", 500, new Fee((short) 7, 0.5f)));
    }

    @Test
    void tellsDifferentCommandsApart() {
        assertThat(Stream.of(
                        0L,
                        first("ann", 500),
                        first("bob", 500),
                        first("ann", 501),
                        first("ann", 500, new Fee((short) 7, 1f)),
                        first("ann", 500, new Fee((short) 1, 7f)),
                        later(Optional.empty(), "500"),
                        later(Optional.empty(), "5.00"),
                        later(Optional.of(""), "500")))
                .doesNotHaveDuplicates();
    }

    /** Snapshots store it. */
    @Test
    void neverChanges() {
        assertThat(later(Optional.of("note"), "5.25")).isEqualTo(-7832620492724004787L);
    }
}
