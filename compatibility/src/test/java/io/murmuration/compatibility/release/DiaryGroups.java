package io.murmuration.compatibility.release;

import io.murmuration.Group;
import io.murmuration.compatibility.release.Diary.Change;
import io.murmuration.compatibility.release.Diary.Errand;
import io.murmuration.compatibility.release.Diary.Plan;
import io.murmuration.compatibility.release.Diary.Write;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The groups that keep a {@link Diary}, as their plain state or as their only entity. */
final class DiaryGroups {
    private static final String KEY = "diary";

    record Read() implements Query<Diary> {}

    private DiaryGroups() {}

    /** Uses only the API of 0.1.0. */
    static Group<Diary> withoutPlans(String name) {
        return Group.of(
                name,
                StateMachine.startingFrom(Diary.EMPTY)
                        .on(Write.class, Diary::write)
                        .covering(Write.class));
    }

    static Group<Diary> plain(String name, Function<Errand, CompletionStage<?>> handler) {
        StateMachine<Diary> machine = StateMachine.startingFrom(Diary.EMPTY)
                .on(Write.class, Diary::write)
                .on(Plan.class, Diary::plan)
                .emitting(Errand.class)
                .covering(Change.class);
        return Group.of(name, machine).handling(Errand.class, (errand, delivery) -> handler.apply(errand));
    }

    /** {@code fault} changes each {@link Write} before it is folded, so that a member can diverge. */
    static Group<?> entities(String name, Function<Errand, CompletionStage<?>> handler, UnaryOperator<Write> fault) {
        StateMachine<Entities<Diary>> machine = Entities.startingFrom(Diary.EMPTY, Change.class, change -> KEY)
                .on(Write.class, (diary, write, meta) -> diary.write(fault.apply(write), meta))
                .on(Plan.class, Diary::plan)
                .answering(Read.class, read -> KEY, (diary, read) -> diary)
                .emitting(Errand.class)
                .build(Read.class);
        return Group.of(name, machine).handling(Errand.class, (errand, delivery) -> handler.apply(errand));
    }
}
