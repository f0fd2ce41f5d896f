package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.EffectHandler;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.PendingWork;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Fold;
import io.murmuration.machine.Query;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.StateMachineTestKit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each rule for sent commands holds in one group and between shards, on a node and in the test kits. */
final class SentCommandsTest {
    private static final int LIMIT = 128 << 10;
    private static final String TOO_LARGE = "exceeds murmuration.command-bytes-max (131,072)";
    private static final ShardSettings TWO = ShardSettings.ofShards(2).withReplicationFactor(1);
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static MurmurationNode node;

    enum Layout {
        GROUP,
        SHARDS
    }

    record Box(int sent, int received) {}

    sealed interface Change {
        String box();
    }

    record Send(String box, String to, int chars) implements Change, Command<Void> {}

    record Put(String box, String text) implements Change, Command<Void> {}

    record Later(String box, int chars) implements Change, Command<Void> {}

    record Forward(String box, int chars) implements Change, Command<Void> {}

    record Call(String box, int chars) implements Change, Command<Void> {}

    record Multiply(String box) implements Change, Command<Void> {}

    record Garble(String box, int changedByDecoding) implements Change, Command<Void> {
        Garble {
            changedByDecoding += changedByDecoding == 777 || changedByDecoding == 778 ? 1 : 0;
        }
    }

    record Lookup(int chars) {}

    record Foreign() implements Command<Void> {}

    record Show(String box) implements Query<Box> {}

    /** Lowering it stands for a release whose fold sends less. */
    private volatile int charsMax = Integer.MAX_VALUE;

    private GroupClient client;
    private String groupOfA;

    @BeforeAll
    static void startNode(@TempDir Path directory) {
        node = NodeOptions.singleNode(directory)
                .with("-Dmurmuration.election-timeout=100ms", "-Dmurmuration.ask-timeout=40s")
                .start();
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    private EntityBuilder<Box> boxes() {
        return Entities.startingFrom(new Box(0, 0), Change.class, Change::box)
                .on(
                        Send.class,
                        (box, send, meta) -> Applied.of(new Box(box.sent() + 1, box.received()))
                                .emit("put", new Put(send.to(), "x".repeat(Math.min(charsMax, send.chars())))))
                .on(Put.class, (box, put, meta) -> Applied.of(new Box(box.sent(), box.received() + 1)))
                .on(
                        Later.class,
                        (box, later, meta) -> Applied.of(box)
                                .schedule("send", Duration.ofMillis(1), new Send("a", "b", later.chars())))
                .on(
                        Forward.class,
                        (box, forward, meta) -> Applied.of(box).emit("send", new Send("a", "b", forward.chars())))
                .on(Call.class, (box, call, meta) -> Applied.of(box).emit("call", new Lookup(call.chars())))
                .on(Multiply.class, (box, multiply, meta) -> {
                    Applied<Box, Void> result = Applied.of(box);
                    for (int copy = 0; copy < 600; copy++) {
                        result = result.emit("more", multiply);
                    }
                    return result;
                })
                .on(
                        Garble.class,
                        (box, garble, meta) -> Applied.of(new Box(1, 1)).emit("put", new Garble("b", 777)))
                .answering(Show.class, Show::box, (box, show) -> box)
                .emitting(Change.class)
                .emitting(Lookup.class);
    }

    @ParameterizedTest
    @EnumSource
    void aCallersCommandIsRefusedOrWhatItSendsArrives(Layout layout) {
        start(layout, boxes());
        assertThatThrownBy(() -> ask(new Send("a", "b", 200_000)))
                .hasCauseInstanceOf(NotAppliedException.FoldThrew.class)
                .hasMessageContainingAll("sends a Put of", TOO_LARGE);
        assertThatThrownBy(() -> ask(new Send("a", "", 1))).hasMessageContaining("key of the receiving entity");

        int fits = LIMIT - 512;
        int acknowledged = 0;
        for (int step = 256; step > 0; step /= 2) {
            try {
                ask(new Send("a", "b", fits + step));
                fits += step;
                acknowledged++;
            } catch (CompletionException refused) {
                assertThat(refused).hasMessageContaining(TOO_LARGE);
            }
        }

        assertThat(acknowledged).isPositive();
        awaitBoxes(acknowledged, acknowledged);
        int largest = fits;
        inKit(layout, boxes(), new Send("a", "b", largest - 16));
        assertThatThrownBy(() -> inKit(layout, boxes(), new Send("a", "b", largest + 1)))
                .hasMessageContaining(TOO_LARGE);
    }

    @ParameterizedTest
    @EnumSource
    void aTimerThatSendsTooMuchIsSetAsideAndBlocksNothing(Layout layout) {
        assertThatThrownBy(() -> inKit(layout, boxes(), new Later("a", LIMIT)))
                .hasMessageContainingAll("set aside", TOO_LARGE);
        start(layout, boxes());
        ask(new Later("a", LIMIT));
        awaitListed(() -> pending().timers(null, 9), TOO_LARGE);
        ask(new Send("a", "b", 1));
        awaitBoxes(1, 1);

        charsMax = 1;
        result(pending().retryTimer("a/send", LONG));
        awaitBoxes(2, 2);
    }

    @ParameterizedTest
    @EnumSource
    void aDeliveredCommandOrAResultThatSendsTooMuchWaitsForAFix(Layout layout) {
        assertThatThrownBy(() -> inKit(layout, boxes(), new Forward("a", LIMIT)))
                .hasMessageContaining(TOO_LARGE);
        start(layout, boxes());
        ask(new Forward("a", LIMIT));
        ask(new Call("a", LIMIT));
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(
                                result(pending().effects(null, 9)).items())
                        .hasSize(2)
                        .allMatch(effect -> effect.toString().contains(TOO_LARGE)));
        awaitBoxes(0, 0);

        charsMax = 1;
        awaitBoxes(2, 2);
    }

    /** An upgrade has no dry run, so it stores the command as 0.3.0 did for any sender. */
    @ParameterizedTest
    @EnumSource
    void aStoredCommandThatIsTooLargeIsReportedAndCanBeDiscarded(Layout layout) {
        EntityBuilder<Box> upgraded = boxes().version(1, (from, to) -> new Send("a", "b", LIMIT));
        assertThatThrownBy(() -> inKit(layout, upgraded, new Put("a", ""))).hasMessageContaining(TOO_LARGE);
        start(layout, upgraded);
        awaitBoxes(1, 0);
        ask(new Send("a", "b", 1));
        awaitListed(() -> replica().explain(), TOO_LARGE + ". It can never be delivered. Discard it");

        result(pending()
                .discardEffect(result(pending().effects(null, 9)).items().get(0).id(), LONG));
        awaitBoxes(2, 1);
    }

    @ParameterizedTest
    @EnumSource
    void commandsThatMultiplyStopAtTheHardCeiling(Layout layout) {
        start(layout, boxes().limitingEffects(10, 1 << 20));
        ask(new Multiply("a"));

        awaitListed(() -> replica().explain(), "hard ceiling");
        assertThat(result(pending().effects(null, 1)).total()).isEqualTo(1_199);
        assertThatThrownBy(() -> ask(new Send("a", "b", 1))).hasCauseInstanceOf(NotAppliedException.Overloaded.class);
    }

    @ParameterizedTest
    @EnumSource
    void aFoldThatThrowsBlocksItsKeyOnlyForASentCommand(Layout layout) {
        start(layout, boxes().rejectingOnException());
        assertThatThrownBy(() -> ask(new Garble("a", 0))).hasMessageContaining("Encoding would change it");
        ask(new Call("a", -1));
        ask(new Call("a", 1));
        awaitBoxes(1, 1);

        ask(new Forward("a", -1));
        awaitListed(() -> pending().effects(null, 9), "count is negative");
    }

    @ParameterizedTest
    @EnumSource
    void aCommandWithoutAFoldNeedsAHandler(Layout layout) {
        assertThatThrownBy(() -> start(layout, boxes().emitting(Foreign.class)))
                .hasMessageContaining("the effect Foreign has no handler");
    }

    @ParameterizedTest
    @EnumSource
    void theKitDeliversIntoABacklogThatIsFullForCallers(Layout layout) {
        assertThat(inKit(layout, boxes().limitingEffects(10, 1 << 20), new Forward("a", 1), new Send("a", "b", 1)))
                .isEqualTo(new Box(0, 2));
    }

    record Spread(String box, int copies) implements Command<Void> {}

    @Test
    void aGroupDrainsMoreThanItsCeilingIfEachFoldSendsOneCommandBesideOtherEffects() {
        Fold<Box, Spread, Void> fold = (box, spread, meta) -> {
            Applied<Box, Void> result = Applied.of(new Box(0, box.received() + 1));
            for (int copy = 0; copy < spread.copies(); copy++) {
                result = result.emit(
                        meta.index() + "/" + copy, spread.copies() > 1 ? new Spread("a", 1) : new Spread("b", 0));
            }
            return result.emit("mail" + meta.index(), new Lookup(0));
        };
        var machine = Entities.startingFrom(new Box(0, 0), Spread.class, Spread::box)
                .on(Spread.class, fold)
                .answering(Show.class, Show::box, (box, show) -> box)
                .emitting(Spread.class)
                .emitting(Lookup.class)
                .limitingEffects(1, 1 << 20);
        client = node.start(Group.of("spread", machine.build())
                .handling(Lookup.class, (mail, delivery) -> CompletableFuture.completedFuture(null)));

        ask(new Spread("a", 1_010));

        awaitBoxes(0, 1_010);
    }

    @Test
    void aCommandWithAHandlerIsAnOrdinaryEffectOfAnySize() {
        client = node.start(Group.of("handled", boxes().build())
                .handling(Record.class, (effect, delivery) -> CompletableFuture.completedFuture(new Put("b", ""))));
        ask(new Send("a", "b", LIMIT));
        awaitBoxes(1, 1);
    }

    /** Fires the timers, delivers what was sent, and returns the box b. */
    private static Box inKit(Layout layout, EntityBuilder<Box> machine, Command<?>... commands) {
        Duration second = Duration.ofSeconds(1);
        if (layout == Layout.SHARDS) {
            return StateMachineTestKit.of(ShardedGroup.of("kit", machine.build(), TWO))
                    .given(commands)
                    .passing(second)
                    .deliverAll()
                    .answer(new Show("b"));
        }
        var kit = StateMachineTestKit.of(machine.build()).given(commands).passing(second);
        while (!kit.effects().isEmpty()) {
            kit = kit.whenDelivered(kit.effects().get(0).key()).and();
        }
        return kit.whenAsked(new Show("b")).answer();
    }

    private void start(Layout layout, EntityBuilder<Box> machine) {
        String name = "boxes" + NAMES.incrementAndGet();
        EffectHandler<Lookup> handler =
                (lookup, delivery) -> CompletableFuture.completedFuture(new Send("a", "b", lookup.chars()));
        ShardedGroup<?> service = ShardedGroup.of(name, machine.build(), TWO).handling(Lookup.class, handler);
        client = layout == Layout.SHARDS
                ? node.start(service)
                : node.start(Group.of(name, machine.build()).handling(Lookup.class, handler));
        groupOfA = layout == Layout.SHARDS ? service.groupName(service.shardOf("a")) : name;
    }

    private void ask(Command<?> command) {
        client.ask(command).toCompletableFuture().join();
    }

    private void awaitBoxes(int sent, int received) {
        result(client.await(new Show("b"), box -> box.received() == received, LONG));
        result(client.await(new Show("a"), box -> box.sent() == sent, LONG));
    }

    private static void awaitListed(Supplier<CompletionStage<?>> list, String text) {
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(result(list.get()).toString()).contains(text));
    }

    private Replica<?> replica() {
        return Murmuration.get(node.system()).replica(groupOfA).orElseThrow();
    }

    private PendingWork pending() {
        return replica().admin().pendingWork();
    }
}
