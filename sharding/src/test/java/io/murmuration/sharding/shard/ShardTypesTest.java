package io.murmuration.sharding.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.codec.InitialStates;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** The types of a plain group are stored inside a shard's, or are refused at the start. */
class ShardTypesTest {
    private static final String HERE = ShardTypesTest.class.getName() + "$";
    private static final UUID SENDER = new UUID(1, 2);
    private static final ActorTestKit KIT =
            kit("pekko.actor.serialization-bindings { \"" + HERE + "Foreign\" = jackson-cbor, \"" + HERE
                    + "Rebound\" = murmuration-cbor, \"" + HERE + "ReboundState\" = murmuration-cbor }");

    interface Foreign {}

    sealed interface Order {}

    record Touch() implements Order, Command<Void> {}

    record Bound(String text) implements Order, Command<Void>, Foreign {}

    record Rebound(String text) implements Order, Command<Void>, Foreign {}

    record ReboundState(String text) implements Foreign {}

    enum Signal implements Order, Command<Void> {
        GO {
            @Override
            public String toString() {
                return "go";
            }
        }
    }

    record All() implements Query<Map<String, Long>> {}

    record Maybe() implements Query<Optional<Light>> {}

    sealed interface Light {}

    record Off() implements Light {}

    record On(int level) implements Light {}

    record Counts(Map<String, Long> byName) {}

    static final class Code {
        private final String text;

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Code(String text) {
            this.text = text;
        }

        @JsonValue
        String text() {
            return text;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Code code && code.text.equals(text);
        }

        @Override
        public int hashCode() {
            return text.hashCode();
        }
    }

    private static ActorTestKit kit(String config) {
        return ActorTestKit.create(
                "types",
                ConfigFactory.parseString("pekko.actor.provider = local\n" + config)
                        .withFallback(ConfigFactory.load()));
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static <S> StateMachine.Builder<S> orders(S initial) {
        return StateMachine.startingFrom(initial)
                .on(Touch.class, (state, command, meta) -> Applied.of(state))
                .on(Bound.class, (state, command, meta) -> Applied.of(state))
                .on(Rebound.class, (state, command, meta) -> Applied.of(state))
                .on(Signal.class, (state, command, meta) -> Applied.of(state))
                .answering(All.class, (state, query) -> Map.of())
                .answering(Maybe.class, (state, query) -> Optional.empty());
    }

    private static ShardGroups groups(StateMachine<?> machine) {
        return new ShardGroups(
                ShardedGroup.of(
                        "s",
                        machine,
                        Object.class,
                        command -> "",
                        ShardSettings.ofShards(2).withReplicationFactor(1)),
                null);
    }

    private static Codec codec(ActorTestKit kit, StateMachine<?> machine) {
        return Murmuration.codec(kit.system(), groups(machine).group(0));
    }

    private static ShardState<?> shard(Object content) {
        return new ShardState<>(Mailbox.empty(1), content);
    }

    private static void assertStores(Object initial, Object... later) {
        Codec writer = codec(KIT, orders(initial).covering(Order.class));
        Codec reader = codec(KIT, orders(initial).covering(Order.class));
        for (Object state : later) {
            Object copy = reader.decodeState(writer.encodeState(shard(state), Long.MAX_VALUE));
            assertThat(copy).isEqualTo(shard(state));
            assertThat(reader.hashState(copy, () -> false))
                    .isEqualTo(writer.hashState(shard(state), () -> false))
                    .isNotEqualTo(writer.hashState(shard(initial), () -> false));
        }
    }

    @Test
    void storesEveryKindOfState() {
        assertStores(0L, 5L);
        assertStores("", "text", "unpaired \ud800");
        assertStores(0.0, 1.5);
        assertStores(ZoneId.of("UTC"), ZoneId.of("Europe/Oslo"), ZoneId.of("+01:00"));
        assertStores(new Off(), new On(3));
        assertStores(new Code("a"), new Code("b"));
        assertStores(Optional.empty(), Optional.of(new On(1)));
        assertStores(new Counts(new HashMap<>()), new Counts(new HashMap<>(Map.of("a", 1L))));
        assertStores(Map.of(), Map.of("a", 1L), Map.of(7, List.of(new On(2))));
    }

    @Test
    void refusesAStateThatAPlainGroupRefusesOrThatIsBoundToASerializer() {
        assertThatThrownBy(() -> groups(orders(Set.of()).covering(Order.class)).check(KIT.system(), true))
                .hasMessageContainingAll("\"s\"", "Wrap it in a record");
        assertThatThrownBy(() ->
                        groups(orders(new Bound("")).covering(Order.class)).check(KIT.system(), true))
                .hasMessageContainingAll("The state Bound", HERE + "Bound\" = murmuration-cbor");

        assertStores(new ReboundState(""), new ReboundState("follows the remedy"));
    }

    @Test
    void refusesABoundCommandOnlyIfItIsSent() {
        Codec codec = codec(
                KIT, orders(0L).emitting(Signal.class).emitting(Rebound.class).covering(Order.class));
        assertThat(codec.copy(new Bound("asked"))).isEqualTo(new Bound("asked"));
        for (Object sent : List.of(Signal.GO, new Rebound("sent"), new Touch())) {
            Envelope<?> envelope = new Envelope<>(SENDER, 1, 1, sent);
            assertThat(codec.decode(codec.encodeForLog(envelope))).isEqualTo(envelope);
        }

        assertThatThrownBy(() -> codec(KIT, orders(0L).emitting(Bound.class).covering(Order.class)))
                .hasMessageContainingAll("The sent command Bound", "murmuration-cbor");
    }

    @Test
    void aReleaseThatSendsNothingStillReadsEnvelopes() {
        Envelope<?> envelope = new Envelope<>(SENDER, 1, 1, new Touch());
        Encoded sent = codec(KIT, orders(0L).emitting(Touch.class).covering(Order.class))
                .encode(envelope);
        Codec other = codec(KIT, orders(0L).covering(Order.class));

        assertThat(other.decode(sent)).isEqualTo(envelope);
        assertThat(other.types()).contains(sent.manifest());
    }

    @Test
    void noTwoShardsShareAMutableInitialState() {
        StateMachine<Counts> machine = orders(new Counts(new HashMap<>())).covering(Order.class);
        Codec codec = codec(KIT, machine);
        ShardGroups node = groups(machine);
        List<Object> before = new ArrayList<>();
        for (Group<?> group :
                List.of(node.group(0), node.group(1), groups(machine).group(1))) {
            ShardState<?> state =
                    (ShardState<?>) InitialStates.unshared(group.machine().initial(), codec);
            before.add(((Counts) state.content()).byName().put("a", 1L));
            assertThat(group.name()).startsWith("s-" + state.mailbox().shard());
        }

        assertThat(before).containsOnlyNulls();
    }

    /** Writes its set in the order of iteration, which differs between replicas. */
    static final class Label implements Command<Void> {
        private final Set<String> tags;

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Label(List<String> tags) {
            this.tags = new LinkedHashSet<>(tags);
        }

        @JsonValue
        List<String> tags() {
            return List.copyOf(tags);
        }
    }

    @Test
    void replicasCompareASentCommandWhateverTheOrderOfItsSets() {
        Codec codec = codec(
                KIT,
                StateMachine.startingFrom(0L)
                        .emitting(Label.class)
                        .on(Label.class, (state, label, meta) -> Applied.of(state))
                        .covering(Label.class));
        List<byte[]> compared = Stream.of(List.of("a", "b"), List.of("b", "a"), List.of("a", "c"))
                .map(tags -> new Envelope<>(SENDER, 1, 1, new Label(tags)))
                .map(envelope -> codec.canonical(envelope, codec.encode(envelope)))
                .toList();

        assertThat(compared.get(0)).isEqualTo(compared.get(1)).isNotEqualTo(compared.get(2));
    }

    record OldTill(long euros) {}

    record OldPay(long euros) implements Command<Void> {}

    record Till(long cents) {}

    record Pay(long cents) implements Command<Void> {}

    static final class ToCents extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 2;
        }

        @Override
        public JsonNode transform(int from, JsonNode json) {
            ObjectNode value = (ObjectNode) json;
            return value.put("cents", 100 * value.remove("euros").longValue());
        }
    }

    @Test
    void aliasesAndMigrationsApplyInsideStatesAndEnvelopes() {
        Codec old = codec(KIT, paying(new OldTill(0), OldPay.class));
        EncodedState state = old.encodeState(shard(new OldTill(3)), Long.MAX_VALUE);
        Encoded envelope = old.encode(new Envelope<>(SENDER, 1, 1, new OldPay(2)));
        String classes = "aliases { \"@Till\" = \"@OldTill\", \"@Pay\" = \"@OldPay\" }\n";

        withRelease(classes + "aliases { \"@Till#cents\" = euros, \"@Pay#cents\" = euros }", renamed -> {
            assertThat(renamed.decodeState(state)).isEqualTo(shard(new Till(3)));
            assertThat(renamed.encode(new Envelope<>(SENDER, 1, 1, new Pay(2)))).isEqualTo(envelope);
            assertThat(renamed.actionShape()).isEqualTo(old.actionShape());
        });
        withRelease(classes + "migrations { \"@Till\" = \"@ToCents\", \"@Pay\" = \"@ToCents\" }", migrated -> {
            assertThat(migrated.decodeState(state)).isEqualTo(shard(new Till(300)));
            assertThat(migrated.decode(envelope)).isEqualTo(new Envelope<>(SENDER, 1, 1, new Pay(200)));
            assertThat(migrated.decodeState(migrated.encodeState(shard(new Till(7)), Long.MAX_VALUE)))
                    .isEqualTo(shard(new Till(7)));
            assertThat(old.knows(migrated.encode(new Envelope<>(SENDER, 1, 1, new Pay(7)))))
                    .isFalse();
        });
    }

    private static <S, C extends Command<Void>> StateMachine<S> paying(S initial, Class<C> command) {
        return StateMachine.startingFrom(initial)
                .emitting(command)
                .on(command, (state, pay, meta) -> Applied.of(state))
                .covering(command);
    }

    private static void withRelease(String config, Consumer<Codec> check) {
        ActorTestKit kit = kit("pekko.serialization.jackson.murmuration-cbor {" + config.replace("@", HERE) + "}");
        try {
            check.accept(codec(kit, paying(new Till(0), Pay.class)));
        } finally {
            kit.shutdownTestKit();
        }
    }

    /** These bytes are in users' logs and snapshots. Add lines to the file, and never change one. */
    @Test
    void storedFormsNeverChange() throws Exception {
        Codec codec = codec(KIT, orders(0L).covering(Order.class));
        List<Object> values = new ArrayList<>(List.of(
                new Envelope<>(SENDER, 3, 4, new Rebound("x")),
                new Pauses.Pause(SENDER, 5, 6),
                new Pauses.Resume(SENDER),
                new ShardState<>(
                        new Mailbox(
                                3,
                                new Sent(SENDER, TreePMap.singleton(1, 9L)),
                                Received.NONE.plus(SENDER, 1).plus(SENDER, 2).plus(SENDER, 4),
                                new Pauses(List.of(new Pauses.Lease(
                                        SENDER, new UUID(3, 4), new UUID(5, 6), 7, 8, 9, Pauses.Phase.PAUSED)))),
                        10L)));
        values.addAll(List.of(Envelope.Receipt.values()));
        Stream.of(Pauses.Phase.values()).forEach(phase -> values.add(new Pauses.Report(phase, SENDER)));
        List<String> lines = new ArrayList<>();
        for (Object value : values) {
            Encoded encoded = codec.encode(value);
            lines.add(encoded.manifest() + " " + HexFormat.of().formatHex(encoded.bytes()));
        }

        try (var golden = ShardTypesTest.class.getResourceAsStream("stored-forms.txt")) {
            assertThat(new String(golden.readAllBytes(), StandardCharsets.UTF_8).lines())
                    .containsExactlyElementsOf(lines);
        }
    }
}
