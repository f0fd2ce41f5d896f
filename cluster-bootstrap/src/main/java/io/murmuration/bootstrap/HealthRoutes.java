package io.murmuration.bootstrap;

import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.scaladsl.server.RequestContext;
import org.apache.pekko.http.scaladsl.server.RouteResult;
import org.apache.pekko.management.HealthCheckRoutes;
import org.apache.pekko.management.scaladsl.ManagementRouteProvider;
import org.apache.pekko.management.scaladsl.ManagementRouteProviderSettings;
import scala.Function1;
import scala.concurrent.Future;

/**
 * Serves Pekko Management's health checks for HEAD as well as GET. Pekko HTTP's {@code transparent-head-requests} would
 * do that too, but would also change every server of the application.
 *
 * @since 0.3.0
 */
public final class HealthRoutes implements ManagementRouteProvider {
    private final ManagementRouteProvider checks;

    /**
     * Creates the provider. Called by Pekko Management.
     *
     * @param system the node's ActorSystem
     */
    public HealthRoutes(ExtendedActorSystem system) {
        this.checks = new HealthCheckRoutes(system);
    }

    @Override
    public Function1<RequestContext, Future<RouteResult>> routes(ManagementRouteProviderSettings settings) {
        Function1<RequestContext, Future<RouteResult>> forGet = checks.routes(settings);
        // The server still knows the method, and sends no body.
        return context -> forGet.apply(
                context.request().method().equals(HttpMethods.HEAD)
                        ? context.withRequest(context.request().withMethod(HttpMethods.GET))
                        : context);
    }
}
