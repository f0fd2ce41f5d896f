package io.murmuration.testkit.sim;

import io.murmuration.testkit.sim.check.ManagedTally;
import io.murmuration.testkit.sim.check.ManagedTally.Counted;

/**
 * Counts how often a run exercised timers, effects and idempotency keys. A zero shows that the run says nothing about
 * that feature.
 *
 * @param timersFired the timers whose command was applied
 * @param effectsCompleted the effects whose completion was applied
 * @param effectsRedelivered how often a handler performed an effect again
 * @param staleDeliveries how often a deposed leader attempted an effect that its successor had completed
 * @param exceptions the commands that were rejected because their fold threw
 * @param backlogRefusals the commands that were refused, or timers parked, because the backlog was full
 * @param keysDeduplicated the calls that got the reply of an earlier call with the same key
 * @param keysRefused the calls that were refused because another command had their key
 * @param versionsActivated the activations of a machine version
 * @param successions the restores and recoveries that carried timers, effects or keys into a new group
 */
public record Coverage(
        long timersFired,
        long effectsCompleted,
        long effectsRedelivered,
        long staleDeliveries,
        long exceptions,
        long backlogRefusals,
        long keysDeduplicated,
        long keysRefused,
        long versionsActivated,
        long successions) {
    static final Coverage NONE = new Coverage(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

    static Coverage of(ManagedTally tally) {
        return new Coverage(
                tally.of(Counted.TIMER),
                tally.of(Counted.EFFECT),
                tally.of(Counted.REDELIVERY),
                tally.of(Counted.STALE_DELIVERY),
                tally.of(Counted.EXCEPTION),
                tally.of(Counted.BACKLOG_FULL),
                tally.of(Counted.DEDUPLICATED),
                tally.of(Counted.KEY_REUSED),
                tally.of(Counted.VERSION),
                tally.of(Counted.INHERITED));
    }

    Coverage plus(Coverage other) {
        return new Coverage(
                timersFired + other.timersFired,
                effectsCompleted + other.effectsCompleted,
                effectsRedelivered + other.effectsRedelivered,
                staleDeliveries + other.staleDeliveries,
                exceptions + other.exceptions,
                backlogRefusals + other.backlogRefusals,
                keysDeduplicated + other.keysDeduplicated,
                keysRefused + other.keysRefused,
                versionsActivated + other.versionsActivated,
                successions + other.successions);
    }
}
