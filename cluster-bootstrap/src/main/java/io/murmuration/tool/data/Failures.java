package io.murmuration.tool.data;

import io.murmuration.tool.cli.CommandException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Gives the failures of the data commands their last sentence. */
final class Failures {
    /** A node's compiled code needs far less stack for a deeply nested value than a tool that has just started. */
    private static final long STACK_BYTES = 64 << 20;

    private Failures() {}

    @FunctionalInterface
    interface Work<T> {
        T run() throws IOException;
    }

    /** Runs work that publishes its result only at its end. */
    static <T> T explained(Work<T> work) {
        return explained(" Nothing was written.", work);
    }

    /** Runs work, and appends a text to its errors. */
    static <T> T explained(String nothing, Work<T> work) {
        try {
            return CompletableFuture.supplyAsync(
                            () -> run(work, nothing),
                            task -> new Thread(null, task, "murmuration-data", STACK_BYTES).start())
                    .join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }

    private static <T> T run(Work<T> work, String nothing) {
        try {
            return work.run();
        } catch (CommandException failure) {
            throw failure.withMessage(
                    failure.getMessage() + (String.valueOf(failure.getMessage()).endsWith(".") ? nothing : ""));
        } catch (FileSystemException | UncheckedIOException failure) {
            throw CommandException.unusable(
                    "A file cannot be used (" + failure + "). Check its permissions and the free space." + nothing);
        } catch (IOException failure) {
            throw CommandException.unusable(String.valueOf(failure.getMessage()).replaceFirst("\\.?$", ".") + nothing);
        } catch (LinkageError missing) {
            throw CommandException.unusable("A class cannot be loaded (" + missing
                    + "). Add the application's libraries to --class-path." + nothing);
        } catch (OutOfMemoryError full) {
            throw CommandException.unusable(
                    "One value or state does not fit into the heap. Raise -Xmx, as with JAVA_OPTS=-Xmx4g." + nothing);
        }
    }
}
