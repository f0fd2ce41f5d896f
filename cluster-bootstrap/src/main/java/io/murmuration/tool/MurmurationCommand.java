package io.murmuration.tool;

import io.murmuration.persistence.StorageException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The {@code murmuration} command-line tool. It prints results to standard output and errors to standard error.
 *
 * @since 0.1.0
 */
@Command(
        name = "murmuration",
        description = "Inspects the data that Murmuration nodes have stored.",
        mixinStandardHelpOptions = true,
        version = "Murmuration 0.1.0",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = JournalCommand.class)
public final class MurmurationCommand implements Runnable {
    /** Exit code: the data is intact. */
    static final int FINE = 0;

    /** Exit code: the data is corrupt. */
    static final int DAMAGED = 1;

    /** Exit code: usage error, or the directory cannot be read. */
    static final int UNUSABLE = 2;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /** Also called by picocli. */
    MurmurationCommand() {}

    /**
     * Runs a command and exits the JVM.
     *
     * @param arguments the command and its options, see {@code --help}
     */
    public static void main(String[] arguments) {
        PrintWriter out = new PrintWriter(
                new OutputStreamWriter(new FileOutputStream(FileDescriptor.out), StandardCharsets.UTF_8));
        // Keep whatever the application's classes log or print out of the result.
        System.setOut(System.err);
        int code = line().setOut(out).execute(arguments);
        out.flush();
        System.exit(code);
    }

    /** Builds the command line. The caller may redirect its streams. */
    static CommandLine line() {
        return new CommandLine(new MurmurationCommand()).setExecutionExceptionHandler((failure, line, parsed) -> {
            if (!(failure instanceof StorageException)) {
                failure.printStackTrace(line.getErr());
            }
            line.getErr().println("murmuration: " + failure.getMessage());
            return UNUSABLE;
        });
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "Missing command; for example, run \"murmuration journal inspect DIR\".");
    }
}
