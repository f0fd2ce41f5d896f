package io.murmuration.testkit.sim.shards;

import io.murmuration.EffectHandler;
import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Fold;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowCount;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.FromCaller;
import io.murmuration.machine.internal.InheritedLimits;
import io.murmuration.machine.internal.PageQuery;
import io.murmuration.machine.internal.PageSource;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.spi.StateWrapper;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.model.EffectIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a service so that each shard's state has its {@link History}, and each command of a caller or a fold a unique
 * id. The checks thereby do not depend on the identities that production code gives to sent commands.
 */
final class TracedService {
    /** Begins the name of a caller that tests the log, and that the application does not see. */
    private static final String MADE_UP = "#";

    /** A shard's state. */
    record Traced(Object content, History history) implements StateWrapper<Object> {
        @Override
        public Traced withContent(Object next) {
            return new Traced(next, history);
        }
    }

    /** A caller's command. A retry under an idempotency key has the id of the first call. */
    record Asked(
            long id,
            int shard,
            Command<?> command,
            @Nullable String caller) implements Command<Answer> {
        Asked(long id, int shard, Command<?> command) {
            this(id, shard, command, null);
        }

        /** Gives every other command an authenticated caller. */
        Asked sometimesAuthenticated() {
            return new Asked(id, shard, command, Math.floorMod(id, 2) == 1 ? MADE_UP + id : null);
        }

        Command<Answer> fromCaller() {
            return caller == null ? this : new FromCaller<>(caller, this);
        }
    }

    /** The entry that has sent a command, and the id of that effect. */
    record Sending(UUID group, long index, UUID effect) {}

    /** A sent command. {@code position} orders those of one sender. */
    record Parcel(long id, int shard, String effectKey, long position, Sending sending, Command<?> command)
            implements Command<Void>, RequestOrAnswer.Traced {}

    /** A query, or without one a read of the whole state. */
    record Look(int shard, @Nullable Query<?> query) implements Query<Answer> {}

    /** A query that reads a page. */
    record Browse(Query<Object> query, PageQuery<?, Object, Query<Object>, Object> parts) implements Query<Browsed> {
        /** Returns null for any other query. */
        @SuppressWarnings("unchecked") // the answer is only passed on
        static @Nullable Browse of(StateMachine<?> machine, Query<?> query) {
            var parts = PageQuery.of(machine, (Query<Object>) query);
            return parts == null ? null : new Browse((Query<Object>) query, parts);
        }

        PageSource source() {
            return parts.source().apply(query);
        }

        KeyRange range() {
            return parts.range().apply(query);
        }
    }

    /** The application's answer, with the page that it has received. */
    record Browsed(Page<Object> page, Object reply) {}

    /** A query that counts rows. */
    record Tally(Browse browse) implements Query<Tallied> {}

    /** The application's answer, with the count that it has received. */
    record Tallied(RowCount count, Object reply) {}

    /** Asks for the history up to the last multiple of {@code step} commands. */
    record Milestone(int shard, int step) implements Query<History> {
        History of(History history) {
            History at = history;
            while (at.length % step != 0 && at.previous != null) {
                at = at.previous;
            }
            return at;
        }
    }

    /** Asks whether the number of commands is odd. */
    record Parity(int shard) implements Query<Integer> {
        int of(History history) {
            return history.length % 2;
        }
    }

    /** The application's reply or rejection, with the history that it reflects. */
    record Answer(
            @Nullable Object reply,
            @Nullable String reason,
            @Nullable Object rejection,
            History history) {}

    private final ShardedGroup<Object> application;
    private final StateMachine<Object> inner;
    private final List<Class<?>> sentTypes;

    /** A key of each shard. */
    private final String[] keys;

    private TracedService(ShardedGroup<Object> application, StateMachine<Object> inner) {
        this.inner = inner;
        this.application = application;
        this.sentTypes = application.sentCommands();
        this.keys = new String[application.shards()];
        for (int number = 0, missing = keys.length; missing > 0; number++) {
            int shard = application.shardOf("k" + number);
            missing -= keys[shard] == null ? 1 : 0;
            keys[shard] = "k" + number;
        }
    }

    /** An effect without a handler succeeds with no result. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // the states and effects are passed only to the application's code
    static ShardedGroup<Traced> of(
            ShardedGroup<?> application, StateMachine<?> release, Map<Class<?>, EffectHandler<?>> handlers) {
        TracedService traced = new TracedService((ShardedGroup<Object>) application, (StateMachine<Object>) release);
        ShardedGroup<Traced> service = ShardedGroup.of(
                        application.name(),
                        traced.machine(),
                        Object.class,
                        traced::keyOf,
                        ShardSettings.ofShards(application.shards())
                                .withReplicationFactor(application.replicationFactor()))
                .routing(Look.class, look -> traced.keys[look.shard()])
                .routing(Milestone.class, milestone -> traced.keys[milestone.shard()])
                .routing(Parity.class, parity -> traced.keys[parity.shard()])
                .delivering(application.delivery());
        for (Class<?> effect : traced.ownEffects()) {
            EffectHandler<?> handler = handlers.entrySet().stream()
                    .filter(each -> each.getKey().isAssignableFrom(effect))
                    .<EffectHandler<?>>map(Map.Entry::getValue)
                    .findFirst()
                    .orElse((value, delivery) -> CompletableFuture.completedFuture(null));
            service = service.handling((Class) effect, (EffectHandler) handler);
        }
        return application.startsOnOneNode() ? service.startingOnOneNode() : service;
    }

    private String keyOf(Object command) {
        if (command instanceof Asked asked) {
            return keys[asked.shard()];
        }
        return keys[command instanceof Parcel parcel ? parcel.shard() : application.shardOf((Command<?>) command)];
    }

    private List<Class<?>> ownEffects() {
        return application.machine().options().effects().stream()
                .filter(type -> !sentTypes.contains(type))
                .toList();
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // the application's builder has checked the types of the replies
    private StateMachine<Traced> machine() {

        StateMachine.Builder<Traced> builder = StateMachine.startingFrom(new Traced(inner.initial(), History.EMPTY));
        // Timers, the results of effects and upgrades bring the application's own commands.
        Fold<Traced, Command<?>, Object> local = (state, command, meta) -> apply(state, command, 0, command, meta);
        inner.commands().forEach(type -> builder.on((Class) type, (Fold) local));
        builder.on(Asked.class, this::asked).on(Parcel.class, this::received);
        BiFunction<Traced, Look, Answer> look = (state, asked) -> new Answer(
                asked.query() == null
                        ? EntityState.detached(state.content())
                        : inner.answer(state.content(), asked.query()),
                null,
                null,
                state.history());
        builder.answering(Look.class, look)
                .answering(
                        Browse.class,
                        new PageQuery<Traced, Object, Browse, Browsed>(
                                Browse::source,
                                Browse::range,
                                (page, browse) -> new Browsed(
                                        page, browse.parts().answer().apply(page, browse.query()))))
                .answering(
                        Tally.class,
                        new PageQuery<Traced, Object, Tally, Tallied>(
                                tally -> tally.browse().source(),
                                tally -> tally.browse().range(),
                                (page, tally) -> {
                                    throw new IllegalStateException("A count reads no page.");
                                },
                                (count, tally) -> new Tallied(
                                        count,
                                        Objects.requireNonNull(
                                                        tally.browse().parts().counter())
                                                .apply(count, tally.browse().query()))))
                .answering(Milestone.class, (state, milestone) -> milestone.of(state.history()))
                .answering(Parity.class, (state, parity) -> parity.of(state.history()));
        ownEffects().forEach(builder::emitting);
        if (!sentTypes.isEmpty()) {
            builder.emitting(Parcel.class);
        }
        MachineOptions options = inner.options();
        if (options.rejectsOnException()) {
            builder.rejectingOnException();
        }
        InheritedLimits.copy(options, builder);
        builder.version(options.version());
        if (options.upgrade() != null) {
            builder.version(options.version(), options.upgrade());
        }
        List<Class<?>> commands = new ArrayList<>(inner.commands());
        commands.addAll(List.of(Asked.class, Parcel.class));
        return builder.coveringAll(commands);
    }

    private Applied<Traced, Answer> asked(Traced state, Asked asked, Meta meta) {
        Meta shown = (MADE_UP + asked.id()).equals(meta.caller().orElse(null))
                ? new Meta(
                        meta.index(),
                        meta.term(),
                        meta.time(),
                        meta.elapsed(),
                        meta.group(),
                        meta.version(),
                        meta.stamp())
                : meta;
        Applied<Traced, Object> result = apply(state, asked, asked.id(), asked.command(), shown);
        Answer answer = new Answer(
                result.reply(),
                result.reason(),
                result.rejection(),
                result.state().history());
        return new Applied<>(result.state(), answer, null, null, result.actions());
    }

    private Applied<Traced, Void> received(Traced state, Parcel parcel, Meta meta) {
        Applied<Traced, Object> result = apply(state, parcel, parcel.id(), parcel.command(), meta);
        return new Applied<>(result.state(), null, result.reason(), null, result.actions());
    }

    private Applied<Traced, Object> apply(Traced state, Command<?> logged, long id, Command<?> command, Meta meta) {
        Applied<Object, ?> result = inner.apply(state.content(), command, meta);
        History before = state.history();
        long hash = before.hashAfter(id, meta);
        List<Action> actions = new ArrayList<>();
        List<Parcel> sent = new ArrayList<>();
        int emitted = 0;
        for (Action action : result.actions()) {
            emitted += action instanceof Action.Emit ? 1 : 0;
            if (action instanceof Action.Emit emit
                    && emit.effect() instanceof Command<?> carried
                    && sentTypes.stream().anyMatch(type -> type.isInstance(carried))) {
                long position = ((long) before.length << Integer.SIZE) + sent.size();
                Parcel parcel = new Parcel(
                        hash + sent.size(),
                        application.shardOf(carried),
                        emit.key(),
                        position,
                        new Sending(
                                meta.group(),
                                meta.index(),
                                EffectIds.of(meta, EffectIds.emitters(result.state(), meta), emitted - 1)),
                        carried);
                sent.add(parcel);
                actions.add(new Action.Emit(emit.key(), parcel));
            } else {
                actions.add(action);
            }
        }
        return new Applied<>(
                new Traced(result.state(), before.then(hash, new History.Fold(command, meta, result), logged, sent)),
                result.reply(),
                result.reason(),
                result.rejection(),
                actions);
    }
}
