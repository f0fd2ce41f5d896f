package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.http.json.FeedJson;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.RowCount;
import io.murmuration.machine.StateMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Whatever a group stores, its feed can send. */
final class FeedJsonTest {
    record Publish() implements Command<Void> {}

    record Odd(long count, List<Double> numbers, Optional<Float> single, Map<String, String> names) {}

    /** No reply can have a Locale. */
    record Shapeless(Locale locale, double average) {}

    record Throwing(int number) {
        @Override
        public int number() {
            throw new IllegalStateException();
        }
    }

    private static Odd odd() {
        Map<String, String> names = new LinkedHashMap<>();
        names.put(null, "a");
        names.put("null", null);
        names.put("\uD83D", "\r\n\nid: 1\0\uD83D");
        return new Odd(
                1, List.of(Double.NaN, Double.NEGATIVE_INFINITY, 0.5), Optional.of(Float.POSITIVE_INFINITY), names);
    }

    @Test
    void eventsAndStatesThatNoReplyCouldHoldArrive() throws IOException {
        GroupClient group = TestNode.NODE.start(Group.of(
                "odd",
                StateMachine.startingFrom(new Shapeless(Locale.GERMAN, Double.NaN))
                        .on(
                                Publish.class,
                                (state, publish, meta) -> Applied.of(state).publish(odd()))
                        .publishing(Odd.class, Duration.ofDays(1), 1 << 20)
                        .covering(Publish.class)));
        group.ask(new Publish()).toCompletableFuture().join();
        try (HttpServer server = TestNode.empty(group, "")
                        .feedWithState("odd", Odd.class)
                        .bind();
                EventReader events = new EventReader(server, "/odd");
                EventReader state = new EventReader(server, "/odd?after=state")) {
            assertThat(events.next("message").get("value")).isEqualTo(Wire.JSON.readTree("""
                    {"count": "1", "numbers": ["NaN", "-Infinity", 0.5], "single": "Infinity",
                     "names": {"null_": "a", "null": null, "\\uD83D": "\\r\\n\\nid: 1\\u0000\\uD83D"}}"""));
            assertThat(state.next("state").get("value"))
                    .isEqualTo(Wire.JSON.readTree("{\"locale\":\"de\",\"average\":\"NaN\"}"));
        }
    }

    @Test
    void aCountThatHasStoppedHasTheFormOfAnExactOne() throws IOException {
        byte[] json = new FeedJson(RowCount.class, value -> new byte[0]).ofEvent(new RowCount(7, false));

        assertThat(Wire.JSON.readTree(json)).isEqualTo(Wire.JSON.readTree("{\"value\":\"7\",\"exact\":false}"));
    }

    @Test
    void anEventThatItsShapeCannotWriteHasItsStoredForm() {
        byte[] stored = {'7'};
        assertThat(new FeedJson(Throwing.class, value -> stored).ofEvent(new Throwing(7)))
                .isSameAs(stored);
    }
}
