package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.PartNames;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Table;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A value names the forms that a release must read, wherever they are in it. */
@SuppressWarnings({"SameNameButDifferent", "ArrayRecordComponent"}) // two releases of the same types
final class FieldTypesTest {

    private static Releases releases;
    private static Codec before;
    private static Codec after;

    static final class Before {
        record Fee(int cents) {}

        record Line(long amount) {}

        record Tag(String text) {}

        sealed interface Change extends Command<Void> {}

        record Count(int value) implements Change {}

        record Pay(Optional<Line> line) implements Change {}

        record Spread(Map<Integer, List<Integer>> parts, int[] rest) implements Change {}

        record Name(String text, Set<String> others) implements Change {}

        record Charge(Fee fee, Tag tag) implements Change {}
    }

    static final class After {
        record Price(String cents) {}

        record Line(BigDecimal amount) {}

        record Label(String text) {}

        sealed interface Change extends Command<Void> {}

        record Count(long number) implements Change {}

        record Pay(Optional<Line> line) implements Change {}

        record Spread(Map<Long, List<Long>> parts, long[] rest) implements Change {}

        record Name(Optional<String> text, List<String> others) implements Change {}

        record Charge(Price fee, Label tag) implements Change {}
    }

    @BeforeAll
    static void start() {
        releases = new Releases();
        var system = releases.system(
                FieldTypesTest.class, "\"~After\" = \"~Before\"\n\"~After$Count#number\" = \"value\"", "");
        after = Releases.codec(system, 0L, After.Change.class);
        before = Releases.codec(releases.system(""), 0L, Before.Change.class);
    }

    @AfterAll
    static void stop() {
        releases.close();
    }

    private static List<String> namesOf(String form) {
        return List.of(form.substring(PartNames.placeOf(form).length()).split("\\|", -1));
    }

    private static List<String> lacking(Codec leader, Encoded value, Codec voter) {
        return leader.partsOf(value).stream()
                .filter(PartNames::isForm)
                .filter(form -> {
                    assertThat(leader.typeParts()).contains(form);
                    List<String> read = voter.typeParts().stream()
                            .filter(part -> part.startsWith(PartNames.placeOf(form)))
                            .flatMap(part -> namesOf(part).stream())
                            .toList();
                    return !read.isEmpty() && Collections.disjoint(read, namesOf(form));
                })
                .map(form -> form.replaceAll(".*\\$|\\|.*", ""))
                .sorted()
                .toList();
    }

    private static List<String> lackingBefore(After.Change value) {
        return lacking(after, after.encode(value), before);
    }

    @Test
    void aWholeNumberNeedsOnlyATypeThatHoldsIt() {
        long large = 1L << 31;
        assertThat(lackingBefore(new After.Count(large - 1))).isEmpty();
        assertThat(lackingBefore(new After.Count(large))).containsExactly("Count#value:long");
        assertThat(lackingBefore(new After.Spread(Map.of(1L, List.of(2L)), new long[] {3})))
                .isEmpty();
        assertThat(lackingBefore(new After.Spread(Map.of(large, List.of(2L, -large - 1)), new long[] {large})))
                .containsExactly("Spread#parts[0][0]:long", "Spread#parts[1]:long", "Spread#rest[0]:long");
    }

    @Test
    void anyOtherValueNeedsItsOwnForm() {
        assertThat(lackingBefore(new After.Pay(Optional.of(new After.Line(BigDecimal.TEN)))))
                .containsExactly("Line#amount:BigDecimal");
        assertThat(lackingBefore(new After.Name(Optional.of("a"), List.of("b"))))
                .isEmpty();
        assertThat(lackingBefore(new After.Name(Optional.empty(), List.of("b", "b"))))
                .containsExactly("Name#others:List", "Name#text:absent");
    }

    @Test
    void aRowOfAWiderNumberNeedsThatTypeWhateverItsValue() {
        var system = releases.system("");
        Function<Class<?>, Codec> withRows = type -> GroupCodec.forGroup(
                system,
                Group.of(
                        "g",
                        Entities.startingFrom(new Before.Fee(0), Before.Count.class, count -> "key")
                                .table(Table.of("sums", type))
                                .on(Before.Count.class, (fee, count, meta) -> Applied.of(fee))
                                .build()));
        Codec narrow = withRows.apply(Integer.class);
        Codec wide = withRows.apply(Long.class);
        assertThat(wide.typeParts()).containsAll(wide.partsOfRows("sums")).containsAll(narrow.partsOfRows("sums"));
        assertThat(narrow.typeParts()).doesNotContainAnyElementsOf(wide.partsOfRows("sums"));
    }

    @Test
    void aBareEffectOrEventNeedsItsOwnType() {
        var system = releases.system("");
        Function<Class<?>, Codec> withOutputs = type -> GroupCodec.forGroup(
                system,
                Group.of(
                                "g",
                                Entities.startingFrom(new Before.Fee(0), Before.Count.class, count -> "key")
                                        .on(Before.Count.class, (fee, count, meta) -> Applied.of(fee))
                                        .emitting(type)
                                        .publishing(type, Duration.ofDays(1), 1 << 20)
                                        .build())
                        .handling(type, (effect, delivery) -> new CompletableFuture<>()));
        Codec narrow = withOutputs.apply(Integer.class);
        Codec wide = withOutputs.apply(Long.class);
        Codec records = withOutputs.apply(Before.Tag.class);
        for (boolean event : List.of(false, true)) {
            Set<String> ofLong = wide.partsOfOutput(wide.encode(1L), event);
            assertThat(wide.typeParts()).containsAll(ofLong).containsAll(narrow.partsOfOutput(narrow.encode(1), event));
            assertThat(ofLong)
                    .hasSize(1)
                    .noneMatch(narrow.typeParts()::contains)
                    .noneMatch(PartNames::isOfClass);
            assertThat(records.partsOfOutput(records.encode(new Before.Tag("a")), event))
                    .noneMatch(PartNames::isForm);
        }
    }

    @Test
    void aClassOfAnotherNameIsComparedByItsContents() {
        assertThat(lackingBefore(new After.Charge(new After.Price("1"), new After.Label("a"))))
                .containsExactly("Charge#fee:Price");
    }

    @Test
    void theNarrowerReleasesValuesSuitBothOnEitherLeader() {
        Stream.of(new Before.Count(Integer.MIN_VALUE), new Before.Pay(Optional.of(new Before.Line(10))))
                .map(before::encode)
                .forEach(value -> {
                    assertThat(lacking(before, value, after)).isEmpty();
                    assertThat(lacking(after, value, before)).isEmpty();
                });
    }
}
