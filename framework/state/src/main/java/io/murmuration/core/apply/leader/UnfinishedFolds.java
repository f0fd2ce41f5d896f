package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.MachineRpc.StillFolding;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.spi.Relayed;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The commands whose dry runs still occupy former leaders. A fold cannot be interrupted, so the leader does not begin
 * one of these, and a fold that never returns costs one member. The refusal is logged, and a duplicate is recognized
 * before it, so no report can falsify an outcome. It holds one report for each node. Not thread-safe.
 */
public final class UnfinishedFolds {
    private record Report(String node, StillFolding fold, long expiresAt) {}

    private final Map<String, Report> reports = new TreeMap<>();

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

    void reported(String node, StillFolding fold, long now) {
        reports.put(node, new Report(node, fold, Deadline.after(now, fold.validNanos())));
    }

    void expire(long now) {
        if (!reports.isEmpty()) {
            reports.values().removeIf(report -> Deadline.due(report.expiresAt(), now));
        }
    }

    /** Why an entry's command must not be folded now, or null. */
    @Nullable
    Refusal refusal(PreparedEntry next, AppliedState<?> state) {
        Report report = reportOf(next, state);
        return report == null
                ? null
                : new Refusal(
                                FailureCause.FOLD_UNFINISHED,
                                "The command was not applied, because its fold has not returned on " + report.node()
                                        + ", and could occupy this leader too. The findings of " + report.node()
                                        + " name the command and the remedy.")
                        .awaiting("a fold on " + report.node());
    }

    /** Whether the command is withheld for a fold that may merely be slow. */
    boolean mayEndSoon(PreparedEntry next, AppliedState<?> state) {
        Report report = reportOf(next, state);
        return report != null && !report.fold().overdue();
    }

    private @Nullable Report reportOf(PreparedEntry next, AppliedState<?> state) {
        if (reports.isEmpty() || !state.logsResults()) {
            return null;
        }
        String command = fingerprint(next, state.blueprint().codec());
        return reports.values().stream()
                .filter(report -> report.fold().command().equals(command))
                .findFirst()
                .orElse(null);
    }
}
