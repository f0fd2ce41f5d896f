package io.murmuration.core.apply;

import static io.murmuration.core.apply.Scripted.timer;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ClientRpc.Reply.Aborted.Cause;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.machine.Applied;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Entries that a leader at feature level 3 has written are applied by the rules of that level. */
final class LegacyEntriesTest {
    private static final Reply.Aborted THREW = new Reply.Aborted(Cause.FOLD_THREW, "threw");
    private static final Reply.Aborted FULL = new Reply.Aborted(Cause.BACKLOG_FULL, "full");

    private final Scripted group = Scripted.replaying(FeatureLevel.MANAGED_STATE);

    @Test
    void anAbortedTimerIsDroppedAfterAnExceptionAndPostponedByAFullBacklog() {
        group.apply(group.proposed("set", timer("a", 0, "threw"), timer("b", 0, "postponed")));

        group.apply(new Payload.Aborted(new Payload.Tick(), THREW), new Payload.Aborted(new Payload.Tick(), FULL));
        group.tickAfter(4_999);
        assertThat(group.machine.state()).containsExactly("set");
        group.tickAfter(1);

        assertThat(group.machine.state()).containsExactly("set", "postponed");
    }

    @Test
    void aFoldCanUseAnyKeyOnlyFromLevelFiveOn() {
        StateMachine<String> catching = StateMachine.startingFrom("")
                .on(Scripted.Step.class, (state, step, meta) -> {
                    try {
                        return Applied.of(state + "+", 0).schedule(step.name(), Duration.ZERO, step);
                    } catch (IllegalArgumentException invalid) {
                        return Applied.of(state + "-", 0);
                    }
                })
                .covering(Scripted.Step.class);
        List<String> keys = List.of("", "k".repeat(257), "\ud800", "valid");
        keys.forEach(key -> group.apply(group.proposed(key)));
        group.apply(new Payload.MembersSet(Till.MEMBERS.withFeatureLevel(FeatureLevel.PENDING_WORK)));
        keys.forEach(key -> group.apply(group.proposed(key)));
        Machine<String> replica = new Machine<>(
                new Blueprint<>("g", Till.SELF, catching, Till.CODEC, MachineSettings.DEFAULT),
                Till.MEMBERS.withFeatureLevel(FeatureLevel.MANAGED_STATE));

        replica.committed(group.log, false);

        assertThat(replica.state()).isEqualTo("---+" + "++++");
        assertThat(replica.managed().timers())
                .extracting(ManagedState.Timer::key)
                .isEqualTo(keys);
    }

    @Test
    void aReusedKeyGetsTheTextOfItsLevelAlsoAfterASnapshot() {
        group.apply(group.keyed("k", "one"));
        group.restart();

        assertThat(((Reply.Aborted) group.reply(group.keyed("k", "two"))).why())
                .isEqualTo("Its idempotency key was used for a different command, at index 2."
                        + Reply.Aborted.FORMER_KEY_ADVICE);
    }
}
