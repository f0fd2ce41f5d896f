package io.murmuration.testkit.sim.node;

import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.Succession;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.storage.SuccessorSnapshot;
import io.murmuration.machine.StateMachine;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Reads a replica's snapshots, as SnapshotCoder does in production. */
public record SimSnapshotReader(SimNode node, UUID group, Members founded) {

    /** Applies the predecessor's entries if this is the first snapshot of a restored or recovered group. */
    public Snapshot read(Blocks bytes) {
        SimCodec codec = node.group().codec();
        Record stored = codec.snapshot(bytes);
        if (!(stored instanceof SuccessorSnapshot successor)) {
            return (Snapshot) stored;
        }
        Image<?> previous = successor.previous().size() == 0 ? null : Image.of(read(successor.previous()), codec);
        return succeed(node.environment().machine(node), previous, successor)
                .encoded(group, codec, NodeLimits.SNAPSHOT_BYTES_MAX);
    }

    private <S> Image<S> succeed(StateMachine<S> machine, @Nullable Image<?> previous, SuccessorSnapshot successor) {
        return Succession.image(blueprint(machine), machine.initial(), previous, successor, founded);
    }

    /** Returns the blueprint of a state machine that no checker observes. */
    public <S> Blueprint<S> blueprint(StateMachine<S> machine) {
        return new Blueprint<>(
                        node.group().name(),
                        Objects.requireNonNull(node.self()),
                        machine,
                        node.group().codec(),
                        node.environment().limits().machine())
                .withId(group);
    }
}
