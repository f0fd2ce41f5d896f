package io.murmuration.http;

import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.http.Problem.Code;
import io.murmuration.http.Problem.Outcome;
import io.murmuration.http.json.InvalidInput;
import io.murmuration.http.json.StrictJson;
import io.murmuration.machine.internal.RefusalCause;
import io.murmuration.machine.internal.Refusals;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns failures into problems. The framework's messages name nodes, classes and settings, so they go to the log and
 * not to the caller. Thread-safe.
 */
final class Failures {
    private static final Logger LOG = LoggerFactory.getLogger(Failures.class);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REMINDER_INTERVAL_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final String SAME_KEY = " Retry with the same Idempotency-Key.";
    private static final String INCOMPATIBLE =
            "The deployed release of the service has failed to apply a command, or cannot use its stored data.";
    private static final String SEE_LOG = " The service's log has the cause.";

    /** What a problem needs to know of the request's operation. */
    interface Source {
        /** Its path, without the first slash. */
        String name();

        Operation.@Nullable Output rejection();
    }

    private final String group;
    private final AtomicLong lastWarningNanos = new AtomicLong(System.nanoTime() - WARNING_INTERVAL_NANOS);

    /** When each cause that fails all requests alike was last logged. */
    private final Map<RefusalCause, AtomicLong> lastReminderNanos = new ConcurrentHashMap<>();

    Failures(String group) {
        this.group = group;
    }

    static Throwable cause(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause(cause) : failure;
    }

    static Problem stopping(Outcome outcome) {
        return outcome == Outcome.UNKNOWN ? unknown("") : retry(Code.UNAVAILABLE, outcome, "This node is stopping.");
    }

    static String retrySeconds(NotAppliedException.Overloaded overloaded) {
        return String.valueOf(Math.max(1, (overloaded.retryAfter().toMillis() + 999) / 1000));
    }

    static Problem replyLost() {
        return Problem.of(
                Code.REPLY_LOST,
                Outcome.APPLIED,
                "The command was applied, but its reply is not available. Do not send it again.");
    }

    /** {@code reached} is how far the request's command had come. */
    Problem toProblem(Throwable thrown, Source source, Outcome reached) {
        Throwable failure = cause(thrown);
        if (failure instanceof Refusal refusal) {
            return reached == Outcome.APPLIED && refusal.problem().outcome() == Outcome.NOT_APPLIED
                    ? afterCommand(refusal.problem())
                    : refusal.problem();
        } else if (failure instanceof InvalidInput invalid) {
            return Problem.of(Code.INVALID, String.valueOf(invalid.getMessage()))
                    .withField(invalid.pointer());
        } else if (failure instanceof Exchange.CallerClosed) {
            return retry(
                    Code.UNAVAILABLE,
                    reached,
                    "The caller closed its half of the connection, which ends a wait or a slow query. Keep it open for"
                            + " the response.");
        } else if (failure instanceof CancellationException) {
            return stopping(reached);
        } else if (failure instanceof NotAppliedException.Rejected rejected) {
            return rejected(rejected, source);
        } else if (failure instanceof NotAppliedException refused) {
            // After the command, this is about the query that it waits on.
            return notApplied(refused, source, reached == Outcome.APPLIED ? reached : Outcome.NOT_APPLIED);
        } else if (failure instanceof OutcomeUnknownException.ReplyLost
                || (failure instanceof IOException && reached == Outcome.APPLIED)) {
            warn(source, failure);
            return replyLost();
        } else if (failure instanceof OutcomeUnknownException) {
            return unknown(isIncompatible(failure) ? INCOMPATIBLE + " " : "");
        }
        warn(source, failure);
        return Problem.of(Code.FAILED, reached, "The request failed." + SEE_LOG);
    }

    private static Problem afterCommand(Problem refused) {
        String detail = "The command was applied, but the query that follows it was refused. " + refused.detail()
                + " Keep the Idempotency-Key for any retry.";
        return new Problem(refused.code(), Outcome.APPLIED, detail, null, null, refused.headers());
    }

    private Problem rejected(NotAppliedException.Rejected rejected, Source source) {
        if (rejected instanceof NotAppliedException.FoldThrew) {
            String call = RefusalCause.ofCall(rejected.reason());
            if (call != null) {
                return Problem.of(Code.INVALID, Outcome.REJECTED, call);
            }
            RefusalCause cause = RefusalCause.of(rejected.reason());
            if (cause == RefusalCause.REPLY_TOO_LARGE) {
                return Problem.of(
                        Code.INVALID,
                        Outcome.REJECTED,
                        "The command changed nothing, because its reply would exceed 128 KiB. Ask for less.");
            }
            return cause.isOfRange()
                    ? invalidRange(cause, Outcome.REJECTED)
                    : Problem.of(Code.FAILED, Outcome.REJECTED, "The command failed and changed nothing." + SEE_LOG);
        } else if (rejected instanceof NotAppliedException.KeyReused) {
            return Problem.of(
                    Code.KEY_REUSED,
                    Outcome.REJECTED,
                    "This Idempotency-Key was already used for a request with other contents. Check what that request"
                            + " did before you send this one with a new key.");
        }
        Problem problem = Problem.of(Code.REJECTED, Outcome.REJECTED, rejected.reason());
        Operation.Output declared = source.rejection();
        Optional<?> value = declared == null
                ? Optional.empty()
                : rejected.value(declared.type().getErasedType());
        if (declared == null || value.isEmpty()) {
            return problem;
        }
        try {
            return problem.withRejection(
                    new String(StrictJson.write(declared.shape(), value.get()), StandardCharsets.UTF_8));
        } catch (IOException unwritable) {
            warn(source, unwritable);
            return problem;
        }
    }

    private Problem notApplied(NotAppliedException failure, Source source, Outcome outcome) {
        // Their statuses ask for a corrected request, which must not follow an applied command.
        boolean wrongRequest =
                failure instanceof NotAppliedException.TooLarge || failure instanceof NotAppliedException.Unsupported;
        boolean ofQuery = failure instanceof NotAppliedException.QueryFailed;
        String index = "An index that this " + (ofQuery ? "query" : "command") + " needs ";
        RefusalCause cause = ofQuery || failure instanceof NotAppliedException.Overloaded
                ? RefusalCause.of(failure.getMessage())
                : RefusalCause.OTHER;
        String call = ofQuery ? RefusalCause.ofCall(failure.getMessage()) : null;
        boolean broken = RefusalCause.isOfBrokenIndex(failure.getMessage());
        if (failure instanceof NotAppliedException.Overloaded overloaded
                && cause != RefusalCause.INDEX_NOT_READY
                && !broken) {
            return retry(Code.OVERLOADED, outcome, shortage(cause))
                    .withHeader(Problem.RETRY_AFTER, retrySeconds(overloaded));
        } else if (isIncompatible(failure)) {
            remind(RefusalCause.INCOMPATIBLE_RELEASE, source, failure);
            return needsOperator(outcome, INCOMPATIBLE);
        } else if (broken) {
            remind(RefusalCause.INDEX_MISMATCH, source, failure);
            return needsOperator(outcome, index + "must be repaired.");
        } else if (cause == RefusalCause.INDEX_NOT_READY) {
            remind(cause, source, failure);
            return retry(Code.UNAVAILABLE, outcome, index + "is being built.");
        } else if (cause == RefusalCause.ROWS_NOT_SWEPT) {
            return retry(Code.UNAVAILABLE, outcome, "The rows of a deleted entity are being removed.");
        } else if (call != null && outcome != Outcome.APPLIED) {
            return Problem.of(Code.INVALID, outcome, call);
        } else if (cause.isOfRange() && outcome != Outcome.APPLIED) {
            return invalidRange(cause, outcome);
        } else if (failure instanceof NotAppliedException.QueryFailed || (wrongRequest && outcome == Outcome.APPLIED)) {
            warn(source, failure);
            return Problem.of(Code.FAILED, outcome, "The query failed." + SEE_LOG);
        } else if (failure instanceof NotAppliedException.TooLarge) {
            return Problem.of(Code.TOO_LARGE, outcome, String.valueOf(failure.getMessage()));
        } else if (failure instanceof NotAppliedException.Unsupported) {
            return unsupported(failure, source, outcome);
        } else if (failure instanceof NotAppliedException.Closed) {
            warn(source, failure);
            return retry(Code.UNAVAILABLE, outcome, "This node does not serve the request now.");
        } else if (RefusalCause.NODES_AWAITED.isQuotedIn(failure.getMessage())) {
            return retry(
                    Code.UNAVAILABLE,
                    outcome,
                    "The service is waiting for more nodes to start, or has not been created." + SEE_LOG);
        }
        return retry(Code.UNAVAILABLE, outcome, "No leader answered in time, or earlier requests took too long.");
    }

    private Problem unsupported(NotAppliedException failure, Source source, Outcome outcome) {
        warn(source, failure);
        return Problem.of(Code.UNSUPPORTED, outcome, "The service cannot process this request." + SEE_LOG);
    }

    private static boolean isIncompatible(Throwable failure) {
        return RefusalCause.of(failure.getMessage()) == RefusalCause.INCOMPATIBLE_RELEASE;
    }

    private static Problem needsOperator(Outcome outcome, String cause) {
        return lasting(
                outcome == Outcome.APPLIED
                        ? retry(Code.UNAVAILABLE, outcome, cause)
                        : Problem.of(
                                Code.UNAVAILABLE,
                                outcome,
                                cause
                                        + " This attempt had no effect. An operator must act;"
                                        + " the service's log has the remedy."));
    }

    private static Problem lasting(Problem problem) {
        return problem.withHeader(Problem.RETRY_AFTER, String.valueOf(RefusalCause.LASTING_DELAY.toSeconds()));
    }

    private static String shortage(RefusalCause cause) {
        return switch (cause) {
            case KEYS_FULL ->
                "The service has no room for another idempotency key until older ones expire. Repeats of earlier"
                        + " commands are still answered.";
            case BACKLOG_FULL ->
                "The service's backlog of effects is full, so it accepts no command that adds one until earlier effects"
                        + " have been delivered.";
            case NO_MEMORY_FOR_DATA ->
                "The service has no memory for more data until some is deleted, or an operator adds memory.";
            case NO_DISK_SPACE ->
                "The service has no disk space for this command until data is deleted, or an operator adds space.";
            case LOG_FULL -> "The service's log is full until its snapshots and folds catch up.";
            case QUEUE_HELD -> "The service is held up by an earlier command or by one of its nodes.";
            case STATE_NOT_UPGRADED -> "The upgrade of the service's state has not finished, and may need an operator.";
            case FOLD_UNFINISHED ->
                "The fold of this command has not returned from an earlier attempt, and may need an operator.";
            case ROLLOUT_HELD ->
                "The service's nodes run releases that disagree about this command's data, until an operator finishes"
                        + " the rollout.";
            case RELEASES_MIXED -> "This request needs a release that not all of the service's nodes run yet.";
            case NO_MEMORY_FOR_REQUESTS -> "This node's memory for pending requests is in use.";
            case WAITERS_FULL -> "The service has no room for another waiting query.";
            case ROUTE_CHANGING -> "This node is starting or stopping its replica of the shard.";
            default -> "The service is overloaded: it gets more requests than it can answer in time.";
        };
    }

    private static Problem invalidRange(RefusalCause cause, Outcome outcome) {
        String remedy = switch (cause) {
            case FOREIGN_POSITION -> Refusals.FOREIGN_POSITION;
            case MALFORMED_POSITION -> "Its position is malformed. " + Refusals.INVALID_POSITION;
            case FOREIGN_PARTITION -> Refusals.FOREIGN_PARTITION;
            case MALFORMED_PARTITION -> "Its partition must be a valid key without the separator.";
            case LIMIT_TOO_LOW -> "Its limit must be at least 1.";
            default -> "Check its bounds.";
        };
        return Problem.of(Code.INVALID, outcome, Refusals.INVALID_RANGE + " " + remedy);
    }

    private static Problem retry(Code code, Outcome outcome, String cause) {
        return Problem.of(
                code,
                outcome,
                cause
                        + (outcome == Outcome.APPLIED
                                ? " The command was applied, but the wait has ended." + SAME_KEY
                                : " This attempt had no effect. Retry, on any node."));
    }

    private static Problem unknown(String cause) {
        return Problem.of(
                Code.OUTCOME_UNKNOWN,
                Outcome.UNKNOWN,
                cause + "The command may have been applied, or may still be." + SAME_KEY
                        + " Without a key, a retry can apply it twice.");
    }

    /** Callers can repeat a request that fails, so this logs once a second at most. */
    private void warn(Source source, Throwable failure) {
        if (isDue(lastWarningNanos, WARNING_INTERVAL_NANOS)) {
            LOG.warn("[{}] an HTTP request failed path=/{}", group, source.name(), failure);
        }
    }

    /** A lasting cause is also reported by {@code explain}, so this logs it once an hour at most. */
    private void remind(RefusalCause cause, Source source, Throwable failure) {
        AtomicLong last = lastReminderNanos.computeIfAbsent(
                cause, first -> new AtomicLong(System.nanoTime() - REMINDER_INTERVAL_NANOS));
        if (isDue(last, REMINDER_INTERVAL_NANOS)) {
            LOG.warn("[{}] HTTP requests fail ({}) path=/{}", group, failure.getMessage(), source.name());
        }
    }

    private static boolean isDue(AtomicLong lastNanos, long intervalNanos) {
        long last = lastNanos.get();
        long now = System.nanoTime();
        return now - last >= intervalNanos && lastNanos.compareAndSet(last, now);
    }
}
