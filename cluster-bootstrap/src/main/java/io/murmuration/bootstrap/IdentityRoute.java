package io.murmuration.bootstrap;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.management.javadsl.ManagementRouteProvider;
import org.apache.pekko.management.javadsl.ManagementRouteProviderSettings;

/**
 * Serves {@code GET /bootstrap/identity} on the management port: this node's name and its Artery address. Discovery
 * finds only management ports, and other nodes learn from this route which node is behind one.
 */
public final class IdentityRoute implements ManagementRouteProvider {
    static final String PATH = "bootstrap/identity";
    static final String NODE = "node";
    static final String ADDRESS = "address";

    private final ExtendedActorSystem system;

    /**
     * Creates the route. Called by Pekko Management.
     *
     * @param system the node's ActorSystem
     */
    public IdentityRoute(ExtendedActorSystem system) {
        this.system = system;
    }

    @Override
    public Route routes(ManagementRouteProviderSettings settings) {
        Address own = system.provider().getDefaultAddress();
        String json = JsonNodeFactory.instance
                .objectNode()
                .put(NODE, system.settings().config().getString("murmuration.node"))
                .put(ADDRESS, own.getHost().orElse("") + ":" + own.getPort().orElse(0))
                .toString();
        return Directives.path(
                PathMatchers.separateOnSlashes(PATH),
                () -> Directives.get(
                        () -> Directives.complete(HttpEntities.create(ContentTypes.APPLICATION_JSON, json))));
    }
}
