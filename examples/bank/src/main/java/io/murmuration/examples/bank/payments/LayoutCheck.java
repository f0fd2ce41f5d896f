package io.murmuration.examples.bank.payments;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a whole file against its layout before the first payment is sent. A row that may be a header for the payments
 * below it, but is not the layout's, refuses the file: skipping it as a bad row could reverse those payments.
 */
final class LayoutCheck {
    private static final int SUSPECTS_MAX = 1000;
    private static final Pattern NON_LETTERS = Pattern.compile("[^a-z]+");

    private final Path path;
    private final Layout layout;
    private final Columns columns;
    private final Set<String> accounts = new HashSet<>();

    /** Rows that may be headers, in file order. */
    private final List<CsvRow> suspects = new ArrayList<>();

    private @Nullable CsvRow firstPayment;
    private long lastPaymentLine;
    private int fewestFields = Integer.MAX_VALUE;

    private LayoutCheck(Path path, Layout layout) {
        this.path = path;
        this.layout = layout;
        this.columns = layout.columns();
    }

    /** Returns the parser for the file's rows, or throws {@link PaymentFileException} if the layout is ambiguous. */
    static RowParser check(Path path, Layout layout) throws IOException {
        LayoutCheck check = new LayoutCheck(path, layout);
        try (CsvReader rows = layout.open(path)) {
            for (CsvRow row = rows.next(); row != null; row = rows.next()) {
                if (row.line() < layout.preambleEnd()) {
                    check.checkTitle(row);
                } else if (row.line() > layout.preambleEnd()) {
                    check.checkRow(row);
                }
            }
        }
        check.checkSuspects();
        return new RowParser(layout, check.fewestFields);
    }

    private void checkTitle(CsvRow row) throws PaymentFileException {
        if (columns.resemblesPayment(row)
                || Columns.DEFAULT.resemblesPayment(row)
                || Row.parse(row.line(), row.text()) instanceof Row.Good) {
            throw new PaymentFileException(
                    path,
                    describe(row) + " looks like a payment but is above the header on line " + layout.preambleEnd()
                            + ". Move it below the header, or delete it if it is a title.");
        }
    }

    private void checkRow(CsvRow row) throws PaymentFileException {
        if (columns.resemblesPayment(row)) {
            if (firstPayment == null) {
                firstPayment = row;
            }
            lastPaymentLine = row.line();
            fewestFields = Math.min(fewestFields, row.fields().size());
            accounts.add(row.field(columns.from()));
            accounts.add(row.field(columns.to()));
        } else if (layout.repeatsHeader(row)) {
            return;
        } else if (Columns.ofHeader(row) != null) {
            throw new PaymentFileException(
                    path,
                    describe(row) + " is a header that does not match the rows above it."
                            + " Use one header for the whole file, or split the file at this line.");
        } else if (mayBeHeader(row)) {
            suspects.add(row);
            if (suspects.size() > SUSPECTS_MAX) {
                throw unusableHeader(suspects.get(0));
            }
        }
    }

    private boolean mayBeHeader(CsvRow row) {
        long names = knownNames(row);
        if (names >= 2 || hasGeneratedNames(row)) {
            return true;
        }
        String amount = row.field(columns.amount());
        if (Columns.isNumber(amount) || (hasNumberedId(row) && amount.matches("[0-9].*"))) {
            return false;
        }
        // Catches "payment_id,to_account,from_account" and a header with a separator of its own.
        List<String> words = List.of(NON_LETTERS.split(row.text().toLowerCase(Locale.ROOT), -1));
        boolean twoParties =
                !row.field(columns.from()).isEmpty() && !row.field(columns.to()).isEmpty();
        if (Columns.NAMES.stream().filter(words::contains).count() >= 3 || (twoParties && isAtTop(row))) {
            return true;
        }
        boolean hasNumber = Stream.of(columns.id(), columns.from(), columns.to())
                .anyMatch(index -> Columns.isNumber(row.field(index)));
        if (hasNumber || (hasNumberedId(row) && names == 0)) {
            return false;
        }
        return names == 1 || (twoParties && !amount.isEmpty());
    }

    /** Whether a row precedes all payments of a file without a known header, which is where a header would be. */
    private boolean isAtTop(CsvRow row) {
        return layout.header() == null && (firstPayment == null || row.line() < firstPayment.line());
    }

    private boolean hasNumberedId(CsvRow row) {
        return row.fields().size() > 1 && row.field(columns.id()).chars().anyMatch(Character::isDigit);
    }

    private void checkSuspects() throws PaymentFileException {
        accounts.remove("");
        for (CsvRow row : suspects) {
            boolean footer = lastPaymentLine > 0 && row.line() > lastPaymentLine;
            if (!footer && !isBadPayment(row)) {
                throw unusableHeader(row);
            }
        }
    }

    /**
     * "rent,alice,bob,ten" is a bad payment if other rows use one of its accounts. An account may also be named like a
     * column, as "customer" is, so a row at the top needs a numbered id as well, or one of the same series as the next.
     */
    private boolean isBadPayment(CsvRow row) {
        if (knownNames(row) > 0) {
            return false;
        }
        boolean knownAccount =
                accounts.contains(row.field(columns.from())) || accounts.contains(row.field(columns.to()));
        if (!isAtTop(row)) {
            return knownAccount;
        }
        boolean sameSeries = firstPayment != null
                && withoutDigits(row.field(columns.id())).equals(withoutDigits(firstPayment.field(columns.id())));
        return hasNumberedId(row) && (knownAccount || sameSeries);
    }

    private static String withoutDigits(String text) {
        return text.replaceAll("[0-9]", "");
    }

    /** Spreadsheets and databases invent headers such as {@code Column1,Column2,Column3,Column4}. */
    private static boolean hasGeneratedNames(CsvRow row) {
        List<String> stems = Columns.names(row).stream()
                .limit(Columns.NAMES.size())
                .map(LayoutCheck::withoutDigits)
                .toList();
        return Collections.frequency(stems, stems.isEmpty() ? "" : stems.get(0)) == Columns.NAMES.size()
                && stems.get(0).chars().anyMatch(Character::isLetter);
    }

    private static long knownNames(CsvRow row) {
        return Columns.names(row).stream().filter(Columns.NAMES::contains).count();
    }

    private PaymentFileException unusableHeader(CsvRow row) {
        List<String> names = Columns.names(row);
        List<String> faults = new ArrayList<>();
        List<String> missing =
                Columns.NAMES.stream().filter(name -> !names.contains(name)).toList();
        if (!missing.isEmpty()) {
            faults.add("it has no column named " + String.join(" or ", missing));
        }
        Columns.NAMES.stream()
                .filter(name -> Collections.frequency(names, name) > 1)
                .forEach(name -> faults.add("it has more than one column named " + name));
        if (row.error() != null) {
            faults.add(row.error());
        }
        return new PaymentFileException(
                path,
                describe(row) + " looks like a header, but " + String.join(", and ", faults)
                        + ". Name the columns id, from, to and amount, once each and in any order, with the same"
                        + " separator as the rows. If the line is not a header, correct or delete it.");
    }

    private static String describe(CsvRow row) {
        return "line " + row.line() + " (" + Row.shown(row.text()) + ")";
    }
}
