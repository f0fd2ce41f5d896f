package io.murmuration.actor.gateway;

import com.typesafe.config.Config;
import io.murmuration.actor.RenamedKey;
import io.murmuration.core.client.Crowd;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Counts the Gateways of a node that have commands in flight, and lets them take turns when together they have more
 * than a window. More would only queue at the members, in small batches, whereas a group that waits here gathers a
 * large one. Holds at most one entry per Gateway. Thread-safe.
 *
 * <p>While groups wait, a timer ticks every T/4. At its second tick a waiting group is admitted regardless, and an
 * admitted one stops counting, so that slow groups do not hold up the others.
 */
public final class BusyGroups implements Extension {
    public static final String KEY = "murmuration.batching.min-busy-groups";

    /** The number of commands in flight from which groups wait: twice the window of a single group. */
    static final int WINDOW = 2_048;

    private final int denseFrom;
    private final Executor atNextTick;

    // Guarded by this. Both sets are in the order of arrival.
    private final Set<Member> admitted = new LinkedHashSet<>();
    private final Set<Member> waiting = new LinkedHashSet<>();
    private int admittedCommands;
    private int busy;
    private long ticks;
    private boolean ticking;

    /** Read without the lock. */
    private volatile boolean dense;

    BusyGroups(int denseFrom, Executor atNextTick) {
        if (denseFrom < 0) {
            throw new IllegalArgumentException(
                    KEY + " is " + denseFrom + "; it must be a positive number of groups, or 0 to disable gathering.");
        }
        this.denseFrom = denseFrom == 0 ? Integer.MAX_VALUE : denseFrom;
        this.atNextTick = atNextTick;
    }

    /** Returns the node's instance. */
    public static BusyGroups of(ActorSystem<?> system) {
        return system.registerExtension(Id.INSTANCE);
    }

    /** Returns one Gateway's view. {@code flush} is called on any thread when its wait ends, and must not block. */
    Crowd member(Runnable flush) {
        return new Member(flush);
    }

    private boolean isFull() {
        return admitted.size() >= denseFrom && admittedCommands >= WINDOW;
    }

    private synchronized boolean admits(Member member, int commands) {
        if (admitted.contains(member)) {
            return true;
        }
        member.commands = commands;
        if (!isFull()) {
            admit(member);
            return true;
        }
        if (waiting.add(member)) {
            member.since = ticks;
            tickIfNeeded();
        }
        return false;
    }

    private void admit(Member member) {
        admitted.add(member);
        admittedCommands += member.commands;
        member.since = ticks;
    }

    private synchronized void join(Member member) {
        busy++;
        waiting.remove(member); // A full batch does not wait for its turn.
        advance();
    }

    private synchronized void leave(Member member) {
        busy--;
        release(member);
        advance();
    }

    private void release(Member member) {
        if (admitted.remove(member)) {
            admittedCommands -= member.commands;
        }
    }

    private void advance() {
        while (!waiting.isEmpty() && (!isFull() || isOverdue(first(waiting)))) {
            Member next = first(waiting);
            waiting.remove(next);
            admit(next);
            next.flush.run();
        }
        dense = busy + waiting.size() >= denseFrom;
    }

    private synchronized void tick() {
        ticks++;
        while (!admitted.isEmpty() && isOverdue(first(admitted))) {
            release(first(admitted));
        }
        advance();
        ticking = false;
        tickIfNeeded();
    }

    private void tickIfNeeded() {
        if (!ticking && !waiting.isEmpty()) {
            ticking = true;
            atNextTick.execute(this::tick);
        }
    }

    private boolean isOverdue(Member member) {
        return ticks - member.since >= 2;
    }

    private static Member first(Set<Member> members) {
        return members.iterator().next();
    }

    private final class Member implements Crowd {
        private final Runnable flush;
        /** The size of the batch for which it waits or was admitted. */
        private int commands;
        /** The tick after which it began to wait or was admitted. */
        private long since;

        Member(Runnable flush) {
            this.flush = flush;
        }

        @Override
        public boolean isDense() {
            return dense;
        }

        @Override
        public boolean admits(int count) {
            return BusyGroups.this.admits(this, count);
        }

        @Override
        public void join() {
            BusyGroups.this.join(this);
        }

        @Override
        public void leave() {
            BusyGroups.this.leave(this);
        }
    }

    private static final class Id extends ExtensionId<BusyGroups> {
        private static final Id INSTANCE = new Id();

        @Override
        public BusyGroups createExtension(ActorSystem<?> system) {
            Config config = system.settings().config();
            Duration interval =
                    config.getDuration("murmuration.election-timeout").dividedBy(4);
            var threads = system.dispatchers().lookup(DispatcherSelector.fromConfig("murmuration.node-dispatcher"));
            int groups = config.getInt(RenamedKey.MIN_BUSY_GROUPS.in(config, Config::getInt));
            return new BusyGroups(groups, tick -> system.scheduler().scheduleOnce(interval, tick, threads));
        }
    }
}
