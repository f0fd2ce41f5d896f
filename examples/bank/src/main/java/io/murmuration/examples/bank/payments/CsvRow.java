package io.murmuration.examples.bank.payments;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One CSV record, which spans several lines if a quoted field contains line breaks.
 *
 * @param line the line on which it starts
 * @param text its lines, joined by LF
 * @param fields its values, unquoted and trimmed; only an approximation if there is an error
 * @param error why it is not valid CSV, or null
 */
record CsvRow(
        long line,
        String text,
        List<String> fields,
        @Nullable String error) {
    /** Returns the field at an index, or the empty string beyond the last one. */
    String field(int index) {
        return index < fields.size() ? fields.get(index) : "";
    }

    boolean isEmptyFrom(int index) {
        return fields.stream().skip(index).allMatch(String::isEmpty);
    }
}
