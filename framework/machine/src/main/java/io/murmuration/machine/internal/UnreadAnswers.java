package io.murmuration.machine.internal;

import io.murmuration.machine.Answer;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/**
 * The rejected answers of calls on which no method has been invoked. {@link Answer} is a record, so it cannot note that
 * itself. An answer stays only while its fold runs, which bounds them to 100 for each running command. Thread-safe.
 */
public final class UnreadAnswers {
    private static final Set<Answer<?>> ALL =
            Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));

    private UnreadAnswers() {}

    static void add(Answer<?> answer) {
        ALL.add(answer);
    }

    /** Returns whether the answer was still unread. */
    public static boolean remove(Answer<?> answer) {
        return ALL.remove(answer);
    }
}
