package io.murmuration.machine;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.EntityTable;
import io.murmuration.machine.internal.FoldRules;
import io.murmuration.machine.internal.RequestOrAnswer;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** A machine of two kinds as plain Java, whose commands carry their folds. Its table acts like that of a dry run. */
final class ScriptedEntities {
    static final Table<Integer> NUMBERS = Table.of("numbers", Integer.class);
    static final Index<Integer, Integer> VALUE = NUMBERS.index("value", number -> number);

    interface Body {
        Applied<Long, Void> apply(long entity, Rows rows);
    }

    record Run(String key, Body body) implements Command<Void> {}

    record Other(String key, Body body) implements Command<Void> {}

    record Read(String key, BiFunction<Long, Rows, Object> body) implements Query<Object> {}

    record Listed(KeyRange range) implements Query<Page<Long>> {}

    final List<Meta> metas = new ArrayList<>();
    final List<String> warnings = new ArrayList<>();
    int level = FeatureLevel.LATEST;
    boolean dryRun = true;
    int writes;
    Answer<Void> answer;
    Entities<Long> state;

    private final StateMachine<Entities<Long>> machine;
    private Body onAnswer;
    private long index;

    ScriptedEntities() {
        machine = Entities.startingFrom(0L, Run.class, Run::key)
                .table(NUMBERS)
                .index(VALUE)
                .index(Index.of("balance", Long.class, balance -> balance))
                .onRows(Run.class, (entity, rows, run, meta) -> {
                    metas.add(meta);
                    return run.body().apply(entity, rows);
                })
                .answeringRows(
                        Read.class,
                        Read::key,
                        (entity, rows, read) -> read.body().apply(entity, rows))
                .paging(Listed.class, Listed::range, (page, listed) -> page)
                .calling(Run.class, Other.class, Read.class, Listed.class)
                .onAnswer(Run.class, (entity, rows, run, result, meta) -> answered(entity, rows, result))
                .kind(
                        "others",
                        Entities.startingFrom(0L, Other.class, Other::key)
                                .onRows(
                                        Other.class,
                                        (entity, rows, other, meta) ->
                                                other.body().apply(entity, rows))
                                .onAnswer(
                                        Run.class, (entity, rows, run, result, meta) -> answered(entity, rows, result)))
                .emitting(Run.class)
                .publishing(String.class, Duration.ofDays(1), 1 << 20)
                .build();
        EntityState<Long> initial = (EntityState<Long>) machine.initial();
        state = initial.with(observed(Cells.class, initial.table()));
    }

    private Applied<Long, Void> answered(long entity, Rows rows, Answer<Void> result) {
        answer = result;
        return onAnswer.apply(entity, rows);
    }

    private <T> T observed(Class<T> type, Object target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            writes += method.getName().equals("with") ? 1 : 0;
            return switch (method.getName()) {
                case "isDryRun" -> dryRun;
                case "rules" -> new FoldRules(true, true, level >= FeatureLevel.LOGGED_RESULTS);
                case "warn" -> warnings.add((String) args[0]);
                case "with", "endingCall" -> observed(Cells.class, method.invoke(target, args));
                case "slot" -> observed(EntityTable.Slot.class, method.invoke(target, args));
                default -> method.invoke(target, args);
            };
        }));
    }

    static Run idle(String key) {
        return new Run(key, (entity, rows) -> Applied.of(entity));
    }

    Applied<?, ?> apply(Command<?> command) {
        var result = machine.apply(state, command, new Meta(++index, 1, Instant.EPOCH, Duration.ZERO));
        state = result.state();
        return result;
    }

    Object read(Query<?> query) {
        return machine.answer(state, query);
    }

    /** Folds the entity {@code a}. */
    Applied<?, ?> run(Body body) {
        return apply(new Run("a", body));
    }

    /** The request or answer that a result begins with. */
    static RequestOrAnswer<?> sentBy(Applied<?, ?> result) {
        return (RequestOrAnswer<?>) ((Action.Emit) result.actions().get(0)).effect();
    }

    /** Applies a request, and then its answer with the given fold. */
    Applied<?, ?> settle(RequestOrAnswer<?> request, Body fold) {
        return deliver(sentBy(apply(request)), fold);
    }

    Applied<?, ?> deliver(RequestOrAnswer<?> response, Body fold) {
        onAnswer = fold;
        return apply(response);
    }
}
