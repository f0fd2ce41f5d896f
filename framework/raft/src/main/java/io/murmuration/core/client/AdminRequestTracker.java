package io.murmuration.core.client;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.admin.AdminResponse;
import io.murmuration.core.model.admin.Ticket;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Sends admin requests to the leader, and repeats each one every T / 2 until it is settled or declined. A lost reply or
 * a leader change therefore costs only time. Not thread-safe.
 *
 * <p>Each leader first issues a ticket, which the client returns to confirm that it is still waiting. A leader's
 * replies count only while its ticket is the latest: an isolated former leader may decline a request that its successor
 * is executing.
 */
final class AdminRequestTracker {
    /** The maximum number of pending admin requests. */
    static final int ADMIN_REQUESTS_MAX = 64;

    private final ClientSettings settings;
    private final LeaderSearch search;
    private final UUID gatewayId;
    private final TreeMap<Long, Open> open = new TreeMap<>();
    private long turn;

    /** A pending admin request. */
    private static final class Open {
        final Request request;
        final AdminRequest adminRequest;
        long sendAt;
        boolean sent;
        boolean unanswered;
        /** The leader's latest progress message, or null if no leader has accepted the request. */
        @Nullable
        String how;
        /** The ticket from the latest leader. */
        @Nullable
        Ticket ticket;

        Open(Request request, AdminRequest adminRequest, long now) {
            this.request = request;
            this.adminRequest = adminRequest;
            this.sendAt = now;
        }
    }

    AdminRequestTracker(ClientSettings settings, LeaderSearch search, UUID gatewayId) {
        this.settings = settings;
        this.search = search;
        this.gatewayId = gatewayId;
    }

    void order(Request request, AdminRequest adminRequest, long now, List<Effect> out) {
        if (open.size() >= ADMIN_REQUESTS_MAX) {
            String sentence =
                    ErrorMessages.tooManyAdminRequests(settings.group(), ADMIN_REQUESTS_MAX, settings.retryAfter(0));
            out.add(new Effect.Fail(request.number(), Failure.OVERLOADED, sentence, settings.retryAfter(0)));
            return;
        }
        open.put(request.number(), new Open(request, adminRequest, now));
    }

    /** Sends the requests that are due to the presumed leader. */
    void send(long now, List<Effect> out) {
        if (open.isEmpty() || search.paused()) {
            return;
        }
        if (silenceSince(now)) {
            search.silent();
        }
        if (turn != search.turns()) {
            turn = search.turns();
            open.values().forEach(each -> each.sendAt = now);
        }
        for (Open each : open.values()) {
            if (Deadline.due(each.sendAt, now)) {
                each.sendAt = now + settings.tNanos() / 2;
                each.sent = true;
                each.unanswered = true;
                search.asking();
                long timeoutMillis = Math.max(1, (each.request.deadline() - now) / 1_000_000);
                out.add(new Effect.Send(
                        search.node(),
                        new ClientRpc.Control(
                                gatewayId, each.request.number(), each.adminRequest, timeoutMillis, each.ticket)));
            }
        }
    }

    /** Whether a request to the current target is still unanswered when its resend is due. */
    private boolean silenceSince(long now) {
        return turn == search.turns()
                && open.values().stream().anyMatch(each -> each.unanswered && Deadline.due(each.sendAt, now));
    }

    void controlReply(String from, ClientRpc.ControlReply controlReply, long now, List<Effect> out) {
        Open asked = controlReply.gatewayId().equals(gatewayId) ? open.get(controlReply.id()) : null;
        if (asked == null) {
            return;
        }
        AdminResponse response = controlReply.response();
        if (response instanceof AdminResponse.NotLeader elsewhere) {
            if (asked.unanswered && from.equals(search.node())) {
                asked.unanswered = false;
                asked.sendAt = now;
                search.refused(ClientRpc.Refusal.NOT_LEADER, elsewhere.leader(), now);
            }
            return;
        }
        if (response instanceof AdminResponse.TicketIssued wanted) {
            confirm(asked, from, wanted.ticket(), now);
            return;
        }
        Ticket ticket = asked.ticket;
        if (ticket == null || ticket.term() != controlReply.term()) {
            return;
        }
        asked.unanswered = false;
        search.answeredBy(from);
        if (response instanceof AdminResponse.InProgress underway) {
            asked.how = underway.how();
        } else if (response instanceof AdminResponse.Completed settled) {
            open.remove(controlReply.id());
            out.add(new Effect.Settled(controlReply.id(), settled.members()));
        } else if (response instanceof AdminResponse.Declined declined) {
            open.remove(controlReply.id());
            out.add(new Effect.Fail(controlReply.id(), Failure.DECLINED, declined.why()));
        }
    }

    /** Stores a leader's ticket and resends the request with it immediately. */
    private void confirm(Open asked, String from, Ticket ticket, long now) {
        Ticket before = asked.ticket;
        if (before != null && !ticket.after(before)) {
            // A duplicate, or a ticket from a stale leader.
            return;
        }
        asked.ticket = ticket;
        asked.unanswered = false;
        asked.sendAt = now;
        search.answeredBy(from);
    }

    /** When the oldest request was submitted. */
    long waitingSince() {
        return open.isEmpty()
                ? Deadline.NEVER
                : open.firstEntry().getValue().request.askedAt();
    }

    long wakeAt() {
        long at = Deadline.NEVER;
        if (open.isEmpty()) {
            return at;
        }
        for (Open each : open.values()) {
            at = Deadline.earlier(at, each.request.deadline());
            // A request that is unsent or paused needs no timer: the event that unblocks it also sends it.
            if (each.sent && !search.paused()) {
                at = Deadline.earlier(at, each.sendAt);
            }
        }
        return at;
    }

    void expire(long now, List<Effect> out) {
        for (Iterator<Open> each = open.values().iterator(); each.hasNext(); ) {
            Open next = each.next();
            if (Deadline.due(next.request.deadline(), now)) {
                each.remove();
                out.add(tooLate(next, now));
            }
        }
    }

    private Effect.Fail tooLate(Open order, long now) {
        long number = order.request.number();
        String how = order.how;
        if (how != null) {
            return new Effect.Fail(number, Failure.UNKNOWN, ErrorMessages.adminRequestInFlight(settings.group(), how));
        }
        return order.sent
                ? new Effect.Fail(
                        number,
                        Failure.UNKNOWN,
                        ErrorMessages.adminRequestUnanswered(settings.group(), order.request, search, now))
                : new Effect.Fail(
                        number,
                        Failure.NO_LEADER,
                        ErrorMessages.noLeader(settings.group(), order.request, search, now));
    }

    void close(String why, List<Effect> out) {
        List<Open> left = new ArrayList<>(open.values());
        open.clear();
        for (Open each : left) {
            Failure failure = each.sent ? Failure.UNKNOWN : Failure.CLOSED;
            String sentence = each.sent
                    ? ErrorMessages.adminRequestInFlight(settings.group(), why)
                    : ErrorMessages.closed(settings.group(), why);
            out.add(new Effect.Fail(each.request.number(), failure, sentence));
        }
    }
}
