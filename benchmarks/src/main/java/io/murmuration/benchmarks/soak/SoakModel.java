package io.murmuration.benchmarks.soak;

import io.murmuration.benchmarks.entities.EntityNode;
import io.murmuration.benchmarks.soak.SoakMachine.Account;
import io.murmuration.benchmarks.soak.SoakMachine.Annotate;
import io.murmuration.benchmarks.soak.SoakMachine.Deposit;
import io.murmuration.benchmarks.soak.SoakMachine.Kind;
import io.murmuration.benchmarks.soak.SoakMachine.Receipt;
import io.murmuration.machine.Page;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * Chooses the commands of the {@link Soak}, and predicts the replies and the final state. Its size depends only on the
 * number of accounts. Thread-safe.
 *
 * <p>The first slots hold permanent accounts, whose deposits commute and so may overlap. The others take one command at
 * a time, which creates an account under a new key or deletes it.
 */
final class SoakModel {
    private static final int NOTE_LENGTH = 100;

    /** Amounts are random, so that a lost command and a doubled one do not cancel out. */
    private static final int AMOUNT_MAX = 1_000_000;

    private final SplittableRandom random;
    private final SoakVerdict verdict;
    private final int permanent;
    private final long[] totals;
    private final long[] reminded;
    private final long[] inFlight;
    private final int[] generations;
    private final Map<Kind, Long> appliedByKind = new EnumMap<>(Kind.class);

    /** A command and its idempotency key. {@code before} is the acknowledged total at the time of sending. */
    record Call(String key, Deposit deposit, int slot, long before) {}

    SoakModel(int permanent, long seed, SoakVerdict verdict) {
        int slots = permanent + permanent / 10 + 1;
        this.random = new SplittableRandom(seed);
        this.verdict = verdict;
        this.permanent = permanent;
        this.totals = new long[slots];
        this.reminded = new long[slots];
        this.inFlight = new long[slots];
        this.generations = new int[slots];
    }

    synchronized Call create(int slot) {
        return call(slot, Kind.LEASE);
    }

    /** Of 20 commands, two create or delete an account, one replaces a timer and one schedules a reminder. */
    synchronized Call next() {
        int choice = random.nextInt(20);
        int temporary = random.nextInt(permanent, totals.length);
        if (choice < 2 && inFlight[temporary] == 0) {
            return call(temporary, totals[temporary] == 0 ? Kind.LEASE : Kind.DELETE);
        }
        return call(random.nextInt(permanent), choice == 2 ? Kind.LEASE : choice == 3 ? Kind.REMIND : Kind.PLAIN);
    }

    synchronized Annotate annotation() {
        return new Annotate(account(random.nextInt(permanent)), EntityNode.randomText(NOTE_LENGTH));
    }

    synchronized String newKey() {
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    private Call call(int slot, Kind kind) {
        int amount = random.nextInt(1, AMOUNT_MAX);
        inFlight[slot] += amount;
        return new Call(
                newKey(),
                new Deposit(account(slot), kind, amount, EntityNode.randomText(NOTE_LENGTH)),
                slot,
                totals[slot]);
    }

    /** The hash in front scatters the keys over the table. */
    private String account(int slot) {
        long hash = new SplittableRandom(((long) generations[slot] << 32) + slot).nextLong();
        return Long.toHexString(hash) + "-" + slot;
    }

    /** Checks the reply, which has only one correct value unless other commands for the account overlap. */
    synchronized void replied(Call call, Receipt receipt) {
        long least = call.before() + call.deposit().amount();
        long most = totals[call.slot()] + inFlight[call.slot()];
        if (receipt.total() < least || receipt.total() > most) {
            verdict.violated(
                    "Wrong reply",
                    call.deposit().account() + " has " + receipt.total() + " at index " + receipt.index()
                            + ", but the model allows " + least + " to " + most + ".");
        }
        applied(call);
    }

    synchronized void applied(Call call) {
        int slot = call.slot();
        Deposit deposit = call.deposit();
        inFlight[slot] -= deposit.amount();
        totals[slot] += deposit.amount();
        appliedByKind.merge(deposit.kind(), 1L, Long::sum);
        if (deposit.kind() == Kind.REMIND) {
            reminded[slot] += deposit.amount();
        } else if (deposit.kind() == Kind.DELETE) {
            totals[slot] = 0;
            generations[slot]++;
        }
    }

    synchronized void notApplied(Call call) {
        inFlight[call.slot()] -= call.deposit().amount();
    }

    synchronized long appliedOf(Kind kind) {
        return appliedByKind.getOrDefault(kind, 0L);
    }

    /** This is also the number of pending timers, once the reminders have fired. */
    synchronized long accounts() {
        return Arrays.stream(totals).filter(total -> total > 0).count();
    }

    /** Compares all accounts with the model. No command may be in flight, and no reminder pending. */
    synchronized void compare(Iterator<Page.Entry<Account>> stored) {
        BitSet found = new BitSet();
        stored.forEachRemaining(entry -> {
            String key = entry.key();
            Account account = entry.entity();
            int slot = Integer.parseInt(key.substring(key.indexOf('-') + 1));
            if (totals[slot] == 0 || !key.equals(account(slot))) {
                verdict.violated("Unexpected account", key + " was deleted or never created.");
                return;
            }
            found.set(slot);
            if (account.total() != totals[slot]) {
                verdict.violated("Wrong total", key + " has " + account.total() + " instead of " + totals[slot] + ".");
            }
            if (account.reminded() != reminded[slot]) {
                verdict.violated(
                        "Timer did not fire exactly once",
                        key + " has " + account.reminded() + " instead of " + reminded[slot] + ".");
            }
        });
        for (int slot = 0; slot < totals.length; slot++) {
            if (totals[slot] > 0 && !found.get(slot)) {
                verdict.violated("Missing account", account(slot) + " does not exist.");
            }
        }
    }
}
