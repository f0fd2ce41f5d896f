package io.murmuration.examples.wallets.demo;

import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.examples.wallets.Wallet.Open;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/** Opens all wallets. It needs no idempotency keys, because the fold rejects a second {@link Open}. */
final class Loader {
    private static final int IN_FLIGHT = 2_000;

    /** A prime above any number of wallets, so its multiples visit each wallet once. */
    private static final long STRIDE = 2_654_435_761L;

    private final GroupClient wallets;
    private final Retries retries = new Retries();
    private final AtomicInteger opened = new AtomicInteger();

    Loader(GroupClient wallets) {
        this.wallets = wallets;
    }

    static Open opening(int number) {
        return new Open(Model.key(number), Model.owner(number), Model.address(number), Model.DEPOSIT);
    }

    CompletableFuture<Void> start(int count, boolean shuffled) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Semaphore room = new Semaphore(IN_FLIGHT);
        return Steps.inBackground(() -> {
                    for (int turn = 0; turn < count && !done.isDone(); turn++) {
                        room.acquireUninterruptibly();
                        CompletableFuture<Void> _ = open(shuffled ? (int) (turn * STRIDE % count) : turn)
                                .whenComplete((reply, failure) -> {
                                    // An earlier attempt may have opened it. If not, the audit misses the wallet.
                                    if (failure != null && !(failure instanceof NotAppliedException.Rejected)) {
                                        done.completeExceptionally(failure);
                                    } else if (opened.incrementAndGet() == count) {
                                        done.complete(null);
                                    }
                                    room.release();
                                });
                    }
                })
                .thenCompose(sent -> done);
    }

    private CompletableFuture<Void> open(int number) {
        Open open = opening(number);
        return retries.call(Retries.TIMEOUT, timeout -> wallets.ask(open, timeout));
    }

    int opened() {
        return opened.get();
    }

    Retries retries() {
        return retries;
    }
}
