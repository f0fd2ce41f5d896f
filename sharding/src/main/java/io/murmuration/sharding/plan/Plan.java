package io.murmuration.sharding.plan;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What to do next.
 *
 * @param steps the steps to start, the most urgent first, and at most one per shard; any subset of them is safe
 * @param whyNotBalanced a sentence for an operator; null if nothing is left to do and every shard is healthy
 */
public record Plan(List<Step> steps, @Nullable String whyNotBalanced) {
    public Plan {
        steps = List.copyOf(steps);
    }
}
