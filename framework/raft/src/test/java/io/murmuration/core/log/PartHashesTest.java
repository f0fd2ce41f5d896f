package io.murmuration.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Members compare the forms of their fields by hashes, and all parts if there are too many names. */
final class PartHashesTest {

    private static Set<String> lacking(Set<String> own, Set<String> other) {
        return PartHashes.lacking(own, PartHashes.announcementOf(Set.of("A"), other));
    }

    @Test
    void onlyTheNarrowerReleaseLacksAForm() {
        Set<String> narrow = Set.of("A#x:int", "A#x:null");
        Set<String> wide = Set.of("A#x:int", "A#x:long", "A#x:null");
        assertThat(lacking(wide, narrow)).containsExactly("A#x:long");
        assertThat(lacking(narrow, wide)).isEmpty();
        assertThat(lacking(narrow, Set.of("A#x:int", "A#x:long"))).containsExactly("A#x:null");
    }

    @Test
    void unrelatedFormsConflictUnlessTheyShareAName() {
        assertThat(lacking(Set.of("A#x:B|1"), Set.of("A#x:C|2"))).containsExactlyInAnyOrder("A#x:B|1", "A#x:");
        assertThat(lacking(Set.of("A#x:B|1"), Set.of("A#x:C|1"))).isEmpty();
    }

    @Test
    void anEarlierBuildLacksNoFormAndSeesNoOtherPartOrFingerprint() {
        Set<String> parts = Set.of("A#", "A#x", "A#x:int");
        assertThat(PartHashes.lacking(parts, Set.of("A", "A#", "A#x"))).isEmpty();
        assertThat(PartHashes.announcementOf(Set.of("A"), parts))
                .filteredOn(name -> name.contains("#") || name.contains("~"))
                .containsExactlyInAnyOrder("A#", "A#x");
    }

    @Test
    void fieldsAreStillComparedIfTheirNamesExceedAMessage() {
        String type = "com.example.orders.fulfilment.Shipments$Consignment#";
        Set<String> many =
                IntStream.range(0, 3_000).mapToObj(at -> type + "field" + at).collect(Collectors.toSet());
        assertThat(LogSettings.fitsIntoMessage(many)).isFalse();
        assertThat(lacking(Set.of(type + "field7", type + "added"), many)).containsExactly(type + "added");
    }
}
