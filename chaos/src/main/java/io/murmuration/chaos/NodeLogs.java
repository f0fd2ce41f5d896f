package io.murmuration.chaos;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.stream.Stream;

/** Keeps the output of every process of a run, without its answers to the runner. */
final class NodeLogs {
    private NodeLogs() {}

    /** Writes one file for each process, and returns a line in which a replica reports that it is wrong. */
    static Optional<String> keep(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        String alarm = null;
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                String name = file.getFileName().toString().replaceFirst("\\.(out|err)$", ".log");
                // Unlike Files.newBufferedReader, this reader tolerates a process that was killed within a character.
                try (BufferedReader lines = new BufferedReader(
                                new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8));
                        Writer log = Files.newBufferedWriter(
                                to.resolve(name), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
                    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                        if (!line.startsWith("ANSWER ")) {
                            log.write(line + "\n");
                            if (alarm == null && Recovery.ALARMS.stream().anyMatch(line::contains)) {
                                alarm = "logs/" + name + " says: " + line;
                            }
                        }
                    }
                }
            }
        }
        return Optional.ofNullable(alarm);
    }
}
