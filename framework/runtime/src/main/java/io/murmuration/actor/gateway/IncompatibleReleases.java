package io.murmuration.actor.gateway;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.MachineActivity;
import io.murmuration.actor.Wire;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.RouteProbe;
import io.murmuration.machine.internal.Refusals;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Knows which members run a release that cannot use the group's stored data, so that a failed request can name that
 * cause. Such a member answers no command, so its gateway sends a notice to each node that looks for the group or its
 * leader. A notice is the refusal of no query. It never decides an outcome. Not thread-safe.
 */
final class IncompatibleReleases {
    private static final UUID NO_GATEWAY = new UUID(0, 0);

    /** How long a notice holds, in T. A waiting client provokes another at least every 2 T. */
    private static final int NOTICE_TIMEOUTS = 4;

    /** For how long, in T, a client must have got nothing but notices before it concludes that no member serves. */
    private static final int SEARCH_TIMEOUTS = 10;

    private static final int NOTICE_CHARS_MAX = 4_000;
    private static final int NOTICES_MAX = 16;

    private record Notice(String why, long first, long last) {}

    private final String node;
    private final long timeoutNanos;
    private final BiConsumer<String, Wire> toOtherGateway;
    private final Map<String, Notice> notices = new TreeMap<>();
    private String own = "";
    private long ownUntilIndex;

    /** Null while this node's replica is down. */
    private @Nullable MachineActivity machine;

    IncompatibleReleases(String node, Duration electionTimeout, BiConsumer<String, Wire> toOtherGateway) {
        this.node = node;
        this.timeoutNanos = electionTimeout.toNanos();
        this.toOtherGateway = toOtherGateway;
    }

    /** How the cause of a node begins. */
    static String subject(String node) {
        return "The release on " + node + " ";
    }

    void report(GatewayMessage.Incompatible report) {
        own = subject(node) + Refusals.INCOMPATIBLE_RELEASE + " " + report.why();
        ownUntilIndex = report.index();
        machine = report.stops() ? null : machine;
    }

    void replicaUp(MachineActivity activity) {
        machine = activity;
    }

    void replicaDown(boolean deleted) {
        own = deleted ? "" : own();
        machine = null;
    }

    /** Why this node's release cannot use the data, or empty. It outlasts the restarts of the replica. */
    String own() {
        if (!own.isEmpty() && machine != null && machine.sample().applied >= ownUntilIndex) {
            own = "";
        }
        return own;
    }

    /** Records a notice, or sends one if the message shows that its sender waits. Returns whether it was a notice. */
    boolean receive(Wire wire, long now) {
        String from = wire.from().node();
        if (wire.body() instanceof ClientRpc.QueryRefused notice
                && notice.gatewayId().equals(NO_GATEWAY)) {
            expire(now);
            Notice earlier = notices.get(from);
            if (earlier != null || notices.size() < NOTICES_MAX) {
                notices.put(from, new Notice(notice.why(), earlier == null ? now : earlier.first(), now));
            }
            return true;
        }
        if (!own().isEmpty() && !from.equals(node) && isSearch(wire)) {
            String why = own.substring(0, Math.min(own.length(), NOTICE_CHARS_MAX));
            ClientRpc notice = new ClientRpc.QueryRefused(NO_GATEWAY, 0, ClientRpc.Refusal.CLOSED, why);
            toOtherGateway.accept(from, new Wire(wire.group(), new Peer(node, NO_GATEWAY), notice));
        }
        return false;
    }

    private static boolean isSearch(Wire wire) {
        return wire.body() instanceof ClientRpc.IsAt
                || wire.body() instanceof ClientRpc.Query
                || RouteProbe.in(wire.body()) != null;
    }

    /**
     * Returns why requests go unanswered, or empty if the members that can use the data should have answered them.
     *
     * @param voters empty if no member has told this node about the group
     */
    String cause(List<String> voters, long now) {
        expire(now);
        boolean affected = !own().isEmpty();
        if (!affected && notices.isEmpty()) {
            return "";
        }
        long usable = voters.stream()
                .filter(voter -> voter.equals(node) ? !affected : !notices.containsKey(voter))
                .count();
        if (usable > voters.size() / 2) {
            return machine == null ? own : "";
        }
        return affected
                ? own
                : notices.values().stream().map(Notice::why).findFirst().orElse("");
    }

    /** Returns why a client cannot find its group, or empty while another member may still answer. */
    String causeOfFailedSearch(long now) {
        expire(now);
        return notices.values().stream()
                .filter(notice -> now - notice.first() >= SEARCH_TIMEOUTS * timeoutNanos)
                .map(Notice::why)
                .findFirst()
                .orElse("");
    }

    private void expire(long now) {
        notices.values().removeIf(notice -> now - notice.last() > NOTICE_TIMEOUTS * timeoutNanos);
    }
}
