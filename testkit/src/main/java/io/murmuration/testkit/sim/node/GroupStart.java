package io.murmuration.testkit.sim.node;

import io.murmuration.Group;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/**
 * How an application has started a group on a node.
 *
 * @param initialMembers the initial members, or only this node's name if it never bootstraps
 * @param contacts supplies the nodes that are expected to be members
 */
record GroupStart(Kind kind, Group<?> group, List<String> initialMembers, Supplier<Collection<String>> contacts) {
    /** Whether the node's settings decide about a bootstrap. */
    boolean isConfigured() {
        return kind == Kind.START || kind == Kind.START_GROWING;
    }

    /** The method of {@code Murmuration} that was called. */
    enum Kind {
        START,
        START_GROWING,
        CREATE,
        JOIN,
        CLIENT
    }
}
