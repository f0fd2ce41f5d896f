package io.murmuration.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Group;
import io.murmuration.Replica;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Seeded malformed requests never give a 5xx, and none that is refused reaches the state. */
final class MalformedRequestsTest {
    private static final String VALID = "{\"name\":\"a\",\"value\":" + Everything.JSON + "}";
    private static final List<String> SCALARS = List.of(
            "\"\"",
            "\"-0\"",
            "\"1e999\"",
            "\"\\u0000\"",
            "\"\\udc00\"",
            "\"+999999999-12-31\"",
            "\"java.lang.Thread\"",
            "\"PT9999999999999999999H\"",
            "\"+1000000000-12-31T23:59:59Z\"",
            "\"::\"",
            "1e999",
            "-0.0",
            "0",
            "99999999999999999999",
            "null",
            "true",
            "[]",
            "{}");
    private static final List<String> HEADERS = List.of(
            "Idempotency-Key: ",
            "Idempotency-Key: \u00ff",
            "Idempotency-Key: a\r\nidempotency-key: a",
            "Content-Type: application/x-www-form-urlencoded",
            "Content-Type: text/json",
            "Content-Type: ;;",
            "Content-Length: -1",
            "Content-Length: 3",
            "Transfer-Encoding: chunked",
            "Origin: ::",
            "Host: [",
            "X: " + "x".repeat(10_000));
    private static final List<String> PARAMETERS = List.of(
            "name=b",
            "=",
            "x",
            "numbers=",
            "numbers=1e30",
            "numbers=%5B1%5D",
            "flag=2",
            "point=%7B",
            "point=%5B%5D",
            "point=" + "%5B".repeat(100),
            "wait=-1",
            "wait=99999999999",
            "wait=",
            "%",
            "%ff=1",
            "%00",
            "\"");

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Request(String method, String path, byte[] body, List<String> headers, boolean mayBeValid) {}

    @Test
    void aShortRun() throws IOException {
        run("short", 250);
    }

    @Test
    @Tag("slow")
    void aLongRun() throws IOException {
        run("long", 10_000);
    }

    private static void run(String name, int count) throws IOException {
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println("seed=" + seed);
        Random random = new Random(seed);
        Replica<Counters> group = TestNode.NODE.start(Group.of("malformed-" + name, Counters.machine()));
        long accepted = 0;
        try (HttpServer server = TestNode.api(group, "").bind()) {
            for (int sent = 0; sent < count; sent++) {
                Request request = malformed(random);
                Wire.Reply reply;
                try (Wire wire = new Wire(server.port())) {
                    reply = wire.send(
                                    request.method(),
                                    request.path(),
                                    request.body(),
                                    request.headers().toArray(String[]::new))
                            .receive();
                }
                if (request.mayBeValid() && reply.status() == 200) {
                    accepted++;
                    continue;
                }
                assertThat(reply.status())
                        .as("seed %d: %s %s gave %s", seed, request, new String(request.body(), UTF_8), reply)
                        .isBetween(400, 499);
                assertThat(reply.body()).doesNotContain("io.murmuration", "com.fasterxml", "Exception");
            }
        }
        long applied = group.read(state -> state.values().values().stream()
                        .mapToLong(Long::longValue)
                        .sum())
                .toCompletableFuture()
                .join();
        assertThat(applied).as("seed %d", seed).isEqualTo(accepted);
        assertThat(accepted).isLessThan(count / 4);
    }

    private static Request malformed(Random random) throws IOException {
        byte[] valid = VALID.getBytes(UTF_8);
        return switch (random.nextInt(9)) {
            case 0 -> store(Arrays.copyOf(valid, random.nextInt(valid.length)), false);
            case 1 -> store((VALID + pick(random, SCALARS)).getBytes(UTF_8), false);
            case 2 -> {
                valid[random.nextInt(valid.length)] = (byte) random.nextInt(256);
                yield store(valid, true);
            }
            case 3 -> store(replacing(random, "[[{\"type\":\"java.lang.Thread\"}]]"), false);
            case 4, 5 -> store(replacing(random, pick(random, SCALARS)), true);
            case 6 -> new Request("POST", "/store", valid, List.of(pick(random, HEADERS)), false);
            case 7 -> {
                String path = pick(random, List.of("/echo", "/echo/events")) + "?name=a&" + pick(random, PARAMETERS);
                yield new Request("GET", path, new byte[0], List.of(), false);
            }
            default -> {
                String path = pick(
                        random, List.of("/store/", "//store", "/store?name=a", "/secret-reset", "/%", "/docs/%2e"));
                yield new Request(pick(random, List.of("POST", "PUT", "DELETE")), path, valid, List.of(), false);
            }
        };
    }

    private static Request store(byte[] body, boolean mayBeValid) {
        return new Request("POST", "/store", body, List.of(), mayBeValid);
    }

    /** The valid body, with a randomly chosen value replaced. */
    private static byte[] replacing(Random random, String json) throws IOException {
        JsonNode root = Wire.JSON.readTree(VALID);
        List<Runnable> edits = new ArrayList<>();
        collectEdits(root, edits);
        pick(random, edits).run();
        return root.toString().replace("\"HERE\"", json).getBytes(UTF_8);
    }

    private static void collectEdits(JsonNode node, List<Runnable> edits) {
        if (node instanceof ObjectNode object) {
            object.fieldNames().forEachRemaining(name -> edits.add(() -> object.put(name, "HERE")));
        } else if (node instanceof ArrayNode array && !array.isEmpty()) {
            edits.add(() -> array.set(0, "HERE"));
        }
        node.forEach(child -> collectEdits(child, edits));
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
