package io.murmuration.machine;

import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;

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
 * @since 0.1.0
 */
public final class StateMachine<S> {
    private final S initial;
    private final Map<Class<?>, Fold<S, Object, Object>> folds;
    private final Map<Class<?>, BiFunction<S, Object, Object>> answers;

    private StateMachine(
            S initial,
            Map<Class<?>, Fold<S, Object, Object>> folds,
            Map<Class<?>, BiFunction<S, Object, Object>> answers) {
        this.initial = initial;
        this.folds = Collections.unmodifiableMap(new LinkedHashMap<>(folds));
        this.answers = Collections.unmodifiableMap(new LinkedHashMap<>(answers));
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
     * @throws IllegalArgumentException if no fold is registered for that class
     */
    public Applied<S, ?> apply(S state, Command<?> command, Meta meta) {
        Class<?> type = typeOf(command);
        Fold<S, Object, Object> fold = folds.get(type);
        if (fold == null) {
            throw new IllegalArgumentException(noFold(type));
        }
        return Objects.requireNonNull(
                fold.apply(state, command, meta), () -> "The fold for " + name(type) + " returned null.");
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
     * @param observer called after each fold, on the same thread; an exception from it counts as a failure of the fold
     * @return a state machine with the same folds and query functions
     */
    public StateMachine<S> observed(Observer observer) {
        Map<Class<?>, Fold<S, Object, Object>> seen = new LinkedHashMap<>();
        folds.forEach((type, fold) -> seen.put(type, (state, command, meta) -> {
            Applied<S, Object> result = fold.apply(state, command, meta);
            if (result != null && command instanceof Command<?> known) {
                observer.folded(known, meta, state, result);
            }
            return result;
        }));
        return new StateMachine<>(initial, seen, answers);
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
     * @since 0.1.0
     */
    public static final class Builder<S> {
        private final S initial;
        private final Map<Class<?>, Fold<S, Object, Object>> folds = new LinkedHashMap<>();
        private final Map<Class<?>, BiFunction<S, Object, Object>> answers = new LinkedHashMap<>();

        private Builder(S initial) {
            this.initial = initial;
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
            Set<Class<?>> permitted = new LinkedHashSet<>();
            collect(queries, permitted);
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
            return covering(commands);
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
            Set<Class<?>> permitted = new LinkedHashSet<>();
            collect(family, permitted);
            for (Class<?> command : permitted) {
                if (!folds.containsKey(command)) {
                    throw new IllegalArgumentException(noFold(command));
                }
            }
            for (Class<?> command : folds.keySet()) {
                if (!permitted.contains(command)) {
                    throw new IllegalArgumentException(
                            name(command) + " has a fold but does not belong to " + name(family) + ".");
                }
            }
            return new StateMachine<>(initial, folds, answers);
        }

        private static void collect(Class<?> type, Set<Class<?>> into) {
            if (type.isEnum()) {
                into.add(type);
            } else if (type.isSealed()) {
                for (Class<?> permitted : type.getPermittedSubclasses()) {
                    collect(permitted, into);
                }
                if (!Modifier.isAbstract(type.getModifiers())) {
                    into.add(type);
                }
            } else if (Modifier.isFinal(type.getModifiers())) {
                into.add(type);
            } else {
                throw new IllegalArgumentException(
                        name(type) + " is open to subclasses, so its command types cannot be listed. Seal it, make it"
                                + " final, or make it a record.");
            }
        }
    }
}
