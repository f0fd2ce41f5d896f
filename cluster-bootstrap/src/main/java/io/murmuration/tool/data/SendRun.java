package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.Output;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The two files of a run of {@code murmuration send}: its checked input, which never changes, and its results. A batch
 * is noted durably before it is sent, so a later process knows which lines may have been applied. Not thread-safe.
 */
final class SendRun implements Closeable {
    /**
     * A checked line.
     *
     * @param position counts from 0, because several objects can share a line
     */
    record Saved(int position, int shard, CommandFile.Line line) {}

    final Path input;
    final Path results;

    private final FileChannel file;
    private final BitSet finished = new BitSet();

    /** When each line that may have been applied was first sent. */
    private final Map<Integer, Instant> open = new HashMap<>();

    private final Map<String, Long> counts = new TreeMap<>();

    /** Opens the results for this process alone, and reads them. */
    SendRun(Path results) throws IOException {
        this.results = results;
        this.input = results.resolveSibling(results.getFileName() + ".input");
        if (!Files.exists(results) && hasBegun()) {
            throw CommandException.unusable(input + " exists without " + results
                    + ", which says what that run has applied. Put it back, or for new work choose another --run.");
        } else if (!Files.exists(results)) {
            Staging.newFile(results.toAbsolutePath());
        }
        file = FileChannel.open(results, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            if (file.tryLock() == null) {
                throw CommandException.unusable("Another process is writing " + results + ". Wait for it.");
            } else if (file.size() > 0 && !hasBegun()) {
                throw CommandException.unusable(
                        results + " exists without " + input + ". Choose another --run or --results.");
            }
            replay();
        } catch (IOException | RuntimeException failure) {
            file.close();
            throw failure;
        }
    }

    boolean hasBegun() {
        return Files.exists(input);
    }

    private void replay() throws IOException {
        // Closing any other stream of the file would release the lock.
        InputStream in = new BufferedInputStream(Channels.newInputStream(file));
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        long complete = 0;
        for (int next = in.read(); next >= 0; next = in.read()) {
            line.write(next);
            if (next == '\n') {
                try {
                    note(JsonLines.tree("", line.toString(UTF_8)));
                } catch (BadField | DateTimeException damaged) {
                    throw CommandException.unusable(
                            results + " is damaged after " + complete + " bytes. " + damaged.getMessage());
                }
                complete += line.size();
                line.reset();
            }
        }
        file.truncate(complete).position(complete);
    }

    private void note(JsonNode entry) {
        if (entry.has("sending")) {
            Instant time = Instant.parse(entry.path("time").asText());
            entry.path("sending").forEach(position -> open.putIfAbsent(position.asInt(), time));
            return;
        }
        int position = entry.path("position").asInt();
        String outcome = entry.path("outcome").asText();
        if (!outcome.equals("unknown")) {
            open.remove(position);
        }
        if (outcome.equals("applied") || outcome.equals("rejected")) {
            finished.set(position);
            counts.merge(outcome, 1L, Long::sum);
        }
    }

    boolean isFinished(Saved line) {
        return finished.get(line.position());
    }

    /** When a line that may have been applied was first sent, or null. */
    @Nullable
    Instant openSince(Saved line) {
        return open.get(line.position());
    }

    long count(String outcome) {
        return outcome.equals("unknown") ? open.size() : counts.getOrDefault(outcome, 0L);
    }

    void sending(List<Saved> lines) throws IOException {
        ObjectNode entry = Output.object();
        ArrayNode positions = entry.putArray("sending");
        lines.forEach(line -> positions.add(line.position()));
        append(entry.put("time", Instant.now().toString()));
        file.force(false);
    }

    void ended(Saved line, ObjectNode outcome) throws IOException {
        ObjectNode entry = Output.object().put("line", line.line().number());
        entry.setAll(outcome);
        append(entry.put("position", line.position()));
    }

    private void append(ObjectNode entry) throws IOException {
        for (ByteBuffer bytes = UTF_8.encode(Output.printable(entry.toString()) + "\n"); bytes.hasRemaining(); ) {
            file.write(bytes);
        }
        note(entry);
    }

    static void write(Writer out, int shard, CommandFile.Line line) throws IOException {
        ObjectNode json = Output.object()
                .put("line", line.number())
                .put("id", line.id().toString())
                .put("shard", shard);
        line.fields().forEach(json.putObject("fields")::put);
        out.write(json + "\n");
    }

    /** The first line of the input, which says what the run does. */
    JsonNode header() throws IOException {
        try (BufferedReader in = Files.newBufferedReader(input)) {
            return JsonLines.tree("", Objects.requireNonNullElse(in.readLine(), "{}"));
        }
    }

    /** The lines of the input. The stream must be closed. */
    @SuppressWarnings("StreamResourceLeak")
    Stream<Saved> lines() throws IOException {
        int[] position = {0};
        return Files.lines(input).skip(1).map(text -> {
            JsonNode json = JsonLines.tree("", text);
            SortedMap<String, String> fields = new TreeMap<>();
            json.path("fields")
                    .properties()
                    .forEach(
                            field -> fields.put(field.getKey(), field.getValue().asText()));
            return new Saved(
                    position[0]++,
                    json.path("shard").asInt(),
                    new CommandFile.Line(
                            json.path("line").asLong(),
                            UUID.fromString(json.path("id").asText()),
                            fields));
        });
    }

    /** Leaves no file of a run that has not begun. */
    @Override
    public void close() throws IOException {
        try (file) {
            if (file.size() == 0 && !hasBegun()) {
                Files.deleteIfExists(results);
            } else {
                file.force(false);
            }
        }
    }
}
