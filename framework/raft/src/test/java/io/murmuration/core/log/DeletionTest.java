package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.entries;
import static io.murmuration.core.log.Logs.id;
import static io.murmuration.core.log.Logs.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.admin.AdminRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeletionTest {

    private static final Moment AT = new Moment(0, 1_000);

    @Test
    void aGroupEndsWhenItsDeletionIsCommittedAndLogsNothingAfterIt() {
        ReplicatedLog log = ActivatedLogs.leader();

        List<Effect> ordered = Logs.ordered(log, 1, new AdminRequest.DeleteGroup(), AT);
        log.propose(Logs.GATEWAY, Logs.propose(1, 8, 1), AT);
        log.flush(0);
        Logs.ordered(log, 2, new AdminRequest.RemoveMembers(List.of("x")), AT);
        List<Effect> durable = log.written(2, 0);
        List<Effect> committed = log.receive(peer("f"), new LogRpc.Matched(1, 2, 2), 0);

        assertThat(log.last().index()).isEqualTo(2);
        assertThat(ordered).doesNotContain(new Effect.Deleted(2));
        assertThat(durable).doesNotContain(new Effect.Deleted(2));
        assertThat(committed).contains(new Effect.Deleted(2));
    }

    @Test
    void aReplicaThatRestartsBeforeItIsErasedEndsOnlyIfItKnowsTheCommit() {
        List<Entry> entries = List.of(new Entry(id(1, 1), 0, new Payload.MembersSet(ActivatedLogs.THREE.asDeleted())));

        assertThat(ActivatedLogs.restarted("f", 1, EntryId.NONE, entries, 0).fence(1, 2, 0))
                .doesNotContain(new Effect.Deleted(1));
        assertThat(ActivatedLogs.restarted("f", 1, EntryId.NONE, entries, 1).fence(1, 2, 0))
                .contains(new Effect.Deleted(1));
    }

    @Test
    void aDeletionOnAnotherBranchErasesNothing() {
        ReplicatedLog log = ActivatedLogs.restarted("f", 1, EntryId.NONE, Logs.entries(1, 1, 1, 1), 3);

        assertThat(log.members().deletedAt(3)).isEmpty();
        assertThat(log.members().deletedAt(4)).containsExactly(new Effect.Deleted(4));
    }
}
