package io.murmuration.core.client;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.RouteProbe;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds a path to the leader when a {@link Client}'s requests go unanswered. Once a request has waited for T or timed
 * out, it sends a round of {@link RouteProbe}s through all members, and after T / 2 takes the shortest path on which
 * one has returned. A round allows one relay, or two if the previous one has found nothing. While requests are relayed,
 * further rounds notice a failed relay, another leader, and that the direct link works again.
 *
 * <p>A path decides only where a message is sent, so a wrong one costs time and nothing else. Not thread-safe.
 */
public final class RouteFinder {
    /**
     * A client may reach only one member of a connected majority. That majority overlaps the one that follows the
     * leader, so the member reaches the leader through at most one other.
     */
    private static final int RELAYS_MAX = 2;

    /** The time between the rounds that check a path which works, in T. */
    private static final int RECHECK_AFTER = 2;

    /** How long an unused path is kept and checked, in T. */
    private static final int IDLE_MAX = 120;

    /** A direct link that fails again within this many T is slow or unsteady, although probes pass while it is idle. */
    private static final int RELAPSE_WITHIN = 20;

    private final Client client;
    private final Relay.Port port;
    private final String node;
    private final long tNanos;

    /** The probe whose path is in use, or null while requests are sent directly. */
    private @Nullable RouteProbe route;

    private long wakeAt = Deadline.NEVER;
    private boolean used;
    private long usedAt;
    private boolean timedOut;

    /** When requests last returned from a relay to the direct link. */
    private long directAt = Deadline.NEVER;

    /** For how long after {@link #relayedAt} a working relay is preferred. It doubles with each relapse. */
    private long holdNanos;

    private long relayedAt;

    private boolean probing;
    private long probedAt;
    private int relaysMax = 1;
    private @Nullable RouteProbe best;
    /** The members that, in this round, have reached both this node and the leader. */
    private final Set<String> connected = new HashSet<>();

    public RouteFinder(Client client, Relay.Port port) {
        this.client = client;
        this.port = port;
        this.node = client.settings().node();
        this.tNanos = client.settings().tNanos();
    }

    /** Sends a request if the path to its target has a relay, and otherwise returns false. */
    public boolean relays(String target, ClientRpc request) {
        used = true;
        if (route == null || !route.last().equals(target)) {
            return false;
        }
        port.toGateway(route.path().get(1), new ClientRpc.Relayed(route.path(), request));
        return true;
    }

    /** {@return whether {@link #watch} must be called for a request} */
    public boolean isIdle() {
        return wakeAt == Deadline.NEVER;
    }

    /** Starts to watch for requests that wait too long. */
    public void watch(long now) {
        wakeAt = Deadline.after(now, tNanos);
        timedOut = false;
    }

    /** Records a failure, because a request with a short timeout is never seen to wait. */
    public void failed(Failure failure) {
        timedOut |= failure == Failure.NO_LEADER || failure == Failure.UNKNOWN;
    }

    /** {@return when to call {@link #wake}, or {@link Deadline#NEVER}} */
    public long wakeAt() {
        return wakeAt;
    }

    /** Ends and starts rounds, and returns the client's effects. Additional calls are harmless. */
    public List<Effect> wake(long now) {
        if (!Deadline.due(wakeAt, now)) {
            return List.of();
        }
        List<Effect> out = new ArrayList<>();
        usedAt = used ? now : usedAt;
        used = false;
        if (probing && endRound(now, out)) {
            timedOut = false;
            wakeAt = Deadline.after(now, tNanos / 2);
            return Collections.unmodifiableList(out);
        }
        if (now - usedAt >= IDLE_MAX * tNanos || client.isClosed()) {
            drop("they have ended", now, out);
        }
        long since = client.waitingSince();
        long dueAt = since == Deadline.NEVER ? since : Deadline.after(since, tNanos);
        if (route != null) {
            dueAt = Deadline.earlier(dueAt, Deadline.after(probedAt, RECHECK_AFTER * tNanos));
        }
        if (client.isClosed() || node.equals(client.search().elected())) {
            wakeAt = Deadline.NEVER;
        } else if (timedOut || Deadline.due(dueAt, now)) {
            startRound(now);
        } else {
            wakeAt = dueAt == Deadline.NEVER ? dueAt : Deadline.earlier(dueAt, Deadline.after(now, tNanos));
        }
        return Collections.unmodifiableList(out);
    }

    private void startRound(long now) {
        client.search().doubt();
        probing = true;
        probedAt = now;
        timedOut = false;
        wakeAt = Deadline.after(now, tNanos / 2);
        RouteProbe probe = new RouteProbe(List.of(node), relaysMax, now, 0);
        client.peers().forEach(peer -> port.toGateway(peer, probe.to(peer).wrapped()));
    }

    /** Handles a probe of this node. One that took longer than T shows no path that is worth using. */
    public List<Effect> returned(RouteProbe probe, long now) {
        long took = now - probe.sentAt();
        if (!probing || took < 0 || took > tNanos || isOutdated(probe)) {
            return List.of();
        }
        if (probe.relays().size() == 1) {
            connected.addAll(probe.relays());
        }
        List<Effect> out = new ArrayList<>();
        if (isBest(probe, now)) {
            best = probe;
            if (probe.relays().isEmpty() && !holdsRoute(now)) {
                goDirect(probe.last(), now, out);
            }
        }
        return Collections.unmodifiableList(out);
    }

    private void goDirect(String leader, long now, List<Effect> out) {
        directAt = route == null ? directAt : now;
        drop("the leader answers directly", now, out);
        out.addAll(client.leaderAnswers(leader, now));
    }

    private boolean holdsRoute(long now) {
        return route != null && now - relayedAt < holdNanos;
    }

    private void startRelaying(long now) {
        long within = RELAPSE_WITHIN * tNanos;
        boolean relapse = directAt != Deadline.NEVER && now - directAt < within;
        holdNanos = relapse ? Math.min(IDLE_MAX * tNanos, Math.max(within, 2 * holdNanos)) : 0;
        relayedAt = now;
    }

    private boolean isOutdated(RouteProbe probe) {
        LeaderSearch search = client.search();
        return (search.elected() != null && probe.term() < search.term())
                || (route != null && probe.term() < route.term());
    }

    /** Of equal paths it keeps the one in use, because a change resends all pending requests. */
    private boolean isBest(RouteProbe probe, long now) {
        if (best == null || probe.term() != best.term()) {
            return best == null || probe.term() > best.term();
        }
        if (holdsRoute(now) && isInUse(probe) != isInUse(best)) {
            return isInUse(probe);
        }
        int longer = probe.path().size() - best.path().size();
        return longer < 0 || (longer == 0 && isInUse(probe));
    }

    private boolean isInUse(RouteProbe probe) {
        return route != null && route.path().equals(probe.path());
    }

    /** Returns whether the round has found the leader. */
    private boolean endRound(long now, List<Effect> out) {
        RouteProbe found = best;
        Set<String> members = Set.copyOf(connected);
        probing = false;
        best = null;
        connected.clear();
        if (found == null || isOutdated(found)) {
            if (relaysMax == RELAYS_MAX) {
                drop("no member reaches a leader", now, out);
            }
            relaysMax = RELAYS_MAX;
            return false;
        }
        relaysMax = Math.max(1, found.relays().size());
        if (!found.relays().isEmpty()) {
            if (route == null) {
                startRelaying(now);
            }
            if (!isInUse(found)) {
                out.add(new Effect.Report(
                        "relays requests (the leader does not answer directly; check the network"
                                + " between the two nodes) leader=" + found.last() + " through=" + found.relays(),
                        Effect.Report.Severity.WARNING));
                out.addAll(client.relayTo(found.last(), now));
            }
            route = found;
            out.addAll(client.leaderAnswers(found.last(), now));
        } else if (route != null) {
            goDirect(found.last(), now, out);
        }
        out.addAll(client.onlyReaches(found.last(), members, now));
        return true;
    }

    /** Called after the client has learned of a leader from this node's Election. */
    public List<Effect> leaderChanged(long now) {
        List<Effect> out = new ArrayList<>(0);
        if (route != null && isOutdated(route)) {
            drop("there is a new leader", now, out);
        }
        return out;
    }

    private void drop(String why, long now, List<Effect> out) {
        if (route != null) {
            route = null;
            out.add(new Effect.Report("no longer relays requests (" + why + ")"));
            out.addAll(client.relayTo(null, now));
        }
    }
}
