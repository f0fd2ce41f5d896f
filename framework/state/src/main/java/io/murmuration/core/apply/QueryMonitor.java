package io.murmuration.core.apply;

import org.jspecify.annotations.Nullable;

/** Is told when the function of a query runs, on the Machine's thread. */
public interface QueryMonitor {
    /** Lets every query run. */
    QueryMonitor NONE = new QueryMonitor() {
        @Override
        public @Nullable String begins(Class<?> type) {
            return null;
        }

        @Override
        public void ends() {}
    };

    /** Returns null if the query may run, in which case {@link #ends} must follow, and otherwise why it may not. */
    @Nullable
    String begins(Class<?> type);

    void ends();
}
