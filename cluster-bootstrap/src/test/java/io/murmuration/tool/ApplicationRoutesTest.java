package io.murmuration.tool;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.management.javadsl.ManagementRouteProvider;
import org.apache.pekko.management.javadsl.ManagementRouteProviderSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ApplicationRoutesTest {
    /** Serves a path below the admin API's prefix. */
    public static final class Own implements ManagementRouteProvider {
        @Override
        public Route routes(ManagementRouteProviderSettings settings) {
            return Directives.path(PathMatchers.segment("murmuration").slash("own"), () -> Directives.complete("own"));
        }
    }

    @Test
    void theAdminApiDoesNotHideThem(@TempDir Path root) throws Exception {
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            nodes.start("n1", "-Dpekko.management.http.routes.own=" + Own.class.getName());

            assertThat(get(nodes.url("n1") + "/murmuration/own")).isEqualTo("own");
            assertThat(get(nodes.url("n1") + "/murmuration/explain/own")).contains("unknown_route");
        }
    }

    private static String get(String url) throws Exception {
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
