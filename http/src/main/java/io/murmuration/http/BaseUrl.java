package io.murmuration.http;

import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpProtocols;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.jspecify.annotations.Nullable;

/** The absolute URL of an API, which a generated client has as its default. */
final class BaseUrl {
    private static final Pattern VALID =
            Pattern.compile("https?://([\\w.-]+|\\[[\\p{XDigit}:.]+])(:[0-9]{1,5})?(/[\\w.~%/-]*)?");

    private BaseUrl() {}

    static String of(HttpSettings settings) {
        String host = Set.of("0.0.0.0", "::").contains(settings.host()) ? "localhost" : settings.host();
        return (settings.tls().isPresent() ? "https://" : "http://")
                + (host.matches("[^\\[]*:.*") ? "[" + host + "]" : host)
                + (settings.port() == 0 ? "" : ":" + settings.port());
    }

    /** As the caller of a path of the API sees it, or null. Its headers affect only its own, uncached response. */
    static @Nullable String of(HttpRequest request, String path) {
        Optional<String> host = forwarded(request, "Host");
        // A proxy may have replaced the host, as nginx does, which is known by its HTTP/1.0. The parser of
        // openapi-generator needs no guess, because it resolves a relative URL.
        if ((host.isEmpty() && request.protocol().equals(HttpProtocols.HTTP_1_0))
                || first(request, "User-Agent").orElse("").endsWith("/Swagger")) {
            return null;
        }
        String whole = request.getUri().getPathString();
        String url = forwarded(request, "Proto").orElse(request.getUri().getScheme()) + "://"
                + host.or(() -> first(request, "Host")).orElse("")
                + forwarded(request, "Prefix").orElse("").replaceFirst("/$", "")
                + (whole.endsWith(path) ? whole.substring(0, whole.length() - path.length()) : "");
        return VALID.matcher(url).matches() ? url : null;
    }

    /** A parameter of Forwarded (RFC 7239), or the older header for it. */
    private static Optional<String> forwarded(HttpRequest request, String name) {
        return first(request, "Forwarded")
                .map(Pattern.compile("(?i)(?:^|;) *" + name + "=\"?([^;\"]*)")::matcher)
                .filter(Matcher::find)
                .map(found -> found.group(1))
                .or(() -> first(request, "X-Forwarded-" + name));
    }

    private static Optional<String> first(HttpRequest request, String header) {
        return request.getHeader(header)
                .map(found -> found.value().split(",", 2)[0].strip());
    }
}
