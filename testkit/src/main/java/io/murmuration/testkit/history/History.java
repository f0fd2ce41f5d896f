package io.murmuration.testkit.history;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The operations of all clients in one run, in any order. An operation's list index is its <em>position</em>.
 * Immutable.
 *
 * <p>A history must contain every operation that may have taken effect, so record those still in flight at the end of
 * the run as unknown. Each group has its own log and needs its own history.
 *
 * @param operations the operations
 */
public record History(List<Operation> operations) {
    /** Copies the list. */
    public History {
        operations = List.copyOf(operations);
    }

    /**
     * Creates a history.
     *
     * @param operations the operations
     * @return the history
     */
    public static History of(Operation... operations) {
        return new History(List.of(operations));
    }

    /**
     * Reads a history from a file of JSON lines, and skips empty lines.
     *
     * @param file one operation per line, in UTF-8
     * @return the history
     * @throws IOException if the file cannot be read
     * @throws IllegalArgumentException if a line is not a valid operation; the message gives the line number, the
     *     problem and the expected format
     */
    public static History read(Path file) throws IOException {
        List<Operation> operations = new ArrayList<>();
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            long number = 1;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!line.isBlank()) {
                    operations.add(operation(line, file, number));
                }
                number++;
            }
        }
        return new History(operations);
    }

    private static Operation operation(String line, Path file, long number) {
        try {
            return Operation.ofJson(line);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file.getFileName() + ", line " + number + ": " + e.getMessage(), e);
        }
    }

    /**
     * Writes the history as JSON lines.
     *
     * @param file the file, which is replaced if it exists
     * @throws IOException if the file cannot be written
     */
    public void write(Path file) throws IOException {
        try (BufferedWriter lines = Files.newBufferedWriter(file)) {
            for (Operation operation : operations) {
                lines.write(operation.toJson());
                lines.write('\n');
            }
        }
    }
}
