package io.murmuration.testkit.sim.scenario;

import io.murmuration.actor.Wire;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Holds the pending messages between nodes, in the order sent, and the cut and held links. Not thread-safe. */
final class ScenarioNetwork {
    /** The wildcard that matches every node. */
    static final String ANY = "*";

    private final List<Envelope> envelopes = new ArrayList<>();
    private final Set<String> cut = new HashSet<>();
    private final Set<Link> held = new HashSet<>();

    /** A pending message. */
    record Envelope(SimNode from, SimNode to, ActorKind actor, Wire message) {}

    /**
     * A pattern that selects messages between nodes.
     *
     * @param from a node, or {@link #ANY}
     * @param to a node, or {@link #ANY}
     * @param actor the receiving actor, or null for all
     */
    record Link(String from, String to, @Nullable ActorKind actor) {
        boolean covers(Envelope envelope) {
            return (from.equals(ANY) || from.equals(envelope.from().name()))
                    && (to.equals(ANY) || to.equals(envelope.to().name()))
                    && (actor == null || actor == envelope.actor());
        }

        @Override
        public String toString() {
            return from + "->" + to + (actor == null ? "" : " " + actor.name().toLowerCase(Locale.ROOT));
        }
    }

    void add(Envelope envelope) {
        envelopes.add(envelope);
    }

    boolean isCut(String from, String to) {
        return cut.contains(from + ">" + to);
    }

    void cut(String from, String to) {
        cut.add(from + ">" + to);
    }

    void heal() {
        cut.clear();
    }

    void hold(Link link) {
        held.add(link);
    }

    /** Releases a link and returns whether exactly this pattern was held. */
    boolean release(Link link) {
        return held.remove(link);
    }

    /** Returns the pending messages that match, in the order sent. Held ones are included only on request. */
    List<Envelope> pending(Predicate<Envelope> selected, boolean alsoHeld) {
        List<Envelope> found = new ArrayList<>();
        for (Envelope envelope : envelopes) {
            if (selected.test(envelope) && (alsoHeld || held.stream().noneMatch(link -> link.covers(envelope)))) {
                found.add(envelope);
            }
        }
        return found;
    }

    /** Removes a message by identity, because another one may be equal to it. */
    void take(Envelope envelope) {
        for (int at = 0; at < envelopes.size(); at++) {
            if (isSame(envelopes.get(at), envelope)) {
                envelopes.remove(at);
                return;
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // Equal messages are distinct deliveries.
    private static boolean isSame(Envelope one, Envelope other) {
        return one == other;
    }
}
