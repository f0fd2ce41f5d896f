package io.murmuration.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.SimulatedCluster;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A request whose fold exceeds a limit in bytes is answered, and holds up no other. */
final class OversizedRequestsTest {
    private static final Table<String> TEXTS = Table.of("texts", String.class);
    private static final String FITS = "x".repeat(100_000);
    private static final String EXCEEDS = "x".repeat(140_000);

    record Note(String text) {}

    record Act(String key, String how) implements Command<String> {}

    private static final StateMachine<Entities<Note>> MACHINE = Entities.startingFrom(new Note(""), Act.class, Act::key)
            .table(TEXTS)
            .emitting(Act.class)
            .publishing(Note.class, Duration.ofDays(1), 1 << 30)
            .onRows(Act.class, OversizedRequestsTest::act)
            .onAnswer(
                    Act.class,
                    (note, rows, act, answer, meta) ->
                            Applied.of(new Note(note.text() + (answer.refused() ? "R" : "A"))))
            .build();
    private static final ShardedGroup<Entities<Note>> SERVICE =
            ShardedGroup.of("s", MACHINE, ShardSettings.ofShards(2));

    private static Applied<Note, String> act(Note note, Rows rows, Act act, Meta meta) {
        if (act.key().equals("sender")) {
            return Applied.of(note, "").request("k", new Act("receiver", act.how()));
        }
        Applied<Note, String> result = Applied.of(new Note(note.text() + act.how()), "");
        switch (act.how()) {
            case "row" -> rows.put(TEXTS, "r", EXCEEDS);
            case "rows" -> IntStream.range(0, 50).forEach(n -> rows.put(TEXTS, "r" + n, FITS));
            case "entity" -> result = Applied.of(new Note(FITS.repeat(170)), "");
            case "event" -> result = result.publish(new Note(EXCEEDS));
            case "events" ->
                result = result.withActions(Collections.nCopies(50, new Action.Publish("", new Note(FITS))));
            case "sent" -> result = result.emit("k", new Act("other", EXCEEDS));
            case "reply" -> result = Applied.of(result.state(), EXCEEDS);
            default -> {}
        }
        return result;
    }

    @Test
    void theSenderGetsARefusalAndTheReceiverIsUnchanged() {
        for (String how : List.of("row", "rows", "entity", "event", "events", "sent", "reply")) {
            var states = StateMachineTestKit.of(SERVICE)
                    .given(new Act("sender", how), new Act("sender", "+"))
                    .deliverAll()
                    .states();

            assertThat(states.get(SERVICE.shardOf("sender")).find("sender"))
                    .as(how)
                    .contains(new Note("RA"));
            assertThat(states.get(SERVICE.shardOf("receiver")).find("receiver"))
                    .as(how)
                    .contains(new Note("+"));
        }
    }

    @Test
    @Tag("slow")
    @Timeout(300)
    void allReplicasAgreeUnderFaults() {
        simulate(SimulatedCluster.of(MACHINE));
    }

    @Test
    @Tag("slow")
    @Timeout(300)
    void aSimulatedShardAnswersToo() {
        assertThat(SERVICE.shardOf("sender")).isNotEqualTo(SERVICE.shardOf("receiver"));
        simulate(SimulatedCluster.of(SERVICE));
    }

    private static void simulate(SimulatedCluster<Entities<Note>> cluster) {
        // The simulator gives only sent commands and answers their real sizes.
        List<String> ways = List.of("sent", "reply", "+", "+");
        AtomicBoolean refused = new AtomicBoolean();
        cluster.always("a refused request changes nothing", notes -> {
                    refused.compareAndSet(false, textOf(notes, "sender").contains("R"));
                    return textOf(notes, "receiver").replace("+", "").isEmpty();
                })
                .runSeeds(1, 1, seed -> (random, caller) -> new Act("sender", ways.get(random.nextInt(ways.size()))));
        assertThat(refused).isTrue();
    }

    private static String textOf(Entities<Note> notes, String key) {
        return notes.find(key).map(Note::text).orElse("");
    }
}
