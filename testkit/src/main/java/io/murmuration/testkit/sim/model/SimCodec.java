package io.murmuration.testkit.sim.model;

import io.murmuration.codec.GroupDigests;
import io.murmuration.core.apply.leader.SentCommands;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.hash.ValueDigests;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.OmittedCommand;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.Command;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.testkit.Reordered;
import io.murmuration.testkit.sim.Violation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a value as its index in a table, which is fast and deterministic. Equal replies share an index, so that the
 * nodes' reply caches can be compared. Each SimCall's command gets its own. If there is a production codec, every value
 * must first survive a round trip through it.
 */
public final class SimCodec implements Codec {
    private static final int SNAPSHOT_BYTES_MAX = 5_000;
    /** Most chunks of a snapshot of entities should hold rows. */
    private static final int HEAD_BYTES_MAX = 500;

    /** Chosen so that block boundaries differ from chunk boundaries. */
    private static final int BLOCK_BYTES = 700;

    private final List<Object> values = new ArrayList<>();
    private final List<Record> snapshots = new ArrayList<>();
    private final Map<Object, Encoded> replies = new HashMap<>();
    private final Map<String, String> manifests = new HashMap<>();
    private final Map<Encoded, SimCall> calls = new HashMap<>();
    private final @Nullable Codec production;
    private final List<Class<?>> effects;
    private final boolean entities;
    private @Nullable Violation refusal;
    private @Nullable SimCall asking;
    private long layout;
    private int weight;
    private int snapshotBytesMin;

    private boolean mutable;
    private ToIntFunction<Object> realSize;

    /** A command or entity of a built-in machine that states its size, so that its runs need no production codec. */
    public interface Sized {
        int bytes();
    }

    /** A command of a built-in machine that has the run's {@linkplain #weigh weight}, whoever submits it. */
    public interface Heavy {}

    public SimCodec(@Nullable Codec production, List<Class<?>> effects, boolean entities) {
        this.entities = entities;
        this.effects = effects;
        this.production = production;
        this.realSize = value -> entities && value instanceof Command<?> ? sizeOf(value, production) : 0;
    }

    /** Sets how to find the real size of a sent command. One that exceeds the limit keeps that size here. */
    public void measure(ToIntFunction<Object> size) {
        realSize = size;
    }

    /** The real size of a command, or 0 if it is unknown. */
    public static int sizeOf(Object command, @Nullable Codec production) {
        if (command instanceof Sized sized) {
            return sized.bytes();
        }
        try {
            return production == null ? 0 : production.encode(command).size();
        } catch (CodecException reportedByTheChecks) {
            return 0;
        }
    }

    /** Makes every state count as mutable, so that snapshots pause the folds. */
    public void pauseForSnapshots() {
        mutable = true;
    }

    /** Whether values pass through a production codec, as those of an application do. */
    public boolean checksValues() {
        return production != null;
    }

    public ValueDigests digests() {
        return Objects.requireNonNullElseGet(GroupDigests.of(production), SimDigests::new);
    }

    /** Adds this many bytes to the size of each later command. */
    public void weigh(int bytes) {
        weight = bytes;
    }

    public Encoded asked(SimCall call, SystemCommand intervention) {
        Encoded order = intervention.encoded();
        // Two calls can have the same bytes, and nothing reads the manifest.
        Encoded logged = new Encoded(order.serializer(), "call " + calls.size(), order.bytes());
        calls.put(logged, call);
        return logged;
    }

    /** Attributes the command that {@code submit} encodes to a call, and gives it the layout of the node's release. */
    public <T> T asking(SimCall call, int release, Supplier<T> submit) {
        asking = call;
        layout = call.command instanceof Redeployment.Changing changing ? changing.layoutIn(release) : 0;
        try {
            return submit.get();
        } finally {
            asking = null;
            layout = 0;
        }
    }

    @Override
    public Encoded encodeForLog(Object value) {
        if (asking == null) {
            return Codec.super.encodeForLog(value);
        }
        Encoded encoded = asked((Command<?>) value);
        calls.put(encoded, asking);
        calls.put(OmittedCommand.of(encoded), asking);
        return encoded;
    }

    /** Encodes the command of a call that no Gateway submits. */
    public Encoded logged(SimCall call) {
        Encoded encoded = asked(Objects.requireNonNull(call.command));
        calls.put(encoded, call);
        return encoded;
    }

    /** The call that submitted a logged command, or null. */
    public @Nullable SimCall callOf(Encoded logged) {
        return calls.get(KeyedCommand.commandOf(SourcedCommand.unwrap(logged)));
    }

    /** Whether two fingerprints belong to equal commands, in whichever layouts. */
    public static boolean isSameCommand(long fingerprint, long other) {
        return (int) fingerprint == (int) other;
    }

    @Override
    public long contents(Encoded command) {
        return 1 + fingerprint(decode(command), command);
    }

    /** Equal commands share an index. */
    @Override
    public long fingerprint(Object command, Encoded encoded) {
        return layout << Integer.SIZE | ByteBuffer.wrap(shared(command).bytes()).getInt();
    }

    private Encoded asked(Command<?> command) {
        check("The command", command, codec -> codec.encodeForLog(command));
        return numbered(command, manifests.computeIfAbsent(command.getClass().getName(), this::weighed));
    }

    @Override
    public Encoded encode(Object value) {
        if (production != null) {
            boolean effect = effects.stream().anyMatch(type -> type.isInstance(value));
            String what = effect ? "The effect" : value instanceof Command<?> ? "The command" : "The reply";
            check(what, value, codec -> codec.encode(value));
        }
        return shared(value);
    }

    /** In a machine of entities, a command's reply that exceeds the limit does so here too. */
    @Override
    public Encoded encodeReply(Object reply, Object request) {
        Encoded small = encode(reply);
        boolean large = production != null
                && request instanceof Command<?>
                && KitWarnings.ofLargeReply(request, production.encode(reply), entities);
        return large && entities
                ? new Encoded(0, small.manifest(), Arrays.copyOf(small.bytes(), ReplyLimits.REPLY_BYTES_MAX + 1))
                : small;
    }

    /** Whether {@link #encodeReply} makes a command's reply too large for its caller. */
    public boolean isOversized(@Nullable Object reply) {
        return entities
                && reply != null
                && production != null
                && production.encode(reply).size() > ReplyLimits.REPLY_BYTES_MAX;
    }

    @Override
    public Encoded encodeEntity(Object entity) {
        check("The entity", entity, codec -> codec.encodeEntity(entity));
        return shared(entity);
    }

    /** Throws the violation of a value that could not be encoded, which a leader of entities survives. */
    public void rethrow() {
        if (refusal != null) {
            throw refusal;
        }
    }

    @Override
    public EncodedState encodeState(Object state, long bytesMax) {
        requireSnapshot(state);
        Encoded whole = shared(state);
        return new EncodedState(whole.serializer(), whole.manifest(), Blocks.of(whole.bytes()));
    }

    /** Equal states share an index. */
    @Override
    public byte[] hashState(Object state, BooleanSupplier cancelled) {
        if (cancelled.getAsBoolean()) {
            throw new CancellationException();
        }
        return shared(state).bytes();
    }

    /** Checks that the production codec could write a snapshot of this state. */
    public void requireSnapshot(Object state) {
        check("The state", state, codec -> codec.encodeState(EntityState.withoutTable(state), Integer.MAX_VALUE));
    }

    /** A table of entities is immutable, whatever it holds. */
    @Override
    public boolean isImmutable(Object value) {
        return entities || (!mutable && (production == null || production.isImmutable(value)));
    }

    private void check(String what, Object value, Consumer<Codec> encoding) {
        if (production != null) {
            try {
                encoding.accept(production);
            } catch (CodecException refused) {
                Violation violation = Invariant.ENCODING.violatedBy(
                        what + " " + value + " was rejected by the codec. " + refused.getMessage());
                refusal = entities ? violation : null;
                throw violation;
            }
        }
    }

    private Encoded shared(Object value) {
        return replies.computeIfAbsent(value, reply -> {
            String name = reply.getClass().getName();
            Encoded small =
                    numbered(reply, reply instanceof Heavy ? manifests.computeIfAbsent(name, this::weighed) : name);
            int size = realSize.applyAsInt(reply);
            return size > SentCommands.BYTES_MAX
                    ? new Encoded(0, small.manifest(), Arrays.copyOf(small.bytes(), size))
                    : small;
        });
    }

    /** Pads the manifest. All commands of a class share it, so it counts toward the limits but uses little memory. */
    private String weighed(String name) {
        return name + " ".repeat(weight);
    }

    private Encoded numbered(Object value, String manifest) {
        values.add(value);
        byte[] number =
                ByteBuffer.allocate(Integer.BYTES).putInt(values.size() - 1).array();
        return new Encoded(0, manifest, number);
    }

    /** Pads each snapshot to at least this size. */
    public void weighSnapshots(int bytes) {
        snapshotBytesMin = bytes;
    }

    /** Encodes a {@link Snapshot} or a SuccessorSnapshot as its index in a table, padded to span several chunks. */
    public Blocks encodeSnapshot(Record snapshot) {
        int number = snapshots.size();
        snapshots.add(snapshot);
        int size = Integer.BYTES + number * 131 % (entities ? HEAD_BYTES_MAX : SNAPSHOT_BYTES_MAX);
        byte[] bytes = new byte[Math.max(size, snapshotBytesMin)];
        Arrays.fill(bytes, (byte) number);
        ByteBuffer.wrap(bytes).putInt(number);
        Blocks whole = Blocks.of(bytes);
        Blocks.Builder blocks = new Blocks.Builder(bytes.length);
        for (long at = 0; at < whole.size(); at += BLOCK_BYTES) {
            blocks.add(whole.slice(at, Math.min(at + BLOCK_BYTES, whole.size())));
        }
        return blocks.build();
    }

    public Record snapshot(Blocks blocks) {
        return snapshots.get(ByteBuffer.wrap(blocks.joined()).getInt());
    }

    @Override
    public Object decode(Encoded encoded) {
        return values.get(ByteBuffer.wrap(encoded.bytes()).getInt());
    }

    /**
     * Returns an equal state with a different iteration order. All nodes share one JVM, which would otherwise hide a
     * fold that depends on hash order.
     */
    @Override
    public Object decodeState(EncodedState encoded) {
        return Reordered.of(Codec.super.decodeState(encoded));
    }
}
