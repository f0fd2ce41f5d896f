package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.result.ResultWriter;
import io.murmuration.core.apply.schema.DeclaredSchema;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.VoterTypes;
import io.murmuration.core.model.VoterTypes.Voter;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.text.Printable;
import io.murmuration.machine.Action;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.internal.IndexNotReady;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.machine.internal.TypeFingerprint;
import io.murmuration.machine.internal.TypeHistory;
import io.murmuration.machine.internal.TypeHistory.Standing;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a leader from logging a result that a running voter cannot read, or that drops the fields of a newer release.
 * It prefers to leave the command to a voter that can do better. It decodes nothing while releases are equal.
 *
 * @param state the speculative state, before each change
 * @param declares whether a node is known to declare a table or kind
 */
record ReleaseGuard(AppliedState<?> state, DryRun request, BiPredicate<String, String> declares) {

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
        List<String> spoiled = Objects.requireNonNull(state.schema()).markedBy(change.edits());
        if (!spoiled.isEmpty()) {
            state.distrust(spoiled, state.applied().index());
            keepIndices();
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
        return refusal != null || voters().isEmpty() ? refusal : checkWritten(next, change, ofTimer, types);
    }

    /**
     * Leaves all entries to a voter that can maintain more indices. This node would discard those that it lacks, and
     * spoil those whose entries its functions do not match.
     *
     * @throws Postponed if it needs another leader
     */
    void keepIndices() {
        int lacked =
                state.logsResults() ? Objects.requireNonNull(state.schema()).indicesLacked() : 0;
        if (lacked > 0) {
            awaitAnnouncements();
            defer(request.voters().indicesLacked().entrySet().stream()
                    .filter(voter -> voter.getValue() < lacked)
                    .map(Map.Entry::getKey)
                    .toList());
        }
    }

    /**
     * Leaves a failed fold to a voter whose release does without its new table or kind, or reads its stored values.
     * Returns the refusal to log, which is temporary if such a voter may yet lead.
     *
     * @throws Postponed if it needs another leader
     */
    Refusal afterFailure(Refusal refusal) {
        if (refusal.cause().isOfReading() && state.logsResults()) {
            awaitAnnouncements();
            defer(request.voters().readers());
        }
        if (refusal.cause().isOfReading() || refusal.thrown() instanceof LinkageError) {
            // Another release may have the class, or read this value although it has failed at an older one.
            leaveToMajority();
        }
        if (refusal.cause().isOfReading() && state.logsResults()) {
            return request.voters().othersMayRead() ? unreadableHere(refusal) : refusal;
        }
        if (refusal.thrown() != null
                && refusal.thrown().getCause() instanceof IndexNotReady cause
                && !cause.relation().isEmpty()
                && !StoredRelations.hasData(Objects.requireNonNull(state.table()), cause.relation())) {
            awaitAnnouncements();
            // A voter that lacks a kind also lacks its commands, so it is among those that differ.
            deferTo(voter -> !voter.yields()
                    && (StoredRelations.isKind(cause.relation())
                            ? !declares.test(voter.node(), cause.relation())
                            : voter.lacks().contains(StoredRelations.label(cause.relation()))));
        }
        return refusal;
    }

    /**
     * Leaves an entry to the voters that are a quorum with other code, if there are any.
     *
     * @throws Postponed if it needs another leader
     */
    private void leaveToMajority() {
        if (state.logsResults()) {
            defer(request.voters().majority());
        }
    }

    /** The queue changes with the leader. All timers are then tried, so that one holds up no other. */
    private Refusal unreadableHere(Refusal refusal) {
        String why = "The leader's release cannot read a stored value, and no voter that may read it can take over. "
                + refusal.why();
        return new Refusal(FailureCause.RELEASES_DIFFER, ReplyLimits.truncated(why))
                .awaiting("a release that reads them (leader of term "
                        + request.entries().get(0).term() + ")");
    }

    /** Records the forms that this release may write from now on, before its first result in them. */
    private void adopt(Standing types) {
        List<TypeHistory.Loss> accepted = new ArrayList<>(types.superseded().values());
        accepted.removeIf(loss -> !state.blueprint().codec().mayDropFieldsOf(loss.id()));
        if (!types.unknown().isEmpty() || !accepted.isEmpty()) {
            awaitAnnouncements();
        }
        // A voter that still has a dropped field may need it.
        accepted.removeIf(loss -> voters().stream()
                .anyMatch(voter -> voter.lacks().contains(loss.own().text())));
        List<String> adopted = Stream.concat(
                        accepted.stream().flatMap(TypeHistory.Loss::accepted),
                        types.unknown().stream().filter(this::mayAdopt))
                .flatMap(this::entriesFor)
                .toList();
        if (!adopted.isEmpty() && request.mayPrepend()) {
            throw new Postponed(request.after(new Payload.SchemaChanged(
                    new SchemaChange(SchemaChange.Step.ADOPT, "", String.join("\n", adopted)).text())));
        }
    }

    /** A release's facts include its samples. */
    private Stream<String> entriesFor(TypeFingerprint own) {
        return own.type().equals(DeclaredSchema.FACTS)
                        && DeclaredSchema.hasSamples(Objects.requireNonNull(state.table()))
                ? Stream.of(own.text(), DeclaredSchema.NO_SAMPLES)
                : Stream.of(own.text());
    }

    private boolean mayAdopt(TypeFingerprint own) {
        return (own.type().equals(TypeHistory.RELEASE) || own.type().equals(DeclaredSchema.FACTS))
                ? request.voters().uniform()
                : voters().stream().allMatch(voter -> new VoterForms(voter).reads(own));
    }

    private @Nullable Refusal checkReplaced(Change change, Set<String> ofTimer, Standing types) {
        RowTable before = Objects.requireNonNull(state.table());
        Set<String> replaced = partsOf(valuesIn(change.valueEdits().map(edit -> before.valueOf(edit.key()))));
        for (TypeHistory.Loss loss : types.superseded().values()) {
            TypeFingerprint own = loss.own();
            if (Stream.of(replaced, ofTimer)
                    .anyMatch(names -> names.contains(own.text()) || VoterForms.hasPartOf(own, names))) {
                awaitAnnouncements();
                // If the loss is within a field's class, the names of a voter's fields prove nothing.
                deferTo(voter -> own.keeps(loss.stored())
                        ? voter.names().contains(loss.stored().text())
                        : new VoterForms(voter).keeps(loss.stored()));
                return refusal(
                        own.id(),
                        "Stored values of " + own.name() + " may have fields that the leader's release would drop."
                                + " Deploy a release that has them. To accept the loss,"
                                + " restart all nodes with " + TypeHistory.OVERRIDE + " = [\""
                                + loss.id()
                                + "\"].");
            }
        }
        return null;
    }

    private @Nullable Refusal checkWritten(PreparedEntry next, Change change, Set<String> ofTimer, Standing types) {
        List<ManagedTables.Prepared> actions = change.actions().stream()
                .filter(each -> !(each.action() instanceof Action.Publish && othersLackFeed(types)))
                .toList();
        Set<String> used = partsOf(Stream.of(
                        valuesIn(change.valueEdits().map(edit -> Objects.requireNonNull(edit.value()))),
                        Stream.ofNullable(change.answer()),
                        actions.stream().flatMap(each -> Stream.ofNullable(each.value())))
                .flatMap(values -> values));
        used.addAll(partsOfWrappers(change));
        actions.forEach(action -> used.addAll(partsOfOutput(action)));
        change.valueEdits()
                .filter(edit -> Objects.requireNonNull(edit.value()).length > 0)
                .forEach(
                        edit -> used.addAll(state.blueprint().codec().partsOfRows(StoredRelations.nameOf(edit.key()))));
        Set<String> consumed = new HashSet<>(ofTimer);
        if (next.effect() != null) {
            // The entry holds the handler's result, which watchers decode. An old leader runs its own handler.
            consumed.addAll(partsOf(Stream.of(next.effect().value())));
            partsOf(Stream.of(change.command())).stream()
                    .filter(name -> !VoterTypes.isFingerprint(name))
                    .forEach(used::add);
        }
        // Once a form is adopted, a voter with another one is newer, or refuses to overwrite it.
        used.removeIf(name -> VoterTypes.isFingerprint(name)
                && types.unadopted().noneMatch(own -> own.text().equals(name)));
        deferTo(voter -> !voter.yields()
                && new VoterForms(voter).missing(used, types).findAny().isPresent()
                && consumed.stream().filter(voter.lacks()::contains).allMatch(VoterTypes::isFingerprint));
        for (Voter voter : voters()) {
            VoterForms forms = new VoterForms(voter);
            for (String name : forms.missing(used, types).toList()) {
                if (!forms.succeeds(name)) {
                    String shown = VoterTypes.isFingerprint(name)
                            ? TypeFingerprint.parse(name).id()
                            : name;
                    return refusal(
                            shown,
                            "The command's result uses " + shown + ", which the release on " + voter.node()
                                    + " lacks, and no leadership transfer has helped."
                                    + " Finish the rollout, or stop that node.");
                }
            }
        }
        return null;
    }

    /** Such voters read no events, and would publish none if they led. */
    private boolean othersLackFeed(Standing types) {
        MachineOptions.Publishing feed = state.blueprint().machine().options().publishing();
        return feed != null
                && types.isReleaseAdopted()
                && voters().stream()
                        .allMatch(voter ->
                                voter.lacks().contains(state.blueprint().codec().storedName(feed.type())));
    }

    private Set<String> partsOfOutput(ManagedTables.Prepared output) {
        boolean event = output.action() instanceof Action.Publish;
        return event || output.action() instanceof Action.Emit
                ? state.blueprint().codec().partsOfOutput(Objects.requireNonNull(output.value()), event)
                : Set.of();
    }

    /** Every member decodes them, with the leader's initial entity inside. */
    private Set<String> partsOfWrappers(Change change) {
        Object whole = ResultWriter.wholeWrappers(state.state(), change);
        try {
            return whole == null ? Set.of() : state.blueprint().codec().partsOfState(whole);
        } catch (Codec.CodecException unwritable) {
            return Set.of(); // The ResultWriter refuses the command.
        }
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
        defer(voters().stream().filter(helps).map(Voter::node).toList());
    }

    private void defer(List<String> successors) {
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
