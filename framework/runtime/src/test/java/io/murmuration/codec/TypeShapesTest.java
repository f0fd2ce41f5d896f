package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.Command;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.junit.jupiter.api.Test;

/** Shapes are stored, so their text is fixed. */
final class TypeShapesTest {

    private static final String HERE = TypeShapesTest.class.getName() + "$";

    enum Term {
        SHORT,
        LONG
    }

    sealed interface Payment {}

    record Cash(@JsonProperty("cents") long amount) implements Payment {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Card(byte[] token) implements Payment {}

    record Shelf(Map<String, List<Term>> terms) {}

    record Lend(String reader, Optional<Term> term) implements Command<Payment> {}

    enum Span {
        LONG,
        BRIEF
    }

    record Rack(Map<String, List<Span>> terms) {}

    record Borrow(Optional<Span> term, String member) implements Command<Payment> {}

    static final class Second extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 2;
        }

        @Override
        public JsonNode transform(int from, JsonNode json) {
            return json;
        }
    }

    @Test
    void aReleaseWithAliasesHasTheSameShapesAndListsOnlyItsOwnMigrations() {
        try (Releases releases = new Releases()) {
            Codec first = Releases.codec(releases.system(""), new Shelf(Map.of()), Lend.class);
            String aliases = """
                    "~Span" = "~Term"
                    "~Span#BRIEF" = SHORT
                    "~Rack" = "~Shelf"
                    "~Borrow" = "~Lend"
                    "~Borrow#member" = reader
                    """;
            Codec renamed = Releases.codec(
                    releases.system(getClass(), aliases, "\"~Rack\" = \"~Second\", \"~Lend\" = \"~Second\""),
                    new Rack(Map.of()),
                    Borrow.class);

            assertThat(first.typeShapes())
                    .isEqualTo(renamed.typeShapes())
                    .containsExactly(
                            Map.entry(HERE + "Card", "record token:byte[]"),
                            Map.entry(HERE + "Cash", "class cents:long"),
                            Map.entry(HERE + "Lend", "record reader:String term:Optional<Term>"),
                            Map.entry(HERE + "Payment", "sealed Card Cash"),
                            Map.entry(HERE + "Shelf", "record terms:Map<String,List<Term>>"),
                            Map.entry(HERE + "Term", "enum LONG SHORT"));
            assertThat(renamed.storedName(Rack.class)).isEqualTo(HERE + "Shelf");
            assertThat(first.migrationVersions()).isEmpty();
            assertThat(renamed.migrationVersions()).isEqualTo(Map.of(HERE + "Shelf", 2));
        }
    }
}
