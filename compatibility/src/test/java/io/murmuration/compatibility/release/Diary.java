package io.murmuration.compatibility.release;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The plain state, and the entity, of the stopped clusters. Its names are in the stored data, so never change them or
 * what a fold returns.
 */
record Diary(List<Line> lines) {
    static final Diary EMPTY = new Diary(List.of());

    /** A command, with the position and time of its entry. */
    record Line(String text, String entry) {}

    sealed interface Change {
        String text();
    }

    record Write(String text) implements Change, Command<Long> {}

    /** Writes its text, and causes a timer and an effect that write {@link #consequences}. */
    record Plan(String text) implements Change, Command<Long> {
        List<String> consequences() {
            return List.of("timer of " + text, "effect of " + text);
        }
    }

    record Errand(Write result) {
        CompletionStage<?> run() {
            return CompletableFuture.completedFuture(result);
        }
    }

    List<String> texts() {
        return lines.stream().map(Line::text).toList();
    }

    Applied<Diary, Long> write(Change change, Meta meta) {
        List<Line> next = new ArrayList<>(lines);
        next.add(new Line(change.text(), meta.index() + "@" + meta.term() + " " + meta.time()));
        return Applied.of(new Diary(next), meta.index());
    }

    Applied<Diary, Long> plan(Plan plan, Meta meta) {
        return write(plan, meta)
                .schedule(
                        plan.text, Duration.ZERO, new Write(plan.consequences().get(0)))
                .emit(plan.text, new Errand(new Write(plan.consequences().get(1))));
    }
}
