package io.murmuration.examples.bank.payments;

import io.murmuration.examples.bank.ledger.Names;
import java.math.BigDecimal;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One payment of a file: without {@code from} a deposit, without {@code to} a withdrawal, with both a transfer.
 *
 * @param line its line in the file, the first being 1
 * @param id its {@code Idempotency-Key}
 * @param from the account that pays, or null
 * @param to the account that is paid, or null
 * @param amount in cents; positive
 */
public record Row(
        long line,
        String id,
        @Nullable String from,
        @Nullable String to,
        long amount) {
    /** The first line of a file, which may be left out. */
    public static final String HEADER = "id,from,to,amount";

    private static final Pattern AMOUNT = Pattern.compile("[0-9]{1,19}");

    /** With more decimal places, the point could separate thousands, or euros from cents. */
    private static final Pattern FLOATING = Pattern.compile("[0-9]{1,18}\\.0|[0-9]\\.[0-9]{1,30}[eE]\\+?[0-9]{1,2}");

    /** The result of parsing a line. */
    public sealed interface Parsed permits Good, Bad {}

    /**
     * A line that is a payment.
     *
     * @param row the payment
     */
    public record Good(Row row) implements Parsed {}

    /**
     * A line that is not a valid payment.
     *
     * @param line its number
     * @param why what is wrong with it
     */
    public record Bad(long line, String why) implements Parsed {}

    /**
     * Reads a line of the form {@code id,from,to,amount}, without quoting or padding. {@link PaymentFile} reads CSV.
     *
     * @param line its number
     * @param text the line without its end
     * @return the payment, or what is wrong
     */
    public static Parsed parse(long line, String text) {
        String[] fields = text.split(",", -1);
        if (fields.length != 4) {
            return new Bad(line, "expected 4 fields (" + HEADER + "), found " + fields.length);
        }
        return of(line, fields[0], fields[1], fields[2], fields[3]);
    }

    /** Validates and normalizes the four fields of a payment; an empty account is an absent one. */
    static Parsed of(long line, String id, String from, String to, String cents) {
        if (!Names.PAYMENT.isValid(id)) {
            return new Bad(line, "the id must have " + Names.PAYMENT.rule() + hint(id, ""));
        }
        if (from.isEmpty() && to.isEmpty()) {
            return new Bad(line, "neither from nor to names an account");
        }
        String rule = "; use " + Names.ACCOUNT.rule();
        if (!from.isEmpty() && !Names.ACCOUNT.isValid(from)) {
            return new Bad(line, "from is not an account id: " + shown(from) + hint(from, rule));
        }
        if (!to.isEmpty() && !Names.ACCOUNT.isValid(to)) {
            return new Bad(line, "to is not an account id: " + shown(to) + hint(to, rule));
        }
        String payer = from.isEmpty() ? null : Names.ACCOUNT.shown(from);
        String payee = to.isEmpty() ? null : Names.ACCOUNT.shown(to);
        if (Objects.equals(payer, payee)) {
            return new Bad(line, "from and to are the same account");
        }
        long amount = amount(cents);
        return amount > 0
                ? new Good(new Row(line, Names.PAYMENT.shown(id), payer, payee, amount))
                : new Bad(line, "the amount must be a positive whole number of cents, in digits only: " + shown(cents));
    }

    private static String hint(String invalid, String otherwise) {
        return invalid.contains(LineReader.UNDECODABLE)
                ? "; the encoding is unknown, so save the file as UTF-8"
                : otherwise;
    }

    /** Returns the amount, or 0 if it is invalid. */
    private static long amount(String text) {
        if (FLOATING.matcher(text).matches()) {
            // A digit that is not written, or that a double cannot hold, may have been rounded away.
            BigDecimal number = new BigDecimal(text);
            boolean exact = number.scale() >= 0
                    && number.stripTrailingZeros().scale() <= 0
                    && number.toBigInteger().bitLength() <= 53;
            return exact ? number.longValueExact() : 0;
        }
        if (!AMOUNT.matcher(text).matches()) {
            return 0;
        }
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException tooLarge) {
            return 0;
        }
    }

    /** Quotes a value for a one-line message: shortened, and with control characters other than tab replaced. */
    static String shown(String text) {
        String start = text.length() <= 40 ? text : text.substring(0, 40) + "...";
        return "\"" + start.replaceAll("[\\p{Cc}&&[^\\t]]", "?") + "\"";
    }

    /**
     * The row as a line of a file.
     *
     * @return four fields
     */
    public String csv() {
        return id + "," + (from == null ? "" : from) + "," + (to == null ? "" : to) + "," + amount;
    }
}
