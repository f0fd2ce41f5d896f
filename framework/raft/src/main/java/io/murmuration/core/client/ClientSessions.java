package io.murmuration.core.client;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.flow.Patience;
import io.murmuration.core.model.request.SystemCommand;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the session of each command. A session is served in order, so work that must get past a backlog needs another
 * one. Essential commands have their own. Callers share one until it has a backlog, and are then divided by their
 * {@link Patience}. They stay divided, because a change of session delays a command. Commands of one rank keep their
 * order. Not thread-safe.
 */
final class ClientSessions {
    /** Bounds the sessions of callers. Beyond it, ranks share one. */
    private static final int CALLERS_MAX = 8;

    /** This many pending commands are a backlog, however new they are. */
    private static final int BACKLOG_COMMANDS = 16;

    private final long backlogNanos;
    private final Supplier<CommandTracker> factory;
    private final List<CommandTracker> all = new ArrayList<>(1);
    private final List<Lane> callers = new ArrayList<>(1);
    private @Nullable CommandTracker essential;

    /** By rank: where its latest command went. */
    private final @Nullable Lane[] homes = new Lane[Patience.RANKS];

    private static final class Lane {
        final CommandTracker session;

        /** The session that a rank has left for this one. Its commands of that rank must end before this one sends. */
        @Nullable
        CommandBacklog follows;

        int followedRank;

        Lane(CommandTracker session) {
            this.session = session;
        }

        boolean waits() {
            follows = follows != null && follows.holds(followedRank) ? follows : null;
            return follows != null;
        }
    }

    ClientSessions(long electionTimeoutNanos, Supplier<CommandTracker> factory) {
        this.backlogNanos = electionTimeoutNanos / 5;
        this.factory = factory;
        addLane();
    }

    List<CommandTracker> all() {
        return all;
    }

    void ask(Request request, Encoded command, long now, List<Effect> out) {
        // An intervention also ends the caching of its session's replies. A purge erases those of the others later.
        boolean apart = request.essential()
                && (SystemCommand.of(command) == null || !all.getFirst().open().isEmpty());
        if (apart) {
            essential = essential == null ? add() : essential;
            essential.ask(request, command, 0, now, out);
            return;
        }
        Lane lane = callers.getFirst();
        if (!request.essential()) {
            lane = laneOf(request.patience(), now);
            homes[request.patience()] = lane;
        }
        long elsewhere = 0;
        for (Lane other : callers) {
            elsewhere += other == lane ? 0 : other.session.open().bytes();
        }
        lane.session.ask(request, command, elsewhere, now, out);
    }

    private Lane laneOf(int rank, long now) {
        Lane home = Objects.requireNonNullElse(homes[rank], callers.getFirst());
        if (accepts(home, rank, now)) {
            return home;
        }
        if (callers.size() < CALLERS_MAX || home.session.open().holds(rank)) {
            return moveFrom(home, rank);
        }
        // Where no session accepts it, the one with the shortest queue delays it least.
        return Collections.min(
                callers,
                Comparator.comparing((Lane lane) -> !accepts(lane, rank, now))
                        .thenComparingInt(lane -> lane.session.open().size()));
    }

    /** A session with a backlog belongs to its most patient callers. */
    private boolean accepts(Lane lane, int rank, long now) {
        CommandBacklog pending = lane.session.open();
        PendingCommand oldest = pending.oldest();
        return oldest == null
                || pending.highestRank() == rank
                || (pending.size() < BACKLOG_COMMANDS && now - oldest.request.askedAt() < backlogNanos);
    }

    /** Only an empty session can follow another, so no two wait for each other. */
    private Lane moveFrom(Lane home, int rank) {
        Lane next = callers.size() < CALLERS_MAX
                ? addLane()
                : callers.stream()
                        .filter(lane -> lane.session.open().isEmpty())
                        .findFirst()
                        .orElse(home);
        if (next != home) {
            next.follows = home.session.open();
            next.followedRank = rank;
        }
        return next;
    }

    private Lane addLane() {
        Lane lane = new Lane(add());
        callers.add(lane);
        return lane;
    }

    private CommandTracker add() {
        all.add(factory.get());
        return all.getLast();
    }

    /** Sends what each session may, and returns whether any command is pending. */
    boolean send(long now, List<Effect> out) {
        boolean anyPending = false;
        for (Lane lane : callers) {
            lane.follows = lane.session.open().isEmpty() ? null : lane.follows;
            lane.session.send(lane.waits(), now, out);
            anyPending |= !lane.session.open().isEmpty();
        }
        if (essential != null) {
            essential.send(false, now, out);
            anyPending |= !essential.open().isEmpty();
        }
        return anyPending;
    }

    /** The pending command that was submitted first, or null. */
    @Nullable
    PendingCommand oldest() {
        PendingCommand oldest = null;
        for (CommandTracker session : all) {
            PendingCommand first = session.open().oldest();
            if (oldest == null || (first != null && first.request.askedAt() - oldest.request.askedAt() < 0)) {
                oldest = first;
            }
        }
        return oldest;
    }
}
