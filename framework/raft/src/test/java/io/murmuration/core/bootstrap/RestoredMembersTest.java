package io.murmuration.core.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.FoundingRpc.GroupExists;
import io.murmuration.core.model.FoundingRpc.HoldsBackup;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Predecessors;
import io.murmuration.core.model.Replay;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.storage.SuccessorRecords;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The bootstrap of a restored group, as its first member sees it. */
class RestoredMembersTest {
    private static final Peer N1 = new Peer("n1", new UUID(0, 1));
    private static final Peer N2 = new Peer("n2", new UUID(0, 2));
    private static final Peer N3 = new Peer("n3", new UUID(0, 3));
    private static final List<String> NAMES = List.of("n1", "n2", "n3");
    private static final RestorePoint POINT =
            new RestorePoint(5, new EntryId(1_000, 3), NAMES, 0, Predecessors.restoredFrom(new UUID(7, 7)));

    private final Bootstrap n1 = restored();

    private static Bootstrap restored() {
        Replay replay = new Replay();
        SuccessorRecords.restored(POINT, N1).forEach(replay::add);
        Bootstrap core = new Bootstrap("n1", NAMES, true, N1.incarnation(), new UUID(0, 8), new UUID(0, 9));
        core.start(replay.result());
        return core;
    }

    /** Runs rounds in which these members announce the backup, and returns the voters of the group if one starts. */
    private List<Peer> rounds(int count, Peer... announcing) {
        for (int round = 0; round < count; round++) {
            for (Peer peer : announcing) {
                n1.on(peer.node(), new HoldsBackup(peer.incarnation(), POINT.origin()));
            }
            if (n1.tick().get(0) instanceof Bootstrap.Persist write) {
                return ((StoreRecord.Founded) write.record()).members().voters();
            }
        }
        return List.of();
    }

    @Test
    void leavesTimeForAnObjectionAndThenStartsWithAllMembers() {
        assertThat(rounds(3, N2, N3)).isEmpty();
        assertThat(rounds(1, N2, N3)).containsExactly(N1, N2, N3);
    }

    @Test
    void sendsRequestsToAnotherGroupOnlyIfTheApplicationPlacesIt() {
        UUID other = new UUID(6, 6);
        Members members = Members.voting(List.of(N2, N3));

        n1.on("n2", new FoundingRpc.GroupExists(other, members, members));
        assertThat(n1.elsewhere()).isEmpty();

        n1.suggested(List.of("n2", "n3"));
        n1.on("n2", new FoundingRpc.GroupExists(other, members, members));
        assertThat(n1.elsewhere()).contains(other);
        assertThat(n1.needsOperator()).isTrue();
    }

    @Test
    void sendsRequestsToTheGroupThatHasStartedFromItsBackupAndRemovedIt() {
        UUID started = POINT.groupId(new UUID(0, 9));
        Members founded = Members.voting(List.of(N1, N2, N3));

        n1.on("n2", new FoundingRpc.GroupExists(started, Members.voting(List.of(N2, N3)), founded));

        assertThat(n1.elsewhere()).contains(started);
    }

    @Test
    void doesNotListAMemberThatHasFallenSilent() {
        rounds(1, N2);
        rounds(2);

        assertThat(rounds(10, N3)).isEmpty();
        assertThat(n1.obstacle()).get().asString().contains("still missing: n2.");

        Peer restoredAgain = new Peer("n2", new UUID(0, 22));
        assertThat(rounds(1, restoredAgain, N3)).containsExactly(N1, restoredAgain, N3);
    }

    @Test
    void waitsForAsLongAsALaterMemberOfAnEarlierRestoreRuns() {
        Members earlier = Members.voting(List.of(new Peer("n4", new UUID(0, 4))));
        for (int objection = 0; objection < 5; objection++) {
            n1.on("n4", new GroupExists(POINT.groupId(new UUID(0, 1)), earlier, earlier));
            assertThat(rounds(20, N2, N3)).isEmpty();
            assertThat(n1.needsOperator()).isTrue();
        }

        assertThat(rounds(1, N2, N3)).containsExactly(N1, N2, N3);
    }
}
