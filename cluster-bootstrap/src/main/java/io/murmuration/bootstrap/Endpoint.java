package io.murmuration.bootstrap;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.OptionalInt;

/** A host with an optional port. An IPv6 host keeps its brackets, as Pekko requires. */
record Endpoint(String host, OptionalInt port) {
    /**
     * Parses {@code host} or {@code host:port}.
     *
     * @param key the setting, for the error message
     * @throws IllegalArgumentException if the text is neither
     */
    static Endpoint parse(String key, String text) {
        URI uri;
        try {
            uri = new URI("pekko://" + text);
        } catch (URISyntaxException e) {
            throw invalid(key, text);
        }
        String host = uri.getHost();
        int port = uri.getPort();
        if (host == null || port > 65_535 || !text.equals(port < 0 ? host : host + ":" + port)) {
            throw invalid(key, text);
        }
        return new Endpoint(host, port < 0 ? OptionalInt.empty() : OptionalInt.of(port));
    }

    private static IllegalArgumentException invalid(String key, String text) {
        return new IllegalArgumentException(key + " has \"" + text
                + "\"; it must be host or host:port, for example \"10.0.0.1\", \"n1.example.com:7626\" or"
                + " \"[2001:db8::1]:7626\". A host name has only letters, digits, hyphens and dots.");
    }
}
