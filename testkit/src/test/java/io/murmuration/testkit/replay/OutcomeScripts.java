package io.murmuration.testkit.replay;

import io.murmuration.core.apply.rows.ListedOutcome;
import io.murmuration.core.apply.rows.ListedOutcome.Certainty;
import io.murmuration.core.apply.rows.UndoneTime;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.request.SystemCommand.Kind;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.testkit.replay.Programs.Do;
import io.murmuration.testkit.replay.Programs.Mail;
import java.util.List;
import java.util.UUID;

/** Scripts for the outcomes of effects. */
final class OutcomeScripts {
    private static final long UNDONE_MILLIS = 100;

    private OutcomeScripts() {}

    /** Needs {@link Application.Trait#HANDLERS}. */
    static void notes(LeaderScript leader) {
        leader.title("effects that are given up");
        leader.run("a", "emit failing > add 1", "emit failing > add 10, fail", "emit q > add 100");
        leader.pass(Programs.FAILS_FOR.toMillis());
        leader.intervene(Kind.RETRY_TIMERS, "");
        leader.title("an effect that its handler returns");
        leader.run("a", "emit-touch q");
    }

    /** The group starts from the backup of an undo, and its timers repeat the effects that were undone. */
    static void undo(LeaderScript leader) {
        List<String> keys = List.of("repeats", "completed", "unknown", "changed", "last", "new");
        leader.intervene(Kind.HOLD, "timers,effects");
        keys.forEach(
                key -> leader.run(key, "timer t " + (key.equals("last") ? 90 : 50) + " > emit q-" + key + " > add 1"));
        leader.run("sends", "timer t 50 > send repeats > emit sent");
        leader.title("the outcomes of an undo");
        leader.restore(state -> {
            long cut = state.applied().index();
            state.managed()
                    .outcomes
                    .begin(
                            new UndoneTime(
                                    cut,
                                    UNDONE_MILLIS,
                                    -1,
                                    Long.MAX_VALUE,
                                    state.time().clockMillis()),
                            state.time().elapsedMillis());
            List.of(
                            outcome(leader, cut, "repeats", "add 1", Certainty.REPEATS),
                            outcome(leader, cut, "completed", "add 1", Certainty.COMPLETED),
                            outcome(leader, cut, "unknown", "add 1", Certainty.UNKNOWN),
                            outcome(leader, cut, "changed", "add 2", Certainty.REPEATS),
                            outcome(leader, cut, "last", "add 1", Certainty.COMPLETED),
                            outcome(leader, cut, "unused", "add 1", Certainty.REPEATS))
                    .forEach(state.managed().outcomes::store);
        });
        leader.intervene(Kind.RELEASE, "timers,effects");
        leader.title("a caller's effect is new, and a certain repetition is completed");
        leader.run("repeats", "emit q-repeats > add 1");
        leader.pass(UNDONE_MILLIS);
        leader.title("an operator decides on the doubtful ones");
        leader.intervene(Kind.COMPLETE_EFFECT, leader.effectId("q-completed"));
        leader.intervene(Kind.RETRY_EFFECT, leader.effectId("q-unknown"));
        leader.intervene(Kind.DISCARD_EFFECT, leader.effectId("q-changed"));
        leader.intervene(Kind.COMPLETE_EFFECT, DrivenReplica.GROUP.toString());
        leader.intervene(Kind.COMPLETE_EFFECT, "");
        leader.intervene(Kind.DELIVER_EFFECTS, "");
    }

    /** Follows {@link #undo}. */
    static void expiry(LeaderScript leader) {
        leader.title("the list expires, and its unused outcome is dismissed");
        for (int step = 0; step < 370; step++) {
            leader.pass(10_000);
            leader.elect();
        }
        leader.open(2);
        leader.intervene(Kind.DISCARD_EFFECT, idOf("unused").toString());
        leader.finishInterval();
        leader.run("new", "add 1");
    }

    private static ListedOutcome outcome(
            LeaderScript leader, long cut, String key, String program, Certainty certainty) {
        Encoded effect = leader.application.codec.encode(new Mail(key, program));
        byte[] owner = CellKeys.entity("", key);
        return new ListedOutcome(
                key,
                cut,
                idOf(key),
                idOf(key),
                cut + 1,
                ListedOutcome.identityOf("q-" + key, effect),
                ListedOutcome.similarityOf(owner, "q-" + key, effect),
                ListedOutcome.emitterOf(owner, effect),
                UNDONE_MILLIS,
                certainty,
                certainty == Certainty.UNKNOWN ? null : leader.encoded(new Do(key, "add 1000")));
    }

    private static UUID idOf(String key) {
        return new UUID(0, key.hashCode());
    }
}
