package io.murmuration.core.log;

import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ReleaseFit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a follower announces in {@link io.murmuration.core.model.LogRpc.TypesKnown}. Everything travels in that
 * message's set of names, where older builds ignore the names that they do not know.
 *
 * @param names manifests and type parts; empty if the follower does not list them
 * @param featureLevel the highest level that the follower allows
 * @param machineVersion the highest machine version that it implements
 * @param settings its settings that must be equal on all members, by key
 */
record CapabilityAnnouncement(Set<String> names, int featureLevel, int machineVersion, Map<String, String> settings) {

    private static final String SETTING = "setting:";
    private static final String YIELDS = "yields-to";
    private static final String UNADOPTED = "unadopted";
    private static final String UNREADABLE = "unreadable";
    private static final String INDICES_LACKED = "indices-lacked";
    private static final String OTHER_FACTS = "other-facts";
    private static final String CODE = "code";
    private static final String FACTS = "facts";

    private static final String DISK = "disk";
    private static final String LEVEL = "feature-level=";
    private static final Pattern LEVEL_NAME = Pattern.compile(LEVEL + "[0-9]{1,9}");

    /** Written as a setting, so that an older build does not take it for the name of a type. */
    private static final String VERSION = SETTING + "machine-version=";

    private static final Pattern VERSION_NAME = Pattern.compile(VERSION + "[0-9]{1,10}");

    /** This node's announcement. If it would not fit into a message, all type parts are hashed, or else left out. */
    static CapabilityAnnouncement of(LogSettings settings) {
        return new CapabilityAnnouncement(
                PartHashes.announcementOf(
                        settings.types(), settings.capabilities().typeParts()),
                settings.capabilities().featureLevel(),
                settings.capabilities().machineVersion(),
                settings.capabilities().sharedSettings());
    }

    static CapabilityAnnouncement parse(Set<String> received) {
        Set<String> names = new HashSet<>();
        Map<String, String> settings = new HashMap<>();
        int level = FeatureLevel.BASE;
        int version = 0;
        for (String name : received) {
            if (name.startsWith(LEVEL) && LEVEL_NAME.matcher(name).matches()) {
                level = Integer.parseInt(name.substring(LEVEL.length()));
            } else if (name.startsWith(VERSION) && VERSION_NAME.matcher(name).matches()) {
                version = (int) Math.min(Integer.MAX_VALUE, Long.parseLong(name.substring(VERSION.length())));
            } else if (name.startsWith(SETTING) && name.contains("=")) {
                int equals = name.indexOf('=');
                settings.put(name.substring(SETTING.length(), equals), name.substring(equals + 1));
            } else {
                names.add(name);
            }
        }
        return new CapabilityAnnouncement(names, level, version, settings);
    }

    /** Identifies the releases that have these types. */
    String release() {
        return Integer.toHexString(new TreeSet<>(names).toString().hashCode());
    }

    /** The release to which the member has last tried to transfer its leadership, or empty. */
    String yieldsTo() {
        return settings.getOrDefault(YIELDS, "");
    }

    /** A member announces only that its release is not the adopted one, so that older builds keep their protection. */
    ReleaseFit fit() {
        String lacked = settings.getOrDefault(INDICES_LACKED, "");
        return new ReleaseFit(
                settings.containsKey(UNADOPTED) ? ReleaseFit.Adoption.NOT_ADOPTED : ReleaseFit.Adoption.UNKNOWN,
                settings.containsKey(UNREADABLE),
                lacked.matches("[0-9]{1,9}") ? Integer.parseInt(lacked) : 0,
                settings.containsKey(OTHER_FACTS),
                settings.getOrDefault(CODE, ""),
                settings.getOrDefault(FACTS, ""));
    }

    /** Adds what a member has learned about its release. {@code yieldsTo} may be empty. */
    CapabilityAnnouncement with(String yieldsTo, ReleaseFit fit) {
        Map<String, String> all = new HashMap<>(settings);
        all.put(YIELDS, yieldsTo);
        all.remove(YIELDS, "");
        all.put(CODE, fit.code());
        all.remove(CODE, "");
        all.put(FACTS, fit.facts());
        all.remove(FACTS, "");
        if (fit.isUnadopted()) {
            all.put(UNADOPTED, "");
        }
        if (fit.unreadable()) {
            all.put(UNREADABLE, "");
        }
        if (fit.otherFacts()) {
            all.put(OTHER_FACTS, "");
        }
        if (fit.indicesLacked() > 0) {
            all.put(INDICES_LACKED, String.valueOf(fit.indicesLacked()));
        }
        return new CapabilityAnnouncement(names, featureLevel, machineVersion, all);
    }

    DiskLevel disk() {
        return Stream.of(DiskLevel.values())
                .filter(level -> level.name().equals(settings.get(DISK)))
                .findFirst()
                .orElse(DiskLevel.AMPLE);
    }

    /** Adds a disk level to the result of {@link #toNames}. */
    static Set<String> withDisk(Set<String> announced, DiskLevel level) {
        Set<String> all = new HashSet<>(announced);
        all.add(SETTING + DISK + "=" + level.name());
        return all;
    }

    /** The set to send; empty if there is nothing to announce. */
    Set<String> toNames() {
        Set<String> all = new HashSet<>(names);
        if (featureLevel > FeatureLevel.BASE) {
            all.add(LEVEL + featureLevel);
        }
        if (machineVersion > 0) {
            all.add(VERSION + machineVersion);
        }
        settings.forEach((key, value) -> all.add(SETTING + key + "=" + value));
        return all;
    }
}
