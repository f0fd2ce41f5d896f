package io.murmuration.benchmarks.measure;

import io.murmuration.testkit.jvm.JvmNode;
import java.util.concurrent.TimeUnit;

/** Ends a benchmark whose setup has failed, because its figures would mean nothing. */
public final class Checks {
    private Checks() {}

    public static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise);
        }
    }

    /** Sends a request to a process, which must answer with a number. */
    public static long number(JvmNode node, String request) throws Exception {
        String answer = node.ask(request).get(3, TimeUnit.MINUTES);
        check(!answer.startsWith("!"), node.name() + " failed at \"" + request + "\": " + answer);
        return Long.parseLong(answer);
    }
}
