package io.murmuration.core.model.text;

import org.jspecify.annotations.Nullable;

/**
 * Words the remedies that discard one replica. A data directory holds all groups of its node, so no remedy for one of
 * them may empty it. The cores do not know their group's name: whatever reports their text calls {@link #named}.
 */
public final class Remedy {
    private static final String GROUP = "<group>";

    private Remedy() {}

    /** {@return how to erase a replica that has halted} */
    public static String erase(String node) {
        return command("", node);
    }

    /** {@return how to erase a replica that takes itself for a member} */
    public static String forceErase(String node) {
        return command(" --force", node);
    }

    /** {@return the sentences on a replica of another group. Without force, a member of it refuses to be erased} */
    public static String giveUp(String node) {
        return " That group may be serving, so check it with \"murmuration status\" first. If it is unused, "
                + erase(node) + ".";
    }

    private static String command(String option, String node) {
        return "run \"murmuration erase --group " + GROUP + " --confirm " + GROUP + option + "\" with the URL of "
                + node;
    }

    /** {@return the sentence on what follows the erasure of a voter} */
    public static String thenReplace(String node) {
        return " Unless a sharded service manages the group, then restart " + node
                + " with murmuration.bootstrap-mode = never,"
                + " and call admin().members().replace(\"" + node + "\") or run \"murmuration members replace " + node
                + " --group " + GROUP + "\".";
    }

    /** {@return the sentence on what follows the erasure of a replica that is no member} */
    public static String thenAdd() {
        return " Unless a sharded service manages the group, then restart each erased node with"
                + " murmuration.bootstrap-mode = never, and add it to the members.";
    }

    /** {@return the text with the group's name in its commands} */
    public static String named(String text, String group) {
        return text.replace(GROUP, group);
    }

    /** {@return the same as {@link #named}, or null without a text} */
    public static @Nullable String namedOrNull(@Nullable String text, String group) {
        return text == null ? null : named(text, group);
    }
}
