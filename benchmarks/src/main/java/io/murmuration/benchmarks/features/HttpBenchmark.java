package io.murmuration.benchmarks.features;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.entity;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;
import static org.apache.pekko.http.javadsl.server.Directives.optionalHeaderValueByName;
import static org.apache.pekko.http.javadsl.server.Directives.parameter;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.post;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.benchmarks.measure.CpuTimes;
import io.murmuration.benchmarks.measure.HttpLoad;
import io.murmuration.benchmarks.measure.Pairs;
import io.murmuration.benchmarks.measure.Pairs.Sample;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.http.HttpApi;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.testkit.jvm.JvmCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.unmarshalling.Unmarshaller;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Compares the generated HTTP API with a hand-written route that checks nothing. The group has one member, so that
 * replication does not hide the cost of HTTP.
 */
@CommandLine.Command(
        name = "run http",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = "Compares the generated HTTP API with a hand-written Pekko HTTP route, in alternating windows.")
final class HttpBenchmark implements Callable<Integer> {
    private static final Duration WINDOW = Duration.ofMillis(250);
    private static final int CONNECTIONS = 64;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String HEAD = " HTTP/1.1\r\nHost: 127.0.0.1\r\n";
    private static final String BODY = "{\"item\":\"bolt\",\"quantity\":1}";

    record Stock(String item, int units) {}

    record Restock(String item, int quantity) implements Command<Stock> {}

    record StockOf(String item) implements Query<Stock> {}

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--warm-up", description = "Seconds of load before the first window.")
    private int warmUp = 60;

    @Option(names = "--repeat", description = "Rounds of each comparison.")
    private int repeat = 20;

    private long keys;

    private HttpBenchmark() {}

    public static void main(String[] arguments) {
        System.exit(run(new PrintWriter(System.out, true, StandardCharsets.UTF_8), arguments));
    }

    static int run(PrintWriter out, String... arguments) {
        return new CommandLine(new HttpBenchmark()).setOut(out).execute(arguments);
    }

    @Override
    public Integer call() throws Exception {
        if (repeat < 1) {
            throw new ParameterException(spec.commandLine(), "--repeat must be positive.");
        }
        try (JvmCluster folders = JvmCluster.create();
                MurmurationNode node = MurmurationNode.start(NodeConfig.load(
                        "-Dmurmuration.node=n1",
                        "-Dmurmuration.members.0=n1",
                        "-Dmurmuration.addresses.n1=127.0.0.1:"
                                + FreePorts.take(1).get(0),
                        "-Dmurmuration.data-dir=" + folders.folder("n1"),
                        "-Dmurmuration.bootstrap.management=off",
                        "-Dmurmuration.http.port=0"))) {
            GroupClient stock = node.start(Group.of("stock", machine()));
            HttpApi api =
                    HttpApi.of(node.system(), stock).command(Restock.class).query(StockOf.class);
            try (HttpLoad own = new HttpLoad(api.bind().port(), CONNECTIONS);
                    HttpLoad route = new HttpLoad(bind(node, api.route()), CONNECTIONS);
                    HttpLoad written = new HttpLoad(bind(node, handWritten(stock)), CONNECTIONS)) {
                compare(own, route, written);
            }
        }
        return 0;
    }

    private void compare(HttpLoad own, HttpLoad route, HttpLoad written) throws Exception {
        Map<String, Supplier<String>> workloads = new LinkedHashMap<>();
        workloads.put("Commands", () -> restock(""));
        workloads.put("Commands with keys", () -> restock("Idempotency-Key: " + "k".repeat(28) + keys++ + "\r\n"));
        workloads.put("Queries", () -> "GET /stock-of?item=bolt" + HEAD + "\r\n");
        long end = System.nanoTime() + Duration.ofSeconds(warmUp).toNanos();
        do {
            for (Supplier<String> requests : workloads.values()) {
                for (HttpLoad load : new HttpLoad[] {own, route, written}) {
                    window(load, requests);
                }
            }
        } while (System.nanoTime() - end < 0);
        PrintWriter out = spec.commandLine().getOut();
        for (Map.Entry<String, Supplier<String>> workload : workloads.entrySet()) {
            Supplier<String> requests = workload.getValue();
            Callable<Sample> base = () -> window(written, requests);
            Pairs.compare(out, workload.getKey() + ", on its own port", repeat, () -> window(own, requests), base);
            Pairs.compare(out, workload.getKey() + ", as a route", repeat, () -> window(route, requests), base);
        }
    }

    private static String restock(String headers) {
        return HttpLoad.post("/restock", headers, BODY);
    }

    private static Sample window(HttpLoad load, Supplier<String> requests) throws IOException {
        CpuTimes before = CpuTimes.now(Stream.of(ProcessHandle.current()));
        long responses = load.run(requests, WINDOW);
        return Sample.of(responses, before, CpuTimes.now(Stream.of(ProcessHandle.current())));
    }

    private static StateMachine<Integer> machine() {
        return StateMachine.startingFrom(0)
                .on(Restock.class, (units, restock, meta) -> {
                    int sum = units + restock.quantity();
                    return Applied.of(sum, new Stock(restock.item(), sum));
                })
                .answering(StockOf.class, (units, asked) -> new Stock(asked.item(), units))
                .covering(Restock.class, StockOf.class);
    }

    private static int bind(MurmurationNode node, Route route) {
        return Http.get(node.system())
                .newServerAt("127.0.0.1", 0)
                .bind(route)
                .toCompletableFuture()
                .join()
                .localAddress()
                .getPort();
    }

    private static Route handWritten(GroupClient stock) {
        Unmarshaller<HttpEntity, Restock> body = Unmarshaller.entityToByteArray()
                .thenApply(bytes -> unchecked(() -> JSON.readValue(bytes, Restock.class)));
        Route restock = post(() -> optionalHeaderValueByName(
                "Idempotency-Key",
                key -> entity(
                        body, command -> json(key.isEmpty() ? stock.ask(command) : stock.ask(key.get(), command)))));
        Route stockOf = get(() -> parameter("item", item -> json(stock.query(new StockOf(item)))));
        return concat(path("restock", () -> restock), path("stock-of", () -> stockOf));
    }

    private static Route json(CompletionStage<Stock> reply) {
        return onSuccess(
                reply,
                value -> complete(HttpResponse.create()
                        .withEntity(ContentTypes.APPLICATION_JSON, unchecked(() -> JSON.writeValueAsBytes(value)))));
    }

    private static <T> T unchecked(Callable<T> json) {
        try {
            return json.call();
        } catch (Exception failure) {
            throw new IllegalStateException(failure);
        }
    }
}
