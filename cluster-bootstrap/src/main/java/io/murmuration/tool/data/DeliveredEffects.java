package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.rows.ListedOutcome;
import io.murmuration.core.apply.rows.ListedOutcome.Certainty;
import io.murmuration.core.apply.rows.UndoneTime;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.table.Row;
import io.murmuration.data.archive.Cut;
import io.murmuration.data.archive.DamagedFile;
import io.murmuration.data.archive.Discarded;
import io.murmuration.data.archive.Interval;
import io.murmuration.data.archive.LaterEffects;
import io.murmuration.data.archive.LaterEffects.Found;
import io.murmuration.data.archive.LaterEffects.Outcome;
import io.murmuration.data.archive.LogReplay;
import io.murmuration.data.archive.Origins;
import io.murmuration.data.archive.Origins.Repeats;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.sharding.shard.Mail;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.data.EffectLines.Advice;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lists the effects that may have reached their receivers after a cut, as JSON Lines for the operator, and as outcomes
 * for the backup. Not thread-safe.
 */
final class DeliveredEffects implements Closeable {
    /** Allows for the clocks of the nodes, of the archiver and of this machine. */
    private static final long CLOCK_MILLIS = 60_000;

    private static final long SORT_BYTES = 8 << 20;

    /** Stands for the interval of a log that a damaged file has ended early. */
    private static final int DAMAGED = -1;

    /** What the restored service does about an effect. */
    enum Origin {
        /** It is pending at the cut, so it is delivered again with the same id. */
        PENDING,
        /** A timer has emitted it after the cut. If that fires again, the effect has another id. */
        TIMER,
        /** Likewise for a sent command or the result of an effect, which may be pending or follow from a timer. */
        INDIRECT,
        /** A caller's command that is undone has emitted it. */
        COMMAND,
        /** It was not delivered, because an operator has discarded it or its timer. That is undone too. */
        DISCARDED,
        /** It was emitted in a gap of the archive, or before a resharding. */
        UNKNOWN;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Where a group is cut. */
    private record End(int log, long index, LogTime time) {}

    /**
     * A timer or effect that is pending where a log ends.
     *
     * @param afterMillis how long after the cut that is
     * @param interval the number of its interval, or {@link #DAMAGED}
     * @param horizonMillis how long ago that is
     */
    private record Work(long afterMillis, int interval, long dueInMillis, long horizonMillis, boolean held) {
        String note() {
            return "work " + afterMillis + " " + interval + " " + dueInMillis + " " + horizonMillis + " " + held;
        }

        static Work of(List<String> note) {
            return new Work(
                    Long.parseLong(note.get(1)),
                    Integer.parseInt(note.get(2)),
                    Long.parseLong(note.get(3)),
                    Long.parseLong(note.get(4)),
                    Boolean.parseBoolean(note.get(5)));
        }
    }

    private final Map<String, End> ends = new HashMap<>();
    private final UnaryOperator<String> groupOf;
    private final EffectLines lines;
    private final Sorter outcomes;
    private final Origins origins = new Origins();
    private final ArchivedValues values = new ArchivedValues(null);
    private final Map<Origin, Long> counts = new EnumMap<>(Origin.class);

    /** For each interval that has been listed and has a successor, the time until that. */
    private final List<Long> gapsMillis = new ArrayList<>();

    /** Whether the interval that is being listed ends without a hold. */
    private boolean unheld;

    /** Whether each of its logs that has been listed begins with a hold. */
    private boolean beganHeld;

    /** The numbers of the intervals whose last hold is not known to have lasted while the archive lacks the log. */
    private final Set<Integer> mayBeReleased = new HashSet<>();

    /** The numbers of those whose successor is damaged, so that the list lacks more than the gap. */
    private final Set<Integer> beforeDamage = new HashSet<>();

    private long undoneBefore;
    private long unknown;
    private long givenUp;
    private long dueTimers;

    /** Until how long after the cut the old service may have done work that the archive lacks, or -1. */
    private long uncoveredMillis = -1;

    /** From how long after the cut it has such work to do, if it runs on. */
    private long unheldMillis = Long.MAX_VALUE;

    private long spanMillis;
    private long outcomeCount;
    private long behindMillis;
    private long commands;
    private long purgedMillis;

    /** {@code groupOf} returns the group that has an entity at the cut, given its key. */
    DeliveredEffects(Path file, UnaryOperator<String> groupOf) throws IOException {
        this.groupOf = groupOf;
        lines = new EffectLines(file);
        outcomes = new Sorter(Objects.requireNonNull(file.getParent()), SORT_BYTES);
    }

    /** Continues a replay that has reached the cut, to the end of its log. */
    void addAfterCut(LogReplay replay, String group, Discarded discarded, int log, Consumer<Entry> progress)
            throws IOException {
        ends.put(
                group,
                new End(log, replay.state().applied().index(), replay.state().time()));
        new LogListing(replay, group, true, discarded, log).run(progress);
    }

    /** The listing of one log in one interval. */
    private final class LogListing implements LaterEffects.Listener {
        private final LogReplay replay;
        private final String group;
        private final boolean afterCut;

        /** Whether an earlier restore may have undone the entry with an index already. */
        private final LongPredicate wasUndone;

        /** Null for a shard of another layout. */
        private final @Nullable End end;

        LogListing(LogReplay replay, String group, boolean afterCut, Discarded discarded, int log) {
            this.wasUndone = index -> discarded.of(log, index) != Discarded.Fate.KEPT;
            this.replay = replay;
            this.group = group;
            this.afterCut = afterCut;
            this.end = ends.get(group);
        }

        void run(Consumer<Entry> progress) throws IOException {
            LaterEffects later = new LaterEffects(replay, afterCut, origins, DeliveredEffects::isMail, this);
            beganHeld &= later.isHeld(HeldWork.EFFECTS);
            boolean whole = false;
            try {
                later.run(progress);
                whole = true;
            } finally {
                unheld |= !whole || !later.isHeld(HeldWork.EFFECTS);
                listUncovered(later, whole ? gapsMillis.size() : DAMAGED);
            }
        }

        /** Pending work can lead to an effect of any entity in any shard. */
        private void listUncovered(LaterEffects later, int interval) {
            LogTime now = replay.state().time();
            long since = System.currentTimeMillis() - now.clockMillis();
            behindMillis = Math.max(behindMillis, -since);
            long horizon = Math.max(0, since) + CLOCK_MILLIS;
            long after =
                    sinceCut(end == null ? ends.values().iterator().next() : end, now.elapsedMillis(), now.millis());
            spanMillis = Math.max(spanMillis, after);
            boolean held = later.isHeld(HeldWork.EFFECTS);
            if (replay.state().managed().effects.count() > 0) {
                lines.postpone("", new Work(after, interval, 0, horizon, held).note());
            }
            // A timer that fires while effects are held reaches no receiver.
            boolean timersHeld = held || later.isHeld(HeldWork.TIMERS);
            long[] nextIn = {Long.MAX_VALUE};
            later.dueWithin(Long.MAX_VALUE, timer -> {
                long dueIn = timer.dueInMillis(now.elapsedMillis(), now.clockMillis());
                if (dueIn <= horizon) {
                    due(timer, new Work(after, interval, dueIn, horizon, timersHeld));
                } else {
                    nextIn[0] = Math.min(nextIn[0], dueIn);
                }
            });
            if (nextIn[0] < Long.MAX_VALUE) {
                lines.postpone("", new Work(after, interval, nextIn[0], horizon, timersHeld).note());
            }
        }

        @Override
        public void effect(Found found) {
            ManagedState.Effect effect = found.effect();
            Origin origin = originOf(found);
            boolean discarded = found.outcome() == Outcome.DISCARDED;
            // After a resharding, the effect repeats in the shard that its entity has at the cut.
            boolean moves = end == null && !isMail(effect.value()) && found.owner().length > 0;
            String home = moves ? groupOf.apply(CellKeys.namesOf(found.owner()).get(1)) : group;
            End at = ends.get(home);
            String fields = fieldsOf(found, home, discarded ? Origin.DISCARDED : origin);
            if (at == null || isMail(effect.value())) {
                lines.add(fields, found.root().repeats() == Repeats.NO ? Advice.REVERSE : Advice.MANUAL);
                return;
            }
            boolean pending = origin == Origin.PENDING;
            if (pending && (found.outcome() == Outcome.UNKNOWN || found.outcome() == Outcome.GIVEN_UP)) {
                lines.add(fields, Advice.NONE);
                return;
            }
            // It takes the place of the replaced one among equal outcomes.
            ListedOutcome replaced = found.replaces();
            UUID own = ListedOutcome.ofPending(effect);
            ListedOutcome outcome = new ListedOutcome(
                    found.owner().length == 0
                            ? ""
                            : CellKeys.namesOf(found.owner()).get(1),
                    at.index(),
                    effect.id(),
                    replaced == null ? effect.id() : replaced.id(),
                    moves ? at.index() + 1 : replaced == null ? effect.index() : replaced.index(),
                    pending ? own : ListedOutcome.identityOf(effect.key(), effect.value()),
                    pending ? own : ListedOutcome.similarityOf(found.owner(), effect.key(), effect.value()),
                    pending ? own : ListedOutcome.emitterOf(found.owner(), effect.value()),
                    sinceCut(at, effect.elapsedMillis(), effect.timeMillis()),
                    found.outcome() == Outcome.COMPLETED ? Certainty.COMPLETED : Certainty.UNKNOWN,
                    found.result());
            Source.Dependency sender = found.root().sender();
            if (sender == null) {
                add(
                        fields,
                        at.log(),
                        outcome,
                        pending ? Repeats.YES : found.root().repeats());
            } else {
                lines.postpone(
                        fields,
                        "sent " + Base64.getEncoder().encodeToString(outcome.bytes()) + " " + sender.group() + " "
                                + sender.index() + " " + at.log());
            }
        }

        /** The elapsed time does not continue across a restore. */
        private long sinceCut(End cut, long elapsedMillis, long timeMillis) {
            return Math.max(
                    0,
                    afterCut
                            ? elapsedMillis - cut.time().elapsedMillis()
                            : timeMillis - cut.time().millis());
        }

        private Origin originOf(Found found) {
            ManagedState.Effect effect = found.effect();
            return switch (found.emitter()) {
                case TIMER -> Origin.TIMER;
                case INDIRECT -> Origin.INDIRECT;
                case COMMAND -> Origin.COMMAND;
                // The indices of a cluster that has started empty are low too, but its times are not.
                case EARLIER ->
                    end != null
                                    && effect.index() <= end.index()
                                    && effect.timeMillis() <= end.time().millis()
                            ? Origin.PENDING
                            : Origin.UNKNOWN;
            };
        }

        private String fieldsOf(Found found, String home, Origin origin) {
            ManagedState.Effect effect = found.effect();
            ObjectNode line = lineOf(home, effect.id().toString(), origin, found.outcome())
                    .put("key", effect.key())
                    .put("emitted", ArchiveTimes.format(effect.timeMillis()));
            if (found.outcome() == Outcome.UNKNOWN) {
                unknown++;
            } else if (found.outcome() == Outcome.GIVEN_UP) {
                givenUp++;
                line.put("givenUp", ArchiveTimes.format(found.endedMillis()));
            } else {
                counts.merge(origin, 1L, Long::sum);
                if (found.outcome() == Outcome.DISCARDED) {
                    line.put("timer", false).put("discarded", ArchiveTimes.format(found.endedMillis()));
                } else {
                    line.put("delivered", ArchiveTimes.format(found.endedMillis()));
                }
            }
            if (wasUndone.test(effect.index())) {
                undoneBefore++;
                line.put("undoneBefore", true);
            }
            if (found.cause() != null) {
                line.put("cause", found.cause().toString());
            }
            values.show(effect.value(), line);
            if (found.result() != null) {
                values.show(found.result(), line.putObject("result"));
            }
            return line.toString();
        }

        @Override
        public void discarded(ManagedState.Timer timer, long timeMillis) {
            counts.merge(Origin.DISCARDED, 1L, Long::sum);
            ObjectNode line = lineOf(group, ManagedState.Timer.idOf(timer.key()), Origin.DISCARDED, Outcome.DISCARDED)
                    .put("timer", true)
                    .put("discarded", ArchiveTimes.format(timeMillis));
            lines.add(values.show(timer.command(), line).toString(), Advice.MANUAL);
        }

        private void due(ManagedState.Timer timer, Work work) {
            LogTime now = replay.state().time();
            // Readers take the id of every line that is not a discard for a UUID.
            ObjectNode line = lineOf(
                            group, ListedOutcome.ofTimer(timer.key()).toString(), Origin.TIMER, Outcome.UNKNOWN)
                    .put("timer", true)
                    .put("key", ManagedState.Timer.idOf(timer.key()))
                    .put("due", ArchiveTimes.format(now.clockMillis() + work.dueInMillis()));
            lines.postpone(values.show(timer.command(), line).toString(), work.note());
        }

        @Override
        public void command() {
            commands++;
        }

        @Override
        public void purged(long timeMillis) {
            purgedMillis = Math.max(purgedMillis, timeMillis);
        }
    }

    /** Adds an effect that the restored group can recognize. */
    private void add(String fields, int log, ListedOutcome outcome, Repeats repeats) {
        if (repeats == Repeats.NO) {
            lines.add(fields, Advice.REVERSE);
            return;
        }
        boolean certain = repeats == Repeats.YES && outcome.certainty() == Certainty.COMPLETED;
        lines.add(fields, certain ? Advice.AUTOMATIC : Advice.DECIDE);
        outcomes.add(log, Row.DELETED, (certain ? outcome.with(Certainty.REPEATS) : outcome).bytes(), 0);
        spanMillis = Math.max(spanMillis, outcome.afterMillis());
        outcomeCount++;
    }

    /** Whether the restored service may repeat an effect, once all intervals are listed. */
    boolean mayRepeat() {
        return outcomeCount > 0 || uncoveredMillis >= 0 || unheldMillis < Long.MAX_VALUE;
    }

    /** Gives the backup of a log its outcomes. The logs must come in their order. */
    void storeIn(LogReplay backup, int log, String group) {
        End end = Objects.requireNonNull(ends.get(group));
        backup.storeOutcomes(
                new UndoneTime(
                        end.index(),
                        spanMillis,
                        uncoveredMillis,
                        unheldMillis,
                        end.time().clockMillis()),
                outcomes.valuesOf(log));
    }

    private static boolean isMail(Encoded effect) {
        return Mail.isEnvelope(effect.manifest()) || RequestOrAnswer.isNamedIn(effect.manifest());
    }

    /**
     * Continues the list through the intervals that follow the cut's, and returns the last one. A damaged file shortens
     * the list, but does not fail the restore.
     *
     * @param holdLasts whether a hold with which the archive ends is taken to be still in force
     */
    Interval addLaterIntervals(ArchiveReader reader, Cut cut, boolean holdLasts, List<String> warnings)
            throws IOException {
        Interval ofCut = cut.interval();
        Instant time = Collections.min(List.of(cut.time(), ofCut.until()));
        Interval last = ofCut;
        for (Interval later : reader.archive.intervals().stream()
                .dropWhile(each -> !each.toString().equals(ofCut.toString()))
                .skip(1)
                // Clocks cannot tell whether other groups came later, but the same ones would be listed twice.
                .filter(each -> !sameGroups(each, ofCut) || !each.covers(time))
                .toList()) {
            if (unheld || sameGroups(last, later)) {
                warnings.add(
                        "The list lacks the effects that were delivered between " + ArchiveTimes.format(last.until())
                                + " and " + ArchiveTimes.format(later.from()) + ", which the archive does not cover.");
            } else {
                warnings.add("The list lacks any effects that a restored service has delivered before "
                        + ArchiveTimes.format(later.from()) + ", when its archive begins.");
            }
            gapsMillis.add(Duration.between(last.until(), later.from()).toMillis());
            unheld = false;
            beganHeld = true;
            addInterval(reader, later, warnings);
            if (!beganHeld || sameGroups(last, later)) {
                mayBeReleased.add(gapsMillis.size() - 1);
            }
            last = later;
        }
        if (!holdLasts) {
            mayBeReleased.add(gapsMillis.size());
        }
        lines.resume(this::addPostponed);
        if (uncoveredMillis >= 0) {
            new TreeSet<>(ends.keySet()).forEach(this::addUncovered);
        }
        outcomes.sort();
        warn(last, warnings);
        return last;
    }

    private static boolean sameGroups(Interval one, Interval other) {
        return one.timeline().logs().equals(other.timeline().logs());
    }

    private void addInterval(ArchiveReader reader, Interval interval, List<String> warnings) throws IOException {
        Discarded discarded = null;
        for (int log = 0; log < interval.timeline().logs().size(); log++) {
            String group = interval.timeline().logs().get(log).group();
            try (LogReplay replay = reader.replay(interval, interval.baseAt(interval.from()), log)) {
                discarded = discarded == null ? reader.archive.discardedOf(interval) : discarded;
                new LogListing(replay, group, false, discarded, log)
                        .run(entry -> reader.reached("Listing the later effects of", group, entry));
            } catch (DamagedFile damaged) {
                unheld = true;
                beforeDamage.add(gapsMillis.size() - 1);
                warnings.add(damaged.getMessage() + " The backup does not need it, but the list lacks later effects of "
                        + group + " in timeline " + interval.name() + ".");
            }
        }
    }

    private void addPostponed(String fields, String note) {
        List<String> words = List.of(note.split(" ", -1));
        if (words.get(0).equals("sent")) {
            Source.Dependency sender =
                    new Source.Dependency(UUID.fromString(words.get(2)), Long.parseLong(words.get(3)));
            ListedOutcome outcome = ListedOutcome.of(Base64.getDecoder().decode(words.get(1)));
            add(fields, Integer.parseInt(words.get(4)), outcome, origins.resolve(sender));
            return;
        }
        Work work = Work.of(words);
        int interval = work.interval();
        boolean damaged = interval == DAMAGED || beforeDamage.contains(interval);
        long uncovered = damaged || interval == gapsMillis.size()
                ? work.horizonMillis()
                : gapsMillis.get(interval) + CLOCK_MILLIS;
        if (work.held() && !damaged && !mayBeReleased.contains(interval)) {
            return;
        }
        if (damaged || interval == gapsMillis.size()) {
            unheldMillis = Math.min(unheldMillis, work.afterMillis() + Math.max(0, work.dueInMillis()));
        }
        if (work.dueInMillis() > uncovered) {
            return;
        }
        uncoveredMillis = Math.max(uncoveredMillis, work.afterMillis() + Math.max(0, uncovered));
        if (!fields.isEmpty()) {
            dueTimers++;
            lines.add(fields, Advice.DECIDE);
        }
    }

    private void addUncovered(String group) {
        UUID id = UUID.nameUUIDFromBytes((group + " " + uncoveredMillis).getBytes(StandardCharsets.UTF_8));
        ObjectNode line = lineOf(group, id.toString(), Origin.UNKNOWN, Outcome.UNKNOWN);
        lines.add(
                line.put("uncovered", true).put("afterMillis", uncoveredMillis).toString(), Advice.DECIDE);
    }

    private static ObjectNode lineOf(String group, String id, Origin origin, Outcome outcome) {
        return Output.object()
                .put("group", group)
                .put("id", id)
                .put("origin", origin.label())
                .put("outcome", outcome.name().toLowerCase(Locale.ROOT));
    }

    private void warn(Interval last, List<String> warnings) {
        if (unheld && unknown + dueTimers > 0) {
            warnings.add("The archive ends at " + ArchiveTimes.format(last.until()) + " without a hold of"
                    + " effects. If the service ran on, timers may have fired and effects may have been delivered"
                    + " later. The list has those that were pending or due, with the outcome \"unknown\"."
                    + " If it still runs, use \"murmuration undo\", which holds it first.");
        }
        if (behindMillis > CLOCK_MILLIS) {
            warnings.add("The clock of this machine is at least " + behindMillis / 1_000 + " s behind that of the log,"
                    + " so the list may lack timers that have fired since the archive ended. If this one is wrong,"
                    + " correct it and repeat the command.");
        }
        if (purgedMillis > 0) {
            warnings.add("Purged data returns: the backup is from before the purge of "
                    + ArchiveTimes.format(purgedMillis) + ". Repeat the deletions that were made after the restored"
                    + " time, and run \"murmuration purge\" again.");
        }
    }

    boolean endsHeld() {
        return !unheld;
    }

    long count(Origin origin) {
        return counts.getOrDefault(origin, 0L);
    }

    long delivered() {
        return counts.values().stream().mapToLong(Long::longValue).sum() - count(Origin.DISCARDED);
    }

    /**
     * Prints what the restore discards, and what it cannot undo. {@code stored} says whether the backup has outcomes.
     */
    void print(Output output, Instant until, Path list, boolean stored) {
        output.line("Accepted commands of callers that the backup lacks: %,d.", commands);
        output.line(
                "Effects delivered after that time, until the archive ends at %s: %,d.",
                ArchiveTimes.format(until), delivered());
        line(output, count(Origin.PENDING), "were pending, and keep their ids.");
        line(output, count(Origin.TIMER), "came from timers.");
        line(output, count(Origin.INDIRECT), "came from sent commands or results of effects.");
        line(output, count(Origin.COMMAND), "came from commands that are now undone.");
        line(output, count(Origin.UNKNOWN), "were emitted in a gap of the archive, or before a resharding.");
        if (givenUp > 0) {
            output.line("An attempt limit has given up %,d more effects, which may have arrived.", givenUp);
        }
        if (unknown + dueTimers > 0) {
            output.line("The outcome is unknown for %,d pending effects and %,d due timers.", unknown, dueTimers);
        } else if (unheld) {
            output.line("The service was not held when the archive ended, so any later effects are not listed.");
        }
        if (Arrays.stream(Advice.values()).anyMatch(advice -> lines.count(advice) > 0)) {
            output.line("They are listed in %s, each with its outcome and advice:", list);
        }
        String repeated = "the backup lacks their outcomes, so they are delivered again unless you discard them.";
        advise(
                output,
                Advice.AUTOMATIC,
                stored ? "the backup has their outcomes, so they are not delivered again." : repeated);
        advise(output, Advice.DECIDE, stored ? "a repetition waits for your decision." : repeated);
        if (stored && uncoveredMillis >= 0) {
            output.line("    So does any unlisted effect, except a caller's, for as long as the archive lacks.");
        }
        advise(output, Advice.REVERSE, "the restored state does not know of them, so reverse them if necessary.");
        line(output, undoneBefore, "are marked undoneBefore: after an earlier restore, you may have reversed them.");
        advise(output, Advice.NONE, "they are delivered again with the same ids.");
        advise(output, Advice.MANUAL, "compare them with the held work before you release it.");
    }

    private void advise(Output output, Advice advice, String sentence) {
        line(output, lines.count(advice), advice.label() + ": " + sentence);
    }

    private static void line(Output output, long count, String predicate) {
        if (count > 0) {
            output.line("  %,d %s", count, predicate);
        }
    }

    /** Adds the counts to the result of the restore, and to its object {@code effects}. */
    void json(ObjectNode result, ObjectNode effects) {
        for (Origin origin : Origin.values()) {
            effects.put(origin.label(), count(origin));
        }
        effects.put("givenUp", givenUp)
                .put("unknownOutcomes", unknown)
                .put("dueTimers", dueTimers)
                .put("endsHeld", !unheld);
        ObjectNode advice = effects.putObject("advice");
        for (Advice each : Advice.values()) {
            advice.put(each.label(), lines.count(each));
        }
        result.put("discardedCommands", commands);
    }

    @Override
    public void close() throws IOException {
        try (outcomes) {
            lines.close();
        }
    }
}
