package io.murmuration.testkit.replay;

import io.murmuration.actor.format.SnapshotFormat;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableReader;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Prints how each snapshot differs from the previous one. */
final class SnapshotDiff {
    /** The checksum covers the rest. */
    private static final int LINES_MAX = 10;

    private Map<String, Object> before = Map.of();

    void print(Blocks snapshot, Consumer<String> out) {
        Map<String, Object> after = contents(snapshot);
        List<String> changed = Stream.concat(
                        after.keySet().stream().filter(key -> !Objects.deepEquals(after.get(key), before.get(key))),
                        before.keySet().stream().filter(key -> !after.containsKey(key)))
                .toList();
        changed.stream().limit(LINES_MAX).forEach(key -> {
            Object value = after.get(key) instanceof byte[] row ? Lines.ofRow(row) : after.get(key);
            out.accept(value == null ? "  - " + key : "  + " + key + " " + value);
        });
        out.accept("  = " + Lines.checksum(snapshot.joined())
                + (changed.size() > LINES_MAX ? " after " + changed.size() + " changes" : ""));
        before = after;
    }

    private static Map<String, Object> contents(Blocks snapshot) {
        Map<String, Object> all = new LinkedHashMap<>();
        TableReader rows = new TableReader(
                row -> all.put("row " + new String(row.key(), StandardCharsets.ISO_8859_1), row.value()));
        Snapshot head = SnapshotFormat.fromBlocks(
                TableEnvelope.isFormatOf(snapshot) ? rows.readAll(snapshot).head() : snapshot);
        EncodedState state = head.state();
        all.put(
                "state",
                Lines.of(new Encoded(state.serializer(), "", state.bytes().joined())));
        head.sessions().forEach(session -> all.put("session " + session.session(), ""));
        ManagedState managed = head.managed();
        managed.timers().forEach(timer -> all.put("timer " + timer.key(), timer.dueMillis() + Lines.of(timer.hold())));
        managed.effects()
                .forEach(effect -> all.put("effect " + effect.id().toString().substring(0, 8), effect.key()));
        managed.keys().forEach(key -> all.put("key " + key.key(), Lines.of(key.reply())));
        return all;
    }
}
