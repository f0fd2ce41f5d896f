package io.murmuration.bootstrap.admin;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Serves the console's page, scripts and styles from the class path. Thread-safe. */
final class ConsoleFiles {
    private static final String OWN = "murmuration/console/";
    private static final String UPLOT = "META-INF/resources/webjars/uplot/";
    private static final String UPLOT_PROPERTIES = "META-INF/maven/org.webjars.npm/uplot/pom.properties";
    private static final String POLICY =
            "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; object-src 'none'";

    /** Has no separator and no leading dot, so it cannot leave its folder. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");

    private static final Map<String, ContentType> TYPES = Map.of(
            "html", ContentTypes.TEXT_HTML_UTF8,
            "css", ContentTypes.parse("text/css; charset=utf-8"),
            "js", ContentTypes.parse("text/javascript; charset=utf-8"),
            "svg", ContentTypes.parse("image/svg+xml"),
            "png", ContentTypes.parse("image/png"));

    private final ClassLoader loader;
    private final Executor blocking;
    private final Optional<String> uplotVersion;

    ConsoleFiles(ClassLoader loader, Executor blocking) {
        this.loader = loader;
        this.blocking = blocking;
        this.uplotVersion = uplotVersion(loader);
    }

    static ConsoleFiles of(ActorSystem system) {
        return new ConsoleFiles(
                ConsoleFiles.class.getClassLoader(),
                system.dispatchers().lookup("pekko.actor.default-blocking-io-dispatcher"));
    }

    /** {@code path} has the decoded segments after {@code console}. */
    CompletionStage<HttpResponse> serve(HttpRequest request, List<String> path) {
        return Routing.only(HttpMethods.GET, request, () -> read(request, path));
    }

    private CompletionStage<HttpResponse> read(HttpRequest request, List<String> path) {
        if (path.isEmpty() && !request.getUri().getPathString().endsWith("/")) {
            // The page's URLs need the slash. The location is relative too, because a proxy may have added a prefix.
            String query =
                    request.getUri().rawQueryString().map(text -> "?" + text).orElse("");
            return CompletableFuture.completedStage(HttpResponse.create()
                    .withStatus(StatusCodes.FOUND)
                    .addHeader(RawHeader.create("Location", "console/" + query)));
        }
        return CompletableFuture.supplyAsync(() -> file(path.isEmpty() ? List.of("index.html") : path), blocking);
    }

    private HttpResponse file(List<String> path) {
        String name = path.get(path.size() - 1);
        ContentType type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
        boolean uplot = path.size() == 2 && path.get(0).equals("uplot");
        if (type == null || !NAME.matcher(name).matches() || (path.size() > 1 && !uplot)) {
            throw unknown(path);
        }
        String folder = uplot ? UPLOT + uplotVersion.orElseThrow(ConsoleFiles::noUplot) + "/dist/" : OWN;
        try (InputStream bytes = loader.getResourceAsStream(folder + name)) {
            if (bytes == null) {
                throw unknown(path);
            }
            return HttpResponse.create()
                    .addHeader(RawHeader.create("Cache-Control", "no-cache"))
                    .addHeader(RawHeader.create("Content-Security-Policy", POLICY))
                    .addHeader(RawHeader.create("X-Content-Type-Options", "nosniff"))
                    .withEntity(type, bytes.readAllBytes());
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static ApiException unknown(List<String> path) {
        return new ApiException(404, "unknown_route", "The console has no file " + String.join("/", path) + ".");
    }

    private static ApiException noUplot() {
        return new ApiException(
                404,
                "unknown_route",
                "The console's charts need org.webjars.npm:uplot, which is not on the class path. Keep that dependency,"
                        + " and in a shaded jar its files below META-INF.");
    }

    /** Reads the webjar's Maven metadata or, because shaded jars often drop that, the name of its folder. */
    private static Optional<String> uplotVersion(ClassLoader loader) {
        try (InputStream metadata = loader.getResourceAsStream(UPLOT_PROPERTIES)) {
            if (metadata != null) {
                Properties properties = new Properties();
                properties.load(metadata);
                return Optional.ofNullable(properties.getProperty("version"));
            }
            URL folder = loader.getResource(UPLOT);
            if (folder == null || !(folder.openConnection() instanceof JarURLConnection connection)) {
                return Optional.empty();
            }
            connection.setUseCaches(false);
            try (JarFile jar = connection.getJarFile()) {
                return jar.stream()
                        .map(JarEntry::getName)
                        .filter(name -> name.startsWith(UPLOT) && name.contains("/dist/"))
                        .map(name -> name.substring(UPLOT.length(), name.indexOf('/', UPLOT.length())))
                        .findFirst();
            }
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }
}
