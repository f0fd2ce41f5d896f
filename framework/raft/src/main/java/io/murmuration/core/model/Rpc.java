package io.murmuration.core.model;

/**
 * A message between nodes. Any message can be lost, delayed, duplicated, or stale after a restart. Order is preserved
 * only between one pair of actors. A request is validated by group and term alone. A response counts only if its
 * sender's node name and incarnation are those of a voter in the receiver's configuration.
 */
public sealed interface Rpc permits ElectionRpc, LogRpc, SnapshotRpc, MachineRpc, ClientRpc, FoundingRpc, NodeRpc {}
