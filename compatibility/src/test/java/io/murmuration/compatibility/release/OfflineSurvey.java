package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.tool.MurmurationCommand;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The part of {@link JsonSurvey} that runs the commands for data directories and backups. */
record OfflineSurvey(JsonSurvey survey) {
    void run(Path data) throws IOException {
        Path services = data.resolve("services");
        Path entities = data.resolve("entities");
        for (Path node : List.of(data.resolve("n3"), services.resolve("n1"), entities.resolve("n1"))) {
            survey.tool("journal inspect", 0, node);
            survey.tool("journal verify", 0, node);
        }
        readRecords(data.resolve("n3"), "compacted");
        readRecords(data.resolve("n3"), "replayed");
        readRecords(services.resolve("n1"), ServicesWriter.GROUP);
        readRecords(services.resolve("n1"), ServicesWriter.RECOVERED);
        readRecords(services.resolve("n2"), ServicesWriter.RESTORED);
        readEntries(services.resolve("n1"), ServicesWriter.GROUP);
        restore(entities.resolve(ServicesWriter.BACKUPS));
        recover(entities);
        tear(data.resolve("n1"));
        assertThat(survey.tool("journal inspect", 0, data.resolve("n1")).path("tornTail"))
                .isNotEmpty();
        corrupt(data.resolve("n2"));
    }

    /** Reads what the surveyed build has written itself, and then makes its journal lose its end. */
    void readStoppedNode(Path node) throws Exception {
        readEntries(node, AdminSurvey.BLOCKED);
        readRecords(node, AdminSurvey.BLOCKED);
        readRecords(node, DataSurvey.PLAIN);
        String group = "--group=" + AdminSurvey.BLOCKED;
        String[] dump = {"journal", "dump", node.toString(), group, "--class-path=."};
        survey.addCode(
                "exit of journal dump --class-path",
                JsonSurvey.execute(MurmurationCommand.class, new StringWriter(), new StringWriter(), dump));
        tear(node);
        survey.tool("recover --accept-loss", 1, "--data-dir=" + node, group, "--confirm=" + AdminSurvey.BLOCKED);
    }

    void readEntries(Path node, String group) {
        lines("journal dump", node, "--json", "--group", group);
        lines("journal export", node, "--group", group);
    }

    void readRecords(Path node, String group) {
        lines("journal dump --records", node, "--json", "--group", group);
    }

    /** Each type of line is a document of its own. */
    private void lines(String command, Object... arguments) {
        JsonSurvey.output(MurmurationCommand.class, 0, command, arguments)
                .lines()
                .map(JsonSurvey::parse)
                .forEach(line -> {
                    // The fields of a decoded command are the application's.
                    line.findValues("json").stream()
                            .filter(JsonNode::isObject)
                            .forEach(json -> ((ObjectNode) json).removeAll());
                    survey.add(
                            "murmuration " + command + " (" + line.path("type").asText() + ")", line);
                });
    }

    private void restore(Path backups) throws IOException {
        Path group = backups.resolve(Card.GROUP + ".backup");
        Path service = backups.resolve(Card.SERVICE);
        Path cut = Files.write(Path.of("cut.backup"), Arrays.copyOf(Files.readAllBytes(group), 500));
        survey.tool("check-backup", 1, group, service, cut);
        survey.tool("restore", 0, group, service, "--data-dir=restored", "--node=n1", "--members=n1,n2,n3");
        survey.tool("restore", 2, "missing.backup", "--data-dir=unused", "--node=n1", "--members=n1");
        survey.tool("restore", 2, "--unknown");
    }

    private void recover(Path nodes) {
        String directory = "--data-dir=" + nodes.resolve("n1");
        survey.tool("recover", 0, directory, "--group", Card.GROUP, "--confirm", Card.GROUP);
        survey.tool("recover --service=" + Card.SERVICE, 0, directory, "--lost=n2,n3", "--confirm", Card.SERVICE);
    }

    /** Clears the end of the last write of a node. */
    private static void tear(Path node) throws IOException {
        try (Stream<Path> files = Files.list(node.resolve("journal"))) {
            for (Path segment : files.sorted(Comparator.reverseOrder()).toList()) {
                byte[] bytes = Files.readAllBytes(segment);
                int last = IntStream.range(0, bytes.length)
                        .filter(at -> bytes[at] != 0)
                        .max()
                        .orElse(0);
                // The newest segments may be only preallocated.
                if (last > 100) {
                    Arrays.fill(bytes, last - 10, bytes.length, (byte) 0);
                    Files.write(segment, bytes);
                    break;
                }
            }
        }
    }

    private void corrupt(Path node) throws IOException {
        try (Stream<Path> files = Files.list(node.resolve("journal"))) {
            for (Path segment :
                    files.filter(file -> file.toFile().length() > 1_000).toList()) {
                byte[] bytes = Files.readAllBytes(segment);
                bytes[1_000] ^= 1;
                Files.write(segment, bytes);
            }
        }
        survey.tool("journal verify", 1, node);
    }
}
