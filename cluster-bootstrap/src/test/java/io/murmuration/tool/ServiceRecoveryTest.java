package io.murmuration.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.persistence.DyingDisk;
import io.murmuration.persistence.JournalInspection;
import io.murmuration.persistence.OfflineStorage;
import io.murmuration.tool.journal.ReplicaFacts;
import io.murmuration.tool.recovery.SuccessorWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code recover --service} on data directories of the service "s". The nodes n2 and n3 are lost. */
final class ServiceRecoveryTest {
    @TempDir
    private Path root;

    @Test
    void recoversOnlyTheGroupsWithoutAMajorityAndOnlyWhenConfirmed() throws IOException {
        store("n1", "s-0-of-3", voters("n1,n2,n3"), 5);
        store("n1", "s-1-of-3", voters("n1,n2,n4"), 5);
        store("n1", "s-placement", voters("n1,n2,n3"), 5);
        store("n1", "s-x-0-of-3", voters("n1,n2,n3"), 5);

        assertThat(recover("n1").exits(0).out())
                .contains("Kept: up to index 5 in term 1", "only n2, n3 stored", "not compared with n4", "--confirm s");
        assertThat(changedGroups("n1")).isEmpty();
        JsonNode result = recover("n1", "--confirm", "s", "--json").exits(0).json();

        assertThat(result.findValuesAsText("action")).containsExactly("recover", "has_majority", "not_here", "recover");
        assertThat(result.findValuesAsText("groupId")).hasSize(2);
        assertThat(changedGroups("n1")).containsExactlyInAnyOrder("s-0-of-3", "s-placement");
    }

    @Test
    void continuesAfterAnInterruptionWithoutRecoveringAGroupTwice() throws IOException {
        store("n1", "s-0-of-1", voters("n1,n2,n3"), 5);
        store("n1", "s-placement", voters("n1,n2,n3"), 5);
        Path plan = plan("n1");
        CommandRun.of("recover", "--data-dir", root.resolve("n1"), "--group", "s-0-of-1", "--confirm", "s-0-of-1")
                .exits(0);
        try (OfflineStorage storage = OfflineStorage.open(root.resolve("n1"), "n1")) {
            storage.saveSnapshot("murmuration|s-0-of-1|n1|" + id("n1"), 3, 1, out -> out.write(0));
        }
        ReplicaFacts first = facts("n1").get(0);

        assertThat(actions(0, "n1", "--confirm", "s", "--compare", plan))
                .containsExactly("already_recovered", "recover");
        List<ReplicaFacts> all = facts("n1");
        assertThat(actions(0, "n1", "--confirm", "s")).containsOnly("already_recovered");

        assertThat(facts("n1")).isEqualTo(all).contains(first);
        try (JournalInspection inspection = JournalInspection.of(root.resolve("n1"))) {
            assertThat(inspection.snapshots()).hasSize(2);
        }
    }

    @Test
    void exactlyOneOfSeveralSurvivorsRecoversEachGroup() throws IOException {
        for (String node : List.of("n1", "n4")) {
            store(node, "s-0-of-2", voters("n1,n2,n3,n4"), node.equals("n1") ? 5 : 6);
            store(node, "s-1-of-2", voters("n1,n2,n3,n4"), 5);
            store(node, "s-placement", voters("n1,n2,n4"), 5);
        }
        assertThat(actions(1, "n1", "--confirm", "s")).containsExactly("undecided", "undecided", "has_majority");
        Object[] compared = {"--confirm", "s", "--compare", plan("n1"), plan("n4")};

        assertThat(actions(0, "n1", compared)).containsExactly("other_survivor", "recover", "has_majority");
        assertThat(actions(0, "n4", compared)).containsExactly("recover", "other_survivor", "has_majority");

        assertThat(changedGroups("n1")).containsExactly("s-1-of-2");
        assertThat(changedGroups("n4")).containsExactly("s-0-of-2");
        assertThat(actions(0, "n1", "--compare", plan("n1"), plan("n4")))
                .containsExactly("already_recovered", "already_recovered", "has_majority");
    }

    @Test
    void aReplicaThatMissedItsRemovalYieldsToTheCurrentMembers() throws IOException {
        store("n1", "s-placement", voters("n1,n2,n3"), 5);
        store("n4", "s-placement", voters("n2,n4,n5"), 9);

        assertThat(actions(0, "n1", "--compare", plan("n1"), plan("n4"))).containsExactly("has_majority");
    }

    @Test
    void aJointConfigurationNeedsBothMajorities() throws IOException {
        Members joint =
                new Members(voters("n1,n2,n4").voters(), voters("n1,n2,n3").voters(), List.of());
        store("n1", "s-placement", joint, 5);
        store("n4", "s-placement", joint, 4);

        assertThat(actions(0, "n1", "--compare", plan("n1"), plan("n4"))).containsExactly("recover");
    }

    @Test
    void aComparedVoterWithoutItsReplicaDoesNotCountTowardTheMajority() throws IOException {
        store("n1", "s-0-of-1", voters("n1,n2,n4"), 5);
        store("n4", "s-placement", voters("n2,n3,n4"), 5);

        assertThat(actions(0, "n1", "--compare", plan("n1"), plan("n4"))).containsExactly("recover", "other_survivor");
    }

    @Test
    void reportsGroupsWithoutAUsableReplicaAndRecoversTheRest() throws IOException {
        Members members = voters("n1,n2,n3");
        store("n1", "s-0-of-3", members, 5, new StoreRecord.HaltSet(new Halt.Superseded(id("next"), voters("n3"))));
        store("n1", "s-1-of-3", members, 0);
        store("n1", "s-placement", members, 5);

        assertThat(actions(1, "n1", "--confirm", "s")).containsExactly("missing", "missing", "missing", "recover");

        assertThat(recover("n1").out()).contains("superseded by a recovery on n3", "has received no entry");
        assertThat(changedGroups("n1")).containsExactly("s-placement");
    }

    @Test
    void refusesInputThatCouldRecoverAGroupOnTwoNodesOrByMistake() throws IOException {
        store("n1", "s-placement", voters("n1,n2,n3"), 5);
        store("n4", "s-placement", voters("n1,n2,n3"), 5);
        Path stale = plan("n1");
        store("n1", "s-0-of-1", voters("n1,n2,n3"), 5);

        refused("has run since", "--confirm", "s", "--compare", stale);
        refused("lacks the plan of n1", "--confirm", "s", "--compare", plan("n4"));
        refused("several plans of n1", "--confirm", "s", "--compare", stale, stale);
        for (String text : List.of("", "Service s", "{\"replicas\":[{}]}")) {
            refused("cannot be read as a plan", "--compare", Files.writeString(root.resolve("bad"), text));
        }
        refused("--lost names n1", "--confirm", "s", "--lost", "n1");
        refused("does not match --service s", "--confirm", "t");
        refused("Pass either", "--confirm", "s", "--group", "s-placement");
        refused("--advance-index", "--confirm", "s", "--advance-index", "-1");
        assertThat(CommandRun.of("recover", "--data-dir", root.resolve("n1"), "--service", "t", "--lost", "n2")
                        .exits(2)
                        .err())
                .contains("it holds s-0-of-1, s-placement");
        assertThat(recover("n1", "--lost", "n33").out()).contains("a member named n33");
        assertThat(changedGroups("n1")).isEmpty();
    }

    @Test
    void aJournalThatLostItsEndOpensOnlyWhenEveryReplicaIsRecoveredOrErased() throws IOException {
        try (OfflineStorage storage = OfflineStorage.open(root.resolve("n1"), "n1")) {
            new SuccessorWriter(storage, "prepared", "n1").append(List.of(new StoreRecord.Prepared(id("n1"))));
        }
        store("n1", "alone", voters("n1"), 5);
        store("n1", "s-0-of-1", voters("n1,n4,n5"), 5);
        store("n1", "s-placement", voters("n1,n2,n3"), 5);
        store("n1", "vanished", voters("n1,n4,n5"), 5);
        ShortenedJournalIT.shorten(root.resolve("n1"), 0.999);

        assertThat(recover("n1", "--confirm=s").exits(1).err()).contains("add --accept-loss");
        refused("needs --accept-loss", "--confirm=s", "--erase-others");
        assertThat(recover("n1", "--confirm=s", "--accept-loss", "--erase-others")
                        .exits(1)
                        .err())
                .contains("only copy of group alone");
        assertThat(recover("n1", "--accept-loss", "--json").exits(0).json().at("/lostEnd/others"))
                .extracting(JsonNode::asText)
                .containsExactly("alone", "prepared", "s-0-of-1");
        assertThat(root.resolve("n1/recover.incomplete")).doesNotExist();

        assertThat(actions(1, "n1", "--confirm=s", "--accept-loss")).containsExactly("has_majority", "recover");
        assertThatThrownBy(() -> OfflineStorage.open(root.resolve("n1"), "n1")).hasMessageContaining("--accept-loss");
        CommandRun.of(
                        "recover",
                        "--data-dir",
                        root.resolve("n1"),
                        "--group=alone",
                        "--confirm=alone",
                        "--accept-loss",
                        "--erase-others")
                .exits(0);

        assertHoldsOnlyRecovered("alone", "s-placement");
    }

    @Test
    void aVoterWhoseJournalLostItsEndCountsTowardNoSurvivorsMajority() throws IOException {
        store("n1", "s-placement", voters("n1,n2,n4"), 5);
        store("n4", "s-placement", voters("n1,n2,n4"), 5);
        store("n1", "other", voters("n1,n4,n5"), 5);
        ShortenedJournalIT.shorten(root.resolve("n1"), 0.999);
        assertThat(recover("n1", "--confirm=s", "--accept-loss", "--erase-others")
                        .exits(1)
                        .err())
                .contains("only copy of group s-placement");
        Path plan = Files.writeString(
                root.resolve("n1.json"),
                recover("n1", "--accept-loss", "--json").out());

        assertThat(actions(0, "n4", "--compare", plan, plan("n4"))).containsExactly("recover");
        assertThat(actions(0, "n1", "--accept-loss", "--compare", plan, plan("n4")))
                .containsExactly("other_survivor");
    }

    @Test
    @Tag("slow")
    @Timeout(300)
    void theAcceptanceOfALossCanBeRepeatedAfterAnInterruptionAnywhere() throws IOException {
        Object[] options = {"--confirm=s", "--accept-loss", "--erase-others"};
        boolean died = true;
        for (int changes = 0; died; changes++) {
            store("n1", "s-placement", voters("n1,n2,n3"), 2);
            store("n1", "other", voters("n1,n4,n5"), 2);
            store("n1", "vanished", voters("n1,n4,n5"), 2);
            // After a restart, the checkpoint refers to the records that are then cut off.
            OfflineStorage.open(root.resolve("n1"), "n1").close();
            ShortenedJournalIT.shorten(root.resolve("n1"), 0.999);
            try (DyingDisk disk = DyingDisk.after(changes)) {
                recover("n1", options);
                died = disk.died();
            }
            if (CommandRun.of("journal", "verify", root.resolve("n1")).code() != 0) {
                recover("n1", options).exits(0);
            }

            assertHoldsOnlyRecovered("s-placement");
            Files.move(root.resolve("n1"), root.resolve("done-" + changes));
        }
    }

    private void assertHoldsOnlyRecovered(String... groups) throws IOException {
        OfflineStorage.open(root.resolve("n1"), "n1").close();
        assertThat(facts("n1"))
                .filteredOn(each -> each.incarnation() != null)
                .noneMatch(each -> id("n1").equals(each.incarnation()))
                .extracting(each -> each.name().group())
                .containsExactlyInAnyOrder(groups);
    }

    private void refused(String message, Object... options) {
        assertThat(recover("n1", options).exits(2).err()).contains(message);
    }

    private CommandRun recover(String node, Object... options) {
        Stream<Object> common = Stream.of("recover", "--data-dir", root.resolve(node), "--service=s", "--lost=n2,n3");
        return CommandRun.of(Stream.concat(common, Stream.of(options)).toArray());
    }

    private List<String> actions(int exitCode, String node, Object... options) {
        Object[] all = Stream.concat(Stream.of("--json"), Stream.of(options)).toArray();
        return recover(node, all).exits(exitCode).json().findValuesAsText("action");
    }

    private Path plan(String node) throws IOException {
        return Files.writeString(
                root.resolve(node + ".json"), recover(node, "--json").out());
    }

    private List<ReplicaFacts> facts(String node) {
        try (JournalInspection inspection = JournalInspection.of(root.resolve(node))) {
            return ReplicaFacts.all(inspection);
        }
    }

    private List<String> changedGroups(String node) {
        return facts(node).stream()
                .filter(each -> !id(each.name().group()).equals(each.id()))
                .map(each -> each.name().group())
                .toList();
    }

    private void store(String node, String group, Members members, long last, StoreRecord... more) throws IOException {
        List<StoreRecord> records = new ArrayList<>(List.of(
                new StoreRecord.Prepared(id(node)),
                new StoreRecord.Founded(id(group), members),
                new StoreRecord.BallotCast(new Ballot(1, null))));
        LongStream.rangeClosed(1, last)
                .mapToObj(index -> new Entry(new EntryId(index, 1), 0, new Payload.NoOp()))
                .forEach(entry -> records.add(new StoreRecord.EntriesAppended(List.of(entry))));
        records.addAll(List.of(more));
        try (OfflineStorage storage = OfflineStorage.open(root.resolve(node), node)) {
            new SuccessorWriter(storage, group, node).append(records);
        }
    }

    private static Members voters(String names) {
        return Members.voting(Stream.of(names.split(","))
                .map(name -> new Peer(name, id(name)))
                .toList());
    }

    private static UUID id(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }
}
