package io.murmuration.core.wait;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.request.WaitQuery;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs the core against a Machine and members that answer only when a test tells them to. */
final class WaitersTest {
    private static final long T = 500_000_000;
    private static final long MILLI = 1_000_000;

    private final Map<String, String> state = new HashMap<>();
    private final Deque<Long> confirms = new ArrayDeque<>();
    private final Map<Long, Long> awaited = new HashMap<>();
    private final Deque<Sweep> sweeps = new ArrayDeque<>();
    private final Deque<Sent> sent = new ArrayDeque<>();
    private final Waiters core = new Waiters(new WaitSettings("g", T, 10_000, 10_000), new Recording());
    private long now = 1;
    private long wakeAt;
    private long applied = 10;
    private int evaluations;
    private int admitted;
    private long pauseNanos;
    private boolean voter;
    private boolean nearlyFull;
    private String hanging = "";

    private record Sent(long number, Encoded query) {
        WaitQuery poll() {
            return Objects.requireNonNull(WaitQuery.of(query));
        }
    }

    private final class Recording implements Port {
        @Override
        public String whyNoRoom(long bytes, boolean established) {
            return nearlyFull && !established ? "Full." : null;
        }

        @Override
        public QueryReader reader(Encoded query) {
            return new QueryReader() {
                @Override
                public Answer read(Object any) {
                    evaluations++;
                    return answer(state.getOrDefault(query.manifest(), "none"));
                }

                @Override
                public boolean isRunning() {
                    return query.manifest().equals(hanging);
                }
            };
        }

        @Override
        public boolean expectsOwnAnswers() {
            return voter;
        }

        @Override
        public boolean admit() {
            admitted++;
            return true;
        }

        @Override
        public void release() {
            admitted--;
        }

        @Override
        public void confirm(long number, long deadline) {
            confirms.add(number);
        }

        @Override
        public void awaitIndex(long number, long index) {
            awaited.put(number, index);
        }

        @Override
        public void sweep(Sweep sweep) {
            sweeps.add(sweep);
        }

        @Override
        public void send(long number, Encoded query, long deadline) {
            sent.add(new Sent(number, query));
        }

        @Override
        public void cancel(long number) {}

        @Override
        public long takeCostNanos() {
            return 0;
        }

        @Override
        public long charge(long costNanos, long at) {
            return at + pauseNanos;
        }
    }

    private static final class Probe extends Waiter {
        final List<String> seen = new ArrayList<>();

        Probe(String key, long deadline, boolean resumes, boolean remote) {
            super(query(key), deadline, resumes, remote, null);
        }

        @Override
        protected void offer(Answer answer, long index) {
            seen.add(answer.version());
        }

        @Override
        protected void expire() {
            seen.add("expired");
        }

        @Override
        protected void refuse(boolean overloaded, String why) {
            seen.add(overloaded ? "overloaded" : "refused");
        }
    }

    private static Encoded query(String key) {
        return new Encoded(1, key, new byte[0]);
    }

    private static Answer answer(String version) {
        return new Answer.Value(version, query(version), version);
    }

    private void step() {
        wakeAt = core.step(now);
    }

    /** Lets time pass, and steps only when the core has asked for it. */
    private void pass(long nanos) {
        long end = now + nanos;
        while (wakeAt <= end) {
            now = Math.max(now, wakeAt);
            step();
        }
        now = end;
    }

    private Probe start(String key) {
        return start(new Probe(key, now + 1_000 * T, false, false));
    }

    private Probe start(Probe probe) {
        core.start(probe, now);
        step();
        return probe;
    }

    private void replicaIs(boolean up) {
        confirms.clear();
        awaited.clear();
        sweeps.clear();
        core.replicaIs(up);
        step();
    }

    private void apply(String key, String value) {
        state.put(key, value);
        applied++;
    }

    private void sweep(int queriesMax) {
        Sweep sweep = sweeps.remove();
        List<Answer> answers = IntStream.range(0, Math.min(queriesMax, sweep.size()))
                .mapToObj(position -> sweep.reader(position).read(state))
                .toList();
        core.swept(sweep, answers, applied, 1, now);
        step();
    }

    private void reportIndex() {
        for (long number : List.copyOf(awaited.keySet())) {
            if (Objects.requireNonNull(awaited.get(number)) <= applied) {
                awaited.remove(number);
                core.reached(number, applied, now);
                step();
            }
        }
    }

    /** Does everything that a healthy replica would do now. */
    private void runReplica() {
        for (reportIndex(); !confirms.isEmpty() || !sweeps.isEmpty(); reportIndex()) {
            if (sweeps.isEmpty()) {
                core.reached(confirms.remove(), applied, now);
                step();
            } else {
                sweep(Integer.MAX_VALUE);
            }
        }
    }

    private void reply(Sent request, String version, long index) {
        core.answered(request.number(), answer(version), index, now);
        step();
    }

    @Test
    void equalQueriesShareAnEvaluationAndAnIdleStateCostsNone() {
        replicaIs(true);
        List<Probe> probes =
                IntStream.range(0, 100).mapToObj(each -> start("a")).toList();
        runReplica();
        evaluations = 0;

        pass(5 * T);
        runReplica();
        assertThat(evaluations).isZero();
        apply("a", "skipped");
        apply("a", "last");
        runReplica();
        apply("b", "unrelated");
        runReplica();

        assertThat(evaluations).isEqualTo(2);
        assertThat(probes).allSatisfy(probe -> assertThat(probe.seen).containsExactly("none", "last"));
    }

    @Test
    void aWaiterIsNotStartedByAReadThatBeganBeforeIt() {
        replicaIs(true);
        Probe early = start("a");
        Probe late = start("a");

        core.reached(confirms.remove(), applied, now);
        step();
        sweep(1);
        sweep(1);

        assertThat(early.seen).containsExactly("none");
        assertThat(late.seen).isEmpty();
        runReplica();
        assertThat(late.seen).containsExactly("none");
    }

    @Test
    void repeatsARoundDuringWhichTheStateChanged() {
        replicaIs(true);
        Probe first = start("a");
        start("b");
        runReplica();
        apply("c", "begins a round");
        reportIndex();
        sweep(1);

        apply("a", "changed");
        runReplica();

        assertThat(first.seen).containsExactly("none", "changed");
    }

    @Test
    void evaluatesNothingDuringAPauseExceptForNewWaiters() {
        replicaIs(true);
        pauseNanos = T;
        Probe parked = start("a");
        runReplica();
        apply("a", "changed");

        Probe fresh = start("b");
        Probe resumed = start(new Probe("c", now + 100 * T, true, false));
        runReplica();
        assertThat(fresh.seen).containsExactly("none");
        assertThat(resumed.seen).isEmpty();
        pass(T / 2);
        runReplica();
        assertThat(resumed.seen).containsExactly("none");
        assertThat(parked.seen).containsExactly("none");
        pass(T / 2);
        runReplica();

        assertThat(parked.seen).containsExactly("none", "changed");
    }

    @Test
    void continuesOnTheNextMachine() {
        replicaIs(true);
        Probe probe = start("a");
        runReplica();

        replicaIs(false);
        replicaIs(true);
        runReplica();
        apply("a", "changed");
        runReplica();

        assertThat(probe.seen).containsExactly("none", "changed");
    }

    @Test
    void turnsToOtherMembersWhileItsReplicaCannotConfirmARead() {
        replicaIs(true);
        Probe own = start("a");
        Probe held = start(new Probe("a", now + 100 * T, true, true));
        runReplica();

        pass(8 * T - 1);
        assertThat(sent).isEmpty();
        pass(1);
        reply(sent.remove(), "elsewhere", applied + 5);
        assertThat(own.seen).containsExactly("none", "elsewhere");
        assertThat(held.seen).containsExactly("none", "refused");

        apply("a", "older");
        core.unconfirmed(confirms.remove(), now);
        step();
        applied += 4;
        state.put("a", "elsewhere");
        pass(T);
        runReplica();
        reply(sent.remove(), "elsewhere", applied);
        pass(T);
        assertThat(sent).isEmpty();
        assertThat(own.seen).containsExactly("none", "elsewhere");
    }

    @Test
    void neverGoesBackToAnAnswerThatArrivesLate() {
        Probe first = start("a");
        reply(sent.remove(), "1", 1);
        pass(MILLI);
        Sent held = sent.remove();
        Probe second = start("a");

        reply(sent.remove(), "3", 3);
        reply(held, "2", 2);

        assertThat(first.seen).containsExactly("1", "3");
        assertThat(second.seen).containsExactly("3");
    }

    @Test
    void followsAGroupThatHasTakenTheNameWithLowerIndices() {
        Probe probe = start("a");
        reply(sent.remove(), "old group", 1_000);
        pass(MILLI);

        reply(sent.remove(), "new group", 2);

        assertThat(probe.seen).containsExactly("old group", "new group");
    }

    @Test
    void holdsOnePollForEqualQueriesAndReplacesItWhenItsVersionIsOutdated() {
        start("a");
        assertThat(sent.element().poll()).isEqualTo(new WaitQuery(query("a"), "", 0));
        reply(sent.remove(), "1", 1);
        pass(MILLI);
        assertThat(sent.remove().poll()).isEqualTo(new WaitQuery(query("a"), "1", 3_000));

        start("a");
        reply(sent.remove(), "1", 1);
        pass(MILLI);
        assertThat(sent).isEmpty();
        start("a");
        reply(sent.remove(), "2", 2);
        pass(MILLI);

        assertThat(sent.remove().poll()).isEqualTo(new WaitQuery(query("a"), "2", 3_000));
    }

    @Test
    void pollsAMemberThatDeclinesToHoldAQuery() {
        Probe probe = start("a");
        for (String version : List.of("1", "1", "2")) {
            core.declined(sent.remove().number(), "unknown serializer", now);
            assertThat(sent.element().query()).isEqualTo(query("a"));
            reply(sent.remove(), version, 1);
            pass(T / 5 - 1);
            assertThat(sent).isEmpty();
            pass(1);
        }
        core.declined(sent.remove().number(), "unknown serializer", now);
        core.declined(sent.remove().number(), "the query threw", now);

        assertThat(probe.seen).containsExactly("1", "2", "failed");
    }

    @Test
    void countsQueriesAndAbandonedPollsTowardTheSizeLimit() {
        Probe large = start("x".repeat(6_000));
        assertThat(start("b").seen).containsExactly("overloaded");
        Probe equal = start("x".repeat(6_000));
        assertThat(equal.seen).isEmpty();
        core.leave(large);
        core.leave(equal);
        core.leave(start("y".repeat(6_000)));
        assertThat(start("b").seen).containsExactly("overloaded");

        core.retry(sent.remove().number(), now);

        assertThat(start("b").seen).isEmpty();
        assertThat(admitted).isOne();
    }

    @Test
    void refusesAnAnswerThatGrowsBeyondTheSizeLimit() {
        replicaIs(true);
        Probe growing = start("a");
        Probe other = start("b");
        runReplica();

        apply("a", "x".repeat(10_000));
        apply("b", "longer");
        runReplica();

        assertThat(growing.seen).containsExactly("none", "overloaded");
        assertThat(other.seen).containsExactly("none", "longer");
    }

    @Test
    void doesNotEvaluateQueriesWhoseWaitersHaveLeftTheBacklog() {
        replicaIs(true);
        start("stays");
        runReplica();
        List<Probe> leaving =
                IntStream.range(0, 10).mapToObj(each -> start("q" + each)).toList();
        core.reached(confirms.remove(), applied, now);
        step();
        core.reached(confirms.remove(), applied, now);
        leaving.forEach(core::leave);
        evaluations = 0;

        runReplica();

        assertThat(evaluations).as("the sweep that was in flight").isOne();
    }

    @Test
    void keepsAQueryThatHangsItsOwnMachineFromOtherMembers() {
        replicaIs(true);
        start("hangs");
        start("healthy");
        runReplica();
        hanging = "hangs";

        pass(20 * T);
        assertThat(sent.remove().poll().query()).isEqualTo(query("healthy"));
        assertThat(sent).isEmpty();
        hanging = "";
        pass(T);

        assertThat(sent.remove().poll().query()).isEqualTo(query("hangs"));
    }

    @Test
    void aRecoveringVoterOutlastsTheFailuresAndLimitsOfOtherMembers() {
        voter = true;
        Probe probe = start("a");

        core.answered(sent.remove().number(), new Answer.Failed("no handler in this release"), 1, now);
        step();
        pass(T);
        core.overloaded(sent.remove().number(), "full", now);
        replicaIs(true);
        runReplica();

        assertThat(probe.seen).containsExactly("none");
    }

    @Test
    void passesOnThatTheMembersHaveNoRoom() {
        Probe probe = start("a");

        core.overloaded(sent.remove().number(), "full", now);

        assertThat(probe.seen).containsExactly("overloaded");
        assertThat(admitted).isZero();
    }

    @Test
    void expiresAWaiterAndThenNeedsNoTimer() {
        replicaIs(true);
        Probe probe = start(new Probe("a", now + T, false, false));
        runReplica();

        pass(T);

        assertThat(probe.seen).containsExactly("none", "expired");
        assertThat(wakeAt).isEqualTo(Long.MAX_VALUE);
        assertThat(admitted).isZero();
    }

    @Test
    void anAnswerMayGrowWhileNewWaitersAreRefused() {
        replicaIs(true);
        Probe established = start("a");
        runReplica();
        nearlyFull = true;

        apply("a", "a longer answer");
        runReplica();

        assertThat(established.seen).containsExactly("none", "a longer answer");
        assertThat(start("b").seen).containsExactly("overloaded");
    }
}
