package io.murmuration.testkit.sim.node;

import io.murmuration.actor.table.TableExport;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.Succession;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.storage.SuccessorSnapshot;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.model.SimCodec;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.util.Objects;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads a replica's snapshots, as SnapshotCoder does in production. */
public record SimSnapshotReader(SimNode node, UUID group, Members founded) {

    /**
     * Applies the predecessor's entries if this is the first snapshot of a restored or recovered group. Any entities
     * become part of the state.
     */
    public Snapshot read(Blocks bytes) {
        SimCodec codec = node.group().codec();
        if (node.group().hasTable()) {
            return node.detachedImage(load(bytes)).encoded(group, codec, NodeLimits.SNAPSHOT_BYTES_MAX);
        }
        Record stored = codec.snapshot(bytes);
        if (!(stored instanceof SuccessorSnapshot successor)) {
            return (Snapshot) stored;
        }
        Image<?> previous = successor.previous().size() == 0 ? null : Image.of(read(successor.previous()), codec);
        return succeed(node.environment().machine(node), previous, successor)
                .encoded(group, codec, NodeLimits.SNAPSHOT_BYTES_MAX);
    }

    /** Like {@link #read}, but entities keep their bytes, to which later entries may refer. */
    public Image<?> load(Blocks bytes) {
        return node.group().hasTable()
                ? SimTables.offline(this, tables -> tables.decode(bytes))
                : Image.of(read(bytes), node.group().codec());
    }

    /** Returns a stored snapshot as a backup holds it, with all its entities. */
    public Blocks exported(Blocks stored) {
        if (!TableEnvelope.hasSource(stored)) {
            return stored;
        }
        return SimTables.offline(this, tables -> {
            // Only the source of a snapshot that has been loaded can be exported.
            tables.decode(stored);
            try (TableExport export = Objects.requireNonNull(tables.export(stored));
                    TableExport.Stream stream = export.open()) {
                return Blocks.of(stream.next(Integer.MAX_VALUE));
            }
        });
    }

    /** Decodes the head of a snapshot of entities. {@code complete} adds those to the innermost image. */
    Image<?> image(Blocks head, UnaryOperator<Image<?>> complete) {
        Record stored = node.group().codec().snapshot(head);
        if (!(stored instanceof SuccessorSnapshot successor)) {
            return complete.apply(Image.of((Snapshot) stored, node.group().codec()));
        }
        Image<?> previous = successor.previous().size() == 0 ? null : image(successor.previous(), complete);
        return succeed(node.environment().machine(node), previous, successor);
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
