package io.murmuration.examples.bank.payments;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Generates a file of payments deterministically from a seed. First each account is funded by one deposit. Then the
 * accounts of each payment are chosen by Zipf's law, so that a few are busy and many are quiet. Some withdrawals exceed
 * the sum of all deposits, and must be refused in any order of execution.
 *
 * @param seed the random seed
 * @param rows the number of payments
 * @param accounts the number of accounts
 */
public record Generator(long seed, int rows, int accounts) {
    /** The seed of the bundled file. */
    public static final long SEED = 20_240_229;

    /** The number of payments in the bundled file. */
    public static final int ROWS = 20_000;

    /** The number of accounts in the bundled file. */
    public static final int ACCOUNTS = 500;

    private static final double ZIPF = 1.05;
    private static final double IMPOSSIBLE = 0.005;
    private static final double DEPOSITS = 0.06;
    private static final double WITHDRAWALS = 0.08;

    /** Amounts are log-normal, like real payments: mostly small, occasionally large. */
    private static final double MEDIAN_CENTS = 2_500;

    private static final double SPREAD = 1.2;
    private static final long AMOUNT_MAX = 5_000_000;

    /** Checks that there are at least two accounts, and a row for each account's deposit. */
    public Generator {
        if (accounts < 2 || accounts > 9_999) {
            throw new IllegalArgumentException("There are " + accounts + " accounts; use 2 to 9999.");
        }
        if (rows < accounts || rows > 10_000_000) {
            throw new IllegalArgumentException("There are " + rows
                    + " rows; use at most 10,000,000, and at least one for each of the " + accounts + " accounts.");
        }
    }

    /**
     * Generates the payments.
     *
     * @return the lines of the file, the header first
     */
    public List<String> lines() {
        Random random = new Random(seed);
        List<String> names = names(random);
        double[] busy = zipf();
        List<Draft> drafts = new ArrayList<>(rows);
        for (String name : names) {
            drafts.add(new Draft(null, name, amount(random, 20 * MEDIAN_CENTS), false));
        }
        Collections.shuffle(drafts, random);
        while (drafts.size() < rows) {
            drafts.add(draft(random, names, busy));
        }
        long deposited = 0;
        for (Draft draft : drafts) {
            deposited += draft.from == null ? draft.amount : 0;
        }
        // The id is the idempotency key, so it includes the seed: one bank can load files of several seeds.
        String prefix = seed == SEED ? "p" : "s" + seed + "-p";
        List<String> lines = new ArrayList<>(rows + 1);
        lines.add(Row.HEADER);
        for (Draft draft : drafts) {
            // No balance can exceed what was ever deposited.
            long amount = draft.impossible ? deposited + draft.amount : draft.amount;
            int line = lines.size() + 1;
            String id = String.format(Locale.ROOT, "%s%06d", prefix, line - 1);
            lines.add(new Row(line, id, draft.from, draft.to, amount).csv());
        }
        return lines;
    }

    private record Draft(@Nullable String from, @Nullable String to, long amount, boolean impossible) {}

    private static Draft draft(Random random, List<String> names, double[] busy) {
        double kind = random.nextDouble();
        String one = names.get(rank(random, busy));
        if (kind < IMPOSSIBLE) {
            return new Draft(one, null, amount(random, MEDIAN_CENTS), true);
        }
        if (kind < IMPOSSIBLE + DEPOSITS) {
            return new Draft(null, one, amount(random, 4 * MEDIAN_CENTS), false);
        }
        if (kind < IMPOSSIBLE + DEPOSITS + WITHDRAWALS) {
            return new Draft(one, null, amount(random, 2 * MEDIAN_CENTS), false);
        }
        String other = names.get(rank(random, busy));
        while (other.equals(one)) {
            other = names.get(rank(random, busy));
        }
        return new Draft(one, other, amount(random, MEDIAN_CENTS), false);
    }

    /** Returns the account names, the busiest first. The order is unrelated to their numbers. */
    private List<String> names(Random random) {
        List<String> names = new ArrayList<>(accounts);
        for (int i = 1; i <= accounts; i++) {
            names.add(String.format(Locale.ROOT, "acct-%04d", i));
        }
        Collections.shuffle(names, random);
        return names;
    }

    private double[] zipf() {
        double[] cumulated = new double[accounts];
        double sum = 0;
        for (int rank = 0; rank < accounts; rank++) {
            sum += 1 / StrictMath.pow(rank + 1, ZIPF);
            cumulated[rank] = sum;
        }
        return cumulated;
    }

    private static int rank(Random random, double[] cumulated) {
        double sample = random.nextDouble() * cumulated[cumulated.length - 1];
        int found = Arrays.binarySearch(cumulated, sample);
        return found < 0 ? -found - 1 : found;
    }

    private static long amount(Random random, double median) {
        double sample = median * StrictMath.exp(SPREAD * random.nextGaussian());
        return Math.max(1, Math.min(AMOUNT_MAX, (long) sample));
    }
}
