package io.murmuration.architecture;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import scala.reflect.ScalaLongSignature;
import scala.reflect.ScalaSignature;

/**
 * Tells which of Pekko's classes and methods are {@code private[...]} or {@code @InternalApi}. Both are public in the
 * bytecode, so this class reads the symbol table that scalac stores in each top-level class (its {@code PickleFormat}).
 */
final class PekkoSymbols {
    private static final int CLASS = 6;
    private static final int METHOD = 8;
    private static final int EXTERNAL = 9;
    private static final int EXTERNAL_OBJECT = 10;
    private static final int TYPE = 16;
    private static final int ANNOTATION = 40;
    private static final long PRIVATE_FLAG = 1 << 2;
    private static final long OBJECT_FLAG = 1 << 10;

    /** Whether each symbol is internal, as {@code Outer$Inner#method}, by top-level class. */
    private static final Map<Class<?>, Map<String, Boolean>> TABLES = new HashMap<>();

    private PekkoSymbols() {}

    static boolean isInternal(Class<?> type) {
        if (!isPekko(type)) {
            return false;
        }
        Class<?> outer = type.getEnclosingClass();
        return type.getName().matches(".*\\.(impl|internal)\\..*")
                || lookUp(type, "").orElse(false)
                || (outer != null && !table(outer).containsKey(name(outer)) && isInternal(outer));
    }

    /** Whether all overloads are internal in the nearest of Pekko's classes that declares the method. */
    static boolean isInternal(Class<?> type, String method) {
        return declared(type, method).orElse(false);
    }

    private static Optional<Boolean> declared(Class<?> type, String method) {
        Optional<Boolean> own = isPekko(type) ? lookUp(type, "#" + method) : Optional.empty();
        return own.or(() -> Stream.concat(Stream.of(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .filter(Objects::nonNull)
                .flatMap(parent -> declared(parent, method).stream())
                .findFirst());
    }

    /** A class also has static forwarders to the methods of its companion object. */
    private static Optional<Boolean> lookUp(Class<?> type, String suffix) {
        Map<String, Boolean> table = table(type);
        return Optional.ofNullable(table.getOrDefault(name(type) + suffix, table.get(name(type) + "$" + suffix)));
    }

    private static boolean isPekko(Class<?> type) {
        return type.getName().startsWith("org.apache.pekko.");
    }

    private static String name(Class<?> type) {
        return type.getName().substring(type.getPackageName().length() + 1);
    }

    private static Map<String, Boolean> table(Class<?> type) {
        return TABLES.computeIfAbsent(load(type.getName().split("\\$", -1)[0]), top -> symbols(entries(top)));
    }

    static Class<?> load(String name) {
        try {
            return Class.forName(name, false, PekkoSymbols.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new AssertionError(e);
        }
    }

    /** A symbol's numbers are its name, its owner, its flags, and the scope of its visibility if it has one. */
    private record Entry(int tag, ByteBuffer data) {
        long number(int position) {
            ByteBuffer rest = data.duplicate();
            for (int skipped = 0; skipped < position; skipped++) {
                var _ = readNumber(rest);
            }
            return readNumber(rest);
        }

        Entry follow(int position, List<Entry> all) {
            return all.get((int) number(position));
        }

        String name(List<Entry> all) {
            return StandardCharsets.UTF_8
                    .decode(follow(0, all).data.duplicate())
                    .toString();
        }

        String path(List<Entry> all) {
            Entry owner = follow(1, all);
            String above = owner.tag == CLASS ? owner.path(all) : "";
            if (tag == METHOD) {
                return above + "#" + name(all);
            }
            String separator = above.isEmpty() || above.endsWith("$") ? "" : "$";
            return above + separator + name(all) + ((number(2) & OBJECT_FLAG) != 0 ? "$" : "");
        }
    }

    private static Map<String, Boolean> symbols(List<Entry> all) {
        List<Entry> annotated = all.stream()
                .filter(entry -> entry.tag == ANNOTATION && entry.follow(1, all).tag == TYPE)
                .filter(entry -> entry.follow(1, all).follow(1, all).name(all).equals("InternalApi"))
                .map(entry -> entry.follow(0, all))
                .toList();
        Map<String, Boolean> symbols = new HashMap<>();
        for (Entry entry : all) {
            if (entry.tag == CLASS || (entry.tag == METHOD && (entry.number(2) & PRIVATE_FLAG) == 0)) {
                int scope = entry.follow(3, all).tag;
                boolean internal = (entry.number(2) & PRIVATE_FLAG) != 0
                        || List.of(CLASS, EXTERNAL, EXTERNAL_OBJECT).contains(scope)
                        || annotated.contains(entry);
                symbols.merge(entry.path(all), internal, Boolean::logicalAnd);
            }
        }
        return symbols;
    }

    private static List<Entry> entries(Class<?> top) {
        ScalaSignature whole = top.getAnnotation(ScalaSignature.class);
        ScalaLongSignature parts = top.getAnnotation(ScalaLongSignature.class);
        List<Entry> entries = new ArrayList<>();
        if (whole != null || parts != null) {
            ByteBuffer bytes = decode(whole != null ? whole.bytes() : String.join("", parts.bytes()));
            bytes.position(2); // The format's version.
            for (long left = readNumber(bytes); left > 0; left--) {
                int tag = bytes.get();
                int length = (int) readNumber(bytes);
                entries.add(new Entry(tag, bytes.slice(bytes.position(), length)));
                bytes.position(bytes.position() + length);
            }
        }
        return entries;
    }

    /** Each character holds seven bits, plus one. */
    private static ByteBuffer decode(String signature) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int pending = 0;
        int bits = 0;
        for (int at = 0; at < signature.length(); at++) {
            pending |= ((signature.charAt(at) - 1) & 0x7f) << bits;
            bits += 7;
            if (bits >= 8) {
                bytes.write(pending);
                pending >>= 8;
                bits -= 8;
            }
        }
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    private static long readNumber(ByteBuffer bytes) {
        long number = 0;
        byte next;
        do {
            next = bytes.get();
            number = number << 7 | (next & 0x7f);
        } while (next < 0);
        return number;
    }
}
