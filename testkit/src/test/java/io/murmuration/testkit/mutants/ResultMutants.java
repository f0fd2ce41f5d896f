package io.murmuration.testkit.mutants;

import static io.murmuration.testkit.mutants.SimulatorTrial.DICE;
import static io.murmuration.testkit.mutants.SimulatorTrial.SHARDS;

import java.util.List;

/** Bugs in logged results, and in the upgrades that a leader logs. */
final class ResultMutants {
    private static final String SOURCE = "logged results";
    private static final String WRITER = "core/apply/result/ResultWriter.java";
    private static final String READER = "core/apply/result/ResultReader.java";
    private static final String MAILBOX = "sharding/shard/MailboxChange.java";
    private static final String REPLY_CHECK = "core/apply/leader/ReplyCheck.java";
    private static final String REPLY_TEST = "io.murmuration.testkit.sim.node.ReplyLimitTest#";
    private static final String SCHEMA_TEST = "io.murmuration.testkit.sim.node.StoredSchemaTest#";

    private ResultMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("logged entry folded again", SOURCE, "a deployment changes the past")
                        .patch(
                                "core/apply/AppliedState.java",
                                "known != null ? known :",
                                "known != null ? known : next.command() != null ? evaluate(next) :")
                        .withFaults(DICE + "LOSS")
                        .caughtBy("LOGGED_RESULT", "SAME_STATE"),
                Mutant.of("delta on a base that was never logged", SOURCE, "the other members cannot apply it")
                        .patch(WRITER, "return known;", "return Delta.checksum(state.table().valueOf(key));")
                        .withFaults(DICE + "UPGRADE")
                        .caughtBy("CORE"),
                Mutant.of("delta applied to the wrong base", SOURCE, "an entity is corrupted")
                        .patch(WRITER, "return known;", "return Delta.checksum(state.table().valueOf(key));")
                        .patch(READER, "Delta.checksum(base) != checksum", "false")
                        .patch(READER, "Delta.apply(base,", "Delta.apply(java.util.Arrays.copyOf(base, 1 << 19),")
                        .withFaults(DICE + "UPGRADE")
                        .caughtBy("LOGGED_RESULT"),
                Mutant.of("leader's lengths always used", SOURCE, "a follower's snapshot has the wrong size")
                        .patch(READER, "in.number() == lengthDigest()", "in.number() != 0")
                        .caughtByUnitTest(
                                SCHEMA_TEST + "aFollowerThatHadOtherCellsBeforeTheFirstResultIgnoresTheLeadersLengths"),
                Mutant.of("digest of lengths misses a build", SOURCE, "a follower counts entries that it lacks")
                        .patch("core/apply/schema/ReplicaSchema.java", "LengthDigest.extended(after, index)", "after")
                        .caughtByUnitTest(SCHEMA_TEST + "aFollowerThatHasBuiltOtherEntriesIgnoresTheLeadersLengths"),
                Mutant.of("new row logged as the replaced one", SOURCE, "a follower trusts an outdated entry")
                        .patch(WRITER, "Delta.between(value, first)", "Delta.between(value, value)")
                        .caughtByUnitTest(
                                SCHEMA_TEST + "aFollowerNoticesThatAResultKeepsAnEntryThatItWouldMoveOrDelete"),
                Mutant.of("result assembled across a gap", SOURCE, "a follower logs another result")
                        .patch("core/log/PieceAssembler.java", "nextClearBit(partial.held)", "length()")
                        .withFaults(DICE + "LOSS")
                        .caughtBy("LOG_MATCHING")
                        .from(5),
                Mutant.of("result has the first write of a cell", SOURCE, "a deleted row returns")
                        .patch(WRITER, "last.value()", "first.value()")
                        .withFaults(DICE + "LOSS")
                        .caughtBy("LOGGED_RESULT", "SAME_STATE"),
                Mutant.of("command with a lost reply applied", SOURCE, "claimed jobs reach no worker")
                        .patch(REPLY_CHECK, "if (oversized == null", "if (oversized == null || oversized != null")
                        .caughtByUnitTest(
                                "io.murmuration.testkit.LargeRepliesTest#aSimulatedGroupRefusesEachSuchCommand"),
                Mutant.of("any reply of the entity's type exempt", SOURCE, "the former contents are lost")
                        .patch(REPLY_CHECK, "return entity != null", "return entity != null || entity != null")
                        .caughtByUnitTest(REPLY_TEST + "aCommandWhoseReplyWouldBeLostChangesNothing"),
                Mutant.of("large reply refused at level 7", SOURCE, "the outcome depends on the leader's release")
                        .patch(REPLY_CHECK, "|| !state.rules().boundsReplies()", "")
                        .caughtByUnitTest(REPLY_TEST + "aGroupAppliesSuchCommandsUntilItActivatesLevel8"),
                Mutant.of("result lacks a cancellation", SOURCE, "a cancelled timer fires")
                        .patch(WRITER, "out.number(Operations.CANCEL).text(action.key());", "")
                        .withFaults(DICE + "LOSS")
                        .caughtBy("MANAGED_STATE", "TIMER_ONCE")
                        .from(2),
                Mutant.of("command overtakes an upgrade", SOURCE, "it folds a state of the old version")
                        .patch(
                                "core/apply/leader/Admission.java",
                                "upgrades.refusal(Objects.requireNonNull(next.command()))",
                                "null")
                        .withFaults(DICE + "UPGRADE")
                        .caughtBy("MACHINE_VERSION")
                        .from(9),
                Mutant.of("receipt missing from a result", SOURCE, "a sent command is applied twice")
                        .patch(MAILBOX, "before.received() != after.received()", "false")
                        .withFaults(SHARDS + DICE + "LOSS")
                        .caughtBy("LOGGED_RESULT"),
                Mutant.of("sequence number missing from a result", SOURCE, "a sent command is taken for a duplicate")
                        .patch(MAILBOX, "renumbered || before.last(target) != last", "renumbered")
                        .withFaults(SHARDS + DICE + "LOSS")
                        .caughtBy("LOGGED_RESULT"));
    }
}
