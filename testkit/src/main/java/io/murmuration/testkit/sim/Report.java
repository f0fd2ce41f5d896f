package io.murmuration.testkit.sim;

import io.murmuration.testkit.sim.engine.RunTotals;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.random.RunningGroup;
import io.murmuration.testkit.sim.random.Simulation;
import io.murmuration.testkit.sim.shards.ServiceSimulation;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The statistics of a simulation run that violated no invariant.
 *
 * @param seed the run's seed
 * @param groups the number of groups
 * @param steps the number of events
 * @param simulated the simulated time that passed
 * @param answered the number of calls that were answered
 * @param failed the number of calls that were reported to have had no effect
 * @param unknown the number of calls with an unknown outcome
 * @param leaders the number of terms that had a leader
 * @param quiescences how often a replica became quiescent, in runs with several groups
 * @param peerTimeouts how often a quiescent replica was notified that a node it relied on was unreachable
 * @param faults the number of faults, excluding those that affect a single message, effect or fsync
 * @param digest a hash of all events, which is equal for identical runs
 * @param coverage how often the run exercised timers, effects and idempotency keys
 * @param unevaluatedChecks a sentence for each {@code always}, {@code atEnd} or {@code handling} function that was
 *     never called, and so could not fail
 */
public record Report(
        long seed,
        long groups,
        long steps,
        Duration simulated,
        long answered,
        long failed,
        long unknown,
        long leaders,
        long quiescences,
        long peerTimeouts,
        long faults,
        long digest,
        Coverage coverage,
        List<String> unevaluatedChecks) {
    static final Report NOTHING = new Report(0, 0, 0, Duration.ZERO, 0, 0, 0, 0, 0, 0, 0, 0);

    /** Copies the list. */
    public Report {
        unevaluatedChecks = List.copyOf(unevaluatedChecks);
    }

    /** Creates the report of a run without timers, effects or idempotency keys. */
    private Report(
            long seed,
            long groups,
            long steps,
            Duration simulated,
            long answered,
            long failed,
            long unknown,
            long leaders,
            long quiescences,
            long peerTimeouts,
            long faults,
            long digest) {
        this(
                seed,
                groups,
                steps,
                simulated,
                answered,
                failed,
                unknown,
                leaders,
                quiescences,
                peerTimeouts,
                faults,
                digest,
                Coverage.NONE,
                List.of());
    }

    Report with(Coverage covered, UnevaluatedChecks checks) {
        return new Report(
                seed,
                groups,
                steps,
                simulated,
                answered,
                failed,
                unknown,
                leaders,
                quiescences,
                peerTimeouts,
                faults,
                digest,
                covered,
                checks.lines());
    }

    /** Returns the totals of both reports, with the checks that neither has evaluated. */
    Report plus(Report other) {
        List<String> inNeither = groups == 0
                ? other.unevaluatedChecks
                : unevaluatedChecks.stream()
                        .filter(check -> other.groups == 0 || other.unevaluatedChecks.contains(check))
                        .toList();
        return new Report(
                0,
                groups + other.groups,
                steps + other.steps,
                simulated.plus(other.simulated),
                answered + other.answered,
                failed + other.failed,
                unknown + other.unknown,
                leaders + other.leaders,
                quiescences + other.quiescences,
                peerTimeouts + other.peerTimeouts,
                faults + other.faults,
                digest ^ other.digest,
                coverage.plus(other.coverage),
                inNeither);
    }

    static Report of(long seed, int groups, ServiceSimulation simulation, long digest) {
        Map<Call.Outcome, Long> ends = new EnumMap<>(Call.Outcome.class);
        simulation.calls().forEach(call -> ends.merge(call.outcome(), 1L, Long::sum));
        return new Report(
                seed,
                groups,
                simulation.engine().steps(),
                Duration.ofNanos(simulation.engine().now()),
                ends.getOrDefault(Call.Outcome.ANSWERED, 0L) + ends.getOrDefault(Call.Outcome.REJECTED, 0L),
                ends.getOrDefault(Call.Outcome.NOT_APPLIED, 0L),
                ends.getOrDefault(Call.Outcome.UNKNOWN, 0L),
                simulation.leaders(),
                0,
                0,
                simulation.faults(),
                digest);
    }

    static Report of(long seed, RunTotals run) {
        return new Report(
                seed,
                run.groups(),
                run.steps(),
                Duration.ofNanos(run.nanos()),
                run.answered(),
                run.refused(),
                run.unknown(),
                run.leaders(),
                0,
                0,
                1,
                run.digest());
    }

    static Report of(long seed, Simulation simulation, long digest) {
        Map<SimCall.Status, Long> ends = new EnumMap<>(SimCall.Status.class);
        long leaders = 0;
        long quiescences = 0;
        long peerTimeouts = 0;
        for (RunningGroup group : simulation.groups()) {
            group.clients().history().forEach(call -> ends.merge(call.status, 1L, Long::sum));
            leaders += group.checker().leaders();
            quiescences += group.checker().quiescence().quiescences();
            peerTimeouts += group.checker().quiescence().silences();
        }
        return new Report(
                seed,
                simulation.groups().size(),
                simulation.engine().steps(),
                Duration.ofNanos(simulation.engine().now()),
                ends.getOrDefault(SimCall.Status.OK, 0L),
                ends.getOrDefault(SimCall.Status.FAILED, 0L),
                ends.getOrDefault(SimCall.Status.UNKNOWN, 0L),
                leaders,
                quiescences,
                peerTimeouts,
                simulation.faults(),
                digest);
    }
}
