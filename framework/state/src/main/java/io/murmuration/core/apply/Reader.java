package io.murmuration.core.apply;

/** A pending read of the state. The core holds it until its index is applied, and the actor then calls it. */
@FunctionalInterface
public interface Reader {
    /**
     * Reads the state.
     *
     * @param state the state, which must not be modified
     * @param applied the last index that it includes
     */
    void read(Object state, long applied);
}
