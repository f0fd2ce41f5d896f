package io.murmuration.testkit.sim.model;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.internal.EntityState;

/** The initial entity of a built-in machine whose results are predicted without the framework's folds. */
public interface FoldModel {
    /** Throws a violation unless the model has the same result. Both states are plain entities. */
    void require(Object before, Command<?> command, Meta meta, Applied<?, ?> result);

    /** Checks a committed fold, if its machine has a model. */
    static void check(Object before, Command<?> command, Meta meta, Applied<?, ?> result) {
        if (before instanceof EntityState<?> entities && entities.schema().initial() instanceof FoldModel model) {
            model.require(before, command, meta, result);
        }
    }
}
