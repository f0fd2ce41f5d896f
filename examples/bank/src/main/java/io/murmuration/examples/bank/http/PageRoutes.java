package io.murmuration.examples.bank.http;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.Location;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;
import org.jspecify.annotations.Nullable;

/** Serves the page on a node. Under {@code bank up}, a local browser is sent to the launcher, which outlives faults. */
public final class PageRoutes {
    private static final String WELCOME = "This is a node of a replicated bank. Its API is described at /openapi.yaml."
            + " Open this address in a browser for its page.\n";
    private static final String LOOPBACK = "(localhost|127(\\.[0-9]{1,3}){3}|\\[::1])";

    private final Route console;
    private final @Nullable URI launcher;
    private final Pattern direct;

    /**
     * Creates the routes.
     *
     * @param console the console's files and its views of the group
     * @param launcher the page of the {@code bank up} that started this node, or null
     * @param port the node's HTTP port
     */
    public PageRoutes(Route console, @Nullable URI launcher, int port) {
        this.console = console;
        this.launcher = launcher;
        this.direct = Pattern.compile(LOOPBACK + (port == 80 ? "(:80)?" : ":" + port), Pattern.CASE_INSENSITIVE);
    }

    /** The page without the group view, for a replica that has no node around it. */
    static PageRoutes withoutConsole() {
        return new PageRoutes(Directives.reject(), null, 0);
    }

    Route route() {
        return Directives.concat(
                Directives.pathSingleSlash(() -> Directives.get(() -> Directives.extractRequest(
                        request -> Directives.complete(root(request).addHeader(RawHeader.create("Vary", "Accept")))))),
                Directives.path(
                        PathMatchers.segment("page").slash(PathMatchers.segment()),
                        name -> Directives.get(() -> Directives.complete(file("/page/" + name)))),
                console);
    }

    private HttpResponse root(HttpRequest request) {
        if (BankRoutes.headers(request, "accept").stream().noneMatch(types -> types.contains("text/html"))) {
            return HttpResponse.create().withEntity(ContentTypes.TEXT_PLAIN_UTF8, WELCOME);
        }
        if (launcher != null && isLocal(request)) {
            return HttpResponse.create()
                    .withStatus(StatusCodes.TEMPORARY_REDIRECT)
                    .addHeader(Location.create(launcher.toString()));
        }
        return file("/");
    }

    /** A browser on another machine, or behind a proxy or a forwarded port, cannot reach the launcher's port. */
    private boolean isLocal(HttpRequest request) {
        return BankRoutes.headers(request, "host").stream().anyMatch(direct.asMatchPredicate())
                && List.of("forwarded", "x-forwarded-for", "x-forwarded-host").stream()
                        .allMatch(name -> BankRoutes.headers(request, name).isEmpty());
    }

    private static HttpResponse file(String path) {
        return PageFiles.find(path)
                .map(PageRoutes::response)
                .orElseGet(() -> Problem.notFound(path).response());
    }

    private static HttpResponse response(PageFiles.File file) {
        return HttpResponse.create()
                .withEntity(ContentTypes.parse(file.contentType()), file.text().getBytes(StandardCharsets.UTF_8))
                .addHeaders(PageFiles.HEADERS.entrySet().stream()
                        .<HttpHeader>map(header -> RawHeader.create(header.getKey(), header.getValue()))
                        .toList());
    }
}
