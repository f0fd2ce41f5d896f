package io.murmuration.core.snapshot;

import java.util.ArrayList;
import java.util.List;

/** Collects the effects of one message, in order. Not thread-safe. */
final class EffectBuffer {
    private List<Effect> effects = new ArrayList<>();

    void emit(Effect effect) {
        effects.add(effect);
    }

    void warn(String what) {
        emit(new Effect.Warn(what));
    }

    List<Effect> take() {
        if (effects.isEmpty()) {
            return List.of();
        }
        List<Effect> taken = effects;
        effects = new ArrayList<>();
        return taken;
    }
}
