package io.murmuration.sharding.shard;

import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Fold;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.FoldRules;
import io.murmuration.machine.internal.InheritedLimits;
import io.murmuration.machine.internal.InvalidKeys;
import io.murmuration.machine.internal.Refusals;
import io.murmuration.machine.spi.EntityRefused;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.page.PageRequests;
import io.murmuration.sharding.shard.Envelope.Receipt;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;

/**
 * The folds of a shard. The application's commands and queries pass through unchanged, and the commands that its folds
 * emit become envelopes. It uses no timer or effect key of its own. Replay depends on all of this.
 */
public final class ShardMachine<S> {
    private final ShardedGroup<S> definition;
    private final StateMachine<S> application;
    private final Set<Class<?>> sentTypes;

    private ShardMachine(ShardedGroup<S> definition, StateMachine<S> application) {
        this.definition = definition;
        this.application = application;
        this.sentTypes = Set.copyOf(definition.sentCommands());
    }

    /** The machine of shard 0. */
    public static <S> StateMachine<ShardState<S>> of(ShardedGroup<S> definition) {
        return definition.machine().spi().derive(application -> new ShardMachine<>(definition, application).build());
    }

    /** A sent command with the longest addressing, for a test kit that checks its size. */
    public static Object enveloped(ShardedGroup<?> definition, Object command) {
        return new Envelope<>(new UUID(-1, -1), definition.shards() - 1, Long.MAX_VALUE, command);
    }

    /** The machine of another shard. */
    static <S> StateMachine<ShardState<S>> numbered(StateMachine<ShardState<S>> first, int shard) {
        return first.spi()
                .startingAt(
                        new ShardState<>(Mailbox.empty(shard), first.initial().content()));
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // the application's builder has checked the types of the replies
    private StateMachine<ShardState<S>> build() {
        StateMachine.Builder<ShardState<S>> builder =
                StateMachine.startingFrom(new ShardState<>(Mailbox.empty(0), application.initial()));
        Fold<ShardState<S>, Command<?>, Object> local = (state, command, meta) -> {
            requireOwnEntity(definition, command, state.mailbox().shard());
            return apply(state.mailbox(), state.content(), command, meta);
        };
        Fold<ShardState<S>, Envelope<?>, Receipt> receive = this::receive;
        BiFunction<ShardState<S>, Query<?>, Object> answer =
                (state, query) -> application.answer(state.content(), query);
        application.commands().forEach(type -> builder.on((Class) type, (Fold) local));
        application.queries().forEach(type -> builder.answering((Class) type, (BiFunction) answer));
        if (application.options().entities()) {
            PageRequests.addTo(builder, application);
        }
        // Also if it sends nothing: an earlier or later release may.
        builder.on((Class) Envelope.class, (Fold) receive);
        builder.on(
                Pauses.Pause.class,
                (state, pause, meta) -> paused(state, state.mailbox().pauses().pause(pause, meta)));
        builder.on(
                Pauses.Resume.class,
                (state, resume, meta) -> paused(state, state.mailbox().pauses().resume(resume, meta)));
        copyOptions(builder);
        List<Class<?>> commands = new ArrayList<>(application.commands());
        commands.addAll(List.of(Envelope.class, Pauses.Pause.class, Pauses.Resume.class));
        return builder.coveringAll(commands);
    }

    private void copyOptions(StateMachine.Builder<?> builder) {
        MachineOptions options = application.options();
        options.effects().stream().filter(type -> !sentTypes.contains(type)).forEach(builder::emitting);
        if (!sentTypes.isEmpty()) {
            builder.spi().relaying(Envelope.class, definition.sentCommands());
        }
        if (options.rejectsOnException()) {
            builder.rejectingOnException();
        }
        InheritedLimits.copy(options, builder);
        builder.version(options.version());
        MachineOptions.Upgrade upgrade = options.upgrade();
        if (upgrade != null) {
            builder.version(options.version(), upgrade);
        }
    }

    /** The result of an effect, or a migration, is not routed. It must not create an entity that no query finds. */
    public static void requireOwnEntity(ShardedGroup<?> definition, Command<?> command, int shard) {
        EntityState<?> entities = EntityState.in(definition.machine().initial());
        if (entities != null
                && entities.schema().commands().isInstance(command)
                && entities.schema().keyOf(command) != null
                && definition.shardOf(command) != shard) {
            throw EntityRefused.elsewhere("The entity " + entities.schema().keyOf(command) + " is in another shard."
                    + " Let the handler return a command for the entity that emitted the effect, and emit this one"
                    + " from there.");
        }
    }

    /** The hot path. */
    private Applied<ShardState<S>, Object> apply(Mailbox before, S content, Command<?> command, Meta meta) {
        Applied<S, ?> result = application.apply(content, command, meta);
        Mailbox mailbox = before;
        List<Action> actions = result.actions();
        if (!actions.isEmpty() && !sentTypes.isEmpty()) {
            actions = new ArrayList<>(actions);
            for (int at = 0; at < actions.size(); at++) {
                if (actions.get(at) instanceof Action.Emit emit
                        && emit.effect() instanceof Command<?> sent
                        && sentTypes.contains(sent instanceof Enum<?> e ? e.getDeclaringClass() : sent.getClass())) {
                    int target = definition.shardOf(sent);
                    mailbox = mailbox.with(mailbox.sent().next(meta, target));
                    long sequence = mailbox.sent().last(target);
                    actions.set(
                            at,
                            new Action.Emit(
                                    emit.key(), new Envelope<>(mailbox.sent().sender(), target, sequence, sent)));
                }
            }
        }
        return new Applied<>(
                new ShardState<>(mailbox, result.state()),
                result.reply(),
                result.reason(),
                result.rejection(),
                actions);
    }

    private Applied<ShardState<S>, Receipt> receive(ShardState<S> state, Envelope<?> envelope, Meta meta) {
        Mailbox mailbox = state.mailbox();
        if (envelope.target() != mailbox.shard()) {
            return Applied.of(state, Receipt.WRONG_SHARD);
        }
        if (mailbox.received().contains(envelope.sender(), envelope.sequence())) {
            return Applied.of(state, Receipt.DUPLICATE);
        }
        if (mailbox.pauses().isPaused(meta)) {
            return Applied.of(state, Receipt.PAUSED);
        }
        Received received = mailbox.received().plus(envelope.sender(), envelope.sequence());
        Applied<ShardState<S>, Object> result =
                apply(mailbox.with(received), state.content(), (Command<?>) envelope.command(), meta);
        if (InvalidKeys.isRefusal(result)
                && state.content() instanceof EntityState<?> entities
                && FoldRules.of(entities.table()).keepsWork()) {
            throw Refusals.of(String.valueOf(result.reason())); // without a receipt, the sender keeps the command
        }
        Receipt receipt = result.reason() == null ? Receipt.APPLIED : Receipt.REJECTED;
        return new Applied<>(result.state(), receipt, null, null, result.actions());
    }

    private static <S> Applied<ShardState<S>, Pauses.Report> paused(
            ShardState<S> state, Applied<Pauses, Pauses.Report> result) {
        return new Applied<>(
                new ShardState<>(state.mailbox().with(result.state()), state.content()),
                result.reply(),
                result.reason());
    }
}
