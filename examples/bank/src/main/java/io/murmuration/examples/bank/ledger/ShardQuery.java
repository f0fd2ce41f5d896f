package io.murmuration.examples.bank.ledger;

import io.murmuration.machine.Query;
import java.math.BigInteger;
import java.util.Optional;
import java.util.OptionalLong;

/** The queries of the sharded bank. A node may have no replica of a shard, so reads are values that it can send. */
public sealed interface ShardQuery {
    /** The queries that go to the shard of one account. The others go to all shards. */
    sealed interface OfAccount extends ShardQuery {
        /** {@return the query's key} */
        String account();
    }

    /** Returns the balance of an account, or nothing if it is not open. */
    record BalanceOf(String account) implements OfAccount, Query<OptionalLong> {}

    /** Returns a transfer from an account, or nothing if it has none with this id or has forgotten it. */
    record TransferOf(String account, String paymentId) implements OfAccount, Query<Optional<TransferState>> {}

    /** Returns a shard's first accounts after an id. */
    record PageOf(String after, int limit) implements ShardQuery, Query<Ledger.Page> {}

    /** Returns a shard's sums. */
    record TotalsOf() implements ShardQuery, Query<Totals> {}

    /**
     * The sums of one shard or of several. No step of a transfer changes a shard's {@code total + inFlight}, so
     * transfers cannot distort that sum, even if the shards are read at different times.
     *
     * @param accounts the number of accounts
     * @param total the sum of their balances
     * @param inFlight what transfers have debited, less what they have credited or refunded; over all shards, the money
     *     that is in no account
     * @param pending the number of pending transfers
     */
    record Totals(long accounts, BigInteger total, BigInteger inFlight, long pending) {
        /** Adds the sums of another shard. */
        public Totals plus(Totals other) {
            return new Totals(
                    accounts + other.accounts,
                    total.add(other.total),
                    inFlight.add(other.inFlight),
                    pending + other.pending);
        }
    }
}
