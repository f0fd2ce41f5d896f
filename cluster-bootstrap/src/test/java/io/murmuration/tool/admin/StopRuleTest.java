package io.murmuration.tool.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.actor.status.NodeReport;
import io.murmuration.actor.status.StopRule;
import io.murmuration.actor.status.StopRule.Blocker;
import io.murmuration.actor.status.StopRule.Survey;
import io.murmuration.tool.cli.Output;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts from healthy groups in the admin API's JSON, and changes what each rule is about. */
final class StopRuleTest {
    /** By node, how much it cannot read of the group g. */
    private final Map<String, ObjectNode> unreadable = new TreeMap<>();

    /** By node and group. One document serves as both the status and the explanation. */
    private final Map<String, Map<String, ObjectNode>> nodes = new TreeMap<>();

    private final Set<String> expired = new HashSet<>();
    private final Set<String> leaderless = new HashSet<>();
    private Map<String, Long> mustHaveApplied = Map.of();
    private final Set<String> scanning = new HashSet<>();
    private int closed;
    private int unclear;

    /** The nodes whose release probes its links. */
    private final Set<String> probing = new HashSet<>();

    /** The pairs that do not reach each other, as in "n2n3 n2n4". */
    private String cuts = "";

    @ParameterizedTest
    @CsvSource({
        "n2n3, true",
        "n2n3 n2n4 n2n5, true",
        "n2n3 n4n5, true", // a ring, in which each voter reaches a majority
        "n3n4 n3n5 n4n5, false", // a star, whose center may have the shortest log
        "n2n4 n2n5 n3n5, false", // a chain
        "n2n4 n2n5 n3n4 n3n5, false"
    })
    void theLeaderOfFiveCanStopOnlyIfTheOthersAreSureToElectOne(String links, boolean allowed) {
        group("g", "n1", "n2", "n3", "n4", "n5");
        probing.addAll(nodes.keySet());
        cuts = links;

        assertThat(reasons("n1")).isEqualTo(allowed ? List.of() : List.of("g NOT_CONNECTED"));
        assertThat(reasons("n2")).as("the leader stays").isEmpty();
    }

    @Test
    void aNodeIsNeededIfOnlyItCompletesAMajorityWithDiskSpace() {
        group("g", "n1", "n2", "n3");
        finding(replica("n3"), "DISK_FULL", "n3");
        assertThat(reasons("n2")).containsExactly("g DISK_FULL");
        assertThat(reasons("n3")).isEmpty();

        finding(replica("n1"), "DISK_FULL", "n1");
        assertThat(reasons("n2")).as("growth is refused anyway").isEmpty();
    }

    @Test
    void theLinksOfAnOlderReleaseCountAsWorking() {
        group("g", "n1", "n2", "n3");
        probing.addAll(List.of("n1", "n2"));
        cuts = "n2n3";
        assertThat(reasons("n1")).isEmpty();

        probing.add("n3");
        assertThat(blockers("n1").get(0).sentence()).contains("do not reach each other: n2 and n3.");
    }

    @Test
    void bothHalvesOfAJointConfigurationMustStayConnected() {
        group("g", "n1", "n2", "n3", "n4", "n5");
        probing.addAll(nodes.keySet());
        names(replica("n1"), "outgoing", "n1", "n2", "n3");
        timesOut("n3");
        finding(replica("n1"), "MEMBER_BEHIND", "n3");

        cuts = "n1n4";
        assertThat(reasons("n3")).isEmpty();
        cuts = "n1n2";
        assertThat(reasons("n3")).containsExactly("g NOT_CONNECTED");
    }

    @Test
    void theNextNodeWaitsUntilTheRestartedOneHasScannedItsEntities() {
        group("g", "n1", "n2", "n3");
        scanning.add("n3");

        assertThat(reasons("n2")).containsExactly("g SCANNING_ENTITIES");
        assertThat(reasons("n3")).isEmpty();
    }

    @Test
    void unreadableValuesHoldTheMembersThatCanReadThemAndExcuseNothingElse() {
        group("g", "n1", "n2", "n3");
        finding(replica("n2"), "UNREADABLE_VALUES", "n2");
        finding(replica("n3"), "UNREADABLE_VALUES", "n3");
        assertThat(reasons("n1")).containsOnly("g UNREADABLE_VALUES");
        assertThat(reasons("n2")).isEmpty();

        finding(replica("n1"), "UNREADABLE_ENTITIES", "n1");
        assertThat(reasons("n1")).isEmpty();
        assertThat(reasons("n2")).containsExactly("g UNREADABLE_ENTITIES");
    }

    @ParameterizedTest
    @CsvSource({"UNREADABLE_ENTITIES, entities", "UNREADABLE_VALUES, values"})
    void whatNoVoterReadsHidesNoFurtherFailure(String kind, String field) {
        group("g", "n1", "n2", "n3");
        for (String node : List.of("n1", "n2", "n3")) {
            finding(replica(node), kind, node);
            unreadable.put(node, Output.object().put(field, 1));
        }
        assertThat(List.of("n1", "n2", "n3")).allMatch(node -> reasons(node).isEmpty());

        unreadable.get("n1").put(field, 500);

        assertThat(reasons("n1")).isEmpty();
        assertThat(reasons("n2")).containsExactly("g " + kind);
    }

    @Test
    void unreadableValuesOfOneGroupExcuseNoOtherGroup() {
        group("g", "n1", "n2", "n3");
        group("old", "n4", "n5", "n1");
        finding(replica("n2"), "UNREADABLE_VALUES", "n2");
        finding(nodes.get("n1").get("old"), "UNREADABLE_VALUES", "n1");

        assertThat(reasons("n1")).containsOnly("g UNREADABLE_VALUES");
    }

    @Test
    void unreadableEntitiesHoldTheMembersThatCanReadThem() {
        group("g", "n1", "n2", "n3");
        group("h", "n2", "n3", "n4");
        finding(replica("n2"), "UNREADABLE_ENTITIES", "n2");
        finding(replica("n3"), "UNREADABLE_ENTITIES", "n3");

        assertThat(reasons("n1")).containsOnly("g UNREADABLE_ENTITIES");
        assertThat(List.of("n2", "n3")).allMatch(node -> reasons(node).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UNREADABLE_ENTITIES", "UNREADABLE_VALUES"})
    void aFailureToReadHoldsNodesOutsideItsGroupUnlessNoVoterReadsIt(String kind) {
        group("g", "n1", "n2", "n3");
        group("h", "n4", "n5", "n6");
        finding(replica("n1"), kind, "n1");
        assertThat(reasons("n4")).containsExactly("g " + kind);

        finding(replica("n2"), kind, "n2");
        finding(replica("n3"), kind, "n3");
        assertThat(List.of("n1", "n4")).allMatch(node -> reasons(node).isEmpty());
    }

    @Test
    void anEntityThatNoVoterReadsDoesNotLetARolloutPassANewFailure() {
        group("g", "n1", "n2", "n3");
        group("old", "n1", "n2", "n3");
        List.of("n1", "n2", "n3").forEach(node -> finding(nodes.get(node).get("old"), "UNREADABLE_ENTITIES", node));
        finding(replica("n1"), "UNREADABLE_ENTITIES", "n1");

        assertThat(reasons("n2")).containsExactly("g UNREADABLE_ENTITIES");
        assertThat(reasons("n1")).isEmpty();
    }

    @Test
    void twoNodesWithUnreadableValuesInDifferentGroupsDoNotHoldEachOther() {
        group("g", "n1", "n2", "n3");
        group("h", "n4", "n5", "n6");
        finding(replica("n1"), "UNREADABLE_VALUES", "n1");
        finding(nodes.get("n4").get("h"), "UNREADABLE_VALUES", "n4");

        assertThat(List.of("n1", "n4")).allMatch(node -> reasons(node).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"forked", "stopped", "stalled", "follower"})
    void unreadableEntitiesDoNotHoldAReplicaThatIsOutOfService(String role) {
        group("g", "n1", "n2", "n3");
        finding(replica("n3"), "UNREADABLE_ENTITIES", "n3");
        replica("n2").put("role", role).put("why", "It is down or has no state.");

        assertThat(reasons("n3")).containsExactly("g NO_MAJORITY");
        assertThat(reasons("n2")).isEmpty();
    }

    @Test
    void unreadableEntitiesHoldAReplicaThatLagsUnlessItsDiskIsStalled() {
        group("g", "n1", "n2", "n3");
        finding(replica("n3"), "UNREADABLE_ENTITIES", "n3");
        finding(replica("n2"), "NOT_APPLIED", "n2");
        assertThat(reasons("n2")).containsExactly("g UNREADABLE_ENTITIES");

        finding(replica("n2"), "STALLED", "n2");
        assertThat(reasons("n2")).isEmpty();
    }

    @Test
    void anIncompatibleReleaseHoldsAllOtherNodesWhateverTheirQuorums() {
        group("g", "n1", "n2", "n3", "n4", "n5");
        group("h", "n1", "n2", "n6");
        incompatible("n5", "stopped");

        assertThat(List.of("n1", "n4", "n6"))
                .allSatisfy(node -> assertThat(reasons(node)).containsExactly("g INCOMPATIBLE_RELEASE"));
        assertThat(reasons("n5")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "follower"})
    void eitherOfTwoNodesWithAnIncompatibleReleaseCanBeRolledBack(String role) {
        group("g", "n1", "n2", "n3");
        incompatible("n2", role);
        incompatible("n3", role);

        assertThat(reasons("n1")).contains("g INCOMPATIBLE_RELEASE");
        assertThat(List.of("n2", "n3")).allMatch(node -> reasons(node).isEmpty());
    }

    @Test
    void anIncompatibleReplicaThatStillVotesWaitsForOneThatHasStopped() {
        group("g", "n1", "n2", "n3");
        incompatible("n2", "follower");
        incompatible("n3", "stopped");

        assertThat(reasons("n2")).containsExactly("g NO_MAJORITY");
        assertThat(reasons("n3")).isEmpty();
    }

    @Test
    void anOnlyMemberThatLeadsWithoutAUsableStateCanBeRolledBack() {
        group("g", "n1");
        incompatible("n1", "leader");

        assertThat(reasons("n1")).isEmpty();
    }

    @Test
    void anIncompatibleReleaseDoesNotHoldTheNodeThatItsRollbackWaitsFor() {
        group("g", "n1", "n3", "n4");
        group("h", "n1", "n2", "n3");
        incompatible("n3", "stopped");
        nodes.get("n2").get("h").put("role", "stopped").put("why", "It needs a restart.");

        assertThat(reasons("n3")).containsExactly("h NO_MAJORITY");
        assertThat(reasons("n2")).isEmpty();
    }

    private void incompatible(String node, String role) {
        finding(replica(node).put("role", role).put("why", "It has another release."), "INCOMPATIBLE_RELEASE", node);
    }

    @Test
    void theScanOfARemovedReplicaHoldsNoNode() {
        group("g", "n1", "n2", "n3");
        group("h", "n4");
        scanning.add("n4");

        assertThat(reasons("n2")).isEmpty();
    }

    @Test
    void anyOneOfThreeHealthyVotersCanStop() {
        group("g", "n1", "n2", "n3");

        assertThat(List.of("n1", "n2", "n3")).allMatch(node -> reasons(node).isEmpty());
    }

    @Test
    void aVoterCountsOnlyOnceItHasAppliedWhatWasCommittedEarlier() {
        group("g", "n1", "n2", "n3");
        mustHaveApplied = Map.of("id", 600L);
        replica("n1").put("commit", 700).put("applied", 700);
        replica("n2").put("applied", 600);
        replica("n3").put("applied", 599);

        assertThat(reasons("n2")).containsExactly("g NO_MAJORITY");
        assertThat(reasons("n3")).isEmpty();
    }

    @Test
    void namesOnlyTheGroupsThatNeedTheNode() {
        group("alone", "n1");
        group("pair", "n1", "n2");
        group("five", "n1", "n2", "n3", "n4", "n5");
        group("three", "n1", "n2", "n5");
        group("elsewhere", "n3", "n4", "n5");
        down("n5");

        assertThat(reasons("n1")).containsExactly("alone NO_MAJORITY", "pair NO_MAJORITY", "three NO_MAJORITY");
        assertThat(blockers("n1").get(0).sentence()).contains("Grow it to three voters");
        assertThat(blockers("n1").get(2).sentence())
                .contains("needs 2 of the voters n1, n2, n5, and would keep 1: n5 does not answer");
    }

    @ParameterizedTest
    @ValueSource(strings = {"recovering", "founding", "waiting", "stopped", "forked", "duplicate", "superseded"})
    void aReplicaThatIsNotRunningDoesNotCountAndCanStop(String role) {
        group("g", "n1", "n2", "n3");
        replica("n3").put("role", role).putNull("leader");

        assertThat(reasons("n2")).containsExactly("g NO_MAJORITY");
        assertThat(reasons("n3")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lags", "stalled", "unapplied", "no state", "old term", "other id", "moving", "expired"})
    void aVoterThatIsNotCaughtUpDoesNotCount(String fault) {
        group("g", "n1", "n2", "n3");
        switch (fault) {
            case "lags" -> finding(replica("n1"), "MEMBER_BEHIND", "n3");
            case "stalled" -> finding(replica("n3"), "STALLED", "n3");
            case "unapplied" -> finding(replica("n3"), "NOT_APPLIED", "n3");
            case "no state" -> replica("n3").put("why", "This node has no state.");
            case "old term" -> replica("n3").put("term", 1);
            case "other id" -> replica("n3").put("groupId", "other");
            case "moving" -> replica("n3").put("moving", true);
            default -> expired.add("n3");
        }

        assertThat(reasons("n1")).containsExactly("g NO_MAJORITY");
        assertThat(reasons("n2")).containsExactly("g NO_MAJORITY");
    }

    @Test
    void stalledVotersThatHoldEachOtherAreToldTheWayOut() {
        group("g", "n1", "n2", "n3");
        finding(replica("n3"), "STALLED", "n3");
        assertThat(blockers("n2").get(0).sentence()).endsWith("n3 is stalled or not caught up.");

        finding(replica("n2"), "STALLED", "n2");
        assertThat(blockers("n2").get(0).sentence()).contains("restart n2 despite this refusal");
        assertThat(blockers("n1").get(0).sentence()).doesNotContain("despite");

        down("n3");
        assertThat(blockers("n2").get(0).sentence()).doesNotContain("despite");
    }

    @Test
    void aFindingThatARestartMayCureBlocksNothing() {
        group("g", "n1", "n2", "n3");
        finding(replica("n1"), "EFFECT_FAILING", "n1");
        finding(replica("n1"), "SETTINGS_DIFFER", "n3");
        finding(replica("n3"), "SNAPSHOT_FAILED", "n3");

        assertThat(reasons("n2")).isEmpty();
    }

    @Test
    void aLaggingVoterIsNeededWhileAnotherIsDown() {
        group("g", "n1", "n2", "n3");
        finding(replica("n1"), "MEMBER_BEHIND", "n2");
        assertThat(reasons("n2")).isEmpty();

        down("n3");

        assertThat(reasons("n2")).containsExactly("g NO_MAJORITY");
        assertThat(reasons("n3")).isEmpty();
    }

    @Test
    void aLearnerDoesNotCountAndCanStopUnlessItIsBeingPromoted() {
        group("g", "n1", "n2", "n3", "n4");
        names(replica("n1"), "members", "n1", "n2", "n3");
        names(replica("n1"), "learners", "n4");
        down("n3");
        assertThat(reasons("n2")).containsExactly("g NO_MAJORITY");
        assertThat(reasons("n4")).isEmpty();

        replica("n1").put("change", "Adding n4.");

        assertThat(reasons("n4")).containsExactly("g MEMBERS_CHANGING");
    }

    @Test
    void onlyANodeThatIsDownCanStopDuringAJointConfiguration() {
        group("g", "n1", "n2", "n3", "n4", "n5");
        names(replica("n1"), "outgoing", "n1", "n2", "n3");
        assertThat(List.of("n1", "n3", "n5"))
                .allSatisfy(node -> assertThat(reasons(node)).containsExactly("g MEMBERS_CHANGING"));

        timesOut("n3");
        finding(replica("n1"), "MEMBER_BEHIND", "n3");
        assertThat(reasons("n3")).isEmpty();

        finding(replica("n1"), "MEMBER_BEHIND", "n2");
        assertThat(reasons("n3")).as("the old half may depend on it").containsExactly("g NO_MAJORITY");
    }

    @Test
    void theLeaderDecidesWhoIsAMember() {
        group("g", "n1", "n2", "n3");
        names(replica("n1"), "members", "n1", "n2");
        replica("n3").putNull("leader");

        assertThat(reasons("n3")).isEmpty();
        assertThat(reasons("n2")).containsExactly("g NO_MAJORITY");
    }

    @Test
    void aDeposedLeaderIsNotBelieved() {
        group("g", "n1", "n2", "n3", "n4", "n5");
        timesOut("n5");
        replica("n4").put("term", 3).put("leader", "n5");

        assertThat(reasons("n4")).containsExactly("g NO_ANSWER");
    }

    @Test
    void aVoterWithoutALeaderCanStopOnlyOnceThatIsNoElection() {
        group("g", "n1", "n2", "n3");
        down("n1");
        assertThat(reasons("n2")).containsExactly("g ELECTING");

        leaderless.add("g");

        assertThat(reasons("n2")).isEmpty();
    }

    @Test
    void aReplicaThatCannotReportIsNeededWhileTheLeaderHearsIt() {
        group("g", "n1", "n2", "n3");
        down("n3");
        replica("n2").put("role", "stalled").put("groupId", "").putNull("leader");
        leaderless.add("g");
        assertThat(reasons("n2")).containsExactly("g NO_MAJORITY");

        finding(replica("n1"), "MEMBER_BEHIND", "n2");

        assertThat(reasons("n2")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void aNodeThatOnlyTheCommandCannotReachIsNotDown(String node) {
        group("g", "n1", "n2", "n3");
        nodes.remove(node);
        assertThat(reasons(node)).as("not listed").containsExactly("null NO_ANSWER");

        closed++;

        assertThat(reasons(node)).as("a wrong port").containsExactly("g NO_ANSWER");
    }

    /** The leader reports such a member instead of its lag. */
    @Test
    void aSilentMemberOfAnotherGroupIsNotInContact() {
        group("g", "n1", "n2", "n3");
        timesOut("n3");
        finding(replica("n1"), "OTHER_GROUP", "n3");

        assertThat(reasons("n3")).isEmpty();
    }

    @Test
    void aMajorityThatIsDownCanStopButNotOneThatMayBeCutOff() {
        group("g", "n1", "n2", "n3");
        down("n1");
        down("n2");
        assertThat(reasons("n2")).isEmpty();

        closed = 1;
        assertThat(reasons("n2")).as("one was not asked").containsExactly("g NO_ANSWER");

        unclear = 1;
        assertThat(reasons("n2")).as("one timed out").containsExactly("g NO_ANSWER");
    }

    @Test
    void aSilentNodeCanStopIfTheMajorityHasNoLeader() {
        group("g", "n1", "n2", "n3");
        down("n1");
        closed = 0;
        unclear = 1;

        assertThat(reasons("n1")).isEmpty();
    }

    @Test
    void aNodeWithAnExpiredChainWouldNotComeBack() {
        group("g", "n1", "n2", "n3");
        expired.add("n2");

        assertThat(reasons("n2")).containsExactly("null CERTIFICATE_EXPIRED");
    }

    /** The first voter leads. */
    private void group(String name, String... voters) {
        for (String voter : voters) {
            ObjectNode replica = Output.object()
                    .put("group", name)
                    .put("groupId", "id")
                    .put("role", voter.equals(voters[0]) ? "leader" : "follower")
                    .put("term", 2)
                    .put("leader", voters[0]);
            names(replica, "members", voters);
            nodes.computeIfAbsent(voter, node -> new TreeMap<>()).put(name, replica);
        }
    }

    private ObjectNode replica(String node) {
        return nodes.get(node).get("g");
    }

    private static void names(ObjectNode replica, String key, String... names) {
        ArrayNode array = replica.putArray(key);
        Stream.of(names).forEach(array::add);
    }

    private static void finding(ObjectNode replica, String kind, String about) {
        replica.withArrayProperty("findings").addObject().put("kind", kind).put("about", about);
    }

    /** Stops a node, and lets the others notice. */
    private void down(String node) {
        nodes.remove(node);
        closed++;
        nodes.values().stream().flatMap(groups -> groups.values().stream()).forEach(replica -> {
            if (replica.path("leader").asText().equals(node)) {
                replica.put("role", "pre-candidate").put("why", "No leader.").putNull("leader");
            } else if (replica.path("role").asText().equals("leader")) {
                finding(replica, "MEMBER_BEHIND", node);
            }
        });
    }

    private String[] reachedBy(String node) {
        return probing.stream()
                .filter(other -> !cuts.contains(node + other) && !cuts.contains(other + node))
                .toArray(String[]::new);
    }

    private void timesOut(String node) {
        nodes.remove(node);
        unclear++;
    }

    private List<Blocker> blockers(String node) {
        List<NodeReport> reports = nodes.entrySet().stream()
                .map(each -> {
                    ObjectNode json = Output.object()
                            .put("node", each.getKey())
                            .put("chainExpired", expired.contains(each.getKey()));
                    if (scanning.contains(each.getKey())) {
                        names(json, "scanning", "g");
                    }
                    if (probing.contains(each.getKey())) {
                        names(json.putObject("reaches"), "g", reachedBy(each.getKey()));
                    }
                    json.putObject("unreadable").set("g", unreadable.get(each.getKey()));
                    json.putArray("groups").addAll(each.getValue().values());
                    return NodeReport.of(json, json);
                })
                .toList();
        return StopRule.blockers(node, new Survey(reports, closed, unclear, mustHaveApplied), leaderless);
    }

    private List<String> reasons(String node) {
        return blockers(node).stream()
                .map(blocker -> blocker.group() + " " + blocker.reason())
                .toList();
    }
}
