package io.murmuration.testkit.replay;

import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand.Kind;
import io.murmuration.testkit.replay.Programs.Do;
import io.murmuration.testkit.replay.Programs.Other;

/** Scripts for work that is set aside, for callers, and for calls between entities. */
final class KeptWorkScripts {
    private KeptWorkScripts() {}

    static void setAside(LeaderScript leader) {
        leader.title("a timer and the results of effects are set aside");
        leader.run("b", "timer t 0 > add 1, fail", "emit q > add 10, fail", "emit r > add 100, fail");
        leader.run("b", "emit q > add 1000");
        leader.title("a retry that is too early, and a discard");
        leader.intervene(Kind.RETRY_TIMERS, "");
        leader.elect();
        leader.intervene(Kind.DISCARD_TIMER, leader.firstTimer());
        leader.title("a retry that succeeds");
        leader.pass(Programs.FAILS_FOR.toMillis());
        leader.intervene(Kind.RETRY_TIMER, leader.firstTimer());
        leader.intervene(Kind.RETRY_TIMERS, "");
    }

    static void callers(LeaderScript leader) {
        leader.title("recorded callers");
        askAs(leader, "acme/ann", new Do("a", "caller, timer t 0 > caller"));
        askAs(leader, "\u5927\u536b", new Do("a", "caller, reject"));
    }

    static void calls(LeaderScript leader) {
        leader.title("calls change several entities, whose actions precede those of their caller");
        leader.run(
                "p/a",
                "add 1, emit stuck, call p/b, call p/c, call p/b > add 1, put r, publish e, timer t 10",
                "call p/b > emit stuck-too, call p/c > meta, emit stuck-too, send q/a, request q/b",
                "call-other p/a > add 1",
                "call p/c > delete");
        askAs(leader, "p/ann", new Do("p/a", "call p/b > caller"));
        leader.runOnce(new Do("p/a", "call p/b > add 1"), "key");
        leader.runOnce(new Do("p/a", "call p/b > add 1"), "key");
        leader.release();
        leader.pass(10);
        leader.title("a rejection discards all");
        leader.run("p/a", "add 1, put r, call p/b > reject-typed", "call p/b, reject > add 1, put s, publish e");
        leader.title("timers, results, sent commands and requests make calls");
        leader.run("p/a", "timer t 0, emit q, send p/c, request p/c > call p/b > add 1");
        leader.title("calls that fail");
        leader.run("p/a", "add 1, call q/a", "add 1, call p/a", "add 1, call p/b > throw");
    }

    static void rows(LeaderScript leader) {
        leader.title("a rejection that keeps its rows");
        leader.run("c", "keep, put kept, reject");
        leader.title("deltas of an entity and of a row");
        leader.run("c", "note *5000", "add 1", "note end", "fill *5000", "fill *5001");
        leader.ask(new Other("c", "note *5000"));
        leader.elect();
        leader.ask(new Other("c", "add 1"));
        leader.ask(new Other("c", "add 1"));
        leader.title("an answer for a sender that was deleted and replaced");
        leader.run("d", "emit stuck, request-stuck c > add 1", "delete", "add 7");
        leader.release();
    }

    static void maintenance(LeaderScript leader) {
        leader.title("more rows than one step of a build takes, and a timer that waits for their index");
        leader.run("a", "fill text 260", "timer t 0 > add 1, texts");
        leader.title("a build that has no memory");
        leader.fillHeap(100);
        leader.activate(1);
        leader.run("a", "remove r99");
        leader.fillHeap(0);
        leader.pass(20_000);
        leader.title("an index is rebuilt");
        leader.intervene(Kind.REBUILD_INDEX, "items.rank");
        leader.title("an index is dropped, and the rows of a deleted entity are swept");
        leader.activate(3);
        leader.runTogether("a", "delete", "put r1 1, top");
        leader.pass(20_000);
    }

    private static void askAs(LeaderScript leader, String caller, Do command) {
        leader.submit(leader.proposed(SourcedCommand.wrap(new Source.Caller(caller), leader.encoded(command))));
    }
}
