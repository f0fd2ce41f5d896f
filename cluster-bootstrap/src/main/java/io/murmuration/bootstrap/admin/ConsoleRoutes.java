package io.murmuration.bootstrap.admin;

import io.murmuration.bootstrap.MurmurationNode;
import java.util.List;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * Serves the console's view of one group from an application's own Pekko HTTP server, so that a page of the application
 * can embed it. The routes change nothing and check no credentials, so put them behind the application's own access
 * rules. Thread-safe.
 *
 * <pre>{@code
 * Route routes = concat(ConsoleRoutes.of(node).group("bank"), own);
 * }</pre>
 */
public final class ConsoleRoutes {
    private final ClassicActorSystemProvider system;
    private final ClusterViews views;

    private ConsoleRoutes(ClassicActorSystemProvider system) {
        this.system = system;
        this.views = ClusterViews.of(system);
    }

    /** Returns the routes of a node. They work whether or not it has a management port. */
    public static ConsoleRoutes of(MurmurationNode node) {
        return of(node.system());
    }

    /**
     * Returns the routes of your own ActorSystem. From this call on, the node also answers the consoles of other nodes.
     */
    public static ConsoleRoutes of(ClassicActorSystemProvider system) {
        return new ConsoleRoutes(system);
    }

    /**
     * Returns a route for the files below {@code murmuration/console}, and for {@code view} and {@code views} below
     * {@code murmuration/groups/GROUP}. It rejects all other paths.
     *
     * @param group the name of the only group to show; it may be started later
     */
    public Route group(String group) {
        ConsoleFiles files = ConsoleFiles.of(system.classicSystem());
        List<String> view = List.of("groups", group, "view");
        List<String> all = List.of("groups", group, "views");
        return Routing.below((request, path) -> {
            if (!path.isEmpty() && path.get(0).equals("console")) {
                return Routing.respond(() -> files.serve(request, path.subList(1, path.size())));
            } else if (path.equals(view)) {
                return Routing.respond(() -> Routing.get(request, () -> views.view(group)));
            } else if (path.equals(all)) {
                return Routing.respond(() -> Routing.get(request, () -> views.views(group)));
            }
            return Directives.reject();
        });
    }
}
