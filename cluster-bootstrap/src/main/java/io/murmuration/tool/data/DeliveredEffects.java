package io.murmuration.tool.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.data.archive.LogReplay;
import io.murmuration.machine.Action;
import io.murmuration.machine.internal.Carrier;
import io.murmuration.sharding.shard.Mail;
import io.murmuration.tool.cli.Output;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** Lists the effects that were delivered after a cut, as JSON Lines, because a restore cannot undo them. */
final class DeliveredEffects implements Closeable {
    /** What the restored service does about an effect. */
    enum Origin {
        /** It is pending at the cut, so it is delivered again with the same id. */
        PENDING,
        /** A timer has emitted it after the cut. If that fires again, the effect has another id. */
        TIMER,
        /** A command that is undone has emitted it. */
        COMMAND;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Writer out;
    private final ArchivedValues values = new ArchivedValues(null);
    private final Map<Origin, Long> counts = new EnumMap<>(Origin.class);

    DeliveredEffects(Path file) throws IOException {
        out = Files.newBufferedWriter(file);
    }

    /** Continues a replay that has reached the cut, to the end of its log. */
    void addAfterCut(LogReplay replay, String group, Consumer<Entry> progress) throws IOException {
        long cut = replay.state().applied().index();
        // The undelivered effects of each entry that has fired a timer. The backlog bounds them.
        Map<Long, Long> ofTimers = new HashMap<>();
        boolean[] firesTimer = {false};
        replay.state().onResult(change -> {
            if (firesTimer[0] && emitted(change) > 0) {
                ofTimers.put(change.meta().index(), emitted(change));
            }
        });
        replay.applyUntil(Long.MAX_VALUE, entry -> {
            progress.accept(entry);
            Payload payload = entry.payload().unevaluated();
            firesTimer[0] = payload instanceof Payload.Tick || payload instanceof Payload.Resume;
            if (payload instanceof Payload.Proposed) {
                return;
            }
            PreparedEntry next = PreparedEntry.of(entry, replay.state());
            ManagedState.Effect effect = next.effect();
            if (effect != null && next.payload() instanceof Payload.EffectCompleted completed) {
                boolean ofTimer = ofTimers.containsKey(effect.index());
                ofTimers.computeIfPresent(effect.index(), (index, left) -> left == 1 ? null : left - 1);
                if (!isSentCommand(effect, completed)) {
                    add(
                            group,
                            entry,
                            effect,
                            effect.index() <= cut ? Origin.PENDING : ofTimer ? Origin.TIMER : Origin.COMMAND);
                }
            }
        });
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
                || Carrier.isNamedIn(type)
                || effect.value().equals(completed.result());
    }

    private void add(String group, Entry completion, ManagedState.Effect effect, Origin origin) {
        counts.merge(origin, 1L, Long::sum);
        ObjectNode line = Output.object()
                .put("group", group)
                .put("id", effect.id().toString())
                .put("key", effect.key())
                .put("origin", origin.label())
                .put("emitted", ArchiveTimes.format(effect.timeMillis()))
                .put("delivered", ArchiveTimes.format(completion.timeMillis()));
        try {
            out.write(values.show(effect.value(), line) + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long count(Origin origin) {
        return counts.getOrDefault(origin, 0L);
    }

    long count() {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
