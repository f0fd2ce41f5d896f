package io.murmuration.testkit.sim.check;

import io.murmuration.Delivery;
import io.murmuration.core.apply.Image;
import io.murmuration.core.election.Role;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.Recovered;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Adds the checks of outcomes, leadership, timers, effects and keys to Raft's rules. Not thread-safe. */
public final class InvariantChecker extends RaftChecker {
    private final CallLog callers;
    private final Consumer<SimCall> adminRequests;
    private final OutcomeChecker outcomes;
    private final @Nullable LeadershipChecker leadership;
    private final ManagedChecker managed;

    /** By node: the commit index in its journal when its replica started. */
    private final Map<String, Long> recoveredCommit = new HashMap<>();

    public InvariantChecker(
            SimGroup group, QuiescenceChecker quiescence, CallLog callers, Consumer<SimCall> adminRequests) {
        this(group, quiescence, callers, adminRequests, null, new ManagedTally());
    }

    /** @param leadership checks the deadlines for leadership transfers, or null if the run has none */
    public InvariantChecker(
            SimGroup group,
            QuiescenceChecker quiescence,
            CallLog callers,
            Consumer<SimCall> adminRequests,
            @Nullable LeadershipChecker leadership,
            ManagedTally tally) {
        super(group, quiescence);
        this.managed = new ManagedChecker(group, tally);
        this.leadership = leadership;
        this.callers = callers;
        this.adminRequests = adminRequests;
        this.outcomes = new OutcomeChecker(group, callers);
    }

    @Override
    public void says(SimNode node, String other, ElectionRpc message) {
        super.says(node, other, message);
        if (leadership != null && message instanceof ElectionRpc.CampaignNow) {
            leadership.handsOver(node);
        }
    }

    @Override
    public void became(SimNode node, Role role, long term) {
        super.became(node, role, term);
        if (leadership != null) {
            leadership.became(node, role);
        }
    }

    @Override
    public void handsOver(SimNode node, HandOverStep step) {
        if (leadership != null && step instanceof HandOverStep.Chosen) {
            leadership.handsOver(node);
        }
    }

    @Override
    public void won(SimNode node, long term) {
        super.won(node, term);
        managed.won(node, term);
    }

    @Override
    public void taken(SimNode node, Image<?> image) {
        rethrowFromFold();
        outcomes.taken(node, image);
        managed.taken(node, image);
    }

    @Override
    public void recovered(SimNode node, Recovered recovered) {
        super.recovered(node, recovered);
        recoveredCommit.put(node.name(), recovered.metadata().commit());
    }

    @Override
    public void committed(SimNode node, List<Entry> entries) {
        super.committed(node, entries);
        outcomes.committed(entries);
        managed.committed(node, entries);
    }

    @Override
    public void folded(SimNode node, Command<?> command, Meta meta, Object before, Applied<?, ?> result) {
        rethrowFromFold();
        outcomes.folded(node, command, meta, before, result);
        managed.folded(node, command, meta, result);
        holds().folded(node, command, meta);
    }

    @Override
    public void delivers(SimNode node, Object effect, Delivery delivery) {
        super.delivers(node, effect, delivery);
        managed.delivers(node, effect, delivery);
    }

    @Override
    public void awaitsDryRun(SimNode node) {
        super.awaitsDryRun(node);
        if (leadership != null) {
            leadership.awaitsDryRun(node);
        }
    }

    /** A replica may survive a violation inside its fold. It is reported before its consequences. */
    private void rethrowFromFold() {
        outcomes.stepped();
        managed.rethrow();
    }

    public ManagedChecker managed() {
        return managed;
    }

    @Override
    public void ended(SimCall call) {
        if (call.adminRequest != null) {
            adminRequests.accept(call);
            return;
        }
        outcomes.ended(call);
        managed.ended(call);
        if (call.status == SimCall.Status.OK && call.command != null) {
            requireDurable(call.index, "caller " + call.caller + " was told that " + call + " took effect");
        }
        callers.ended(call);
    }

    @Override
    public void read(SimNode node, SimCall call, Object state, long applied) {
        outcomes.read(call, state, applied);
        if (applied < recoveredCommit.getOrDefault(node.name(), 0L)) {
            throw Invariant.COMMIT_SURVIVES.violatedBy(node.name() + " served a read at index " + applied
                    + " after restarting with commit index " + recoveredCommit.get(node.name()) + ".");
        }
    }

    @Override
    public void stepped(SimNode node) {
        outcomes.stepped();
        super.stepped(node);
        managed.stepped(node);
    }
}
