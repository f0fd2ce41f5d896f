package io.murmuration.actor.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Explanation;
import io.murmuration.Finding;
import io.murmuration.Finding.Kind;
import io.murmuration.actor.StatusPart;
import io.murmuration.codec.Transfer;
import io.murmuration.core.client.Client;
import io.murmuration.core.client.ClientSettings;
import io.murmuration.core.client.Effect;
import io.murmuration.core.client.Request;
import io.murmuration.core.log.HoldReason;
import io.murmuration.core.log.Logs;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.PeerNotices;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.time.Fitness;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Produces the situation for each finding with the real cores, and checks its message. */
class ExplainerTest {
    private static final Duration T = Situation.T;

    @Test
    void reportsNoFindingsForAHealthyGroup() {
        Situation well = Situation.leading();
        well.proposes(3, 8);
        well.runs(T);

        assertThat(well.explained().findings()).isEmpty();
        assertThat(well.explained().describe())
                .isEqualTo("Node n1 found no problems: n1 is the leader in term 1; the log of n1 ends at index 4,"
                        + " is committed up to 4 and applied up to 4.");
    }

    @Test
    void doesNotReportABriefDelay() {
        Situation busy = Situation.leading();
        busy.runs(T.multipliedBy(60));
        busy.diskHangs.addAll(List.of("n2", "n3", "n4", "n5"));

        busy.proposes(1, 8);
        busy.runs(T.dividedBy(2));

        assertThat(busy.explained().findings()).isEmpty();
    }

    @Test
    void namesAMemberThatIsSilent() {
        Situation situation = Situation.leading();
        situation.cut.add("n3");
        situation.proposes(2, 8);
        situation.runs(T.multipliedBy(4));

        assertThat(situation.explained().findings())
                .containsExactly(new Finding(
                        Kind.MEMBER_BEHIND,
                        "n3",
                        "n3 has not responded for 2.0 s and is known to have the log up to index 1 of 3. Check that"
                                + " it is running, has started this group and is reachable from this node."));
    }

    @Test
    void namesAMemberWhoseDiskLosesGroundUntilItHasCaughtUp() {
        Situation situation = Situation.leading();
        situation.slowDisks.put("n3", new ArrayDeque<>());
        for (int step = 0; step < 40; step++) {
            situation.proposes(2, 100_000);
            situation.runs(T.dividedBy(2));
            situation.completesWrite("n3");
            if (step >= 20) {
                assertThat(situation.sentence(Kind.MEMBER_BEHIND)).endsWith("It cannot catch up at this load.");
                assertThat(situation.sentence(Kind.MEMBER_TOO_SLOW))
                        .startsWith("n3 cannot keep up, because its disk is too slow: it receives")
                        .contains("no murmuration.log-disk-bytes-max would");
            }
        }

        for (int step = 0; step < 100; step++) {
            situation.completesWrite("n3");
            situation.runs(T.dividedBy(10));
        }

        assertThat(situation.explained().findings()).isEmpty();
    }

    @Test
    void namesAMemberThatNeverAnswered() {
        Situation situation = new Situation(64 << 20);
        situation.cut.add("n5");
        situation.runs(T.multipliedBy(10));

        assertThat(situation.sentence(Kind.MEMBER_BEHIND))
                .matches("n5 has not responded since this node began contacting it \\d\\.\\d s ago\\. Check that it"
                        + " is running.*");
    }

    @Test
    void explainsWhyThereIsNoLeader() {
        Situation situation = Situation.leading();
        situation.cut.addAll(List.of("n2", "n3", "n4"));
        situation.runs(T.multipliedBy(6));

        assertThat(situation.explained().findings()).singleElement().satisfies(finding -> {
            assertThat(finding.kind()).isEqualTo(Kind.NO_LEADER);
            assertThat(finding.message())
                    .matches("n2, n3 and n4 have not answered for \\d\\.\\d s; a majority of 5 is needed\\."
                            + " Start .*may be serving without this node\\.");
        });
        assertThat(situation.explained().summary()).startsWith("No leader is known in term ");
    }

    @Test
    void explainsWhichMembersLackAnUncommittedEntryAndWhy() {
        Situation situation = Situation.leading();
        situation.diskHangs.addAll(List.of("n3", "n4"));
        situation.logCut.add("n5");
        situation.proposes(1, 8);
        situation.runs(T.multipliedBy(2));
        List<String> soon = situation.sentences(Kind.NOT_COMMITTED);
        situation.runs(T.multipliedBy(4));

        assertThat(soon)
                .containsExactly("Index 2 of term 1 is not committed, and the commit index has not advanced for 1.0"
                        + " s: the entry is durable on n1 and n2, and a quorum needs 3 of n1, n2, n3, n4 and n5. n3"
                        + " is responding, and replication to it is in progress; n4 is responding, and replication to"
                        + " it is in progress; n5 is responding, and replication to it is in progress.");
        assertThat(situation.sentence(Kind.NOT_COMMITTED))
                .contains(
                        "durable on n1 and n2,",
                        "n5 responds to heartbeats, but its Log actor has not responded" + " for 3.");
        assertThat(situation.sentences(Kind.MEMBER_BEHIND))
                .anyMatch(sentence -> sentence.endsWith("Check its disk, and run explain on it."));
    }

    @Test
    void followerRefersToTheLeaderForAStalledCommit() {
        Situation situation = Situation.following();
        situation.logCut.addAll(List.of("n3", "n4", "n5"));
        situation.proposes(1, 8);
        situation.runs(T.multipliedBy(3));
        assertThat(situation.explained().findings()).isEmpty();

        situation.runs(T.multipliedBy(2));

        assertThat(situation.sentence(Kind.NOT_COMMITTED))
                .matches("This node's log ends at index 2, but for 2\\.\\d s nothing after index 1 is known to be"
                        + " committed\\. Run explain on the leader, n2, for the reason\\.");
    }

    @Test
    void reportsThatItWasRemoved() {
        Situation situation = Situation.leading();
        situation.orders(new AdminRequest.RemoveMembers(List.of("n1")));

        situation.runs(T);

        assertThat(situation.sentence(Kind.NOT_A_MEMBER))
                .isEqualTo("This node was removed from the group at index 3; stop it, or add it again.");
    }

    @Test
    void reportsThatItWaitsToBeAdded() {
        Situation situation = Situation.following(List.of("n2", "n3", "n4", "n5"));

        assertThat(situation.explained().findings())
                .containsExactly(new Finding(
                        Kind.NOT_A_MEMBER,
                        "n1",
                        "This node is not a member of the group yet; it is waiting to be added."));
    }

    @Test
    void namesItsOwnDiskAsACauseOfAStalledCommit() {
        Situation situation = Situation.leading();
        situation.diskHangs.addAll(List.of("n1", "n2", "n3"));
        situation.proposes(1, 8);
        situation.runs(T.multipliedBy(2));

        assertThat(situation.sentence(Kind.NOT_COMMITTED))
                .contains("durable on n4 and n5,", "n1, this node, has waited for its own disk for 1.0 s");
    }

    @Test
    void explainsThatAJointConfigurationNeedsBothMajorities() {
        Situation situation = Situation.leading();
        situation.logCut.addAll(List.of("n2", "n3", "n4"));
        situation.orders(new AdminRequest.RemoveMembers(List.of("n5")));
        situation.runs(T.multipliedBy(2));

        assertThat(situation.sentence(Kind.NOT_COMMITTED))
                .contains("3 of n1, n2, n3 and n4 and 3 of n1, n2, n3, n4 and n5 during the membership change");
        assertThat(situation.sentence(Kind.MEMBERS_CHANGING))
                .isEqualTo("To remove n5: Waiting for a majority of the new members (n1, n2, n3, n4) and a"
                        + " majority of the old (n1, n2, n3, n4, n5) to store index 2.");
    }

    @Test
    void explainsWhatAMembershipChangeWaitsFor() {
        Situation situation = Situation.leading();
        situation.orders(new AdminRequest.AddMembers(List.of("n6")));

        assertThat(situation.sentence(Kind.MEMBERS_CHANGING))
                .isEqualTo("To add n6: Waiting for a reply from n6, which must start this group.");
    }

    @Test
    void reportsTheProgressOfALeadershipTransfer() {
        Situation situation = Situation.leading();
        situation.electionIsDeaf = true;
        situation.orders(new AdminRequest.TransferLeadership("n2"));

        assertThat(situation.sentence(Kind.HANDING_OVER))
                .isEqualTo("A leadership transfer is in progress: The leader is choosing a successor.");
    }

    @Test
    void namesWhatHoldsQueuedCommandsBack() {
        Situation transfer = Situation.leading();
        transfer.logCut.add("n2");
        transfer.proposes(1, 8);
        transfer.orders(new AdminRequest.TransferLeadership("n2"));
        transfer.proposes(1, 8);
        Situation commits = Situation.leading();
        commits.diskHangs.addAll(List.of("n2", "n3", "n4", "n5"));
        commits.proposes(3, 8);
        assertThat(commits.explained().summary()).doesNotContain("queue");

        transfer.runs(T.dividedBy(2));
        commits.runs(T.dividedBy(2));

        assertThat(transfer.explained().summary()).endsWith(", because a leadership transfer is in progress.");
        assertThat(commits.explained().summary())
                .contains(" Commands have waited in the leader's queue for 0.")
                .endsWith(", because earlier batches are not committed yet.");
    }

    @Test
    void blamesItsOwnDisk() {
        Situation situation = Situation.leading();
        situation.diskHangs.add("n1");
        situation.proposes(1, 8);
        situation.runs(T.multipliedBy(4));

        assertThat(situation.sentence(Kind.STALLED))
                .isEqualTo("This node's disk has completed no write for 2.0 s: the log is durable up to index 1 of 2."
                        + " Check the disk.");
    }

    @Test
    void blamesItsOwnLog() {
        Situation situation = Situation.leading();
        situation.logHangs = true;
        situation.runs(T.multipliedBy(5));

        assertThat(situation.sentence(Kind.STALLED))
                .matches("This node's Log actor has not responded for 2\\.\\d s: .* take a thread dump\\.");
    }

    @Test
    void blamesAFoldThatHangs() {
        Situation situation = Situation.leading();
        situation.foldHangs = true;
        situation.proposes(1, 8);
        situation.runs(T.multipliedBy(5));

        assertThat(situation.sentence(Kind.NOT_APPLIED))
                .matches("Index 2 is committed, but this node has applied nothing after index 1 for 2\\.\\d s: a fold"
                        + " or a read is stuck.*");
    }

    @Test
    void reportsALargeApplyBacklog() {
        Situation situation = Situation.leading();
        situation.foldHangs = true;
        situation.proposes(1_000, 8);

        assertThat(situation.sentence(Kind.NOT_APPLIED))
                .isEqualTo("This node has applied 1 of 1,001 committed entries and is catching up. Wait; if the gap"
                        + " grows, its folds are too slow for the load.");
    }

    @Test
    void suggestsARecoveryOnlyIfAMajorityIsKnownToHaveLostItsDisks() {
        Situation situation = Situation.leading();
        situation.cut.addAll(List.of("n2", "n3", "n4", "n5"));
        situation.runs(T.multipliedBy(600));
        assertThat(situation.sentence(Kind.NO_LEADER)).doesNotContain("recover");

        situation.notices = new PeerNotices(List.of(), "Evidence.");

        assertThat(situation.sentence(Kind.NO_LEADER)).isEqualTo("No leader is known. Evidence.");
    }

    @Test
    void neverAdvisesErasingAMajority() {
        Situation situation = Situation.leading();
        for (String node : List.of("n2", "n3", "n4")) {
            situation.leader().receive(Logs.peer(node), new LogRpc.Matched(1, 1, 999), situation.now);
        }

        assertThat(situation.sentences(Kind.MEMBER_BEHIND))
                .hasSize(3)
                .allSatisfy(sentence ->
                        assertThat(sentence).contains("erase nothing").doesNotContain("murmuration erase", "restart"));
    }

    @Test
    void reportsThatItHasNoState() {
        Situation situation = Situation.leading();
        situation.hasState = false;

        assertThat(situation.sentence(Kind.NOT_APPLIED)).startsWith("This node has no state and serves no reads");
    }

    @Test
    void reportsAMemberThatLostAcknowledgedEntries() {
        Situation situation = Situation.leading();
        situation.leader().receive(Logs.peer("n3"), new LogRpc.Matched(1, 1, 999), situation.now);

        assertThat(situation.sentence(Kind.MEMBER_BEHIND))
                .isEqualTo("n3 has lost entries that it had acknowledged, so the leader neither replicates to it nor"
                        + " counts it toward a quorum in this term. To replace that replica, run"
                        + " \"murmuration erase --group bank --confirm bank --force\" with the URL of n3."
                        + " Unless a sharded service manages the group, then restart n3 with"
                        + " murmuration.bootstrap-mode = never, and call admin().members().replace(\"n3\")"
                        + " or run \"murmuration members replace n3 --group bank\".");
    }

    @Test
    void reportsAnUnhealthyMember() {
        Situation situation = Situation.leading();
        situation.ill.add("n4");
        situation.runs(T);

        assertThat(situation.sentence(Kind.MEMBER_BEHIND))
                .isEqualTo("n4 responds, but reports that it is shutting down or that its disk, Log actor or fold is"
                        + " stalled. Check its disk, and run explain on it.");
    }

    @Test
    void reportsEachStageOfAMembersSnapshotTransfer() {
        Situation situation = Situation.leading();
        Transfer transfer = new Transfer(situation, "n1", "n3", 4);
        overtaken(situation, "n3", transfer.held);
        String offered = situation.sentence(Kind.MEMBER_BEHIND);
        transfer.begins();
        String pulls = pulling(situation, transfer);
        transfer.passes(2);
        String pullsMore = pulling(situation, transfer);
        transfer.passes(3);
        String installs = pulling(situation, transfer);

        situation.leader().lost(transfer.held.id());
        situation.runs(T.multipliedBy(2));

        assertThat(offered)
                .isEqualTo("n3 was offered the snapshot at index 4, but has not started to download it. Check that"
                        + " node's log output for the reason.");
        assertThat(pulls)
                .isEqualTo("n3 is downloading the snapshot at index 4 of 6 and was sent 0 of 4,711 bytes (0 %). Wait;"
                        + " if it takes too long, check the network and its disk.");
        assertThat(pullsMore)
                .startsWith("n3 is downloading the snapshot at index 4 of 6 and was sent 4,000 of 4,711 bytes (84 %).");
        assertThat(installs)
                .startsWith("n3 has received all 4,711 bytes of the snapshot at index 4 of 6 and is installing it."
                        + " Wait");
        assertThat(situation.sentence(Kind.MEMBER_BEHIND))
                .isEqualTo("n3 needs entries that this node no longer has, and there is no snapshot to offer. It"
                        + " cannot catch up until this node has a snapshot; run \"murmuration snapshot"
                        + " --group bank\" or"
                        + " call admin().requestSnapshot() on this node.");
    }

    @Test
    void reportsAMembersSnapshotTransferWithoutProgressDetails() {
        Situation situation = Situation.leading();
        Transfer transfer = new Transfer(situation, "n1", "n3", 4);
        overtaken(situation, "n3", transfer.held);

        transfer.begins();

        assertThat(situation.sentence(Kind.MEMBER_BEHIND))
                .startsWith("n3 is downloading or installing a snapshot; this node's snapshot is at index 4 of 6."
                        + " Wait;");
    }

    /** The leader has compacted the entries that the member lacks, and has only this snapshot. */
    private static void overtaken(Situation situation, String node, Held snapshot) {
        situation.cut.add(node);
        situation.proposes(5, 8);
        situation.runs(T.multipliedBy(12));
        situation.leader().compact(snapshot, situation.now);
        situation.cut.clear();
        situation.runs(T.multipliedBy(2));
    }

    private static String pulling(Situation situation, Transfer transfer) {
        situation.snapshots = transfer.holder.view(situation.now);
        return situation.sentence(Kind.MEMBER_BEHIND);
    }

    @Test
    void reportsTheProgressOfItsOwnSnapshotDownload() {
        Situation situation = Situation.following();
        Transfer transfer = new Transfer(situation, "n2", "n1", 4);
        transfer.begins();
        transfer.passes(2);
        situation.runs(T.dividedBy(2));
        situation.snapshots = transfer.puller.view(situation.now);
        assertThat(situation.explained().findings()).isEmpty();

        situation.runs(T.dividedBy(2));
        String pulls = pulled(situation, transfer);
        assertThat(situation.replies().status().problem()).contains("until it has installed a snapshot");
        situation.runs(T.multipliedBy(3));
        String stands = pulled(situation, transfer);
        transfer.passes(3);

        assertThat(pulls)
                .isEqualTo("This node is downloading the snapshot at index 4 from n2 and has 2,000 of 4,711 bytes (42"
                        + " %). Wait for the download to finish.");
        assertThat(stands)
                .isEqualTo("This node is downloading the snapshot at index 4 from n2 and has 2,000 of 4,711 bytes (42"
                        + " %), but has received nothing for 2.0 s. Check that n2 is running and reachable. If it"
                        + " stays unavailable, this node downloads another snapshot.");
        assertThat(pulled(situation, transfer))
                .isEqualTo("This node has received all 4,711 bytes of the snapshot at index 4 and is installing it."
                        + " Wait; if it takes too long, check the disk.");
    }

    private static String pulled(Situation situation, Transfer transfer) {
        situation.snapshots = transfer.puller.view(situation.now);
        return situation.sentence(Kind.NOT_APPLIED);
    }

    @Test
    void distinguishesAStalledMemberFromOneThatIsCatchingUp() {
        Situation situation = Situation.leading();
        situation.cut.add("n3");
        situation.proposes(1_500, 8);
        situation.cut.clear();
        situation.arrives = message -> !(message instanceof LogRpc.AppendEntries append)
                || append.entries().isEmpty();
        situation.runs(T);
        List<String> soon = situation.sentences(Kind.MEMBER_BEHIND);
        situation.runs(T.multipliedBy(4));

        assertThat(soon)
                .contains("n3 has the log up to index 1 of 1,501 and is catching up. Wait; if the gap grows, reduce"
                        + " the load or give it a faster disk.");
        assertThat(situation.sentences(Kind.MEMBER_BEHIND))
                .anyMatch(sentence -> sentence.startsWith("n3 responds, but has been stuck at index 1 of 1,501 for"));
    }

    @Test
    void reportsAFullLog() {
        Situation situation = Situation.leading(2_000);
        situation.foldHangs = true;
        situation.proposes(10, 300);

        assertThat(situation.sentence(Kind.OVERLOADED))
                .startsWith("This leader refused commands 0.0 s ago: its log holds ")
                .contains("murmuration.log-bytes-max (2,000)");
        situation.runs(T.multipliedBy(11));
        assertThat(situation.sentences(Kind.OVERLOADED)).isEmpty();
    }

    @Test
    void namesWhatAStandingQueueWaitsForAndSuggestsATransfer() {
        assertThat(overloaded(HoldReason.DRY_RUN))
                .contains("because the leader is still folding", "make the folds faster.", "transfer --group ");
        assertThat(overloaded(HoldReason.PIPELINE))
                .contains("this node's network links and the followers' disks", "murmuration transfer")
                .doesNotContain("folds");
    }

    private static String overloaded(HoldReason reason) {
        Situation situation = Situation.leading();
        situation.refusesFor = reason;
        return situation.sentence(Kind.OVERLOADED);
    }

    /** A real Gateway core on n1 that has received one request. */
    private static Client asked(Situation situation) {
        Client client =
                new Client(new ClientSettings("bank", "n1", List.of("n1", "n2"), T, 1 << 20), new SplittableRandom(7));
        client.known(false, situation.now);
        long deadline = situation.now + T.multipliedBy(100).toNanos();
        client.ask(new Request(1, situation.now, deadline), Logs.command(8), situation.now);
        client.flush(situation.now);
        return client;
    }

    @Test
    void explainsWhatCommandsWaitForAtTheGateway() {
        Situation situation = Situation.leading();
        Client client = asked(situation);
        long asked = situation.now;
        situation.gateway = client.view(asked);
        assertThat(situation.explained().findings()).isEmpty();

        situation.gateway = client.view(asked + T.toNanos());
        assertThat(situation.sentence(Kind.NOT_ANSWERED))
                .isEqualTo("Commands are pending on this node (count 1, 24 bytes), the oldest for 0.5 s: no leader is"
                        + " known to send it to (last refusal: none).");

        List<Effect> opening = client.leaderIs(1, "n2", asked);
        situation.gateway = client.view(asked + T.toNanos());
        assertThat(situation.sentence(Kind.NOT_ANSWERED)).endsWith("it is queued for n2 behind other requests.");

        ClientRpc.Open open = (ClientRpc.Open) said(opening);
        List<Effect> sent = client.received("n2", new ClientRpc.Opened(open.gatewayId(), 9), asked);
        situation.gateway = client.view(asked + T.toNanos());
        assertThat(situation.sentence(Kind.NOT_ANSWERED))
                .endsWith("it was sent to n2, which has not responded. Run explain on n2.");

        ClientRpc.Propose propose = (ClientRpc.Propose) said(sent);
        client.received(
                "n2",
                new ClientRpc.Refused(
                        propose.gatewayId(), propose.batch(), List.of(1L), ClientRpc.Refusal.OVERLOADED, "n2", true),
                asked);
        situation.gateway = client.view(asked + T.toNanos());
        assertThat(situation.sentence(Kind.OVERLOADED)).contains("the leader is overloaded (last refusal: ");
    }

    private static ClientRpc said(List<Effect> effects) {
        return effects.stream()
                .filter(Effect.Send.class::isInstance)
                .map(send -> ((Effect.Send) send).rpc())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void saysWhyTheNodeIsUnfitToLeadWithoutAFinding() {
        Situation situation = Situation.leading();
        Fitness fitness = new Fitness();
        situation.election.shareFitness(fitness);
        fitness.stalled("another group", "its disk stalled", T.toNanos(), situation.now);

        Explanation explanation = Explainer.explain(situation.replies());

        assertThat(explanation.summary())
                .endsWith("n1 is unfit to lead, because its disk stalled while it led (it is tried again in 30 s, or"
                        + " after a restart).");
        assertThat(explanation.findings()).isEmpty();
    }

    @Test
    void namesStarvationFirstAndDoesNotBlameTheFold() {
        Situation situation = Situation.leading();
        situation.foldHangs = true;
        situation.proposes(1, 8);
        situation.runs(T.multipliedBy(6));
        StatusPart starved = new StatusPart.OfElection(
                situation.election.view(situation.now),
                new StatusPart.Contacts(false, Map.of(), "It is starved.", null));

        Explanation explanation = Explainer.explain(situation.replies().with(starved));

        assertThat(explanation.findings().get(0)).isEqualTo(new Finding(Kind.CPU_STARVED, "n1", "It is starved."));
        assertThat(explanation.describe()).contains("waiting for the CPU").doesNotContain("is stuck");
    }
}
