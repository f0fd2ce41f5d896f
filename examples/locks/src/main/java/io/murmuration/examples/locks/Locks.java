package io.murmuration.examples.locks;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pcollections.TreePMap;

/**
 * The line of each lock, by token. The first lease in a line holds the lock. A token is the log index of its
 * {@link Acquire}, so locks are granted in order of arrival, and each holder has a higher token than all before it.
 */
public record Locks(TreePMap<String, TreePMap<Long, Lease>> lines) {
    static final int LINE_MAX = 1_000;
    private static final int NAME_MAX = 200;

    public record Lease(long token, String owner, Duration ttl) {}

    public enum Status {
        WAITING,
        HELD,
        ENDED
    }

    public record Ticket(long token, Status status) {}

    public sealed interface Change {}

    public record Acquire(String lock, String owner, Duration ttl) implements Change, Command<Long> {}

    public record Renew(String lock, long token) implements Change, Command<Void>, Rejects<Ticket> {}

    public record Release(String lock, long token) implements Change, Command<Void>, Rejects<Ticket> {}

    public record Expire(String lock, long token) implements Change, Command<Void> {} // sent by a timer

    public sealed interface Question {}

    public record Turn(String lock, long token) implements Question, Query<Ticket> {}

    public record Holder(String lock) implements Question, Query<Optional<Lease>> {}

    /** The leases of one owner in a lock's line, with whose tokens it can leave before its turn. */
    public record Places(String lock, String owner) implements Question, Query<List<Lease>> {}

    public static StateMachine<Locks> machine() {
        return StateMachine.startingFrom(new Locks(TreePMap.empty()))
                .on(Acquire.class, Locks::acquire)
                .on(Renew.class, Locks::renew)
                .on(Release.class, (locks, release, meta) -> locks.end(release.lock(), release.token()))
                .on(Expire.class, (locks, expire, meta) -> locks.end(expire.lock(), expire.token()))
                .answering(Turn.class, (locks, turn) -> locks.ticket(turn.lock(), turn.token()))
                .answering(Holder.class, (locks, holder) -> locks.holder(holder.lock()))
                .answering(Places.class, Locks::places)
                .rejectingOnException()
                .covering(Change.class, Question.class);
    }

    private Applied<Locks, Long> acquire(Acquire acquire, Meta meta) {
        String lock = acquire.lock();
        if (!isName(lock) || !isName(acquire.owner())) {
            return Applied.rejected(this, "The lock and the owner need names of 1 to " + NAME_MAX + " characters.");
        } else if (acquire.ttl().compareTo(Duration.ofSeconds(1)) < 0
                || acquire.ttl().toHours() >= 1) {
            return Applied.rejected(this, "The ttl is " + acquire.ttl() + "; it must be from 1 s to below an hour.");
        } else if (line(lock).size() >= LINE_MAX) {
            return Applied.rejected(this, "The line of this lock is full, with " + LINE_MAX + " owners. Try later.");
        }
        Lease lease = new Lease(meta.index(), acquire.owner(), acquire.ttl());
        Applied<Locks, Long> joined = Applied.of(with(lock, line(lock).plus(lease.token(), lease)), lease.token());
        return line(lock).isEmpty() ? expiring(joined, lock) : joined;
    }

    private Applied<Locks, Void> renew(Renew renew, Meta meta) {
        Ticket ticket = ticket(renew.lock(), renew.token());
        return ticket.status() == Status.HELD
                ? expiring(Applied.of(this), renew.lock())
                : Applied.rejectedWith(this, ticket);
    }

    /** Passes the lock on, or removes a waiting lease from the line. */
    private Applied<Locks, Void> end(String lock, long token) {
        Ticket ticket = ticket(lock, token);
        if (ticket.status() == Status.ENDED) {
            return Applied.rejectedWith(this, ticket);
        }
        Applied<Locks, Void> left = Applied.of(with(lock, line(lock).minus(token)));
        return ticket.status() == Status.HELD ? expiring(left, lock) : left;
    }

    /** Gives the holder its whole ttl from now on. A lock has one timer, which this replaces. */
    private static <R> Applied<Locks, R> expiring(Applied<Locks, R> result, String lock) {
        return result.state()
                .holder(lock)
                .map(lease -> result.schedule(lock, lease.ttl(), new Expire(lock, lease.token())))
                .orElseGet(() -> result.cancel(lock));
    }

    private Ticket ticket(String lock, long token) {
        TreePMap<Long, Lease> line = line(lock);
        return new Ticket(
                token,
                !line.containsKey(token) ? Status.ENDED : line.firstKey() == token ? Status.HELD : Status.WAITING);
    }

    private Optional<Lease> holder(String lock) {
        return Optional.ofNullable(lines.get(lock))
                .map(line -> line.firstEntry().getValue());
    }

    private List<Lease> places(Places places) {
        return line(places.lock()).values().stream()
                .filter(lease -> lease.owner().equals(places.owner()))
                .toList();
    }

    private TreePMap<Long, Lease> line(String lock) {
        return lines.getOrDefault(lock, TreePMap.empty());
    }

    private Locks with(String lock, TreePMap<Long, Lease> line) {
        return new Locks(line.isEmpty() ? lines.minus(lock) : lines.plus(lock, line));
    }

    private static boolean isName(String name) {
        return !name.isEmpty() && name.length() <= NAME_MAX;
    }
}
