package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.entries;
import static io.murmuration.core.log.Logs.id;
import static io.murmuration.core.log.Logs.peer;
import static io.murmuration.core.log.Logs.propose;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests which entries a log releases when its node is short of memory. */
class LogMemoryPolicyTest {
    private static final long SIZE = Logs.entry(1, 1).size();
    private static final long T = Logs.T.toNanos();
    private static final int ENTRIES = 100;

    /** A follower that has applied all of its entries, and keeps them all. */
    private final ReplicatedLog log = Logs.committed(
            entries(1, LongStream.generate(() -> 1).limit(ENTRIES).toArray()), ENTRIES, 1 << 20);

    private static Held held(long index) {
        return new Held(new SnapshotId(peer("f"), index, 7), id(index, 1), 1_000);
    }

    @Test
    void asksForASnapshotOnceAndThenKeepsAQuarterOfItsShare() {
        List<Effect> first = log.shareDisk(40 * SIZE, Long.MAX_VALUE, 0);
        List<Effect> again = log.shareDisk(40 * SIZE, Long.MAX_VALUE, 1);
        log.compact(held(ENTRIES), 2);
        List<Effect> then = log.shareDisk(40 * SIZE, Long.MAX_VALUE, 3);

        assertThat(first).containsExactly(new Effect.TakeSnapshot());
        assertThat(again).isEmpty();
        assertThat(then).singleElement().isInstanceOf(Effect.Write.class);
        assertThat(log.base()).isEqualTo(id(ENTRIES - 10, 1));
    }

    @Test
    void asksAgainWhenNoSnapshotHasCome() {
        log.shareDisk(40 * SIZE, Long.MAX_VALUE, 0);

        assertThat(log.shareDisk(40 * SIZE, Long.MAX_VALUE, Leader.ASK_TIMEOUTS * T))
                .containsExactly(new Effect.TakeSnapshot());
    }

    @Test
    void leavesALogAloneThatKeepsToHalfOfItsShare() {
        log.compact(held(ENTRIES), 0);

        assertThat(log.share(2 * ENTRIES * SIZE, true, 1)).isEmpty();
        assertThat(log.bytes()).isEqualTo(ENTRIES * SIZE);
    }

    /** Other groups may fill the node's memory for long, and a group within its share must not be rejected forever. */
    @Test
    void evictsToItsShareWhenTheShareBecomesStrict() {
        log.compact(held(ENTRIES), 0);

        log.share(ENTRIES * SIZE, true, 1);

        assertThat(log.bytes()).isLessThan(ENTRIES / 2 * SIZE);
        assertThat(log.retainedBytes()).isEqualTo(ENTRIES * SIZE);
    }

    @Test
    void asksForNoSnapshotThatWouldFreeNothing() {
        log.compact(held(ENTRIES), 0);
        log.shareDisk(40 * SIZE, Long.MAX_VALUE, 1);

        assertThat(log.shareDisk(SIZE, Long.MAX_VALUE, 2)).noneMatch(Effect.TakeSnapshot.class::isInstance);
    }

    @Test
    void aLeaderRefusesWhatExceedsItsShareOnlyWhileThatIsStrict() {
        ReplicatedLog leader = Logs.leader(1, List.of(), new ArrayList<>());
        Moment now = new Moment(0, 1_000);

        leader.share(1, true, 0);
        List<Effect> strict = leader.propose(Logs.GATEWAY, propose(1, 2 << 20, 1), now);
        assertThat(leader.view(0).room().usage().limit()).isEqualTo(LogView.Limit.NODE_HEAP);
        leader.share(Long.MAX_VALUE, false, 0);
        assertThat(leader.view(0).room().usage().limit()).isEqualTo(LogView.Limit.HEAP);
        List<Effect> free = leader.propose(Logs.GATEWAY, propose(2, 2 << 20, 1), now);

        assertThat(strict)
                .filteredOn(Effect.Answer.class::isInstance)
                .extracting(effect -> ((ClientRpc.Refused) ((Effect.Answer) effect).message()).refusal())
                .containsExactly(ClientRpc.Refusal.OVERLOADED);
        assertThat(free).containsExactly(new Effect.FlushSoon());
    }
}
