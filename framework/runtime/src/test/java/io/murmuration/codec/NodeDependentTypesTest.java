package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.murmuration.machine.Command;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.TimeZone;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class NodeDependentTypesTest {
    record Office(List<TimeZone> zones) implements Command<Void> {}

    record Peer(Optional<InetSocketAddress> address) implements Command<Void> {}

    record Invoice(@JsonFormat(pattern = "d MMM yyyy") LocalDate due) {}

    record Bill(Optional<Invoice> invoice) implements Command<Void> {}

    record Localized(
            @JsonFormat(pattern = "YYYY-ww-e") LocalDate week,
            @JsonFormat(pattern = "yyyy-MM-dd hh:mm a") LocalDateTime clock,
            @JsonFormat(pattern = "yyyy-MM-dd") List<Optional<Date>> days) {}

    record Portable(
            @JsonFormat(pattern = "d MMM yyyy", locale = "en")
            LocalDate named,

            @JsonFormat(pattern = "yyyy-MM-dd", locale = "en")
            Date day,

            @JsonFormat(pattern = "dd.MM.yyyy 'at' HH:mm") LocalDateTime quoted,

            @JsonFormat(pattern = "yyyy-MM-dd'T'HH:mm:ssZZZZZ")
            OffsetDateTime offset,

            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Date millis) {}

    /** Such a class is usable with a serializer of its own. */
    static final class Conflicting {
        @JsonProperty("same")
        int one;

        @JsonProperty("same")
        int other;
    }

    @AutoClose
    private static final Codecs CODECS = new Codecs();

    @Test
    void aGroupWarnsAtItsStartOfWhatAnotherNodeMayReadDifferently() {
        CODECS.expectWarning(Office.class, "a stored TimeZone becomes GMT");
        CODECS.expectWarning(Peer.class, "a stored InetSocketAddress depends on the version of Jackson");
        CODECS.expectWarning(Bill.class, "Invoice.due has no locale");
        assertThat(warningsFor(InetAddress.class)).hasSize(1);
    }

    @Test
    void onlyAPatternThatUsesTheDefaultLocaleGetsAWarning() {
        assertThat(warningsFor(Localized.class)).hasSize(3);
        assertThat(warningsFor(Portable.class)).isEmpty();
        assertThat(warningsFor(Conflicting.class)).isEmpty();
    }

    private static List<String> warningsFor(Class<?> type) {
        return NodeDependentTypes.warningsFor(type, CODECS.cbor().mapper());
    }
}
