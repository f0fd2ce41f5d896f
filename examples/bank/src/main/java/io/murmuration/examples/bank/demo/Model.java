package io.murmuration.examples.bank.demo;

import io.murmuration.examples.bank.payments.Row;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A reference model of the sharded bank that shares no code with the ledger. Shards have no common log order, so it
 * suits payments whose outcomes do not depend on their order. Each check returns its mismatches. Thread-safe.
 */
final class Model {
    private static final int PROBLEMS_MAX = 20;

    private final Map<String, Long> balances = new TreeMap<>();
    private final Map<String, String> states = new LinkedHashMap<>();
    private final List<Row> inFlight = new ArrayList<>();
    private BigInteger paidIn = BigInteger.ZERO;

    Model(Collection<String> accounts) {
        accounts.forEach(account -> balances.put(account, 0L));
    }

    /** Executes a deposit or withdrawal, or the debit of a transfer. */
    synchronized void send(Row row) {
        if (row.from() == null) {
            boolean credited = credit(row.to(), row.amount());
            paidIn = paidIn.add(BigInteger.valueOf(credited ? row.amount() : 0));
            states.put(row.id(), credited ? "completed" : "refused");
        } else if (balances.getOrDefault(row.from(), 0L) < row.amount()) {
            states.put(row.id(), "refused");
        } else if (row.to() == null) {
            balances.merge(row.from(), -row.amount(), Long::sum);
            paidIn = paidIn.subtract(BigInteger.valueOf(row.amount()));
            states.put(row.id(), "completed");
        } else {
            balances.merge(row.from(), -row.amount(), Long::sum);
            inFlight.add(row);
            states.put(row.id(), "pending");
        }
    }

    /** Completes or refunds all transfers. */
    synchronized void deliver() {
        for (Row row : inFlight) {
            boolean credited = credit(row.to(), row.amount());
            if (!credited) {
                balances.merge(Objects.requireNonNull(row.from()), row.amount(), Math::addExact);
            }
            states.put(row.id(), credited ? "completed" : "refunded");
        }
        inFlight.clear();
    }

    private boolean credit(@Nullable String account, long cents) {
        Long balance = balances.get(account);
        if (balance == null || balance > Long.MAX_VALUE - cents) {
            return false;
        }
        balances.put(account, balance + cents);
        return true;
    }

    synchronized long count(String state) {
        return states.values().stream().filter(state::equals).count();
    }

    synchronized BigInteger centsInFlight() {
        return sum(inFlight.stream().map(Row::amount).toList());
    }

    /** Compares the state of each payment, by its id. */
    synchronized List<String> checkPayments(Map<String, String> found) {
        return differences(states, found, "Payment %s is %s, and should be %s.");
    }

    synchronized List<String> checkAccounts(Map<String, Long> found) {
        return differences(balances, found, "The balance of %s is %s, and should be %s.");
    }

    /** Checks that the listed balances and the money in flight add up to the deposits less the withdrawals. */
    synchronized List<String> checkMoney(Map<String, Long> accounts, BigInteger total, BigInteger flying) {
        List<String> problems = new ArrayList<>();
        BigInteger listed = sum(accounts.values());
        if (!total.equals(listed)) {
            problems.add("The bank's total is " + total + ", but its accounts hold " + listed + ".");
        }
        if (!flying.equals(centsInFlight())) {
            problems.add(flying + " cents are in flight, and " + centsInFlight() + " should be.");
        }
        if (!listed.add(flying).equals(paidIn)) {
            problems.add("The accounts hold " + listed + " cents and " + flying + " are in flight, but deposits less"
                    + " withdrawals are " + paidIn + ".");
        }
        return problems;
    }

    private static <T> List<String> differences(Map<String, T> expected, Map<String, T> found, String sentence) {
        return Stream.concat(expected.keySet().stream(), found.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(expected.get(key), found.get(key)))
                .limit(PROBLEMS_MAX)
                .map(key -> String.format(
                        sentence,
                        key,
                        Objects.toString(found.get(key), "missing"),
                        Objects.toString(expected.get(key), "missing")))
                .toList();
    }

    private static BigInteger sum(Collection<Long> amounts) {
        return amounts.stream().map(BigInteger::valueOf).reduce(BigInteger.ZERO, BigInteger::add);
    }
}
