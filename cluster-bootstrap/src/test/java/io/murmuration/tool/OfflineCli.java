package io.murmuration.tool;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.stream.Stream;

/** The result of a command that ran in the test's JVM. */
public record OfflineCli(int code, String out, String err) {
    public static OfflineCli run(Object... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = MurmurationCommand.line()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
        return new OfflineCli(code, out.toString(), err.toString());
    }

    public OfflineCli succeeded() {
        assertThat(code).as(err).isZero();
        return this;
    }

    public void failed(int expected, String... words) {
        assertThat(code).as(out + err).isEqualTo(expected);
        assertThat(err).contains(words).doesNotContain("\tat ");
    }

    public JsonNode json() {
        try {
            return new ObjectMapper().readTree(out);
        } catch (IOException e) {
            throw new UncheckedIOException(out + err, e);
        }
    }
}
