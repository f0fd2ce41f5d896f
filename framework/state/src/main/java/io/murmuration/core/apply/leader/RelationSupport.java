package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.schema.ReplicaSchema;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.internal.IndexNotReady;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps the leader's folds from a table or kind that another member does not declare. That member would stop at the
 * entry, and during a rollout a majority could. A replica announces its declarations while they differ from the stored
 * schema, and the others answer with theirs. A refusal is logged, so no late or lost message lets replicas diverge. Not
 * thread-safe.
 */
final class RelationSupport {
    private static final long VALID_NANOS = 3 * SchemaReports.REPEAT_NANOS;

    private final AppliedState<?> state;
    private final ReplicaSchema schema;
    private final LeaderPort port;
    private final Set<String> own;

    /** The recent announcements of the other members. */
    private final Map<Peer, Announced> announced = new LinkedHashMap<>();

    /** What this leader has added to the schema, until a quorum has announced it. */
    private Set<String> unconfirmed = Set.of();

    private List<Peer> stopped = List.of();
    private boolean led;
    private boolean answers;
    private long repeatAt = Deadline.NEVER;

    private record Announced(List<String> relations, long validUntil) {}

    RelationSupport(AppliedState<?> state, ReplicaSchema schema, LeaderPort port) {
        this.state = state;
        this.schema = schema;
        this.port = port;
        this.own = schema.kinds().relations();
        // After a restart, the others may still hold what the previous release has announced.
        this.answers = own.size() > 1;
    }

    void receive(Peer from, MachineRpc.Declares message, long now) {
        answers |= message.asks();
        announced.put(from, new Announced(message.relations(), Deadline.after(now, VALID_NANOS)));
    }

    /** These voters count as stopped. */
    void ignore(List<Peer> voters) {
        stopped = voters;
        voters.forEach(announced::remove);
    }

    /** Called before each dry run. {@code leads} says whether this leader has applied the first entry of its term. */
    void step(boolean leads, long now) {
        if (!schema.isStored()) {
            return;
        }
        if (!announced.isEmpty()) {
            announced.values().removeIf(each -> Deadline.due(each.validUntil(), now));
        }
        unconfirmed = leads && led ? unconfirmed : schema.undescribed();
        led = leads;
        if (!unconfirmed.isEmpty()) {
            unconfirmed = unconfirmed.stream().filter(name -> !hasQuorum(name)).collect(Collectors.toSet());
        }
        boolean asks = !unconfirmed.isEmpty() || schema.hasOtherRelations();
        boolean due = asks && (repeatAt == Deadline.NEVER || Deadline.due(repeatAt, now));
        if (due || answers) {
            port.tellMembers(new MachineRpc.Declares(List.copyOf(own), due));
        }
        answers = false;
        repeatAt = due ? Deadline.after(now, SchemaReports.REPEAT_NANOS) : asks ? repeatAt : Deadline.NEVER;
    }

    private boolean hasQuorum(String name) {
        return Quorum.reached(state.members(), peer -> {
            Announced last = announced.get(peer);
            return peer.equals(state.blueprint().self())
                    || (last != null && last.relations().contains(name));
        });
    }

    /** Whether a node has lately announced a relation. */
    boolean isDeclaredOn(String node, String name) {
        return announced.entrySet().stream()
                .anyMatch(each -> each.getKey().node().equals(node)
                        && each.getValue().relations().contains(name));
    }

    long wakeAt() {
        return repeatAt;
    }

    /** Refuses the current fold if a member may lack a relation. */
    void require(String name) {
        if (!announced.isEmpty()) {
            announced.forEach((peer, last) -> {
                if (!last.relations().contains(name) && state.members().contains(peer) && !stopped.contains(peer)) {
                    throw IndexNotReady.undeclaredOn(peer.node(), name);
                }
            });
        }
        if (unconfirmed.contains(name)) {
            throw IndexNotReady.undeclaredOn("a majority", name);
        }
    }
}
