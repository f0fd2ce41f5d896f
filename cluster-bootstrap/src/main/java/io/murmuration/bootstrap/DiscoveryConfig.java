package io.murmuration.bootstrap;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrap;

/** Decides whether a node uses discovery, and derives the settings of Pekko Cluster Bootstrap. */
final class DiscoveryConfig {
    static final String METHOD = "murmuration.bootstrap.discovery.method";
    static final String SERVICE = "murmuration.bootstrap.discovery.service";
    static final String CONTACT_POINTS = "murmuration.bootstrap.discovery.contact-points";

    private static final String AUTO = "auto";
    private static final String STATIC = "static";
    private static final String CONFIG = "config";
    private static final String AGGREGATE = "aggregate";
    private static final String PEKKO_DNS = "pekko-dns";
    private static final String BOOTSTRAP = "pekko.management.cluster.bootstrap.";
    private static final String LOOKUP = BOOTSTRAP + "contact-point-discovery.";
    private static final String REQUIRED = LOOKUP + "required-contact-point-nr";
    private static final String SEED_NODES = "pekko.cluster.seed-nodes";
    private static final String MANAGEMENT = "murmuration.bootstrap.management";
    private static final String EXTENSIONS = "pekko.extensions";
    private static final String ORIGIN = "derived from murmuration.bootstrap.discovery";
    private static final Pattern SRV = Pattern.compile("_([^.]+)\\._([^.]+)\\.(.+)");

    private final Config all;
    /** A method under {@code pekko.discovery}, or {@link #STATIC}. */
    private final String method;

    /** Whether only Pekko's keys select the method, as in a service that used to start Cluster Bootstrap itself. */
    private final boolean followsPekko;

    /**
     * Selects the method.
     *
     * @param all the configuration without derived settings
     * @throws IllegalArgumentException if Murmuration's discovery settings are incomplete or contradict others
     */
    DiscoveryConfig(Config all) {
        this.all = all;
        String chosen = all.getString(METHOD);
        boolean auto = chosen.equals(AUTO) || chosen.isEmpty();
        this.followsPekko = auto && all.getStringList(CONTACT_POINTS).isEmpty();
        if (followsPekko) {
            this.method = selectedInPekko(all);
            if (method.equals(STATIC) && !all.getString(SERVICE).isEmpty()) {
                throw new IllegalArgumentException(SERVICE + " is \"" + all.getString(SERVICE)
                        + "\", but no discovery method is selected; set " + METHOD + " (--discovery) to dns or"
                        + " kubernetes-api, or to static to ignore the service.");
            }
        } else {
            this.method = auto ? CONFIG : chosen.equals("dns") ? PEKKO_DNS : chosen;
            if (enabled()) {
                requireUsable(auto ? CONFIG : chosen);
            }
        }
    }

    /** Whether a configuration that {@link NodeConfig} has loaded uses discovery. */
    static boolean isEnabled(Config loaded) {
        return !List.of(AUTO, STATIC).contains(loaded.getString(METHOD));
    }

    /** Whether a configuration that {@link NodeConfig} has loaded uses DNS discovery. */
    static boolean usesDns(Config loaded) {
        return loaded.getString(METHOD).equals(PEKKO_DNS);
    }

    /** Whether a loaded configuration asks for a majority, and not for a number that the application has chosen. */
    static boolean requiresMajority(Config loaded) {
        return loaded.getValue(REQUIRED).origin().description().equals(ORIGIN);
    }

    boolean enabled() {
        return !method.equals(STATIC);
    }

    /** Returns the settings that override all sources. */
    Config overrides() {
        Map<String, Object> keys = new HashMap<>(Map.of(METHOD, method));
        if (!enabled()) {
            return ConfigFactory.parseMap(keys, ORIGIN);
        }
        keys.put(LOOKUP + "discovery-method", method);
        // As an extension, Cluster Bootstrap would open the management port itself, before the node has set up TLS.
        keys.put(
                EXTENSIONS,
                all.getStringList(EXTENSIONS).stream()
                        .filter(name -> !name.equals(ClusterBootstrap.class.getName()))
                        .toList());
        String service = all.getString(SERVICE);
        Matcher srv = SRV.matcher(service);
        if (method.equals(CONFIG) && !all.getStringList(CONTACT_POINTS).isEmpty()) {
            String name = "murmuration-contact-points";
            keys.put(LOOKUP + "effective-name", name);
            keys.put(endpointsKey(name), endpoints());
        } else if (srv.matches()) {
            keys.put(LOOKUP + "port-name", srv.group(1));
            keys.put(LOOKUP + "protocol", srv.group(2));
            keys.put(LOOKUP + "effective-name", srv.group(3));
        } else if (!service.isEmpty()) {
            keys.put(LOOKUP + "effective-name", service);
        }
        return ConfigFactory.parseMap(keys, ORIGIN);
    }

    /** Returns the settings that the application may override. */
    Config defaults() {
        Map<String, Object> keys = new HashMap<>();
        // Served with static addresses too, so that a cluster can move to discovery one node at a time.
        keys.put("pekko.management.http.routes.murmuration-identity", IdentityRoute.class.getName());
        if (!hasPekkoDiscovery(all)) {
            keys.put("pekko.management.http.routes.cluster-bootstrap", "");
        }
        if (!enabled()) {
            return ConfigFactory.parseMap(keys, ORIGIN);
        }
        keys.put(BOOTSTRAP + "join-decider.class", RetryingJoinDecider.class.getName());
        // An application that configures Pekko itself may rely on Pekko's rules for forming a cluster.
        if (!followsPekko) {
            keys.put(BOOTSTRAP + "new-cluster-enabled", all.getBoolean("murmuration.bootstrap.storage"));
            // Any majority may form the cluster, and two majorities overlap. RetryingJoinDecider allows for growth.
            keys.put(REQUIRED, all.getStringList("murmuration.members").size() / 2 + 1);
            keys.put(LOOKUP + "contact-with-all-contact-points", false);
            useArteryHost(keys, "bind.hostname", "bind-hostname");
        }
        // Configured contact points on one host are different nodes, not different ports of one node.
        keys.put(BOOTSTRAP + "contact-point.filter-on-fallback-port", !method.equals(CONFIG));
        // With the default, a contact point that was down for a while is not probed again for up to 2 minutes.
        keys.put("pekko.http.host-connection-pool.max-connection-backoff", "2s");
        if (method.equals(PEKKO_DNS) || method.equals(AGGREGATE)) {
            // Pekko would repeat an answer for its whole TTL, however often the node looks the service up.
            keys.put("pekko.io.dns.async-dns.positive-ttl", "1s");
        }
        if (all.getString(METHOD).equals("kubernetes-api")) {
            // Pods have DNS names only if the cluster's DNS server is configured for that.
            keys.put("pekko.discovery.kubernetes-api.use-raw-ip", true);
        }
        useArteryHost(keys, "canonical.hostname", "hostname");
        return ConfigFactory.parseMap(keys, ORIGIN);
    }

    private void useArteryHost(Map<String, Object> keys, String artery, String management) {
        String host = all.getString("pekko.remote.artery." + artery);
        if (!host.isEmpty() && !host.startsWith("<")) {
            keys.put("pekko.management.http." + management, host);
        }
    }

    /**
     * Follows Pekko's own settings. An application may set {@code pekko.discovery.method} to find other services, so
     * that key alone does not replace static addresses.
     */
    private static String selectedInPekko(Config all) {
        boolean cluster = all.getString("pekko.actor.provider").matches("cluster|.*ClusterActorRefProvider");
        if (!cluster
                || !hasPekkoDiscovery(all)
                || !all.getBoolean(MANAGEMENT)
                || !all.getList(SEED_NODES).isEmpty()) {
            return STATIC;
        }
        String forBootstrap = all.getString(LOOKUP + "discovery-method");
        if (!forBootstrap.equals("pekko.discovery")) {
            return forBootstrap;
        }
        String general = all.getString("pekko.discovery.method");
        return general.equals("<method>")
                        || !all.getObject("murmuration.addresses").isEmpty()
                ? STATIC
                : general;
    }

    /** A service with static addresses may exclude that module from its build. */
    private static boolean hasPekkoDiscovery(Config all) {
        return all.hasPath("pekko.discovery.aggregate.class");
    }

    private void requireUsable(String chosen) {
        String selected = "The discovery method is \"" + chosen + "\"";
        boolean listed = !all.getStringList(CONTACT_POINTS).isEmpty();
        if (!hasPekkoDiscovery(all)) {
            throw new IllegalArgumentException(selected + ", but pekko-discovery is not on the class path; remove its"
                    + " exclusion from your build, or set " + METHOD + " to static.");
        }
        if (!method.matches("[\\w.-]+") || !all.hasPath("pekko.discovery." + method + ".class")) {
            throw new IllegalArgumentException(selected + "; set " + METHOD
                    + " (--discovery) to static, config, dns, kubernetes-api, or a method under pekko.discovery.");
        }
        if (!all.getBoolean(MANAGEMENT)) {
            throw new IllegalArgumentException(
                    selected + ", but " + MANAGEMENT + " is off; turn it on, because nodes probe that port.");
        }
        if (!all.getList(SEED_NODES).isEmpty()) {
            throw new IllegalArgumentException(selected + ", but " + SEED_NODES + " is " + all.getStringList(SEED_NODES)
                    + "; remove the seed nodes, or set " + METHOD + " to static.");
        }
        if (listed && !method.equals(CONFIG)) {
            throw new IllegalArgumentException(
                    selected + ", which does not use " + CONTACT_POINTS + "; remove them, or select config.");
        }
        if (method.equals(CONFIG) && !listed && !all.hasPath(endpointsKey(serviceName(MurmurationNode.SYSTEM)))) {
            throw new IllegalArgumentException(selected + ", but there are no contact points; list the management"
                    + " host:port of each node in " + CONTACT_POINTS + " (--contact-points).");
        }
        if (method.equals(PEKKO_DNS) && serviceName("").isEmpty()) {
            throw new IllegalArgumentException(
                    selected + ", but there is no name to look up; set " + SERVICE + " (--discovery-service).");
        }
    }

    /** Returns the name that Cluster Bootstrap will look up. Its unset keys hold placeholders in angle brackets. */
    private String serviceName(String unset) {
        for (String key : List.of(SERVICE, LOOKUP + "effective-name")) {
            if (isSet(key)) {
                return all.getString(key);
            }
        }
        String name = isSet(LOOKUP + "service-name") ? all.getString(LOOKUP + "service-name") : unset;
        return isSet(LOOKUP + "service-namespace") ? name + "." + all.getString(LOOKUP + "service-namespace") : name;
    }

    private boolean isSet(String key) {
        return !all.getString(key).isEmpty() && !all.getString(key).startsWith("<");
    }

    private String endpointsKey(String service) {
        return all.getString("pekko.discovery.config.services-path") + "." + ConfigUtil.joinPath(service, "endpoints");
    }

    private List<Map<String, Object>> endpoints() {
        return all.getStringList(CONTACT_POINTS).stream()
                .map(text -> {
                    Endpoint endpoint = Endpoint.parse(CONTACT_POINTS, text);
                    Map<String, Object> fields = new HashMap<>(Map.of("host", endpoint.host()));
                    endpoint.port().ifPresent(port -> fields.put("port", port));
                    return fields;
                })
                .toList();
    }
}
