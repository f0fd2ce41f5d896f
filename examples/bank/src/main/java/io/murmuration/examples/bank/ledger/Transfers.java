package io.murmuration.examples.bank.ledger;

import java.math.BigInteger;
import org.pcollections.TreePMap;

/**
 * What a shard knows about transfers beyond their debits. Immutable.
 *
 * @param pending the debits that await an answer, by payment id; unlike other payments, they are never forgotten
 * @param reserved for each payer, the sum of its pending transfers, which may all come back as refunds
 * @param refunds the reason of each refund, by the index of its debit, for as long as the debit is remembered
 * @param inFlight see {@link ShardQuery.Totals}
 */
record Transfers(
        TreePMap<String, Remembered> pending,
        TreePMap<String, Long> reserved,
        TreePMap<Long, Refusal> refunds,
        BigInteger inFlight) {
    static final Transfers NONE = new Transfers(TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), BigInteger.ZERO);

    long reservedBy(String account) {
        return reserved.getOrDefault(account, 0L);
    }

    Transfers debited(String payer, Remembered debit) {
        return new Transfers(
                pending.plus(debit.paymentId(), debit),
                reserved.plus(payer, reservedBy(payer) + debit.cents()),
                refunds,
                inFlight.add(BigInteger.valueOf(debit.cents())));
    }

    Transfers credited(long cents) {
        return new Transfers(pending, reserved, refunds, inFlight.subtract(BigInteger.valueOf(cents)));
    }

    Transfers answered(String payer, Remembered debit) {
        long rest = reservedBy(payer) - debit.cents();
        return new Transfers(
                pending.minus(debit.paymentId()),
                rest == 0 ? reserved.minus(payer) : reserved.plus(payer, rest),
                refunds,
                inFlight);
    }

    Transfers refunded(Remembered debit, Refusal reason, long oldestIndex) {
        return new Transfers(
                        pending, reserved, refunds.plus(debit.index(), reason).tailMap(oldestIndex), inFlight)
                .credited(debit.cents());
    }
}
