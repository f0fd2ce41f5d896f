package io.murmuration.benchmarks.peers;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/** Sends transfers between random accounts, and checks the balances that they must leave. Thread-safe. */
final class Transfers {
    private static final int READS_IN_FLIGHT = 256;

    private final PeerClient client;
    /** The bounds of each account's change. They differ only after a request whose outcome is unknown. */
    private final AtomicLongArray lowest;

    private final AtomicLongArray highest;

    Transfers(PeerClient client, int accounts) {
        this.client = client;
        this.lowest = new AtomicLongArray(accounts);
        this.highest = new AtomicLongArray(accounts);
    }

    LongFunction<CompletableFuture<Long>> withFee(int fee) {
        return any -> send(fee);
    }

    private CompletableFuture<Long> send(int fee) {
        int payer = ThreadLocalRandom.current().nextInt(1, lowest.length());
        int other = ThreadLocalRandom.current().nextInt(1, lowest.length() - 1);
        int payee = other < payer ? other : other + 1;
        return client.transfer(payer, payee, fee).whenComplete((balance, failure) -> {
            note(payer, -1 - fee, failure == null);
            note(payee, 1, failure == null);
            note(0, fee, failure == null);
        });
    }

    private void note(int account, int change, boolean certain) {
        lowest.addAndGet(account, certain ? change : Math.min(0, change));
        highest.addAndGet(account, certain ? change : Math.max(0, change));
    }

    /** Reads all accounts, and throws if one is wrong or their total has changed. */
    String check() {
        long total = 0;
        for (int account = 0; account < lowest.length(); ) {
            for (var read : IntStream.range(account, Math.min(lowest.length(), account + READS_IN_FLIGHT))
                    .mapToObj(client::read)
                    .toList()) {
                long change = read.join() - PeerClient.OPENING_BALANCE;
                if (change < lowest.get(account) || change > highest.get(account)) {
                    throw new IllegalStateException("Account " + account + " has changed by " + change
                            + ", but its transfers allow " + lowest.get(account) + " to " + highest.get(account) + ".");
                }
                total += change;
                account++;
            }
        }
        if (total != 0) {
            throw new IllegalStateException("The total of all accounts has changed by " + total + ".");
        }
        return "all " + lowest.length() + " balances match the transfers";
    }
}
