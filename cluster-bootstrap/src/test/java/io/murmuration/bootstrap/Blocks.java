package io.murmuration.bootstrap;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A state that a test can make arbitrarily large.
 *
 * @param counts the number of additions per origin and of picks per name; never modified
 * @param blocks the stored blocks, in order; never modified
 */
record Blocks(Map<String, Long> counts, List<String> blocks) {
    /** Whether the collections are immutable. Otherwise a replica applies nothing while it encodes a snapshot. */
    private static final boolean IMMUTABLE = Boolean.getBoolean("immutable");

    sealed interface Change {}

    /**
     * Increments the origin's count and replies with the new count.
     *
     * @param origin the caller
     * @param padding makes the command as large as a test needs
     */
    record Add(String origin, String padding) implements Change, Command<Long> {}

    /**
     * Stores a block and replies with the number of blocks.
     *
     * @param block the block, in ASCII
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Keep(byte[] block) implements Change, Command<Integer> {}

    /**
     * Picks one of the names and replies with it.
     *
     * @param names the candidates
     */
    record Draw(List<String> names) implements Change, Command<String> {}

    /** How a name is picked. */
    enum Lot {
        /** The same on all nodes. */
        FAIR {
            @Override
            String draw(List<String> names, Meta meta) {
                return names.get((int) (meta.index() % names.size()));
            }
        },
        /** Planted bug: depends on a clock. */
        CLOCK {
            @Override
            String draw(List<String> names, Meta meta) {
                return names.get((int) (System.currentTimeMillis() % names.size()));
            }
        };

        abstract String draw(List<String> names, Meta meta);
    }

    static StateMachine<Blocks> machine(Lot lot) {
        return StateMachine.startingFrom(new Blocks(Map.of(), List.of()))
                .on(Add.class, (state, add, meta) -> {
                    Blocks next = state.counting(add.origin());
                    return Applied.of(next, next.counts.get(add.origin()));
                })
                .on(Keep.class, (state, keep, meta) -> {
                    List<String> blocks = new ArrayList<>(state.blocks.size() + 1);
                    blocks.addAll(state.blocks);
                    blocks.add(new String(keep.block(), StandardCharsets.US_ASCII));
                    return Applied.of(of(state.counts, blocks), blocks.size());
                })
                .on(Draw.class, (state, draw, meta) -> {
                    String drawn = lot.draw(draw.names(), meta);
                    return Applied.of(state.counting(drawn), drawn);
                })
                .covering(Change.class);
    }

    private Blocks counting(String name) {
        Map<String, Long> next = new TreeMap<>(counts);
        next.merge(name, 1L, Long::sum);
        return of(next, blocks);
    }

    private static Blocks of(Map<String, Long> counts, List<String> blocks) {
        return IMMUTABLE ? new Blocks(Map.copyOf(counts), List.copyOf(blocks)) : new Blocks(counts, blocks);
    }

    /** The format in which child JVMs print it. */
    @Override
    public String toString() {
        return new TreeMap<>(counts).entrySet().stream().map(Object::toString).collect(Collectors.joining(","));
    }
}
