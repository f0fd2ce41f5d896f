package io.murmuration;

/**
 * A stream from {@link Replica#watch} has failed because this node cannot deliver the next element. No earlier element
 * was lost. The failure implies nothing about the outcome of any command.
 */
public abstract sealed class WatchException extends MurmurationException {
    private static final long serialVersionUID = 1L;

    private WatchException(String message) {
        super(message);
    }

    /**
     * This node does not have the stream's next index. The index is older than the retained history, the node installed
     * a snapshot instead of applying that entry, or its release cannot decode that command. Read the state, and watch
     * from the index after it.
     */
    public static final class Compacted extends WatchException {
        private static final long serialVersionUID = 1L;

        private final long next;
        private final long oldest;

        /**
         * Creates the exception.
         *
         * @param message the missing index and the remedy
         * @param next the stream's next index
         * @param oldest the lowest index that can be watched
         */
        public Compacted(String message, long next, long oldest) {
            super(message);
            this.next = next;
            this.oldest = oldest;
        }

        /**
         * Returns the stream's next index.
         *
         * @return the first index that was not delivered
         */
        public long next() {
            return next;
        }

        /**
         * Returns the start of this node's retained history.
         *
         * @return the lowest index that could be watched at the time of the failure
         */
        public long oldest() {
            return oldest;
        }
    }

    /**
     * The consumer was slower than the group, and its next index is no longer in the retained history. Read the state,
     * and watch from the index after it. If this happens to consumers that keep up on average, raise
     * {@code murmuration.watch-bytes-max}.
     */
    public static final class SlowSubscriber extends WatchException {
        private static final long serialVersionUID = 1L;

        private final long next;
        private final long oldest;

        /**
         * Creates the exception.
         *
         * @param message the missing index and the remedy
         * @param next the stream's next index
         * @param oldest the lowest index that can be watched
         */
        public SlowSubscriber(String message, long next, long oldest) {
            super(message);
            this.next = next;
            this.oldest = oldest;
        }

        /**
         * Returns the stream's next index. All earlier commands were delivered, and another node may still retain this
         * one.
         *
         * @return the index at which to resume
         */
        public long next() {
            return next;
        }

        /**
         * Returns the start of this node's retained history.
         *
         * @return the lowest index that could be watched at the time of the failure
         */
        public long oldest() {
            return oldest;
        }
    }

    /** The group is stopping on this node, or its replica is permanently down. */
    public static final class Closed extends WatchException {
        private static final long serialVersionUID = 1L;

        /**
         * Creates the exception.
         *
         * @param message what is stopping
         */
        public Closed(String message) {
            super(message);
        }
    }
}
