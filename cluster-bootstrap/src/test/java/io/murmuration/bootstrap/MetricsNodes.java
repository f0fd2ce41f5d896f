package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.apache.pekko.actor.typed.ActorSystem;
import org.awaitility.Awaitility;

/** Nodes n1 to n4 in the test's JVM, each with a management port. Every scrape checks that no counter has decreased. */
final class MetricsNodes implements AutoCloseable {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    sealed interface Change extends Command<Long> {}

    record Add(long amount) implements Change {}

    record Rejected(String padding) implements Change {}

    /** Its fold blocks until {@link #release}. */
    record Hang() implements Change {}

    /** Its fold throws. */
    record Crash() implements Change {}

    record Sum() implements Query<Long> {}

    private final Path folder;
    private final List<Integer> ports = FreePorts.take(8);
    private final Map<Integer, MurmurationNode> running = new TreeMap<>();
    private final Map<Integer, Scrape> previous = new HashMap<>();
    private HttpClient scraper = HTTP;
    private String scheme = "http";
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    MetricsNodes(Path folder) {
        this.folder = folder;
    }

    Murmuration start(int n, String members, String... options) {
        MurmurationNode node = new NodeOptions("n" + n, members, folder.resolve("n" + n))
                .addresses(ports.subList(0, 4))
                .with("-Dpekko.management.http.hostname=127.0.0.1", "-Dpekko.management.http.port=" + managementPort(n))
                .with(LocalNodes.QUICK)
                .with(options)
                .start();
        running.put(n, node);
        previous.remove(n);
        return Murmuration.get(system(n));
    }

    ActorSystem<?> system(int n) {
        return running.get(n).system();
    }

    void stop(int n) {
        running.remove(n).close();
    }

    int managementPort(int n) {
        return ports.get(3 + n);
    }

    Group<Long> group(String name) {
        return Group.of(
                name,
                StateMachine.startingFrom(0L)
                        .fold(Add.class, (sum, add) -> sum + add.amount())
                        .on(Rejected.class, (sum, command, meta) -> Applied.<Long, Long>rejected(sum, "always"))
                        .fold(
                                Hang.class,
                                (sum, hang) -> released.thenApply(done -> sum).join())
                        .fold(Crash.class, (sum, crash) -> {
                            throw new IllegalStateException("A bug in a fold.");
                        })
                        .answering(Sum.class, (sum, query) -> sum)
                        .covering(Change.class, Sum.class));
    }

    void release() {
        released.complete(null);
    }

    static long add(GroupClient group) {
        return LocalNodes.result(group.ask(new Add(1), LONG));
    }

    static HttpResponse<String> get(int port, String path) {
        return get(HTTP, "http://127.0.0.1:" + port + path);
    }

    private static HttpResponse<String> get(HttpClient client, String url) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(url)).timeout(LONG).build();
        return client.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    }

    /** Scrapes over HTTPS from now on. */
    void useTls(SSLContext context) {
        scraper = HttpClient.newBuilder().sslContext(context).build();
        scheme = "https";
    }

    Scrape scrape(int n) {
        HttpResponse<String> response = get(scraper, scheme + "://127.0.0.1:" + managementPort(n) + "/metrics");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        Scrape scrape = new Scrape(response.body());
        Scrape before = previous.put(n, scrape);
        for (Scrape.Sample old : before == null ? List.<Scrape.Sample>of() : before.samples()) {
            boolean counter = old.name().matches(".*_(total|count|sum)");
            if (counter
                    && scrape.select(old.name()).stream()
                            .noneMatch(now -> now.labels().equals(old.labels()) && now.value() >= old.value())) {
                // Not an AssertionError, which await would retry.
                throw new IllegalStateException(old + " has decreased or disappeared:\n" + scrape.text());
            }
        }
        return scrape;
    }

    /** Scrapes until the assertions hold, and returns that scrape. */
    Scrape await(int n, Consumer<Scrape> assertions) {
        Awaitility.await().pollInSameThread().atMost(LONG).untilAsserted(() -> assertions.accept(scrape(n)));
        return previous.get(n);
    }

    Scrape await(int n, String selector, long value) {
        return await(
                n, scrape -> assertThat(scrape.whole(selector)).as(selector).isEqualTo(value));
    }

    @Override
    public void close() {
        release();
        running.values().stream().map(MurmurationNode::stop).toList().forEach(LocalNodes::result);
    }
}
