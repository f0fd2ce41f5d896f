package io.murmuration.testkit.sim.node;

import io.murmuration.core.model.table.TableFailed;

/** Carries the failure of a check out of a read function, whose ordinary failures production ignores. */
final class FailedCheck extends Error {
    private static final long serialVersionUID = 1L;

    private FailedCheck(Throwable failure) {
        super(null, failure, false, false);
    }

    static void run(Runnable check) {
        try {
            check.run();
        } catch (TableFailed failure) {
            // As in production, the read is repeated after the replica has stopped. It does not stop for a closed
            // table.
            if (failure.kind() == TableFailed.Kind.CLOSED) {
                throw new FailedCheck(failure);
            }
            throw failure;
        } catch (RuntimeException | Error failure) {
            throw new FailedCheck(failure);
        }
    }

    /** Throws the original failure. */
    void rethrow() {
        if (getCause() instanceof RuntimeException exception) {
            throw exception;
        }
        throw getCause() instanceof Error error ? error : this;
    }
}
