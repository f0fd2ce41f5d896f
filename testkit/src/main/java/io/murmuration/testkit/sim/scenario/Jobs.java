package io.murmuration.testkit.sim.scenario;

import io.murmuration.AttemptLimit;
import io.murmuration.Delivery;
import io.murmuration.EffectHandler;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.request.SystemCommand.Kind;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.sim.Workload;
import io.murmuration.testkit.sim.model.OlderWorkload;
import io.murmuration.testkit.sim.model.OperatorCall;
import io.murmuration.testkit.sim.model.Redeployment.Changing;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Defines the built-in state machine that uses timers, effects, idempotency keys and machine versions. Its state is a
 * hash of everything that was folded. A seed chooses its options.
 */
public final class Jobs {
    private static final int TIMER_KEYS = 6;
    private static final int EFFECT_KEYS = 12;
    private static final int THROWS_ONE_IN = 16;
    private static final int STORED_EFFECTS_MAX = 8;

    /** The handler always fails for this key. */
    private static final String BROKEN = "broken";

    /** The position of the release that has tightened a timer's command. */
    private static final int STRICT_RELEASE = 2;

    /** What the folds use in place of some keys. */
    private static final Map<String, String> ODD_KEYS = Map.of("t0", "k".repeat(300), "t1", "", "e0", "\ud800");

    private static final List<Kind> INTERVENTIONS =
            List.of(Kind.RETRY_TIMER, Kind.RETRY_TIMERS, Kind.DISCARD_TIMER, Kind.RETRY_EFFECT, Kind.DISCARD_EFFECT);

    private final boolean emits;
    private final boolean rejects;
    private final int backlog;
    private final Duration keyTime;
    private final long keyBytes;

    /** Whether releases differ in types and wording. */
    private final boolean redeploys;

    private final boolean givesUp;
    private final Alarms alarms;

    /** A command on the jobs. */
    public sealed interface Job {}

    /** Schedules or replaces a timer. */
    record Start(String key, int millis, int repeats) implements Job, Command<Long> {}

    record Stop(String key) implements Job, Command<Void> {}

    /** A timer's command. */
    record Ring(String key, int millis, int repeats, boolean outdated) implements Job, Command<Void>, Changing {
        @Override
        public boolean isReadableBy(int release) {
            return !outdated || release != STRICT_RELEASE;
        }
    }

    record Send(String key, int count) implements Job, Command<Long> {}

    /** Each release has its own order of the components, and its own wording of the rejection. */
    record Apply(int form) implements Job, Command<Void>, Changing {
        @Override
        public int layoutIn(int release) {
            return release;
        }
    }

    /** A handler's result. */
    record Receipt(String key, int value) implements Job, Command<Void> {}

    record Guess(int digit) implements Job, Command<Long>, Rejects<Wrong> {}

    record Wrong(int digit) {}

    record Migrate(int from, int to) implements Job, Command<Void> {}

    enum Stir implements Job, Command<Long> {
        ONCE,
        TWICE {
            @Override
            int times() {
                return 2;
            }
        };

        int times() {
            return 1;
        }
    }

    /** The effect. */
    public record Mail(String key, int value) {}

    public Jobs(long seed) {
        SimRandom random = SimRandom.named(seed, "jobs");
        emits = random.chance(0.85);
        rejects = random.chance(0.7);
        backlog = random.pick(List.of(10, 40, 1_000));
        keyTime = random.nextBoolean() ? Duration.ofHours(24) : Duration.ofMillis(random.nextInt(200, 5_000));
        keyBytes = random.chance(0.3) ? 4_096 : 64L << 20;
        redeploys = rejects && random.chance(0.7);
        givesUp = random.chance(0.3);
        alarms = Alarms.ofSeed(seed);
    }

    /** The releases, oldest first. With {@code rejectingOnException}, the folds of the first and third may throw. */
    public List<StateMachine<Long>> releases() {
        return List.of(release(0, rejects), release(0, false), release(1, rejects), release(2, false));
    }

    private StateMachine<Long> release(int version, boolean buggy) {
        StateMachine.Builder<Long> builder = StateMachine.startingFrom(1L)
                .on(
                        Start.class,
                        (state, start, meta) -> alarms.schedule(
                                reply(next(state, start.millis(), meta, buggy)),
                                odd(start.key()),
                                start.millis(),
                                new Ring(
                                        start.key(),
                                        start.millis(),
                                        start.repeats(),
                                        redeploys && start.millis() % 8 == 7),
                                meta))
                .on(
                        Stop.class,
                        (state, stop, meta) ->
                                Applied.of(next(state, 1, meta, buggy)).cancel(odd(stop.key())))
                .on(Ring.class, (state, ring, meta) -> ring(next(state, ring.repeats(), meta, buggy), ring))
                .on(
                        Send.class,
                        (state, send, meta) -> send(reply(next(state, 2, meta, buggy)), send.key(), send.count()))
                .on(Receipt.class, (state, receipt, meta) -> {
                    long next = next(state, receipt.value(), meta, buggy);
                    return send(Applied.of(next), receipt.key(), digit(next) == 0 ? 1 : 0);
                })
                .on(Guess.class, (state, guess, meta) -> {
                    long next = next(state, guess.digit(), meta, buggy);
                    return guess.digit() < digit(next)
                            ? reply(next)
                            : Applied.rejectedWith(next, new Wrong(digit(next)));
                })
                .on(
                        Apply.class,
                        (state, apply, meta) -> Applied.rejected(
                                next(state, apply.form(), meta, buggy),
                                "No" + ", no".repeat(20 * version + (buggy ? 10 : 0))))
                .on(Stir.class, (state, stir, meta) -> reply(next(state, stir.times(), meta, buggy)))
                .on(Migrate.class, (state, migrate, meta) -> Applied.of(next(state, migrate.from(), meta, false)))
                .limitingEffects(backlog, 64L << 20)
                .retainingKeys(keyTime.multipliedBy(1L + version), keyBytes)
                .version(version, Migrate::new);
        if (emits) {
            builder.emitting(Mail.class);
        }
        return (rejects ? builder.rejectingOnException() : builder).covering(Job.class);
    }

    /**
     * Depends on all earlier folds and on the entry's position, so a dry run at another position gives another result.
     */
    private static long next(long state, int value, Meta meta, boolean buggy) {
        long next = new SimRandom(31 * state + value + meta.version()).nextLong()
                ^ meta.id().getLeastSignificantBits();
        if (buggy && (next >>> 8) % THROWS_ONE_IN == 0) {
            throw new PlantedBug();
        }
        return next;
    }

    private static int digit(long state) {
        return Math.floorMod(state, 10);
    }

    private static Applied<Long, Long> reply(long next) {
        return Applied.of(next, next);
    }

    private Applied<Long, Void> ring(long next, Ring ring) {
        // Timers share effect keys, and some use two.
        Applied<Long, Void> result = send(Applied.of(next), "e" + ring.millis() % 2, digit(next) % 2);
        result = send(result, "e" + ring.millis() % 3, digit(next) / 8);
        return ring.repeats() == 0
                ? result
                : result.schedule(
                        odd(ring.key()),
                        Duration.ofMillis(ring.millis()),
                        new Ring(ring.key(), ring.millis(), ring.repeats() - 1, ring.outdated()));
    }

    private String odd(String key) {
        return redeploys ? ODD_KEYS.getOrDefault(key, key) : key;
    }

    private <R> Applied<Long, R> send(Applied<Long, R> result, String key, int count) {
        Applied<Long, R> all = result;
        for (int sent = 0; emits && sent < count; sent++) {
            all = all.emit(odd(key), new Mail(key, digit(result.state()) + sent));
        }
        return all;
    }

    public boolean emits() {
        return emits;
    }

    /** The workload. Most timers are due within a run, and some outlast it. */
    public static Command<?> next(RandomGenerator random, int caller) {
        String timer = "t" + random.nextInt(TIMER_KEYS);
        return switch (random.nextInt(10)) {
            case 0, 1 -> new Start(timer, random.nextInt(4) == 0 ? 0 : random.nextInt(300), random.nextInt(3));
            case 2 -> new Start(timer, random.nextInt(random.nextInt(4) == 0 ? 40_000 : 3_000), 0);
            case 3 -> new Stop(timer);
            case 4, 5 ->
                new Send(random.nextInt(30) == 0 ? BROKEN : "e" + random.nextInt(EFFECT_KEYS), 1 + random.nextInt(2));
            case 6, 7 -> new Guess(random.nextInt(10));
            default -> random.nextBoolean() ? Stir.ONCE : Stir.TWICE;
        };
    }

    /** A machine whose folds throw needs dry runs, so it has no log of an older release. */
    public Workload workload() {
        return rejects
                ? this::nextOfSeed
                : new OlderWorkload(this::nextOfSeed, FeatureLevel.MANAGED_STATE, Jobs::stored);
    }

    private static Command<?> stored(RandomGenerator random, int number) {
        Command<?> command = next(random, 0);
        if (!(command instanceof Send)) {
            return command;
        }
        return number < STORED_EFFECTS_MAX ? new Send("e" + number, 1) : Stir.ONCE;
    }

    /** Like {@link #next(RandomGenerator, int)}, with an operator and changed types if this seed has them. */
    private Command<?> nextOfSeed(RandomGenerator random, int caller) {
        int kind = redeploys ? random.nextInt(20) : -1;
        if (kind == 0) {
            Kind what = INTERVENTIONS.get(random.nextInt(INTERVENTIONS.size()));
            boolean effect = what == Kind.RETRY_EFFECT || what == Kind.DISCARD_EFFECT;
            String key = effect ? "e" + random.nextInt(3) : "t" + random.nextInt(TIMER_KEYS);
            return new OperatorCall(what, effect && random.nextBoolean() ? BROKEN : odd(key));
        }
        return kind >= 16 ? new Apply(random.nextInt(2)) : next(random, caller);
    }

    /** {@link #handle}, with an attempt limit if this seed has one. */
    public EffectHandler<Mail> handler() {
        return givesUp
                ? new AttemptLimit<Mail>(3, (mail, error) -> new Receipt("e3", -1)).on(Jobs::handle)
                : Jobs::handle;
    }

    /** Gives half of the commands a key. Some keys are shared, by equal and by different commands. */
    public static @Nullable String key(RandomGenerator random, Command<?> command) {
        int kind = random.nextInt(10);
        return kind < 5 || command instanceof OperatorCall
                ? null
                : "k" + (kind == 5 ? random.nextInt(8) : random.nextInt(1_000_000_000));
    }

    /** The handler. Half of the effects have a result. */
    public static CompletionStage<?> handle(Mail mail, Delivery delivery) {
        if (mail.key().equals(BROKEN)) {
            return CompletableFuture.failedFuture(new IOException("no such receiver"));
        }
        return CompletableFuture.completedFuture(mail.value() % 2 == 0 ? new Receipt(mail.key(), mail.value()) : null);
    }

    /** Has no stack trace, which would cost more than the rest of a step. */
    private static final class PlantedBug extends RuntimeException {
        private static final long serialVersionUID = 1L;

        PlantedBug() {
            super("a planted bug", null, false, false);
        }
    }
}
