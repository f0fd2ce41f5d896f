package io.murmuration.testkit.sim.node;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Snapshot;
import io.murmuration.machine.Command;
import io.murmuration.testkit.Reordered;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a value as the number under which it is kept: as fast as nothing, and the same in every run. Equal replies
 * have one number, so that what nodes remember of them can be compared; each command has one of its own. Before that,
 * each value passes through the production codec, if there is one, and must be the same afterwards.
 */
public final class SimCodec implements Codec {
    private static final int SNAPSHOT_BYTES_MAX = 5_000;
    /** So that pieces and blocks do not end in the same places. */
    private static final int BLOCK_BYTES = 700;

    /** While nodes are upgraded, one command of so many needs the latest level. Its serializer's id says so. */
    private static final int MARKED_ONE_IN = 4;

    private final List<Object> values = new ArrayList<>();
    private final List<Snapshot> snapshots = new ArrayList<>();
    private final Map<Object, Encoded> replies = new HashMap<>();
    private final Map<String, String> manifests = new HashMap<>();
    private final @Nullable Codec production;
    private int weight;
    private boolean upgrading;
    private boolean mutable;

    SimCodec(@Nullable Codec production) {
        this.production = production;
    }

    /**
     * @param marksCommands whether some commands need the latest feature level from now on
     * @param pausesSnapshots whether every state counts as mutable
     */
    public void simulate(boolean marksCommands, boolean pausesSnapshots) {
        upgrading = marksCommands;
        mutable = pausesSnapshots;
    }

    /** From now on each command weighs so many bytes more, for whoever counts them. */
    public void weigh(int bytes) {
        weight = bytes;
    }

    /** A command that is asked. A fold may reply one, too: that is a reply as any other. */
    Encoded asked(Command<?> command) {
        check("The command", command, codec -> codec.encodeForLog(command));
        Encoded encoded =
                numbered(command, manifests.computeIfAbsent(command.getClass().getName(), this::weighed));
        return upgrading && values.size() % MARKED_ONE_IN == 0
                ? new Encoded(FeatureLevel.LATEST, encoded.manifest(), encoded.bytes())
                : encoded;
    }

    @Override
    public int featureLevel(Encoded command) {
        return command.serializer();
    }

    @Override
    public Encoded encode(Object value) {
        check("The reply", value, codec -> codec.encode(value));
        return shared(value);
    }

    @Override
    public EncodedState encodeState(Object state, long bytesMax) {
        requireSnapshot(state);
        Encoded whole = shared(state);
        return new EncodedState(whole.serializer(), whole.manifest(), Blocks.of(whole.bytes()));
    }

    /** A node in production would keep a snapshot of this state. */
    public void requireSnapshot(Object state) {
        check("The state", state, codec -> codec.encodeState(state, Integer.MAX_VALUE));
    }

    @Override
    public boolean isImmutable(Object value) {
        return !mutable && (production == null || production.isImmutable(value));
    }

    private void check(String what, Object value, Consumer<Codec> encoding) {
        if (production != null) {
            try {
                encoding.accept(production);
            } catch (CodecException refused) {
                throw Invariant.ENCODING.violatedBy(what + " " + value + " is refused. " + refused.getMessage());
            }
        }
    }

    private Encoded shared(Object value) {
        return replies.computeIfAbsent(
                value, reply -> numbered(reply, reply.getClass().getName()));
    }

    /** One text for all commands of a class: what weighs in the bounds weighs nothing in memory. */
    private String weighed(String name) {
        return name + " ".repeat(weight);
    }

    private Encoded numbered(Object value, String manifest) {
        values.add(value);
        byte[] number =
                ByteBuffer.allocate(Integer.BYTES).putInt(values.size() - 1).array();
        return new Encoded(0, manifest, number);
    }

    /** A snapshot as bytes: the number under which it is kept, and as many more as make it travel in pieces. */
    Blocks encode(Snapshot snapshot) {
        int number = snapshots.size();
        snapshots.add(snapshot);
        byte[] bytes = new byte[Integer.BYTES + number * 131 % SNAPSHOT_BYTES_MAX];
        Arrays.fill(bytes, (byte) number);
        ByteBuffer.wrap(bytes).putInt(number);
        Blocks whole = Blocks.of(bytes);
        Blocks.Builder blocks = new Blocks.Builder(bytes.length);
        for (long at = 0; at < whole.size(); at += BLOCK_BYTES) {
            blocks.add(whole.slice(at, Math.min(at + BLOCK_BYTES, whole.size())));
        }
        return blocks.build();
    }

    Snapshot snapshot(Blocks blocks) {
        return snapshots.get(ByteBuffer.wrap(blocks.joined()).getInt());
    }

    @Override
    public Object decode(Encoded encoded) {
        return values.get(ByteBuffer.wrap(encoded.bytes()).getInt());
    }

    /** Equal, but not the same: all nodes live in one JVM, where a fold that goes by hash order would not be found. */
    @Override
    public Object decodeState(EncodedState encoded) {
        return Reordered.of(Codec.super.decodeState(encoded));
    }
}
