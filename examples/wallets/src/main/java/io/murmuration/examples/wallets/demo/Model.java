package io.murmuration.examples.wallets.demo;

import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * What each wallet must hold once all holds have expired and all payments have arrived. It takes four bytes for each
 * wallet, because the texts follow from the wallet's number. It calls no fold. Not thread-safe for writers.
 */
final class Model {
    static final int DEPOSIT = 1_000;

    private static final int CLOSED = -1;
    private static final int KEY_BASE = 100_000_000;

    /** With these lengths, a wallet has about 200 encoded bytes. */
    private static final int OWNER_LETTERS = 40;

    private static final int ADDRESS_LETTERS = 124;

    private final int[] balances;

    /** Starts with every wallet open, and holding {@link #DEPOSIT}. */
    Model(int wallets) {
        balances = new int[wallets];
        Arrays.fill(balances, DEPOSIT);
    }

    /** Keys are ordered like their numbers. */
    static String key(int number) {
        return "w" + String.valueOf(KEY_BASE + number).substring(1);
    }

    static String owner(int number) {
        return letters(2L * number, OWNER_LETTERS);
    }

    static String address(int number) {
        return letters(2L * number + 1, ADDRESS_LETTERS);
    }

    /** Random letters keep compression from making the table smaller than real data would. */
    private static String letters(long seed, int length) {
        SplittableRandom random = new SplittableRandom(seed);
        char[] letters = new char[length];
        for (int at = 0; at < length; at++) {
            letters[at] = (char) ('a' + random.nextInt(26));
        }
        return new String(letters);
    }

    /** Includes the closed wallets. */
    int size() {
        return balances.length;
    }

    boolean isOpen(int number) {
        return balances[number] != CLOSED;
    }

    int balance(int number) {
        return balances[number];
    }

    /** Returns the new balance. */
    int add(int number, int amount) {
        balances[number] = Math.addExact(balances[number], amount);
        return balances[number];
    }

    void open(int number) {
        balances[number] = DEPOSIT;
    }

    void close(int number) {
        balances[number] = CLOSED;
    }
}
