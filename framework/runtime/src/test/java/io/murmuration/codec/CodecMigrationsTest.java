package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.murmuration.actor.StoredForms;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.actor.cbor.Migrations;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.machine.Command;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Instant;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pekko's migrations convert what other releases wrote, and members know which versions the others can read. */
@SuppressWarnings("SameNameButDifferent") // two releases of the same types
class CodecMigrationsTest {
    private static final long MAX = 1 << 24;
    private static final Releases RELEASES = new Releases();

    @SuppressWarnings("ArrayRecordComponent") // compared by the codec
    record Delicate(
            Map<String, Long> reversed,
            Map<List<Long>, String> pairs,
            Map<Long, String> numbered,
            List<String> linked,
            BigDecimal scaled,
            BigInteger huge,
            float single,
            double zero,
            byte[] bytes,
            BitSet bits,
            Path relative,
            String surrogate,
            UUID id,
            Instant at,
            Optional<String> none) {}

    interface Old {
        enum Size {
            S,
            L
        }

        sealed interface Line {}

        record Item(String sku, long euros) implements Line {}

        sealed interface Change {}

        record Add(String who, Line line) implements Change, Command<List<Item>> {}

        record Clear(String who) implements Change, Command<Long> {}

        record Keep(Delicate value) implements Change, Command<Long> {}

        record Cart(Map<String, List<Line>> lines, Map<Size, Size> sizes) {}
    }

    interface New {
        enum Size {
            SMALL,
            LARGE
        }

        sealed interface Line {}

        record Item(String sku, long cents) implements Line {}

        sealed interface Change {}

        record Add(String customer, Line line) implements Change, Command<List<Item>> {}

        record Clear(String who) implements Change, Command<Long> {}

        record Keep(List<Delicate> values) implements Change, Command<Long> {}

        record Cart(Map<String, List<Line>> lines, Map<Size, Size> sizes) {}
    }

    /** Renamed by a migration, as in Pekko. */
    record Emptied(String who) implements Command<Long> {}

    record Basket(Map<String, List<Old.Line>> lines, Map<Old.Size, Old.Size> sizes) {}

    abstract static class Second extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 2;
        }
    }

    static final class ToCents extends Second {
        @Override
        public JsonNode transform(int from, JsonNode json) {
            ObjectNode item = (ObjectNode) json;
            return item.put("cents", Math.multiplyExact(item.remove("euros").longValue(), 100));
        }
    }

    static final class ToCustomer extends Second {
        @Override
        public JsonNode transform(int from, JsonNode json) {
            ObjectNode add = (ObjectNode) json;
            return switch (add.get("who").textValue()) {
                case "fraction" -> add.put("customer", 1.5).without("who");
                case "missing" -> add.set("customer", add.path("typo"));
                case "forgotten" -> add;
                default -> add.set("customer", add.remove("who"));
            };
        }
    }

    static final class ToWords extends Second {
        @Override
        public JsonNode transform(int from, JsonNode json) {
            return new TextNode(json.textValue().equals("S") ? "SMALL" : "LARGE");
        }
    }

    static final class ToList extends Second {
        @Override
        public JsonNode transform(int from, JsonNode json) {
            ObjectNode keep = ((ObjectNode) json).objectNode();
            keep.putArray("values").add(json.get("value")).add(json.get("value").<JsonNode>deepCopy());
            return keep;
        }
    }

    static final class Renaming extends Second {
        @Override
        public String transformClassName(int from, String name) {
            return (name.endsWith("Cart") ? Basket.class : Emptied.class).getName();
        }

        @Override
        public JsonNode transform(int from, JsonNode json) {
            return json;
        }
    }

    static final class BackToEuros extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 1;
        }

        @Override
        public int supportedForwardVersion() {
            return 2;
        }

        @Override
        public JsonNode transform(int from, JsonNode json) {
            ObjectNode item = (ObjectNode) json;
            return item.put("euros", item.remove("cents").longValue() / 100);
        }
    }

    static final class Zero extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 0;
        }

        @Override
        public JsonNode transform(int from, JsonNode json) {
            return json;
        }
    }

    private static final Old.Add OLD_ADD = new Old.Add("ann", new Old.Item("pen", 2));
    private static final New.Add NEW_ADD = new New.Add("ann", new New.Item("pen", 200));
    private static final Old.Cart CART =
            new Old.Cart(Map.of("ann", List.of(OLD_ADD.line())), Map.of(Old.Size.S, Old.Size.L));

    private static ActorSystem<Void> system;
    private static Codec before;
    private static Codec after;

    @BeforeAll
    static void start() {
        before = Releases.codec(RELEASES.system(""), CART, Old.Change.class);
        system = RELEASES.system(CodecMigrationsTest.class, "\"~New\" = \"~Old\"", """
                "~New$Item" = "~ToCents"
                "~New$Add" = "~ToCustomer"
                "~New$Size" = "~ToWords"
                "~New$Keep" = "~ToList"
                """);
        after = Releases.codec(system, new New.Cart(Map.of(), Map.of()), New.Change.class);
    }

    @AfterAll
    static void stop() {
        RELEASES.close();
    }

    @Test
    void convertsAClassWhereverItOccursAndOnlyOnce() {
        New.Cart cart = new New.Cart(Map.of("ann", List.of(NEW_ADD.line())), Map.of(New.Size.SMALL, New.Size.LARGE));

        assertThat(after.decode(before.encode(OLD_ADD))).isEqualTo(NEW_ADD);
        assertThat(StoredForms.of(system).command(before.encode(OLD_ADD))).isEqualTo(NEW_ADD);
        assertThat(after.decode(before.encode(List.of(OLD_ADD.line())))).isEqualTo(List.of(NEW_ADD.line()));
        assertThat(after.decodeState(before.encodeState(CART, MAX))).isEqualTo(cart);
        assertThat(after.decodeState(after.encodeState(cart, MAX))).isEqualTo(cart);
        assertThat(after.decode(after.encode(NEW_ADD))).isEqualTo(NEW_ADD);
    }

    record OldTree(long euros, List<OldTree> parts) implements Command<Long> {}

    record Tree(long cents, List<Tree> parts) implements Command<Long> {}

    @Test
    void convertsEachLevelOfARecursiveRecord() {
        Encoded old =
                Releases.codec(system, 0L, OldTree.class).encode(new OldTree(1, List.of(new OldTree(2, List.of()))));
        ActorSystem<Void> next =
                RELEASES.system(CodecMigrationsTest.class, "\"~Tree\" = \"~OldTree\"", "\"~Tree\" = \"~ToCents\"");

        assertThat(Releases.codec(next, 0L, Tree.class).decode(old))
                .isEqualTo(new Tree(100, List.of(new Tree(200, List.of()))));
    }

    @Test
    void writesVersionsOnlyForTypesThatHaveThem() {
        assertThat(after.encode(NEW_ADD).manifest())
                .isEqualTo(Old.Add.class.getName() + "#2+" + Old.Item.class.getName() + "#2");
        assertThat(after.encode(new New.Clear("ann"))).isEqualTo(before.encode(new Old.Clear("ann")));
    }

    @Test
    @SuppressWarnings("JdkObsolete") // its class must survive
    void theTreeLosesNothing() {
        Map<String, Long> reversed = new TreeMap<>(Comparator.reverseOrder());
        reversed.putAll(Map.of("a", 1L, "b", Long.MIN_VALUE));
        Delicate value = new Delicate(
                reversed,
                Map.of(List.of(1L), "x"),
                Map.of(-7L, "y"),
                new LinkedList<>(List.of("z")),
                new BigDecimal("100.00"),
                BigInteger.TEN.pow(40).negate(),
                0.1f,
                -0.0,
                new byte[] {1, -1},
                BitSet.valueOf(new long[] {5}),
                Path.of("a/b"),
                "cut \\u0041 \uD83D",
                new UUID(1, 2),
                Instant.ofEpochSecond(1, 2),
                Optional.empty());

        Object migrated = after.decode(before.encodeForLog(new Old.Keep(value)));

        assertThat(((New.Keep) migrated).values())
                .hasSize(2)
                .allSatisfy(copy -> assertThat(CborSerializer.of(SerializationExtension.get(system))
                                .roundTrip()
                                .compare(value, copy))
                        .isNull());
    }

    @Test
    void renamesAClassAsPekkoDoes() {
        Codec renamed = Releases.codec(
                RELEASES.system(
                        CodecMigrationsTest.class, "", "\"~Old$Clear\" = \"~Renaming\"\n\"gone.Cart\" = \"~Renaming\""),
                new Basket(Map.of(), Map.of()),
                Emptied.class);
        Encoded old = before.encode(new Old.Clear("ann"));
        Encoded current = renamed.encode(new Emptied("ann"));
        Encoded cart = before.encode(CART);

        assertThat(renamed.decode(old)).isEqualTo(new Emptied("ann"));
        assertThat(renamed.decodeState(new EncodedState(cart.serializer(), "gone.Cart", Blocks.of(cart.bytes()))))
                .isEqualTo(new Basket(CART.lines(), CART.sizes()));
        assertThat(current.manifest()).isEqualTo(Emptied.class.getName());
        assertThat(renamed.types()).contains(old.manifest(), current.manifest());
        assertThat(before.knows(current)).isFalse();
    }

    /** The names of a command that a leader would find lacking on a member, by the rule of PeerTypeSupport. */
    private static List<String> lacking(Codec leader, Codec member, Encoded command) {
        return leader.partsOf(command).stream()
                .filter(name -> leader.types().contains(name)
                        ? !member.types().contains(name)
                        : member.typeParts().contains(name.substring(0, name.indexOf('#') + 1))
                                && !member.typeParts().contains(name))
                .toList();
    }

    @Test
    void eitherLeaderAcceptsOldCommandsAndRefusesNewOnes() {
        Encoded old = before.encode(OLD_ADD);
        Encoded current = after.encode(NEW_ADD);

        assertThat(lacking(before, after, old)).isEmpty();
        assertThat(lacking(after, before, old)).isEmpty();
        assertThat(lacking(after, after, current)).isEmpty();
        assertThat(lacking(after, before, current)).hasSize(2);
        assertThat(before.knows(current)).isFalse();
        assertThat(after.replyShape()).isNotEqualTo(before.replyShape());
        assertThat(after.actionShape()).isNotEqualTo(before.actionShape());
    }

    @Test
    void aForwardVersionIsReadBeforeItIsWritten() {
        Codec first = Releases.codec(
                RELEASES.system(CodecMigrationsTest.class, "", "\"~Old$Item\" = \"~BackToEuros\""),
                CART,
                Old.Change.class);
        Codec second = Releases.codec(
                RELEASES.system(
                        CodecMigrationsTest.class,
                        "\"~New\" = \"~Old\"\n\"~New$Add#customer\" = who",
                        "\"~New$Item\" = \"~ToCents\""),
                0L,
                New.Add.class);
        Encoded current = second.encode(NEW_ADD);

        assertThat(first.encode(OLD_ADD)).isEqualTo(before.encode(OLD_ADD));
        assertThat(first.replyShape()).isEqualTo(before.replyShape());
        assertThat(first.decode(current)).isEqualTo(OLD_ADD);
        assertThat(lacking(first, second, current)).isEmpty();
        assertThat(lacking(second, first, current)).isEmpty();
        assertThat(lacking(first, before, current)).hasSize(1);
    }

    @Test
    void neverReadsANewerVersion() {
        Encoded current = after.encode(NEW_ADD);

        assertThatThrownBy(() -> before.decode(current)).hasMessageContainingAll("version 2", "only up to version 1");
        assertThatThrownBy(() ->
                        after.decode(withManifest(current, current.manifest().replaceFirst("#2$", "#3"))))
                .hasMessageContainingAll("version 3 of " + New.Item.class.getName(), "only up to version 2");
        for (String suffix : List.of("#", "#0", "#-1", "#x", "#99999999999", "+", "+a", "+java.lang.Thread#2")) {
            Encoded malformed = withManifest(current, Old.Add.class.getName() + suffix);
            assertThat(after.knows(malformed)).isFalse();
            assertThatThrownBy(() -> after.decode(malformed)).isInstanceOf(CodecException.class);
        }
    }

    private static Encoded withManifest(Encoded encoded, String manifest) {
        return new Encoded(encoded.serializer(), manifest, encoded.bytes());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ann | 9223372036854775807 | ArithmeticException
            fraction | 1 | would change if read as
            missing | 1 | a missing node at "/customer"
            forgotten | 1 | its result cannot be decoded
            """)
    void reportsAMigrationThatFails(String who, long euros, String problem) {
        Encoded old = before.encode(new Old.Add(who, new Old.Item("pen", euros)));

        assertThatThrownBy(() -> after.decode(old))
                .isInstanceOf(CodecException.class)
                .hasMessageContainingAll("The migration", "cannot convert version 1", problem);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a.b.Item = Migration | Put a key that contains dots in quotes
            '"~New$Item" = "no.Such"' | no subclass of JacksonMigration
            '"~New$Item" = "~Second"' | cannot be created
            '"~New$Item" = "~Zero"' | has currentVersion 0
            '"~New$Typo" = "~ToCents"' | names no class on the class path
            '"~New$Line" = "~ToCents"' | names an abstract type
            '"java.lang.String" = "~ToCents"' | Migrate the record that contains it
            """)
    void refusesToStartWithAnInvalidEntry(String entry, String problem) {
        ActorSystem<Void> invalid = RELEASES.system(CodecMigrationsTest.class, "", entry);

        assertThatThrownBy(() -> Releases.codec(invalid, 0L, New.Change.class))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("cannot be started", Migrations.PATH, problem);
    }

    @Test
    void ignoresTheMigrationsOfPekkosOwnSerializers() {
        ActorSystem<Void> shared = RELEASES.system("pekko.serialization.jackson.migrations { \"%s\" = \"%s\" }"
                .formatted(Old.Item.class.getName(), ToCents.class.getName()));

        assertThat(Releases.codec(shared, 0L, Old.Change.class).decode(before.encode(OLD_ADD)))
                .isEqualTo(OLD_ADD);
    }
}
