package io.murmuration.tool.client;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.AdminJson;
import io.murmuration.bootstrap.admin.json.NodeDocuments.ApiError;
import io.murmuration.bootstrap.admin.json.NodeDocuments.NodeName;
import io.murmuration.codec.ValueJson;
import io.murmuration.core.model.Blocks;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ExitCodes;
import io.murmuration.tool.cli.Output;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Makes requests to one node's admin API, and turns every failure into a {@link CommandException}. */
public final class NodeClient {
    private static final int RESPONSE_BYTES_MAX = 16 << 20;
    private static final Duration DOWNLOAD_STALL_TIMEOUT = Duration.ofSeconds(30);
    private static final ObjectMapper MAPPER = new ObjectMapper(ValueJson.FACTORY.copy())
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);

    private final HttpClient http;
    private final URI url;
    private final @Nullable String token;

    /** Why no request is sent, or null. */
    private final @Nullable String unusable;

    /** The node that must be found at the URL before credentials go there, or null. */
    private volatile @Nullable String expected;

    private volatile @Nullable String date;

    /** A node's response. {@code --json} prints the JSON, which also has the fields that this release does not know. */
    public record Response<T>(NodeClient node, ObjectNode json, T value) {}

    public NodeClient(HttpClient http, URI url, @Nullable String token) {
        this(http, url, token, null);
    }

    private NodeClient(HttpClient http, URI url, @Nullable String token, @Nullable String unusable) {
        this.unusable = unusable;
        this.http = http;
        this.url = url;
        this.token = token;
    }

    /**
     * A client with the same credentials, for a URL that a node has announced. Seen from here, another host may have
     * that address. TLS rules that out; without it, the host must first give the member's name, which needs no token.
     */
    NodeClient member(String name, URI announced) {
        NodeClient client = new NodeClient(http, announced, token);
        client.expected = announced.getScheme().equals("http") ? name : null;
        return client;
    }

    /** Stands for a member without a usable URL, so that commands report it as unreachable instead of omitting it. */
    NodeClient unreachableMember(String name, String why) {
        return new NodeClient(http, URI.create(URLEncoder.encode(name, StandardCharsets.UTF_8)), null, why);
    }

    public String url() {
        return url.toString();
    }

    /** What the node's clock showed in its latest JSON response, in whole seconds. */
    public Optional<Instant> clock() {
        try {
            return Optional.ofNullable(date)
                    .map(text -> DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from));
        } catch (DateTimeParseException malformed) {
            return Optional.empty();
        }
    }

    /** The path is relative to {@code /murmuration/}. */
    public ObjectNode get(String path, Duration timeout) {
        return exchange(request(path).build(), timeout);
    }

    public <T> T get(String path, Class<T> type, Duration timeout) {
        return read(get(path, timeout), type).value();
    }

    /** Reads a response of this node as a record with these type arguments. */
    public <T> Response<T> read(ObjectNode json, Class<? super T> type, Class<?>... arguments) {
        try {
            return new Response<>(this, json, AdminJson.read(json, type, arguments));
        } catch (IOException unexpected) {
            throw notAdminApi("unexpected JSON: " + unexpected.getMessage());
        }
    }

    /** Checks a name from a response, because it becomes part of a URL. */
    public void requireName(String name) {
        if (!RemoteCommand.isGroupName(name)) {
            throw notAdminApi("unexpected JSON");
        }
    }

    public ObjectNode post(String path, ObjectNode body, Duration timeout) {
        return exchange(postRequest(path, body), timeout);
    }

    /** Returns a binary response, without ever holding it twice. */
    public Blocks postForBytes(String path, ObjectNode body, long bytesMax, Duration timeout) {
        Blocks.Builder bytes = new Blocks.Builder(bytesMax);
        // A longer response is cut off, which its reader notices.
        BodyHandler<byte[]> handler = head -> head.statusCode() == 200
                ? BodySubscribers.mapping(
                        BodySubscribers.ofByteArrayConsumer(chunk -> chunk.ifPresent(part ->
                                bytes.add(part, 0, (int) Math.min(part.length, bytesMax - bytes.size())))),
                        done -> new byte[0])
                : bounded();
        Future<HttpResponse<byte[]>> pending = send(postRequest(path, body), handler);
        HttpResponse<byte[]> response = await(pending, timeout).orElseThrow(() -> {
            pending.cancel(true);
            return unreachable("no response within " + timeout.toMillis() + " ms");
        });
        if (response.statusCode() != 200) {
            throw error(response.statusCode(), parse(response.body()));
        }
        return bytes.build();
    }

    /** Streams the response into an existing file, and reports the size of that file every second. */
    public void download(String path, Path file, Duration timeout, LongConsumer progress) {
        BodyHandler<byte[]> handler = head -> head.statusCode() == 200
                ? BodySubscribers.mapping(BodySubscribers.ofFile(file, StandardOpenOption.WRITE), done -> new byte[0])
                : bounded();
        Future<HttpResponse<byte[]>> pending = send(postRequest(path, Output.object()), handler);
        long began = System.nanoTime();
        long grewAt = began;
        long size = 0;
        Optional<HttpResponse<byte[]>> response = await(pending, Duration.ofSeconds(1));
        while (response.isEmpty()) {
            long now = System.nanoTime();
            long before = size;
            size = file.toFile().length();
            grewAt = size > before ? now : grewAt;
            if (now - grewAt > DOWNLOAD_STALL_TIMEOUT.toNanos() || now - began > timeout.toNanos()) {
                pending.cancel(true);
                throw unreachable("the download stalled or exceeded --timeout, after " + size + " bytes");
            }
            progress.accept(size);
            response = await(pending, Duration.ofSeconds(1));
        }
        if (response.get().statusCode() != 200) {
            throw error(response.get().statusCode(), parse(response.get().body()));
        }
    }

    private HttpRequest.Builder request(String path) {
        if (unusable != null) {
            throw unreachable(unusable);
        }
        requireExpectedNode();
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + "/murmuration/" + path));
        return token == null ? request : request.header("Authorization", "Bearer " + token);
    }

    private void requireExpectedNode() {
        String name = expected;
        if (name != null) {
            NodeName found =
                    new NodeClient(http, url, null).get("services", NodeName.class, RemoteCommand.STATUS_TIMEOUT);
            if (!found.node().equals(name)) {
                throw unreachable(
                        name + " announces this URL, but another node answers there; list the nodes in --url");
            }
            expected = null;
        }
    }

    private HttpRequest postRequest(String path, ObjectNode body) {
        return request(path)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body.toString()))
                .build();
    }

    private ObjectNode exchange(HttpRequest request, Duration timeout) {
        Future<HttpResponse<byte[]>> pending = send(request, head -> bounded());
        HttpResponse<byte[]> response = await(pending, timeout).orElseThrow(() -> {
            pending.cancel(true);
            return unreachable("no response within " + timeout.toMillis() + " ms");
        });
        date = response.headers().firstValue("Date").orElse(null);
        JsonNode body = parse(response.body());
        if ((response.statusCode() == 200 || response.statusCode() == 202) && body instanceof ObjectNode result) {
            return result;
        }
        throw error(response.statusCode(), body);
    }

    /** Cuts a longer body off, which leaves it unparsable. */
    private static BodySubscriber<byte[]> bounded() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        return BodySubscribers.mapping(
                BodySubscribers.ofByteArrayConsumer(chunk -> chunk.ifPresent(
                        part -> bytes.write(part, 0, Math.min(part.length, RESPONSE_BYTES_MAX - bytes.size())))),
                done -> bytes.toByteArray());
    }

    private static JsonNode parse(byte[] body) {
        try {
            return MAPPER.readTree(new String(body, StandardCharsets.UTF_8));
        } catch (IOException notJson) {
            return MAPPER.missingNode();
        }
    }

    /** Not {@code sendAsync}, whose result needs a free thread of the common pool. An interrupt cancels the request. */
    private Future<HttpResponse<byte[]>> send(HttpRequest request, BodyHandler<byte[]> handler) {
        FutureTask<HttpResponse<byte[]>> response = new FutureTask<>(() -> {
            try {
                return http.send(request, handler);
            } catch (IOException copy) {
                throw copy.getCause() instanceof Exception original ? original : copy;
            }
        });
        Thread.startVirtualThread(response);
        return response;
    }

    private <T> Optional<T> await(Future<T> pending, Duration timeout) {
        try {
            return Optional.of(pending.get(timeout.toMillis(), TimeUnit.MILLISECONDS));
        } catch (TimeoutException late) {
            return Optional.empty();
        } catch (ExecutionException failed) {
            CommandException failure = unreachable(describe(failed));
            failure.initCause(failed.getCause());
            throw failure;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unreachable("interrupted");
        }
    }

    /** Whether the connection was refused or the host is unknown. After any other failure, a node may be running. */
    public static boolean couldNotConnect(CommandException failure) {
        return failure.getCause() instanceof ConnectException;
    }

    /** The JDK's client wraps its failures several times, and many have no message. */
    private String describe(Throwable failure) {
        String what = String.valueOf(failure.getCause());
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof SSLException) {
                return "TLS failed: " + cause.getMessage() + "; check that the node uses TLS, that --tls-ca names its"
                        + " CA, and that its certificate lists " + url.getHost();
            } else if (cause instanceof UnresolvedAddressException) {
                return "the host name does not resolve";
            } else if (cause instanceof HttpConnectTimeoutException) {
                return "the connection timed out";
            } else if (cause instanceof ConnectException) {
                what = "cannot connect; check that the node is running, and that this is its management port";
            } else if (String.valueOf(cause.getMessage()).contains("header parser received no bytes")) {
                return "the connection was closed without a response"
                        + (url.getScheme().equals("http") ? "; if the node uses TLS, write https://" : "");
            }
        }
        return what;
    }

    private CommandException unreachable(String why) {
        return new CommandException(ExitCodes.UNREACHABLE, "unreachable", url + ": " + why + ".");
    }

    /** The URL answers, but not as a node does. */
    public CommandException notAdminApi(String evidence) {
        return unreachable("this is not Murmuration's admin API (" + evidence + "); use the management port, by default"
                + " 7626, of a node whose build has that API");
    }

    private CommandException error(int status, JsonNode body) {
        ApiError error;
        try {
            error = AdminJson.read(body instanceof ObjectNode json ? json : Output.object(), ApiError.class);
        } catch (IOException foreign) {
            error = new ApiError("HTTP " + status + ".", null);
        }
        String code = error.code();
        if (status == 401 || status == 403) {
            String remedy = error.error().contains("Bearer") ? " Pass it with --token-file." : "";
            return new CommandException(ExitCodes.UNAUTHORIZED, "unauthorized", url + ": " + error.error() + remedy);
        } else if (code == null || status < 400) {
            return notAdminApi("HTTP " + status);
        }
        int exitCode = switch (code) {
            case "bad_request", "unknown_group", "unknown_service", "unknown_route" -> ExitCodes.UNUSABLE;
            case "outcome_unknown", "unknown_operation" -> ExitCodes.UNKNOWN_OUTCOME;
            default -> ExitCodes.PROBLEM;
        };
        return new CommandException(exitCode, code, error.error());
    }
}
