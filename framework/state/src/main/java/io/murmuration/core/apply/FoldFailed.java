package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.UnreadableEntity;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.internal.Request;
import io.murmuration.machine.internal.Response;
import io.murmuration.machine.spi.Relayed;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Signals that this node cannot apply a committed command, because it cannot be decoded, its fold threw, or it needs a
 * newer machine version. The replica stops. It never skips the entry, because it would then diverge from the replicas
 * that applied it.
 */
public final class FoldFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String group;
    private final long index;
    private final String command;
    private final String problem;
    private boolean foldThrew;
    private boolean schemaMismatch;
    private boolean otherBase;

    /**
     * Creates the exception.
     *
     * @param command the class of the command, or the manifest under which it was encoded
     * @param what the failure, as a predicate such as "could not be decoded"
     */
    FoldFailed(String group, long index, String command, String what, Throwable cause) {
        this(
                group,
                index,
                command,
                "Group " + group + ": the command " + command + " at index " + index + " " + what + ": "
                        + describe(cause) + ".",
                "A committed entry is never skipped, so this replica stops; deploy a version that can apply it.",
                cause);
    }

    private FoldFailed(
            String group, long index, String command, String problem, String remedy, @Nullable Throwable cause) {
        super(problem + " " + remedy, cause);
        this.problem = problem;
        this.group = group;
        this.index = index;
        this.command = command;
    }

    /** Creates the exception for a fold that threw, or returned an action that cannot be encoded. */
    public static FoldFailed threw(String group, long index, Object command, Throwable cause) {
        FoldFailed failure = new FoldFailed(group, index, nameOf(command), "could not be folded", cause);
        failure.foldThrew = true;
        return failure;
    }

    /** The class of the application's command, without the framework's envelopes. */
    public static String nameOf(Object command) {
        Object own = command instanceof Relayed<?> relayed ? Objects.requireNonNull(relayed.command()) : command;
        return own instanceof Response<?, ?> answer
                ? answer.commandType().getName() + "'s answer"
                : Request.unwrap(own).getClass().getName();
    }

    /** Creates the exception for an entry or a snapshot of a machine version that this node does not implement. */
    static FoldFailed tooOld(String group, long index, int active, int implemented) {
        return new FoldFailed(
                group,
                index,
                "machine version " + active,
                "Group " + group + " is at machine version " + active + " at index " + index
                        + ", but this node's state machine has version " + implemented + ".",
                "An activated version is never lowered, so this replica stops and keeps its data; deploy a release"
                        + " with version " + active + " or higher.",
                null);
    }

    /** Creates the exception for a logged result that this release cannot decode. */
    public static FoldFailed unreadableResult(String group, long index, Codec.CodecException cause) {
        return new FoldFailed(group, index, "with a logged result", "could not be decoded", cause);
    }

    /** Creates the exception for a logged delta from a value that this replica does not have. */
    public static FoldFailed otherBase(String group, long index) {
        FoldFailed failure = new FoldFailed(
                group,
                index,
                "with a logged result",
                "Group " + group + ": the result at index " + index + " changes a value that differs on this replica.",
                "Check this node's memory and disk. It needs another member's snapshot, or else a backup.",
                null);
        failure.otherBase = true;
        return failure;
    }

    /** Creates the exception for a release whose kinds, tables or types do not fit the stored ones. */
    static FoldFailed misreads(String group, long index, List<String> differences, @Nullable Throwable symptom) {
        return misreads(
                group,
                index,
                differences,
                " If a later release has written the data, deploy that one on this node. Otherwise stop the rollout,"
                        + " and roll this node back or deploy a corrected release.",
                symptom);
    }

    /** The same after an import or a drop, which no rollback undoes. Each difference names its own remedy. */
    static FoldFailed misreadsWithoutRollback(String group, long index, List<String> differences) {
        return misreads(group, index, differences, "", null);
    }

    private static FoldFailed misreads(
            String group, long index, List<String> differences, String advice, @Nullable Throwable symptom) {
        FoldFailed failure = new FoldFailed(
                group,
                index,
                "the stored schema",
                "Group " + group + ": this release would misread the stored data. "
                        + Remedy.named(String.join(" ", differences), group),
                "This replica does not serve, and keeps its data." + advice,
                symptom);
        failure.schemaMismatch = true;
        return failure;
    }

    /** {@return whether this release would misread the stored data, so that a restart cannot help} */
    public boolean schemaMismatch() {
        return schemaMismatch;
    }

    /** {@return whether this node does not implement the group's machine version} */
    public boolean machineTooOld() {
        return getCause() == null && !schemaMismatch && !otherBase;
    }

    /**
     * Decides whether the replica continues without a state until another member's snapshot includes the entry. Under
     * the rejection policy, and for an unreadable entity, the fold did not throw in the leader's dry run, so a member
     * is likely to have applied it.
     *
     * @return false if the replica must stop instead
     */
    public boolean needsSnapshot(MachineOptions options, Members members, String node) {
        return (otherBase || (foldThrew && (options.rejectsOnException() || unreadableEntity() != null)))
                && members.everyone().anyMatch(peer -> !peer.node().equals(node));
    }

    /** {@return the key of the stored entity that this release could not decode, or null after any other failure} */
    public @Nullable String unreadableEntity() {
        Throwable refusal = getCause();
        return refusal != null && refusal.getCause() instanceof UnreadableEntity entity ? entity.key() : null;
    }

    /** {@return the message without the remedy} */
    public String problem() {
        return problem;
    }

    /** {@return whether the command was decoded, and its fold failed} */
    public boolean foldThrew() {
        return foldThrew;
    }

    public static String describe(Throwable cause) {
        String text = cause instanceof Codec.CodecException ? String.valueOf(cause.getMessage()) : cause.toString();
        return text.endsWith(".") ? text.substring(0, text.length() - 1) : text;
    }

    /** The affected group. */
    public String group() {
        return group;
    }

    /** The entry that failed. */
    public long index() {
        return index;
    }

    /**
     * The command that failed.
     *
     * @return its class, or the manifest under which it was encoded
     */
    public String command() {
        return command;
    }
}
