package io.murmuration.examples.wallets.demo;

import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.examples.support.Attempts;
import io.murmuration.examples.wallets.Wallet.Close;
import io.murmuration.examples.wallets.Wallet.Hold;
import io.murmuration.examples.wallets.Wallet.Insufficient;
import io.murmuration.examples.wallets.Wallet.Pay;
import io.murmuration.examples.wallets.Wallet.TopUp;
import io.murmuration.machine.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Sends random commands, records them in the model, and checks their replies.
 *
 * <p>The model never guesses. Each command has an idempotency key, and is repeated until its outcome is definite. The
 * commands of a round go to different wallets, and a round begins when the previous one has ended. The timing of
 * payments and expiries does not matter either: payees never spend, and wallets with holds do nothing else.
 */
final class Traffic {
    private static final int ROUND = 200;
    private static final int ROLES = 4;
    private static final int PAYEE = 0;
    private static final int HOLDER = 1;

    /** Half of the commands go to this many wallets, so that some are closed and opened again. */
    private static final int POPULAR = 1_000;

    /** The first timeout of every tenth command. It provokes unknown outcomes, as in a failover. */
    private static final Duration HASTY = Duration.ofMillis(20);

    private static final String REJECTED = "a rejection";

    private final GroupClient wallets;
    private final Model model;
    private final SplittableRandom random;
    private final Retries retries = new Retries();
    private final AtomicLong answered = new AtomicLong();
    private final CompletableFuture<Void> running;
    private volatile long pauseMillis;
    private volatile boolean stopping;

    /** Starts sending. No other thread may use the model until {@link #stop} has completed. */
    Traffic(GroupClient wallets, Model model, long seed) {
        this.wallets = wallets;
        this.model = model;
        this.random = new SplittableRandom(seed);
        this.running = Steps.inBackground(this::run);
    }

    /** Sends at most one round in a second. */
    void slowDown() {
        pauseMillis = 1_000;
    }

    CompletableFuture<Void> stop() {
        stopping = true;
        return running;
    }

    /** Returns the number of definite outcomes so far, and throws if one was wrong. */
    long answered() {
        running.getNow(null);
        return answered.get();
    }

    String summary() {
        return answered() + " commands answered, with " + retries.summary();
    }

    private void run() {
        while (!stopping) {
            List<CompletableFuture<Void>> round = new ArrayList<>();
            random.ints(0, model.size())
                    .map(number -> random.nextBoolean() ? number : number % POPULAR)
                    .distinct()
                    .limit(ROUND)
                    .forEachOrdered(number -> round.add(next(number)));
            round.forEach(CompletableFuture::join);
            Attempts.sleep(pauseMillis);
        }
    }

    private CompletableFuture<Void> next(int number) {
        String key = Model.key(number);
        int amount = 1 + random.nextInt(Model.DEPOSIT);
        if (number % ROLES == PAYEE) {
            model.add(number, amount);
            return send(new TopUp(key, amount), outcome -> outcome instanceof Long);
        } else if (number % ROLES == HOLDER) {
            Long left = (long) Model.DEPOSIT - amount;
            return send( // which is rejected while the previous hold lasts
                    new Hold(key, amount, Duration.ofSeconds(2)),
                    outcome -> outcome.equals(left) || outcome.equals(REJECTED));
        } else if (!model.isOpen(number)) {
            model.open(number);
            return expect(Loader.opening(number), "null");
        }

        long balance = model.balance(number);
        int choice = random.nextInt(10);
        if (choice == 0) {
            model.close(number);
            return expect(new Close(key), balance);
        } else if (choice < 5) {
            return expect(new TopUp(key, amount), (long) model.add(number, amount));
        }
        int payee = random.nextInt(model.size() / ROLES) * ROLES + PAYEE;
        Pay pay = new Pay(key, Model.key(payee), amount);
        if (amount > balance) {
            return expect(pay, new Insufficient(balance));
        }
        model.add(payee, amount);
        return expect(pay, (long) model.add(number, -amount));
    }

    private CompletableFuture<Void> expect(Command<?> command, Object outcome) {
        return send(command, outcome::equals);
    }

    private <R> CompletableFuture<Void> send(Command<R> command, Predicate<Object> allowed) {
        String key = Long.toHexString(random.nextLong());
        Duration first = random.nextInt(10) == 0 ? HASTY : Retries.TIMEOUT;
        return retries.call(first, timeout -> wallets.ask(key, command, timeout))
                .handle((reply, failure) -> failure != null ? outcomeOf(failure) : reply != null ? reply : "null")
                .thenAccept(outcome -> {
                    if (!allowed.test(outcome)) {
                        throw new IllegalStateException("The model rules out " + outcome + " for " + command + ".");
                    }
                    answered.incrementAndGet();
                });
    }

    private static Object outcomeOf(Throwable failure) {
        if (failure.getClass() != NotAppliedException.Rejected.class) {
            return failure;
        }
        return ((NotAppliedException.Rejected) failure).value(Object.class).orElse(REJECTED);
    }
}
