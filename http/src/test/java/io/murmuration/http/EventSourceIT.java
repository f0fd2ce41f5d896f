package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.testkit.jvm.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.server.Directives;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A page of another origin follows a feed and a query in Chromium, with no code of its own for reconnecting. */
@Tag("slow")
final class EventSourceIT {
    private static final String PAGE = """
            <script>
            let said = Promise.resolve();
            const say = text => said = said.then(() => fetch('/?said=' + encodeURIComponent(text), {method: 'POST'}));
            function follow(name, url, describe) {
              const source = new EventSource(url);
              source.onmessage = event => say(describe(JSON.parse(event.data)));
              source.addEventListener('start', () => say(name + ' start'));
              source.addEventListener('problem', event => say(name + ' ' + JSON.parse(event.data).detail));
              source.onerror = () => say(name + (source.readyState === EventSource.CLOSED ? ' closed' : ' retries'));
            }
            follow('feed', 'API/notes?after=newest', event => event.key + ' ' + event.value.number);
            follow('query', 'API/value-of/events?name=browser', value => 'value ' + value);
            </script>""";

    private final int port = FreePorts.take(1).get(0);
    private final List<String> said = new CopyOnWriteArrayList<>();
    private final List<String> notes = new CopyOnWriteArrayList<>();
    private final List<String> written = new ArrayList<>();
    private volatile boolean queriesFail;
    private HttpServer pages;
    private HttpServer server;
    private Process browser;

    @AfterEach
    void stop() {
        if (browser != null) {
            List<ProcessHandle> children = browser.descendants().toList();
            browser.destroyForcibly().onExit().join();
            children.forEach(ProcessHandle::destroyForcibly);
        }
        Stream.of(server, pages).filter(each -> each != null).forEach(HttpServer::close);
    }

    @Test
    void aPageGetsEachEventOnceThroughAllPassingFaultsAndStopsAtAResharding() throws IOException {
        openPage();
        Diaries diaries = new Diaries("browsed", 8);
        awaitSaid("feed retries", "query retries");
        serve(diaries, "");
        awaitSaid("feed start", "value 0");

        // No event has arrived yet, so only the first id keeps the place.
        server.close();
        awaitSaid("feed This node is stopping", "query This node is stopping");
        write(diaries);
        diaries.faults.put(5, Diaries.noLeader());
        queriesFail = true;
        serve(diaries, "");
        awaitSaid("feed The feed cannot be read now", "query No leader");
        diaries.faults.clear();
        queriesFail = false;
        awaitAllWritten();

        try (Wire only = occupyTheOnlyPlace(diaries)) {
            assertThat(only.event()).startsWith("event: start");
            write(diaries);
            awaitSaid("feed This node already has 1");
        }
        awaitAllWritten();
        write(diaries);
        awaitAllWritten();
        assertThat(said).doesNotContain("feed closed", "query closed");

        server.close();
        serve(new Diaries("resharded", 2), "");
        awaitSaid("feed closed");
        assertThat(notes).hasSameSizeAs(written);
    }

    /** Starts again if the browser was faster. */
    private Wire occupyTheOnlyPlace(Diaries diaries) throws IOException {
        server.close();
        serve(diaries, "waiters-max = 1");
        Wire wire = new Wire(port);
        if (wire.send("GET", "/notes?after=newest&shard=0", "").receive().status() == 200) {
            return wire;
        }
        wire.close();
        return occupyTheOnlyPlace(diaries);
    }

    private void serve(Diaries diaries, String more) {
        String settings = "port = " + port + "\norigins = [\"" + pages.uri() + "\"]\n";
        Spy counters = new Spy(
                TestNode.COUNTERS,
                (method, result) -> queriesFail ? CompletableFuture.failedFuture(Diaries.noLeader()) : result);
        server = diaries.api(settings + more)
                .bind(TestNode.api(counters.client(), settings).route());
    }

    private void write(Diaries diaries) {
        written.addAll(diaries.writeToEach(2, 10));
        written.addAll(diaries.write(3, 1, 20_000));
        TestNode.add("browser", 1);
    }

    private void awaitAllWritten() {
        awaitSaid("value " + TestNode.valueOf("browser"));
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(Diaries.byKey(notes)).isEqualTo(Diaries.byKey(written)));
    }

    private void awaitSaid(String... beginnings) {
        for (String beginning : beginnings) {
            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(said).anyMatch(text -> text.startsWith(beginning)));
        }
    }

    /** Skips the test if Chromium is not installed, except in CI. The browser can reach only this machine. */
    private void openPage() throws IOException {
        Optional<File> chromium = Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .flatMap(directory ->
                        Stream.of(new File(directory, "chromium"), new File(directory, "chromium-browser")))
                .filter(File::canExecute)
                .findFirst();
        assumeTrue(chromium.isPresent() || "true".equals(System.getenv("CI")), "chromium is not installed");
        pages = TestNode.api("docs = off").bind(Directives.parameterOptional("said", text -> {
            text.ifPresent(each -> (each.startsWith("k") ? notes : said).add(each));
            return Directives.complete(HttpEntities.create(
                    ContentTypes.TEXT_HTML_UTF8,
                    text.isPresent() ? "" : PAGE.replace("API", "http://127.0.0.1:" + port)));
        }));
        Path profile = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "chromium");
        List<String> command =
                new ArrayList<>(List.of(chromium.orElseThrow().getPath(), "--headless", "--disable-gpu"));
        command.addAll(List.of("--disable-background-networking", "--disable-component-update", "--no-proxy-server"));
        command.addAll(List.of("--disable-dev-shm-usage", "--remote-debugging-port=0", "--user-data-dir=" + profile));
        command.addAll(List.of("--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", pages.uri() + "/page"));
        if ("root".equals(System.getProperty("user.name"))) {
            command.add("--no-sandbox");
        }
        browser = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(profile.resolve("output").toFile())
                .start();
    }
}
