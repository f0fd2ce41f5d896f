package io.murmuration.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.MachineRpc.HashReport;
import io.murmuration.core.model.MachineRpc.HashReport.Stage;
import io.murmuration.core.model.MachineRpc.HashWanted;
import io.murmuration.core.model.Rpc;
import io.murmuration.core.model.table.TableFailed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HashCollectorTest {
    private static final UUID ID = new UUID(7, 7);
    private static final List<String> MEMBERS = List.of("a", "b", "c");

    /** The last message to each node. */
    private final Map<String, Rpc> sent = new HashMap<>();

    private final HashCollector collector = new HashCollector(ID, MEMBERS, 1_000_000, sent::put);

    @BeforeEach
    void start() {
        collector.start();
    }

    private HashWanted wanted(String node) {
        return HashWanted.in(sent.get(node));
    }

    private void report(String node, Stage stage, long applied) {
        String detail = stage == Stage.HASHED ? "hash" : "";
        collector.received(node, new HashReport(ID, wanted(node).attempt(), stage, detail, applied, MEMBERS));
    }

    private void allAt(long applied) {
        MEMBERS.forEach(node -> report(node, Stage.BEHIND, applied));
    }

    @Test
    void asksForTheHighestAppliedIndexAndWaitsForALaggingMember() {
        report("a", Stage.BEHIND, 9);
        report("b", Stage.BEHIND, 10);
        report("c", Stage.BEHIND, 2);
        report("a", Stage.HASHED, 10);
        report("b", Stage.HASHED, 10);
        for (int i = 0; i < 2 * HashCollector.SILENT_TICKS; i++) {
            collector.tick();
            report("c", Stage.BEHIND, 3);
        }

        assertThat(collector.isComplete()).isFalse();
        HashCollector.Result result = collector.finish();
        assertThat(result.hashes()).containsOnlyKeys("a", "b");
        assertThat(result.unanswered().get("c")).contains("only index 3 of 10");
    }

    @Test
    void targetsAFutureIndexUnderLoadAndTheAppliedIndexWhenIdle() {
        allAt(100);
        report("a", Stage.PASSED, 110);
        assertThat(wanted("b").index()).isEqualTo(130);

        for (int i = 0; i < 3; i++) {
            allAt(110);
            collector.tick();
        }

        assertThat(wanted("b").index()).isEqualTo(110);
    }

    @Test
    void reportsCorruptionThatWasRepairedMeanwhileButNoOtherPassingFailure() {
        String prefix = "Its state cannot be hashed: ";
        String corrupt = prefix + TableFailed.corrupt("a bad block", null);
        allAt(100);
        collector.received("a", new HashReport(ID, 1, Stage.FAILED, corrupt, 100, MEMBERS));
        collector.received("b", new HashReport(ID, 1, Stage.FAILED, prefix + TableFailed.closed(), 100, MEMBERS));
        report("a", Stage.PASSED, 101);
        MEMBERS.forEach(node -> report(node, Stage.HASHED, 103));

        HashCollector.Result result = collector.finish();

        assertThat(result.hashes()).containsOnlyKeys("b", "c");
        assertThat(result.unanswered()).containsExactly(Map.entry("a", corrupt));
    }

    @Test
    void reportsCorruptionThatHadStoppedAReplica() {
        String why = TableFailed.corrupt("a bad block", null).getMessage();
        collector.received("a", new ClientRpc.QueryRefused(ID, 0, ClientRpc.Refusal.CLOSED, why));
        allAt(100);
        MEMBERS.forEach(node -> report(node, Stage.HASHED, 100));

        assertThat(collector.finish().unanswered()).containsExactly(Map.entry("a", why));
    }

    @Test
    void ignoresAHashOfAnEarlierAttempt() {
        allAt(100);
        report("a", Stage.PASSED, 101);

        collector.received("b", new HashReport(ID, 1, Stage.HASHED, "old", 100, MEMBERS));

        assertThat(collector.finish().hashes()).isEmpty();
    }

    @Test
    void reportsTheBestAttemptAtTheTimeout() {
        allAt(100);
        report("a", Stage.HASHED, 100);
        report("b", Stage.HASHED, 100);
        report("c", Stage.PASSED, 500);

        HashCollector.Result result = collector.finish();

        assertThat(result.index()).isEqualTo(100);
        assertThat(result.hashes()).containsOnlyKeys("a", "b");
        assertThat(result.unanswered().get("c")).contains("skipped it with a snapshot");
    }

    @Test
    void pausesOnlyTheMembersWithAMutableState() {
        allAt(100);

        report("b", Stage.MUTABLE, 100);

        assertThat(MEMBERS).filteredOn(node -> wanted(node).pause()).containsExactly("b");
    }

    @Test
    void sendsAnOlderBuildOnlyQueriesAndGivesUpOnASilentNode() {
        report("a", Stage.BEHIND, 5);
        collector.received("b", new ClientRpc.Answer(ID, 0, 0, new ClientRpc.Reply.Declined("unknown type")));
        collector.tick();
        report("a", Stage.HASHED, 5);
        for (int i = 1; i < HashCollector.SILENT_TICKS; i++) {
            assertThat(collector.isComplete()).isFalse();
            collector.tick();
        }

        assertThat(collector.isComplete()).isTrue();
        HashCollector.Result result = collector.finish();
        assertThat(result.unanswered().get("b")).contains("Upgrade it");
        assertThat(result.unanswered().get("c")).contains("did not answer");
        assertThat(List.of(sent.get("b"), sent.get("c"))).containsOnly(HashWanted.probe(ID));
    }

    @Test
    void learnsTheMembersFromTheMostAdvancedNode() {
        collector.received("a", new HashReport(ID, 0, Stage.BEHIND, "", 9, List.of("a", "d")));
        report("b", Stage.BEHIND, 4);

        assertThat(sent).containsKey("d");
        assertThat(collector.finish().unanswered()).containsOnlyKeys("a", "d");
    }
}
