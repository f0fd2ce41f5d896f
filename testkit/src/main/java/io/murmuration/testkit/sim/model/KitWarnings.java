package io.murmuration.testkit.sim.model;

import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Prints the warnings of the test kits. They repeat commands, so each is printed once in a JVM. Thread-safe. */
public final class KitWarnings {
    private static final int WARNINGS_MAX = 1_000;
    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

    private KitWarnings() {}

    /** Sentences that differ only in their details, in parentheses, count as one. */
    public static void print(String sentence) {
        if (WARNED.size() < WARNINGS_MAX && WARNED.add(sentence.split(" \\(", 2)[0])) {
            System.err.println("WARNING from the test kit: " + sentence);
        }
    }

    /** Warns if the encoded reply to a caller's command exceeds the limit, and returns whether it does. */
    public static boolean ofLargeReply(Object command, Encoded reply, boolean entities) {
        if (ReplyLimits.replied(reply, command.getClass().getName()) instanceof Reply.Unencodable lost) {
            ofLargeReply(command, lost, entities);
            return true;
        }
        return false;
    }

    /** Warns of a reply that has exceeded the limit. */
    public static void ofLargeReply(Object command, Reply.Unencodable lost, boolean entities) {
        print("the caller of " + command.getClass().getName() + " would not get its reply (" + lost.why()
                + (entities
                        ? " A group refuses the command, unless its reply is just the entity.)"
                        : " The command would take effect, and fail with ReplyLost.)"));
    }
}
