package io.murmuration.examples.bank.payments;

import java.io.IOException;
import java.util.BitSet;

/**
 * Translates the untagged entries of a progress file. Their writer counted lines by LF alone and read every line with
 * {@link Row#parse}, whatever the header said, so an entry may denote another line number or another payment than the
 * reader's.
 *
 * @param decided the lines of payments that must not be sent again
 * @param misread the lines for which a payment other than the row's was sent
 */
record LegacyProgress(BitSet decided, BitSet misread) {
    static LegacyProgress translate(BitSet entries, PaymentFile file) throws IOException {
        LegacyProgress result = new LegacyProgress(new BitSet(), new BitSet());
        if (entries.isEmpty()) {
            return result;
        }
        try (LineReader lines = LineReader.open(file.path());
                PaymentFile.Reader rows = file.read()) {
            Row.Parsed current = rows.next();
            for (LineReader.Line line = lines.next();
                    line != null && line.lfNumber() < entries.length();
                    line = lines.next()) {
                if (!entries.get((int) line.lfNumber())) {
                    continue;
                }
                while (current != null && lineOf(current) < line.number()) {
                    current = rows.next();
                }
                int number = Math.toIntExact(line.number());
                result.decided.set(number, current instanceof Row.Good && lineOf(current) == number);
                result.misread.set(
                        number, Row.parse(number, line.text()) instanceof Row.Good sent && !sent.equals(current));
            }
        }
        return result;
    }

    private static long lineOf(Row.Parsed parsed) {
        return parsed instanceof Row.Good good ? good.row().line() : ((Row.Bad) parsed).line();
    }
}
