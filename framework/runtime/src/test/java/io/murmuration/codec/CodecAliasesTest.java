package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.murmuration.actor.StoredForms;
import io.murmuration.actor.cbor.Aliases;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.actor.cbor.Migrations;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Command;
import java.io.NotSerializableException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A release that has renamed its types cannot be told apart from the one before. */
@SuppressWarnings("SameNameButDifferent") // two releases of the same types
class CodecAliasesTest {
    private static final long MAX = 1 << 20;
    private static final Releases RELEASES = new Releases();

    interface Old {
        enum Tier {
            BASIC,
            GOLD
        }

        sealed interface Plan {}

        record Trial(int days) implements Plan {}

        record Paid(Map<Tier, Long> prices, Set<Tier> tiers) implements Plan {}

        sealed interface Change {}

        record Join(String user, Plan plan, Tier tier) implements Change, Command<List<Plan>> {}

        record Quit(String user, long at) implements Change, Command<Plan[]> {}

        record Club(Map<String, Plan> plans, long count) {}

        record Total(Plan plan) implements Command<Map<String, Long>> {}
    }

    interface New {
        enum Level {
            BASIC,
            PREMIUM
        }

        sealed interface Plan {}

        record Free(int length) implements Plan {}

        record Paid(Map<Level, Long> prices, Set<Level> tiers) implements Plan {}

        sealed interface Change {}

        record Enrol(String member, Plan plan, Level tier) implements Change, Command<List<Plan>> {}

        record Quit(String member, long at) implements Change, Command<Plan[]> {}

        record Society(Map<String, Plan> byMember, long count) {}

        record Total(Plan plan) implements Command<Map<String, Long>> {}
    }

    private static final String ALIASES = """
            "~New" = "~Old"
            "~New$Level" = "~Old$Tier"
            "~New$Level#PREMIUM" = GOLD
            "~New$Free" = "~Old$Trial"
            "~New$Free#length" = days
            "~New$Enrol" = ["~Old$Join", "gone.Register"]
            "~New$Enrol#member" = user
            "~New$Quit#member" = user
            "~New$Society" = "~Old$Club"
            "~New$Society#byMember" = plans
            "~Renamed" = "~Former"
            "~Renamed#member" = user
            """;

    private static final Old.Plan OLD_PAID = new Old.Paid(Map.of(Old.Tier.GOLD, 5L), EnumSet.allOf(Old.Tier.class));
    private static final New.Plan NEW_PAID =
            new New.Paid(Map.of(New.Level.PREMIUM, 5L), EnumSet.allOf(New.Level.class));
    private static final Old.Join JOIN = new Old.Join("ann", new Old.Trial(7), Old.Tier.GOLD);
    private static final New.Enrol ENROL = new New.Enrol("ann", new New.Free(7), New.Level.PREMIUM);

    private static ActorSystem<Void> plain;
    private static ActorSystem<Void> aliased;
    private static Codec before;
    private static Codec after;

    @BeforeAll
    static void start() {
        plain = RELEASES.system("");
        aliased = RELEASES.system(CodecAliasesTest.class, ALIASES, "");
        before = Releases.codec(plain, new Old.Club(Map.of(), 0), Old.Change.class);
        after = Releases.codec(aliased, new New.Society(Map.of(), 0), New.Change.class);
    }

    @AfterAll
    static void stop() {
        RELEASES.close();
    }

    @Test
    void writesTheSameBytesAndReadsThemBack() {
        Map<Object, Object> pairs = Map.of(
                JOIN,
                ENROL,
                new Old.Quit("ann", 3),
                new New.Quit("ann", 3),
                List.of(OLD_PAID, new Old.Trial(1)),
                List.of(NEW_PAID, new New.Free(1)),
                new Old.Plan[] {OLD_PAID},
                new New.Plan[] {NEW_PAID});

        pairs.forEach((old, renamed) -> {
            Encoded stored = before.encode(old);
            assertThat(after.encode(renamed)).isEqualTo(stored);
            assertThat(after.decode(stored)).isEqualTo(renamed);
            assertThat(after.canonical(renamed, stored)).isEqualTo(before.canonical(old, stored));
        });
    }

    @Test
    void keepsShapesHashesFingerprintsAndWhatMembersAnnounce() {
        Old.Club club = new Old.Club(Map.of("ann", OLD_PAID, "ben", new Old.Trial(2)), 2);
        New.Society society = new New.Society(Map.of("ann", NEW_PAID, "ben", new New.Free(2)), 2);
        Encoded command = before.encode(JOIN);

        assertThat(after.decodeState(before.encodeState(club, MAX))).isEqualTo(society);
        assertThat(before.decodeState(after.encodeState(society, MAX))).isEqualTo(club);
        assertThat(after.hashState(society, () -> false)).isEqualTo(before.hashState(club, () -> false));
        assertThat(after.replyShape()).isEqualTo(before.replyShape());
        assertThat(after.actionShape()).isEqualTo(before.actionShape());
        assertThat(after.fingerprint(ENROL, command)).isEqualTo(before.fingerprint(JOIN, command));
        assertThat(after.partsOf(command)).isEqualTo(before.partsOf(command));
        assertThat(after.types()).containsAll(before.types()).contains("gone.Register");
        assertThat(after.typeParts()).containsAll(before.typeParts());
    }

    @Test
    void alsoReadsTheOtherAliasesAndWhatWasWrittenWithoutAny() {
        Encoded unaliased = Releases.codec(plain, 0L, New.Change.class).encode(ENROL);

        assertThat(after.decode(unaliased)).isEqualTo(ENROL);
        assertThat(after.decode(new Encoded(unaliased.serializer(), "gone.Register", unaliased.bytes())))
                .isEqualTo(ENROL);
    }

    @Test
    void readsAStateWhoseTypeArgumentsWereInferred() {
        Codec old = Releases.codec(plain, Map.of(), Old.Total.class);
        Codec renamed = Releases.codec(aliased, Map.of(), New.Total.class);

        assertThat(renamed.decodeState(old.encodeState(Map.of("ann", new Old.Trial(2)), MAX)))
                .isEqualTo(Map.of("ann", new New.Free(2)));
    }

    record Move(String from, String to) implements Command<Long> {}

    record Swapped(String to, String from) implements Command<Long> {}

    @Test
    void letsTwoComponentsExchangeTheirNames() {
        String entries = "\"~Swapped\" = \"~Move\", \"~Swapped#to\" = from, \"~Swapped#from\" = to";
        Codec swapped = Releases.codec(RELEASES.system(CodecAliasesTest.class, entries, ""), 0L, Swapped.class);
        Encoded stored = Releases.codec(plain, 0L, Move.class).encode(new Move("a", "b"));

        assertThat(swapped.decode(stored)).isEqualTo(new Swapped("a", "b"));
        assertThat(swapped.encode(new Swapped("a", "b"))).isEqualTo(stored);
    }

    @Test
    void appliesToTheJournalToolAndToPekkosSerializer() throws NotSerializableException {
        Encoded stored = before.encode(JOIN);
        CborSerializer serializer = CborSerializer.of(SerializationExtension.get(aliased));

        assertThat(StoredForms.of(aliased).command(stored)).isEqualTo(ENROL);
        assertThat(serializer.manifest(ENROL)).isEqualTo(stored.manifest());
        assertThat(serializer.fromBinary(serializer.toBinary(ENROL), stored.manifest()))
                .isEqualTo(ENROL);
    }

    @Test
    void namesTheRemedyWhenAnAliasIsMissing() {
        Codec without = Releases.codec(plain, 0L, New.Change.class);
        Encoded stored = before.encode(JOIN);

        assertThat(without.knows(stored)).isFalse();
        assertThatThrownBy(() -> without.decode(stored))
                .hasMessageContainingAll("= \"" + Old.Join.class.getName(), Aliases.PATH, Migrations.PATH);
        assertThatThrownBy(() ->
                        without.decode(new Encoded(stored.serializer(), New.Enrol.class.getName(), stored.bytes())))
                .hasMessageContainingAll("Trial", Aliases.PATH);
    }

    @Test
    void anAliasMakesNoClassOutsideTheGroupDecodable() {
        Encoded state = before.encode(new Old.Club(Map.of(), 0));

        assertThatThrownBy(() -> Releases.codec(aliased, 0L, New.Change.class).decode(state))
                .hasMessageContaining("is not a command, reply or state type of this group");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a.b.Enrol = Join | Put a key that contains dots in quotes
            'Enrol = 5' | has the value 5
            '"~New$Join" = "~New$Enrol"' | names nothing on the class path
            '"no.such.*" = "io.murmuration.*"' | names nothing on the class path
            '"io.murmuration.*" = "com.example"' | followed by .*
            '"~New$Enrol#user" = member' | the class has [member, plan, tier]
            '"~New$Enrol#member" = plan' | would be stored as plan
            '"~New$Enrol" = "~New$Quit"' | would be stored as
            '"~New$Free" = "other.Paid"' | would be stored as Paid
            """)
    void refusesToStartWithAnInvalidEntry(String entry, String problem) {
        ActorSystem<Void> system = RELEASES.system(CodecAliasesTest.class, entry, "");

        assertThatThrownBy(() -> Releases.codec(system, 0L, New.Change.class))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("cannot be started", Aliases.PATH, problem);
    }

    static final class Renamed implements Command<Long> {
        final String member;

        Renamed(String member) {
            this.member = member;
        }

        Renamed(int number) {
            this("m" + number);
        }

        @Override
        public String toString() {
            return member;
        }
    }

    record Former(String user) implements Command<Long> {}

    @Test
    void aClassWithSeveralConstructorsEvolvesLikeARecord() {
        Codec former = Releases.codec(plain, 0L, Former.class);
        Codec renamed = Releases.codec(aliased, 0L, Renamed.class);
        Encoded encoded = renamed.encode(new Renamed(7));

        assertThat(encoded).isEqualTo(former.encode(new Former("m7")));
        assertThat(((Renamed) renamed.decode(encoded)).member).isEqualTo("m7");
        assertThat(renamed.partsOf(encoded)).isEqualTo(former.partsOf(encoded));
    }

    record AsText(
            @JsonSerialize(using = ToStringSerializer.class) Renamed value) implements Command<Long> {}

    @Test
    void suchAClassIsStillReadFromTheTextThatASerializerWrites() {
        assertThat(((AsText) Releases.codec(plain, 0L, AsText.class).copy(new AsText(new Renamed(7)))).value().member)
                .isEqualTo("m7");
    }
}
