package io.murmuration.core.model;

/** A problem with another node that {@code explain()} reports. */
public record Notice(String node, String sentence) {}
