package io.murmuration.tool;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;

/** A run of the command line in the test's JVM. It is in this package to get the tool's own error handlers. */
public record ToolRun(String line, int exitCode, String printed) {
    public static ToolRun of(String line) {
        StringWriter printed = new StringWriter();
        PrintWriter writer = new PrintWriter(printed);
        int code = MurmurationCommand.line().setOut(writer).setErr(writer).execute(line.split(" "));
        return new ToolRun(line, code, printed.toString());
    }

    public void succeeds() {
        exitsWith(0);
    }

    public void exitsWith(int expected) {
        assertThat(exitCode).as("murmuration %s%n%s", line, printed).isEqualTo(expected);
    }
}
