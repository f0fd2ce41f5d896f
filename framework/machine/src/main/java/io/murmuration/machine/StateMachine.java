package io.murmuration.machine;

import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.PageQuery;
import io.murmuration.machine.internal.Request;
import io.murmuration.machine.spi.MachineSpi;
import io.murmuration.machine.spi.Relayed;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Defines a replicated service: an initial state, a fold for each command type and a function for each query type. It
 * is immutable and independent of replication, so it can be tested as plain Java.
 *
 * <pre>{@code
 * StateMachine.startingFrom(0L)
 *     .fold(Add.class, (count, add) -> count + add.amount())
 *     .fold(Reset.class, (count, reset) -> 0L)
 *     .covering(Change.class);
 * }</pre>
 *
 * @param <S> the type of the state, an immutable value
 */
public final class StateMachine<S> {
    private final S initial;
    private final Map<Class<?>, Fold<S, Object, Object>> folds;
    private final Map<Class<?>, BiFunction<S, Object, Object>> answers;
    private final MachineOptions options;
    private final List<Observer> observers;
    private final Set<Class<?>> withoutReply;
    private final List<Class<?>> relayed;
    private final @Nullable StateMachine<S> origin;
    /** What a derived machine is without the observers of its origin; otherwise null. */
    private final @Nullable StateMachine<S> silent;

    private final MachineSpi<S> spi = new Spi();

    private StateMachine(Builder<S> built, MachineOptions options) {
        this.initial = built.initial;
        this.options = options;
        this.observers = List.of();
        this.withoutReply = new HashSet<>();
        built.folds.keySet().stream()
                .filter(type -> TypeArguments.of(type, Command.class) == Void.class)
                .forEach(withoutReply::add);
        this.folds = Collections.unmodifiableMap(new LinkedHashMap<>(built.folds));
        this.answers = Collections.unmodifiableMap(new LinkedHashMap<>(built.answers));
        this.relayed = List.copyOf(built.relayed);
        this.origin = null;
        this.silent = null;
    }

    private StateMachine(StateMachine<S> other, S initial, List<Observer> observers, @Nullable StateMachine<S> silent) {
        this.initial = initial;
        this.options = other.options;
        this.observers = List.copyOf(observers);
        this.withoutReply = other.withoutReply;
        this.folds = other.folds;
        this.answers = other.answers;
        this.relayed = other.relayed;
        this.origin = other.spi.origin();
        this.silent = silent;
    }

    /**
     * Starts building a state machine.
     *
     * @param initial the state before the first command
     * @param <S> the type of the state
     * @return a builder on which to register a fold for each command type
     */
    public static <S> Builder<S> startingFrom(S initial) {
        return new Builder<>(Objects.requireNonNull(initial, "The initial state must not be null."));
    }

    /**
     * Returns the state before the first command.
     *
     * @return the initial state
     */
    public S initial() {
        return initial;
    }

    /**
     * Returns the command types that have a fold.
     *
     * @return the classes, in registration order
     */
    public Collection<Class<?>> commands() {
        return folds.keySet();
    }

    /**
     * Returns the query types that have a function.
     *
     * @return the classes, in registration order
     */
    public Collection<Class<?>> queries() {
        return answers.keySet();
    }

    /**
     * Returns the options that were set on the builder.
     *
     * @return the options, with defaults for those that were not set
     */
    public MachineOptions options() {
        return options;
    }

    /**
     * Answers a query from the given state.
     *
     * @param state the state to query
     * @param query the query
     * @return the result of the function registered for the query's class
     * @throws IllegalArgumentException if no function is registered for that class
     */
    public Object answer(S state, Query<?> query) {
        Class<?> type = typeOf(query);
        BiFunction<S, Object, Object> answer = answers.get(type);
        if (answer == null) {
            throw new IllegalArgumentException(noAnswer(type));
        }
        return Objects.requireNonNull(
                answer.apply(state, query),
                () -> "The answer to " + name(type) + " is null; answer with a value, for example an Optional.");
    }

    /**
     * Applies a command to the given state.
     *
     * @param state the current state
     * @param command the command
     * @param meta the entry's index, term and time
     * @return the result of the fold registered for the command's class
     * @throws IllegalArgumentException if no fold is registered for that class or for a command that it schedules, or
     *     if it returns an effect or a rejection of a type that is not declared
     */
    public Applied<S, ?> apply(S state, Command<?> command, Meta meta) {
        Class<?> type = typeOf(command);
        Fold<S, Object, Object> fold = folds.get(type);
        if (fold == null) {
            throw new IllegalArgumentException(noFold(type));
        }
        Applied<S, ?> result = Objects.requireNonNull(
                fold.apply(state, command, meta), () -> "The fold for " + name(type) + " returned null.");
        if (result.rejection() != null || !result.actions().isEmpty()) {
            requireDeclared(type, result);
        }
        for (int at = 0; at < observers.size(); at++) {
            observers.get(at).folded(command, meta, state, result);
        }
        return result;
    }

    static void requireDeclaredRejection(Class<?> command, @Nullable Object rejection) {
        Class<?> declared = rejection == null ? null : TypeArguments.of(command, Rejects.class);
        if (rejection != null && (declared == null || !declared.isInstance(rejection))) {
            String value = name(typeOf(rejection));
            throw new IllegalArgumentException("The fold for " + name(command) + " rejected it with a " + value
                    + ", which it does not declare. Let it implement Rejects<" + value + ">.");
        }
    }

    private void requireDeclared(Class<?> command, Applied<S, ?> result) {
        requireDeclaredRejection(command, result.rejection());
        for (Action action : result.actions()) {
            if (action instanceof Action.Delete) {
                throw new IllegalArgumentException("The fold for " + name(command) + " calls delete(), which needs a"
                        + " machine of Entities. Return a state without the value instead.");
            }
            if (action instanceof Action.Publish published
                    && (options.publishing() == null
                            || !options.publishing().type().isInstance(published.event()))) {
                throw new IllegalArgumentException("The event " + name(typeOf(published.event()))
                        + " is not declared; pass its sealed interface to .publishing(...) on the builder.");
            }
            if (action instanceof Action.Schedule timer && !folds.containsKey(typeOf(timer.command()))) {
                throw new IllegalArgumentException(noFold(typeOf(timer.command())));
            }
            if (action instanceof Action.Emit emit && !options.effects().contains(typeOf(emit.effect()))) {
                Class<?> effect = typeOf(emit.effect());
                if (effect == Request.class) {
                    throw new IllegalArgumentException(
                            "The fold for " + name(command) + " calls request(), which needs a machine of Entities.");
                }
                throw new IllegalArgumentException("The effect " + name(effect) + " is not declared; add .emitting("
                        + effect.getSimpleName() + ".class).");
            }
        }
    }

    /** A listener for the commands that a state machine applies. */
    @FunctionalInterface
    public interface Observer {
        /**
         * Called after a command was applied.
         *
         * @param command the command
         * @param meta the entry's metadata
         * @param before the state that the fold received
         * @param result the fold's result
         */
        void folded(Command<?> command, Meta meta, Object before, Applied<?, ?> result);
    }

    /**
     * Returns a copy of this state machine that reports each applied command, for tests and tools that compare
     * replicas. A fold that throws is not reported.
     *
     * @param observer called after each fold, on the same thread; an exception from it counts as a failure of the fold,
     *     but is only logged if the leader has logged the result
     * @return a state machine with the same folds and query functions
     */
    public StateMachine<S> observed(Observer observer) {
        List<Observer> all = new ArrayList<>(observers);
        all.add(observer);
        return new StateMachine<>(this, initial, all, silent);
    }

    /** {@return the operations for libraries that run this machine, or build on it} */
    public MachineSpi<S> spi() {
        return spi;
    }

    private final class Spi implements MachineSpi<S>, PageQuery.Source {
        @Override
        public @Nullable Object functionOf(Class<?> query) {
            return answers.get(query);
        }

        @Override
        public <T> StateMachine<T> derive(Function<StateMachine<S>, StateMachine<T>> definition) {
            StateMachine<T> derived = definition.apply(StateMachine.this);
            return observers.isEmpty() && silent == null
                    ? derived
                    : new StateMachine<>(
                            derived,
                            derived.initial,
                            derived.observers,
                            definition.apply(unobserved()).spi().unobserved());
        }

        @Override
        public StateMachine<S> startingAt(S state) {
            return new StateMachine<>(
                    StateMachine.this,
                    Objects.requireNonNull(state, "The initial state must not be null."),
                    observers,
                    silent);
        }

        @Override
        public StateMachine<S> unobserved() {
            if (observers.isEmpty() && silent == null) {
                return StateMachine.this;
            }
            return new StateMachine<>(silent == null ? StateMachine.this : silent, initial, List.of(), null);
        }

        @Override
        public StateMachine<S> origin() {
            return origin == null ? StateMachine.this : origin;
        }

        @Override
        public List<Class<?>> relayed() {
            return relayed;
        }

        @Override
        public boolean repliesVoid(Command<?> command) {
            return withoutReply.contains(typeOf(command));
        }
    }

    /** An enum constant with a body has its own class. */
    private static Class<?> typeOf(Object asked) {
        return asked instanceof Enum<?> constant ? constant.getDeclaringClass() : asked.getClass();
    }

    private static String noFold(Class<?> command) {
        return "No fold for " + name(command) + "; add .on(" + command.getSimpleName() + ".class, ...).";
    }

    private static String noAnswer(Class<?> query) {
        return "No answer for " + name(query) + "; add .answering(" + query.getSimpleName() + ".class, ...).";
    }

    private static String name(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return outer == null ? type.getSimpleName() : name(outer) + "." + type.getSimpleName();
    }

    /**
     * Builds a state machine from folds and query functions. Not thread-safe.
     *
     * @param <S> the type of the state
     */
    public static final class Builder<S> {
        private S initial;
        private final Map<Class<?>, Fold<S, Object, Object>> folds = new LinkedHashMap<>();
        private final Map<Class<?>, BiFunction<S, Object, Object>> answers = new LinkedHashMap<>();
        private final Set<Class<?>> effects = new LinkedHashSet<>();
        private final Set<Class<?>> relayed = new LinkedHashSet<>();
        private boolean rejectsOnException;
        private MachineOptions.Backlog backlog = MachineOptions.Backlog.DEFAULT;
        private MachineOptions.Retention retention = MachineOptions.Retention.DEFAULT;
        private boolean limitsKeyBytes;
        private boolean refusesKeys;
        private MachineOptions.@Nullable Publishing publishing;
        private int version;
        private MachineOptions.@Nullable Upgrade upgrade;

        private Builder(S initial) {
            this.initial = initial;
        }

        /** A copy with another initial state. */
        Builder<S> startingAt(S state) {
            Builder<S> copy = new Builder<>(state);
            copy.folds.putAll(folds);
            copy.answers.putAll(answers);
            copy.effects.addAll(effects);
            copy.relayed.addAll(relayed);
            copy.rejectsOnException = rejectsOnException;
            copy.backlog = backlog;
            copy.retention = retention;
            copy.limitsKeyBytes = limitsKeyBytes;
            copy.refusesKeys = refusesKeys;
            copy.publishing = publishing;
            copy.version = version;
            copy.upgrade = upgrade;
            return copy;
        }

        /**
         * Registers a fold whose reply is the new state.
         *
         * @param type the command's concrete class
         * @param fold computes the next state from the state and the command
         * @param <C> the type of the command, which must declare the state as its reply type
         * @return this builder
         * @throws IllegalArgumentException if the class already has a fold, or is abstract
         */
        public <C extends Command<S>> Builder<S> fold(Class<C> type, BiFunction<S, C, S> fold) {
            return on(type, (state, command, meta) -> {
                S next = Objects.requireNonNull(
                        fold.apply(state, command), () -> "The fold for " + name(type) + " returned no state.");
                return Applied.of(next, next);
            });
        }

        /**
         * Registers a fold that returns its own reply or rejects the command.
         *
         * @param type the command's concrete class
         * @param fold the fold; the compiler checks its reply against the type that the command declares
         * @param <R> the type of the reply
         * @param <C> the type of the command
         * @return this builder
         * @throws IllegalArgumentException if the class already has a fold, or is abstract
         */
        @SuppressWarnings("unchecked") // a fold only receives commands of the class that is its key
        public <R, C extends Command<R>> Builder<S> on(Class<C> type, Fold<S, C, R> fold) {
            requireConcrete(type, "a fold");
            if (folds.putIfAbsent(type, (Fold<S, Object, Object>) (Fold<S, ?, ?>) fold) != null) {
                throw new IllegalArgumentException(name(type) + " has a fold already; remove one of the two.");
            }
            return this;
        }

        /**
         * Registers the function that answers a query.
         *
         * @param type the query's concrete class
         * @param answer a pure function of the state and the query; the compiler checks its result against the type
         *     that the query declares. It runs on the thread that applies commands on the answering node, so it must be
         *     fast and must not block
         * @param <R> the type of the reply
         * @param <Q> the type of the query
         * @return this builder
         * @throws IllegalArgumentException if the class already has a function, or is abstract
         */
        @SuppressWarnings("unchecked") // a function only receives queries of the class that is its key
        public <R, Q extends Query<R>> Builder<S> answering(Class<Q> type, BiFunction<S, Q, R> answer) {
            requireConcrete(type, "an answer");
            if (answers.putIfAbsent(type, (BiFunction<S, Object, Object>) (BiFunction<S, ?, ?>) answer) != null) {
                throw new IllegalArgumentException(name(type) + " has an answer already; remove one of the two.");
            }
            return this;
        }

        /**
         * Declares effects that folds may {@linkplain Applied#emit emit}. Each needs a handler, which is registered
         * with {@code Group#handling}. To bound the backlog, the leader then folds each command once more before it
         * logs it.
         *
         * @param type a record, an enum, or a sealed interface of several
         * @return this builder
         * @throws IllegalArgumentException if the type is open to subclasses
         */
        public Builder<S> emitting(Class<?> type) {
            collect(type, effects, "effect");
            return this;
        }

        /**
         * Gives the machine a {@code Feed}, to which folds may {@linkplain Applied#publish publish}. The oldest events
         * are dropped at either limit, whether or not they were read. In a deployed service, folds must begin to
         * publish under a new {@link #version(int)}, and all later releases must keep this declaration.
         *
         * @param type a record, an enum, or a sealed interface of all events
         * @param time how long an event is kept, measured in {@link Meta#elapsed}
         * @param bytes the maximum size of the events of one group or shard. Unless
         *     {@code murmuration.entities.storage} is {@code disk}, a replica keeps at most 64 MiB, and at most an
         *     eighth of its share of the memory for data
         * @return this builder
         * @throws IllegalArgumentException if the type is open to subclasses, a limit is out of range, or the machine
         *     already publishes another type
         */
        public Builder<S> publishing(Class<?> type, Duration time, long bytes) {
            collect(type, new HashSet<>(), "event");
            if (publishing != null && !publishing.type().equals(type)) {
                throw new IllegalArgumentException("A machine has one feed. Give " + name(publishing.type()) + " and "
                        + name(type) + " a common sealed interface, and declare that.");
            }
            publishing = new MachineOptions.Publishing(type, time, bytes);
            return this;
        }

        /** {@return the declarations for libraries that build on another machine} */
        public MachineSpi.Builder<S> spi() {
            return (carrier, commands) -> {
                if (!Relayed.class.isAssignableFrom(carrier)) {
                    throw new IllegalArgumentException(
                            name(carrier) + " cannot carry commands; let it implement Relayed.");
                }
                relayed.addAll(commands);
                return emitting(carrier);
            };
        }

        /**
         * Limits the undelivered effects; by default to 100,000 and 64 MiB. One key may use a tenth of each limit. At a
         * limit, a command that would emit is refused as overloaded, and such a timer waits for room. A machine with
         * partitions keeps half of each limit for the partitions that hold little.
         *
         * @param count the maximum number of effects
         * @param bytes their maximum size
         * @return this builder
         * @throws IllegalArgumentException if a limit is not positive
         */
        public Builder<S> limitingEffects(int count, long bytes) {
            backlog = new MachineOptions.Backlog(count, bytes);
            return this;
        }

        /**
         * Sets how long idempotency keys are kept, and a size that holds in the heap and on disk. A change reaches all
         * replicas through the log when a node that has it becomes leader.
         *
         * @param time the time after a key's first use, measured in {@link Meta#elapsed}
         * @param bytes the maximum size of keys and replies, 4 KiB to 1 GiB; beyond it the oldest are dropped early
         * @return this builder
         * @throws IllegalArgumentException if a value is out of range
         */
        public Builder<S> retainingKeys(Duration time, long bytes) {
            retention = new MachineOptions.Retention(time, bytes);
            limitsKeyBytes = true;
            return this;
        }

        /**
         * Sets how long idempotency keys are kept; by default 24 hours. Keys and replies may use 64 MiB. While all
         * members keep a machine's entities on disk, {@code murmuration.entities.key-bytes-max} raises that size.
         *
         * @param time the time after a key's first use, measured in {@link Meta#elapsed}
         * @return this builder
         * @throws IllegalArgumentException if the time is out of range
         */
        public Builder<S> retainingKeys(Duration time) {
            retention = new MachineOptions.Retention(time, MachineOptions.Retention.DEFAULT.bytes());
            limitsKeyBytes = false;
            return this;
        }

        /**
         * Makes the group keep every idempotency key for its whole time. When the keys have reached their size, a
         * command with a new key fails with {@code NotAppliedException.Overloaded} until older ones expire. Retries and
         * commands without a key still pass. The leader decides in a dry run, as for {@link #rejectingOnException}.
         *
         * @return this builder
         */
        public Builder<S> refusingKeysWhenFull() {
            refusesKeys = true;
            return this;
        }

        /**
         * Makes an exception in a fold reject that command. Without this, it stops every replica of a plain state. The
         * leader folds each command once before it logs it. If that throws, it logs a rejection in its place, which no
         * replica and no later release ever folds. The caller gets {@code NotAppliedException.FoldThrew}, and its
         * idempotency key retains that failure. A timer or an effect's result is set aside for an operator to retry, up
         * to 64 MiB in each group, and is dropped beyond that. A sent command is retried.
         *
         * <p>Use it with an immutable state. It does not cover an {@code OutOfMemoryError}, an undecodable command or
         * an upgrade command, which still stop the replicas of a plain state.
         *
         * @return this builder
         */
        public Builder<S> rejectingOnException() {
            rejectsOnException = true;
            return this;
        }

        /**
         * Declares the highest machine version that these folds implement. The group activates it at one log index,
         * once all members have it. Folds select their behavior by {@link Meta#version}, and must keep that of earlier
         * versions.
         *
         * @param highest the version, from 0
         * @return this builder
         * @throws IllegalArgumentException if the version is negative
         */
        public Builder<S> version(int highest) {
            if (highest < 0) {
                throw new IllegalArgumentException("The machine version is " + highest + "; it must not be negative.");
            }
            version = highest;
            return this;
        }

        /**
         * Declares a machine version like {@link #version(int)}, with a command that is applied at each activation.
         *
         * @param highest the version, from 0
         * @param migration creates the command from the old and the new version
         * @return this builder
         * @throws IllegalArgumentException if the version is negative
         */
        public Builder<S> version(int highest, MachineOptions.Upgrade migration) {
            upgrade = Objects.requireNonNull(migration);
            return version(highest);
        }

        private static void requireConcrete(Class<?> type, String what) {
            if (Modifier.isAbstract(type.getModifiers()) && !type.isEnum()) {
                throw new IllegalArgumentException(
                        name(type) + " is abstract; give " + what + " for each record that implements it.");
            }
        }

        /**
         * Builds the state machine, and checks that every command type has a fold and every query type has a function.
         *
         * @param commands the sealed interface of all commands
         * @param queries the sealed interface of all queries
         * @return the state machine
         * @throws IllegalArgumentException as described for {@link #covering(Class)}, for both commands and queries
         */
        public StateMachine<S> covering(Class<?> commands, Class<?> queries) {
            requireAnswers(queries);
            return covering(commands);
        }

        void requireAnswers(Class<?> queries) {
            Set<Class<?>> permitted = new LinkedHashSet<>();
            collect(queries, permitted, "query");
            for (Class<?> query : permitted) {
                if (!answers.containsKey(query)) {
                    throw new IllegalArgumentException(noAnswer(query));
                }
            }
            for (Class<?> query : answers.keySet()) {
                if (!permitted.contains(query)) {
                    throw new IllegalArgumentException(
                            name(query) + " has an answer but does not belong to " + name(queries) + ".");
                }
            }
        }

        /**
         * Builds the state machine, and checks that every command type has a fold. Registered queries are included
         * without a completeness check.
         *
         * @param family the sealed interface of all commands
         * @return the state machine
         * @throws IllegalArgumentException if the hierarchy is not sealed down to final classes, one of its commands
         *     has no fold, or a fold is registered for a command outside it
         */
        public StateMachine<S> covering(Class<?> family) {
            return coveringAll(List.of(family));
        }

        /**
         * Builds the state machine like {@link #covering(Class)}, for commands of several families.
         *
         * @param families sealed interfaces, or the classes of single commands
         * @return the state machine
         * @throws IllegalArgumentException as described for {@link #covering(Class)}
         */
        public StateMachine<S> coveringAll(Collection<Class<?>> families) {
            Set<Class<?>> permitted = new LinkedHashSet<>();
            families.forEach(family -> collect(family, permitted, "command"));
            permitted.addAll(relayed);
            effects.stream().filter(Relayed.class::isAssignableFrom).forEach(permitted::add);
            for (Class<?> command : permitted) {
                if (!folds.containsKey(command)) {
                    throw new IllegalArgumentException(noFold(command));
                }
            }
            for (Class<?> command : folds.keySet()) {
                if (!permitted.contains(command)) {
                    throw new IllegalArgumentException(name(command) + " has a fold but does not belong to "
                            + String.join(
                                    " or ",
                                    families.stream().map(StateMachine::name).toList()) + ".");
                }
            }
            MachineOptions options = new MachineOptions(
                    rejectsOnException,
                    List.copyOf(effects),
                    backlog,
                    retention,
                    version,
                    upgrade,
                    EntityState.in(initial) != null,
                    limitsKeyBytes,
                    refusesKeys,
                    publishing);
            return new StateMachine<>(this, options);
        }

        private static void collect(Class<?> type, Set<Class<?>> into, String kind) {
            if (type.isEnum()) {
                into.add(type);
            } else if (type.isSealed()) {
                for (Class<?> permitted : type.getPermittedSubclasses()) {
                    collect(permitted, into, kind);
                }
                if (!Modifier.isAbstract(type.getModifiers())) {
                    into.add(type);
                }
            } else if (Modifier.isFinal(type.getModifiers())) {
                into.add(type);
            } else {
                throw new IllegalArgumentException(name(type) + " is open to subclasses, so its " + kind
                        + " types cannot be listed. Seal it, make it final, or make it a record.");
            }
        }
    }
}
