package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.VoterTypes;
import io.murmuration.core.model.VoterTypes.Voter;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.text.Printable;
import io.murmuration.machine.internal.IndexNotReady;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.machine.internal.TypeHistory;
import io.murmuration.machine.internal.TypeHistory.Standing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a leader from logging a result that a running voter cannot read, or that drops the fields of a newer release.
 * It prefers to leave the command to a voter that can do better. It decodes nothing while releases are equal.
 *
 * @param state the speculative state, before each change
 */
record ReleaseGuard(AppliedState<?> state, DryRun request) {

    private static final int NAME_CHARS_MAX = 60;

    /** Discards an evaluation and ends the dry run. The entry stays in the queue. */
    static final class Postponed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /** The answer to Log, if no entry precedes this one. */
        final transient DryRun.Result result;

        Postponed(DryRun.Result result) {
            super(null, null, false, false);
            this.result = result;
        }
    }

    /**
     * Returns why a change must wait for the end of a rollout, or null.
     *
     * @throws Postponed if it needs another leader, or another entry first
     */
    @Nullable
    Refusal check(PreparedEntry next, Change change) {
        if (!state.logsResults()) {
            return null;
        }
        Standing types = Objects.requireNonNull(state.schema()).types();
        if (voters().isEmpty()
                && types.unknown().isEmpty()
                && types.superseded().isEmpty()) {
            return null;
        }
        adopt(types);
        Set<String> ofTimer = partsOf(Stream.ofNullable(next.timer() == null ? null : change.command()));
        Refusal refusal = types.superseded().isEmpty() ? null : checkReplaced(change, ofTimer, types);
        return refusal != null || voters().isEmpty() ? refusal : checkWritten(change, ofTimer, types);
    }

    /** Leaves a fold that needs a new table to a voter whose release does without. */
    void postponeIfOfNewTable(Refusal refusal) {
        if (refusal.thrown() != null
                && refusal.thrown().getCause() instanceof IndexNotReady cause
                && !cause.relation().isEmpty()
                && !StoredRelations.hasData(Objects.requireNonNull(state.table()), cause.relation())) {
            awaitAnnouncements();
            deferTo(voter -> !voter.yields() && voter.lacks().contains(StoredRelations.label(cause.relation())));
        }
    }

    /** Records the forms that this release may write from now on, before its first result in them. */
    private void adopt(Standing types) {
        if (!types.unknown().isEmpty()) {
            awaitAnnouncements();
        }
        List<String> adopted = new ArrayList<>(types.unknown());
        adopted.removeIf(own -> voters().stream()
                .anyMatch(voter ->
                        voter.lacks().contains(own) || TypeHistory.typeOf(own).equals(TypeHistory.RELEASE)));
        types.superseded().forEach((own, newest) -> {
            if (state.blueprint().codec().mayDropFieldsOf(newest)) {
                adopted.add(own);
            }
        });
        if (!adopted.isEmpty() && request.mayPrepend()) {
            throw new Postponed(request.after(new Payload.SchemaChanged(
                    new SchemaChange(SchemaChange.Step.ADOPT, "", String.join("\n", adopted)).text())));
        }
    }

    private @Nullable Refusal checkReplaced(Change change, Set<String> ofTimer, Standing types) {
        RowTable before = Objects.requireNonNull(state.table());
        Set<String> replaced = partsOf(valuesIn(change.valueEdits().map(edit -> before.valueOf(edit.key()))));
        for (var each : types.superseded().entrySet()) {
            if (replaced.contains(each.getKey()) || ofTimer.contains(each.getKey())) {
                awaitAnnouncements();
                deferTo(voter -> voter.fingerprints().contains(each.getValue()));
                return refusal(
                        each.getKey(),
                        "A newer release has changed the fields of " + TypeHistory.typeOf(each.getKey())
                                + ", and the leader's release could drop some."
                                + " Deploy the newer release again. To accept the loss,"
                                + " restart all nodes with " + TypeHistory.OVERRIDE + " = [\"" + each.getValue()
                                + "\"].");
            }
        }
        return null;
    }

    private @Nullable Refusal checkWritten(Change change, Set<String> ofTimer, Standing types) {
        Set<String> used = partsOf(Stream.concat(
                valuesIn(change.valueEdits().map(edit -> Objects.requireNonNull(edit.value()))), change.messages()));
        // Once a form is adopted, a voter with another one is newer, or refuses to overwrite it.
        used.removeIf(name -> VoterTypes.isFingerprint(name) && !types.unknown().contains(name));
        deferTo(voter -> !voter.yields()
                && !Collections.disjoint(voter.lacks(), used)
                && ofTimer.stream().filter(voter.lacks()::contains).allMatch(VoterTypes::isFingerprint));
        for (Voter voter : voters()) {
            for (String name : voter.lacks()) {
                if (used.contains(name)) {
                    return refusal(
                            name,
                            "The command's result uses " + name + ", which the release on " + voter.node()
                                    + " lacks, and no leadership transfer has helped."
                                    + " Finish the rollout, or stop that node.");
                }
            }
        }
        return null;
    }

    private static Refusal refusal(String name, String why) {
        return new Refusal(FailureCause.RELEASES_DIFFER, ReplyLimits.truncated(why))
                .awaiting("the type " + Printable.of(name.substring(Math.max(0, name.length() - NAME_CHARS_MAX))));
    }

    private void awaitAnnouncements() {
        if (request.voters().incomplete()) {
            throw new Postponed(request.deferredTo(List.of()));
        }
    }

    private void deferTo(Predicate<Voter> helps) {
        List<String> successors =
                voters().stream().filter(helps).map(Voter::node).toList();
        if (!successors.isEmpty() && request.voters().mayDefer()) {
            throw new Postponed(request.deferredTo(successors));
        }
    }

    private List<Voter> voters() {
        return request.voters().differing();
    }

    private static Stream<Encoded> valuesIn(Stream<byte[]> cells) {
        return cells.filter(bytes -> bytes.length > 0).map(Row::entityOf);
    }

    private Set<String> partsOf(Stream<Encoded> values) {
        Set<String> parts = new HashSet<>();
        values.forEach(value -> {
            try {
                parts.addAll(state.blueprint().codec().partsOf(value));
            } catch (Codec.CodecException unreadable) {
                // The fold has replaced or deleted a row without reading it, which any release may do.
            }
        });
        return parts;
    }
}
