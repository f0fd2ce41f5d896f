package io.murmuration.rocksdb;

import java.util.SplittableRandom;

/** One step of a load, which a test and its nodes each derive from a seed and the step's number. */
record Operation(long number, Kind kind, String account, String other, long amount) {

    /** How many accounts get deposits. */
    static final int ACCOUNTS = 1_500;

    enum Kind {
        DEPOSIT,
        /** The other account is credited by a sent command. */
        TRANSFER,
        /** Opens an account of its own, which a timer closes. */
        VISIT
    }

    /** The first steps open all accounts. */
    static Operation of(long seed, long number) {
        SplittableRandom random = new SplittableRandom(seed + number);
        long amount = random.nextLong(1, 1L << 40);
        if (number < ACCOUNTS) {
            return new Operation(number, Kind.DEPOSIT, "account-" + number, "", amount);
        }
        int choice = random.nextInt(10);
        Kind kind = choice == 0 ? Kind.VISIT : choice < 3 ? Kind.TRANSFER : Kind.DEPOSIT;
        String account = kind == Kind.VISIT ? "visitor-" + number : "account-" + random.nextInt(ACCOUNTS);
        return new Operation(number, kind, account, "account-" + random.nextInt(ACCOUNTS), amount);
    }
}
