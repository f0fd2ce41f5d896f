package io.murmuration.core.log;

import io.murmuration.core.model.FeatureLevel;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What a follower announces in {@link io.murmuration.core.model.LogRpc.TypesKnown}. Everything travels in that
 * message's set of names, where older builds ignore the names that they do not know.
 *
 * @param names manifests and type parts; empty if the follower does not list them
 * @param featureLevel the highest level that the follower allows
 */
record Announcement(Set<String> names, int featureLevel) {

    private static final String LEVEL = "feature-level=";
    private static final Pattern LEVEL_NAME = Pattern.compile(LEVEL + "[0-9]{1,9}");

    /** This node's announcement. Type parts are left out if they would not fit into a message. */
    static Announcement of(LogSettings settings) {
        Set<String> names = new HashSet<>(settings.types());
        names.addAll(settings.capabilities().typeParts());
        boolean fits = !settings.types().isEmpty() && LogSettings.fitsIntoMessage(names);
        return new Announcement(
                fits ? names : settings.types(), settings.capabilities().featureLevel());
    }

    static Announcement parse(Set<String> received) {
        Set<String> names = new HashSet<>();
        int level = FeatureLevel.BASE;
        for (String name : received) {
            if (name.startsWith(LEVEL) && LEVEL_NAME.matcher(name).matches()) {
                level = Integer.parseInt(name.substring(LEVEL.length()));
            } else {
                names.add(name);
            }
        }
        return new Announcement(names, level);
    }

    /** The set to send; empty if there is nothing to announce. */
    Set<String> toNames() {
        Set<String> all = new HashSet<>(names);
        if (featureLevel > FeatureLevel.BASE) {
            all.add(LEVEL + featureLevel);
        }
        return all;
    }
}
