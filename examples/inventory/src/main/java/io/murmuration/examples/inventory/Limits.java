package io.murmuration.examples.inventory;

import java.time.Duration;

/** What callers may ask for. The commands' constructors do not check this, because they also run on the old log. */
final class Limits {
    static final int QUANTITY_MAX = 1_000_000;
    static final int HOLD_SECONDS_MAX = 86_400;

    private Limits() {}

    static String item(String name) {
        if (!name.matches("[A-Za-z0-9_-]{1,64}")) {
            throw new IllegalArgumentException(
                    "The item \"" + name + "\" is invalid; use 1 to 64 letters, digits, hyphens and underscores.");
        }
        return name;
    }

    static void check(String item, int quantity) {
        item(item);
        if (quantity < 1 || quantity > QUANTITY_MAX) {
            throw new IllegalArgumentException(
                    "The quantity is " + quantity + "; it must be 1 to " + QUANTITY_MAX + ".");
        }
    }

    static void check(String item, int quantity, Duration hold) {
        check(item, quantity);
        if (hold.toSeconds() < 1 || hold.toSeconds() > HOLD_SECONDS_MAX) {
            throw new IllegalArgumentException("The hold is " + hold + "; it must be PT1S to PT24H.");
        }
    }
}
