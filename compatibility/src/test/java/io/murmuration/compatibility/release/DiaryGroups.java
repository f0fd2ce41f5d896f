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

/** The groups that keep a {@link Diary}, as their plain state or as their only entity. */
final class DiaryGroups {
    private static final String KEY = "diary";

    record Read() implements Query<Diary> {}

    private DiaryGroups() {}

    static Group<Diary> plain(String name, Function<Errand, CompletionStage<?>> handler) {
        StateMachine<Diary> machine = StateMachine.startingFrom(Diary.EMPTY)
                .on(Write.class, Diary::write)
                .on(Plan.class, Diary::plan)
                .emitting(Errand.class)
                .covering(Change.class);
        return Group.of(name, machine).handling(Errand.class, (errand, delivery) -> handler.apply(errand));
    }

    static Group<?> entities(String name, Function<Errand, CompletionStage<?>> handler) {
        StateMachine<Entities<Diary>> machine = Entities.startingFrom(Diary.EMPTY, Change.class, change -> KEY)
                .on(Write.class, Diary::write)
                .on(Plan.class, Diary::plan)
                .answering(Read.class, read -> KEY, (diary, read) -> diary)
                .emitting(Errand.class)
                .build(Read.class);
        return Group.of(name, machine).handling(Errand.class, (errand, delivery) -> handler.apply(errand));
    }
}
