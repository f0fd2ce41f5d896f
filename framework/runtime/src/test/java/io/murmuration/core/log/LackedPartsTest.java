package io.murmuration.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.murmuration.Group;
import io.murmuration.codec.GroupCodec;
import io.murmuration.codec.Releases;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Peer;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** What a leader finds lacking on a member, from the names that their real codecs announce. */
@SuppressWarnings("SameNameButDifferent") // two releases of the same types
final class LackedPartsTest {
    private static final Releases RELEASES = new Releases();
    private static final ActorSystem<Void> PLAIN = RELEASES.system("");
    private static final Peer MEMBER = new Peer("n2", new UUID(0, 2));

    static final class Before {
        enum Tier {
            BASIC
        }

        record Plan(Tier tier, int seats) {}

        record Order(Plan plan) implements Command<Void> {}

        record Choose(Plan plan) implements Command<Void> {}
    }

    static final class After {
        enum Tier {
            BASIC,
            GOLD
        }

        record Plan(Tier tier, long seats) {}

        record Order(Plan plan) implements Command<Void> {}

        record Choose(Plan plan) implements Command<Void> {}
    }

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

    record Open(String key) implements Command<Receipt> {}

    record Receipt(String key) {}

    record Mail(String key) {}

    @AfterAll
    static void stop() {
        RELEASES.close();
    }

    private static LogSettings settingsOf(Codec codec) {
        var capabilities = new Capabilities(8, codec.typeParts(), codec::partsOf, Map.of(), false, 0);
        return new LogSettings(Duration.ofSeconds(1), 1 << 20, 0, false, any -> true, codec.types(), capabilities);
    }

    private static Set<String> lacking(Codec leader, Set<String> used, Codec member) {
        PeerTypeSupport support = new PeerTypeSupport(settingsOf(leader));
        support.onAnnouncement(
                MEMBER, CapabilityAnnouncement.of(settingsOf(member)).names());
        Set<String> lacks = new HashSet<>(support.lackedBy(MEMBER));
        lacks.retainAll(used);
        return lacks;
    }

    private static <A extends Command<Void>, B extends Command<Void>> Codec withCommands(
            ActorSystem<?> system, Class<A> first, Class<B> second) {
        return GroupCodec.forGroup(
                system,
                Group.of(
                        "g",
                        Entities.startingFrom(0L, first, command -> "key")
                                .on(first, (state, command, meta) -> Applied.of(state))
                                .kind(
                                        "others",
                                        Entities.startingFrom(0L, second, command -> "key")
                                                .on(second, (state, command, meta) -> Applied.of(state)))
                                .build()));
    }

    @Test
    void aTypeWithinAMigratedClassIsStillComparedElsewhere() {
        Codec before = withCommands(PLAIN, Before.Order.class, Before.Choose.class);
        Codec after = withCommands(
                RELEASES.system(LackedPartsTest.class, "\"~After\" = \"~Before\"", "\"~After$Order\" = \"~Second\""),
                After.Order.class,
                After.Choose.class);

        assertThat(List.of(
                        new After.Plan(After.Tier.BASIC, 1),
                        new After.Plan(After.Tier.GOLD, 1),
                        new After.Plan(After.Tier.BASIC, 1L << 40)))
                .map(plan -> after.partsOf(after.encode(new After.Choose(plan))))
                .map(used -> lacking(after, used, before).size())
                .containsExactly(0, 1, 1);
        assertThat(lacking(before, before.typeParts(), after)).isEmpty();
    }

    static final class Converted {
        record Order(int places) implements Command<Void> {}

        record Choose(int places) implements Command<Void> {}
    }

    static final class ToPlaces extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 2;
        }

        @Override
        public JsonNode transform(int from, JsonNode json) {
            return JsonNodeFactory.instance.objectNode().set("places", json.at("/plan/seats"));
        }
    }

    @Test
    void aMemberWithoutAMigrationLacksNothingOfItsOwnCommand() {
        Codec before = withCommands(PLAIN, Before.Order.class, Before.Choose.class);
        Codec after = withCommands(
                RELEASES.system(
                        LackedPartsTest.class, "\"~Converted\" = \"~Before\"", "\"~Converted$Order\" = \"~ToPlaces\""),
                Converted.Order.class,
                Converted.Choose.class);

        Set<String> ofOld = after.partsOf(before.encode(new Before.Order(new Before.Plan(Before.Tier.BASIC, 2))));

        assertThat(lacking(after, ofOld, before)).isEmpty();
        assertThat(lacking(after, after.partsOf(after.encode(new Converted.Order(2))), before))
                .isNotEmpty();
    }

    static final class Oldest {
        record Plan(int seats) {}

        record Fee(long cents) {}

        record Order(Plan plan, Fee fee) implements Command<Void> {}
    }

    static final class Noted {
        record Plan(int seats, Optional<String> note) {}

        record Fee(long cents) {}

        record Order(Plan plan, Fee fee) implements Command<Void> {}
    }

    private static Codec migrating(Class<?> order, String... migrated) {
        String release = order.getEnclosingClass().getSimpleName();
        return Releases.codec(
                RELEASES.system(
                        LackedPartsTest.class,
                        release.equals("Oldest") ? "" : "\"~Noted\" = \"~Oldest\"",
                        Stream.of(migrated)
                                .map(type -> "\"~" + release + "$" + type + "\" = \"~Second\"")
                                .collect(Collectors.joining("\n"))),
                0L,
                order);
    }

    private static Encoded notedOrder() {
        return migrating(Noted.Order.class, "Plan")
                .encode(new Noted.Order(new Noted.Plan(1, Optional.of("note")), new Noted.Fee(2)));
    }

    @Test
    void whatNoMigrationConvertsIsComparedInTheCommandOfAThirdRelease() {
        Codec leader = migrating(Noted.Order.class, "Plan", "Fee");

        assertThat(lacking(leader, leader.partsOf(notedOrder()), migrating(Oldest.Order.class, "Plan")))
                .singleElement()
                .asString()
                .endsWith("#note");
    }

    /** A leader looks for the types whose fields it would drop among the parts of the values that it replaces. */
    @Test
    void aConvertedValueStillNamesItsTypes() {
        Codec leader = migrating(Noted.Order.class, "Plan", "Order");
        Set<String> own = leader.partsOf(leader.encode(leader.decode(notedOrder())));

        assertThat(typesIn(leader.partsOf(notedOrder()))).isNotEmpty().isEqualTo(typesIn(own));
    }

    private static Set<String> typesIn(Set<String> parts) {
        return parts.stream()
                .filter(part -> part.contains("#"))
                .map(part -> part.substring(0, part.indexOf('#')))
                .collect(Collectors.toSet());
    }

    private static EntityBuilder<Long> accounts() {
        return Entities.startingFrom(0L, Open.class, Open::key)
                .on(Open.class, (count, open, meta) -> Applied.of(count + 1, new Receipt(open.key())));
    }

    private static Codec emitting(Class<?>... effects) {
        EntityBuilder<Long> builder = accounts();
        List.of(effects).forEach(builder::emitting);
        Group<?> group = Group.of("g", builder.build());
        for (Class<?> effect : effects) {
            group = group.handling(effect, (value, delivery) -> new CompletableFuture<>());
        }
        return GroupCodec.forGroup(PLAIN, group);
    }

    private static Codec publishing(Class<?> events) {
        return GroupCodec.forGroup(
                PLAIN,
                Group.of(
                        "g",
                        accounts()
                                .publishing(events, Duration.ofDays(1), 1 << 20)
                                .build()));
    }

    @Test
    void aMemberThatKnowsATypeMayStillLackItAsAnEffect() {
        Codec leader = emitting(Mail.class, Receipt.class);
        Set<String> used = leader.partsOfOutput(leader.encode(new Receipt("a")), false);

        assertThat(lacking(leader, used, emitting(Receipt.class))).isEmpty();
        assertThat(lacking(leader, used, emitting(Mail.class))).hasSize(1);
        assertThat(lacking(leader, used, emitting())).hasSize(1);
    }

    @Test
    void aMemberThatKnowsATypeMayStillLackItAsAnEvent() {
        Codec leader = publishing(Receipt.class);
        Set<String> used = leader.partsOfOutput(leader.encode(new Receipt("a")), true);

        assertThat(lacking(leader, used, publishing(Receipt.class))).isEmpty();
        assertThat(lacking(leader, used, emitting())).as("it reads no events").isEmpty();
        assertThat(lacking(leader, used, publishing(Mail.class))).hasSize(1);
    }
}
