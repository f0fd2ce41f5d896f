package io.murmuration.core.apply;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An operator's consent that a range of a group's entries replays with other results than it first had. */
public record ReplayOverride(String group, long first, long last) {
    public static final String KEY = "murmuration.accept-changed-replay";

    private static final Pattern FORM = Pattern.compile("(.+):([0-9]{1,18})-([0-9]{1,18})");

    /** Parses the elements of the setting, or throws {@link IllegalArgumentException}. */
    public static List<ReplayOverride> parse(List<String> setting) {
        return setting.stream().map(ReplayOverride::parse).toList();
    }

    private static ReplayOverride parse(String text) {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches() || Long.parseLong(parts.group(2)) > Long.parseLong(parts.group(3))) {
            throw new IllegalArgumentException(KEY + " contains \"" + text + "\"; each element must name a group and a"
                    + " range of entries, as in \"bank:12-57\". Copy it from the message of the replica that stopped.");
        }
        return new ReplayOverride(parts.group(1), Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3)));
    }

    boolean covers(String name, long index) {
        return group.equals(name) && first <= index && index <= last;
    }

    @Override
    public String toString() {
        return group + ":" + first + "-" + last;
    }
}
