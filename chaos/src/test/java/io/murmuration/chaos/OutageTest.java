package io.murmuration.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.testkit.history.Operation.Status;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OutageTest {
    private static Call call(String node, String command, long from, long to, Status status) {
        return new Call(node, command, "", from, to, status, 0, "", "");
    }

    @Test
    void anOutageLastsFromTheFirstFailureToTheNextAnswerOnThatNode() {
        List<Call> calls = List.of(
                call("n1", "c", 0, 12, Status.OK),
                call("n1", "c", 10, 11, Status.FAIL),
                call("n2", "c", 15, 17, Status.OK),
                call("n1", "c", 20, 30, Status.UNKNOWN),
                call("n1", "c", 40, 45, Status.OK));

        assertThat(Outage.of(calls, position -> 0, 100))
                .containsExactly(new Outage("n1", false, 35), new Outage("n2", false, 2));
    }

    @Test
    void neitherAReadNorAnotherShardEndsAnOutageOfCommands() {
        List<Call> calls = List.of(
                call("n1", "c", 10, 10, Status.UNKNOWN),
                call("n1", "", 20, 21, Status.OK),
                call("n1", "c", 30, 31, Status.OK));

        assertThat(Outage.of(calls, position -> position / 2, 100))
                .containsExactly(new Outage("n1", false, 90), new Outage("n1", true, 1));
    }
}
