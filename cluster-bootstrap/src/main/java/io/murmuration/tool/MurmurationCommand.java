package io.murmuration.tool;

import io.murmuration.persistence.StorageException;
import io.murmuration.tool.admin.DeleteGroupCommand;
import io.murmuration.tool.admin.DismissCommand;
import io.murmuration.tool.admin.DrainCommand;
import io.murmuration.tool.admin.EffectsCommand;
import io.murmuration.tool.admin.EntityCommand;
import io.murmuration.tool.admin.EraseCommand;
import io.murmuration.tool.admin.ExplainCommand;
import io.murmuration.tool.admin.HoldCommand;
import io.murmuration.tool.admin.MembersCommand;
import io.murmuration.tool.admin.OkToStopCommand;
import io.murmuration.tool.admin.ProjectionsCommand;
import io.murmuration.tool.admin.PurgeCommand;
import io.murmuration.tool.admin.RebuildIndexCommand;
import io.murmuration.tool.admin.ReleaseCommand;
import io.murmuration.tool.admin.ReseedCommand;
import io.murmuration.tool.admin.ShardsCommand;
import io.murmuration.tool.admin.SnapshotCommand;
import io.murmuration.tool.admin.StatusCommand;
import io.murmuration.tool.admin.TimersCommand;
import io.murmuration.tool.admin.TopCommand;
import io.murmuration.tool.admin.TransferCommand;
import io.murmuration.tool.admin.VerifyCommand;
import io.murmuration.tool.backup.BackupCommand;
import io.murmuration.tool.backup.CheckBackupCommand;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.data.CheckReleaseCommand;
import io.murmuration.tool.data.ExportCommand;
import io.murmuration.tool.data.ImportCommand;
import io.murmuration.tool.data.SendCommand;
import io.murmuration.tool.data.SqlCommand;
import io.murmuration.tool.data.UndoCommand;
import io.murmuration.tool.journal.JournalCommand;
import io.murmuration.tool.recovery.RecoverCommand;
import io.murmuration.tool.recovery.RestoreCommand;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The {@code murmuration} command-line tool. It prints results to standard output and errors to standard error. */
@Command(
        name = "murmuration",
        description = "Operates running Murmuration nodes, and inspects the data of stopped ones.",
        mixinStandardHelpOptions = true,
        resourceBundle = "murmuration.build",
        version = "Murmuration ${bundle:build.version}",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            StatusCommand.class,
            ExplainCommand.class,
            ShardsCommand.class,
            TimersCommand.class,
            ProjectionsCommand.class,
            EffectsCommand.class,
            HoldCommand.class,
            ReleaseCommand.class,
            RebuildIndexCommand.class,
            MembersCommand.class,
            TransferCommand.class,
            SnapshotCommand.class,
            DrainCommand.class,
            OkToStopCommand.class,
            VerifyCommand.class,
            ReseedCommand.class,
            DismissCommand.class,
            EraseCommand.class,
            DeleteGroupCommand.class,
            BackupCommand.class,
            CheckBackupCommand.class,
            CheckReleaseCommand.class,
            RestoreCommand.class,
            UndoCommand.class,
            EntityCommand.class,
            TopCommand.class,
            SqlCommand.class,
            SendCommand.class,
            ExportCommand.class,
            ImportCommand.class,
            PurgeCommand.class,
            RecoverCommand.class,
            JournalCommand.class,
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success, and no problem was found",
            "1:a problem was found, or the request was declined",
            "2:usage error, or unusable input",
            "3:the node is unreachable",
            "4:the node refused the credentials",
            "5:the outcome of the request is unknown",
            "6:the checked release needs a step"
        })
public final class MurmurationCommand implements Runnable {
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
        // A program that calls this method must not be run twice.
        if (StackWalker.getInstance().walk(Stream::count) == 1) {
            Utf8Relaunch.runIfNeeded(arguments).ifPresent(System::exit);
        }
        // The tool has no logging backend, which SLF4J would warn about.
        System.getProperties().putIfAbsent("slf4j.internal.verbosity", "ERROR");
        PrintWriter out = new PrintWriter(
                new OutputStreamWriter(new FileOutputStream(FileDescriptor.out), StandardCharsets.UTF_8));
        CommandLine line = line().setOut(out);
        if (Utf8Relaunch.isAsciiLocale()) {
            System.setErr(new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8));
            line.setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8));
        }
        // Keep whatever the application's classes log or print out of the result.
        System.setOut(System.err);
        int code = line.execute(arguments);
        out.flush();
        System.exit(code);
    }

    /** Builds the command line. The caller may redirect its streams. */
    static CommandLine line() {
        CommandLine root = new CommandLine(new MurmurationCommand());
        IParameterExceptionHandler usage = root.getParameterExceptionHandler();
        return root.setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionStrategy(parsed -> {
                    ClassLoader own = Thread.currentThread().getContextClassLoader();
                    try {
                        return executeIntact(parsed);
                    } finally {
                        Thread.currentThread().setContextClassLoader(own); // --class-path replaces it.
                    }
                })
                .setParameterExceptionHandler((thrown, arguments) -> {
                    // The value of an unknown option would otherwise be reported as an invalid parameter.
                    List<String> unknown = thrown.getCommandLine().getUnmatchedArguments();
                    ParameterException failure = unknown.isEmpty() || thrown instanceof UnmatchedArgumentException
                            ? thrown
                            : new UnmatchedArgumentException(thrown.getCommandLine(), unknown);
                    printJsonError(failure.getCommandLine(), List.of(arguments), "usage", failure.getMessage());
                    return usage.handleParseException(failure, arguments);
                })
                .setExecutionExceptionHandler(MurmurationCommand::report);
    }

    private static int executeIntact(ParseResult parsed) {
        if (parsed.expandedArgs().stream().anyMatch(Utf8Relaunch::isGarbled)) {
            throw new ParameterException(
                    parsed.commandSpec().commandLine(),
                    "An argument has characters that this locale lacks. Set LC_ALL to an installed UTF-8 locale.");
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    private static int report(Exception failure, CommandLine line, ParseResult parsed) {
        if (!(failure instanceof CommandException || failure instanceof StorageException)) {
            failure.printStackTrace(line.getErr());
        }
        String message = String.valueOf(failure.getMessage());
        CommandException error = failure instanceof CommandException known ? known : CommandException.unusable(message);
        printJsonError(line, parsed.expandedArgs(), error.code(), message);
        line.getErr().println("murmuration: " + Output.printable(message));
        return error.exitCode();
    }

    /** The journal commands have no {@link Output}: they may already have printed JSON lines when they fail. */
    private static void printJsonError(
            CommandLine line, List<String> arguments, String code, @Nullable String message) {
        boolean supported =
                line.getParent() == null || line.getMixins().values().stream().anyMatch(Output.class::isInstance);
        if (supported && arguments.contains("--json")) {
            line.getOut()
                    .println(Output.printable(
                            Output.object().put("error", message).put("code", code)));
        }
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "Missing command; for example, run \"murmuration status --url URL\" or"
                        + " \"murmuration journal inspect DIR\".");
    }
}
