package io.murmuration.compatibility.release;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The state machine of the released data directories. Its state records every command as the fold saw it, with its
 * index, term and time. The class and component names are in the stored data: never change this file.
 */
record Warehouse(Map<String, Lot> lots, List<String> history) {
    enum Grade {
        NEW,
        USED
    }

    sealed interface Origin {}

    record Supplier(UUID id, OffsetDateTime shipped) implements Origin {}

    record Returned(Duration after) implements Origin {}

    record Lot(
            BigDecimal price,
            Grade grade,
            Origin origin,
            Optional<LocalDate> expires,
            Set<String> tags,
            Instant stored) {}

    sealed interface Change extends Command<Long> {}

    record Store(
            String name,
            BigDecimal price,
            Grade grade,
            Origin origin,
            Optional<LocalDate> expires,
            Set<String> tags,
            Map<Long, List<Integer>> shelves)
            implements Change {}

    /** Takes the codec's fast path for flat records. */
    @SuppressWarnings("ArrayRecordComponent") // Encoded, never compared.
    record Scan(String label, long count, int aisle, boolean sealed, double weight, byte[] code) implements Change {}

    record Discard(String name) implements Change {}

    static StateMachine<Warehouse> machine() {
        return StateMachine.startingFrom(new Warehouse(Map.of(), List.of()))
                .on(Store.class, (state, store, meta) -> {
                    Map<String, Lot> lots = new TreeMap<>(state.lots);
                    lots.put(
                            store.name,
                            new Lot(store.price, store.grade, store.origin, store.expires, store.tags, meta.time()));
                    return state.next(lots, store.toString(), meta);
                })
                .on(Scan.class, (state, scan, meta) -> {
                    List<Object> seen = List.of(scan.label, scan.count, scan.aisle, scan.sealed, scan.weight);
                    return state.next(state.lots, seen + HexFormat.of().formatHex(scan.code), meta);
                })
                .on(Discard.class, (state, discard, meta) -> {
                    Map<String, Lot> lots = new TreeMap<>(state.lots);
                    return lots.remove(discard.name) == null
                            ? Applied.rejected(state, "no such lot")
                            : state.next(lots, discard.toString(), meta);
                })
                .covering(Change.class);
    }

    /** The command with this number in an endless, fixed sequence. */
    static Change command(int i) {
        return switch (i % 4) {
            case 0, 1 ->
                new Store(
                        "lot-ü-" + i,
                        BigDecimal.valueOf(i * 110L, 2),
                        Grade.values()[i % 2],
                        i % 2 == 0
                                ? new Supplier(
                                        new UUID(i, -i),
                                        OffsetDateTime.of(2026, 1, 2, 3, 4, 5, i, ZoneOffset.ofHours(2)))
                                : new Returned(Duration.ofMillis(i * 1_001L)),
                        i % 3 == 0 ? Optional.empty() : Optional.of(LocalDate.ofEpochDay(20_000 + i)),
                        new LinkedHashSet<>(List.of("t" + i, "fragile", "a" + i)),
                        Collections.singletonMap(1L << (i % 60), List.of(i, -i)));
            case 2 -> new Scan("scan-" + i, Long.MIN_VALUE + i, -i, i % 8 == 2, i / 3.0, new byte[] {(byte) i, 0, -1});
            default -> new Discard("lot-ü-" + (i - 3 - i % 3));
        };
    }

    /** The whole state, as lines. */
    List<String> describe() {
        List<String> lines = new ArrayList<>(history);
        lots.forEach((name, lot) -> lines.add(name + " " + lot));
        return lines;
    }

    private Applied<Warehouse, Long> next(Map<String, Lot> nextLots, String command, Meta meta) {
        List<String> lines = new ArrayList<>(history);
        lines.add(meta.index() + "@" + meta.term() + " " + meta.time() + " " + meta.elapsed() + " "
                + new Random(meta.index() * 0x9E3779B97F4A7C15L ^ meta.term()).nextInt() + " " + command);
        return Applied.of(new Warehouse(nextLots, lines), meta.index());
    }
}
