package io.murmuration.examples.wallets.demo;

import io.murmuration.examples.wallets.Wallet;
import io.murmuration.machine.Page;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Pages through all keys, and fails if any wallet is missing, is extra or differs from the model. */
final class Audit {
    private static final int READERS = 4;

    private final Model model;
    private final Function<String, Page<Wallet>> pageAt;
    private final LongAdder matched = new LongAdder();

    /** The function reads the page that begins at a key. Several threads call it. */
    Audit(Model model, Function<String, Page<Wallet>> pageAt) {
        this.model = model;
        this.pageAt = pageAt;
    }

    CompletableFuture<Void> start() {
        return CompletableFuture.allOf(IntStream.range(0, READERS)
                .mapToObj(part -> Steps.inBackground(() -> compare(bound(part), bound(part + 1))))
                .toArray(CompletableFuture<?>[]::new));
    }

    long matched() {
        return matched.sum();
    }

    private int bound(int part) {
        return (int) ((long) model.size() * part / READERS);
    }

    /** The first and the last part are open-ended, so that together they see every key. */
    private void compare(int from, int until) {
        Optional<String> end = until < model.size() ? Optional.of(Model.key(until)) : Optional.empty();
        Optional<String> next = Optional.of(from == 0 ? "" : Model.key(from));
        int expected = nextOpen(from, until);
        while (next.filter(key -> isBefore(key, end)).isPresent()) {
            Page<Wallet> page = pageAt.apply(next.get());
            for (Page.Entry<Wallet> entry : page.entries()) {
                if (isBefore(entry.key(), end)) {
                    if (expected == until || entry.key().compareTo(Model.key(expected)) < 0) {
                        throw new IllegalStateException("The model has no wallet " + entry.key() + ".");
                    }
                    requireEqual(expected, entry);
                    matched.increment();
                    expected = nextOpen(expected + 1, until);
                }
            }
            next = page.next();
        }
        if (expected < until) {
            throw missing(expected);
        }
    }

    private void requireEqual(int number, Page.Entry<Wallet> entry) {
        if (!entry.key().equals(Model.key(number))) {
            throw missing(number);
        }
        Wallet expected = new Wallet(Model.owner(number), Model.address(number), model.balance(number), 0);
        if (!entry.entity().equals(expected)) {
            throw new IllegalStateException("The wallet " + entry.key() + " differs from the model: it is "
                    + entry.entity() + " instead of " + expected + ".");
        }
    }

    private static IllegalStateException missing(int number) {
        return new IllegalStateException("The wallet " + Model.key(number) + " is missing.");
    }

    private int nextOpen(int from, int until) {
        int number = from;
        while (number < until && !model.isOpen(number)) {
            number++;
        }
        return number;
    }

    private static boolean isBefore(String key, Optional<String> end) {
        return end.isEmpty() || key.compareTo(end.get()) < 0;
    }
}
