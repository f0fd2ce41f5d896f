package io.murmuration.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SimpleTimeZone;
import java.util.TimeZone;
import java.util.TreeSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bytes of a value and their meaning depend neither on the node nor on the rules of its JDK. */
class CodecAcrossNodesTest {
    record Upload(Path target) implements Command<Void> {}

    record Due(java.sql.Date day) implements Command<Void> {}

    record Meeting(ZonedDateTime at, Map<ZonedDateTime, Long> slots) implements Command<Void> {}

    record Office(TimeZone zone) implements Command<Void> {}

    enum Tier {
        BASIC,
        GOLD
    }

    enum Reordered {
        GOLD,
        BASIC
    }

    record Plan(@JsonFormat(shape = JsonFormat.Shape.NUMBER) List<Tier> tiers) {}

    record ReorderedPlan(
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) List<Reordered> tiers) {}

    record Route(List<String> stops, Set<String> tags, Optional<String> note) implements Command<Void> {
        Route {
            stops = stops.stream().sorted().toList();
            tags = new TreeSet<>(tags);
        }
    }

    record Note(Optional<JsonNode> extra, Optional<Optional<String>> text, Optional<OptionalInt> count)
            implements Command<Void> {}

    record Dated(
            @JsonFormat(pattern = "yyyy-dd-MM") Optional<LocalDate> swapped,
            @JsonFormat(pattern = "dd.MM.yyyy") Optional<List<LocalDate>> days,
            @JsonFormat(shape = JsonFormat.Shape.ARRAY) Optional<LocalDate> parts,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Optional<Instant> seconds)
            implements Command<Void> {}

    @AutoClose
    private static final Codecs CODECS = new Codecs();

    private static Encoded stored(Class<?> type, Map<String, ?> fields) throws IOException {
        return new Encoded(
                CborSerializer.IDENTIFIER, type.getName(), new ObjectMapper(Parsers.cbor()).writeValueAsBytes(fields));
    }

    @Test
    void aPathIsEncodedAlikeWhetherOrNotItIsADirectory(@TempDir Path parent) throws IOException {
        Codec codec = CODECS.of(Upload.class);
        Upload upload = new Upload(parent.resolve("uploads"));
        Encoded without = codec.encode(upload);
        byte[] hash = codec.hashState(upload, () -> false);

        Files.createDirectory(upload.target());

        assertThat(codec.encode(upload)).isEqualTo(without);
        assertThat(codec.hashState(upload, () -> false)).isEqualTo(hash);
        assertThat(codec.copy(new Upload(parent.getRoot()))).isEqualTo(new Upload(parent.getRoot()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTC", "America/Los_Angeles", "Asia/Tokyo"})
    void anSqlDateIsWrittenAsItIsReadInEveryTimeZone(String zone) throws IOException {
        Codec codec = CODECS.of(Due.class);
        Encoded stored = stored(Due.class, Map.of("day", "2020-03-04"));
        TimeZone former = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        try {
            assertThat(new String(codec.encodeEntity(codec.decode(stored)).bytes(), UTF_8))
                    .contains("2020-03-04");
        } finally {
            TimeZone.setDefault(former);
        }
    }

    /** The zones had or were to have these offsets under other rules than this JDK's. The last time is in a gap. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "2030-07-01T09:00:00-04:00[America/Asuncion]",
                "1930-01-01T00:00:00.000000001+00:19:32[Europe/Amsterdam]",
                "2026-03-29T02:30:00+01:00[Europe/Berlin]"
            })
    void aZonedTimeKeepsItsLocalTimeAndOffsetWhenTheRulesChange(String text) throws IOException {
        Codec codec = CODECS.of(Meeting.class);

        Meeting read = (Meeting) codec.decode(stored(Meeting.class, Map.of("at", text, "slots", Map.of(text, 1))));

        assertThat(DateTimeFormatter.ISO_ZONED_DATE_TIME.format(read.at())).isEqualTo(text);
        assertThat(read.slots()).containsOnlyKeys(read.at());
        assertThat(codec.decode(codec.encodeEntity(read))).isEqualTo(read);
    }

    /** Release 0.1.0 logged the id of a custom zone, which every replica read as GMT. */
    @ParameterizedTest
    @ValueSource(strings = {"Plant", "Acme/Plant", "Europe/Plant"})
    void aCustomTimeZoneIsRefusedButItsLogStillReplays(String id) throws IOException {
        Codec codec = CODECS.of(Office.class);

        assertThatThrownBy(() -> codec.encode(new Office(new SimpleTimeZone(3_600_000, id))))
                .hasMessageContaining("Office.zone");
        assertThat(codec.decode(stored(Office.class, Map.of("zone", id))))
                .isEqualTo(new Office(TimeZone.getTimeZone("GMT")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"GMT", "GMT0", "Etc/GMT", "UTC", "GMT+05:30", "Europe/London"})
    void aKnownTimeZoneIsKept(String id) {
        Office office = new Office(TimeZone.getTimeZone(id));

        assertThat(CODECS.of(Office.class).copy(office)).isEqualTo(office);
    }

    @Test
    void theOrderOfAnEnumCountsWhereAFieldStoresItsPositions() {
        AnnotationDigest digest =
                new AnnotationDigest(any -> "same", CODECS.cbor().mapper());

        assertThat(digest.of(Plan.class)).isNotEqualTo(digest.of(ReorderedPlan.class));
    }

    @Test
    void aReorderedListIsAlteredButNotAReorderedSetOrANewField() throws IOException {
        Codec codec = CODECS.of(Route.class);
        Encoded unsorted = stored(Route.class, Map.of("stops", List.of("b", "a"), "tags", List.of()));
        Encoded sorted = stored(Route.class, Map.of("stops", List.of("a", "b"), "tags", List.of("b", "a")));

        assertThat(codec.isAltered(unsorted, codec.decode(unsorted))).isTrue();
        assertThat(codec.isAltered(sorted, codec.decode(sorted))).isFalse();
    }

    @Test
    void aMissingOptionalIsEmptyWhateverItHolds() throws IOException {
        Codec codec = CODECS.of(Note.class);
        Note empty = new Note(Optional.empty(), Optional.empty(), Optional.empty());
        Note present = new Note(
                Optional.of(NullNode.instance), Optional.of(Optional.empty()), Optional.of(OptionalInt.empty()));

        assertThat(codec.decode(stored(Note.class, Map.of()))).isEqualTo(empty);
        assertThat(codec.copy(empty)).isEqualTo(empty);
        assertThat(codec.copy(present)).isEqualTo(present);
    }

    @Test
    void jsonHasATimeInTheFormatOfItsFieldOrInIso8601() throws IOException {
        Codec codec = CODECS.of(Dated.class);
        ValueJson json = ValueJson.of(codec);
        LocalDate day = LocalDate.of(2020, 3, 4);
        Dated dated = new Dated(
                Optional.of(day),
                Optional.of(List.of(day)),
                Optional.of(day),
                Optional.of(Instant.ofEpochSecond(1_600_000_000, 123_456_789)));

        assertThat(json.read(Dated.class, json.writeByClass(dated))).isEqualTo(dated);
        assertThat(((Dated) json.read(Dated.class, "{\"days\":[\"2020-03-04\"]}".getBytes(UTF_8))).days())
                .contains(List.of(day));
        assertThatThrownBy(() -> json.read(Dated.class, "{\"days\":[\"31.02.2020\"]}".getBytes(UTF_8)))
                .hasMessageContaining("31.02.2020");
    }
}
