package io.murmuration.examples.bank.payments;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The zero-based positions of a payment's four fields in a row.
 *
 * @param id the position of the id
 * @param from the position of the paying account
 * @param to the position of the receiving account
 * @param amount the position of the amount
 */
record Columns(int id, int from, int to, int amount) {
    static final List<String> NAMES = List.of("id", "from", "to", "amount");

    /** The order of a file without a header. */
    static final Columns DEFAULT = new Columns(0, 1, 2, 3);

    private static final Pattern NUMBER = Pattern.compile("[^\\p{L}0-9]*[0-9][^\\p{L}]*([eE]\\+[0-9]+)?");
    private static final Pattern DATE_OR_TIME = Pattern.compile("[0-9]+([-/:]|\\.[0-9]{1,2}\\.)[0-9].*");

    /** Returns the columns of a header, or null unless the row contains each of the four names exactly once. */
    static @Nullable Columns ofHeader(CsvRow row) {
        List<String> names = names(row);
        boolean complete =
                NAMES.stream().allMatch(name -> names.contains(name) && names.indexOf(name) == names.lastIndexOf(name));
        return complete && row.error() == null
                ? new Columns(names.indexOf("id"), names.indexOf("from"), names.indexOf("to"), names.indexOf("amount"))
                : null;
    }

    /** Returns a row's fields as column names, in lower case. */
    static List<String> names(CsvRow row) {
        return row.fields().stream()
                .map(field -> field.toLowerCase(Locale.ROOT))
                .toList();
    }

    /** Whether a field is a number in any notation, such as {@code 12}, {@code -1,200.00} or {@code $5}. */
    static boolean isNumber(String field) {
        return NUMBER.matcher(field).matches() && !DATE_OR_TIME.matcher(field).matches();
    }

    /** Whether the four columns precede every extra column. */
    boolean comeFirst() {
        return Math.max(Math.max(id, from), Math.max(to, amount)) < NAMES.size();
    }

    Row.Parsed parse(CsvRow row) {
        return Row.of(row.line(), row.field(id), row.field(from), row.field(to), row.field(amount));
    }

    /** Whether a row is a payment, or would be one if its amount were written in whole cents. */
    boolean resemblesPayment(CsvRow row) {
        return isNumber(row.field(amount))
                && Row.of(row.line(), row.field(id), row.field(from), row.field(to), "1") instanceof Row.Good;
    }
}
