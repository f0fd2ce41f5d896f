package io.murmuration.sharding.shard;

import io.murmuration.Delivery;
import io.murmuration.EffectHandler;
import io.murmuration.NotAppliedException;
import io.murmuration.machine.Command;
import io.murmuration.machine.internal.FromEntry;
import io.murmuration.machine.spi.Relayed;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Makes one attempt to deliver an envelope. It succeeds only if the target has applied it, now or earlier. */
final class EnvelopeHandler implements EffectHandler<Envelope<?>>, FromEntry.Handler {
    /** Outlasts an election or a move, so that neither is reported. */
    private static final Duration ASK_TIMEOUT_MAX = Duration.ofSeconds(10);

    private final ShardedGroup<?> definition;
    private final ShardClients clients;
    private final Duration timeout;

    EnvelopeHandler(ShardedGroup<?> definition, ShardClients clients) {
        this.definition = definition;
        this.clients = clients;
        // Ends before the attempt does, because the client's failure says more than a timeout.
        Duration withinAttempt = definition.delivery().timeout().multipliedBy(9).dividedBy(10);
        this.timeout = withinAttempt.compareTo(ASK_TIMEOUT_MAX) < 0 ? withinAttempt : ASK_TIMEOUT_MAX;
    }

    @Override
    public CompletionStage<?> handle(Envelope<?> envelope, Delivery delivery) {
        return ask(envelope.target(), envelope, receipt -> receipt);
    }

    @Override
    public CompletionStage<FromEntry.Logged<Envelope.Receipt>> send(Object effect, UUID group, long index, int origin) {
        Envelope<?> envelope = (Envelope<?>) effect;
        return ask(envelope.target(), new FromEntry<>(group, index, origin, envelope), FromEntry.Logged::reply);
    }

    private <R> CompletionStage<R> ask(int target, Command<R> command, Function<R, Envelope.Receipt> receipt) {
        return clients.ask(target, command, timeout).handle((reply, failure) -> {
            RuntimeException problem =
                    failure == null ? problem(target, receipt.apply(reply)) : problem(target, failure);
            if (problem != null) {
                throw problem;
            }
            return reply;
        });
    }

    private @Nullable RuntimeException problem(int target, Envelope.Receipt receipt) {
        return switch (receipt) {
            case APPLIED, REJECTED, DUPLICATE -> null;
            case PAUSED ->
                new Relayed.Unavailable(definition.groupName(target) + " has paused deliveries for a backup", true);
            case WRONG_SHARD ->
                new Relayed.Unavailable(
                        definition.groupName(target) + " holds the state of another shard; restore it from its own"
                                + " backup",
                        false);
        };
    }

    private RuntimeException problem(int target, Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        // These concern one command. The target may take others, which must not wait for it.
        if (cause instanceof NotAppliedException.Rejected
                || cause instanceof NotAppliedException.Overloaded
                || cause instanceof NotAppliedException.TooLarge
                || cause instanceof NotAppliedException.Unsupported) {
            return new Refused(definition.groupName(target) + " did not apply a sent command: " + cause.getMessage());
        }
        return new Relayed.Unavailable(definition.groupName(target) + " is unavailable: " + cause.getMessage(), false);
    }

    /** Has no stack trace, which would be logged and says nothing about the target. */
    private static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Refused(String message) {
            super(message, null, false, false);
        }
    }
}
