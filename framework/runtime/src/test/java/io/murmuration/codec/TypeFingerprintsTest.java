package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.murmuration.Group;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.VoterTypes;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Table;
import io.murmuration.machine.internal.TypeFingerprint;
import io.murmuration.machine.internal.TypeHistory;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;

/** A type has a fingerprint if another release could ignore its fields, and a value names those that it holds. */
final class TypeFingerprintsTest {

    private static final String HERE = TypeFingerprintsTest.class.getName() + "$";

    @JsonIgnoreProperties(ignoreUnknown = true)
    interface Lenient {}

    record Note(String text) implements Lenient {}

    record Label(@JsonProperty("t") String text) {}

    record Book(Optional<Note> note, List<Label> labels) {}

    record Open(String key) implements Command<Void> {}

    static final class Before {
        record Street(String name) {}

        record Address(Before.Street street) {}
    }

    static final class After {
        record Street(String name, int number) {}

        record Address(After.Street street) {}
    }

    private static <E> Codec codec(ActorSystem<?> system, E initial) {
        return GroupCodec.forGroup(
                system,
                Group.of(
                        "g",
                        Entities.startingFrom(initial, Open.class, Open::key)
                                .table(Table.of("texts", String.class).formerly("lines"))
                                .on(Open.class, (entity, open, meta) -> Applied.of(entity))
                                .build()));
    }

    private static List<String> typesIn(Set<String> names) {
        return names.stream()
                .filter(VoterTypes::isFingerprint)
                .map(name -> TypeFingerprint.parse(name).type().replace(HERE, ""))
                .sorted()
                .toList();
    }

    private static TypeFingerprint addressOf(Codec codec) {
        return TypeHistory.EMPTY.adopting(codec.typeFingerprints()).adopted().get(HERE + "Before$Address");
    }

    @Test
    void annotationsAndSerializersHideTheFieldsOfAType() {
        try (Releases releases = new Releases()) {
            ActorSystem<?> system = releases.system("""
                    pekko.actor.serialization-bindings {
                      "%Before$Address" = jackson-cbor
                      "%After$Address" = jackson-cbor
                    }
                    pekko.serialization.jackson.murmuration-cbor.aliases { "%After" = "%Before" }
                    murmuration.accept-dropped-fields = ["Note~1"]
                    """.replace("%", HERE));
            Codec books = codec(system, new Book(Optional.empty(), List.of()));
            assertThat(typesIn(books.types())).containsExactly("Label", "Note");
            assertThat(books.types()).contains("table lines");
            assertThat(typesIn(books.partsOf(books.encode(new Book(Optional.of(new Note("a")), List.of())))))
                    .containsExactly("Note");
            assertThat(Stream.of("Note~1", "Note~2").filter(books::mayDropFieldsOf))
                    .containsExactly("Note~1");
            assertThat(books.typeFingerprints()).as("they are stored").contains(HERE + "Note~f42a9876 48cb");

            After.Address address = new After.Address(new After.Street("a", 1));
            Codec before = codec(system, new Before.Address(new Before.Street("a")));
            Codec after = codec(system, address);
            assertThat(typesIn(after.partsOf(after.encode(address)))).containsExactly("Before$Address");
            assertThat(typesIn(after.types())).isEqualTo(typesIn(before.types()));
            assertThat(after.typeFingerprints()).doesNotContainAnyElementsOf(before.typeFingerprints());
            assertThat(addressOf(after).succeeds(addressOf(before))).isTrue();
            assertThat(typesIn(books.partsOfState(new Book(Optional.of(new Note("a")), List.of()))))
                    .containsExactly("Note");
        }
    }

    record Place(String street) implements Lenient {}

    record PostalPlace(String street, String zip) implements Lenient {}

    static final class Narrow {
        record Account(Place place) implements Lenient {}

        record Plain(List<Place> places) {}
    }

    static final class Wide {
        record Account(PostalPlace place) implements Lenient {}

        record Plain(List<PostalPlace> places) {}
    }

    private static TypeHistory adopting(TypeHistory history, Codec codec) {
        return history.adopting(codec.typeFingerprints()).adopting(codec.plainFingerprints());
    }

    @Test
    void aFieldMayChangeItsClassOnlyToOneWithAllItsFields() {
        try (Releases releases = new Releases()) {
            ActorSystem<?> system =
                    releases.system("pekko.serialization.jackson.murmuration-cbor.aliases { \"%Wide\" = \"%Narrow\" }"
                            .replace("%", HERE));
            assertOnlyForward(
                    codec(system, new Narrow.Account(new Place("a"))),
                    codec(system, new Wide.Account(new PostalPlace("a", "1"))));
            assertOnlyForward(codec(system, new Narrow.Plain(List.of())), codec(system, new Wide.Plain(List.of())));
        }
    }

    private static void assertOnlyForward(Codec old, Codec next) {
        TypeHistory before = adopting(TypeHistory.EMPTY, old);
        assertThat(before.standingOf(adopting(TypeHistory.EMPTY, next), next.typeFingerprints())
                        .superseded())
                .isEmpty();

        TypeHistory after = adopting(before, next);
        var refused =
                after.standingOf(before, old.typeFingerprints()).superseded().keySet();
        assertThat(refused).hasSize(1);
        TypeHistory overridden =
                after.adopting(refused.stream().map(TypeFingerprint::text).toList());
        assertThat(overridden.standingOf(before, old.typeFingerprints()).unadopted())
                .isEmpty();
    }
}
