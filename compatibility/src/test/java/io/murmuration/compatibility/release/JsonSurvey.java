package io.murmuration.compatibility.release;

import static io.murmuration.compatibility.release.FixtureNode.NAMES;
import static io.murmuration.compatibility.release.FixtureNode.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.tool.MurmurationCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * A program that provokes the JSON documents of the admin API, the CLI and the generated API, and writes their
 * {@link JsonFields}. It and its parts use only released API, so they run on the newest release too.
 */
final class JsonSurvey {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final JsonFields expected;
    private final JsonFields seen = new JsonFields();
    private final Set<String> recent = new HashSet<>();
    private boolean broken;

    JsonSurvey(String expectedFile) throws IOException {
        expected = JsonFields.parse(Files.readAllLines(Path.of(expectedFile)));
    }

    /** The arguments: the file of the expected fields, the file to write, and the extracted data of 0.3.0. */
    public static void main(String[] files) throws Exception {
        FixtureWriter.haltOnFailure();
        JsonSurvey survey = new JsonSurvey(files[0]);
        ManagementPorts ports = new ManagementPorts();
        List<String> options = new ArrayList<>(EntitiesWriter.options("disk"));
        options.add("-Dmurmuration.election-timeout=1s");
        FixtureCluster cluster =
                new FixtureCluster(Path.of("").toAbsolutePath(), NAMES, name -> ports.options(name, options));
        AdminSurvey admin = new AdminSurvey(survey, cluster, ports);
        TenantsSurvey tenants = new TenantsSurvey(survey);
        OfflineSurvey offline = new OfflineSurvey(survey);
        offline.run(Path.of(files[2]));
        new HttpApiSurvey(survey).run(cluster.node("n1"));
        new DataSurvey(survey, new AdminClient(survey, ports.url("n1"))).run(cluster.node("n1"));
        tenants.run();
        admin.run();
        join(cluster.node("n1").stop());
        offline.readStoppedNode(Path.of("n1"));
        survey.finish(files[1]);
    }

    /** Writes the fields, and ends the JVM with its nodes. */
    void finish(String file) throws IOException {
        Files.write(Path.of(file), seen.lines());
        Runtime.getRuntime().halt(0);
    }

    static ConditionFactory eventually() {
        return await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .pollInSameThread()
                .dontCatchUncaughtExceptions();
    }

    /** Repeats requests until their documents have shown the expected fields, some of which depend on the moment. */
    void repeat(Runnable requests) {
        try {
            eventually().until(() -> {
                recent.clear();
                requests.run();
                return broken || seen.breaks(expected, recent).isEmpty();
            });
        } catch (ConditionTimeoutException timeout) {
            // The test names the missing fields.
            timeout.printStackTrace(System.err);
            broken = true;
        }
    }

    /** Sends a request until it gets this status, and adds the response. */
    JsonNode request(String name, int status, HttpRequest.Builder request) {
        String response = eventually()
                .alias(name)
                .until(
                        () -> Requests.send(request)
                                .thenApply(got -> got.statusCode() + " " + got.body())
                                .join(),
                        got -> got.startsWith(status + " "));
        return add(name, parse(response.substring(4)));
    }

    /** Runs {@code murmuration} with {@code --json} until it has this exit code, and adds its output. */
    JsonNode tool(String command, int exitCode, Object... arguments) {
        return add(
                "murmuration " + command + (exitCode == 2 ? " (error)" : ""),
                parse(output(MurmurationCommand.class, exitCode, command + " --json", arguments)));
    }

    /** Runs a picocli program in this JVM until it has this exit code. */
    static String output(Class<?> program, int exitCode, String command, Object... arguments) {
        String[] words = Stream.concat(
                        Stream.of(command.split(" ", -1)), Stream.of(arguments).map(String::valueOf))
                .toArray(String[]::new);
        StringWriter out = new StringWriter();
        eventually().untilAsserted(() -> {
            StringWriter err = new StringWriter();
            out.getBuffer().setLength(0);
            int code = execute(program, out, err, words);
            assertThat(code).as("%s: %s%s", List.of(words), out, err).isEqualTo(exitCode);
        });
        return out.toString();
    }

    static int execute(Class<?> program, StringWriter out, StringWriter err, String... words)
            throws ReflectiveOperationException {
        // It has the handlers that print errors as JSON.
        Method line = program.getDeclaredMethod("line");
        line.setAccessible(true);
        return ((CommandLine) line.invoke(null))
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(words);
    }

    /** Adds a status, an exit code or a constant by its value, so that a {@link Correction} can change it. */
    void addCode(String name, Object code) {
        add(name, JSON.createObjectNode().set("code", JSON.valueToTree(code)));
    }

    /** Adds a file of JSON Lines, with a document for each value of a field. */
    void addLines(String name, String field, Path file) throws IOException {
        for (String text : Files.readAllLines(file)) {
            JsonNode line = parse(text);
            add(name + " (" + line.path(field).asText() + ")", line);
        }
    }

    void addEventsUntil(String lastEvent, String prefix, Iterator<String> lines) {
        String event;
        do {
            event = addEvent(prefix, lines);
        } while (!event.equals(lastEvent));
    }

    /** Adds the next server-sent event as an object of its fields, and returns its name. */
    String addEvent(String prefix, Iterator<String> lines) {
        ObjectNode event = JSON.createObjectNode();
        for (String line = lines.next(); !line.isEmpty() || !event.has("data"); line = lines.next()) {
            String[] field = line.split(": ?", 2);
            if (field[0].equals("data")) {
                event.set("data", parse(field[1]));
            } else if (!field[0].isEmpty()) {
                event.put(field[0], field[1]);
            }
        }
        String name = event.path("event").asText("message");
        add(prefix + name, event);
        return name;
    }

    JsonNode add(String name, JsonNode document) {
        if (!seen.names().contains(name)) {
            LoggerFactory.getLogger(JsonSurvey.class).info("Surveyed {}", name);
        }
        recent.add(name);
        seen.add(name, document);
        return document;
    }

    static JsonNode parse(String json) {
        try {
            return JSON.readValue(json, JsonNode.class);
        } catch (IOException e) {
            throw new UncheckedIOException("Not JSON: " + json, e);
        }
    }
}
