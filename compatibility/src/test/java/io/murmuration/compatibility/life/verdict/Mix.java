package io.murmuration.compatibility.life.verdict;

import java.util.List;
import java.util.function.Predicate;

/**
 * The instances of an application that must serve at one moment.
 *
 * @param target the release that is being rolled out, or was before a rollback
 * @param isSafe whether the check has called that one safe
 */
record Mix(List<Instance> serving, Form target, boolean isSafe) {
    boolean any(Predicate<Form> condition) {
        return serving.stream().map(Instance::form).anyMatch(condition);
    }

    boolean isUniform() {
        return serving.stream().map(Instance::form).distinct().count() == 1;
    }

    boolean dropsExtra() {
        return any(form -> form.dropsExtra);
    }
}
