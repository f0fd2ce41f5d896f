package io.murmuration.examples.bank.http;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Refuses writes that a web page of another origin makes a browser send. Browsers identify such requests with
 * {@code Origin} and {@code Sec-Fetch-Site}, which a page cannot change. Other clients send neither, and are accepted.
 *
 * <p>An {@code Origin} that equals {@code Host} is not enough, because the owner of any DNS name can point it at this
 * server (DNS rebinding). It must also be an IP address, {@code localhost}, or a name that the operator gave.
 *
 * <p>Such a page can also read, and sends no {@code Origin} then. A server on loopback therefore checks the
 * {@code Host} of every request in the same way. Elsewhere it cannot know the names by which its clients reach it.
 */
public final class OriginGuard {
    private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");
    private static final Set<String> OWN_SITES = Set.of("same-origin", "none");
    private static final Pattern NOT_IN_DNS = Pattern.compile("localhost|[0-9]{1,3}(\\.[0-9]{1,3}){3}|\\[[0-9a-f:.]+]");
    private static final Pattern ORIGIN = Pattern.compile("https?://([a-z0-9._-]+|\\[[0-9a-f:.]+])(:[0-9]{1,5})?");
    private static final int QUOTED_MAX = 200;

    private final String boundHost;
    private final Set<String> publicOrigins;
    private final boolean loopback;

    /**
     * Creates the guard of one server.
     *
     * @param boundHost the name or address that the server listens on
     * @param publicOrigins the other origins under which browsers reach it, for example through a reverse proxy
     * @throws IllegalArgumentException if one of them is not an origin
     */
    public OriginGuard(String boundHost, Collection<String> publicOrigins) {
        this(boundHost, publicOrigins, false);
    }

    private OriginGuard(String boundHost, Collection<String> publicOrigins, boolean loopback) {
        this.loopback = loopback;
        this.boundHost = boundHost.toLowerCase(Locale.ROOT);
        this.publicOrigins = publicOrigins.stream().map(OriginGuard::origin).collect(Collectors.toUnmodifiableSet());
    }

    /** {@return this guard for a server that listens on a loopback address} */
    public OriginGuard onLoopback() {
        return new OriginGuard(boundHost, publicOrigins, true);
    }

    /**
     * Normalizes an origin.
     *
     * @param text a scheme, a host and optionally a port
     * @return the origin as a browser sends it
     * @throws IllegalArgumentException if the text is not an origin
     */
    public static String origin(String text) {
        String origin = text.toLowerCase(Locale.ROOT).replaceFirst("/$", "");
        if (!ORIGIN.matcher(origin).matches()) {
            throw new IllegalArgumentException("\"" + text + "\" is not an origin; write it like"
                    + " https://bank.example.com or http://bank.internal:8081, without a path.");
        }
        return origin.replaceFirst(origin.startsWith("https:") ? ":443$" : ":80$", "");
    }

    /**
     * Checks a request.
     *
     * @param method its method
     * @param headers returns all values of the header with a lower-case name
     * @return the response if the request is refused
     */
    public Optional<Problem> refusal(String method, Function<String, List<String>> headers) {
        for (String host : headers.apply("host")) {
            if (loopback && !isKnown(withoutPort(host.toLowerCase(Locale.ROOT)))) {
                return Optional.of(Problem.of(
                        403,
                        "cross-origin",
                        "Unknown host",
                        "This bank listens on loopback and does not answer to other names (Host: " + shown(host)
                                + "). The request had no effect. Use localhost or an IP address, or start the bank"
                                + " with --origin URL."));
            }
        }
        if (SAFE_METHODS.contains(method)) {
            return Optional.empty();
        }
        for (String site : headers.apply("sec-fetch-site")) {
            if (!OWN_SITES.contains(site)) {
                return refused("Sec-Fetch-Site", site, "Use the bank's own page, or a client that is not a browser.");
            }
        }
        for (String origin : headers.apply("origin")) {
            if (!isOwn(origin.toLowerCase(Locale.ROOT), headers.apply("host"))) {
                return refused(
                        "Origin", origin, "If browsers reach this bank at that address, start it with --origin URL.");
            }
        }
        return Optional.empty();
    }

    private boolean isOwn(String origin, List<String> hosts) {
        if (publicOrigins.contains(origin)) {
            return true;
        }
        if (hosts.size() != 1 || !origin.equalsIgnoreCase("http://" + hosts.get(0))) {
            return false;
        }
        return isOwnName(nameOf(origin));
    }

    private boolean isKnown(String name) {
        return isOwnName(name)
                || publicOrigins.stream().map(OriginGuard::nameOf).anyMatch(name::equals);
    }

    private boolean isOwnName(String name) {
        return name.equals(boundHost) || NOT_IN_DNS.matcher(name).matches();
    }

    private static String nameOf(String origin) {
        return withoutPort(origin.replaceFirst("^https?://", ""));
    }

    private static String withoutPort(String host) {
        return host.replaceFirst(":[0-9]+$", "");
    }

    private static String shown(String value) {
        return value.length() > QUOTED_MAX ? value.substring(0, QUOTED_MAX) + "..." : value;
    }

    private static Optional<Problem> refused(String header, String value, String remedy) {
        return Optional.of(Problem.of(
                403,
                "cross-origin",
                "Cross-origin write",
                "A page of another origin may not change the bank (" + header + ": " + shown(value)
                        + "). The request had no effect. " + remedy));
    }
}
