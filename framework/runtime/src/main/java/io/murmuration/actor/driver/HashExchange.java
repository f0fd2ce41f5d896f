package io.murmuration.actor.driver;

import io.murmuration.core.apply.ComparisonPoints;
import io.murmuration.core.apply.Effect;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.model.MachineRpc.OutcomeHash;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the hashes of a plain state to the other members at the {@link ComparisonPoints}, and decides when the group is
 * idle. After that last comparison it has no timer and sends nothing. Not thread-safe.
 */
final class HashExchange {
    private static final long IDLE_NANOS = 1_000_000_000;

    private final ReplicaId replica;
    private final Machine<?> core;
    private final ReplicaHost host;

    /** The members that have been sent the hashes of the last fold a second time. */
    private final Set<Peer> answered = new HashSet<>();

    private long foldIndex;
    private long idleAt = Deadline.NEVER;
    private long wantedIndex;
    private long sentIndex;
    private @Nullable OutcomeHash state;

    HashExchange(ReplicaId replica, Machine<?> core, ReplicaHost host) {
        this.replica = replica;
        this.core = core;
        this.host = host;
    }

    /** Called after each slice. */
    void applied() {
        if (core.points().foldIndex() > foldIndex) {
            foldIndex = core.points().foldIndex();
            idleAt = Deadline.after(host.nanos(), IDLE_NANOS);
            answered.clear();
        }
    }

    long wakeAt() {
        return idleAt;
    }

    List<Effect> wake() {
        if (!Deadline.due(idleAt, host.nanos())) {
            return List.of();
        }
        idleAt = Deadline.NEVER;
        wantState();
        return core.compareLastFold();
    }

    /** The hash of the current state is to be compared, as soon as there is one. */
    void wantState() {
        wantedIndex = foldIndex;
    }

    /** The state after the fold at an index has been hashed. */
    void hashed(long index, long hash) {
        state = new OutcomeHash(index, core.divergence().stateShape(), hash);
    }

    /** Compares the hash of the state, if it is wanted and has not been sent. Called after each message. */
    List<Effect> compareState() {
        OutcomeHash own = state;
        if (own == null || own.index() != wantedIndex || wantedIndex <= sentIndex) {
            return List.of();
        }
        sentIndex = wantedIndex;
        List<Effect> effects = new ArrayList<>(2);
        core.divergence().compareState(own, effects);
        return List.copyOf(effects);
    }

    /** A member that was down has missed the hashes of an idle group, so it gets them if its own differ. */
    void reported(Peer from, OutcomeHash hash) {
        List<OutcomeHash> own = Stream.of(core.points().foldHash(), state)
                .filter(Objects::nonNull)
                .toList();
        boolean differs = own.stream()
                .anyMatch(each -> each.index() == hash.index() && each.shape() == hash.shape() && !each.equals(hash));
        if (differs
                && idleAt == Deadline.NEVER
                && core.members().everyone().anyMatch(from::equals)
                && answered.add(from)) {
            own.forEach(each -> host.send(Endpoint.MACHINE, from.node(), replica.wire(each)));
        }
    }

    void restored() {
        idleAt = Deadline.NEVER;
        wantedIndex = 0;
        state = null;
    }
}
