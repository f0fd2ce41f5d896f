package io.murmuration.core.log;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.FeatureLevel;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * What this node's build and application version can read, beyond the names of its types.
 *
 * @param featureLevel the highest level that this node allows to be activated
 * @param levelOf the feature level that a command's encoding needs
 * @param sharedSettings the settings that must be equal on all members, by key
 * @param dryRuns whether the Machine must fold each batch before the leader appends it
 * @param machineVersion the highest machine version that this node's state machine implements
 */
public record Capabilities(
        int featureLevel,
        Set<String> typeParts,
        ToIntFunction<Encoded> levelOf,
        Function<Encoded, Set<String>> partsOf,
        Map<String, String> sharedSettings,
        boolean dryRuns,
        int machineVersion) {

    /** Never activates a feature level, and identifies a command by its manifest alone. */
    public static final Capabilities NONE = new Capabilities(
            FeatureLevel.BASE, Set.of(), command -> FeatureLevel.BASE, command -> Set.of(command.manifest()), Map.of());

    public Capabilities {
        typeParts = Set.copyOf(typeParts);
        sharedSettings = Map.copyOf(sharedSettings);
    }

    /** Creates the capabilities of a state machine without a version. */
    public Capabilities(
            int featureLevel,
            Set<String> typeParts,
            ToIntFunction<Encoded> levelOf,
            Function<Encoded, Set<String>> partsOf,
            Map<String, String> sharedSettings,
            boolean dryRuns) {
        this(featureLevel, typeParts, levelOf, partsOf, sharedSettings, dryRuns, 0);
    }

    /** Creates the capabilities of a state machine without options. */
    public Capabilities(
            int featureLevel,
            Set<String> typeParts,
            ToIntFunction<Encoded> levelOf,
            Function<Encoded, Set<String>> partsOf,
            Map<String, String> sharedSettings) {
        this(featureLevel, typeParts, levelOf, partsOf, sharedSettings, false);
    }
}
