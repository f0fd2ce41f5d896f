package io.murmuration.core.log;

import io.murmuration.core.model.FeatureLevel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What a follower announces in {@link io.murmuration.core.model.LogRpc.TypesKnown}. Everything travels in that
 * message's set of names, where older builds ignore the names that they do not know.
 *
 * @param names manifests and type parts; empty if the follower does not list them
 * @param featureLevel the highest level that the follower allows
 * @param settings its settings that must be equal on all members, by key
 */
record CapabilityAnnouncement(Set<String> names, int featureLevel, Map<String, String> settings) {

    private static final String SETTING = "setting:";

    private static final String LEVEL = "feature-level=";
    private static final Pattern LEVEL_NAME = Pattern.compile(LEVEL + "[0-9]{1,9}");

    /** This node's announcement. Type parts are left out if they would not fit into a message. */
    static CapabilityAnnouncement of(LogSettings settings) {
        Set<String> names = new HashSet<>(settings.types());
        names.addAll(settings.capabilities().typeParts());
        boolean fits = !settings.types().isEmpty() && LogSettings.fitsIntoMessage(names);
        return new CapabilityAnnouncement(
                fits ? names : settings.types(),
                settings.capabilities().featureLevel(),
                settings.capabilities().sharedSettings());
    }

    static CapabilityAnnouncement parse(Set<String> received) {
        Set<String> names = new HashSet<>();
        Map<String, String> settings = new HashMap<>();
        int level = FeatureLevel.BASE;
        for (String name : received) {
            if (name.startsWith(LEVEL) && LEVEL_NAME.matcher(name).matches()) {
                level = Integer.parseInt(name.substring(LEVEL.length()));
            } else if (name.startsWith(SETTING) && name.contains("=")) {
                int equals = name.indexOf('=');
                settings.put(name.substring(SETTING.length(), equals), name.substring(equals + 1));
            } else {
                names.add(name);
            }
        }
        return new CapabilityAnnouncement(names, level, settings);
    }

    /** The set to send; empty if there is nothing to announce. */
    Set<String> toNames() {
        Set<String> all = new HashSet<>(names);
        if (featureLevel > FeatureLevel.BASE) {
            all.add(LEVEL + featureLevel);
        }
        settings.forEach((key, value) -> all.add(SETTING + key + "=" + value));
        return all;
    }
}
