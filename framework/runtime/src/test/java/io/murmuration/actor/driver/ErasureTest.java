package io.murmuration.actor.driver;

import static io.murmuration.core.log.Logs.members;
import static io.murmuration.core.log.Logs.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Lineage;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.ReplicaMetadata;
import java.util.List;
import org.junit.jupiter.api.Test;

class ErasureTest {

    private static boolean isMember(long commit) {
        Members both = members("n1", "n2");
        Entry removal = new Entry(new EntryId(1, 1), 0, new Payload.MembersSet(members("n1")));
        ReplicaMetadata metadata = new ReplicaMetadata(commit, Lineage.EMPTY, null, null, null);
        return Erasure.isMember(
                new Recovered(null, null, Ballot.NONE, EntryId.NONE, both, both, List.of(removal), metadata),
                peer("n2"));
    }

    @Test
    void aReplicaIsAMemberUntilItsRemovalIsCommitted() {
        assertThat(isMember(0)).isTrue();
        assertThat(isMember(1)).isFalse();
    }
}
