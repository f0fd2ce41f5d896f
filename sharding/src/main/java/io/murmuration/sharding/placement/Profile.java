package io.murmuration.sharding.placement;

/**
 * What a node says about itself.
 *
 * @param host whether it may host replicas; any that it still has are otherwise moved away
 */
public record Profile(String zone, boolean host, boolean avoidsLeadership) {}
