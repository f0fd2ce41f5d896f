package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.data.archive.DamagedFile;
import io.murmuration.data.archive.Interval;
import io.murmuration.data.archive.LogReplay;
import io.murmuration.machine.Action;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.sharding.shard.Mail;
import io.murmuration.tool.cli.Output;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Lists the effects that were delivered or discarded after a cut, as JSON Lines, for the operator to review. */
final class DeliveredEffects implements Closeable {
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

    /** The effects that one entry after the cut has emitted. */
    private record Undelivered(Origin origin, @Nullable UUID cause, long count) {}

    /** The index and the log's time at which a group is cut. */
    private record End(long index, long timeMillis) {}

    private final Map<String, End> ends = new HashMap<>();
    private final Writer out;
    private final ArchivedValues values = new ArchivedValues(null);
    private final Map<Origin, Long> counts = new EnumMap<>(Origin.class);

    DeliveredEffects(Path file) throws IOException {
        out = Files.newBufferedWriter(file);
    }

    /** Continues a replay that has reached the cut, to the end of its log. */
    void addAfterCut(LogReplay replay, String group, Consumer<Entry> progress) throws IOException {
        ends.put(
                group,
                new End(replay.state().applied().index(), replay.state().time().millis()));
        add(replay, group, effect -> true, progress);
    }

    /** Runs the replay of a later interval, which may be that of a restored service. */
    private void addAfterGap(LogReplay replay, String group, Consumer<Entry> progress) throws IOException {
        End end = ends.get(group);
        // The indices of a cluster that has started empty are low too, but its times are not.
        add(
                replay,
                group,
                effect -> end != null && effect.index() <= end.index() && effect.timeMillis() <= end.timeMillis(),
                progress);
    }

    /** {@code wasPending} decides for the effects that the replay begins with. */
    private void add(
            LogReplay replay, String group, Predicate<ManagedState.Effect> wasPending, Consumer<Entry> progress)
            throws IOException {
        // By the index of their entry. The backlog bounds them.
        Map<Long, Undelivered> undelivered = new HashMap<>();
        Payload[] applying = new Payload[1];
        replay.state().onResult(change -> {
            if (emitted(change) > 0) {
                UUID cause = applying[0] instanceof Payload.EffectCompleted completed ? completed.id() : null;
                undelivered.put(
                        change.meta().index(), new Undelivered(originOf(applying[0], change), cause, emitted(change)));
            }
        });
        replay.applyUntil(Long.MAX_VALUE, entry -> {
            progress.accept(entry);
            applying[0] = entry.payload().unevaluated();
            if (entry.payload() instanceof Payload.Proposed proposed) {
                addIfDiscard(group, entry, proposed, replay.state().managed());
            } else if (!(applying[0] instanceof Payload.Proposed)) {
                addIfDelivery(group, PreparedEntry.of(entry, replay.state()), undelivered, wasPending);
            }
        });
    }

    private void addIfDelivery(
            String group,
            PreparedEntry next,
            Map<Long, Undelivered> undelivered,
            Predicate<ManagedState.Effect> wasPending) {
        ManagedState.Effect effect = next.effect();
        if (effect == null || !(next.payload() instanceof Payload.EffectCompleted completed)) {
            return;
        }
        Undelivered siblings = undelivered.remove(effect.index());
        if (siblings != null && siblings.count() > 1) {
            undelivered.put(effect.index(), new Undelivered(siblings.origin(), siblings.cause(), siblings.count() - 1));
        }
        if (!isSentCommand(effect, completed)) {
            Origin origin =
                    siblings != null ? siblings.origin() : wasPending.test(effect) ? Origin.PENDING : Origin.UNKNOWN;
            ObjectNode line = lineOf(group, effect.id().toString(), origin)
                    .put("key", effect.key())
                    .put("emitted", ArchiveTimes.format(effect.timeMillis()))
                    .put("delivered", ArchiveTimes.format(next.entry().timeMillis()));
            if (siblings != null && siblings.cause() != null) {
                line.put("cause", siblings.cause().toString());
            }
            write(line, effect.value());
        }
    }

    private void addIfDiscard(String group, Entry entry, Payload.Proposed proposed, ManagedTables pending) {
        SystemCommand command = SystemCommand.of(SourcedCommand.unwrap(proposed.command()));
        if (command == null) {
            return;
        }
        ManagedState.Effect effect =
                command.kind() == SystemCommand.Kind.DISCARD_EFFECT ? pending.effects.find(command.target()) : null;
        ManagedState.Timer timer =
                command.kind() == SystemCommand.Kind.DISCARD_TIMER ? pending.timers.named(command.target()) : null;
        Encoded value = effect != null ? effect.value() : timer != null ? timer.command() : null;
        if (value != null) {
            write(
                    lineOf(group, command.target(), Origin.DISCARDED)
                            .put("timer", timer != null)
                            .put("discarded", ArchiveTimes.format(entry.timeMillis())),
                    value);
        }
    }

    private static Origin originOf(Payload payload, Change change) {
        if (payload instanceof Payload.Tick || payload instanceof Payload.Resume) {
            return Origin.TIMER;
        }
        return payload instanceof Payload.Proposed
                        && !Mail.isEnvelope(change.command().manifest())
                ? Origin.COMMAND
                : Origin.INDIRECT;
    }

    private static long emitted(Change change) {
        return change.actions().stream()
                .filter(each -> each.action() instanceof Action.Emit)
                .count();
    }

    /** A command for another entity is undone with the rest. Within a group, it is its own result. */
    private static boolean isSentCommand(ManagedState.Effect effect, Payload.EffectCompleted completed) {
        String type = effect.value().manifest();
        return Mail.isEnvelope(type)
                || RequestOrAnswer.isNamedIn(type)
                || effect.value().equals(completed.result());
    }

    private ObjectNode lineOf(String group, String id, Origin origin) {
        counts.merge(origin, 1L, Long::sum);
        return Output.object().put("group", group).put("id", id).put("origin", origin.label());
    }

    private void write(ObjectNode line, Encoded value) {
        try {
            out.write(values.show(value, line) + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Continues the list through the intervals that follow the cut's, and returns the last one. A damaged file shortens
     * the list, but does not fail the restore.
     */
    Interval addLaterIntervals(ArchiveReader reader, Interval ofCut, List<String> warnings) throws IOException {
        Interval last = ofCut;
        for (Interval later : reader.archive.intervals().stream()
                .sorted(Comparator.comparing(Interval::from))
                .toList()) {
            if (later.from().isAfter(last.until())) {
                warnings.add(
                        "The list lacks the effects that were delivered between " + ArchiveTimes.format(last.until())
                                + " and " + ArchiveTimes.format(later.from()) + ", which the archive does not cover.");
                addInterval(reader, later, warnings);
                last = later;
            }
        }
        return last;
    }

    private void addInterval(ArchiveReader reader, Interval interval, List<String> warnings) throws IOException {
        for (int log = 0; log < interval.timeline().logs().size(); log++) {
            String group = interval.timeline().logs().get(log).group();
            try (LogReplay replay = reader.replay(interval, interval.baseAt(interval.from()), log)) {
                addAfterGap(replay, group, entry -> reader.reached("Listing the later effects of", group, entry));
            } catch (DamagedFile damaged) {
                warnings.add(damaged.getMessage() + " The backup does not need it, but the list lacks later effects of "
                        + group + " in timeline " + interval.name() + ".");
            }
        }
    }

    long count(Origin origin) {
        return counts.getOrDefault(origin, 0L);
    }

    long delivered() {
        return counts.values().stream().mapToLong(Long::longValue).sum() - count(Origin.DISCARDED);
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
