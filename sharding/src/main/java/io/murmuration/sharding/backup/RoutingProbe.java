package io.murmuration.sharding.backup;

import io.murmuration.codec.SampleCommand;
import io.murmuration.machine.Command;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.EntitySchema;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Tries out whether a service's own key function returns the entity's key, by routing sample commands. It cannot see a
 * difference that only other values of their other fields would show. Not thread-safe.
 */
final class RoutingProbe {
    private static final int POSITIONS = 16;

    /** Later keys are tried only with the sample that has decided last, unless that does not agree. */
    private static final int THOROUGH_KEYS = 16;

    /** In rising order of weight. */
    enum Verdict {
        UNKNOWN,
        ENTITY_KEY,
        OTHER_KEY
    }

    /** A sample that is for the very entity outweighs others, whose made-up keys the function need not expect. */
    private record Trial(SampleCommand sample, boolean forEntity, Verdict verdict) {}

    private final ShardedGroup<?> widest;
    private final EntitySchema<?> schema;
    private final List<SampleCommand> samples;
    private @Nullable Trial last;
    private long keys;

    RoutingProbe(ShardedGroup<?> service) {
        widest = service.withSettings(ShardSettings.ofShards(ShardedGroup.SHARDS_MAX));
        schema = Objects.requireNonNull(EntityState.in(service.machine().initial()))
                .schema();
        samples = service.machine().commands().stream()
                .sorted(Comparator.comparing(Class::getName))
                .flatMap(type -> IntStream.range(0, POSITIONS).mapToObj(position -> new SampleCommand(type, position)))
                .toList();
    }

    Verdict of(String key) {
        if (++keys <= THOROUGH_KEYS
                || last == null
                || !trial(last.sample(), key).equals(last)) {
            last = samples.stream()
                    .map(sample -> trial(sample, key))
                    .max(Comparator.comparing(Trial::forEntity).thenComparing(Trial::verdict))
                    .orElseThrow();
        }
        return last.verdict();
    }

    private Trial trial(SampleCommand sample, String key) {
        Trial unknown = new Trial(sample, false, Verdict.UNKNOWN);
        try {
            Object command = sample.with(key);
            String entity = command == null ? null : schema.keyOf(command);
            if (command == null || entity == null) {
                return unknown;
            }
            boolean same = widest.shardOf((Command<?>) command) == widest.shardOf(entity);
            return new Trial(sample, entity.equals(key), same ? Verdict.ENTITY_KEY : Verdict.OTHER_KEY);
        } catch (Throwable rejected) {
            ApplicationErrors.rethrowIfFatal(rejected);
            return unknown;
        }
    }
}
