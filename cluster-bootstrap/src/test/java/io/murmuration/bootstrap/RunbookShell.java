package io.murmuration.bootstrap;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.tool.OfflineCli;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Runs the code blocks of a page in order, in one Bash. The shell has no programs of its own: it hands each call to
 * {@link RunbookHosts}, and exits on any other command.
 */
final class RunbookShell implements AutoCloseable {
    /** A call is two lines of tab-separated words, the variables and the command. An empty line ends it. */
    private static final String PRELUDE = """
            set -eu
            PATH=/nonexistent NODE={node} ADDRESS={address}
            call() {
                for name in $(compgen -e MURMURATION_); do printf '%s=%s\\t' "$name" "${!name}"; done
                echo
                printf '%s\\t' "$@"
                echo
                read -r
            }
            for program in java murmuration scp ssh; do eval "$program() { call $program \\"\\$@\\"; }"; done
            """;

    private static final String END = "end of block";

    private final Deque<RunbookBlock> blocks = new ArrayDeque<>();
    private final Map<String, RunbookBlock> followed = new HashMap<>();
    private final RunbookHosts hosts;
    private final Process bash;

    RunbookShell(Path page, RunbookHosts hosts) throws IOException {
        this.hosts = hosts;
        blocks.addAll(RunbookBlock.allIn(page));
        blocks.removeIf(block -> List.of(RunbookBlock.COPY_AN_ARCHIVE, RunbookBlock.ENCRYPT_THE_COPY)
                .contains(block.heading()));
        ProcessBuilder builder = new ProcessBuilder("bash").redirectErrorStream(true);
        builder.environment().clear();
        bash = builder.start();
        send(PRELUDE);
    }

    /** Runs the next block, in which every command must succeed, and returns what they printed. */
    String follow(String heading) throws IOException {
        return run(next(heading), true);
    }

    /** Runs a section's last block once more. */
    void followAgain(String heading) throws IOException {
        run(followed.get(heading), true);
    }

    /** Repeats the next block until its output has all these patterns, whatever the exit codes. */
    void repeatUntil(String heading, String... patterns) {
        RunbookBlock block = next(heading);
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(500))
                .atMost(TallyNodes.LONG)
                .untilAsserted(() -> {
                    String output = run(block, false);
                    assertThat(patterns)
                            .allSatisfy(pattern -> assertThat(output).containsPattern(pattern));
                });
    }

    void assertFinished() {
        assertThat(blocks).as("blocks that were not run").isEmpty();
    }

    private RunbookBlock next(String heading) {
        assertThat(blocks).first().extracting(RunbookBlock::heading).isEqualTo(heading);
        followed.put(heading, blocks.element());
        return blocks.remove();
    }

    private String run(RunbookBlock block, boolean mustSucceed) throws IOException {
        // Bash reads the whole group before it runs it, which leaves its input free for the replies.
        send("{\n" + block.script() + "echo " + END + "\n}");
        StringBuilder output = new StringBuilder();
        for (String variables = receive(); !variables.equals(END); variables = receive()) {
            assertThat(variables).as("output of Bash in%n%s", block.script()).matches("(MURMURATION_\\w+=[^\\t]*\\t)*");
            List<String> command = words(receive());
            System.out.println(Instant.now() + " $ " + String.join(" ", command));
            OfflineCli result = hosts.run(command, words(variables));
            System.out.print(result.err() + result.out());
            if (mustSucceed) {
                assertThat(result.code())
                        .as("%s%n%s%s", command, result.err(), result.out())
                        .isZero();
            }
            output.append(result.out());
            send("");
        }
        return output.toString();
    }

    private static List<String> words(String line) {
        return Pattern.compile("\t")
                .splitAsStream(line)
                .filter(word -> !word.isEmpty())
                .toList();
    }

    private void send(String text) throws IOException {
        bash.outputWriter(UTF_8).append(text).append('\n').flush();
    }

    private String receive() throws IOException {
        return Objects.requireNonNull(bash.inputReader(UTF_8).readLine(), "Bash has exited.");
    }

    @Override
    public void close() {
        bash.destroyForcibly();
    }
}
