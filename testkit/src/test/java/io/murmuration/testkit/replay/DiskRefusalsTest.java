package io.murmuration.testkit.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.leader.DiskCheck;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.Payload;
import io.murmuration.testkit.replay.Application.Trait;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which commands a leader refuses while its group is short of disk space. */
final class DiskRefusalsTest {
    private LeaderScript leader;
    private int keys;

    private void lead(Trait... traits) {
        leader = new LeaderScript(new Application(Set.of(traits)), false);
    }

    private boolean passes(String key, String program) {
        leader.runOnce(new Programs.Do(key, program), "key" + keys++);
        if (leader.lastReply instanceof Reply.Aborted aborted) {
            assertThat(aborted.why()).startsWith(DiskCheck.REFUSAL).contains("n1");
            return false;
        }
        return true;
    }

    @Test
    void deletionsAlwaysPassWithTheirKeysEventsAndEffects() {
        lead(Trait.TABLES, Trait.FEED);
        leader.run("a", "add 1, fill text 20, timer t 100000");
        leader.disk = DiskLevel.FULL;
        assertThat(passes("b", "add 1")).isFalse();
        assertThat(passes("a", "put more")).isFalse();
        assertThat(passes("a", "timer u 100000")).isFalse();
        assertThat(passes("a", "add 1, publish changed, emit mail")).isTrue();

        leader.disk = DiskLevel.EXHAUSTED;
        assertThat(passes("a", "add 1")).as("a further key").isFalse();
        assertThat(passes("a", "cancel t")).isTrue();
        assertThat(passes("a", "remove r1, publish *500, timer cleanup 0 > reply " + "x".repeat(200)))
                .isTrue();
        assertThat(passes("a", "publish *500, emit mail, delete")).isTrue();
        leader.pass(100);
        assertThat(leader.replica.pending().timers())
                .as("the sweep of its rows")
                .isEmpty();
    }

    @Test
    void overwritesAreRefusedOrWaitWhileTheReserveIsExhausted() {
        lead(Trait.ENTITIES);
        leader.run("a", "add 1, timer t 100 > add 2");
        leader.disk = DiskLevel.EXHAUSTED;
        leader.run("a", "add 4");
        assertThat(leader.lastReply).isInstanceOf(Reply.Aborted.class);
        leader.pass(200);
        assertThat(leader.valueOf("a")).isEqualTo(1);

        leader.disk = DiskLevel.FULL;
        leader.run("a", "add 8");
        leader.pass(60_000);
        assertThat(leader.valueOf("a")).isEqualTo(11);
    }

    @Test
    void aRefusedCommandIsLoggedWithoutItsBytesAndItsKeyStaysFree() {
        Programs.Do large = new Programs.Do("a", "add 1, reply " + "x".repeat(2_000));
        lead(Trait.ENTITIES);
        int before = leader.log.entries.size();
        leader.disk = DiskLevel.FULL;
        leader.ask(large);
        leader.runOnce(large, "key");
        assertThat(leader.log.entries.stream().skip(before))
                .filteredOn(entry -> entry.payload() instanceof Payload.Aborted)
                .hasSize(2)
                .allMatch(entry -> StoredLog.bytesOf(entry).length < 400);

        leader.disk = DiskLevel.AMPLE;
        leader.runOnce(large, "key");
        leader.runOnce(large, "key");
        assertThat(leader.valueOf("a")).isEqualTo(1);
    }

    @Test
    void aSlightlySmallerOverwriteIsNoDeletion() {
        lead(Trait.TABLES);
        leader.run("a", "fill *500 20");
        leader.disk = DiskLevel.FULL;
        assertThat(passes("a", "fill *490 20")).isTrue();
        leader.disk = DiskLevel.EXHAUSTED;
        assertThat(passes("a", "fill *480 20")).isFalse();
        assertThat(passes("a", "fill *220 20")).isTrue();
    }

    @Test
    void aPlainStateMayChangeButOnlyAcceptedWorkEnlargesIt() {
        lead(Trait.SHARD);
        leader.run("a", "timer t 100 > note later");
        leader.disk = DiskLevel.FULL;
        assertThat(passes("a", "note more")).isFalse();
        assertThat(passes("a", "add 1")).isTrue();
        leader.pass(200);
        assertThat(leader.replica.state().toString()).contains("later").doesNotContain("more");
    }

    @Test
    void aMutableStateThatIsUsuallyTooLargeToCopyMayOnlyShrink() {
        lead(Trait.MUTABLE, Trait.DEFAULTS);
        leader.fillHeap(0);
        leader.run("a", "note *20000");
        leader.elect();
        assertThat(passes("a", "add 1")).isTrue();
        assertThat(leader.warnings()).anyMatch(line -> line.contains("cannot be copied"));

        leader.disk = DiskLevel.FULL;
        for (int round = 0; round < 2; round++) {
            assertThat(passes("a", "add 1")).isFalse();
            assertThat(passes("a", "note -")).isTrue();
        }
        assertThat(((Programs.Pile) leader.replica.state()).amounts()).hasSize(20_000);
        leader.disk = DiskLevel.AMPLE;
        assertThat(passes("a", "add 1")).isTrue();
    }

    @Test
    void aFullLogKeepsItsRoomForCommandsThatShrinkTheData() {
        lead(Trait.MUTABLE);
        leader.run("a", "add 1");
        String large = "reply " + "x".repeat(1_000);
        leader.disk = DiskLevel.FULL;
        assertThat(passes("a", large)).isTrue();
        leader.logFull = true;
        assertThat(passes("a", large)).isFalse();
        assertThat(passes("a", "note -, " + large)).isTrue();
    }
}
