package io.murmuration.actor.driver;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.LogMessage;
import org.jspecify.annotations.Nullable;

/** Has the gateway run the comparison that a leader awaits, when it is the group's turn. Not thread-safe. */
final class ActivationComparisons {

    private final ComparisonTurns turns;
    private final ReplicaHost host;
    private ComparisonTurns.@Nullable Turn turn;
    private long number;
    private boolean started;

    ActivationComparisons(ComparisonTurns turns, ReplicaHost host) {
        this.turns = turns;
        this.host = host;
    }

    /** Runs the comparison with this number, or none for 0, and cancels any other. */
    void follow(long awaited) {
        if (awaited != number) {
            if (turn != null) {
                turns.leave(turn);
            }
            turn = awaited == 0 ? null : turns.join(() -> host.toLog(new LogMessage.Wake()));
            number = awaited;
            started = false;
        }
        if (turn != null && !started && turn.isHeld()) {
            started = true;
            host.toGateway(new GatewayMessage.CompareStates(
                    turn::isHeld, result -> host.toLog(new LogMessage.Compared(awaited, result))));
        }
    }
}
