package io.murmuration.http;

import io.murmuration.http.json.InvalidInput;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.Host;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Refuses writes that a web page of another origin makes a browser send. Browsers identify such requests with
 * {@code Origin} and {@code Sec-Fetch-Site}, which a page cannot change. Other clients send neither, and are accepted.
 *
 * <p>An {@code Origin} that equals {@code Host} is not enough, because the owner of any DNS name can point it at this
 * server (DNS rebinding). It must also be an IP address, {@code localhost} or a configured name, or use HTTPS, where
 * the browser has checked the name. Such a page can also read, and sends no {@code Origin} then. A server on loopback
 * therefore checks the {@code Host} of every request. Elsewhere it cannot know the names by which clients reach it.
 */
final class OriginGuard {
    private static final Pattern ORIGIN =
            Pattern.compile("(https?)://([a-z0-9._-]+|\\[[0-9a-f:.]+])(?::([0-9]{1,5}))?/?");
    private static final String REMEDY = " If that address is the service's own, add it to murmuration.http.origins.";

    private final Set<String> origins;
    private final Set<String> names = new HashSet<>(Set.of("localhost"));
    private final boolean loopback;

    OriginGuard(HttpSettings settings) {
        origins = Set.copyOf(settings.origins());
        names.add(settings.host().toLowerCase(Locale.ROOT));
        origins.forEach(origin -> names.add(origin.replaceAll("^https?://|:[0-9]+$", "")));
        loopback = isLoopback(settings.host());
    }

    static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException unknown) {
            throw new IllegalArgumentException(
                    "murmuration.http.host is \"" + host
                            + "\", which is not a known host. Use an address of this machine.",
                    unknown);
        }
    }

    /** Returns an origin as a browser sends it. */
    static String normalize(String text) {
        Matcher origin = ORIGIN.matcher(text.toLowerCase(Locale.ROOT));
        if (!origin.matches()) {
            throw new IllegalArgumentException("\"" + text + "\" in murmuration.http.origins is not an origin. Write it"
                    + " like https://shop.example.com or http://shop.internal:8080, without a path.");
        }
        return origin(
                origin.group(1), origin.group(2), origin.group(3) == null ? 0 : Integer.parseInt(origin.group(3)));
    }

    private static String origin(String scheme, String host, int port) {
        boolean standard = port <= 0 || port == (scheme.equals("https") ? 443 : 80);
        return scheme + "://" + host + (standard ? "" : ":" + port);
    }

    /** Throws a {@link Refusal} if this server is on loopback, and the request is for a foreign name. */
    void checkHost(HttpRequest request) {
        Host host = request.getUri().getHost();
        if (loopback && !isOwn(host)) {
            throw new Refusal(
                    Problem.Code.CROSS_ORIGIN,
                    "This service listens on loopback, and does not answer to the name "
                            + InvalidInput.shorten(host.address()) + "." + REMEDY);
        }
    }

    /** Throws a {@link Refusal} if a page of another origin has sent the request. */
    void checkWrite(HttpRequest request) {
        String origin = Headers.single(request, "Origin");
        if (origin != null && origins.contains(origin)) {
            return;
        }
        if (origin != null && !isOwn(origin, request)) {
            throw refusal("Origin", origin);
        }
        String site = Headers.single(request, "Sec-Fetch-Site");
        if (site != null && !site.equals("same-origin") && !site.equals("none")) {
            throw refusal("Sec-Fetch-Site", site);
        }
    }

    private boolean isOwn(String origin, HttpRequest request) {
        Host host = request.getUri().getHost();
        String name = host.isIPv6() ? "[" + host.address() + "]" : host.address();
        boolean tls = request.getUri().getScheme().equals("https");
        int port = request.getUri().port() == (tls ? 443 : 80)
                ? 0
                : request.getUri().port();
        return origin.equalsIgnoreCase(origin("https", name, port))
                || (!tls && isOwn(host) && origin.equalsIgnoreCase(origin("http", name, port)));
    }

    private boolean isOwn(Host host) {
        return host.isIPv4() || host.isIPv6() || names.contains(host.address().toLowerCase(Locale.ROOT));
    }

    private static Refusal refusal(String header, String value) {
        return new Refusal(
                Problem.Code.CROSS_ORIGIN,
                "A page of another origin may not send commands (" + header + ": " + InvalidInput.shorten(value) + ")."
                        + REMEDY);
    }
}
