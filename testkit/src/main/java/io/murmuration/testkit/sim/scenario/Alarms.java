package io.murmuration.testkit.sim.scenario;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.time.Duration;

/** Schedules the timers of a built-in machine. In a third of the seeds, most of them get a wall-clock time. */
record Alarms(boolean onClock) {
    private static final Duration DISTANT = Duration.ofDays(30);

    static Alarms ofSeed(long seed) {
        return new Alarms(SimRandom.named(seed, "alarms").chance(1.0 / 3));
    }

    <S, R> Applied<S, R> schedule(Applied<S, R> result, String key, int millis, Command<?> command, Meta meta) {
        if (!onClock || millis % 4 == 1) {
            return result.schedule(key, Duration.ofMillis(millis), command);
        }
        return result.scheduleAt(
                key, meta.clock().plus(millis % 8 == 6 ? DISTANT : Duration.ofMillis(millis)), command);
    }
}
