package io.murmuration.core.apply;

import static io.murmuration.core.apply.Scripted.mail;
import static io.murmuration.core.apply.Scripted.timer;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.tables.HeapKeys;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ClientRpc.Reply.Aborted.Cause;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Predecessors;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.core.model.storage.SuccessorSnapshot;
import io.murmuration.machine.Action;
import io.murmuration.machine.Changed;
import io.murmuration.machine.internal.HeldWork;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How entries change timers, effects and idempotency keys. */
class ManagedStateTest {
    private static final Reply.Aborted THREW = new Reply.Aborted(Cause.FOLD_THREW, "threw");
    private static final Reply.Aborted FULL = new Reply.Aborted(Cause.BACKLOG_FULL, "full");

    private final Scripted group = new Scripted();

    private Image<?> initialImage() {
        return new Machine<>(group.blueprint, Till.MEMBERS).appliedState().image();
    }

    private static Reply replied(int length) {
        return new Reply.Replied(Till.encoded(length));
    }

    @Test
    void aTimerFiresOnceAndNeverEarly() {
        group.apply(group.proposed("set", timer("t", 100, "fired")));

        group.tickAfter(99);
        assertThat(group.machine.state()).containsExactly("set");
        group.restart();
        group.tickAfter(1);
        group.tickAfter(1);

        assertThat(group.machine.state()).containsExactly("set", "fired");
        assertThat(group.machine.managed().isEmpty()).isTrue();
    }

    @Test
    void timersFireByDueTimeAndThenInTheOrderOfScheduling() {
        group.apply(
                group.proposed("set", timer("z", 20, "second"), timer("y", 10, "first"), timer("gone", 1, "never")));
        group.restart();
        group.apply(group.proposed(
                "more",
                timer("b", 5, "replaced"),
                timer("a", 20, "third"),
                timer("b", 20, "fourth"),
                new Action.Cancel("gone")));

        for (int tick = 0; tick < 6; tick++) {
            group.tickAfter(20);
        }

        assertThat(group.machine.state()).containsExactly("set", "more", "first", "second", "third", "fourth");
    }

    @Test
    void aTimerCanScheduleItsOwnKeyAgain() {
        group.apply(group.proposed("beat", timer("t", 10, "beat")));

        group.tickAfter(10);
        group.tickAfter(9);
        group.tickAfter(1);

        assertThat(group.machine.state()).containsExactly("beat", "beat", "beat");
    }

    @Test
    void aJumpOfTheClockCountsTenSeconds() {
        group.apply(group.proposed("set", timer("t", 10_001, "fired")));

        group.tickAfter(3_600_000);
        assertThat(group.machine.state()).containsExactly("set");
        group.tickAfter(1);

        assertThat(group.machine.state()).containsExactly("set", "fired");
    }

    @Test
    void aResultIsAppliedOnceAndOnlyForTheFirstEffectOfItsKey() {
        group.apply(group.proposed("send", mail("k", "one"), mail("k", "two")));
        Payload first = group.completion(0, "one done");
        Payload second = group.completion(1, "two done");
        group.restart();

        group.apply(second, first, first);
        assertThat(group.machine.state()).containsExactly("send", "one done");
        group.apply(second, second);

        assertThat(group.machine.state()).containsExactly("send", "one done", "two done");
        assertThat(group.machine.managed().effects()).isEmpty();
    }

    @Test
    void anEffectKeepsItsIdInASuccessorWhoseOwnEffectsGetOtherIds() {
        group.apply(group.keyed("key", "send", mail("k", "one"), mail("k", "two"), timer("t", 5, "later")));
        Blueprint<List<String>> other = group.blueprint.withId(new UUID(8, 9));
        RestorePoint start = new RestorePoint(
                8, new EntryId(100, 2), List.of("n1"), 3, Predecessors.NONE.recovering(Scripted.GROUP));

        Image<?> successor = Succession.image(
                other, List.of(), initialImage(), new SuccessorSnapshot(start, group.log, Blocks.of()), Till.MEMBERS);
        Machine<List<String>> sameLog = new Machine<>(other, Till.MEMBERS);
        sameLog.committed(group.log, false);

        assertThat(successor.managed()).isEqualTo(group.machine.managed());
        assertThat(Stream.of(group.machine, sameLog)
                        .flatMap(each -> each.managed().effects().stream())
                        .map(ManagedState.Effect::id))
                .hasSize(4)
                .doesNotHaveDuplicates();
    }

    @Test
    void aRecoveredGroupKeepsTheHoldOfItsPredecessorsLog() {
        group.apply(group.proposed(new SystemCommand(SystemCommand.Kind.HOLD, "effects").encoded()));
        RestorePoint start = new RestorePoint(
                8, new EntryId(100, 2), List.of("n1"), 8, Predecessors.NONE.recovering(Scripted.GROUP));

        Image<?> successor = Succession.image(
                group.blueprint.withId(new UUID(8, 9)),
                List.of(),
                initialImage(),
                new SuccessorSnapshot(start, group.log, Blocks.of()),
                Till.MEMBERS);

        assertThat(HeldWork.ofBits(successor.managed().held())).containsExactly(HeldWork.EFFECTS);
    }

    @Test
    void aKeyReturnsItsFirstOutcomeAndRefusesAnotherCommand() {
        group.apply(group.keyed("k", "one"), group.proposed("other"));
        group.restart();

        assertThat(Till.outcomes(group.apply(group.keyed("k", "one"))).get(0))
                .extracting(ClientRpc.Outcome::index, ClientRpc.Outcome::reply)
                .containsExactly(2L, replied(1));
        assertThat(group.reply(group.keyed("k", "two"))).isEqualTo(ReplyLimits.keyReused(2));
        assertThat(group.machine.state()).containsExactly("one", "other");
    }

    @Test
    void aKeyKeepsAnExceptionButNotAFullBacklog() {
        group.apply(
                new Payload.Aborted(group.keyed("a", "threw"), THREW),
                new Payload.Aborted(group.keyed("b", "full"), FULL));

        assertThat(group.reply(group.keyed("a", "threw"))).isEqualTo(THREW);
        assertThat(group.reply(group.keyed("b", "full"))).isEqualTo(replied(1));
    }

    @Test
    void aKeyExpiresAfterTheLoggedRetention() {
        group.apply(new Payload.RetentionSet(new ManagedState.Retention(5_000, 1 << 20)), group.keyed("k", "one"));
        group.restart();

        group.millis += 5_000;
        assertThat(group.reply(group.keyed("k", "one"))).isEqualTo(replied(1));
        group.millis += 1;

        assertThat(group.reply(group.keyed("k", "one"))).isEqualTo(replied(2));
    }

    @Test
    void theSizeOfRepliesDoesNotDecideWhichKeysAreRetained() {
        ManagedState.Retention retention = new ManagedState.Retention(1_000, 8_192);
        IdempotencyKeys small = new HeapKeys(retention, List.of());
        IdempotencyKeys large = new HeapKeys(retention, List.of());

        for (int index = 1; index <= 100; index++) {
            Reply big = index % 2 == 0
                    ? new Reply.Replied(new Encoded(1, "", new byte[1_000]))
                    : new Reply.Declined("x".repeat(500));
            small.add(new ManagedState.Key("k" + index, 0, index, 0, Reply.Replied.VOID));
            large.add(new ManagedState.Key("k" + index, 0, index, 0, big));
            assertThat(large.bytes()).isLessThanOrEqualTo(retention.bytes());
        }

        assertThat(large.copy().stream().map(ManagedState.Key::key))
                .hasSizeBetween(20, 30)
                .containsExactlyElementsOf(
                        small.copy().stream().map(ManagedState.Key::key).toList());
        assertThat(large.get("k80").reply()).isEqualTo(Reply.Unencodable.EVICTED);
        assertThat(large.get("k81").reply()).isInstanceOf(Reply.Declined.class);
        assertThat(large.get("k100").reply()).isInstanceOf(Reply.Replied.class);
        assertThat(new HeapKeys(retention, large.copy()).bytes()).isEqualTo(large.bytes());
    }

    @Test
    void bothHashesDependOnEveryPartOfAnAction() {
        List<Action> variants = List.of(
                timer("a", 1, "x"),
                timer("b", 1, "x"),
                timer("a", 2, "x"),
                timer("a", 1, "y"),
                mail("a", "x"),
                mail("b", "x"),
                mail("a", "y"),
                new Action.Cancel("a"));
        Set<Long> chains = new HashSet<>();
        Set<String> hashes = new HashSet<>();

        for (Action action : variants) {
            Scripted member = new Scripted();
            member.apply(member.proposed("same", action));
            String hash = StateHash.of(member.image(), null, Till.CODEC, () -> false);
            member.restart();
            assertThat(StateHash.of(member.image(), null, Till.CODEC, () -> false))
                    .isEqualTo(hash);
            assertThat(member.image().shape()).isEqualTo(member.blueprint.shapeWithActions());
            chains.add(member.machine.chain());
            hashes.add(hash);
        }

        assertThat(chains).hasSameSizeAs(variants);
        assertThat(hashes).hasSameSizeAs(variants);
    }

    @Test
    void watchersSeeTimersAndResultsButNoAbortedCommand() {
        group.apply(group.proposed("set", timer("t", 0, "fired"), mail("k", "one")));
        group.apply(
                new Payload.Aborted(group.proposed("threw"), THREW), new Payload.Tick(), group.completion(0, "done"));

        List<Changed> seen = group.machine.appliedState().history().from(1, 10, 1 << 20);

        assertThat(seen)
                .extracting(each -> ((Scripted.Step) each.command()).name())
                .containsExactly("set", "fired", "done");
        assertThat(seen).extracting(each -> each.meta().group()).containsOnly(Scripted.GROUP);
    }

    @Test
    void anUpgradeCommandThatALaterReleaseAddsDoesNotChangeTheHashOfAnOldActivation() {
        Scripted adds = new Scripted(builder -> builder.version(2, (from, to) -> new Scripted.Step("upgrade")));
        Scripted skips = new Scripted(builder -> builder.version(2, (from, to) -> null));
        Scripted original = new Scripted(builder -> builder.version(1));

        Stream.of(adds, skips, original)
                .forEach(each -> each.apply(new Payload.MembersSet(Till.MEMBERS.withMachineVersion(1))));

        assertThat(adds.machine.state()).containsExactly("upgrade");
        assertThat(skips.machine.state()).isEmpty();
        assertThat(List.of(adds.machine.chain(), skips.machine.chain())).containsOnly(original.machine.chain());
    }
}
