package io.murmuration.testkit.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.Wire;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.leader.FailureCause;
import io.murmuration.core.apply.leader.Origin;
import io.murmuration.core.apply.leader.RefusalOutcome;
import io.murmuration.core.apply.leader.UnfinishedFolds;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.MachineRpc.StillFolding;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.VoterTypes;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.internal.InvalidKeys;
import io.murmuration.testkit.replay.Application.Trait;
import io.murmuration.testkit.replay.Programs.Do;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Provokes each cell of the table in {@link FailureCause}, in one group and between shards. It then ends the cause, and
 * requires that work which was kept is applied exactly once.
 */
@Tag("extended")
@Tag("cpu")
final class FailureOutcomesTest {
    private static final Map<Set<Trait>, Application> APPLICATIONS = new HashMap<>();

    /** Begins each program whose fate is observed, on the entity {@code b}. */
    private static final String ADD = "add 1, ";

    static Stream<Arguments> cells() {
        return Stream.of(FailureCause.values())
                .flatMap(cause -> Stream.of(Origin.values())
                        .flatMap(origin -> Stream.of(false, true)
                                .filter(shard -> exists(cause, origin, shard))
                                .map(shard -> Arguments.of(cause, origin, shard))));
    }

    /** Only a plain state stops. It has no requests, and only its shards send commands. */
    private static boolean exists(FailureCause cause, Origin origin, boolean sharded) {
        return cause != FailureCause.UNHANDLED
                || switch (origin) {
                    case CALLER, TIMER, EFFECT_RESULT -> true;
                    case SENT_COMMAND -> sharded;
                    case REQUEST, ANSWER -> false;
                };
    }

    @ParameterizedTest(name = "{0} from {1}, sharded: {2}")
    @MethodSource("cells")
    void aCommandHasTheOutcomeOfItsCell(FailureCause cause, Origin origin, boolean sharded) {
        LeaderScript leader = leader(cause, sharded);
        RefusalOutcome outcome;
        try {
            provoke(leader, cause, origin);
            outcome = cause == FailureCause.REJECTION_HANDLED && isToldOfRejection(leader, origin)
                    ? RefusalOutcome.EXEMPT
                    : observed(leader, origin);
        } catch (FoldFailed stopped) {
            outcome = RefusalOutcome.STOPS;
        }
        assertThat(outcome).as(() -> String.join("\n", leader.transcript)).isEqualTo(cause.outcomeFor(origin));
        if (outcome == RefusalOutcome.EXEMPT || outcome == RefusalOutcome.STOPS) {
            return;
        }
        assertThat(leader.warnings()).as("the cause in the log").isNotEmpty();
        // This codec never learns to read the value. HeldTimersTest covers a release that does.
        if (cause != FailureCause.UNREADABLE) {
            end(leader, cause);
            requireSequel(leader, cause, outcome);
        }
    }

    @Test
    void theManualPrintsTheTable() throws IOException {
        List<String> printed = Files.readAllLines(Path.of("../docs/guide/failing-folds.md")).stream()
                .dropWhile(line ->
                        !line.equals("| Cause | Caller | Timer | Effect's result | Sent command | Request | Answer |"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> line.substring(line.indexOf('|', 1)))
                .toList();

        assertThat(printed)
                .isEqualTo(Stream.of(FailureCause.values())
                        .map(cause -> Stream.of(Origin.values())
                                .map(origin -> cause.outcomeFor(origin)
                                        .name()
                                        .toLowerCase(Locale.ROOT)
                                        .replace('_', ' '))
                                .collect(Collectors.joining(" | ", "| ", " |")))
                        .toList());
    }

    private static LeaderScript leader(FailureCause cause, boolean sharded) {
        Set<Trait> traits = new HashSet<>(Set.of(Trait.TABLES, Trait.REFUSES_KEYS));
        if (sharded) {
            traits.add(Trait.SHARD);
        }
        if (cause == FailureCause.REJECTION_HANDLED) {
            traits.add(Trait.CALLS);
        }
        if (cause == FailureCause.UNHANDLED || cause == FailureCause.FOLD_FAILED) {
            traits.add(Trait.STRICT);
        }
        if (cause == FailureCause.UNHANDLED) {
            traits.remove(Trait.TABLES);
        }
        Application application = APPLICATIONS.computeIfAbsent(traits, Application::new);
        application.removed = "";
        application.unreadable = Set.of();
        application.refusedAnswers = 0;
        application.upgrade = cause == FailureCause.UPGRADE_PENDING ? new Do("upgraded", "throw") : null;
        LeaderScript leader = new LeaderScript(application, false);
        if (application.hasEntities()) {
            // A full heap does not limit a small group, and an empty table needs no index build.
            leader.run("ballast", "fill *200 20");
        }
        return leader;
    }

    private static String instructionFor(FailureCause cause) {
        return switch (cause) {
            case BACKLOG_FULL -> "emit other, send c, send c";
            case NO_MEMORY, NO_DISK_SPACE -> "fill text 3";
            case KEYS_FULL, UPGRADE_PENDING, RELEASES_DIFFER, FOLD_UNFINISHED, UNREADABLE_ENTITY -> "reply done";
            case INDEX_NOT_READY -> "texts";
            case SENT_TOO_LARGE -> "send c > *5000";
            case UNREADABLE -> "timer t 0 > unreadable";
            case BAD_VALUE -> "undeclared";
            case TOO_LARGE -> "fill *132000";
            case REPLY_TOO_LARGE -> "reply *132000";
            case INVALID_ROWS -> "put , ";
            case INVALID_KEY -> "send , ";
            case REJECTION_HANDLED -> "call b/c > reject";
            case FOLD_THREW, FOLD_FAILED, UNHANDLED -> "throw";
        };
    }

    private static void provoke(LeaderScript leader, FailureCause cause, Origin origin) {
        for (int key = 0; cause == FailureCause.KEYS_FULL && key < 6; key++) {
            leader.runOnce("reply done", "x".repeat(250) + key);
        }
        String marker = switch (origin) {
            case CALLER, SENT_COMMAND -> "[b;";
            case TIMER -> "tick";
            case EFFECT_RESULT -> "completes";
            case REQUEST -> "Request";
            case ANSWER -> "Response";
        };
        leader.beforeDryRun = payload -> {
            if (cause == FailureCause.NO_MEMORY && Lines.of(payload).contains(marker)) {
                leader.fillHeap(130);
            } else if (cause == FailureCause.NO_DISK_SPACE && Lines.of(payload).contains(marker)) {
                leader.disk = DiskLevel.EXHAUSTED;
            } else if (cause == FailureCause.RELEASES_DIFFER
                    && Lines.of(payload).contains(marker)) {
                var other = new VoterTypes.Voter("n2", leader.application.codec.types(), Set.of(), true);
                leader.voters = new VoterTypes(List.of(other), List.of(), false, true);
            } else if (cause == FailureCause.FOLD_UNFINISHED
                    && Lines.of(payload).contains(marker)) {
                report(leader, new StillFolding(fingerprint(leader, payload), Long.MAX_VALUE / 4, true));
            } else if (cause == FailureCause.UNREADABLE_ENTITY
                    && Lines.of(payload).contains(marker)) {
                leader.application.unreadable = Set.of("b");
            } else if (cause == FailureCause.UPGRADE_PENDING
                    && Lines.of(payload).contains(marker)) {
                leader.beforeDryRun = any -> {};
                leader.activateAheadOfQueue(1);
            }
        };
        // Only the hard ceiling stops every sent command.
        String setup = cause == FailureCause.BACKLOG_FULL ? "stall 1080, " : "";
        String program = cause == FailureCause.UNREADABLE ? "unreadable" : ADD + instructionFor(cause);
        switch (origin) {
            case CALLER -> {
                leader.run("a", setup);
                call(leader, cause);
            }
            case TIMER -> leader.run("b", setup + "timer t 0 > " + program);
            case EFFECT_RESULT -> leader.run("b", setup + "emit q > " + program);
            case SENT_COMMAND -> leader.run("a", setup + "send b > " + program);
            case REQUEST -> leader.run("a", setup + "request b > " + program);
            case ANSWER ->
                leader.run(
                        "b",
                        "request a > " + (cause == FailureCause.UNREADABLE ? "reply " : setup + "answer > ") + program);
        }
    }

    private static void report(LeaderScript leader, StillFolding fold) {
        leader.replica.tell(new Wire(DrivenReplica.GROUP, DrivenReplica.PEER, fold));
    }

    private static String fingerprint(LeaderScript leader, Payload payload) {
        if (payload instanceof Payload.EffectCompleted completed) {
            return completed.id().toString();
        }
        return UnfinishedFolds.fingerprint(
                payload instanceof Payload.Proposed proposed
                        ? KeyedCommand.commandOf(SourcedCommand.unwrap(proposed.command()))
                        : leader.replica.pending().timers().get(0).command(),
                leader.application.codec);
    }

    private static void call(LeaderScript leader, FailureCause cause) {
        leader.runOnce(new Do("b", ADD + instructionFor(cause)), "k".repeat(250));
    }

    private static boolean isToldOfRejection(LeaderScript leader, Origin origin) {
        ManagedState pending = leader.replica.pending();
        return pending.timers().isEmpty()
                && pending.effects().isEmpty()
                && (origin == Origin.CALLER
                        ? leader.lastReply instanceof Reply.Declined
                        : origin == Origin.REQUEST && leader.noteOf("a").startsWith("REJECTED"));
    }

    private static RefusalOutcome observed(LeaderScript leader, Origin origin) {
        ManagedState pending = leader.replica.pending();
        if (leader.valueOf("b") == 1) {
            return RefusalOutcome.EXEMPT;
        }
        if (origin == Origin.CALLER && leader.lastReply instanceof Reply.Aborted aborted) {
            return aborted.cause() == Reply.Aborted.Cause.BACKLOG_FULL
                    ? RefusalOutcome.OVERLOADED
                    : RefusalOutcome.FAILED;
        }
        if (!pending.timers().isEmpty()) {
            ManagedState.Hold hold = pending.timers().get(0).hold();
            assertThat(hold).as("the hold of a timer that has not fired").isNotNull();
            return hold instanceof ManagedState.Parked ? RefusalOutcome.PARKED : RefusalOutcome.SET_ASIDE;
        }
        if (pending.effects().stream().anyMatch(effect -> !effect.key().equals("stuck"))) {
            return RefusalOutcome.RETRIED;
        }
        boolean told = origin == Origin.CALLER
                ? leader.lastReply instanceof Reply.Declined declined && InvalidKeys.isReason(declined.reason())
                : leader.application.refusedAnswers > 0;
        assertThat(told)
                .as("the sender of a command that is gone has been told")
                .isTrue();
        return RefusalOutcome.REFUSED;
    }

    private static void end(LeaderScript leader, FailureCause cause) {
        leader.beforeDryRun = payload -> {};
        switch (cause) {
            case BACKLOG_FULL -> leader.release();
            case KEYS_FULL ->
                IntStream.range(0, 3).forEach(step -> {
                    leader.pass(9_000);
                    leader.run("a", "");
                });
            case UPGRADE_PENDING -> {
                leader.application.removed = "throw";
                leader.elect();
            }
            case NO_MEMORY -> leader.fillHeap(0);
            case NO_DISK_SPACE -> leader.disk = DiskLevel.AMPLE;
            case UNREADABLE_ENTITY -> leader.application.unreadable = Set.of();
            case FOLD_UNFINISHED -> report(leader, StillFolding.ENDED);
            case RELEASES_DIFFER -> leader.voters = VoterTypes.EQUAL;
            case INDEX_NOT_READY -> leader.activate(1);
            default -> leader.application.removed = instructionFor(cause);
        }
    }

    private static void requireSequel(LeaderScript leader, FailureCause cause, RefusalOutcome outcome) {
        int handlerCalls = leader.handlerCalls;
        leader.pass(6_000);
        leader.endBackoffs();
        if (outcome == RefusalOutcome.OVERLOADED || outcome == RefusalOutcome.FAILED) {
            call(leader, cause);
        } else if (outcome == RefusalOutcome.SET_ASIDE) {
            assertThat(leader.valueOf("b")).as("before the operator's retry").isZero();
            leader.intervene(SystemCommand.Kind.RETRY_TIMERS, "");
            assertThat(leader.handlerCalls).as("calls of the handler").isEqualTo(handlerCalls);
        }
        boolean isFinal = (outcome == RefusalOutcome.FAILED
                        && cause != FailureCause.FOLD_FAILED
                        && cause != FailureCause.UNREADABLE_ENTITY)
                || outcome == RefusalOutcome.REFUSED;
        assertThat(leader.valueOf("b")).as("times applied").isEqualTo(isFinal ? 0 : 1);
        assertThat(leader.replica.pending().timers()).isEmpty();
        assertThat(leader.replica.pending().effects()).isEmpty();
    }
}
