package io.murmuration.actor.table;

import io.murmuration.actor.memory.RecentWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Lets busy replicas borrow heap for changes from idle ones. Each replica keeps half of its equal share, and the other
 * halves are divided in proportion to the recent writes. Heap is lent only once its holder has released it, so the
 * node's limit holds even if all replicas wake while a borrower's snapshot hangs. Thread-safe.
 */
final class ShareLending {
    private final LongSupplier equalShare;
    private final RecentWrites writes;

    /** The replicas that have reported what they hold. The others neither lend nor borrow. */
    private final List<Account> accounts = new ArrayList<>();

    ShareLending(long budgetBytes, LongSupplier equalShare) {
        this.equalShare = equalShare;
        this.writes = new RecentWrites(budgetBytes);
    }

    /** One replica's part. Only its Machine calls {@link #holds} and {@link #spilled}. */
    final class Account {
        private final RecentWrites.Writer writer = writes.new Writer();
        private final Runnable wake;

        /** In equal shares, so that it follows the number of replicas and the node's limit. */
        private volatile double weight = 1;

        private volatile long heldBytes;

        /** The share below which the replica would exceed it, even without its cache. */
        private volatile long neededBytes;

        private volatile boolean recalled;
        private long unwrittenBytes;
        private long grownBytes;
        private boolean reported;
        private boolean closed;

        Account(Runnable wake) {
            this.wake = wake;
        }

        long shareBytes() {
            return (long) (weight * equalShare.getAsLong());
        }

        void holds(long changes, long unwritten, long dryRuns) {
            neededBytes = Math.max(unwritten, 2 * dryRuns);
            heldBytes = Math.max(changes, neededBytes);
            grownBytes += Math.max(0, unwritten - unwrittenBytes);
            unwrittenBytes = unwritten;
            if (!reported) {
                reported = true;
                open(this);
            }
            if (grownBytes > shareBytes() / 8) {
                writer.wrote(grownBytes);
                grownBytes = 0;
                borrow(this).forEach(Runnable::run);
            }
        }

        /** These changes have left the heap, but still count as recent writes. */
        void spilled(long changes) {
            unwrittenBytes -= changes;
        }

        boolean takeRecall() {
            if (!recalled) {
                return false;
            }
            recalled = false;
            return true;
        }

        /** What it has lent leaves with it, so the borrowers' weights fall. */
        void close() {
            remove(this).forEach(Runnable::run);
        }

        private double target() {
            return accounts.size() == 1 ? 1 : (1 + accounts.size() * writer.fraction()) / 2;
        }
    }

    private synchronized void open(Account account) {
        if (!account.closed) {
            accounts.add(account);
        }
    }

    private synchronized List<Runnable> remove(Account account) {
        account.closed = true;
        return accounts.remove(account) ? recall() : List.of();
    }

    private synchronized List<Runnable> borrow(Account borrower) {
        List<Runnable> wakes = recall();
        double equal = (double) equalShare.getAsLong();
        double left = accounts.size();
        for (Account other : accounts) {
            left -= other == borrower ? 0 : Math.max(other.weight, other.heldBytes / equal);
        }
        borrower.weight = Math.max(borrower.weight, Math.min(borrower.target(), left));
        return wakes;
    }

    /** Lowers the weights toward their targets. Returns the calls that wake the replicas which must release heap. */
    private List<Runnable> recall() {
        List<Runnable> wakes = new ArrayList<>(0);
        double equal = (double) equalShare.getAsLong();
        for (Account each : accounts) {
            double lower = Math.max(each.target(), each.neededBytes / equal);
            if (lower < each.weight) {
                each.weight = lower;
                if (each.heldBytes >= each.shareBytes() && !each.recalled) {
                    each.recalled = true;
                    wakes.add(each.wake);
                }
            }
        }
        return wakes;
    }
}
