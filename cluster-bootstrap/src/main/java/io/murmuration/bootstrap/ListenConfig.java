package io.murmuration.bootstrap;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Translates the addresses that a node advertises and binds into the settings of Artery and Pekko Management. */
final class ListenConfig {
    static final String ADVERTISE = "murmuration.bootstrap.advertise";
    static final String BIND = "murmuration.bootstrap.bind";

    private static final String ARTERY = "pekko.remote.artery.";
    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "[::]");

    private final Optional<Endpoint> advertised;
    private final Optional<Endpoint> bound;

    /**
     * Reads both addresses.
     *
     * @param listed this node's entry in {@code murmuration.addresses}, if it has one
     * @throws IllegalArgumentException if one is invalid, or contradicts that entry
     */
    ListenConfig(Config all, @Nullable String listed) {
        this.advertised = read(all, ADVERTISE);
        this.bound = read(all, BIND);
        String text = all.getString(ADVERTISE);
        if (advertised.isPresent() && WILDCARDS.contains(advertised.get().host())) {
            throw new IllegalArgumentException(ADVERTISE + " is \"" + text
                    + "\", which other nodes cannot connect to; set it to an address of this machine, and put the"
                    + " wildcard in " + BIND + ".");
        }
        if (listed != null && !text.isEmpty() && !listed.equals(text) && !listed.startsWith(text + ":")) {
            throw new IllegalArgumentException(ADVERTISE + " is \"" + text + "\", but murmuration.addresses lists this"
                    + " node at \"" + listed + "\"; remove one of them. To listen on another address, set " + BIND
                    + ".");
        }
    }

    /** Returns Artery's settings, which override all sources. */
    Config overrides() {
        Map<String, Object> keys = new HashMap<>();
        advertised.ifPresent(endpoint -> put(keys, ARTERY + "canonical.", endpoint));
        bound.ifPresent(endpoint -> put(keys, ARTERY + "bind.", endpoint));
        return ConfigFactory.parseMap(keys, "derived from " + ADVERTISE + " and " + BIND);
    }

    /** Returns the hosts of Pekko Management, which the application may override. */
    Config defaults() {
        Map<String, Object> keys = new HashMap<>();
        advertised.ifPresent(endpoint -> keys.put("pekko.management.http.hostname", endpoint.host()));
        bound.ifPresent(endpoint -> keys.put("pekko.management.http.bind-hostname", endpoint.host()));
        return ConfigFactory.parseMap(keys, "derived from " + ADVERTISE + " and " + BIND);
    }

    private static void put(Map<String, Object> keys, String prefix, Endpoint endpoint) {
        keys.put(prefix + "hostname", endpoint.host());
        endpoint.port().ifPresent(port -> keys.put(prefix + "port", port));
    }

    private static Optional<Endpoint> read(Config all, String key) {
        return Optional.of(all.getString(key)).filter(text -> !text.isEmpty()).map(text -> Endpoint.parse(key, text));
    }
}
