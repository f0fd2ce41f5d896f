package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.tool.Contacts.Credit;
import io.murmuration.tool.Contacts.Show;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Continues {@code send} after the limit of keys was lowered for a time, as a leader does while memory is short. */
@Tag("slow")
@Tag("parallel")
final class SendEvictionIT {
    @ParameterizedTest
    @ValueSource(ints = {4_096, 1 << 20})
    void aLineIsNotRepeatedIfItsKeyWasEvictedBetweenTwoAttempts(int limitMeanwhile, @TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("lines.csv"), "contact,calls\na/once,1\n");
        Path results = directory.resolve("results");
        try (AdminNodes own = new AdminNodes(directory, "n1")) {
            startWithKeyLimit(own, 1 << 20);
            own.run("n1", "send Credit --run=once", file, "--results", results).exits(0);
            Files.write(results, Files.readAllLines(results).subList(0, 1));
            own.stop("n1");

            GroupClient meanwhile = startWithKeyLimit(own, limitMeanwhile);
            IntStream.range(0, 20).forEach(key -> result(meanwhile.ask("k" + key, new Credit("a/other", 1))));
            own.stop("n1");

            GroupClient later = startWithKeyLimit(own, 1 << 20);
            result(later.ask("last", new Credit("a/other", 1)));
            CommandRun again = own.run("n1", "send Credit --run=once", file, "--results", results);

            assertThat(result(later.query(new Show("a/once"))).calls()).isEqualTo(1);
            again.exits(limitMeanwhile == 1 << 20 ? 0 : 5);
        }
    }

    private static GroupClient startWithKeyLimit(AdminNodes own, int bytes) {
        var group = own.start("n1", "-Dmurmuration.admin.commands=*")
                .start(Group.of(
                        "limited",
                        Contacts.builder()
                                .retainingKeys(Duration.ofDays(1), bytes)
                                .build()));
        await().atMost(AdminNodes.LONG).until(() -> result(group.status()).featureLevel() == FeatureLevel.LATEST);
        result(group.ask(new Credit("a/other", 1), AdminNodes.LONG));
        return group;
    }
}
