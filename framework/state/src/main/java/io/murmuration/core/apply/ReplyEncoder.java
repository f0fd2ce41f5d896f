package io.murmuration.core.apply;

import io.murmuration.core.apply.OutcomeChain.Kind;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.ApplicationErrors;
import org.jspecify.annotations.Nullable;

/** Turns a fold's result into the reply for its caller and a digest for the outcome chain. Not thread-safe. */
final class ReplyEncoder {
    private final StateMachine<?> machine;
    private final Codec codec;

    /** A command's outcome, with a digest that is equal on all replicas that have not diverged. */
    record CommandResult(
            Reply reply, Kind kind, long digest, @Nullable Loss loss) {
        CommandResult losing(String command, Throwable cause) {
            return new CommandResult(reply, kind, digest, new Loss(command, cause));
        }
    }

    /** Why a caller does not get the value that its fold has returned. */
    record Loss(String command, Throwable cause) {}

    ReplyEncoder(StateMachine<?> machine, Codec codec) {
        this.machine = machine;
        this.codec = codec;
    }

    /** Without a chain, it computes no digest. */
    CommandResult outcome(Command<?> command, Applied<?, ?> result, @Nullable OutcomeChain chain) {
        String name = command.getClass().getName();
        if (result.reason() != null) {
            return declined(result.reason(), result.rejection(), command);
        }
        if (result.reply() == null && machine.spi().repliesVoid(command)) {
            return withoutDigest(Reply.Replied.VOID);
        }
        if (result.reply() == null) {
            // A lookup of a missing key easily returns null. That must not stop every replica permanently.
            Reply.Unencodable none = ReplyLimits.none(name);
            return withoutDigest(none).losing(name, new NullPointerException(none.why()));
        }
        try {
            return encoded(result.reply(), command, chain);
        } catch (OutOfMemoryError full) {
            throw full; // It fails the command, as in its fold.
        } catch (Throwable any) {
            Throwable thrown = ApplicationErrors.caught(any);
            return withoutDigest(ReplyLimits.unencodable(name, "")).losing(name, thrown);
        }
    }

    /** A rejection whose value cannot be encoded keeps only its reason. */
    private CommandResult declined(String reason, @Nullable Object value, Command<?> command) {
        try {
            return withoutDigest(
                    ReplyLimits.declined(reason, value == null ? null : codec.encodeRejection(value, command)));
        } catch (OutOfMemoryError full) {
            throw full; // It fails the command, as in its fold.
        } catch (Throwable any) {
            Throwable thrown = ApplicationErrors.caught(any);
            return withoutDigest(ReplyLimits.declined(reason, null))
                    .losing(command.getClass().getName(), thrown);
        }
    }

    /**
     * A reply that fails verification is hashed like one that passes. The verdict may depend on the order of a hash
     * collection, which differs between replicas that have not diverged.
     */
    private CommandResult encoded(Object value, Command<?> request, @Nullable OutcomeChain chain) {
        String command = request.getClass().getName();
        try {
            return hashed(value, codec.encodeReply(value, request), command, chain);
        } catch (Codec.CodecException e) {
            Encoded refused = e.refused();
            if (refused == null) {
                throw e;
            }
            CommandResult unverified = hashed(value, refused, command, chain);
            return new CommandResult(
                    ReplyLimits.unencodable(command, e.path()),
                    unverified.kind(),
                    unverified.digest(),
                    new Loss(command, e));
        }
    }

    private CommandResult hashed(Object value, Encoded encoded, String command, @Nullable OutcomeChain chain) {
        Reply reply = ReplyLimits.replied(encoded, command);
        return chain == null || reply instanceof Reply.Unencodable
                ? withoutDigest(reply)
                : new CommandResult(
                        reply, Kind.REPLIED, chain.digest(encoded.manifest(), codec.compared(value, encoded)), null);
    }

    /** Hashes only the kind of outcome, because an application may reword its rejections between versions. */
    static CommandResult withoutDigest(Reply reply) {
        return new CommandResult(reply, Kind.carriedOut(reply), 0, null);
    }
}
