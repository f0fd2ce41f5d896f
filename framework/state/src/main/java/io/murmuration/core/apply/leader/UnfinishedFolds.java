package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.leader.OccupiedMembers.Report;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.MachineRpc.StillFolding;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.spi.Relayed;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The commands whose dry runs still occupy former leaders. A fold cannot be interrupted, so the leader does not begin
 * one of these, and a fold that never returns costs one member. Other commands may meet the same bug, so once one type
 * occupies a quorum, the leader begins none of that type. The refusal is logged, and a duplicate is recognized before
 * it, so no report can falsify an outcome. Not thread-safe.
 */
public final class UnfinishedFolds {
    private final OccupiedMembers occupied = new OccupiedMembers();

    UnfinishedFolds() {}

    /** Identifies an entry's command in all attempts. A handler may return another result in each. */
    public static String fingerprint(PreparedEntry entry, Codec codec) {
        return entry.effect() == null
                ? fingerprint(Objects.requireNonNull(entry.command()), codec)
                : entry.effect().id().toString();
    }

    /** Identifies a command by its contents, because a caller may retry it from another JVM. */
    public static String fingerprint(Encoded command, Codec codec) {
        Encoded plain = withEqualFill(command, codec);
        long contents = codec.contents(plain);
        return contents == 0
                ? plain.manifest().hashCode() + "/" + UUID.nameUUIDFromBytes(plain.bytes())
                : Long.toHexString(contents);
    }

    private static Encoded withEqualFill(Encoded command, Codec codec) {
        try {
            return codec.decode(command) instanceof Relayed<?> sent ? codec.encode(sent.withSenderFill(1)) : command;
        } catch (Throwable unreadable) {
            ApplicationErrors.rethrowIfFatal(unreadable);
            return command;
        }
    }

    /** What a report says about an entry's command. */
    public static String subject(PreparedEntry entry, Codec codec) {
        return StillFolding.subject(fingerprint(entry, codec), typeOf(entry, codec));
    }

    private static String typeOf(PreparedEntry entry, Codec codec) {
        Encoded command = Objects.requireNonNull(entry.command());
        try {
            return FoldFailed.nameOf(codec.decode(command));
        } catch (Throwable unreadable) {
            ApplicationErrors.rethrowIfFatal(unreadable);
            return command.manifest();
        }
    }

    void reported(String node, StillFolding fold, long now) {
        occupied.reported(node, fold, now);
    }

    void expire(long now) {
        occupied.expire(now);
    }

    /** Why an entry's command must not be folded now, or null. */
    @Nullable
    Refusal refusal(PreparedEntry next, AppliedState<?> state) {
        List<Report> reports = reportsOf(next, state);
        if (reports.isEmpty()) {
            return null;
        }
        String nodes = reports.stream().map(Report::node).collect(Collectors.joining(", "));
        return new Refusal(
                        FailureCause.FOLD_UNFINISHED,
                        "The command was not applied, because its fold has not returned on " + nodes
                                + ", and could occupy this leader too. The findings of " + nodes
                                + " name the command and the remedy.")
                .awaiting("a fold on " + nodes);
    }

    /** Whether the command is withheld for a fold that may merely be slow. */
    boolean mayEndSoon(PreparedEntry next, AppliedState<?> state) {
        return reportsOf(next, state).stream().anyMatch(report -> !report.work().overdue());
    }

    /** The reports of this very command, or else those of a quorum about its type. */
    private List<Report> reportsOf(PreparedEntry next, AppliedState<?> state) {
        if (occupied.isEmpty() || !state.logsResults()) {
            return List.of();
        }
        Codec codec = state.blueprint().codec();
        String command = fingerprint(next, codec);
        List<Report> same = occupied.matching(work -> work.fingerprint().equals(command));
        if (!same.isEmpty() || next.command() == null) {
            return same;
        }
        String type = typeOf(next, codec);
        return occupied.quorumOccupiedBy(type, state.members()).isEmpty()
                ? List.of()
                : occupied.matching(work -> work.type().equals(type));
    }
}
