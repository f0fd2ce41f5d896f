package io.murmuration.bootstrap;

import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.server.RequestContext;
import org.apache.pekko.http.scaladsl.server.RouteResult;
import org.apache.pekko.management.HealthCheckRoutes;
import org.apache.pekko.management.scaladsl.ManagementRouteProvider;
import org.apache.pekko.management.scaladsl.ManagementRouteProviderSettings;
import scala.Function1;
import scala.concurrent.Future;

/**
 * Serves Pekko Management's health checks for HEAD as well as GET. Pekko HTTP's {@code transparent-head-requests} would
 * do that too, but would also change every server of the application. Adds the cause to a failure of
 * {@link ReadyCheck}.
 */
public final class HealthRoutes implements ManagementRouteProvider {
    private final ManagementRouteProvider checks;
    private final ReadyCheck ready;
    private final String readyPath;

    /**
     * Creates the provider. Called by Pekko Management.
     *
     * @param system the node's ActorSystem
     */
    public HealthRoutes(ExtendedActorSystem system) {
        this.checks = new HealthCheckRoutes(system);
        this.ready = new ReadyCheck(system);
        this.readyPath = "/" + system.settings().config().getString("pekko.management.health-checks.readiness-path");
    }

    @Override
    public Function1<RequestContext, Future<RouteResult>> routes(ManagementRouteProviderSettings settings) {
        Function1<RequestContext, Future<RouteResult>> forGet = checks.routes(settings);
        // The server still knows the method, and sends no body.
        return context -> forGet.apply(
                        context.request().method().equals(HttpMethods.HEAD)
                                ? context.withRequest(context.request().withMethod(HttpMethods.GET))
                                : context)
                .map(
                        result -> context.unmatchedPath().toString().equals(readyPath) ? withCause(result) : result,
                        context.executionContext());
    }

    private RouteResult withCause(RouteResult result) {
        if (!(result instanceof RouteResult.Complete done
                && done.response().entity() instanceof HttpEntity.Strict body
                && done.response().status().isFailure())) {
            return result;
        }
        // Pekko names a check written in Java by the class of its own adapter, which identifies nothing.
        String verdict = body.getData().utf8String().replaceFirst(": Check \\[\\S*\\$Lambda\\S*] not ok$", ".");
        String text = verdict + "\n" + ready.cause() + " For details, run \"murmuration explain\".\n";
        HttpResponse response = done.response();
        return new RouteResult.Complete((org.apache.pekko.http.scaladsl.model.HttpResponse) response.withEntity(text));
    }
}
