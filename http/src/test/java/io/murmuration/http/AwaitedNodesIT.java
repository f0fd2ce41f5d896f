package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.murmuration.NotAppliedException;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** A service that needs three nodes, and runs on one, says what it is waiting for. */
@Tag("slow")
final class AwaitedNodesIT {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    record Count(int value) {}

    record Add(String name) implements Command<Void> {}

    record Read(String name) implements Query<Integer> {}

    @TempDir
    private Path directory;

    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final List<String> logged = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            logged.add(event.getFormattedMessage());
        }
    };

    @BeforeEach
    void captureTheLog() {
        appender.start();
        root.addAppender(appender);
    }

    @AfterEach
    void releaseTheLog() {
        root.detachAppender(appender);
    }

    @ParameterizedTest
    @CsvSource({"n1, Start it on more nodes", "'n1,n2,n3', n2"})
    void callersAndTheLogLearnWhatIsMissing(String members, String missing) throws IOException {
        List<Integer> ports = FreePorts.take(3);
        var machine = Entities.startingFrom(new Count(0), Add.class, Add::name)
                .on(Add.class, (count, add, meta) -> Applied.of(new Count(count.value() + 1)))
                .answering(Read.class, Read::name, (count, read) -> count.value())
                .build();
        try (MurmurationNode node = MurmurationNode.start(NodeConfig.load(
                "--node",
                "n1",
                "--members",
                members,
                "--data-dir",
                directory.toString(),
                "--addresses",
                "n1=127.0.0.1:%d,n2=127.0.0.1:%d,n3=127.0.0.1:%d".formatted(ports.toArray()),
                "-Dmurmuration.bootstrap.management=off",
                "-Dmurmuration.http.port=0"))) {
            ShardedService service = node.start(ShardedGroup.of("counts", machine, new ShardSettings(2, 3)));
            int port =
                    HttpApi.of(node.system(), service).command(Add.class).bind().port();

            await().atMost(LONG).untilAsserted(() -> assertAwaits(service.ask(new Add("a"), TIMEOUT), missing));
            assertAwaits(service.ask("key", new Add("a"), TIMEOUT), missing);
            assertAwaits(service.query(new Read("a"), TIMEOUT), missing);
            Wire.Reply reply = Wire.post(port, "/add", "{\"name\": \"a\"}");

            assertThat(reply.status()).isEqualTo(503);
            assertThat(reply.body())
                    .contains("waiting for more nodes", "has not been created")
                    .doesNotContain("No leader");
            await().atMost(LONG)
                    .untilAsserted(() ->
                            assertThat(logged).anyMatch(line -> line.startsWith("[counts") && line.contains(missing)));
            assertThat(logged).noneMatch(line -> line.startsWith("[counts") && line.contains("No leader"));
        }
    }

    private static void assertAwaits(CompletionStage<?> request, String missing) {
        assertThat(request)
                .failsWithin(LONG)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(NotAppliedException.NoLeader.class)
                .withMessageContainingAll("counts is waiting for more nodes", missing)
                .withMessageNotContaining("No leader");
    }
}
