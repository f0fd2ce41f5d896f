package io.murmuration.core.apply;

import io.murmuration.core.apply.OutcomeChain.Kind;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.MachineRpc.OutcomeHash;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Holds the replicated state of a {@link Machine} and applies entries to it (§5.3, §8). At a given index, it is the
 * same on every node. The Machine decides which clients are answered, and when. Not thread-safe; on the hot path.
 *
 * @param <S> the type of the state
 */
final class AppliedState<S> {
    private final String group;
    private final StateMachine<S> machine;
    private final Codec codec;
    private final Sessions.Bounds bounds;
    private final OutcomeChain chain;
    private final WatchHistory history;

    private S state;
    private EntryId applied = EntryId.NONE;
    private LogTime time = LogTime.START;
    private Members members;
    private Sessions sessions;

    /** A command's outcome, with a digest that is equal on all replicas that have not diverged. */
    private record CommandResult(Reply reply, Kind kind, long digest) {}

    /** The initial state, at index 0. */
    AppliedState(Blueprint<S> blueprint, Members base, S initial) {
        this.group = blueprint.group();
        this.machine = blueprint.machine();
        this.codec = blueprint.codec();
        this.bounds = blueprint.settings().sessions();
        this.chain = new OutcomeChain(blueprint.shape(), blueprint.settings().epochEntries());
        this.history = new WatchHistory(codec, blueprint.settings().watchBytes());
        this.state = initial;
        this.members = base;
        this.sessions = new Sessions(bounds);
    }

    /** Replaces the state with a snapshot's. */
    void restore(Image<?> image) {
        state = stateOf(image);
        applied = image.last();
        time = image.time();
        members = image.members();
        chain.restore(image.shape(), image.chain());
        history.restart(applied.index());
        sessions = new Sessions(bounds, image.sessions(), image.time().elapsedMillis());
    }

    @SuppressWarnings("unchecked") // a snapshot is installed only in the group that took it
    private S stateOf(Image<?> image) {
        return (S) image.state();
    }

    Image<S> image() {
        return new Image<>(applied, members, time, chain.shape(), chain.value(), sessions.table(), state);
    }

    S state() {
        return state;
    }

    EntryId applied() {
        return applied;
    }

    LogTime time() {
        return time;
    }

    Members members() {
        return members;
    }

    long chain() {
        return chain.value();
    }

    /** The hash that members compare, or null if part of the chain was computed under another reply shape. */
    @Nullable
    OutcomeHash hash() {
        return chain.shape() == OutcomeChain.MIXED
                ? null
                : new OutcomeHash(applied.index(), chain.shape(), chain.value());
    }

    Sessions sessions() {
        return sessions;
    }

    WatchHistory history() {
        return history;
    }

    /**
     * Applies the next entry.
     *
     * @param answers collects the replies, or null if another node sends them
     * @throws FoldFailed if the entry cannot be applied; the replica must then stop
     */
    void fold(Entry entry, @Nullable ReplyBatcher answers) {
        LogTime now = time.at(entry.timeMillis());
        sessions.at(now);
        if (entry.payload() instanceof Payload.Proposed proposed) {
            propose(entry.id(), now, proposed, answers);
        } else if (entry.payload() instanceof Payload.OpenSession asked) {
            open(entry.id(), now, asked, answers);
        } else if (entry.payload() instanceof Payload.MembersSet set) {
            members = set.members();
            chain.add(entry.id(), now, Kind.MEMBERS, 0);
        } else if (entry.payload() instanceof Payload.NoOp) {
            chain.add(entry.id(), now, Kind.NO_OP, 0);
        } else {
            throw new InvariantViolation("Group " + group + " cannot apply the entry " + entry.id() + " of the kind "
                    + entry.payload().getClass().getSimpleName() + ". A committed entry is never skipped.");
        }
        time = now;
        applied = entry.id();
    }

    private void open(EntryId id, LogTime now, Payload.OpenSession asked, @Nullable ReplyBatcher answers) {
        Sessions.Gateway gateway = new Sessions.Gateway(asked.life(), asked.node());
        long session = sessions.open(id.index(), gateway);
        chain.add(id, now, Kind.OPENED, session);
        if (answers != null) {
            answers.opened(gateway, session);
        }
    }

    private void propose(EntryId id, LogTime now, Payload.Proposed proposed, @Nullable ReplyBatcher answers) {
        Outcome outcome = sessions.answered(proposed);
        if (outcome == null) {
            CommandResult executed = applyCommand(id, now, proposed, answers);
            outcome = new Outcome(proposed.serial(), id.index(), executed.reply());
            sessions.remember(proposed.session(), outcome);
            chain.add(id, now, executed.kind(), executed.digest());
        } else {
            chain.add(id, now, Kind.answered(outcome.reply()), 0);
        }
        Sessions.Gateway gateway = sessions.gateway(proposed.session());
        if (answers != null && gateway != null) {
            answers.outcome(gateway, proposed.session(), outcome);
        }
    }

    private CommandResult applyCommand(
            EntryId id, LogTime now, Payload.Proposed proposed, @Nullable ReplyBatcher answers) {
        Meta meta = now.meta(id.index(), id.term());
        Command<?> command = decode(proposed, meta);
        String name = command.getClass().getName();
        Applied<S, ?> result;
        try {
            result = machine.apply(state, command, meta);
        } catch (OutOfMemoryError | InternalError | UnknownError fatal) {
            throw fatal; // ends the process
        } catch (Throwable thrown) { // includes the checked exceptions of Kotlin, Scala and Lombok, and other Errors
            throw new FoldFailed(group, meta.index(), name, "could not be folded", thrown);
        }
        state = result.state();
        CommandResult executed = outcome(result, name, meta, answers);
        history.add(id, now, proposed.command(), executed.reply());
        return executed;
    }

    private CommandResult outcome(Applied<S, ?> result, String name, Meta meta, @Nullable ReplyBatcher answers) {
        if (result.reason() != null) {
            return withoutDigest(ReplyLimits.declined(result.reason()));
        }
        if (result.reply() == null) {
            // A lookup of a missing key easily returns null. That must not stop every replica permanently.
            Reply.Unencodable none = ReplyLimits.none(name);
            if (answers != null) {
                answers.lost(meta.index(), name, new NullPointerException(none.why()));
            }
            return withoutDigest(none);
        }
        try {
            return encoded(result.reply(), name, meta, answers);
        } catch (Exception | StackOverflowError | AssertionError | LinkageError thrown) {
            if (answers != null) {
                answers.lost(meta.index(), name, thrown);
            }
            return withoutDigest(ReplyLimits.unencodable(name, ""));
        }
    }

    /**
     * A reply that fails verification is hashed like one that passes. The verdict may depend on the order of a hash
     * collection, which differs between replicas that have not diverged.
     */
    private CommandResult encoded(Object value, String command, Meta meta, @Nullable ReplyBatcher answers) {
        try {
            return hashed(value, codec.encode(value), command);
        } catch (Codec.CodecException e) {
            Encoded refused = e.refused();
            if (refused == null) {
                throw e;
            }
            CommandResult unverified = hashed(value, refused, command);
            if (answers != null) {
                answers.lost(meta.index(), command, e);
            }
            return new CommandResult(
                    ReplyLimits.unencodable(command, e.path()), unverified.kind(), unverified.digest());
        }
    }

    private CommandResult hashed(Object value, Encoded encoded, String command) {
        Reply reply = ReplyLimits.replied(encoded, command);
        return reply instanceof Reply.Unencodable tooLarge
                ? withoutDigest(tooLarge)
                : new CommandResult(
                        reply, Kind.REPLIED, chain.digest(encoded.manifest(), codec.canonical(value, encoded)));
    }

    /** Hashes only the kind of outcome, because an application may reword its rejections between versions. */
    private static CommandResult withoutDigest(Reply reply) {
        return new CommandResult(reply, Kind.carriedOut(reply), 0);
    }

    private Command<?> decode(Payload.Proposed proposed, Meta meta) {
        String manifest = proposed.command().manifest();
        try {
            if (codec.decode(proposed.command()) instanceof Command<?> command) {
                return command;
            }
        } catch (OutOfMemoryError | InternalError | UnknownError fatal) {
            throw fatal;
        } catch (Throwable thrown) {
            throw new FoldFailed(group, meta.index(), manifest, "could not be decoded", thrown);
        }
        throw new FoldFailed(
                group,
                meta.index(),
                manifest,
                "could not be folded",
                new IllegalArgumentException("the decoded value is not a Command"));
    }
}
