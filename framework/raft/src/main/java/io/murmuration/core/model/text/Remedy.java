package io.murmuration.core.model.text;

import org.jspecify.annotations.Nullable;

/**
 * Words the remedies that name a command, so that it runs as given on a node with several groups. A data directory
 * holds all groups of its node, so no remedy for one of them may empty it. The cores do not know their group's name:
 * whatever reports their text calls {@link #named}.
 */
public final class Remedy {
    private static final String GROUP = "<group>";

    private Remedy() {}

    /** {@return a quoted command for the group, such as that of the words "members remove n3"} */
    public static String command(String words) {
        return "\"murmuration " + words + " --group " + GROUP + "\"";
    }

    /** {@return the same for a group whose name is known} */
    public static String command(String words, String group) {
        return named(command(words), group);
    }

    /** {@return the assignment of a setting that lists the group} */
    public static String listing(String key) {
        return key + " = [\"" + GROUP + "\"]";
    }

    /** {@return the quoted command that discards an effect} */
    public static String discardEffect(Object id) {
        return command("effects discard " + id + " --confirm " + GROUP);
    }

    /** {@return the quoted command that completes an effect without its handler} */
    public static String completeEffect(Object id) {
        return command("effects complete " + id + " --confirm " + GROUP);
    }

    /** {@return the quoted command that ends the hold of some kinds of work} */
    public static String release(String kinds) {
        return command("release " + kinds + " --confirm " + GROUP);
    }

    /** {@return how to erase a replica that has halted} */
    public static String erase(String node) {
        return erasure("", node);
    }

    /** {@return how to erase a replica that takes itself for a member} */
    public static String forceErase(String node) {
        return erasure(" --force", node);
    }

    /** {@return the sentences on a replica of another group. Without force, a member of it refuses to be erased} */
    public static String giveUp(String node) {
        return " That group may be serving, so check it with " + command("status")
                + " first. Only if it is unused and its data can go, " + forceErase(node) + ".";
    }

    private static String erasure(String option, String node) {
        return "run \"murmuration erase --group " + GROUP + " --confirm " + GROUP + option + "\" with the URL of "
                + node;
    }

    /** {@return the sentence on what follows an erasure that a membership change waits for} */
    public static String thenRestart(String node) {
        return " Unless a sharded service manages the group, then restart " + node
                + " with murmuration.bootstrap-mode = never.";
    }

    /** {@return the sentence on what follows the erasure of a voter} */
    public static String thenReplace(String node) {
        return " Unless a sharded service manages the group, then restart " + node
                + " with murmuration.bootstrap-mode = never,"
                + " and call admin().members().replace(\"" + node + "\") or run \"murmuration members replace " + node
                + " --group " + GROUP + "\".";
    }

    /** {@return the sentence on what follows the erasure of a replica that may be no member} */
    public static String thenAdd() {
        return " Unless a sharded service manages the group, then restart each erased node with"
                + " murmuration.bootstrap-mode = never, and add it to the members, or replace it if it is one.";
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
