package io.murmuration.actor.feed;

import java.sql.BatchUpdateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes a target's failure, beginning with its innermost cause. A status has room for only a few lines, which a
 * pool's timeout or the SQL of a batch would otherwise fill.
 */
final class Causes {
    private static final int DEPTH_MAX = 16;
    private static final int CHARS_MAX = 360;

    private Causes() {}

    static String describe(Throwable thrown) {
        List<Throwable> chain = Stream.iterate(thrown, Objects::nonNull, Causes::causeOf)
                .limit(DEPTH_MAX)
                .distinct()
                .toList();
        List<String> texts = new ArrayList<>();
        Throwable inner = null;
        for (int at = chain.size() - 1; at >= 0; at--) {
            Throwable each = chain.get(at);
            if (inner == null || !repeats(each, inner)) {
                String text = each.toString();
                texts.add(text.length() > CHARS_MAX ? text.substring(0, CHARS_MAX) + "..." : text);
            }
            inner = each;
        }
        return String.join(" Then: ", texts);
    }

    private static boolean repeats(Throwable outer, Throwable inner) {
        String message = outer.getMessage();
        return message == null || message.equals(inner.toString()) || message.equals(inner.getMessage());
    }

    private static @Nullable Throwable causeOf(Throwable thrown) {
        return thrown.getCause() == null && thrown instanceof BatchUpdateException batch
                ? batch.getNextException()
                : thrown.getCause();
    }
}
