package io.murmuration.testkit.sim.check;

import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.FaultProfile;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a quiescent replica has caught up, and wakes soon after a replica that it relies on stops. Runs with
 * network faults, slow mailboxes, pauses or clock drift are not checked for the latter, because only a longer fallback
 * timeout applies there. Not thread-safe.
 */
public final class QuiescenceChecker {
    private static final List<Fault> DELAYING_FAULTS = List.of(
            Fault.LOSS,
            Fault.DELAY,
            Fault.DOUBLE,
            Fault.CUT,
            Fault.ONE_WAY,
            Fault.PAUSE,
            Fault.SLOW_MAILBOX,
            Fault.CLOCK_DRIFT,
            Fault.LASTING_FAULTS);

    private final boolean enforced;
    private final @Nullable Quiescent[] quiescent;
    private long quiescences;
    private long silences;

    private static final class Quiescent {
        final List<String> relies;
        String gone = "";
        long since;

        Quiescent(List<String> relies) {
            this.relies = relies;
        }
    }

    public QuiescenceChecker(FaultProfile profile, int nodes) {
        this(DELAYING_FAULTS.stream().noneMatch(profile::has), nodes);
    }

    private QuiescenceChecker(boolean enforced, int nodes) {
        this.enforced = enforced;
        this.quiescent = new @Nullable Quiescent[nodes];
    }

    /** Returns a checker that enforces nothing, for a group that is never quiescent. */
    public static QuiescenceChecker undisturbed(int nodes) {
        return new QuiescenceChecker(false, nodes);
    }

    /** A node's Election becomes quiescent and relies on these nodes. An empty list means that it is awake. */
    void quiesced(SimNode node, List<String> nodes) {
        if (!nodes.isEmpty() && quiescent[node.number()] == null) {
            quiescences++;
            ReplicatedLog log = node.log();
            if (log != null && log.isStarting()) {
                throw Invariant.WAKES.violatedBy(node.label() + " has become quiescent before its log has heard the"
                        + " leader, so it stays unready until the next command.");
            }
        }
        quiescent[node.number()] = nodes.isEmpty() ? null : new Quiescent(nodes);
    }

    /** A node's Election is notified that another node is silent. */
    void silent(SimNode node) {
        if (quiescent[node.number()] != null) {
            silences++;
        }
    }

    /** A replica has stopped. */
    void ended(SimNode node) {
        quiescent[node.number()] = null;
        if (node.group().names().indexOf(node.name()) != node.number()) {
            // A second process with a used name is no member, so no replica relies on it.
            return;
        }
        for (Quiescent replica : quiescent) {
            if (replica != null && replica.gone.isEmpty() && replica.relies.contains(node.name())) {
                replica.gone = node.name();
                replica.since = node.environment().now();
            }
        }
    }

    void stepped(SimNode node) {
        Quiescent replica = quiescent[node.number()];
        if (replica == null || replica.gone.isEmpty() || !enforced) {
            return;
        }
        long passed = node.environment().now() - replica.since;
        if (passed > node.host().timeout() * 3 / 2) {
            throw Invariant.WAKES.violatedBy(node.label() + " is still quiescent and relies on " + replica.gone
                    + ", whose replica stopped " + passed / FaultProfile.MILLI + " ms ago.");
        }
    }

    /** How many times an Election became quiescent. */
    public long quiescences() {
        return quiescences;
    }

    /** How many times a quiescent Election was notified of a silent node. */
    public long silences() {
        return silences;
    }
}
