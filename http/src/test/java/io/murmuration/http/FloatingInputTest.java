package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A float or double may round a fraction, but loses no digit before the point, in any part of a request. */
@NullMarked
final class FloatingInputTest {
    private static final HttpServer SERVER = bind();

    sealed interface Question {}

    record Narrow(float value) implements Question, Query<String> {}

    record Wide(double value) implements Question, Query<String> {}

    record Nested(List<Float> list, OptionalDouble optional, Optional<Map<Float, Double>> map)
            implements Question, Query<String> {}

    private static HttpServer bind() {
        Replica<Integer> group = TestNode.NODE.start(Group.of(
                "floating",
                StateMachine.startingFrom(0)
                        .on(Counters.Clear.class, (state, clear, meta) -> Applied.of(state))
                        .answering(Narrow.class, (state, query) -> Float.toString(query.value()))
                        .answering(Wide.class, (state, query) -> Double.toString(query.value()))
                        .answering(Nested.class, (state, query) -> query.toString())
                        .covering(Counters.Clear.class, Question.class)));
        group.ready().toCompletableFuture().join();
        return TestNode.empty(group, "")
                .query(Narrow.class)
                .query(Wide.class)
                .query(Nested.class)
                .named(Narrow.class, "narrow")
                .named(Wide.class, "wide")
                .at(Narrow.class, "GET /v1/narrow/{value}")
                .at(Wide.class, "GET /v1/wide/{value}")
                .bind();
    }

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    /** Sends a number in a body with and without quotes, as a parameter, and in the path. */
    private static List<Wire.Reply> sendInEachWay(String query, String number) throws IOException {
        return List.of(
                Wire.post(SERVER.port(), "/" + query, "{\"value\":" + number + "}"),
                Wire.post(SERVER.port(), "/" + query, "{\"value\":\"" + number + "\"}"),
                Wire.get(SERVER.port(), "/" + query + "?value=" + number),
                Wire.get(SERVER.port(), "/v1/" + query + "/" + number));
    }

    @ParameterizedTest
    @CsvSource({
        "narrow, 16777217, 1.6777216E7",
        "narrow, -16777217.5, -1.6777218E7",
        "narrow, 1.6777217e7, 1.6777216E7",
        "narrow, 1.2345e-45, 1.4E-45",
        "wide, 9007199254740993, 9.007199254740992E15",
        "wide, 9007199254740993.0, 9.007199254740992E15",
        "wide, 123456789012345678901234567890, 1.2345678901234568E29"
    })
    void refusesANumberThatWouldLoseDigits(String query, String number, String nearest) throws IOException {
        for (Wire.Reply reply : sendInEachWay(query, number)) {
            assertThat(reply.summary()).isEqualTo("400 invalid not-applied");
            assertThat(reply.body()).contains("/value has more digits", "would become " + nearest + ".");
        }
        for (Wire.Reply reply : sendInEachWay(query, nearest)) {
            assertThat(reply.summary()).isEqualTo("200 \"" + nearest + "\"");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "narrow, 16777216, 1.6777216E7",
        "narrow, 16777216.5, 1.6777216E7",
        "narrow, 0.10000000149011612, 0.1",
        "narrow, 100000002004087730000, 1.0E20",
        "narrow, 3.4028235e38, 3.4028235E38",
        "narrow, 7.038531e-26, 7.038531E-26",
        "narrow, -0.0, -0.0",
        "wide, 3.3333333333333333333, 3.3333333333333335",
        "wide, 1152921504606846976, 1.152921504606847E18",
        "wide, 1e23, 1.0E23",
        "wide, 5e-324, 4.9E-324"
    })
    void takesTheNearestValueOfAnyOtherNumber(String query, String number, String nearest) throws IOException {
        for (Wire.Reply reply : sendInEachWay(query, number)) {
            assertThat(reply.summary()).isEqualTo("200 \"" + nearest + "\"");
        }
    }

    @Test
    void aLongExponentDoesNotHideALoss() throws IOException {
        assertThat(sendInEachWay("wide", "9007199254740993e0000")).allMatch(reply -> reply.status() == 400);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            list=1&list=16777217             | /list/1
            optional=9007199254740993        | /optional
            map={%221%22:9007199254740993}   | /map/1
            map={%2216777217%22:1}           | /map/16777217
            """)
    void refusesSuchANumberInsideAnotherValue(String parameters, String field) throws IOException {
        Wire.Reply reply = Wire.get(SERVER.port(), "/nested?" + parameters);

        assertThat(reply.summary()).isEqualTo("400 invalid not-applied");
        assertThat(reply.json().get("field").asText()).isEqualTo(field);
    }
}
