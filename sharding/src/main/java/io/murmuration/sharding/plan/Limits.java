package io.murmuration.sharding.plan;

/**
 * How many steps may be in progress at a time, including those that have started already. Zero starts none.
 *
 * @param replicaMovesPerNode the limit for those that add, refill or remove a replica on one running node
 * @param leaderMoves the limit for leadership transfers; with zero, uneven leader counts are accepted
 */
public record Limits(int replicaMoves, int replicaMovesPerNode, int leaderMoves) {}
