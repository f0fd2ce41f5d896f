package io.murmuration.examples.bank.payments;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Turns a CSV row into a payment, unless a stray separator or quote may have shifted its fields. */
final class RowParser {
    /** What follows the comma in {@code 1,200}, {@code 1,200.00} or {@code 12,50 EUR}. */
    private static final Pattern AMOUNT_TAIL = Pattern.compile("[0-9]{1,3}(\\.[0-9]+)?[^0-9]{0,4}");

    private final Layout layout;
    private final Columns columns;
    private final List<String> names;
    private final int fewestFields;
    private final int requiredFields;

    /** {@code fewestFields} is the length of the file's shortest payment row. */
    RowParser(Layout layout, int fewestFields) {
        CsvRow header = layout.header();
        this.layout = layout;
        this.columns = layout.columns();
        this.names = header == null ? Columns.NAMES : header.fields();
        this.fewestFields = fewestFields;
        int named = names.size();
        while (names.get(named - 1).isEmpty()) {
            named--;
        }
        // A short row may omit extra columns only if none of them precedes a field of the payment.
        this.requiredFields = columns.comeFirst() ? Columns.NAMES.size() : named;
    }

    /**
     * Returns the result for a row, followed by one for each payment that its quotes enclose. Two stray quotes form a
     * valid multi-line field, which would otherwise hide the rows between them or merge two rows into one.
     *
     * @param lines the lines of a multi-line row, each split without regard to quotes
     */
    List<Row.Parsed> parse(CsvRow row, List<CsvRow> lines) {
        boolean firstLineComplete = !lines.isEmpty() && columns.resemblesPayment(lines.get(0));
        boolean merged = firstLineComplete && !columns.parse(lines.get(0)).equals(columns.parse(row));
        List<Row.Parsed> results = new ArrayList<>();
        results.add(
                merged
                        ? new Row.Bad(
                                row.line(), "a quote joins this payment to the lines below; close it on this line")
                        : parse(row));
        // Unless the first line has them all, the last line holds fields of the row itself.
        int end = firstLineComplete ? lines.size() : lines.size() - 1;
        for (int i = 1; i < end; i++) {
            if (columns.resemblesPayment(lines.get(i))) {
                results.add(new Row.Bad(
                        lines.get(i).line(),
                        "this looks like a payment but is inside a quoted field of the row on line " + row.line()
                                + "; if it is one, close the quote before it"));
            }
        }
        return results;
    }

    private Row.Parsed parse(CsvRow row) {
        if (row.error() != null) {
            return new Row.Bad(row.line(), row.error());
        }
        if (amountMayBeSplit(row)) {
            String amount = row.field(columns.amount()) + "," + row.field(columns.amount() + 1);
            return new Row.Bad(
                    row.line(),
                    Row.shown(amount) + " may be one amount or two fields; write whole cents without separators,"
                            + " and give every row one field per column of the header");
        }
        int count = row.fields().size();
        boolean shifted = !columns.comeFirst() && count > names.size() && count > fewestFields;
        if (count < requiredFields || shifted || !row.isEmptyFrom(names.size())) {
            String expected = String.join(String.valueOf(layout.separator()), names);
            return new Row.Bad(row.line(), "expected " + names.size() + " fields (" + expected + "), found " + count);
        }
        return columns.parse(row);
    }

    /** The digits after the amount are a column of their own only if it is named and the row has no spare field. */
    private boolean amountMayBeSplit(CsvRow row) {
        int next = columns.amount() + 1;
        if (layout.separator() != ','
                || !Columns.isNumber(row.field(columns.amount()))
                || !AMOUNT_TAIL.matcher(row.field(next)).matches()) {
            return false;
        }
        boolean named = next < names.size() && !names.get(next).isEmpty();
        return !named || row.fields().size() > Math.min(fewestFields, names.size());
    }
}
