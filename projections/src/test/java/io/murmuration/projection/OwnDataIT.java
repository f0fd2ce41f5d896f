package io.murmuration.projection;

import static io.murmuration.projection.Nodes.LONG;
import static io.murmuration.projection.Nodes.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.NotAppliedException;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedService;
import io.murmuration.sharding.Sharding;
import io.murmuration.tool.LocalCli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Imports, shows, exports, reshards and purges a service with the command line. No node has all shards. */
@Timeout(600)
@Tag("slow")
@Tag("parallel")
final class OwnDataIT {
    private static final String DEFINITION = " --definition " + People.class.getName() + ".SERVICE";
    private static final String SECRET = "Vb9HgTy4Lm";
    private static final int PEOPLE = 2_000;
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    Path folder;

    @Test
    void dataGoesInAndOutAndAway() throws IOException {
        String csv = IntStream.range(0, PEOPLE)
                .mapToObj(n -> "p" + n + "," + (n == 0 ? SECRET : "<b>\u001b\u009b") + ",100\n")
                .collect(Collectors.joining("", "id,name,cents\n", ""));
        Path file = Files.writeString(folder.resolve("people.csv"), csv + "p7,again,1\n");
        String importing = "import " + file + " --out " + folder.resolve("imported");
        assertThat(LocalCli.exits(2, importing + DEFINITION)).contains("line 2002, field id", "line 9");
        assertThat(folder.toFile().list()).containsExactly("people.csv");
        assertThat(LocalCli.exits(2, importing)).contains("--class-path", "--definition");
        Files.writeString(file, csv);
        LocalCli.exits(0, importing + DEFINITION);
        long reply;
        try (Nodes nodes = new Nodes(folder.resolve("old"), 3)) {
            ShardedService service = start(nodes, folder.resolve("imported").toString(), 4);
            reply = join(service.ask("once", new People.Pay("p1", "p2", 7), LONG));
            underLoad(
                    service,
                    () -> nodes.adminInNewJvm(0, "export --discover --out " + folder.resolve("export") + DEFINITION));
            assertThat(total(folder.resolve("export"))).isEqualTo(100L * PEOPLE);
            join(service.ask(new People.Rename("p3", "rows"), LONG));
            join(service.ask(new People.Remind("p3", Duration.ofDays(1)), LONG));
            join(service.admin().pauseDeliveries(UUID.randomUUID(), LONG, LONG));
            join(service.ask(new People.Pay("p3", "p4", 9), LONG));
            look(nodes);
            join(service.ask(new People.Remind("p3", Duration.ofSeconds(10)), LONG));
            nodes.admin(0, "backup --discover --out " + folder.resolve("backup"));
        }
        try (Nodes nodes = new Nodes(folder.resolve("new"), 3)) {
            ShardedService service = start(nodes, folder.resolve("backup") + " --shards 12" + DEFINITION, 12);
            assertThat(join(service.ask("once", new People.Pay("p1", "p2", 7), LONG)))
                    .isEqualTo(reply);
            join(service.await(new People.Show("p4"), person -> person.cents() == 109, LONG));
            join(service.await(new People.Show("p3"), person -> person.name().equals("reminded"), LONG));
            join(service.ask(new People.Forget("p0"), LONG));
            assertThat(People.filesWith(SECRET, folder.resolve("new"))).isNotEmpty();
            assertThat(underLoad(service, () -> nodes.admin(0, "purge"))).contains("on n1,n2,n3", "backups:");
            assertThat(People.filesWith(SECRET, folder.resolve("new"))).isEmpty();
            nodes.admin(0, "verify --service people --discover");
        }
    }

    private static void look(Nodes nodes) throws IOException {
        JsonNode entity = JSON.readTree(nodes.admin(0, "entity get p3 --limit 2 --after names/n0"));
        assertThat(Stream.of(
                                "/shard",
                                "/value/cents",
                                "/rows/0/row",
                                "/next",
                                "/timers/0/name",
                                "/pending/0/value/person")
                        .map(pointer -> entity.at(pointer).asText()))
                .containsExactly("" + People.SERVICE.shardOf("p3"), "91", "n1", "names/n10", "remind", "p4");
        String list = nodes.admin(0, "entity list --limit 3 --after p0");
        assertThat(JSON.readTree(list).findValuesAsText("key")).containsExactly("p1", "p10", "p100");
        assertThat(list).doesNotContain("\u001b", "\u009b");
        assertThat(nodes.admin(1, "entity get nobody")).contains("--kind");
        LocalCli.exits(4, "entity get p3 --url " + nodes.url(1));
    }

    private static ShardedService start(Nodes nodes, String backup, int shards) throws IOException {
        Files.createDirectories(nodes.directory(1).getParent());
        String restore = "restore " + backup + " --members n1,n2,n3 --data-dir ";
        LocalCli.exits(0, restore + nodes.directory(1) + " --node n1");
        LocalCli.exits(0, restore + nodes.directory(2) + " --node n2");
        // Another JVM has other hash codes, and must still produce the same shards.
        Nodes.cliInNewJvm(0, restore + nodes.directory(3) + " --node n3");
        var definition =
                People.SERVICE.withSettings(ShardSettings.ofShards(shards).withReplicationFactor(2));
        List<ShardedService> services = IntStream.rangeClosed(1, 3)
                .mapToObj(n -> Sharding.get(nodes.start(n, "disk", "-Dmurmuration.bootstrap-mode=never")
                                .system())
                        .start(definition))
                .toList();
        services.forEach(service -> join(service.ready()));
        return services.get(0);
    }

    private static String underLoad(ShardedService service, Callable<String> command) {
        FutureTask<String> task = new FutureTask<>(command);
        new Thread(task).start();
        Random random = new Random(1);
        while (!task.isDone()) {
            IntStream.range(0, 8)
                    .mapToObj(any -> service.ask(
                                    new People.Pay(
                                            "p" + random.nextInt(10, PEOPLE), "p" + random.nextInt(10, PEOPLE), 1),
                                    LONG)
                            .exceptionally(OwnDataIT::ifPaused))
                    .toList()
                    .forEach(Nodes::join);
        }
        return assertDoesNotThrow(() -> task.get());
    }

    /** The backlog may fill while an export pauses the deliveries. */
    private static Long ifPaused(Throwable failure) {
        assertThat(failure).isInstanceOf(NotAppliedException.Overloaded.class);
        return 0L;
    }

    private static long total(Path export) throws IOException {
        long cents = 0;
        for (String line : Files.readAllLines(export)) {
            cents += JSON.readTree(line).at("/value/cents").asLong();
        }
        return cents;
    }
}
