package io.murmuration.examples.bank.ledger;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Punycode (RFC 3492), which writes short Unicode text in ASCII. {@link java.net.IDN} does not serve, because it folds
 * case and knows only Unicode 3.2.
 */
final class Punycode {
    private static final String DIGITS = "abcdefghijklmnopqrstuvwxyz0123456789";
    private static final int BASE = 36;
    private static final int T_MAX = 26;
    private static final int INITIAL_BIAS = 72;
    private static final int FIRST_NON_ASCII = 128;

    private Punycode() {}

    static String encode(String text) {
        int[] points = text.codePoints().toArray();
        StringBuilder out = new StringBuilder();
        text.codePoints().filter(c -> c < FIRST_NON_ASCII).forEach(out::appendCodePoint);
        int basic = out.length();
        out.append(basic > 0 ? "-" : "");
        int handled = basic;
        int next = FIRST_NON_ASCII;
        int bias = INITIAL_BIAS;
        long delta = 0;
        for (int point : text.codePoints()
                .filter(c -> c >= FIRST_NON_ASCII)
                .distinct()
                .sorted()
                .toArray()) {
            delta += (point - next) * (handled + 1L);
            for (int c : points) {
                if (c < point) {
                    delta++;
                } else if (c == point) {
                    appendNumber(out, delta, bias);
                    bias = adapt(delta, handled + 1, handled == basic);
                    handled++;
                    delta = 0;
                }
            }
            delta++;
            next = point + 1;
        }
        return out.toString();
    }

    private static void appendNumber(StringBuilder out, long number, int bias) {
        long rest = number;
        for (int k = BASE; rest >= threshold(k, bias); k += BASE) {
            int t = threshold(k, bias);
            out.append(DIGITS.charAt((int) (t + (rest - t) % (BASE - t))));
            rest = (rest - t) / (BASE - t);
        }
        out.append(DIGITS.charAt((int) rest));
    }

    /** Returns null if the text is malformed. */
    static @Nullable String decode(String ascii) {
        int position = ascii.lastIndexOf('-') + 1;
        List<Integer> points = new ArrayList<>();
        ascii.chars().limit(Math.max(0, position - 1)).forEach(points::add);
        long point = FIRST_NON_ASCII;
        long index = 0;
        int bias = INITIAL_BIAS;
        while (position < ascii.length()) {
            long before = index;
            long weight = 1;
            for (int k = BASE; ; k += BASE) {
                int digit = position < ascii.length() ? DIGITS.indexOf(ascii.charAt(position++)) : -1;
                if (digit < 0 || index > Integer.MAX_VALUE) {
                    return null;
                }
                index += digit * weight;
                if (digit < threshold(k, bias)) {
                    break;
                }
                weight *= BASE - threshold(k, bias);
            }
            int length = points.size() + 1;
            bias = adapt(index - before, length, before == 0);
            point += index / length;
            index %= length;
            if (point > Character.MAX_CODE_POINT) {
                return null;
            }
            points.add((int) index, (int) point);
            index++;
        }
        StringBuilder text = new StringBuilder();
        points.forEach(text::appendCodePoint);
        return text.toString();
    }

    private static int threshold(int k, int bias) {
        return Math.max(1, Math.min(T_MAX, k - bias));
    }

    /** Section 6.1, with its constants damp = 700 and skew = 38. */
    private static int adapt(long delta, int length, boolean first) {
        long scaled = delta / (first ? 700 : 2);
        scaled += scaled / length;
        int k = 0;
        while (scaled > (BASE - 1) * T_MAX / 2) {
            scaled /= BASE - 1;
            k += BASE;
        }
        return (int) (k + BASE * scaled / (scaled + 38));
    }
}
