package io.murmuration.core.client;

import io.murmuration.core.client.PendingCommand.Batch;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Deadline;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.InvariantViolation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The client's side of one session at a time (§8, thesis 6.3): "The solution is for clients to assign unique serial
 * numbers to every command." Mutable. A command that has left keeps its session and serial whatever is retried; <em>not
 * applied</em> is said of it only if no copy left or each one that left was surely refused. A session lives as long as
 * this life of the Gateway, and if the Machine no longer knows it, the next one belongs to a new life. Commands that
 * were surely not applied are then retried in the new session, in the order in which they were asked.
 */
final class CommandTracker {
    /**
     * How far serials that leave may run ahead of the lowest unanswered one: the replies that the Machine must
     * remember. Those behind it wait here.
     */
    static final int WINDOW = 1_024;
    /** How many commands may follow an unanswered one. */
    static final int AHEAD_MAX = 64 << 10;
    /** The commands of one message; a single larger one travels alone. */
    static final int BATCH_BYTES_MAX = 128 << 10;

    private final ClientSettings settings;
    private final LeaderSearch search;
    private final RandomGenerator random;
    private final CommandBacklog backlog = new CommandBacklog();
    private final SendWindow inFlight;

    private UUID life;
    private long session;
    /** When the session was last known to be alive; meaningless before there is one. */
    private long usedAt;
    /** The Machine does not know it any more: nothing leaves in it, and what has left is still answered. */
    private boolean ended;

    private long nextSerial = 1;
    private long nextBatch = 1;
    private @Nullable Batch opening;
    private int openingSilences;
    private long turn;
    private long calmUntil = Deadline.NEVER;
    /** The leader's refusals for lack of room since it last answered. */
    private int calmings;

    CommandTracker(ClientSettings settings, LeaderSearch search, RandomGenerator random) {
        this.settings = settings;
        this.search = search;
        this.random = random;
        this.inFlight = new SendWindow(settings.tNanos(), settings.crowd());
        life = newLife();
    }

    // ---- what callers ask

    void ask(Request request, Encoded command, List<Effect> out) {
        long lowest = backlog.lowestOr(nextSerial);
        if (backlog.bytes() + command.size() > settings.bytesMax()) {
            Duration after = settings.retryAfter(calmings);
            String sentence = ErrorMessages.tooManyBytes(settings.group(), backlog.bytes(), settings.bytesMax(), after);
            out.add(new Effect.Fail(request.number(), Failure.OVERLOADED, sentence, after));
            return;
        }
        if (nextSerial - lowest > AHEAD_MAX) {
            Duration after = settings.retryAfter(calmings);
            String sentence = ErrorMessages.tooManySerials(settings.group(), lowest, AHEAD_MAX, after);
            out.add(new Effect.Fail(request.number(), Failure.OVERLOADED, sentence, after));
            return;
        }
        backlog.add(new PendingCommand(request, command, nextSerial++));
    }

    CommandBacklog open() {
        return backlog;
    }

    // ---- sending

    /** Sends what there is room for, serials ascending; before the first command the session is opened. */
    void send(long now, List<Effect> out) {
        follow();
        if (ended && inFlight.isEmpty()) {
            lose(now, out);
        }
        if (Deadline.due(calmUntil, now)) {
            calmUntil = Deadline.NEVER;
        }
        if (ended || backlog.isEmpty() || !search.known() || search.paused() || calmUntil != Deadline.NEVER) {
            return;
        }
        if (session == 0 || mustRenew(now)) {
            open(now, out);
            return;
        }
        for (List<PendingCommand> next = backlog.next(inFlight); !next.isEmpty(); next = backlog.next(inFlight)) {
            propose(next, now, out);
        }
    }

    /**
     * Whether the session may have expired, although nothing was asked in it: it is opened again by the same life, so
     * that no command is lost to that. While a command that left has no outcome its session stays what it is.
     */
    private boolean mustRenew(long now) {
        return now - usedAt > settings.renewNanos() && !backlog.someLeft();
    }

    private void open(long now, List<Effect> out) {
        if (opening == null) {
            opening = new Batch(nextBatch++, now, inFlight.patience(openingSilences));
            search.asking();
            out.add(new Effect.Send(search.node(), new ClientRpc.Open(life, opening.number)));
        }
    }

    private void propose(List<PendingCommand> commands, long now, List<Effect> out) {
        int silences = 0;
        for (PendingCommand command : commands) {
            silences = Math.max(silences, command.silences);
        }
        Batch batch = new Batch(nextBatch++, now, inFlight.patience(silences));
        List<ClientRpc.Proposal> proposals = new ArrayList<>(commands.size());
        for (PendingCommand command : commands) {
            if (command.session != 0 && command.session != session) {
                throw new InvariantViolation("A command that left as serial " + command.serial + " of session "
                        + command.session + " must not leave again in session " + session + ".");
            }
            if (command.session == 0) {
                command.session = session;
                command.firstSentAt = now;
            }
            command.sentTo = search.node();
            command.copies.leaves(batch.number);
            proposals.add(new ClientRpc.Proposal(command.serial, command.command));
        }
        inFlight.depart(batch, commands);
        search.asking();
        long lowest = backlog.lowestOr(nextSerial);
        out.add(new Effect.Send(search.node(), new ClientRpc.Propose(life, batch.number, session, lowest, proposals)));
    }

    /** If somebody else is to be asked by now, all that has no outcome is to be sent there. */
    private void follow() {
        if (turn == search.turns()) {
            return;
        }
        turn = search.turns();
        opening = null;
        calmUntil = Deadline.NEVER;
        calmings = 0;
        inFlight.landAll();
        backlog.sendAllAgain();
    }

    // ---- answers

    void opened(String from, ClientRpc.Opened opened, long now, List<Effect> out) {
        if (!opened.life().equals(life) || (session != 0 && !renewedBy(opened, now))) {
            return;
        }
        if (session != opened.session()) {
            out.add(new Effect.Report("opened session " + opened.session()
                    + (session == 0 ? "" : " (session " + session + " had expired)")));
        }
        session = opened.session();
        usedAt = now;
        opening = null;
        openingSilences = 0;
        search.answeredBy(from);
    }

    /** A session is numbered by the index at which it was opened, so an older one is only a late answer. */
    private boolean renewedBy(ClientRpc.Opened opened, long now) {
        return mustRenew(now) && opened.session() >= session;
    }

    void outcomes(String from, ClientRpc.Outcomes outcomes, long now, List<Effect> out) {
        if (!outcomes.life().equals(life) || session == 0 || outcomes.session() != session) {
            return;
        }
        search.answeredBy(from);
        usedAt = now;
        // Not calmUntil: a leader that is busy answering must not be sent at once what it has just refused for lack of
        // room.
        calmings = 0;
        for (Outcome outcome : outcomes.outcomes()) {
            ended |= outcome.reply() instanceof Reply.SessionUnknown;
            PendingCommand command = backlog.bySerial(outcome.serial());
            if (command != null) {
                settle(command, outcome, now, out);
            }
        }
    }

    private void settle(PendingCommand command, Outcome outcome, long now, List<Effect> out) {
        inFlight.answered(command, now);
        if (outcome.reply() instanceof Reply.SessionUnknown) {
            refusedWithItsSession(command, now, out);
            return;
        }
        remove(command);
        if (outcome.reply() instanceof Reply.Forgotten) {
            unknown(command, now, "the group no longer remembers it", out);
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
            inFlight.land(command);
            command.copies.onlyOneRefused();
            command.refusal = null;
            command.sessionEnded = ErrorMessages.sessionEnded(settings.group(), command);
        } else {
            remove(command);
            unknown(command, now, "the session had ended when the last of them was applied", out);
        }
    }

    void refused(String from, ClientRpc.Refused refused, long now, List<Effect> out) {
        if (!refused.life().equals(life)) {
            return;
        }
        follow();
        boolean current = opening != null && refused.serials().isEmpty() && opening.number == refused.batch();
        if (current) {
            opening = null;
        }
        for (long serial : refused.serials()) {
            PendingCommand command = backlog.bySerial(serial);
            if (command == null) {
                continue;
            }
            if (refused.surely()) {
                command.copies.surelyRefused(refused.batch());
            }
            command.refusal = refused.refusal();
            boolean open = command.batch != null && command.batch.number == refused.batch();
            if (open && refused.refusal() == ClientRpc.Refusal.UNKNOWN_TYPE) {
                unsupported(command, from, now, out);
            } else if (open) {
                current = true;
                inFlight.land(command);
                backlog.sendAgain(command);
            }
        }
        // A refusal of what was sent to somebody else before says nothing about the node that is being asked now.
        if (!current) {
            return;
        }
        if (refused.refusal() == ClientRpc.Refusal.OVERLOADED) {
            search.overloaded(from);
            calmUntil = now + Math.min(2 * settings.tNanos(), (settings.tNanos() / 5) << calmings);
            calmings = Math.min(calmings + 1, 5);
        } else {
            search.refused(refused.refusal(), refused.leader(), now);
        }
    }

    /** Another leader may know its type, but nobody can say when there is one: its asker hears of it now. */
    private void unsupported(PendingCommand command, String leader, long now, List<Effect> out) {
        remove(command);
        if (command.copies.mayTakeEffect()) {
            unknown(command, now, "the node that leads now does not know its type", out);
        } else {
            fail(command, Failure.UNSUPPORTED, ErrorMessages.unknownType(settings.group(), leader, command), out);
        }
    }

    /**
     * The Machine does not know the session. A command that may have been applied is unknown: a new session could not
     * recognize it as a duplicate. All others go on in the session of a new life.
     */
    void lose(long now, List<Effect> out) {
        if (session != 0) {
            out.add(new Effect.Report("lost session " + session + " (the group no longer knows it)"));
        }
        List<PendingCommand> all = backlog.removeAll();
        inFlight.landAll();
        life = newLife();
        session = 0;
        ended = false;
        opening = null;
        openingSilences = 0;
        nextSerial = 1;
        for (PendingCommand command : all) {
            if (command.copies.mayTakeEffect()) {
                unknown(command, now, "the session has ended meanwhile", out);
            } else {
                backlog.add(command.inNextSession(nextSerial++));
            }
        }
    }

    // ---- time

    /** When {@link #expire}, {@link #retry} or {@link #send} has something to do, if nothing else happens. */
    long wakeAt() {
        PendingCommand first = backlog.nextToExpire();
        if (first == null) {
            return Deadline.NEVER;
        }
        long at = Deadline.earlier(first.request.deadline(), inFlight.retryAt());
        at = Deadline.earlier(at, opening == null ? Deadline.NEVER : opening.retryAt);
        return Deadline.earlier(at, calmUntil);
    }

    /** Releases the commands whose callers no longer wait, and says honestly what is known of them. */
    void expire(long now, String notJoined, List<Effect> out) {
        PendingCommand command = backlog.nextToExpire();
        while (command != null && Deadline.due(command.request.deadline(), now)) {
            remove(command);
            if (command.copies.mayTakeEffect()) {
                unknown(command, now, "no outcome came by the deadline", out);
            } else {
                out.add(neverTook(command, notJoined, now));
            }
            command = backlog.nextToExpire();
        }
    }

    private Effect.Fail neverTook(PendingCommand command, String notJoined, long now) {
        Request request = command.request;
        String group = settings.group();
        if (!notJoined.isEmpty()) {
            return new Effect.Fail(
                    request.number(), Failure.NO_LEADER, ErrorMessages.notJoined(group, request, now, notJoined));
        }
        if (command.refusal == ClientRpc.Refusal.OVERLOADED || calmUntil != Deadline.NEVER) {
            Duration after = settings.retryAfter(calmings);
            String sentence = ErrorMessages.leaderOverloaded(group, request, search, now, after);
            return new Effect.Fail(request.number(), Failure.OVERLOADED, sentence, after);
        }
        if (command.sessionEnded != null && search.known()) {
            return new Effect.Fail(request.number(), Failure.SESSION_ENDED, command.sessionEnded);
        }
        String sentence = search.known() && !inFlight.isEmpty()
                ? ErrorMessages.behindOthers(group, request, search, now)
                : ErrorMessages.noLeader(group, request, search, now);
        return new Effect.Fail(request.number(), Failure.NO_LEADER, sentence);
    }

    /** Takes back what was not answered in time, so that it is sent again with the same serials. */
    void retry(long now) {
        follow();
        List<PendingCommand> overdue = inFlight.overdue(now);
        for (PendingCommand command : overdue) {
            command.silences++;
            backlog.sendAgain(command);
        }
        boolean silent = !overdue.isEmpty();
        if (opening != null && Deadline.due(opening.retryAt, now)) {
            opening = null;
            openingSilences++;
            silent = true;
        }
        if (silent) {
            search.silent();
        }
    }

    /** Nobody is answered any more: fails all that waits. */
    void close(String why, long now, List<Effect> out) {
        inFlight.landAll();
        for (PendingCommand command : backlog.removeAll()) {
            if (command.copies.mayTakeEffect()) {
                unknown(command, now, "the group was closed here (" + why + ")", out);
            } else {
                fail(command, Failure.CLOSED, ErrorMessages.closed(settings.group(), why), out);
            }
        }
    }

    // ---- bookkeeping

    private void remove(PendingCommand command) {
        inFlight.land(command);
        backlog.remove(command);
    }

    private void unknown(PendingCommand command, long now, String what, List<Effect> out) {
        fail(command, Failure.UNKNOWN, ErrorMessages.unknown(settings.group(), command, now, what), out);
    }

    private static void fail(PendingCommand command, Failure failure, String sentence, List<Effect> out) {
        out.add(new Effect.Fail(command.request.number(), failure, sentence));
    }

    private UUID newLife() {
        return new UUID(random.nextLong(), random.nextLong());
    }
}
