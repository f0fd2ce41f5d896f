package io.murmuration.examples.wallets;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One wallet, with amounts in cents. The balance excludes what is held. Any wallet can receive money, so a payment is
 * never lost, but only one that is open can spend it.
 */
// sample types begins
public record Wallet(String owner, String address, long balance, long held) {
    static final Wallet NONE = new Wallet("", "", 0, 0);

    public record Insufficient(long balance) {}

    public sealed interface Change {
        String wallet();
    }

    public record Open(String wallet, String owner, String address, long deposit) implements Change, Command<Void> {}

    public record TopUp(String wallet, long amount) implements Change, Command<Long> {}

    public record Pay(String wallet, String to, long amount) implements Change, Command<Long>, Rejects<Insufficient> {}

    public record Hold(String wallet, long amount, Duration ttl)
            implements Change, Command<Long>, Rejects<Insufficient> {}

    public record Capture(String wallet) implements Change, Command<Long> {}

    public record Expire(String wallet) implements Change, Command<Void> {} // sent by a timer

    public record Close(String wallet) implements Change, Command<Long> {}

    public sealed interface Question {}

    public record Balance(String wallet) implements Question, Query<Long> {}

    public record Wallets(String prefix, Optional<String> next) implements Question, Query<Page<Wallet>> {}
    // sample types ends

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");
    private static final int TEXT_MAX = 200;
    private static final long AMOUNT_MAX = 1_000_000_000;
    private static final String BAD_NAME = "A wallet's name must have 1 to 64 letters, digits, hyphens or underscores.";
    private static final String BAD_AMOUNT = "An amount must be from 1 to " + AMOUNT_MAX + " cents.";
    private static final String NOT_OPEN = "This wallet is not open. Open it first.";

    // sample machine begins
    public static StateMachine<Entities<Wallet>> machine() {
        return Entities.startingFrom(NONE, Change.class, Change::wallet)
                .on(Open.class, Wallet::open)
                .on(TopUp.class, Wallet::topUp)
                .on(Pay.class, Wallet::pay)
                .on(Hold.class, Wallet::hold)
                .on(Capture.class, Wallet::capture)
                .on(Expire.class, Wallet::expire)
                .on(Close.class, Wallet::close)
                .answering(Balance.class, Balance::wallet, (wallet, query) -> wallet.balance())
                .paging(Wallets.class, Wallet::range, (page, query) -> page)
                .emitting(TopUp.class)
                .retainingKeys(Duration.ofHours(1))
                .rejectingOnException()
                .build(Question.class);
    }
    // sample machine ends

    // sample paging begins
    private static KeyRange range(Wallets query) {
        return KeyRange.withPrefix(query.prefix()).limitedTo(250).continuingAt(query.next());
    }
    // sample paging ends

    private Applied<Wallet, Void> open(Open open, Meta meta) {
        if (!NAME.matcher(open.wallet()).matches()) {
            return Applied.rejected(this, BAD_NAME);
        } else if (!isText(open.owner()) || !isText(open.address())) {
            return Applied.rejected(this, "The owner and the address must have 1 to " + TEXT_MAX + " characters.");
        } else if (open.deposit() != 0 && !isAmount(open.deposit())) {
            return Applied.rejected(this, BAD_AMOUNT);
        } else if (isOpen()) {
            return Applied.rejected(this, "This wallet is open already. Choose another name.");
        }
        return Applied.of(new Wallet(open.owner(), open.address(), Math.addExact(balance, open.deposit()), 0));
    }

    private Applied<Wallet, Long> topUp(TopUp topUp, Meta meta) {
        if (!NAME.matcher(topUp.wallet()).matches()) {
            return Applied.rejected(this, BAD_NAME);
        } else if (!isAmount(topUp.amount())) {
            return Applied.rejected(this, BAD_AMOUNT);
        }
        Wallet richer = with(Math.addExact(balance, topUp.amount()), held);
        return Applied.of(richer, richer.balance);
    }

    // sample send begins
    private Applied<Wallet, Long> pay(Pay pay, Meta meta) {
        if (!NAME.matcher(pay.to()).matches()) { // check here whatever could make the receiver reject it
            return Applied.rejected(this, BAD_NAME);
        }
        return refusalToSpend(pay.amount()).orElseGet(() -> {
            long left = balance - pay.amount();
            return Applied.of(with(left, held), left).emit(pay.to(), new TopUp(pay.to(), pay.amount()));
        });
    }
    // sample send ends

    // sample timer begins
    private Applied<Wallet, Long> hold(Hold hold, Meta meta) {
        if (held > 0) {
            return Applied.rejected(this, "This wallet has a hold already. Capture it, or let it expire.");
        } else if (hold.ttl().toSeconds() < 1 || hold.ttl().toDays() >= 7) {
            return Applied.rejected(this, "The ttl is " + hold.ttl() + "; it must be from 1 s to below a week.");
        }
        return refusalToSpend(hold.amount()).orElseGet(() -> {
            long left = balance - hold.amount();
            return Applied.of(with(left, hold.amount()), left)
                    .schedule("hold", hold.ttl(), new Expire(hold.wallet())); // each wallet has its own timer keys
        });
    }

    private Applied<Wallet, Void> expire(Expire expire, Meta meta) {
        return Applied.of(with(balance + held, 0));
    }
    // sample timer ends

    /** Spends the held amount, which is the reply. */
    private Applied<Wallet, Long> capture(Capture capture, Meta meta) {
        return held > 0
                ? Applied.of(with(balance, 0), held).cancel("hold")
                : Applied.rejected(this, "This wallet has no hold. It may have expired.");
    }

    /** Replies with the amount to pay out. */
    // sample delete begins
    private Applied<Wallet, Long> close(Close close, Meta meta) {
        return isOpen() ? Applied.of(this, balance + held).cancel("hold").delete() : Applied.rejected(this, NOT_OPEN);
    }
    // sample delete ends

    private Optional<Applied<Wallet, Long>> refusalToSpend(long amount) {
        if (!isAmount(amount)) {
            return Optional.of(Applied.rejected(this, BAD_AMOUNT));
        } else if (!isOpen()) {
            return Optional.of(Applied.rejected(this, NOT_OPEN));
        } else if (amount > balance) {
            return Optional.of(Applied.rejectedWith(this, new Insufficient(balance)));
        }
        return Optional.empty();
    }

    private Wallet with(long newBalance, long newHeld) {
        return new Wallet(owner, address, newBalance, newHeld);
    }

    private boolean isOpen() {
        return !owner.isEmpty();
    }

    private static boolean isAmount(long amount) {
        return amount >= 1 && amount <= AMOUNT_MAX;
    }

    private static boolean isText(String text) {
        return !text.isEmpty() && text.length() <= TEXT_MAX;
    }
}
