package io.murmuration.testkit.replay;

import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.core.model.request.SystemCommand.Kind;
import io.murmuration.testkit.replay.Programs.Do;
import io.murmuration.testkit.replay.Programs.Echo;
import io.murmuration.testkit.replay.Programs.Touch;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Scripts for the features that plain states and entities share. */
final class GroupScripts {
    private GroupScripts() {}

    static void all(LeaderScript leader) {
        replies(leader);
        sessions(leader);
        keys(leader);
        timersAndEffects(leader);
        backlog(leader);
        versions(leader);
        interventions(leader);
    }

    static void replies(LeaderScript leader) {
        leader.title("replies and rejections");
        leader.run(
                "a",
                "add 1",
                "add 2, reject",
                "reject *5000",
                "reject-typed",
                "reply",
                "reply *140000",
                "reply unstorable",
                "reply unwritable",
                "reject-typed unstorable");
        leader.ask(new Touch("absent"));
        leader.ask(new Echo("a", new TreeSet<>(Set.of("one", "two"))));
        leader.title("the clock jumps");
        for (long jump : new long[] {-5, 3_600_000, -7_200_000}) {
            leader.replica.millis += jump;
            leader.run("a", "meta");
        }
    }

    static void sessions(LeaderScript leader) {
        leader.title("retries, and the eviction of replies by size and by number");
        Encoded add = leader.encoded(new Do("a", "add 1, reply *900"));
        long second = leader.open(2);
        Payload retried = new Payload.Proposed(second, 1, 1, add);
        leader.submit(retried, retried, new Payload.Proposed(second, 3, 1, add));
        long third = leader.open(3);
        leader.submit(new Payload.Proposed(third, 1, 1, add), retried, new Payload.Proposed(second, 2, 1, add));
        for (int sequence = 2; sequence < 7; sequence++) {
            leader.submit(new Payload.Proposed(third, sequence, 1, leader.encoded(new Touch("a"))));
        }
        leader.submit(retried, new Payload.Proposed(third, 2_000, 1, add), new Payload.Proposed(third, 975, 1, add));
        leader.title("the eviction of sessions by number and by age");
        IntStream.of(1, 4).forEach(leader::open);
        leader.submit(retried);
        idle(leader, 7);
        leader.run("a", "add 1");
        leader.submit(retried);
        leader.open(1);
    }

    /** An entry advances the log time by ten seconds at most. */
    private static void idle(LeaderScript leader, int steps) {
        for (int step = 0; step < steps; step++) {
            leader.pass(10_000);
            leader.elect();
        }
    }

    static void keys(LeaderScript leader) {
        leader.title("idempotency keys");
        Stream.of("add 1", "add 1", "add 2").forEach(program -> leader.runOnce(program, "first"));
        leader.submit(leader.proposed(new KeyedCommand("first", 1, leader.encoded(new Do("a", "add 1"))).wrapped()));
        Stream.of("reject-typed", "reject-typed", "throw", "throw")
                .forEach(program -> leader.runOnce(program, program));
        leader.runOnce("add 3", "one", "two", "three");
        leader.runOnce("add 3", "three", "two");
        leader.title("keys lose their replies, are evicted and expire");
        leader.runOnce("reply *3500", "large");
        leader.runOnce("add 1", "first");
        IntStream.range(0, 5).forEach(at -> leader.runOnce("add 1", "x".repeat(250) + at));
        leader.runOnce("add 1", "first");
        idle(leader, 2);
        leader.runOnce("add 1", "first");
        leader.replica.millis++;
        leader.runOnce("add 1", "x".repeat(256));
        leader.runOnce("add 1", "first");
        leader.title("a lower retention");
        leader.runOnce("reply *2000", "last");
        leader.submit(new Payload.RetentionSet(new ManagedState.Retention(20_000, 2_000)));
        leader.title("a key is used again in the entry in which it expires");
        idle(leader, 2);
        leader.replica.millis++;
        leader.runOnce("add 1", "last");
    }

    static void bulkKeys(LeaderScript leader) {
        leader.title("the keys of bulk commands retain no replies");
        Stream.of("add 1", "add 1", "reject-typed", "reject-typed")
                .forEach(program -> leader.runOnce(program, IdempotencyKeys.BULK_PREFIX + program));
    }

    static void timersAndEffects(LeaderScript leader) {
        leader.title("timers");
        leader.runTogether(
                "a",
                "timer t 50, timer u 20, timer v 20, timer gone 5 > add 1",
                "add 1000, throw",
                "cancel gone, cancel none, timer t 10 > timer t 5 > meta",
                "timer w 30, reject > add 1000, throw",
                "timer *300 40 > reject");
        leader.submitLastOfTerm(new Payload.Tick());
        leader.pass(100);
        leader.title("effects");
        leader.run(
                "a", "emit q 2, emit r > add 1", "emit q > emit q", "emit q > add 1000, throw", "emit *300 > reject");
        leader.run("a", "emit stuck 2 > add 1");
        leader.submit(
                new Payload.EffectCompleted("stuck", UUID.fromString(leader.effectId(1)), null),
                new Payload.EffectCompleted("none", DrivenReplica.GROUP, null));
        leader.elect();
        leader.release();
    }

    static void backlog(LeaderScript leader) {
        leader.title("a full backlog");
        leader.run("a", "emit stuck 2", "timer t 10, timer u 20, timer v 30 > add 1, emit stuck");
        leader.runOnce("add 1, emit stuck", "refused");
        leader.pass(30);
        leader.run("a", "cancel u", "emit q > emit stuck");
        leader.release();
        leader.pass(5_000);
        leader.release();
        leader.runOnce("add 1, emit stuck", "refused");
        leader.release();
        if (leader.application.hasEntities()) {
            return; // Each of their commands has a result.
        }
        leader.title("a committed entry is applied although a dry run would refuse it");
        leader.run("a", "emit stuck 2");
        leader.append(leader.proposed(leader.encoded(new Do("a", "emit stuck"))));
        leader.release();
    }

    static void parkedTimers(LeaderScript leader) {
        leader.title("parked timers go before callers and later timers");
        leader.run("a", "emit stuck 2", "timer t 1 > emit stuck, emit stuck-too", "timer u 2 > emit stuck");
        leader.pass(2);
        leader.run("a", "emit stuck-too 16", "emit q");
        leader.submitLastOfTerm(new Payload.Resume("stuck"), new Payload.Resume("none"));
        leader.append(new Payload.Held(new Payload.Resume("none"), new ManagedState.Parked("stuck")));
        leader.elect();
        leader.run("a", "timer v 1 > emit stuck");
        leader.replica.millis++;
        leader.submitLastOfTerm(
                leader.proposed(new SystemCommand(Kind.DISCARD_EFFECT, leader.effectId(0)).encoded()),
                leader.proposed(leader.encoded(new Do("a", "emit stuck"))),
                new Payload.Tick());
        leader.release();
        leader.title("a timer stays in its queue if several are full");
        leader.run("a", "emit stuck 2", "timer t 0 > emit stuck-too, emit stuck", "emit stuck-too 2");
        leader.submitLastOfTerm(new Payload.Resume("stuck"));
        leader.release();
    }

    static void versions(LeaderScript leader) {
        leader.title("machine versions");
        IntStream.of(1, 2, 0, 2).forEach(version -> leader.activate(version));
        leader.pass(10);
        leader.run("a", "meta");
    }

    static void interventions(LeaderScript leader) {
        leader.title("interventions");
        leader.run("a", "timer t 10, timer u 10 > unreadable");
        String timer = leader.firstTimer();
        leader.intervene(Kind.RETRY_TIMER, timer);
        leader.intervene(Kind.RETRY_TIMERS, "");
        leader.pass(10);
        leader.intervene(Kind.RETRY_TIMER, timer);
        leader.intervene(Kind.RETRY_TIMERS, "");
        leader.intervene(Kind.DISCARD_TIMER, timer);
        leader.intervene(Kind.DISCARD_TIMER, timer);
        leader.run("a", "cancel u, emit stuck 3", "timer t 0 > emit stuck");
        leader.intervene(Kind.RETRY_TIMER, timer);
        leader.intervene(Kind.RETRY_EFFECT, leader.effectId(1));
        leader.intervene(Kind.RETRY_EFFECT, leader.effectId(0));
        leader.intervene(Kind.DISCARD_EFFECT, leader.effectId(1));
        leader.intervene(Kind.DISCARD_EFFECT, leader.effectId(0));
        leader.intervene(Kind.DISCARD_EFFECT, DrivenReplica.GROUP.toString());
        leader.release();
    }

    static void feed(LeaderScript leader) {
        leader.title("events, trimmed by size");
        leader.run(
                "a",
                "publish one 2",
                "publish two, reject",
                "timer t 0, emit q > publish three",
                "publish *100 40",
                "publish *5000",
                "publish four");
        leader.activate(3);
        leader.title("projections");
        String projection = " totals\n0\n0\nowner/n1\n0\n1\n2\n-1\nALWAYS\n";
        for (String change : List.of("REBUILD", "REPORT", "REPORT", "REBUILD", "FORGET", "MALFORMED", "REPORT")) {
            leader.intervene(Kind.PROJECTION, change + projection);
        }
        leader.title("purges, and events that are trimmed by age");
        IntStream.range(0, 10).forEach(at -> leader.runOnce("add 1", "purged" + at));
        leader.open(2);
        leader.intervene(Kind.PURGE, "");
        leader.pass(20_000);
        leader.replica.millis++;
        leader.intervene(Kind.PURGE, "");
        leader.pass(36_000);
        leader.intervene(Kind.PURGE, "");
        leader.run("a", "publish five");
    }
}
