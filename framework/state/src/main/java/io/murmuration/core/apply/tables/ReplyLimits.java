package io.murmuration.core.apply.tables;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the replies that sessions cache, and limits their size. Cached replies are replicated state, so the limits are
 * constants: they must be the same on nodes that are configured differently.
 *
 * <p>The message texts in this class must never change. They are cached in sessions and written to snapshots, and below
 * feature level 5 their length decides which outcomes a session keeps.
 */
public final class ReplyLimits {
    /** The maximum size of an encoded reply. Artery drops a message that exceeds its frame (256 KiB by default). */
    public static final int REPLY_BYTES_MAX = 131_072;

    /** The maximum length of a rejection's reason, in characters. A longer one is truncated. */
    public static final int REASON_CHARS_MAX = 4_096;

    private static final String EVICTED = "The reason is no longer retained.";
    private static final Reply EVICTED_REJECTION = new Reply.Declined(EVICTED);
    private static final Map<Reply.Aborted.Cause, Reply> EVICTED_ABORTS = Stream.of(Reply.Aborted.Cause.values())
            .collect(Collectors.toUnmodifiableMap(cause -> cause, cause -> new Reply.Aborted(cause, EVICTED)));

    private ReplyLimits() {}

    /** Replaces an evicted reply. Keeps the kind of the outcome, so that a rejection is never reported as a success. */
    static Reply placeholder(Reply reply) {
        if (reply instanceof Reply.Declined) {
            return EVICTED_REJECTION;
        }
        return reply instanceof Reply.Aborted aborted
                ? Objects.requireNonNull(EVICTED_ABORTS.get(aborted.cause()))
                : Reply.Unencodable.EVICTED;
    }

    public static Reply replied(Encoded value, String command) {
        if (value.size() > REPLY_BYTES_MAX) {
            return new Reply.Unencodable(
                    "The reply to " + command + " has " + value.size() + " bytes encoded, more than " + REPLY_BYTES_MAX
                            + "; reply with less, and read the rest from the state.");
        }
        return new Reply.Replied(value);
    }

    /** Uses a fixed text, because a serializer's exception message may differ between nodes. */
    public static Reply.Unencodable unencodable(String command, String path) {
        return new Reply.Unencodable("The reply to " + command + " cannot be encoded, or encoding would change it"
                + (path.isEmpty() ? "" : " at " + path) + "; the leader's log has the details.");
    }

    /** The fold replied null. */
    public static Reply.Unencodable none(String command) {
        return new Reply.Unencodable("The fold replied null to " + command
                + "; reply with a value, such as an Optional, or reject the command.");
    }

    /** Drops a value that is too large. */
    public static Reply.Declined declined(String reason, @Nullable Encoded value) {
        return new Reply.Declined(truncated(reason), value == null || value.size() > REPLY_BYTES_MAX ? null : value);
    }

    public static Reply.Aborted keyReused(long index) {
        return new Reply.Aborted(
                Reply.Aborted.Cause.KEY_REUSED,
                "Its idempotency key was used at index " + index + "." + Reply.Aborted.KEY_ADVICE);
    }

    public static String truncated(String reason) {
        return reason.length() <= REASON_CHARS_MAX ? reason : reason.substring(0, REASON_CHARS_MAX) + "...";
    }

    /** The approximate size, as counted against memory and message limits. */
    public static int size(Reply reply) {
        if (reply instanceof Reply.Replied replied) {
            return replied.value().size();
        }
        if (reply instanceof Reply.Declined declined) {
            return 2 * declined.reason().length()
                    + (declined.value() == null ? 0 : declined.value().size());
        }
        if (reply instanceof Reply.Aborted aborted) {
            return 2 * aborted.why().length();
        }
        if (reply instanceof Reply.Unencodable unencodable) {
            return 2 * unencodable.why().length();
        }
        return 0;
    }
}
