package io.murmuration.testkit.sim.model;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.machine.Meta;
import io.murmuration.machine.internal.CalledFold;
import io.murmuration.machine.internal.Calls;
import java.util.List;
import java.util.UUID;

/** Predicts the ids of an entry's effects, which each of its folds numbers from 1. */
public final class EffectIds {
    private EffectIds() {}

    /** The called folds behind the first effects of the fold that has returned this state of a replica. */
    public static List<CalledFold> emitters(Object state, Meta meta) {
        RowTable table = RowTable.of(state);
        return table == null ? List.of() : table.emittersAt(meta.index());
    }

    /** The id of the effect at a position, from 0. */
    public static UUID of(Meta meta, List<CalledFold> emitters, int position) {
        if (position >= emitters.size()) {
            return meta.id(emitters.size() - position - 1);
        }
        int step = emitters.get(position).step();
        long number = emitters.stream()
                .limit(position + 1L)
                .filter(each -> each.step() == step)
                .count();
        return Calls.atStep(meta, step).id((int) -number);
    }
}
