package io.murmuration.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.jspecify.annotations.Nullable;

/** Serves the OpenAPI document, and Swagger UI from its webjar. The page loads nothing from elsewhere. Thread-safe. */
final class DocsPage {
    static final String NAME = "docs";

    private static final int URLS_MAX = 16;
    private static final String DOCUMENT = "/openapi.json";
    private static final String FOLDER = "/" + NAME + "/";
    private static final String OWN = "murmuration/http/";
    private static final String WEBJAR = "META-INF/resources/webjars/swagger-ui/";
    private static final String WEBJAR_PROPERTIES = "META-INF/maven/org.webjars/swagger-ui/pom.properties";
    private static final String SCRIPT = "text/javascript; charset=utf-8";
    private static final String POLICY = "default-src 'self'; img-src 'self' data:; style-src 'self' 'unsafe-inline';"
            + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'; object-src 'none'";

    private record File(String name, String contentType, boolean inWebjar) {}

    private static final Map<String, File> FILES = Map.of(
            FOLDER,
            new File("index.html", "text/html; charset=utf-8", false),
            FOLDER + "start.js",
            new File("start.js", SCRIPT, false),
            FOLDER + "swagger-ui-bundle.js",
            new File("swagger-ui-bundle.js", SCRIPT, true),
            FOLDER + "swagger-ui.css",
            new File("swagger-ui.css", "text/css; charset=utf-8", true));

    private final Definition api;
    private final Executor blocking;

    private final Map<@Nullable String, HttpResponse> documents = new HashMap<>();

    /** At most the four files. */
    private final Map<String, CompletableFuture<HttpResponse>> responses = new ConcurrentHashMap<>();

    DocsPage(Definition api) {
        this.api = api;
        this.blocking = api.system().dispatchers().lookup("pekko.actor.default-blocking-io-dispatcher");
    }

    /** Holds also while the page is off, so that turning it on cannot stop a service from starting. */
    static boolean reserves(PathTemplate path) {
        return path.segments().get(1).equals(NAME)
                || path.matches(PathTemplate.split(DOCUMENT))
                || FILES.keySet().stream().map(PathTemplate::split).anyMatch(path::matches);
    }

    boolean serves(String path) {
        return api.settings().docs() && (path.equals(DOCUMENT) || path.equals("/" + NAME) || FILES.containsKey(path));
    }

    CompletionStage<HttpResponse> serve(HttpRequest request, String path) {
        if (path.equals(DOCUMENT)) {
            return CompletableFuture.supplyAsync(() -> document(BaseUrl.of(request, path)), blocking);
        }
        if (path.equals("/" + NAME)) {
            // The page's URLs need the slash. The location is relative, because the route may have a prefix.
            return CompletableFuture.completedFuture(HttpResponse.create()
                    .withStatus(StatusCodes.FOUND)
                    .addHeader(RawHeader.create("Location", NAME + "/")));
        }
        return responses.computeIfAbsent(path, absent -> CompletableFuture.supplyAsync(() -> load(path), blocking));
    }

    /** Callers need no token, so they share a few responses. Any further URL gets only the relative server. */
    private synchronized HttpResponse document(@Nullable String url) {
        return documents.computeIfAbsent(
                documents.size() < URLS_MAX || documents.containsKey(url) ? url : null,
                chosen -> Endpoint.UNCACHED.withEntity(
                        ContentTypes.APPLICATION_JSON, OpenApi.of(api, chosen).getBytes(StandardCharsets.UTF_8)));
    }

    private HttpResponse load(String path) {
        File file = Objects.requireNonNull(FILES.get(path));
        Optional<String> folder = file.inWebjar() ? webjarDirectory() : Optional.of(OWN);
        return folder.flatMap(found -> read(found + file.name()))
                .map(bytes -> Endpoint.UNCACHED
                        .addHeader(RawHeader.create("Content-Security-Policy", POLICY))
                        .withEntity(ContentTypes.parse(file.contentType()), bytes))
                .orElseGet(() -> Problem.of(
                                Problem.Code.NOT_FOUND,
                                "This page needs org.webjars:swagger-ui, which is not on the class path. Keep that"
                                        + " dependency, and in a shaded jar its files below META-INF.")
                        .toResponse());
    }

    private static Optional<String> webjarDirectory() {
        return read(WEBJAR_PROPERTIES)
                .flatMap(bytes -> new String(bytes, StandardCharsets.ISO_8859_1)
                        .lines()
                        .filter(line -> line.startsWith("version="))
                        .map(line -> WEBJAR + line.substring("version=".length()) + "/")
                        .findFirst());
    }

    private static Optional<byte[]> read(String resource) {
        try (InputStream in = DocsPage.class.getClassLoader().getResourceAsStream(resource)) {
            return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
