package io.murmuration.core.model;

/**
 * A problem with another node that {@code explain()} reports.
 *
 * @param node that node
 * @param sentence the problem and its remedy
 */
public record Notice(String node, String sentence) {}
