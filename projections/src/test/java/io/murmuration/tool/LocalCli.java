package io.murmuration.tool;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;

/** Runs the command line in the test's JVM. It is in this package to get the tool's own error handlers. */
public final class LocalCli {
    private LocalCli() {}

    /** Requires an exit code, and returns all that the command has printed. */
    public static String exits(int exitCode, String line) {
        StringWriter printed = new StringWriter();
        PrintWriter writer = new PrintWriter(printed);
        int code = MurmurationCommand.line().setOut(writer).setErr(writer).execute(line.split(" "));
        assertThat(code).as("%s", printed).isEqualTo(exitCode);
        return printed.toString();
    }
}
