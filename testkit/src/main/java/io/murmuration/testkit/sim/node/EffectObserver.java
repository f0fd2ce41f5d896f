package io.murmuration.testkit.sim.node;

import io.murmuration.core.apply.Effect.ReplyLost;
import io.murmuration.core.apply.Effect.Take;
import io.murmuration.core.apply.Effect.TakePaused;
import io.murmuration.core.apply.Effect.Warn;
import io.murmuration.core.election.Effect.Became;
import io.murmuration.core.election.Effect.Doze;
import io.murmuration.core.election.Effect.HandOver;
import io.murmuration.core.election.Effect.Lead;
import io.murmuration.core.log.Effect.Committed;
import io.murmuration.core.log.Effect.MembersChanged;
import io.murmuration.core.log.Effect.RunDry;
import io.murmuration.core.log.Effect.Write;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.model.Invariant;

/** Reports the effects that invariants depend on to the {@link SimObserver}, just before they are performed. */
final class EffectObserver {
    private EffectObserver() {}

    static void observe(SimNode node, Object effect) {
        SimObserver observer = node.environment().observer();
        if (effect instanceof io.murmuration.core.election.Effect.Send send) {
            observer.says(node, send.node(), send.message());
        } else if (effect instanceof Lead lead) {
            observer.won(node, lead.term());
        } else if (effect instanceof HandOver transfer) {
            observer.handsOver(node, transfer.step());
        } else if (effect instanceof Became became) {
            observer.became(node, became.role(), became.term());
        } else if (effect instanceof Doze doze) {
            observer.quiesced(node, doze.nodes());
            if (node.leads() && !doze.nodes().isEmpty()) {
                node.environment().quiesced();
            }
        } else if (effect instanceof io.murmuration.core.log.Effect.Send send) {
            observer.says(node, send.node(), send.message());
        } else if (effect instanceof RunDry) {
            observer.awaitsDryRun(node);
        } else if (effect instanceof Write write) {
            observer.writes(node, write.record());
        } else if (effect instanceof MembersChanged changed) {
            observer.inForce(node, changed.members());
        } else if (effect instanceof Committed committed) {
            observer.committed(node, committed.entries());
        } else if (effect instanceof Take take) {
            observer.taken(node, node.detachedImage(take.image()));
        } else if (effect instanceof TakePaused take) {
            observer.taken(node, take.image());
        } else if (effect instanceof ReplyLost lost) {
            throw lost.cause() instanceof Violation violation
                    ? violation
                    : Invariant.ENCODING.violatedBy("The reply to " + lost.command() + " was lost: " + lost.cause());
        } else if (effect instanceof Warn warn
                && node.environment().replayOverrides().isEmpty()) {
            throw new AssertionError(warn.sentence());
        }
    }
}
