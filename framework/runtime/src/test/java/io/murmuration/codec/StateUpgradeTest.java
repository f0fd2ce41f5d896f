package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.EncodedState;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** After the state type changes, the new version reads old snapshots, and nodes of both versions still agree. */
class StateUpgradeTest {
    private static final long MAX = 1 << 20;

    private static final Meta META = new Meta(1, 1, Instant.EPOCH, Duration.ZERO);

    private static ActorSystem<Void> system;

    sealed interface Change extends Command<Integer> {}

    record Lend(String book, String reader) implements Change {}

    record Return(String book) implements Change {}

    /** The state as it was. */
    interface Before {
        record Shelf(Map<String, String> lent) {}

        static StateMachine<Shelf> machine() {
            return StateMachine.startingFrom(new Shelf(Map.of()))
                    .on(Lend.class, (shelf, lend, meta) -> lent(with(shelf.lent(), lend.book(), lend.reader())))
                    .on(Return.class, (shelf, back, meta) -> lent(without(shelf.lent(), back.book())))
                    .covering(Change.class);
        }

        private static Applied<Shelf, Integer> lent(Map<String, String> lent) {
            return Applied.of(new Shelf(lent), lent.size());
        }
    }

    /** The state of the next version. */
    interface After {
        // sample state begins
        /** Either form of the state. Folds and queries call loans() to get the new one. */
        sealed interface Library {
            Loans loans();
        }

        /** The old state, with its name and components unchanged. It is only read from old snapshots. */
        record Shelf(Map<String, String> lent) implements Library {
            @Override
            public Loans loans() {
                Map<String, Loan> loans = new TreeMap<>();
                lent.forEach((book, reader) -> loans.put(book, new Loan(reader, Optional.empty())));
                return new Loans(loans);
            }
        }

        record Loans(Map<String, Loan> byBook) implements Library {
            @Override
            public Loans loans() {
                return this;
            }
        }

        record Loan(String reader, Optional<String> note) {}
        // sample state ends

        static StateMachine<Library> machine() {
            return StateMachine.<Library>startingFrom(new Loans(Map.of()))
                    .on(Lend.class, (library, lend, meta) -> {
                        Loan loan = new Loan(lend.reader(), Optional.empty());
                        return lent(with(library.loans().byBook(), lend.book(), loan));
                    })
                    .on(
                            Return.class,
                            (library, back, meta) ->
                                    lent(without(library.loans().byBook(), back.book())))
                    .covering(Change.class);
        }

        private static Applied<Library, Integer> lent(Map<String, Loan> loans) {
            return Applied.of(new Loans(loans), loans.size());
        }
    }

    @BeforeAll
    static void start() {
        system = CodecUserTest.system("");
    }

    @AfterAll
    static void stop() {
        ActorTestKit.shutdown(system);
    }

    /** Each node migrates at a different index: that of its snapshot when the new version started. */
    @Test
    void aSnapshotOfTheFormerShapeIsReadWhereverItWasTakenAndAllNodesAgree() {
        List<Change> log = List.of(
                new Lend("Emma", "ann"), new Lend("Ulysses", "ben"), new Return("Emma"), new Lend("Emma", "cem"));
        List<Object> replies = new ArrayList<>();
        After.Library throughout = folded(After.machine(), new After.Loans(Map.of()), log, replies);

        for (int taken = 0; taken <= log.size(); taken++) {
            List<Object> said = new ArrayList<>();
            Before.Shelf before = folded(Before.machine(), new Before.Shelf(Map.of()), log.subList(0, taken), said);
            After.Library read = read(before);
            After.Library after = folded(After.machine(), read, log.subList(taken, log.size()), said);

            assertThat(read).isEqualTo(new After.Shelf(before.lent()));
            assertThat(after.loans()).isEqualTo(throughout);
            assertThat(said).isEqualTo(replies);
        }
    }

    /** Decodes with the next version, as if the classes had the same name. */
    private static After.Library read(Before.Shelf state) {
        EncodedState written = codec(Before.machine()).encodeState(state, MAX);
        return (After.Library) codec(After.machine())
                .decodeState(new EncodedState(written.serializer(), After.Shelf.class.getName(), written.bytes()));
    }

    private static Codec codec(StateMachine<?> machine) {
        return GroupCodec.forGroup(system, Group.of("library", machine));
    }

    private static <S> S folded(StateMachine<S> machine, S from, List<Change> commands, List<Object> replies) {
        S state = from;
        for (Change command : commands) {
            Applied<S, ?> applied = machine.apply(state, command, META);
            state = applied.state();
            replies.add(Objects.requireNonNull(applied.reply()));
        }
        return state;
    }

    private static <V> Map<String, V> with(Map<String, V> map, String key, V value) {
        Map<String, V> next = new TreeMap<>(map);
        next.put(key, value);
        return next;
    }

    private static <V> Map<String, V> without(Map<String, V> map, String key) {
        Map<String, V> next = new TreeMap<>(map);
        next.remove(key);
        return next;
    }
}
