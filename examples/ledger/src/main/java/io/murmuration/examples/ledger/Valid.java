package io.murmuration.examples.ledger;

import io.murmuration.examples.ledger.Tenant.Leg;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** Checks the commands that callers create, in Java or over HTTP, where a violation gets 400. */
final class Valid {
    static final long AMOUNT_MAX = 1_000_000_000_000L;

    /** Excludes the separator of keys, and the underscore of the reserved accounts. */
    static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,40}");

    private Valid() {}

    static void names(String... names) {
        for (String name : names) {
            require(NAME.matcher(name).matches(), "A name must have 1 to 40 lowercase letters, digits and hyphens.");
        }
    }

    static void amount(long amount, long min) {
        if (amount < min || amount > AMOUNT_MAX) {
            throw new IllegalArgumentException(amount + " is not an amount from " + min + " to " + AMOUNT_MAX + ".");
        }
    }

    static void ttl(Duration ttl) {
        require(ttl.toSeconds() >= 1 && ttl.toDays() < 30, "The ttl must be from 1 s to below 30 days.");
    }

    static void transfer(List<Leg> legs, String memo) {
        require(legs.size() >= 2 && legs.size() <= 20, "A transfer must have 2 to 20 legs.");
        for (Leg leg : legs) {
            names(leg.account());
            amount(leg.amount(), -AMOUNT_MAX);
        }
        require(legs.stream().mapToLong(Leg::amount).sum() == 0, "The amounts of the legs must add up to 0.");
        require(memo.length() <= 140, "A memo may have 140 characters.");
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
