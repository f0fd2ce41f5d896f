package io.murmuration.machine.internal;

import static java.util.regex.Pattern.quote;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Why the framework has refused a request. Only the text of a failure reaches another node, an idempotency key's row or
 * an export, so that text carries the cause.
 *
 * <p>A new cause has no pattern. Its {@link #reason} begins with its name as a code, and the sentence after that may
 * change freely. The name is stored, so it must not change.
 *
 * <p>The causes with patterns are those that releases up to 0.5.0 send without a code, so their sentences are a wire
 * format. A code or pattern matches from the first character on, including the exception's class, so a text that a key
 * or another exception quotes has no effect.
 */
public enum RefusalCause {
    LIMIT_TOO_LOW(
            range("Its limit is -?\\d+; " + quote(Refusals.LIMIT_TOO_LOW)),
            argument(
                    IllegalArgumentException.class,
                    quote(Refusals.INVALID_KEY_LIMIT) + "-?\\d+; " + quote(Refusals.LIMIT_TOO_LOW))),
    MALFORMED_POSITION(range(quote(Refusals.INVALID_POSITION))),
    FOREIGN_POSITION(range(quote(Refusals.FOREIGN_POSITION))),
    FOREIGN_PARTITION(range(quote(Refusals.FOREIGN_PARTITION) + ".*")),
    MALFORMED_PARTITION(range("Its partition .*")),
    /** Includes every invalid range that the constants above do not match. */
    INVALID_BOUND(
            range(".*"),
            argument(NullPointerException.class, quote(Refusals.INVALID_KEY_BOUND + "is null.")),
            argument(
                    IllegalArgumentException.class,
                    quote(Refusals.INVALID_KEY_BOUND + "has an unpaired surrogate; use valid Unicode."))),
    INDEX_NOT_READY(refused("The index \\S+ is (being|not) built.* " + quote(Refusals.INDEX_NOT_READY))),
    ROWS_NOT_SWEPT(refused(quote(Refusals.ROWS_NOT_SWEPT) + "\\.?")),
    INDEX_MISMATCH(quote(Refusals.INDEX_MISMATCH) + ".*"),
    INCOMPATIBLE_RELEASE("The release on \\S+ " + quote(Refusals.INCOMPATIBLE_RELEASE) + ".*"),
    NONE_SET_ASIDE(quote(Refusals.NONE_SET_ASIDE)),
    KEYS_FULL(notApplied("the group retains [\\d,]+ idempotency keys and has no room")),
    /** Also when parked timers wait for room in it. */
    BACKLOG_FULL(notApplied("it emits an effect and "), "The sent command was not applied, because .*"),
    NO_MEMORY_FOR_DATA(notApplied("the leader has no memory for what it adds")),
    NO_DISK_SPACE(notApplied("(the group|group \\S+) has no disk space for ")),
    STATE_NOT_UPGRADED(notApplied("it must follow the upgrade of the state")),
    FOLD_UNFINISHED(notApplied("its fold has not returned on ")),
    ROLLOUT_HELD(
            "Stored values of .* may have fields that the leader's release would drop\\..*",
            "The command's result uses .*, which the release on \\S+ lacks.*"),
    /** A member cannot decode a query, or has no function for it. */
    QUERY_UNKNOWN("(\\S+|A member) cannot answer the query: .*"),
    /** The release of the node that has answered cannot decode an entity or row. */
    VALUE_UNREADABLE(refused("The (entity|row) .* cannot be read\\. .*")),
    /** A request or its reply has a type, a field or a value that the release of another node lacks. */
    RELEASES_MIXED,
    LOG_FULL,
    /** A command would be late, because the leader's queue waits for a slow fold, the quorum or the like. */
    QUEUE_HELD,
    NO_MEMORY_FOR_REQUESTS,
    WAITERS_FULL,
    /** Too many calls are held while a node starts or stops its replica or client of a shard. */
    ROUTE_CHANGING,
    REPLY_TOO_LARGE,
    /** A node creates no empty group beside a stored service of its name, or the reverse. */
    STORED_NAMESAKE,
    /** A sharded service is not created, or not found, until more of its nodes run. */
    NODES_AWAITED,
    /** Any other failure, including those of the application and the codes of a later release. */
    OTHER;

    /** The delay before a retry if the cause does not end by itself, or at an unknown time. */
    public static final Duration LASTING_DELAY = Duration.ofSeconds(10);

    private static final Pattern DELAY = Pattern.compile(" \\[retry-after-ms=(\\d{1,18})]$");
    private static final long DELAY_MILLIS_MIN = 100;

    /** An hour, because an operator may end a shortage long before it would end by itself. */
    private static final long DELAY_MILLIS_MAX = 3_600_000;

    private static final Pattern BROKEN_INDEX = Pattern.compile(
            refused("(The index \\S+ is (not built correctly|not built, because|being built, but is blocked)|"
                    + quote(Refusals.INDEX_MISMATCH) + ").*"),
            Pattern.DOTALL);

    private static final Pattern INVALID_CALL =
            Pattern.compile(refused("(?<cause>" + quote(Refusals.INVALID_CALL) + "[^.]*\\."
                    + "|" + quote(Refusals.FOREIGN_EVENT)
                    + "|The fold publishes [\\d,]+ bytes of events, and the limit is [\\d,]+\\."
                    + "|Its entity, rows, timers, effects and events exceed [\\d,]+ bytes\\.)"));

    private final Pattern pattern;
    private final boolean coded;

    RefusalCause(String... forms) {
        this.coded = forms.length == 0;
        this.pattern = Pattern.compile(coded ? quote(code()) + ".*" : String.join("|", forms), Pattern.DOTALL);
    }

    private String code() {
        return "[" + name() + "] ";
    }

    /** Whether this cause is sent as a code, and not recognized by a released sentence. */
    public boolean hasCode() {
        return coded;
    }

    /** Whether a message has this cause's code anywhere, as a timeout that quotes a replica's problem does. */
    public boolean isQuotedIn(@Nullable String message) {
        return message != null && message.contains(code());
    }

    /** The text of a refusal that has a code. */
    public String reason(String sentence) {
        if (!coded) {
            throw new IllegalStateException("Released nodes recognize " + this + " only by its sentence.");
        }
        return code() + sentence;
    }

    /** Classifies the reason that a node has reported, or the {@code toString} of an exception. */
    public static RefusalCause of(@Nullable String failure) {
        return Stream.of(values())
                .filter(cause ->
                        failure != null && cause.pattern.matcher(failure).matches())
                .findFirst()
                .orElse(OTHER);
    }

    /** Appends when the cause is expected to end, in a form that does not change with the sentences. */
    public static String withDelay(String reason, long millis) {
        return reason + " [retry-after-ms=" + Math.max(0, millis) + "]";
    }

    /**
     * How long a caller should wait after a temporary refusal: until its cause is expected to end, or for a while if
     * that usually takes an operator.
     *
     * @param otherwise the delay for a cause that ends as soon as other work completes
     */
    public static Duration retryAfter(String reason, Duration otherwise) {
        return switch (of(reason)) {
            case KEYS_FULL -> {
                Matcher stated = DELAY.matcher(reason);
                yield stated.find()
                        ? Duration.ofMillis(
                                Math.max(DELAY_MILLIS_MIN, Math.min(Long.parseLong(stated.group(1)), DELAY_MILLIS_MAX)))
                        : LASTING_DELAY;
            }
            case NO_MEMORY_FOR_DATA, NO_DISK_SPACE, STATE_NOT_UPGRADED, FOLD_UNFINISHED, ROLLOUT_HELD, RELEASES_MIXED ->
                LASTING_DELAY;
            default -> isOfBrokenIndex(reason) ? LASTING_DELAY : otherwise;
        };
    }

    /** Whether a read has met an invalid index or a blocked build, so that waiting alone does not help. */
    public static boolean isOfBrokenIndex(@Nullable String failure) {
        return failure != null && BROKEN_INDEX.matcher(failure).matches();
    }

    /**
     * Why a call, an event or the size of a result was refused, in a sentence that any caller may see; or else null.
     */
    public static @Nullable String ofCall(@Nullable String failure) {
        Matcher refusal = INVALID_CALL.matcher(String.valueOf(failure));
        return refusal.lookingAt() ? refusal.group("cause") : null;
    }

    /** Whether a member with another release may answer a query that has failed for this cause. */
    public boolean isOfOneRelease() {
        return this == QUERY_UNKNOWN || this == VALUE_UNREADABLE;
    }

    /** Whether this concerns the limit, a bound or the position of a page, which the caller chooses. */
    public boolean isOfRange() {
        return switch (this) {
            case LIMIT_TOO_LOW,
                    MALFORMED_POSITION,
                    FOREIGN_POSITION,
                    FOREIGN_PARTITION,
                    MALFORMED_PARTITION,
                    INVALID_BOUND -> true;
            case INDEX_NOT_READY,
                    KEYS_FULL,
                    BACKLOG_FULL,
                    NO_MEMORY_FOR_DATA,
                    NO_DISK_SPACE,
                    STATE_NOT_UPGRADED,
                    FOLD_UNFINISHED,
                    ROLLOUT_HELD,
                    QUERY_UNKNOWN,
                    VALUE_UNREADABLE,
                    RELEASES_MIXED,
                    LOG_FULL,
                    QUEUE_HELD,
                    NO_MEMORY_FOR_REQUESTS,
                    WAITERS_FULL,
                    ROUTE_CHANGING,
                    ROWS_NOT_SWEPT,
                    INDEX_MISMATCH,
                    INCOMPATIBLE_RELEASE,
                    NONE_SET_ASIDE,
                    REPLY_TOO_LARGE,
                    STORED_NAMESAKE,
                    NODES_AWAITED,
                    OTHER -> false;
        };
    }

    private static String notApplied(String because) {
        return "The command was not applied, because " + because + ".*";
    }

    private static String range(String remedy) {
        return refused(quote(Refusals.INVALID_RANGE) + " " + remedy);
    }

    private static String refused(String message) {
        return "(" + thrown("io.murmuration.machine.spi.EntityRefused")
                + "|Shard \\d+ cannot return its part of a page\\. )" + message;
    }

    /** Nodes up to 0.4.0 append advice, because they take this for an exception of the application. */
    private static String argument(Class<?> type, String message) {
        return thrown(type.getName()) + message
                + "( Fix the query handler: it must return a result in every state\\.)?";
    }

    private static String thrown(String type) {
        return "(The query \\S+ failed at index \\d+ of group \\S+: |The query \\S+ of the service \\S+ failed: "
                + "|The fold for \\S+ threw )?" + quote(type) + ": ";
    }
}
