package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the detection of forks and duplicate groups, and in the deletion of a group. */
final class IncidentMutants {

    private static final String FORKS = "core/log/ForkCheck.java";
    private static final String MONITOR = "core/bootstrap/PeerMonitor.java";
    private static final String[] RESTORES = {"RESTORE_FROM_COPY", "LOSS"};

    private IncidentMutants() {}

    static List<Mutant> forks() {
        return List.of(
                Mutant.of("nonce ignored", "forks", "the logs of two leaders of one term are spliced")
                        .patch(FORKS, "if (known == null || known.nonce() != nonce) {", "if (known == null) {")
                        .patch(
                                FORKS,
                                "if (own != null && own.nonce() != other.nonce()) {",
                                "if (own != null && own.nonce() == 0) {")
                        .withFaults(RESTORES)
                        .caughtBy("LOG_MATCHING", "COMMIT_SURVIVES", "INCIDENT_FOUND")
                        .from(55),
                Mutant.of("commit index not recovered", "forks", "a restarted replica truncates committed entries")
                        .patch(
                                "core/log/LogState.java",
                                "this.commit = recovered.commit();",
                                "this.commit = recovered.base().index();")
                        .withFaults(RESTORES)
                        .from(10)
                        .caughtBy("COMMIT_SURVIVES", "CORE: is committed up to"),
                Mutant.of("fork halts only one replica", "forks", "the other members keep serving")
                        .patch(MONITOR, "port.halt(forked.fork());", "port.describe(from);")
                        .withFaults(RESTORES)
                        .caughtBy("INCIDENT_FOUND")
                        .from(6),
                Mutant.of("uncommitted tail treated as a fork", "forks", "an ordinary leader change halts the group")
                        .patch(FORKS, "return state.tail().id(state.commit());", "return state.tail().last();")
                        .withFaults("LATEST_LEVEL", "CUT", "CRASH")
                        .caughtBy("CORE: knows to be committed")
                        .from(10),
                Mutant.of("read served before replay", "forks", "a local read after a restart sees an old state")
                        .patch("core/apply/Machine.java", "reads.read(Math.max(index, readsFrom),", "reads.read(index,")
                        .caughtByUnitTest(
                                "io.murmuration.core.apply.MachineTest#aLocalReadAfterARestartWaitsForTheReplay"));
    }

    static List<Mutant> groups() {
        return List.of(
                Mutant.of("duplicate group keeps running", "second bootstrap", "two groups with one name accept writes")
                        .patch(
                                MONITOR,
                                "&& !own.containsAll(original.votingNodes());",
                                "&& own.containsAll(original.votingNodes());")
                        .withFaults("WIPED_FOUNDER", "LOSS")
                        .caughtBy("INCIDENT_FOUND"),
                Mutant.of(
                                "erased before the deletion commits",
                                "deletion",
                                "members are erased by a deletion that never commits")
                        .patch(
                                "core/log/LogState.java",
                                "if (members().deleted() && membersAt(commit).deleted()) {",
                                "if (members().deleted()) {")
                        .withFaults("DELETE_GROUP", "LOSS")
                        .caughtBy("NO_FALSE_ALARM"),
                Mutant.of(
                                "removed node keeps its old members",
                                "membership",
                                "commands on a removed node find no leader")
                        .patch("actor/driver/GroupDriver.java", "reporter.announce(leads.members().bare());", "")
                        .caughtByUnitTest("io.murmuration.actor.driver.GroupDriverTest"
                                + "#itsGatewayLearnsTheCurrentMembersFromTheLeader"),
                Mutant.of("tombstone never requested", "deletion", "a member that missed the deletion keeps its data")
                        .patch(MONITOR, "port.askIfDeleted(node);", "probe(node);")
                        .withFaults("DELETE_GROUP", "LOSS")
                        .caughtBy("INCIDENT_FOUND")
                        .from(4));
    }
}
