package io.murmuration.codec.cbor;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JDK's comparators that the tagged encoding preserves. A comparator's code is its position, and is stored. */
final class StockComparators {

    /** The code of a comparator that is not one of these. */
    static final int UNKNOWN = -1;

    /** The code of natural order without a comparator. */
    static final int NONE = 0;

    private static final int NATURAL = 1;
    private static final int REVERSE = 2;
    private static final List<Comparator<?>> ALL = all();
    private static final Class<?> NULLS_WRAPPER = ALL.get(ALL.size() - 1).getClass();
    private static final List<byte[]> SERIALIZED =
            ALL.stream().map(StockComparators::serialized).toList();

    private StockComparators() {}

    static int codeOf(@Nullable Comparator<?> comparator) {
        if (comparator == null) {
            return NONE;
        }
        // What nullsFirst and nullsLast return has no equals and no accessors, but is serializable.
        byte[] serialized = comparator.getClass() == NULLS_WRAPPER ? serialized(comparator) : null;
        for (int i = 0; i < ALL.size(); i++) {
            if (ALL.get(i).equals(comparator) || Arrays.equals(serialized, SERIALIZED.get(i))) {
                return i + 1;
            }
        }
        return UNKNOWN;
    }

    /** The comparator of a code. {@link #NONE} gives null. */
    @SuppressWarnings("unchecked") // the container was written with this comparator, which thus accepts its elements
    static @Nullable Comparator<Object> of(int code) {
        if (code > ALL.size()) {
            throw new IllegalArgumentException("The comparator code " + code + " is unknown. Upgrade this node.");
        }
        return code == NONE ? null : (Comparator<Object>) ALL.get(code - 1);
    }

    static boolean isNatural(@Nullable Comparator<?> comparator) {
        return comparator == null || codeOf(comparator) == NATURAL;
    }

    static boolean isReverse(@Nullable Comparator<?> comparator) {
        return codeOf(comparator) == REVERSE;
    }

    private static List<Comparator<?>> all() {
        List<Comparator<String>> plain = List.of(
                Comparator.naturalOrder(),
                Comparator.reverseOrder(),
                String.CASE_INSENSITIVE_ORDER,
                String.CASE_INSENSITIVE_ORDER.reversed());
        List<Comparator<?>> all = new ArrayList<>(plain);
        plain.forEach(each -> all.add(Comparator.nullsFirst(each)));
        plain.forEach(each -> all.add(Comparator.nullsLast(each)));
        return List.copyOf(all);
    }

    /** Only compared, never deserialized. Empty if the comparator wraps one that is not serializable. */
    private static byte[] serialized(Comparator<?> comparator) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(comparator);
        } catch (IOException notSerializable) {
            return new byte[0];
        }
        return bytes.toByteArray();
    }
}
