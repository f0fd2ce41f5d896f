package io.murmuration.compatibility.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.counter.Counter;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows a page in one Bash, starting in an empty directory. An {@code sh} block must succeed, a {@code text} block
 * holds lines that the block before it prints, and any other block is saved under the name that precedes it. Only the
 * ports and the Maven repository differ from a reader's.
 */
@Tag("slow")
@Tag("parallel")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class TutorialIT {
    private static final Pattern BLOCK =
            Pattern.compile("(?ms)(?:`([^`\\s]+)`:\\n\\n(?:<!--[^\\n]*\\n)?)?^```(\\w*)\\n(.*?)^```$");
    private static final Pattern PORT = Pattern.compile("\\b(808|762|2552)\\d\\b");
    private static final String END = "END_OF_BLOCK";

    /** The trap ends the nodes after a failed command, which would otherwise leave them as orphans. */
    private static final String PRELUDE = """
            set -e
            trap 'kill -9 $(jobs -pr) 2>/dev/null || true; tail -n 20 n?.log 2>/dev/null || true' EXIT
            PATH=$JAVA_HOME/bin:$PATH
            mkdir empty
            cd empty
            """;

    private record Block(String file, String language, String text) {}

    private final Map<String, Integer> ports = new HashMap<>();

    @Test
    void aReaderBuildsTheServiceAndKillsANode(@TempDir Path temporary) throws Exception {
        String page = Files.readString(Path.of("../docs/guide/tutorial.md"));
        assertThat(page).contains("kill -9", Project.VERSION);
        String repository = "<repositories><repository><id>staging</id><url>%s</url></repository></repositories>"
                .formatted(Project.STAGING.toUri());

        try (Project project = new Project(temporary)) {
            follow(project, page.replace("</project>", repository + "</project>"));
        }
    }

    @Test
    void theServiceOfTheReadmeAnswersItsCalls(@TempDir Path temporary) throws Exception {
        Matcher calls =
                Pattern.compile("(?s)```sh\\ncurl .*?```text.*?```").matcher(Files.readString(Path.of("../README.md")));
        assertThat(calls.find()).isTrue();

        try (Project project = new Project(temporary);
                Child node = project.java(
                        "-cp",
                        System.getProperty("java.class.path"),
                        Counter.class.getName(),
                        "--node",
                        "n1",
                        "--members",
                        "n1",
                        "--addresses",
                        "n1=127.0.0.1:" + port("25520"),
                        "--data-dir",
                        "data",
                        "-Dmurmuration.http.port=" + port("8080"),
                        "-Dpekko.management.http.port=" + port("7626"))) {
            await().atMost(Duration.ofMinutes(3)).ignoreExceptions().until(() -> !node.isAlive() || counterIsReady());
            assertThat(node.isAlive()).as("running; output:%n%s", node.output()).isTrue();

            follow(project, calls.group());
        }
    }

    private boolean counterIsReady() {
        return Http.get(port("7626"), "/ready").startsWith("200 ")
                && Http.get(port("8080"), "/openapi.json").startsWith("200 ");
    }

    private void follow(Project project, String page) throws IOException, InterruptedException {
        String onFreePorts = PORT.matcher(page).replaceAll(found -> String.valueOf(port(found.group())));
        List<Block> blocks = BLOCK.matcher(onFreePorts)
                .results()
                .map(found -> new Block(found.group(1), found.group(2), found.group(3)))
                .toList();
        assertThat(blocks).extracting(Block::language).contains("sh", "text");
        Files.writeString(project.resolve("page.sh"), script(blocks));

        try (Child bash = new Child(project.command(List.of("bash", "page.sh")))) {
            String output = bash.awaitExit(0);
            System.out.println(output);
            String[] printed = output.split(END, -1);
            for (int i = 1; i < blocks.size(); i++) {
                if (blocks.get(i).language().equals("text")) {
                    assertThat(printed[i - 1])
                            .as("the output of%n%s", blocks.get(i - 1).text())
                            .containsSubsequence(blocks.get(i).text().lines().toList());
                }
            }
        }
    }

    private static String script(List<Block> blocks) {
        StringBuilder script = new StringBuilder(PRELUDE);
        for (Block block : blocks) {
            if (block.language().equals("sh")) {
                script.append(block.text());
            } else if (!block.language().equals("text")) {
                assertThat(block.file()).as("the file for%n%s", block.text()).isNotNull();
                script.append("cat >%s <<'EOF'\n%sEOF\n".formatted(block.file(), block.text()));
            }
            script.append("echo " + END + "\n");
        }
        return script.toString();
    }

    private int port(String onThePage) {
        return ports.computeIfAbsent(onThePage, _ -> FreePorts.take(1).get(0));
    }
}
