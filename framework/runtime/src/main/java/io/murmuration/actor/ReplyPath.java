package io.murmuration.actor;

import java.util.List;

/**
 * From Log: replies to a node's Gateway take this path from now on.
 *
 * @param path the nodes from this one to that one; empty to reply directly
 */
public record ReplyPath(String node, List<String> path) implements ElectionMessage, MachineMessage {}
