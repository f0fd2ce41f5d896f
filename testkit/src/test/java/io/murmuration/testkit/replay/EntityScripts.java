package io.murmuration.testkit.replay;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SystemCommand.Kind;
import io.murmuration.sharding.shard.DeliveryPause;
import io.murmuration.testkit.replay.Programs.Do;
import io.murmuration.testkit.replay.Programs.Other;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Scripts for the features of entities and shards. */
final class EntityScripts {
    private EntityScripts() {}

    static void sentCommands(LeaderScript leader) {
        leader.title("sent commands");
        leader.run("a", "send b, send c > add 1", "send b, reject > send a > reject", "send > add 1");
        leader.elect();
        leader.runOnce("send b > meta", "sends");
        leader.title("a receiver with a full backlog");
        leader.run("a", "emit stuck 4", "send b, send b, send b, send b > emit stuck");
        if (leader.application.isSharded()) {
            // The second attempt carries the sender's fill.
            leader.endBackoffs();
        }
        leader.release();
        leader.elect();
        leader.release();
    }

    static void entities(LeaderScript leader) {
        leader.title("entities");
        leader.run("", "add 1");
        leader.runTogether("c/%", "add 0", "note *2000", "add 0", "timer t 1, delete > add 1");
        leader.pass(1);
        leader.title("other entries take the places of dry runs");
        leader.abandonDryRun("add 1000");
        leader.run("a", "add 1");
        leader.abandonDryRun("add 1000");
        leader.append(new Payload.NoOp());
    }

    static void tables(LeaderScript leader) {
        leader.title("kinds and tables");
        leader.ask(new Other("a", "add 5"));
        leader.ask(new Other("a", "delete"));
        leader.runTogether("a", "put p 1, put q 2", "put p 3, top", "put r 9, throw", "remove q, remove none, top");
        leader.runOnce("put q 4", "rows");
        leader.run("a", "add 1, put r 5, send b, reject > add 1", "timer t 0, emit q > put s 6", "delete");
        leader.title("requests and answers");
        leader.run(
                "b",
                "request a > put p 1",
                "request a > reject-typed",
                "request a > put",
                "request-other a > add 1",
                "request a, delete > answer > put p 1");
        leader.title("a discarded request, and its answer");
        leader.run("b", "emit stuck, request-stuck a > add 1");
        leader.intervene(Kind.DISCARD_EFFECT, leader.effectId(1));
        leader.release();
        leader.run("b", "request a > answer > throw");
        leader.intervene(Kind.DISCARD_EFFECT, leader.effectId(0));
        leader.intervene(Kind.DISCARD_EFFECT, leader.effectId(0));
        leader.title("a migration that uses rows");
        leader.activate(4);
        leader.title("a discarded request that cannot be read");
        leader.run("b", "request a > unreadable");
        leader.intervene(Kind.DISCARD_EFFECT, leader.effectId(0));
    }

    /** Uses the operations of logged results. */
    static void results(LeaderScript leader) {
        leader.runOnce("add 5, put r 1, put r 2, publish e, timer t 10, emit q, send b, request c > add 1", "key");
        leader.runOnce("add 1, throw", "free");
        leader.runOnce("reject-typed", "free");
        leader.pass(20);
        leader.run("a", "timer u 50", "cancel u", "note *9000", "add 1000", "reply", "delete");
        leader.elect();
        leader.run("a", "send b > add 1");
        leader.activate(2);
        leader.activate(5);
        leader.run("a", "add 1");
    }

    /** The members announce their releases, and the group then rebuilds the index by itself. */
    static void automaticRebuild(LeaderScript leader) {
        leader.run("a", "fill text 3");
        for (String title : List.of("an index that does not match is rebuilt", "but once for each release")) {
            leader.title(title);
            leader.replica.distrust("items.rank");
            leader.run("a", "add 1");
            leader.pass(3_000);
            leader.run("a", "top");
        }
        leader.intervene(Kind.REBUILD_INDEX, "items.rank");
        leader.run("a", "top");
    }

    /** Needs partitions. */
    static void keysOfPartitions(LeaderScript leader) {
        leader.title("idempotency keys count against their partitions");
        leader.runOnce(new Do("q/a", "add 1"), "small");
        leader.runOnce(new Do("q/a", "add 2"), "one", "two", "three");
        leader.runOnce(new Do("q/a", "add 2"), "three", "two");
        leader.runOnce(new Do("q/a", "throw"), "fails");
        leader.runOnce(new Do("", "add 1"), "invalid");
        leader.title("the largest partition pays for a lack of room");
        IntStream.range(0, 12).forEach(at -> leader.runOnce(new Do("p/a", "add 1, reply *300"), "x".repeat(250) + at));
        leader.runOnce(new Do("r/a", "add 1"), "other");
        leader.runOnce(new Do("q/a", "add 1"), "small");
        leader.runOnce(new Do("p/a", "add 1, reply *300"), "x".repeat(250) + 0);
        leader.pass(10_000);
        leader.elect();
        leader.pass(10_000);
        leader.elect();
        leader.pass(1);
        leader.runOnce(new Do("q/a", "add 1"), "small");
    }

    /** Needs calls. */
    static void handledRejections(LeaderScript leader) {
        leader.title("work is kept if a rejection after a call would discard what its fold returns");
        leader.run("p/a", "timer t 0, emit q > add 1, call p/b > reject", "timer u 0 > add 1, try p/b > reject");
        leader.intervene(Kind.RETRY_TIMERS, "");
    }

    static void twoShards(LeaderScript leader) {
        String own = leader.application.keyIn(0);
        String foreign = leader.application.keyIn(1);
        leader.title("a migration, a command and a result for the other shard");
        leader.activate(2);
        leader.run(foreign, "add 1");
        leader.run(own, "emit-for " + foreign + " > add 1");
        leader.intervene(Kind.DISCARD_EFFECT, leader.effectId(0));
        leader.title("a duplicate, a pause and the wrong shard");
        leader.run(own, "send " + own + " > add 1");
        Entry envelope = leader.log.entries.get(leader.log.entries.size() - 2);
        leader.submit(leader.proposed(((Payload.Proposed) envelope.payload().unevaluated()).command()));
        DeliveryPause pause = new DeliveryPause(1, leader::sendToShard, leader.replica::millis);
        pause.pause(DrivenReplica.GROUP, Duration.ofMinutes(1), Duration.ZERO);
        leader.run(own, "send " + own + " > add 1");
        pause.resume(DrivenReplica.GROUP, Duration.ZERO);
        leader.elect();
        leader.run(own, "send " + foreign + " > add 1");
    }
}
