package io.murmuration.core.client;

import io.murmuration.core.client.PendingCommand.Batch;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Sends and retries commands in one session at a time (§8, thesis 6.3): "The solution is for clients to assign unique
 * serial numbers to every command." Not thread-safe.
 *
 * <p>A sent command keeps its session and sequence number ({@code sequence}) across retries. It is reported as <em>not
 * applied</em> only if no copy was sent or every copy was definitely refused. A session belongs to one instance id
 * ({@code gatewayId}). If the Machine no longer knows the session, the tracker opens another under a new id, and
 * retries the commands that were definitely not applied in their original order.
 */
final class CommandTracker {
    /**
     * How far sent sequence numbers may run ahead of the lowest unanswered one. This bounds the replies that the
     * Machine must cache. Later commands wait on this node.
     */
    static final int WINDOW = 1_024;
    /** How many commands may follow an unanswered one. */
    static final int AHEAD_MAX = 64 << 10;
    /** The maximum size of the commands in one message. A larger command is sent alone. */
    static final int BATCH_BYTES_MAX = 128 << 10;
    /** Whatever other sessions hold, this one may use the Gateway's limit divided by this. */
    private static final int RESERVED_PARTS = 64;

    private final ClientSettings settings;
    private final LeaderSearch search;
    private final RandomGenerator random;
    private final CommandBacklog backlog = new CommandBacklog();
    private final SendWindow inFlight;

    private CommandAdmission admission;
    private UUID gatewayId;
    private long session;
    /** When the session was last known to be alive; undefined before it is opened. */
    private long usedAt;
    /** Whether the session has ended. Nothing more is sent in it, but outcomes of sent commands are still accepted. */
    private boolean ended;

    private boolean held;
    private long nextSequence = 1;
    private long nextBatch = 1;
    private @Nullable Batch opening;
    private int openTimeouts;
    private long turn;
    private long backoffUntil = Deadline.NEVER;
    /** The leader's overload refusals since its last reply. */
    private int overloads;

    /** Whether the last refusal as overloaded was for disk space. */
    private Failure shortage = Failure.OVERLOADED;

    CommandTracker(ClientSettings settings, LeaderSearch search, RandomGenerator random) {
        this.settings = settings;
        this.search = search;
        this.random = random;
        this.inFlight = new SendWindow(settings.tNanos(), settings.crowd());
        admission = new CommandAdmission(settings.tNanos());
        gatewayId = newGatewayId();
    }

    // ---- requests

    /** {@code bytesElsewhere} are pending in the sessions with which this one shares the limit. */
    void ask(Request request, Encoded command, long bytesElsewhere, long now, List<Effect> out) {
        long lowest = backlog.lowestOr(nextSequence);
        // The limit may equal that of a command, which does not count its source.
        boolean alone = backlog.isEmpty() && SourcedCommand.hasSource(command);
        long room = Math.max(settings.bytesMax() - bytesElsewhere, settings.bytesMax() / RESERVED_PARTS);
        boolean large = backlog.bytes() + command.size() > room && !alone;
        if (large || nextSequence - lowest > AHEAD_MAX) {
            Duration after = settings.retryAfter(overloads);
            String sentence = large
                    ? ErrorMessages.tooManyBytes(
                            settings.group(), backlog.bytes() + bytesElsewhere, settings.bytesMax(), after)
                    : ErrorMessages.tooManySequenceNumbers(settings.group(), lowest, AHEAD_MAX, after);
            out.add(new Effect.Fail(request.number(), Failure.OVERLOADED, sentence, after));
            return;
        }
        if (search.known() && admission.refuses(request, backlog, inFlight.size(), now)) {
            out.add(tooLate(request, null, now));
            return;
        }
        backlog.add(new PendingCommand(request, command, nextSequence++));
    }

    CommandBacklog open() {
        return backlog;
    }

    // ---- sending

    /**
     * Sends as many commands as the window allows, in order. Opens the session first if necessary.
     *
     * @param held whether the commands must wait for earlier ones in another session
     */
    void send(boolean held, long now, List<Effect> out) {
        this.held = held;
        follow();
        if (ended && inFlight.isEmpty()) {
            lose(now, out);
        }
        if (Deadline.due(backoffUntil, now)) {
            backoffUntil = Deadline.NEVER;
        }
        if (ended || backlog.isEmpty() || !search.known() || search.paused() || backoffUntil != Deadline.NEVER) {
            return;
        }
        if (session == 0 || mustRenew(now)) {
            open(now, out);
            return;
        }
        if (held) {
            return;
        }
        for (List<PendingCommand> next = backlog.next(inFlight); !next.isEmpty(); next = backlog.next(inFlight)) {
            if (inFlight.awaitsRound(next.get(0), backlog, now)) {
                // The window has room, so this short wait is no sign of overload.
                admission.heldBack(false);
                return;
            }
            if (!refuseLate(next, now, out)) {
                propose(next, now, out);
            }
        }
        admission.heldBack(backlog.firstUnsent() != null);
    }

    /** Returns whether there were any. */
    private boolean refuseLate(List<PendingCommand> commands, long now, List<Effect> out) {
        int before = backlog.size();
        int ahead = inFlight.size();
        for (PendingCommand command : commands) {
            if (admission.isLate(command, ahead, now)) {
                remove(command);
                out.add(tooLate(command.request, null, now));
            } else {
                ahead++;
            }
        }
        return backlog.size() < before;
    }

    private Effect.Fail tooLate(Request request, @Nullable String cause, long now) {
        Duration after = admission.retryAfter(request, now);
        return new Effect.Fail(
                request.number(),
                cause == null ? Failure.OVERLOADED : Failure.QUEUE_HELD,
                ErrorMessages.tooLate(settings.group(), request, cause, after),
                after);
    }

    /**
     * Whether the session has been idle so long that it may have expired. It is then reopened under the same instance
     * id, so that no command fails because of the expiry. The session never changes while a sent command has no
     * outcome.
     */
    private boolean mustRenew(long now) {
        return now - usedAt > settings.renewNanos() && !backlog.anySent();
    }

    private void open(long now, List<Effect> out) {
        if (opening == null) {
            opening = new Batch(nextBatch++, now, inFlight.timeout(openTimeouts));
            search.asking();
            out.add(new Effect.Send(search.node(), new ClientRpc.Open(gatewayId, opening.number)));
        }
    }

    private void propose(List<PendingCommand> commands, long now, List<Effect> out) {
        int timeouts = 0;
        for (PendingCommand command : commands) {
            timeouts = Math.max(timeouts, command.timeouts);
        }
        Batch batch = new Batch(nextBatch++, now, inFlight.timeout(timeouts));
        List<ClientRpc.Proposal> proposals = new ArrayList<>(commands.size());
        for (PendingCommand command : commands) {
            if (command.session != 0 && command.session != session) {
                throw new InvariantViolation("A command that was sent as sequence number " + command.sequence
                        + " of session " + command.session + " must not be resent in session " + session + ".");
            }
            if (command.session == 0) {
                command.session = session;
                command.firstSentAt = now;
            }
            command.sentTo = search.node();
            command.copies.leaves(batch.number);
            proposals.add(new ClientRpc.Proposal(command.sequence, command.command));
        }
        inFlight.sent(batch, commands);
        search.asking();
        long lowest = backlog.lowestOr(nextSequence);
        out.add(new Effect.Send(
                search.node(), new ClientRpc.Propose(gatewayId, batch.number, session, lowest, proposals)));
    }

    /** Marks all pending commands for resending if the leader search has changed its target. */
    private void follow() {
        if (turn == search.turns()) {
            return;
        }
        turn = search.turns();
        admission = new CommandAdmission(settings.tNanos());
        opening = null;
        backoffUntil = Deadline.NEVER;
        overloads = 0;
        inFlight.releaseAll();
        backlog.sendAllAgain();
    }

    // ---- replies

    /** Ignores what is not a reply to this session. */
    void received(String from, ClientRpc answer, long now, List<Effect> out) {
        if (answer instanceof ClientRpc.Outcomes outcomes) {
            outcomes(from, outcomes, now, out);
        } else if (answer instanceof ClientRpc.Opened opened) {
            opened(from, opened, now, out);
        } else if (answer instanceof ClientRpc.Refused refused) {
            refused(from, refused, now, out);
        }
    }

    private void opened(String from, ClientRpc.Opened opened, long now, List<Effect> out) {
        if (!opened.gatewayId().equals(gatewayId) || (session != 0 && !mustRenew(now))) {
            return;
        }
        if (opened.session() < session) {
            // The numbers of one instance grow, so this reply is late or the group was rolled back.
            lose(now, out);
            return;
        }
        if (session != opened.session()) {
            String sentence = "opened session " + opened.session();
            out.add(
                    session == 0
                            ? new Effect.Report(sentence, Effect.Report.Severity.ROUTINE)
                            : new Effect.Report(sentence + " (session " + session + " had expired)"));
        }
        session = opened.session();
        usedAt = now;
        opening = null;
        openTimeouts = 0;
        search.answeredBy(from);
    }

    private void outcomes(String from, ClientRpc.Outcomes outcomes, long now, List<Effect> out) {
        if (!outcomes.gatewayId().equals(gatewayId) || session == 0 || outcomes.session() != session) {
            return;
        }
        search.answeredBy(from);
        // Keep backoffUntil: a leader that is busy replying must not immediately get back the commands that it has just
        // refused as overloaded.
        overloads = 0;
        for (Outcome outcome : outcomes.outcomes()) {
            ended |= outcome.reply() instanceof Reply.SessionUnknown;
            PendingCommand command = backlog.bySequence(outcome.sequence());
            if (command != null) {
                settle(command, outcome, now, out);
            }
        }
    }

    private void settle(PendingCommand command, Outcome outcome, long now, List<Effect> out) {
        inFlight.answered(command, now);
        admission.answered(command.request, now);
        // The session is idle from when the command was logged, which can be long before its outcome arrives.
        if (command.session == session && command.firstSentAt - usedAt > 0) {
            usedAt = command.firstSentAt;
        }
        if (outcome.reply() instanceof Reply.SessionUnknown) {
            refusedWithItsSession(command, now, out);
            return;
        }
        remove(command);
        if (outcome.reply() instanceof Reply.Forgotten) {
            unknown(command, now, "the group no longer remembers its reply", out);
        } else {
            out.add(new Effect.Answer(command.request.number(), outcome.index(), outcome.reply()));
        }
    }

    /**
     * This copy was not applied, and none that is committed later will be; an earlier one may have been. If there was
     * no other, the command stays in the backlog until {@link #lose} moves it to the next session.
     */
    private void refusedWithItsSession(PendingCommand command, long now, List<Effect> out) {
        if (command.copies.oneAtMost()) {
            inFlight.release(command);
            command.copies.onlyOneRefused();
            command.refusal = null;
            command.sessionEnded = ErrorMessages.sessionEnded(settings.group(), command);
        } else {
            remove(command);
            unknown(command, now, "the session had ended when the last copy was committed", out);
        }
    }

    private void refused(String from, ClientRpc.Refused refused, long now, List<Effect> out) {
        if (!refused.gatewayId().equals(gatewayId)) {
            return;
        }
        follow();
        if (refused.asksForDeadlines()) {
            out.add(new Effect.Send(from, admission.deadlines(refused, backlog, now)));
            return;
        }
        boolean current = opening != null && refused.sequences().isEmpty() && opening.number == refused.batch();
        if (current) {
            opening = null;
        }
        for (long sequence : refused.sequences()) {
            PendingCommand command = backlog.bySequence(sequence);
            if (command == null) {
                continue;
            }
            if (refused.surely()) {
                command.copies.surelyRefused(refused.batch());
            }
            command.refusal = refused.refusal();
            boolean open = command.batch != null && command.batch.number == refused.batch();
            boolean late = refused.refusal() == ClientRpc.Refusal.TOO_LATE;
            if (late && !command.copies.mayTakeEffect()) {
                remove(command);
                out.add(tooLate(command.request, refused.leader(), now));
            } else if (open && refused.refusal() == ClientRpc.Refusal.UNKNOWN_TYPE) {
                unsupported(command, from, refused, now, out);
            } else if (open) {
                current = !late;
                inFlight.release(command);
                backlog.sendAgain(command);
            }
        }
        // A refusal of an earlier attempt says nothing about the current target.
        if (!current) {
            return;
        }
        if (refused.refusal() == ClientRpc.Refusal.OVERLOADED) {
            search.overloaded(from);
            shortage = refused.lacksDiskSpace()
                    ? Failure.DISK_FULL
                    : refused.hasFullLog() ? Failure.LOG_FULL : Failure.OVERLOADED;
            backoffUntil = now + Math.min(2 * settings.tNanos(), (settings.tNanos() / 5) << overloads);
            overloads = Math.min(overloads + 1, 5);
        } else {
            search.refused(refused.refusal(), refused.leader(), now);
        }
    }

    /** Fails the command now: a later leader may know its type, but there is no telling when one is elected. */
    private void unsupported(
            PendingCommand command, String leader, ClientRpc.Refused refused, long now, List<Effect> out) {
        remove(command);
        if (command.copies.mayTakeEffect()) {
            unknown(command, now, "the current leader does not know its type", out);
        } else if (refused.isForTypes()) {
            Failure failure = refused.isOfMixedReleases() ? Failure.RELEASES_MIXED : Failure.TYPE_UNKNOWN;
            fail(command, failure, ErrorMessages.undecodable(settings.group(), leader, command), out);
        } else {
            fail(command, Failure.UNSUPPORTED, ErrorMessages.undecodable(settings.group(), leader, command), out);
        }
    }

    /**
     * Abandons a session that the Machine no longer knows. A command that may have been applied gets an unknown
     * outcome, because a new session could not deduplicate it. All others continue in a new session, under a new
     * instance id.
     */
    void lose(long now, List<Effect> out) {
        if (session != 0) {
            out.add(new Effect.Report("lost session " + session + " (the group no longer knows it)"));
        }
        List<PendingCommand> all = backlog.removeAll();
        inFlight.releaseAll();
        gatewayId = newGatewayId();
        admission = new CommandAdmission(settings.tNanos());
        session = 0;
        ended = false;
        opening = null;
        openTimeouts = 0;
        nextSequence = 1;
        for (PendingCommand command : all) {
            if (command.copies.mayTakeEffect()) {
                unknown(command, now, "the session has since ended", out);
            } else {
                backlog.add(command.inNextSession(nextSequence++));
            }
        }
    }

    // ---- timers

    /** When {@link #expire}, {@link #retry} or {@link #send} next has work, if no message arrives. */
    long wakeAt() {
        PendingCommand first = backlog.nextToExpire();
        if (first == null) {
            return Deadline.NEVER;
        }
        long at = Deadline.earlier(first.request.deadline(), inFlight.retryAt());
        at = Deadline.earlier(at, opening == null ? Deadline.NEVER : opening.retryAt);
        return Deadline.earlier(at, backoffUntil);
    }

    /** Fails the commands whose deadline has passed, with an unknown outcome if they may have taken effect. */
    void expire(long now, String notJoined, List<Effect> out) {
        PendingCommand command = backlog.nextToExpire();
        while (command != null && Deadline.due(command.request.deadline(), now)) {
            remove(command);
            if (command.copies.mayTakeEffect()) {
                unknown(command, now, "no outcome arrived before the deadline", out);
            } else {
                out.add(notApplied(command, notJoined, now));
            }
            command = backlog.nextToExpire();
        }
    }

    private Effect.Fail notApplied(PendingCommand command, String notJoined, long now) {
        Request request = command.request;
        String group = settings.group();
        if (!notJoined.isEmpty()) {
            return new Effect.Fail(
                    request.number(), Failure.NO_LEADER, ErrorMessages.notJoined(group, request, now, notJoined));
        }
        if (command.refusal == ClientRpc.Refusal.OVERLOADED || backoffUntil != Deadline.NEVER) {
            Duration after = settings.retryAfter(overloads);
            String sentence = switch (shortage) {
                case DISK_FULL -> ErrorMessages.noDiskSpace(group, search);
                case LOG_FULL -> ErrorMessages.logFull(group, search, after);
                default -> ErrorMessages.leaderOverloaded(group, request, search, now, after);
            };
            return new Effect.Fail(request.number(), shortage, sentence, after);
        }
        if (command.sessionEnded != null && search.known()) {
            return new Effect.Fail(request.number(), Failure.SESSION_ENDED, command.sessionEnded);
        }
        if (search.known() && inFlight.isBehindOtherGroups()) {
            String sentence = ErrorMessages.behindOtherGroups(group, request, now);
            return new Effect.Fail(request.number(), Failure.OVERLOADED, sentence, settings.retryAfter(0));
        }
        if (search.known() && (held || admission.isBusy(now))) {
            return tooLate(request, null, now);
        }
        String sentence = search.known() && !inFlight.isEmpty()
                ? ErrorMessages.behindOthers(group, request, search, now)
                : ErrorMessages.noLeader(group, request, search, now);
        return new Effect.Fail(request.number(), Failure.NO_LEADER, sentence);
    }

    /** Marks commands that were not answered in time for resending under the same sequence numbers. */
    void retry(long now) {
        follow();
        List<PendingCommand> overdue = inFlight.overdue(now);
        for (PendingCommand command : overdue) {
            command.timeouts++;
            backlog.sendAgain(command);
        }
        boolean silent = !overdue.isEmpty();
        if (opening != null && Deadline.due(opening.retryAt, now)) {
            opening = null;
            openTimeouts++;
            silent = true;
        }
        if (silent) {
            search.silent();
        }
    }

    /** Fails all pending commands. */
    void close(String why, long now, List<Effect> out) {
        inFlight.releaseAll();
        for (PendingCommand command : backlog.removeAll()) {
            if (command.copies.mayTakeEffect()) {
                unknown(command, now, "the group was closed on this node (" + why + ")", out);
            } else {
                fail(command, Failure.CLOSED, ErrorMessages.closed(settings.group(), why), out);
            }
        }
    }

    // ---- bookkeeping

    private void remove(PendingCommand command) {
        inFlight.release(command);
        backlog.remove(command);
    }

    private void unknown(PendingCommand command, long now, String what, List<Effect> out) {
        fail(command, Failure.UNKNOWN, ErrorMessages.unknown(settings.group(), command, now, what), out);
    }

    private static void fail(PendingCommand command, Failure failure, String sentence, List<Effect> out) {
        out.add(new Effect.Fail(command.request.number(), failure, sentence));
    }

    private UUID newGatewayId() {
        return new UUID(random.nextLong(), random.nextLong());
    }
}
