package io.murmuration.testkit.replay;

import io.murmuration.machine.Action;
import io.murmuration.machine.Answer;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Index;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.Rows;
import io.murmuration.machine.Table;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The types and the fold of the recorded application. The recordings depend on their names and behavior, so only add
 * instructions.
 *
 * <p>A command holds a program such as {@code add 1, timer t 100 > throw}. Commas separate its instructions. The part
 * after the first {@code >} is the program of each timer, effect result, sent command and request that they create.
 */
final class Programs {
    static final Table<Item> ITEMS = Table.of("items", Item.class);
    static final Index<Item, Integer> BY_RANK = ITEMS.index("rank", Item::rank);
    static final Index<Item, String> BY_TEXT =
            ITEMS.index("text", Item::text).addedIn(1).removedIn(3);

    /** The instruction {@code fail} throws until this much log time has elapsed. */
    static final Duration FAILS_FOR = Duration.ofSeconds(5);

    sealed interface Change {
        String key();
    }

    record Do(String key, String program) implements Change, Command<String>, Rejects<Reason> {}

    record Touch(String key) implements Change, Command<Void> {}

    /** Only the tagged encoding preserves the class of the set. */
    record Echo(String key, Set<String> names) implements Change, Command<Echo> {}

    /** A command for the second kind of entities. */
    record Other(String key, String program) implements Command<String> {}

    record Reason(long value, String text) {}

    record Mail(String key, String program) {}

    record Event(String text) {}

    record Item(int rank, String text) {}

    interface Value<S> {
        long value();

        S plus(long amount, String text);
    }

    record Box(long value, String note) implements Value<Box> {
        @Override
        public Box plus(long amount, String text) {
            return new Box(value + amount, note + text);
        }
    }

    /** A state that folds modify. The note {@code -} shrinks it. */
    record Pile(List<Long> amounts) implements Value<Pile> {
        @Override
        public long value() {
            return amounts.stream().mapToLong(amount -> amount).sum();
        }

        @Override
        public Pile plus(long amount, String text) {
            if (text.equals("-")) {
                amounts.remove(0);
                return this;
            }
            amounts.add(amount);
            amounts.addAll(Collections.nCopies(text.length(), 0L));
            return this;
        }
    }

    private Programs() {}

    static <S extends Value<S>> Applied<S, String> run(S state, Rows rows, String key, String program, Meta meta) {
        String[] parts = program.split(" > ", 2);
        Applied<S, String> result = Applied.of(state, "was " + state.value());
        for (String instruction : parts[0].split(", ", -1)) {
            result =
                    step(result, rows, instruction.split(" ", -1), new Do(key, parts.length > 1 ? parts[1] : ""), meta);
        }
        return result;
    }

    /** The sender runs what follows {@code answer >} in its request, or else notes the answer. */
    static Applied<Box, Void> answered(Box box, Rows rows, String program, Answer<String> answer, Meta meta) {
        if (!program.startsWith("answer > ")) {
            return Applied.of(new Box(box.value(), answer.outcome() + " " + answer.reply() + " " + answer.rejection()));
        }
        Applied<Box, String> result = run(box, rows, "b", program.substring("answer > ".length()), meta);
        return new Applied<>(result.state(), null, result.reason(), null, result.actions());
    }

    private static <S extends Value<S>> Applied<S, String> step(
            Applied<S, String> result, Rows rows, String[] words, Do next, Meta meta) {
        S state = result.state();
        String name = words.length > 1 ? text(words[1]) : "";
        int number = words.length > 2 ? Integer.parseInt(words[2]) : 1;
        Mail mail = new Mail(next.key(), next.program());
        return switch (words[0]) {
            case "", "answer" -> result;
            case "add" -> with(result, state.plus(Long.parseLong(name), ""), result.reply());
            case "note" -> with(result, state.plus(0, name), result.reply());
            case "reply" -> with(result, state, name.isEmpty() ? null : name);
            case "meta" ->
                with(
                        result,
                        state,
                        List.of(
                                        meta.time(),
                                        meta.elapsed(),
                                        meta.version(),
                                        meta.stamp(),
                                        meta.id(),
                                        meta.newRandom().nextLong())
                                .toString());
            case "reject" -> Applied.<S, String>rejected(state, "no" + name).withActions(result.actions());
            case "reject-typed" -> Applied.rejectedWith(state, new Reason(state.value(), name));
            case "throw" -> fail();
            case "lack-class" -> throw new NoClassDefFoundError("Helper");
            case "fail" -> meta.elapsed().compareTo(FAILS_FOR) < 0 ? fail() : result;
            case "caller" -> with(result, state.plus(0, meta.caller().orElse("none")), result.reply());
            case "call" ->
                with(result, state, rows.call(new Do(name, next.program())).reply());
            case "try" ->
                with(result, state, rows.tryCall(new Do(name, next.program())).reply());
            case "call-unread" -> {
                rows.call(new Do(name, next.program()));
                yield result;
            }
            case "call-other" ->
                with(result, state, rows.call(new Other(name, next.program())).reply());
            case "overflow" -> throw new StackOverflowError();
            case "allocate" -> throw new OutOfMemoryError("Java heap space");
            case "timer" -> result.schedule(name, Duration.ofMillis(number), next);
            case "timer-at" -> result.scheduleAt(name, meta.clock().plusMillis(number), next);
            case "cancel" -> result.cancel(name);
            case "emit" -> result.withActions(Collections.nCopies(number, new Action.Emit(name, mail)));
            case "stall" ->
                result.withActions(Collections.nCopies(
                        Integer.parseInt(name), new Action.Emit("stuck", new Mail(next.key(), ""))));
            case "emit-for" -> result.emit("mail", new Mail(name, next.program()));
            case "emit-touch" -> result.emit(name, new Touch(next.key()));
            case "send" -> result.emit("sent", new Do(name, text(next.program())));
            case "request" -> result.request("asked", new Do(name, text(next.program())));
            case "request-stuck" -> result.request("stuck", new Do(name, next.program()));
            case "request-other" -> result.request("asked", new Other(name, next.program()));
            case "publish" -> result.withActions(Collections.nCopies(number, new Action.Publish("", new Event(name))));
            case "delete" -> result.delete();
            default -> with(result, state, useRows(rows, words[0], name, number));
        };
    }

    private static <S> Applied<S, String> fail() {
        throw new IllegalStateException("on purpose");
    }

    private static String useRows(Rows rows, String instruction, String name, int number) {
        switch (instruction) {
            case "put" -> rows.put(ITEMS, name, new Item(number, ""));
            case "fill" -> IntStream.range(0, number).forEach(at -> rows.put(ITEMS, "r" + at, new Item(at, name)));
            case "undeclared" -> rows.put(Table.of("undeclared", Item.class), "r", new Item(0, ""));
            case "remove" -> rows.delete(ITEMS, name);
            case "keep" -> rows.keepOnRejection();
            case "texts" -> rows.page(BY_TEXT.all());
            case "top" -> {
                return rows.page(BY_RANK.all().descending().limitedTo(2))
                        .values()
                        .toString();
            }
            default -> throw new IllegalArgumentException("The instruction " + instruction + " is unknown.");
        }
        return "written";
    }

    private static <S> Applied<S, String> with(Applied<S, String> result, S state, String reply) {
        return Applied.of(state, reply).withActions(result.actions());
    }

    /** Expands {@code *500} to a text of that length, which keeps the commands short. */
    private static String text(String word) {
        return word.startsWith("*") ? "x".repeat(Integer.parseInt(word.substring(1))) : word;
    }
}
