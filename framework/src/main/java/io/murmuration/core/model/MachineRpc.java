package io.murmuration.core.model;

/** Messages between the Machines of a group's replicas. */
public sealed interface MachineRpc extends Rpc {
    /**
     * Reports the chained hash of the outcomes from the start of the current hash epoch up to an index. It is equal on
     * all nodes of the same shape, unless one of them has diverged.
     *
     * @param index the index
     * @param shape the fingerprint of the sender's reply encoding ({@link Codec#replyShape}); hashes of different
     *     shapes are not comparable
     * @param chain the chained hash at that index
     */
    record OutcomeHash(long index, long shape, long chain) implements MachineRpc {}
}
