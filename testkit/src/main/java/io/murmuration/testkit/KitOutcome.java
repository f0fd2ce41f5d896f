package io.murmuration.testkit;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.machine.Action;
import io.murmuration.machine.Answer;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.internal.Request;
import io.murmuration.machine.internal.Response;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What became of a command in a {@link StateMachineTestKit}.
 *
 * @param value the reply, the value of a typed rejection, or the fold's exception
 * @param reason null if the command succeeded
 */
record KitOutcome(
        Command<?> command,
        Kind kind,
        @Nullable Object value,
        @Nullable String reason,
        List<Object> events) {

    KitOutcome(Command<?> command, Kind kind, @Nullable Object value, @Nullable String reason) {
        this(command, kind, value, reason, List.of());
    }

    enum Kind {
        REPLIED,
        REPLY_LOST,
        REJECTED,
        FOLD_THREW,
        BACKLOG_FULL,
        KEY_REUSED
    }

    static KitOutcome folded(Command<?> command, Applied<?, ?> result) {
        if (command instanceof Request<?> request) {
            Action.Emit last =
                    (Action.Emit) result.actions().get(result.actions().size() - 1);
            Answer<?> answer = ((Response<?, ?>) last.effect()).answer(true);
            return folded(
                    (Command<?>) request.command(),
                    new Applied<>(
                            result.state(), answer.reply(), result.reason(), answer.rejection(), result.actions()));
        }
        List<Object> events = result.actions().stream()
                .filter(Action.Publish.class::isInstance)
                .map(action -> ((Action.Publish) action).event())
                .toList();
        return result.reason() == null
                ? new KitOutcome(command, Kind.REPLIED, result.reply(), null, events)
                : new KitOutcome(command, Kind.REJECTED, result.rejection(), result.reason(), events);
    }

    /** The outcome of a command that was not folded, because it was aborted or its key has a retained reply. */
    static KitOutcome unfolded(Command<?> command, Reply reply, ValueTable values, @Nullable Throwable thrown) {
        if (reply instanceof Reply.Replied replied) {
            return new KitOutcome(
                    command, Kind.REPLIED, replied.isVoid() ? null : values.decode(replied.value()), null);
        }
        if (reply instanceof Reply.Declined declined) {
            Object value = declined.value() == null ? null : values.decode(declined.value());
            return new KitOutcome(command, Kind.REJECTED, value, declined.reason());
        }
        if (reply instanceof Reply.Aborted aborted) {
            return switch (aborted.cause()) {
                case FOLD_THREW -> new KitOutcome(command, Kind.FOLD_THREW, thrown, aborted.why());
                case BACKLOG_FULL -> new KitOutcome(command, Kind.BACKLOG_FULL, null, aborted.why());
                case KEY_REUSED -> new KitOutcome(command, Kind.KEY_REUSED, null, aborted.why());
            };
        }
        if (reply instanceof Reply.Unencodable) {
            return new KitOutcome(command, Kind.REPLY_LOST, null, null);
        }
        throw new IllegalStateException("The kit's session cannot be answered with " + reply + ".");
    }

    /** The fold's exception, or null if there is none. */
    @Nullable
    Throwable thrown() {
        return kind == Kind.FOLD_THREW ? (Throwable) value : null;
    }

    /** Describes the outcome, as the end of a sentence. */
    String actual() {
        return switch (kind) {
            case REPLIED -> "the reply was " + value + ".";
            case REPLY_LOST -> "its first reply is no longer retained; raise the bytes in retainingKeys.";
            default -> "was rejected: " + reason;
        };
    }
}
