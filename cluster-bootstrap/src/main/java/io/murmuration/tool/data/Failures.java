package io.murmuration.tool.data;

import io.murmuration.tool.cli.CommandException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;

/** Gives the failures of the data commands their last sentence. */
final class Failures {
    private Failures() {}

    @FunctionalInterface
    interface Work<T> {
        T run() throws IOException;
    }

    /** Runs work that publishes its result only at its end. */
    static <T> T explained(Work<T> work) {
        String nothing = " Nothing was written.";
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
