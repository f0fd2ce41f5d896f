package io.murmuration.actor.transport;

import io.murmuration.actor.Wire;
import io.murmuration.actor.format.BinaryInput;
import io.murmuration.actor.format.MalformedException;
import io.murmuration.actor.format.WireSerializer;
import java.io.NotSerializableException;
import java.net.ProtocolException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds this node's TCP links to other nodes, which carry the frequent messages if enabled. A message skips Artery's
 * stream stages and the actors of its connections. Senders fall back to Artery when there is no link, so correctness
 * does not depend on links. Thread-safe.
 */
public final class Links {
    private static final Logger LOG = LoggerFactory.getLogger(Links.class);

    /** The minimum interval between requests for a link to the same peer. */
    private static final long ASK_EACH_NANOS = 500_000_000;

    /** Identifies this run of the process. A connecting peer presents it to prove that it has current information. */
    public final UUID token = UUID.randomUUID();

    private final ConcurrentMap<String, Other> others = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, ActorRef<? super Wire>> receivers = new ConcurrentHashMap<>();
    private volatile @Nullable Consumer<String> wanted;

    /** A peer's Artery address and the link to it, if any. */
    public static final class Other {
        /** When the {@code AddressAnnouncer} may next send this node's address to the peer. */
        public final AtomicLong announcementDueAt = new AtomicLong(System.nanoTime());

        private final String address;
        private final AtomicLong asked = new AtomicLong(System.nanoTime() - ASK_EACH_NANOS);
        private volatile @Nullable Link link;
        private volatile @Nullable Bundler bundler;

        private Other(String address) {
            this.address = address;
        }

        public String address() {
            return address;
        }

        public @Nullable Link link() {
            return link;
        }

        /** Returns the peer's only bundler, which the first call creates. */
        public synchronized Bundler bundler(Supplier<Bundler> create) {
            Bundler known = bundler == null ? create.get() : bundler;
            bundler = known;
            return known;
        }

        public boolean linked() {
            return link != null;
        }
    }

    /** The peer with this Artery {@code host:port}. */
    public Other other(String address) {
        return others.computeIfAbsent(address, Other::new);
    }

    /** Passes the announcement of the process at this Artery {@code host:port} to its bundler, if it has one. */
    public void announced(String address, Wire announcement) {
        Other other = others.get(address);
        Bundler bundler = other == null ? null : other.bundler;
        if (bundler != null) {
            bundler.announced(announcement);
        }
    }

    /** The addresses of the peers that were sent a message through Artery since about this {@link System#nanoTime}. */
    Set<String> usedArterySince(long nanos) {
        return others.values().stream()
                .filter(other -> other.announcementDueAt.get() - nanos > 0)
                .map(Other::address)
                .collect(Collectors.toSet());
    }

    /** Sends a message if a link is open, and otherwise requests a link. */
    public boolean send(Other other, byte[] path, Wire wire) {
        Link link = other.link;
        if (link != null && link.send(path, wire)) {
            return true;
        }
        Consumer<String> ask = wanted;
        long asked = other.asked.get();
        long now = System.nanoTime();
        if (ask != null && now - asked >= ASK_EACH_NANOS && other.asked.compareAndSet(asked, now)) {
            ask.accept(other.address);
        }
        return false;
    }

    /** Sets the callback that requests a link to an Artery address. */
    public void wanted(Consumer<String> ask) {
        wanted = ask;
    }

    /**
     * Sets the receiver of a path.
     *
     * @param path the path relative to {@code /system/murmuration}, as in {@link GroupEndpoints}
     * @param actor the receiver, or null to drop the path's messages
     */
    public void leadsTo(String path, @Nullable ActorRef<? super Wire> actor) {
        if (actor == null) {
            receivers.remove(path);
        } else {
            receivers.put(path, actor);
        }
    }

    /** Registers a link whose handshake has completed. */
    void opened(String address, Link link) {
        Other other = other(address);
        link.open(other);
        other.link = link;
    }

    /** Unregisters a link, unless a newer one has replaced it. */
    void closed(Link link) {
        Other other = link.other;
        if (other != null && other.link == link) {
            other.link = null;
        }
    }

    /**
     * Delivers a message to its actor. Like Artery, it drops a message that cannot be deserialized.
     *
     * @throws ProtocolException if the frame does not begin with a path and a manifest
     */
    void received(ByteBuffer frame) throws ProtocolException {
        ActorRef<? super Wire> actor;
        String manifest;
        try {
            BinaryInput in = new BinaryInput(frame);
            byte[] path = new byte[in.octet()];
            frame.get(path);
            actor = receivers.get(new String(path, StandardCharsets.UTF_8));
            manifest = in.text();
        } catch (MalformedException | BufferUnderflowException e) {
            throw new ProtocolException(
                    "A frame of " + frame.limit() + " bytes does not begin with a path and a manifest.");
        }
        if (actor == null) {
            return;
        }
        try {
            actor.tell(WireSerializer.read(frame, manifest));
        } catch (NotSerializableException e) {
            LOG.warn("A message was dropped: {}", e.getMessage());
        }
    }
}
