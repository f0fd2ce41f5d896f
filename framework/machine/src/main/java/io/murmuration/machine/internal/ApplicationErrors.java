package io.murmuration.machine.internal;

/**
 * Decides what the application's code may throw without ending the node: anything but an error of the JVM itself. That
 * includes undeclared checked exceptions, and an {@link OutOfMemoryError}, which one large allocation can cause. A heap
 * that stays full also fails the framework's own code, and that ends the node.
 *
 * <p>Whoever calls the application catches {@link Throwable}, and passes it through {@link #caught}.
 */
public final class ApplicationErrors {
    /** Causes may form a cycle. */
    private static final int CAUSES_MAX = 16;

    private ApplicationErrors() {}

    /** Replaces an exception whose own methods throw, which would fail whoever logs or describes it. */
    private static final class Undescribable extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Undescribable(Throwable original, Throwable failure) {
            super(original.getClass().getName() + ", whose description throws "
                    + failure.getClass().getName());
        }
    }

    /** Rethrows an error that must end the node. */
    public static void rethrowIfFatal(Throwable thrown) {
        if (thrown instanceof InternalError || thrown instanceof UnknownError) {
            throw (Error) thrown;
        }
    }

    /** Does the same, and returns the exception, or a substitute if it cannot be logged or described. */
    public static Throwable caught(Throwable thrown) {
        rethrowIfFatal(thrown);
        return describable(thrown);
    }

    /** Only substitutes, for a stage or a pooled thread, where a rethrown error would merely be lost. */
    public static Throwable describable(Throwable thrown) {
        Throwable cause = thrown;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
            try {
                var unusedMessage = cause.getMessage();
                var unusedLength = cause.toString().length();
                cause = cause.getCause();
            } catch (Throwable failure) {
                return new Undescribable(cause, failure);
            }
        }
        return thrown;
    }
}
