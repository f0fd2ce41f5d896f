package io.murmuration.testkit.replay;

import io.murmuration.core.model.request.SystemCommand.Kind;
import java.time.Duration;

/** Scripts for timers at a wall-clock time, and for the holds that operators store. */
final class ClockScripts {
    private ClockScripts() {}

    static void timers(LeaderScript leader) {
        leader.title("timers at a wall-clock time");
        leader.runTogether(
                "a",
                "timer-at t 50, timer-at u 20, timer v 30, timer-at gone 5 > meta",
                "cancel gone, timer-at past -5 > timer-at next 10 > add 1");
        leader.pass(100);
        leader.title("an outage does not postpone them");
        leader.run("a", "timer-at t 60000, timer u 60000 > meta");
        leader.replica.millis += Duration.ofMinutes(2).toMillis();
        leader.elect();
        leader.run("a", "cancel u");
        leader.title("one is parked, and one is set aside");
        leader.run("a", "emit stuck 2", "timer-at t 5 > emit stuck", "timer-at u 6 > throw");
        leader.pass(10);
        leader.release();
        leader.intervene(Kind.DISCARD_TIMER, leader.firstTimer());
        leader.title("those that are implausibly late wait for a release");
        leader.run("a", "timer-at t 10, timer-at u 20 > meta");
        leader.replica.millis += Duration.ofDays(8).toMillis();
        leader.elect();
        leader.run("a", "add 1");
        leader.intervene(Kind.RELEASE, "timers");
    }

    static void holds(LeaderScript leader) {
        leader.title("a hold while an attempt runs");
        leader.run("a", "emit stuck > add 1");
        leader.intervene(Kind.HOLD, "timers,effects");
        leader.release();
        leader.intervene(Kind.HOLD, "effects,projections");
        leader.intervene(Kind.HOLD, "nothing");
        leader.title("held work waits, also for another leader");
        leader.run("a", "timer t 5, timer-at u 5, emit q > add 1");
        if (leader.application.hasEntities()) {
            leader.run("a", "send b > add 1");
        }
        leader.intervene(Kind.PROJECTION, "REPORT totals\n0\n0\nowner/n1\n0\n1\n2\n-1\nALWAYS\n");
        leader.pass(10);
        leader.elect();
        leader.finishInterval();
        leader.title("each kind is released");
        leader.intervene(Kind.RELEASE, "effects");
        leader.intervene(Kind.RELEASE, "timers,projections");
        leader.pass(10);
    }
}
