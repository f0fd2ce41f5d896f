package io.murmuration.core.apply;

import io.murmuration.core.apply.tables.ReplyCache;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Payload.Proposed;
import io.murmuration.core.model.Snapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The session table, which deduplicates retried commands (thesis 6.3). "The solution is for clients to assign unique
 * serial numbers to every command. Then, the state machine tracks the latest serial number processed for each client,
 * along with the associated response" (§8). This table keeps the responses for all unanswered sequence numbers, because
 * a Gateway has many commands in flight. Not thread-safe.
 *
 * <p>The table is replicated state. Only committed entries change it, so every node holds the same table at the same
 * index.
 *
 * <p>Bounds: {@link #SESSIONS_MAX} sessions, {@link #WINDOW} sequence numbers below each session's highest,
 * {@link #BYTES_MAX} of cached replies in total (more only if a single session holds them), and {@link #IDLE_MAX}
 * without a command. At the session and idle limits, the least recently used session is dropped. Its commands are then
 * refused as unknown, and never applied twice. At the byte limit, such a session loses only its cached replies, which
 * its Gateway has usually received.
 *
 * <p>The size of a reply can differ between releases, so it must not decide which commands are applied. A reply is
 * therefore replaced by a placeholder, and only the <em>number</em> of outcomes makes a session forget them. Older logs
 * replay under {@link #forgetBySize}.
 */
public final class Sessions {
    /** The most sessions that are open at a time. */
    public static final int SESSIONS_MAX = 10_000;

    /** How far a session's highest sequence number may exceed its lowest unanswered one. The Gateway respects this. */
    public static final int WINDOW = 1_024;

    /** The maximum size of cached replies, over all sessions. */
    public static final long BYTES_MAX = 256L << 20;

    /** A session that was idle for longer, by {@link LogTime#elapsedMillis}, is dropped. */
    public static final Duration IDLE_MAX = ClientRpc.SESSION_IDLE_MAX;

    /** The part of the byte limit that allows one outcome. Replay depends on it: never change it. */
    private static final int BYTES_PER_OUTCOME = 256;

    private static final int SESSION_BYTES = 384;

    private final Bounds bounds;
    private final long idleMillis;
    /** Ordered by last use, least recently used first. */
    private final LinkedHashMap<Long, Session> open = new LinkedHashMap<>(16, 0.75f, true);

    /**
     * The most and least recently used sessions, or null if they must be looked up. They are cached because commands
     * arrive in batches from one Gateway, each looks up its session several times, and expiry checks only the eldest.
     */
    private @Nullable Session newest;

    private @Nullable Session eldest;

    private final Map<UUID, Long> byGatewayId = new HashMap<>();
    /**
     * The Gateways of the most recently dropped sessions, to which refusals are sent. It has the same limit as open
     * sessions. It is part of the table, so that a leader restored from a snapshot refuses like any other.
     */
    private final LinkedHashMap<Long, Gateway> gone = new LinkedHashMap<>();

    private long bytes;
    private long outcomes;
    private boolean forgetsBySize;
    private long rememberedBytes;
    private long nowMillis;

    /** An empty table with the bounds of this version. */
    public Sessions() {
        this(Bounds.DEFAULT);
    }

    Sessions(Bounds bounds) {
        this.bounds = bounds;
        this.idleMillis = bounds.idle().toMillis();
    }

    /**
     * Restores the table from a snapshot. It behaves exactly like the original.
     *
     * @param bounds the bounds, which are the same on all nodes
     * @param table the snapshot's table
     * @param elapsedMillis the elapsed log time at the snapshot
     */
    Sessions(Bounds bounds, Table table, long elapsedMillis) {
        this(bounds);
        nowMillis = elapsedMillis;
        for (Snapshot.Session each : table.open()) {
            Session session = new Session(each.session(), new Gateway(each.life(), each.node()), each.usedMillis());
            session.lowest = each.lowest();
            for (Outcome outcome : each.outcomes()) {
                bytes += session.outcomes.add(outcome);
            }
            outcomes += session.outcomes.count();
            open.put(each.session(), session);
            byGatewayId.put(each.life(), each.session());
        }
        table.gone().forEach(each -> gone.put(each.session(), new Gateway(each.life(), each.node())));
    }

    /**
     * The limits of the table. All nodes of a group must agree on them, so they are not configurable. Only tests use
     * values other than the default.
     *
     * @param sessions the maximum number of open sessions
     * @param bytes the maximum size of cached replies
     * @param idle how long a session may be idle, by {@link LogTime#elapsedMillis}
     */
    public record Bounds(int sessions, long bytes, Duration idle) {
        /** The bounds of this version. */
        public static final Bounds DEFAULT = new Bounds(SESSIONS_MAX, BYTES_MAX, IDLE_MAX);
    }

    /**
     * An immutable copy of the table, in the form in which it is stored.
     *
     * @param open the open sessions, least recently used first
     * @param gone the most recently dropped sessions, oldest first
     */
    public record Table(List<Snapshot.Session> open, List<Snapshot.Gone> gone) {
        /** The table before any session is opened. */
        public static final Table EMPTY = new Table(List.of(), List.of());

        /** Copies the lists. */
        public Table {
            open = List.copyOf(open);
            gone = List.copyOf(gone);
        }
    }

    /**
     * The destination of a session's replies.
     *
     * @param life the id of the Gateway instance
     * @param node the Gateway's node
     */
    public record Gateway(UUID life, String node) {
        /**
         * The number of the session that an entry opens. A Gateway may outlive a rollback, after which another one
         * opens its session at the same index, and must not get its replies. The number grows with the index, and stays
         * exact in JSON.
         */
        long sessionAt(long index) {
            return index + ((1L + (life.hashCode() & 0xFFFFF)) << Integer.SIZE);
        }
    }

    private static final class Session {
        private final long number;
        private final Gateway gateway;
        private final ReplyCache outcomes = new ReplyCache();
        private long lowest = 1;
        private long usedMillis;

        private Session(long number, Gateway gateway, long usedMillis) {
            this.number = number;
            this.gateway = gateway;
            this.usedMillis = usedMillis;
        }

        private Snapshot.Session copy() {
            return new Snapshot.Session(number, gateway.life(), gateway.node(), lowest, usedMillis, outcomes.all());
        }
    }

    /** Sets whether the byte limit makes a session forget its outcomes, as it does below feature level 5. */
    void forgetBySize(boolean forgets) {
        forgetsBySize = forgets;
    }

    /**
     * Advances the time before an entry is applied, and drops expired sessions. Takes constant time per entry and per
     * dropped session, because sessions are ordered by last use.
     *
     * @param time the log time at the entry
     */
    void at(LogTime time) {
        nowMillis = time.elapsedMillis();
        while (!open.isEmpty()) {
            if (eldest == null) {
                eldest = open.values().iterator().next();
            }
            if (nowMillis - eldest.usedMillis <= idleMillis) {
                return;
            }
            dropEldest();
        }
    }

    /**
     * Opens a session, or returns the one that this Gateway instance has already opened.
     *
     * @param number the number of a new session
     * @param gateway the requesting Gateway
     * @return the session's number
     */
    long open(long number, Gateway gateway) {
        Long known = byGatewayId.get(gateway.life());
        if (known != null) {
            use(known);
            return known;
        }
        newest = new Session(number, gateway, nowMillis);
        open.put(number, newest);
        byGatewayId.put(gateway.life(), number);
        shrink();
        return number;
    }

    /**
     * Checks whether a command is a duplicate or must be refused.
     *
     * @param proposed the committed command
     * @return null if it must be applied; otherwise its cached outcome, or a refusal with index 0
     */
    @Nullable
    Outcome answered(Proposed proposed) {
        Session session = use(proposed.session());
        if (session == null) {
            return new Outcome(proposed.sequence(), 0, new Reply.SessionUnknown());
        }
        // Evict replies outside the window even without the Gateway's acknowledgement, so that the bound does not
        // depend on the client.
        long lowest = Math.max(proposed.lowest(), Math.max(proposed.sequence(), 0) - WINDOW);
        forgetBelow(session, lowest);
        if (proposed.sequence() < session.lowest) {
            return new Outcome(proposed.sequence(), 0, new Reply.Forgotten());
        }
        return session.outcomes.get(proposed.sequence());
    }

    /**
     * Caches an outcome for retries.
     *
     * @param session an open session
     * @param outcome the outcome of the command that was just applied
     */
    void remember(long session, Outcome outcome) {
        Session holder = use(session);
        int added = holder != null ? holder.outcomes.add(outcome) : 0;
        if (added > 0) {
            bytes += added;
            rememberedBytes += added;
            outcomes++;
            shrink();
        }
    }

    /**
     * Finds the destination of a session's replies.
     *
     * @param session its number
     * @return its Gateway, or null if the session was dropped and is no longer tracked
     */
    @Nullable
    Gateway gateway(long session) {
        Session holder = find(session);
        return holder != null ? holder.gateway : gone.get(session);
    }

    /**
     * How many sessions are open.
     *
     * @return at most {@link #SESSIONS_MAX}
     */
    public int count() {
        return open.size();
    }

    /**
     * The size of all cached replies.
     *
     * @return the approximate size in bytes
     */
    public long bytes() {
        return bytes;
    }

    /**
     * Copies the open sessions. The result is equal on all nodes at the same index.
     *
     * @return the sessions, least recently used first
     */
    public List<Snapshot.Session> contents() {
        List<Snapshot.Session> contents = new ArrayList<>(open.size());
        open.values().forEach(session -> contents.add(session.copy()));
        return contents;
    }

    /**
     * Copies the whole table. The result is equal on all nodes at the same index.
     *
     * @return an immutable copy
     */
    public Table table() {
        List<Snapshot.Gone> dropped = new ArrayList<>(gone.size());
        gone.forEach((number, gateway) -> dropped.add(new Snapshot.Gone(number, gateway.life(), gateway.node())));
        return new Table(contents(), dropped);
    }

    /** The map is in access order, so a lookup moves the session to the end. The newest is already there. */
    private @Nullable Session find(long session) {
        if (newest != null && newest.number == session) {
            return newest;
        }
        Session found = open.get(session);
        if (found != null) {
            newest = found;
            eldest = found == eldest ? null : eldest;
        }
        return found;
    }

    private @Nullable Session use(long session) {
        Session used = find(session);
        if (used != null) {
            used.usedMillis = nowMillis;
        }
        return used;
    }

    /** The part of {@link #bytes} that the replies themselves take. */
    public long replyBytes() {
        return bytes - outcomes * ReplyCache.OVERHEAD;
    }

    /** The heap that no eviction frees. */
    public long overheadBytes() {
        return outcomes * ReplyCache.OVERHEAD + (long) SESSION_BYTES * open.size();
    }

    /** The size of all outcomes that this instance has ever cached. */
    public long rememberedBytes() {
        return rememberedBytes;
    }

    /** Replaces replies by placeholders, least recently used first, until the rest is within a size. */
    void evictReplies(long bytesMax) {
        for (Session each : open.values()) {
            if (replyBytes() <= bytesMax) {
                return;
            }
            bytes -= each.outcomes.evictReplies(replyBytes() - bytesMax);
        }
    }

    /** Replaces the replies of idle sessions by placeholders, however small they are. */
    void eraseRepliesIdleFor(long millis) {
        for (Session each : open.values()) {
            if (nowMillis - each.usedMillis >= millis) {
                bytes -= each.outcomes.eraseReplies();
            }
        }
    }

    long repliesWithData() {
        return open.values().stream()
                .mapToLong(each -> each.outcomes.repliesWithData())
                .sum();
    }

    private void shrink() {
        while (open.size() > bounds.sessions()) {
            dropEldest();
        }
        if (forgetsBySize) {
            free(bytes, bounds.bytes(), Resource.BYTES_WITH_OUTCOMES);
        } else {
            free(outcomes, bounds.bytes() / BYTES_PER_OUTCOME, Resource.OUTCOMES);
            free(bytes, bounds.bytes(), Resource.REPLY_BYTES);
        }
    }

    /** What a limit counts, and what a session gives up for it. */
    private enum Resource {
        OUTCOMES,
        REPLY_BYTES,
        BYTES_WITH_OUTCOMES
    }

    /** Frees an eighth of the limit at a time, so that sessions without cached replies are rarely scanned. */
    private void free(long used, long limit, Resource resource) {
        if (used <= limit) {
            return;
        }
        for (Session each : open.values()) {
            if ((resource == Resource.OUTCOMES ? outcomes : bytes) <= limit - limit / 8 || each == newest) {
                return;
            }
            if (resource == Resource.REPLY_BYTES) {
                bytes -= each.outcomes.evictReplies(Long.MAX_VALUE);
            } else {
                forgetBelow(each, each.outcomes.highest() + 1);
            }
        }
    }

    /** The session stays open: earlier commands are refused and later ones applied. */
    private void forgetBelow(Session session, long sequence) {
        if (sequence > session.lowest) {
            session.lowest = sequence;
            outcomes -= session.outcomes.count();
            bytes -= session.outcomes.forgetBelow(sequence);
            outcomes += session.outcomes.count();
        }
    }

    private void dropEldest() {
        Iterator<Session> first = open.values().iterator();
        Session dropped = first.next();
        first.remove();
        eldest = null;
        newest = dropped == newest ? null : newest;
        byGatewayId.remove(dropped.gateway.life());
        bytes -= dropped.outcomes.size();
        outcomes -= dropped.outcomes.count();
        gone.put(dropped.number, dropped.gateway);
        if (gone.size() > bounds.sessions()) {
            Iterator<Long> forgotten = gone.keySet().iterator();
            forgotten.next();
            forgotten.remove();
        }
    }
}
