package io.murmuration.spi;

/** The part of a node's memory budget for the bodies of HTTP requests and responses. Thread-safe. */
public interface HttpMemory {

    /** {@return how many bytes all bodies may take now} */
    long limit();

    /**
     * Counts bytes for the node's metrics.
     *
     * @param bytes how many have been taken, or a negative number for those released
     */
    void add(long bytes);

    /** Reports that a request was refused at the limit, so that the node's findings show it. */
    void refused();
}
