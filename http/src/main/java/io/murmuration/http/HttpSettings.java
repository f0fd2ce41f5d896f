package io.murmuration.http;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The keys of {@code murmuration.http}, which {@code reference.conf} describes. */
record HttpSettings(
        String host,
        int port,
        Optional<Tls> tls,
        Optional<Path> tokensFile,
        List<String> origins,
        boolean docs,
        boolean validation,
        int bodyBytesMax,
        int requestsMax,
        int waitersMax,
        int waitSecondsMax,
        Duration askTimeout) {
    static final String IO_BUFFER = "pekko.io.tcp.direct-buffer-size";

    private static final String PATH = "murmuration.http";
    private static final Set<String> KEYS = Set.of(
            "host",
            "port",
            "tls.certificate",
            "tls.key",
            "tokens-file",
            "origins",
            "docs",
            "validation",
            "body-bytes-max",
            "requests-max",
            "waiters-max",
            "wait-max");

    private static final long HEAP_FOR_DEFAULTS = 640L << 20;

    record Tls(Path certificate, Path key) {}

    /** Throws an IllegalArgumentException that names the key if one is invalid. */
    static HttpSettings from(Config all, Config overrides) {
        try {
            Config http = overrides.withFallback(all.getConfig(PATH));
            // A warning would not do: with a misspelled tokens-file, the API would be open.
            for (Map.Entry<String, ?> entry : http.entrySet()) {
                if (!KEYS.contains(entry.getKey().replaceFirst("^origins\\..*", "origins"))) {
                    throw new IllegalArgumentException(PATH + "." + entry.getKey()
                            + " is not a known setting. Use one of " + new TreeSet<>(KEYS) + ".");
                }
            }
            if (http.getString("host").isBlank()) {
                throw new IllegalArgumentException(PATH + ".host is empty. Use 0.0.0.0 to listen on all addresses.");
            }
            return new HttpSettings(
                    http.getString("host"),
                    within("port", http.getLong("port"), 0, 65_535),
                    tls(http),
                    path(http, "tokens-file"),
                    http.getStringList("origins").stream()
                            .map(OriginGuard::normalize)
                            .toList(),
                    http.getBoolean("docs"),
                    http.getBoolean("validation"),
                    within("body-bytes-max", http.getBytes("body-bytes-max"), 2, 8 << 20),
                    callersMax(http, "requests-max", Runtime.getRuntime().maxMemory()),
                    callersMax(http, "waiters-max", Runtime.getRuntime().maxMemory()),
                    within("wait-max, in seconds,", http.getDuration("wait-max").toSeconds(), 1, 3600),
                    all.getDuration("murmuration.ask-timeout"));
        } catch (ConfigException invalid) {
            throw new IllegalArgumentException(
                    "A setting of " + PATH + " is invalid: " + invalid.getMessage(), invalid);
        }
    }

    /** Each caller takes memory for its connection, so a default shrinks with a small heap. A chosen value holds. */
    static int callersMax(Config http, String key, long heapBytes) {
        int max = within(key, http.getLong(key), 1, 1_000_000);
        return isDefault(http, key) && heapBytes < HEAP_FOR_DEFAULTS
                ? (int) Math.max(1, max * heapBytes / HEAP_FOR_DEFAULTS)
                : max;
    }

    /**
     * Allows more connections than callers, for idle ones and those that are told of an overload. Each one that is not
     * read holds one of Pekko's direct buffers, and the JVM limits those to the size of the heap by default.
     */
    int connectionsMax(Config all, long heapBytes) {
        String key = "pekko.http.server.max-connections";
        int callers = requestsMax + waitersMax;
        long fitting = heapBytes / 4 * 3 / all.getBytes(IO_BUFFER);
        int own = (int) Math.max(callers + callers / 4, Math.min(fitting, Math.max(2 * callers, all.getInt(key))));
        return isDefault(all, key) ? own : Math.max(own, all.getInt(key));
    }

    static boolean isDefault(Config config, String key) {
        return "reference.conf".equals(config.getValue(key).origin().resource());
    }

    private static Optional<Tls> tls(Config http) {
        Optional<Path> certificate = path(http, "tls.certificate");
        Optional<Path> key = path(http, "tls.key");
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException(
                    "Set both " + PATH + ".tls.certificate and " + PATH + ".tls.key, or neither.");
        }
        return certificate.map(file -> new Tls(file, key.orElseThrow()));
    }

    private static Optional<Path> path(Config http, String key) {
        return Optional.of(http.getString(key)).filter(text -> !text.isEmpty()).map(Path::of);
    }

    private static int within(String key, long value, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    PATH + "." + key + " is " + value + ". It must be " + min + " to " + max + ".");
        }
        return (int) value;
    }
}
