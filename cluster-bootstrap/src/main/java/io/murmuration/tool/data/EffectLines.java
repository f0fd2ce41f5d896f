package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;

/** Writes the lines of a list of effects, each with its advice. Not thread-safe. */
final class EffectLines implements Closeable {
    /** What an effect needs from the operator. */
    enum Advice {
        /** The restored service completes its repetition with the listed result. */
        AUTOMATIC,
        /** Its repetition waits for a decision. */
        DECIDE,
        /** It is not repeated, and the state no longer knows about it. */
        REVERSE,
        /** It is delivered again with the same id, as after a change of leader. */
        NONE,
        /** The restored service cannot recognize its repetition. */
        MANUAL;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Writer out;
    private final Path postponedFile;
    private final Writer postponed;
    private final Map<Advice, Long> counts = new EnumMap<>(Advice.class);

    EffectLines(Path file) throws IOException {
        out = Files.newBufferedWriter(file);
        postponedFile = Staging.newFile(file.resolveSibling(file.getFileName() + ".postponed"));
        postponed = Files.newBufferedWriter(postponedFile);
    }

    /** {@code fields} is a JSON object, which is not parsed again because a value may exceed a parser's limits. */
    void add(String fields, Advice advice) {
        counts.merge(advice, 1L, Long::sum);
        write(out, fields.substring(0, fields.length() - 1) + ",\"advice\":\"" + advice.label() + "\"}");
    }

    /** Keeps a line on disk until {@link #resume}, with a note of one line. */
    void postpone(String fields, String note) {
        write(postponed, note + "\n" + fields);
    }

    void resume(BiConsumer<String, String> fieldsAndNote) throws IOException {
        postponed.flush();
        try (BufferedReader in = Files.newBufferedReader(postponedFile)) {
            for (String note = in.readLine(); note != null; note = in.readLine()) {
                fieldsAndNote.accept(in.readLine(), note);
            }
        }
    }

    /** A lone surrogate in a key becomes a question mark, where a writer would refuse it. */
    private static void write(Writer to, String line) {
        try {
            to.write(new String(line.getBytes(UTF_8), UTF_8) + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long count(Advice advice) {
        return counts.getOrDefault(advice, 0L);
    }

    @Override
    public void close() throws IOException {
        try (out) {
            postponed.close();
            Files.deleteIfExists(postponedFile);
        }
    }
}
