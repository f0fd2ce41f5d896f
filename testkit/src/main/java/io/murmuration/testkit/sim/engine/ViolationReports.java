package io.murmuration.testkit.sim.engine;

import io.murmuration.actor.HandlerResults;
import io.murmuration.core.apply.Diverged;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.election.OlderPeerCheck.OlderPeer;
import io.murmuration.core.model.ForkDetected;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.model.time.LocalTimeoutException;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.Violation;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.EventFormatter;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Turns a failed simulation step into a {@link Violation} that has the context needed to investigate it. */
public final class ViolationReports {
    private ViolationReports() {}

    /** Handles an exception that production also expects from a core, and rethrows any other as a violation. */
    static void handle(@Nullable SimNode node, RuntimeException thrown, Consumer<String> trace) {
        if (node == null || thrown instanceof InvalidHandler) {
            throw thrown;
        }
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof Violation violation) {
                // The fold's checker runs inside the fold, so its violation arrives as a failure of the fold.
                throw violation;
            }
        }
        if (thrown instanceof ForkDetected) {
            node.failed(thrown);
            return;
        }
        if (thrown instanceof TableFailed failure) {
            node.disk().tables().requireExplained(node.name(), node.reseeds(), failure);
        }
        boolean expected = switch (thrown) {
            case FoldFailed _ -> node.environment().mayFailToFold(node);
            case Diverged _ -> node.environment().mayDiverge();
            case OlderPeer _ -> node.environment().meetsOlderPeers();
            default -> thrown instanceof LocalTimeoutException || thrown instanceof TableFailed;
        };
        if (!expected) {
            throw new Violation("CORE", String.valueOf(thrown.getMessage()), thrown);
        }
        trace.accept(node.name() + " stops its replica: " + thrown.getMessage());
        node.failed(thrown);
    }

    /** Adds the name of the group. */
    public static Violation inGroup(String group, Violation violation) {
        return new Violation(violation.invariant(), "Group " + group + ": " + violation.getMessage(), violation);
    }

    /** Adds the seed, the settings of the run, its faults and its last events. */
    static Violation report(
            Violation violation, long seed, String run, long steps, long now, Set<Fault> faults, Trace trace) {
        List<String> lines = new ArrayList<>();
        lines.add("Seed " + seed + ", step " + steps + ", " + EventFormatter.seconds(now) + " s: "
                + violation.invariant());
        Invariant invariant = Invariant.named(violation.invariant());
        if (invariant != null) {
            lines.add("  must hold: " + invariant.sentence());
        }
        lines.add("  but:       " + violation.getMessage());
        lines.add("  run:       " + run);
        lines.add("  faults:    " + faults);
        lines.add("The last events:");
        lines.add(Trace.heading());
        lines.addAll(trace.last());
        lines.add("");
        return new Violation(violation.invariant(), String.join(System.lineSeparator(), lines), violation);
    }

    /** A mistake in the test, which is no violation. */
    public static final class InvalidHandler extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        public InvalidHandler(String message) {
            super(message);
        }

        /** Throws if a group would suspend the effect for the value with which its handler has completed. */
        public static void checkResult(Object effect, @Nullable Object result) {
            String invalid = HandlerResults.whyInvalid(result);
            if (invalid != null) {
                throw new InvalidHandler("The handler of " + effect + " " + invalid
                        + ", so a group would suspend the effect. " + HandlerResults.REMEDY);
            }
        }
    }
}
