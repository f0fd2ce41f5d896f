package io.murmuration.actor.transport;

import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.EventLoop;
import io.murmuration.actor.format.WireSerializer;
import io.murmuration.core.model.NodeRpc;
import io.murmuration.core.model.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Packs the messages that several groups send to one peer in one turn of an {@link EventLoop} into one Artery message,
 * because Artery's cost is mostly per message. Artery's own steps run after the turn too, so no message waits longer.
 * The replies of a turn's folds on another thread join the loop's next turn. Messages keep their order and are sent at
 * most once. Thread-safe.
 *
 * <p>A process says in its address announcement that it reads bundles, and repeats that every second while it sends
 * anything. That counts for at most three seconds. Release 0.6.0 sends no bundle without it.
 */
public final class Bundler {
    /**
     * The path under {@code /system/murmuration} that receives bundles. It has a uid, because Artery hashes recipients
     * by uid and would otherwise compare this one with the paths of all groups, for every bundle. Artery also picks the
     * outbound lane by uid. This one is divisible by 1 to 16, so bundles share the lane of the paths without a uid.
     */
    public static final String PATH = "~bundles/all#720720";

    /** Stands in place of the group's id in the announcements of a process that reads bundles. */
    public static final UUID READS_BUNDLES = new UUID(0, 1);

    /** The limit of a bundle's parts, which is below the smallest frame size that a node accepts. */
    static final int BYTES_MAX = 96 << 10;

    static final long VALID_NANOS = 3_000_000_000L;

    /** More than the lengths and the manifest of a part take. */
    private static final int PART_BYTES = 16;

    private final Peer self;
    private final RemoteSender bundles;
    private final LongSupplier clock;

    // Guarded by this.
    private final List<NodeRpc.Part> parts = new ArrayList<>();
    private int bytes;
    private long validUntil;
    private @Nullable UUID lastGroup;
    /** The loop that last scheduled a flush of these parts. No loop waits for another's turn, which may be long. */
    private @Nullable EventLoop flushing;

    /**
     * Creates a bundler that sends each message alone until the peer has {@linkplain #announced announced} itself.
     *
     * @param clock returns the time in nanoseconds
     */
    public Bundler(Peer self, RemoteSender bundles, LongSupplier clock) {
        this.self = self;
        this.bundles = bundles;
        this.clock = clock;
        this.validUntil = clock.getAsLong();
    }

    /** Records an address announcement of the peer. */
    public synchronized void announced(Wire announcement) {
        validUntil = clock.getAsLong() + (READS_BUNDLES.equals(announcement.group()) ? VALID_NANOS : 0);
    }

    /**
     * Sends a message. While only one group sends, its messages travel alone.
     *
     * @param path the receiver's path relative to {@code /system/murmuration}, in ASCII
     */
    public synchronized void send(String path, Wire wire, RemoteSender alone) {
        boolean shared = !parts.isEmpty() || !Objects.equals(lastGroup, wire.group());
        lastGroup = wire.group();
        EventLoop loop = EventLoop.currentOrAssisted();
        if (!(shared && loop != null && clock.getAsLong() - validUntil < 0 && add(path, wire))) {
            flush();
            alone.tell(wire);
        } else if (flushing != loop) {
            flushing = loop;
            loop.executeRemoting(this::flush);
        }
    }

    /** Returns false if the message is too large for any bundle. */
    private boolean add(String path, Wire wire) {
        int size = PART_BYTES + path.length() + WireSerializer.size(wire);
        if (size > BYTES_MAX) {
            return false;
        }
        if (bytes + size > BYTES_MAX) {
            flush();
        }
        parts.add(new NodeRpc.Part(path, wire.group(), wire.from(), wire.body()));
        bytes += size;
        return true;
    }

    private synchronized void flush() {
        if (!parts.isEmpty()) {
            Wire bundle = new Wire(null, self, new NodeRpc.Bundle(parts));
            parts.clear();
            bytes = 0;
            flushing = null;
            bundles.tell(bundle);
        }
    }
}
