package io.murmuration.testkit.replay;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The recordings, in one directory for each version that has added some. A stored log must replay forever, but a leader
 * may deliberately decide otherwise, so its decisions are compared only with the newest recording.
 *
 * <p>With {@code -Dreplay.write=VERSION}, each transcript that is new or has changed is written to that directory. An
 * existing file is never replaced.
 */
final class Recordings {
    private static final Path ROOT = Path.of("src/test/recordings");
    private static final int CONTEXT_LINES = 12;

    private Recordings() {}

    /** The files whose names match, from the oldest version to the newest. */
    static List<Path> matching(String pattern) throws IOException {
        try (Stream<Path> files = Files.walk(ROOT)) {
            return files.filter(file -> file.getFileName().toString().matches(pattern))
                    .sorted(Comparator.comparing(Recordings::versionOf).thenComparing(Comparator.naturalOrder()))
                    .toList();
        }
    }

    private static ModuleDescriptor.Version versionOf(Path file) {
        return ModuleDescriptor.Version.parse(file.getParent().getFileName().toString());
    }

    /** The log is null if only the transcript is kept. */
    static void requireNewest(String name, List<String> transcript, StoredLog log) throws IOException {
        List<Path> files = matching(name + "\\.txt");
        Path newest = files.isEmpty() ? null : files.get(files.size() - 1);
        String version = System.getProperty("replay.write");
        if (version != null && (newest == null || !Files.readAllLines(newest).equals(transcript))) {
            newest = Files.createDirectories(ROOT.resolve(version)).resolve(name + ".txt");
            if (Files.notExists(newest)) {
                Files.writeString(newest, String.join("\n", transcript) + "\n");
                if (log != null) {
                    log.write(newest.resolveSibling(name + ".bin"));
                }
            }
        }
        assertThat(newest)
                .as("The recording %s. Create it with -Dreplay.write=VERSION.", name)
                .isNotNull();
        requireSame(newest, 0, line -> true, transcript);
    }

    /** Compares a transcript with the selected lines of a file, from a position on, and shows the first difference. */
    static void requireSame(Path file, int from, Predicate<String> selected, List<String> actual) throws IOException {
        List<String> recorded = Files.readAllLines(file);
        Iterator<String> lines = actual.iterator();
        for (int at = from; at <= recorded.size(); at++) {
            String expected = at < recorded.size() ? recorded.get(at) : "(the end)";
            if (at == recorded.size() || selected.test(expected)) {
                String found = lines.hasNext() ? lines.next() : "(the end)";
                if (!found.equals(expected)) {
                    throw new AssertionError(file + ":" + (at + 1) + " differs, after\n"
                            + String.join("\n", recorded.subList(Math.max(0, at - CONTEXT_LINES), at)) + "\nrecorded: "
                            + expected + "\n     now: " + found);
                }
            }
        }
    }
}
