package caller;

import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.CommandsApi;
import org.openapitools.client.api.QueriesApi;
import org.openapitools.client.model.Draw;
import org.openapitools.client.model.Everything;
import org.openapitools.client.model.Figure;
import org.openapitools.client.model.FigureBlank;
import org.openapitools.client.model.Order;
import org.openapitools.client.model.Pay;
import org.openapitools.client.model.Pay409Response;
import org.openapitools.client.model.Point;
import org.openapitools.client.model.Problem;
import org.openapitools.client.model.Store;

/** Uses every operation of Payments.java through a generated client, with its default timeouts. */
public final class Caller {
    public static void main(String[] arguments) throws Exception {
        ApiClient client = new ApiClient();
        client.setBearerToken("billing");
        CommandsApi commands = new CommandsApi(client);
        QueriesApi queries = new QueriesApi(client);

        commands.reset(Map.of(), null);
        equal(queries.stored(null, null), null);
        Everything stored = commands.store(Store.fromJson(Files.readString(Path.of("everything.json"))), null);
        equal(queries.storedByPost(Map.of(), null, null), stored);
        equal(stored.getNumbers().getWide(), "9007199254740993");
        equal(stored.getTimes().getInstant().getNano(), 1000);
        equal(
                stored.getFigure()
                        .getFigureDrawing()
                        .getParts()
                        .get(1)
                        .getFigurePixel()
                        .getSize(),
                "1.5");

        Point point = new Point().x(1).y(2);
        equal(queries.draw(point.toJson(), null, null, null).getFigurePoint().getY(), 2);
        Figure blank = new Figure(new FigureBlank().type(FigureBlank.TypeEnum.BLANK));
        equal(queries.drawByPost(new Draw().origin(point).figure(blank), null, null), blank);

        String rejected = failure(() -> commands.pay(new Pay().payer("a").amount(1L << 61), null))
                .getResponseBody();
        equal(
                Pay409Response.fromJson(rejected)
                        .getRejection()
                        .getRefusalOverLimit()
                        .getLimit(),
                "" + (1L << 60));
        String invalid = failure(() -> commands.pay(new Pay().payer("a").amount(-500L), null))
                .getResponseBody();
        equal(Problem.fromJson(invalid).getField(), "/amount");

        String tag = queries.totalWithHttpInfo(0, null).getHeaders().get("ETag").get(0);
        equal(failure(() -> queries.total(1, tag)).getCode(), 304);
        equal(commands.ship(1, Map.of(), null), null);
        Order order = new Order().payer("ABC").amounts(Map.of("1", 5L));
        try (var events = new BufferedReader(
                queries.totalEventsCall(null, null).execute().body().charStream())) {
            equal(events.lines().anyMatch(":"::equals), true); // A keep-alive comes before the client's timeout.
            equal(failure(() -> commands.order("order", 0, order)).getCode(), 504);
            equal(events.lines().anyMatch("data: \"5\""::equals), true);
        }
        equal(queries.total(4, tag), "5");
        equal(commands.ship(4, Map.of(), null).getPayer(), "ABC");
        equal(commands.order("order", 4, order), true);
        equal(queries.shipped(1, 4), true);
        equal(
                queries.receipts("ABC", 5L, OffsetDateTime.now(), List.of(1L, 2L), null, null)
                        .get(0)
                        .getAmount(),
                "5");

        // The test kills the leader, and creates the file when later payments have arrived. Then each is sent again.
        long count = 0;
        while (!Files.exists(Path.of("stop"))) {
            pay(commands, ++count);
        }
        for (long number = 1; number <= count; number++) {
            pay(commands, number);
        }
        System.out.println("paid " + count);
    }

    private static void pay(CommandsApi commands, long number) throws Exception {
        while (true) {
            try {
                equal(
                        commands.pay(new Pay().payer("load").amount(number), "pay-" + number)
                                .getAmount(),
                        "" + number);
                return;
            } catch (ApiException failed) {
                if (!List.of(0, 502, 503, 504).contains(failed.getCode())) {
                    throw failed;
                }
                Thread.sleep(1000);
            }
        }
    }

    private static ApiException failure(Callable<?> call) throws Exception {
        try {
            throw new AssertionError("The call has returned " + call.call());
        } catch (ApiException expected) {
            return expected;
        }
    }

    private static void equal(Object actual, Object expected) {
        if (!Objects.equals(actual, expected)) {
            throw new AssertionError("Got " + actual + " instead of " + expected);
        }
    }
}
