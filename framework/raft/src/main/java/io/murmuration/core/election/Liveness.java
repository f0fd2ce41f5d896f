package io.murmuration.core.election;

import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Detects that another node's process is down, using idle TCP connections that carry no data. One per node. Not
 * thread-safe.
 *
 * <p>The kernel closes the connections of a process that dies, whatever the cause. That alone is no proof, so a new
 * connection is attempted immediately. If it is refused, the process is down, and the groups are notified, repeatedly
 * for T while the refusals continue. An accepted or unanswered attempt proves nothing. The result affects only timing:
 * no vote, read or lease depends on it.
 */
public final class Liveness {
    /** The first repeat of a notification follows after T divided by this. Each later pause doubles. */
    private static final int FIRST_PAUSE = 64;
    /** The pause between notifications is at most T divided by this. */
    private static final int LONGEST_PAUSE = 10;
    /** The first backoff for an unreachable node, in nanoseconds, or T if that is shorter. Each later one doubles. */
    private static final long BACKOFF_MIN_NANOS = 1_000_000_000L;
    /** The longest backoff, in nanoseconds. */
    private static final long BACKOFF_MAX_NANOS = 5_000_000_000L;

    /** An action for the shell to perform. */
    public sealed interface Action {}

    /**
     * Connect to a node, and report the outcome with {@link #opened}, {@link #refused} or {@link #failed}. Report the
     * end of an opened connection with {@link #closed}.
     */
    public record Connect(String node, long attempt) implements Action {}

    /** Close a connection, or cancel an attempt, that is no longer needed. */
    public record Close(String node, long attempt) implements Action {}

    /** Notify a group that a node's process is down. */
    public record Gone(String group, String node) implements Action {}

    private static final class Connection {
        private final TreeSet<String> groups = new TreeSet<>();
        private long attempt;
        private boolean connecting;
        /** Whether an open connection was closed and has not been reestablished. */
        private boolean lost;

        private boolean open;
        private long openedAt;
        /** Whether the last connection was closed before T had passed. */
        private boolean brief;
        /** When connections were first refused after the loss. */
        private long goneSince = Deadline.NEVER;

        private long pause;
        private long tryAt = Deadline.NEVER;
    }

    private final long timeout;
    private final TreeMap<String, Connection> connections = new TreeMap<>();
    private long attempts;

    /**
     * Creates an instance that monitors no nodes yet.
     *
     * @param timeout T in nanoseconds
     */
    public Liveness(long timeout) {
        this.timeout = timeout;
    }

    /**
     * Replaces the set of nodes whose processes are monitored for a group.
     *
     * @param nodes the nodes; empty for none
     */
    public List<Action> near(String group, Collection<String> nodes, long now) {
        List<Action> actions = new ArrayList<>();
        connections.values().forEach(connection -> connection.groups.remove(group));
        for (String node : nodes) {
            Connection connection = connections.get(node);
            if (connection == null) {
                connection = new Connection();
                connections.put(node, connection);
                attempt(node, connection, actions);
            }
            connection.groups.add(group);
        }
        connections.entrySet().removeIf(entry -> {
            Connection connection = entry.getValue();
            if (!connection.groups.isEmpty()) {
                return false;
            }
            if (connection.open || connection.connecting) {
                actions.add(new Close(entry.getKey(), connection.attempt));
            }
            return true;
        });
        return actions;
    }

    /** A node has accepted the connection. */
    public void opened(String node, long attempt, long now) {
        Connection connection = current(node, attempt);
        if (connection == null || !connection.connecting) {
            return;
        }
        connection.connecting = false;
        connection.open = true;
        connection.openedAt = now;
        connection.lost = false;
        connection.goneSince = Deadline.NEVER;
    }

    /** The other side has closed a connection. */
    public List<Action> closed(String node, long attempt, long now) {
        List<Action> actions = new ArrayList<>();
        Connection connection = current(node, attempt);
        if (connection != null && connection.open) {
            connection.open = false;
            connection.lost = true;
            boolean again = connection.brief;
            connection.brief = now - connection.openedAt < timeout;
            if (again && connection.brief) {
                // A proxy may accept connections for a node that is down. Back off to avoid a reconnect storm.
                tryLater(connection, now);
            } else {
                connection.pause = 0;
                attempt(node, connection, actions);
            }
        }
        return actions;
    }

    /** A node's host has refused the connection. */
    public List<Action> refused(String node, long attempt, long now) {
        List<Action> actions = new ArrayList<>();
        Connection connection = current(node, attempt);
        if (connection == null || !connection.connecting) {
            return actions;
        }
        connection.connecting = false;
        if (connection.lost && connection.goneSince == Deadline.NEVER) {
            connection.goneSince = now;
            connection.pause = 0;
        }
        if (connection.lost && now - connection.goneSince <= timeout) {
            connection.groups.forEach(group -> actions.add(new Gone(group, node)));
            connection.pause = Math.min(Math.max(timeout / FIRST_PAUSE, 2 * connection.pause), timeout / LONGEST_PAUSE);
            connection.tryAt = now + connection.pause;
        } else {
            connection.lost = false;
            tryLater(connection, now);
        }
        return actions;
    }

    /** An attempt has failed for another reason: there was no answer, or the node's address is unknown. */
    public void failed(String node, long attempt, long now) {
        Connection connection = current(node, attempt);
        if (connection != null && connection.connecting) {
            connection.connecting = false;
            connection.lost = false;
            tryLater(connection, now);
        }
    }

    /**
     * When to call {@link #wake}.
     *
     * @return nanoseconds on the clock that {@code now} is read from; Long.MAX_VALUE for never
     */
    public long wakeAt() {
        long at = Deadline.NEVER;
        for (Connection connection : connections.values()) {
            at = Deadline.earlier(at, connection.tryAt);
        }
        return at;
    }

    /** Starts the connection attempts that are due. */
    public List<Action> wake(long now) {
        List<Action> actions = new ArrayList<>();
        for (Map.Entry<String, Connection> entry : connections.entrySet()) {
            if (Deadline.due(entry.getValue().tryAt, now)) {
                attempt(entry.getKey(), entry.getValue(), actions);
            }
        }
        return actions;
    }

    private void attempt(String node, Connection connection, List<Action> actions) {
        connection.attempt = ++attempts;
        connection.connecting = true;
        connection.tryAt = Deadline.NEVER;
        actions.add(new Connect(node, connection.attempt));
    }

    private void tryLater(Connection connection, long now) {
        connection.pause =
                Math.min(Math.max(Math.min(timeout, BACKOFF_MIN_NANOS), 2 * connection.pause), BACKOFF_MAX_NANOS);
        connection.tryAt = now + connection.pause;
    }

    private @Nullable Connection current(String node, long attempt) {
        Connection connection = connections.get(node);
        return connection != null && connection.attempt == attempt ? connection : null;
    }
}
