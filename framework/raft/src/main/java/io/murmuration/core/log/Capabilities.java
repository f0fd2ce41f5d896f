package io.murmuration.core.log;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.FeatureLevel;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * What this node's build and application version can read, beyond the names of its types.
 *
 * @param featureLevel the highest level that this node allows to be activated, at least {@link FeatureLevel#FLOOR}
 * @param sharedSettings the settings that must be equal on all members, by key
 * @param dryRuns whether the Machine must fold each batch before the leader appends it
 * @param machineVersion the highest machine version that this node's state machine implements
 */
public record Capabilities(
        int featureLevel,
        Set<String> typeParts,
        Function<Encoded, Set<String>> partsOf,
        Map<String, String> sharedSettings,
        boolean dryRuns,
        int machineVersion) {

    /** Activates nothing beyond the floor, and identifies a command by its manifest alone. */
    public static final Capabilities NONE =
            new Capabilities(FeatureLevel.FLOOR, Set.of(), command -> Set.of(command.manifest()), Map.of(), false, 0);

    public Capabilities {
        if (featureLevel < FeatureLevel.FLOOR) {
            throw new IllegalArgumentException("A node cannot stay at feature level " + featureLevel
                    + "; the lowest is " + FeatureLevel.FLOOR + ".");
        }
        typeParts = Set.copyOf(typeParts);
        sharedSettings = Map.copyOf(sharedSettings);
    }
}
