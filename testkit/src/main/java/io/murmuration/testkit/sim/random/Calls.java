package io.murmuration.testkit.sim.random;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.machine.Query;
import io.murmuration.machine.spi.EntityRefused;
import io.murmuration.testkit.sim.Call;
import io.murmuration.testkit.sim.Call.Outcome;
import io.murmuration.testkit.sim.model.SimCall;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Describes the simulator's calls to workloads and listeners. */
final class Calls {
    private Calls() {}

    /** For a query, {@code answer} derives the reply from the state that was read. */
    static Call of(String group, SimCall call, int caller, @Nullable Query<?> query, UnaryOperator<Object> answer) {
        boolean answered = call.status == SimCall.Status.OK;
        Object told = call.answer;
        String reason = null;
        SimCall.Status status = call.status;
        if (told instanceof Reply.Declined declined) {
            reason = declined.reason();
        } else if (told instanceof Reply.Aborted aborted) {
            reason = aborted.why();
            status = aborted.cause() == Reply.Aborted.Cause.BACKLOG_FULL ? SimCall.Status.FAILED : status;
        } else if (told instanceof Reply.Unencodable) {
            told = null;
        } else if (!answered) {
            reason = told == null ? "The run ended first." : told.toString();
        }
        if (reason == null && told != null && query != null) {
            try {
                told = answer.apply(told);
            } catch (EntityRefused refused) {
                reason = refused.getMessage();
                status = SimCall.Status.FAILED;
            }
        }
        return new Call(
                group,
                caller,
                call.node,
                call.command,
                call.local,
                Duration.ofNanos(call.calledAt),
                Duration.ofNanos(call.endedAt),
                outcome(status, reason != null),
                call.index,
                call.foldedAt,
                reason != null ? null : told,
                reason,
                call.key,
                call.rejection,
                query);
    }

    private static Outcome outcome(SimCall.Status status, boolean declined) {
        return switch (status) {
            case OK -> declined ? Outcome.REJECTED : Outcome.ANSWERED;
            case FAILED -> Outcome.NOT_APPLIED;
            // OPEN: still in flight when a violation ended the run.
            case UNKNOWN, OPEN -> Outcome.UNKNOWN;
        };
    }
}
