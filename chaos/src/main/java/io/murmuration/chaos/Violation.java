package io.murmuration.chaos;

/** Ends a run early, because the cluster has broken a guarantee. */
final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Violation(String message) {
        super(message);
    }
}
