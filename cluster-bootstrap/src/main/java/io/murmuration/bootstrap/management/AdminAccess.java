package io.murmuration.bootstrap.management;

import com.typesafe.config.Config;
import io.murmuration.bootstrap.tls.NodeTls;
import io.murmuration.bootstrap.tls.TlsSettings;
import io.murmuration.core.model.text.Printable;
import io.murmuration.security.TokensFile;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restricts routes of the management port to administrators: clients with a certificate from the cluster's CA, or with
 * an admin token. Thread-safe.
 */
public final class AdminAccess {
    static final TokensFile.Rules FILE_RULES = new TokensFile.Rules(
            "murmuration.admin.tokens-file", List.of("admin", "read-only"), 64 * 1024, Duration.ZERO, false);

    private static final Logger LOG = LoggerFactory.getLogger(AdminAccess.class);
    private static final String KEY = "murmuration.admin.token";
    private static final String VARIABLE = "MURMURATION_ADMIN_TOKEN";

    /** With TLS, a request passes the port's guard and then that of its route. */
    private static final AttributeKey<Boolean> LOGGED = AttributeKey.create("murmuration-logged", Boolean.class);

    private static final Pattern BEARER = Pattern.compile("(?i)Bearer +(\\S+)");

    private static final Pattern BASIC = Pattern.compile("(?i)Basic +(\\S+)");

    /** Empty if no token is configured. */
    private final String token;

    private final Optional<TokensFile> tokensFile;
    private final boolean tls;

    private AdminAccess(String token, String file, boolean tls) {
        this.token = token;
        this.tokensFile = file.isBlank() ? Optional.empty() : Optional.of(new TokensFile(Path.of(file), FILE_RULES));
        this.tls = tls;
    }

    /**
     * Reads the rules. The token is {@code murmuration.admin.token} or, if that is empty, the environment variable
     * {@code MURMURATION_ADMIN_TOKEN}. Whitespace around it is ignored. Further tokens come from
     * {@code murmuration.admin.tokens-file}, which may change at any time.
     *
     * @param config the complete configuration
     * @return the rules
     * @throws IllegalArgumentException if the token cannot be sent in an HTTP header, or the file is invalid
     */
    public static AdminAccess of(Config config) {
        return of(config, System.getenv());
    }

    static AdminAccess of(Config config, Map<String, String> environment) {
        // Not a substitution in reference.conf, because pekko.log-config-on-start would print the variable's value.
        String configured = config.hasPath(KEY) ? config.getString(KEY).strip() : "";
        String token =
                configured.isEmpty() ? environment.getOrDefault(VARIABLE, "").strip() : configured;
        if (!token.isEmpty() && !TokensFile.TOKEN.matcher(token).matches()) {
            throw new IllegalArgumentException("The admin token in " + (configured.isEmpty() ? VARIABLE : KEY)
                    + " is not a valid bearer token. Use only letters, digits and -._~+/, with = only at the end, for"
                    + " example the output of: openssl rand -hex 32");
        }
        String file = config.hasPath(FILE_RULES.key()) ? config.getString(FILE_RULES.key()) : "";
        return new AdminAccess(token, file, TlsSettings.from(config).isPresent());
    }

    /**
     * Runs a route only for administrators, and logs who has asked unless the method is GET or HEAD. Other clients get
     * 401, or 403 if their credentials are read-only or the node has neither a token nor TLS, with the body
     * {@code {"error": "..."}}. Use it inside the directives that match the path, because it never rejects.
     *
     * @param inner the route to protect
     * @return the protected route
     */
    public Route requireAdmin(Supplier<Route> inner) {
        return identifyAdmin(who -> Directives.extractRequest(request -> {
            if (isRead(request) || request.getAttribute(LOGGED).isPresent()) {
                return inner.get();
            }
            LOG.info("admin request method={} path={} {}", request.method().value(), pathOf(request), who);
            return Directives.mapRequest(passed -> passed.addAttribute(LOGGED, true), inner);
        }));
    }

    /**
     * Like {@link #requireAdmin}, for a route that logs its actions itself.
     *
     * @param inner creates the route from a description of the client, such as {@code by=token:alice from=10.0.0.9}
     * @return the protected route
     */
    public Route identifyAdmin(Function<String, Route> inner) {
        return Directives.extractActorSystem(system -> Directives.extractRequest(request -> {
            Optional<String> presented = bearerToken(request);
            List<Caller> callers = callers(system, request, presented);
            if (callers.isEmpty()) {
                return Directives.complete(refusal(presented.isPresent()));
            }
            String who = describe(callers, request);
            if (callers.stream().anyMatch(Caller::admin)) {
                return inner.apply(who);
            }
            LOG.info(
                    "refused a request (read-only credentials) method={} path={} {}",
                    request.method().value(),
                    pathOf(request),
                    who);
            return Directives.complete(error(
                    StatusCodes.FORBIDDEN,
                    "These credentials are read-only. This request needs an admin token"
                            + (tls ? " or a client certificate from the cluster's CA." : ".")));
        }));
    }

    /** Runs a route for any valid credential. Only for routes that change nothing. */
    Route requireReader(Supplier<Route> inner) {
        return Directives.extractActorSystem(system -> Directives.extractRequest(request -> {
            Optional<String> presented = bearerToken(request);
            return callers(system, request, presented).isEmpty()
                    ? Directives.complete(refusal(presented.isPresent()))
                    : inner.get();
        }));
    }

    /**
     * Like {@link #requireReader}, but also accepts a token as the password of HTTP Basic, and has a browser ask for
     * it. A browser adds that password to requests from other sites too.
     */
    Route requireViewer(Supplier<Route> inner) {
        return Directives.extractActorSystem(system -> Directives.extractRequest(request -> {
            Optional<String> presented = bearerToken(request).or(() -> basicPassword(request));
            if (!callers(system, request, presented).isEmpty()) {
                return inner.get();
            }
            HttpResponse refusal = refusal(presented.isPresent());
            RawHeader basic = RawHeader.create("WWW-Authenticate", "Basic realm=\"murmuration\"");
            return Directives.complete(hasTokens() ? refusal.addHeader(basic) : refusal);
        }));
    }

    static boolean isRead(HttpRequest request) {
        return request.method().equals(HttpMethods.GET) || request.method().equals(HttpMethods.HEAD);
    }

    /** Percent-encoded, and so safe to log. */
    private static String pathOf(HttpRequest request) {
        return request.getUri().getPathString();
    }

    private static String describe(List<Caller> callers, HttpRequest request) {
        return "by=" + callers.stream().map(Caller::name).collect(Collectors.joining(",")) + " from="
                + request.getAttribute(AttributeKeys.remoteAddress)
                        .flatMap(RemoteAddress::getAddress)
                        .map(InetAddress::getHostAddress)
                        .orElse("unknown");
    }

    /** The valid credentials of a request: its certificate, its token, both or none. */
    private List<Caller> callers(ActorSystem system, HttpRequest request, Optional<String> presented) {
        List<Caller> callers = new ArrayList<>();
        request.getAttribute(AttributeKeys.sslSession)
                .flatMap(info -> certified(system, info.getSession()))
                .ifPresent(callers::add);
        presented.flatMap(this::holder).ifPresent(callers::add);
        return callers;
    }

    private Optional<Caller> certified(ActorSystem system, SSLSession session) {
        if (!tls || NodeTls.peerProblem(session).isPresent()) {
            return Optional.empty();
        }
        boolean admin = NodeTls.hasFullAccess(system, session);
        if (!admin && !NodeTls.get(system).isReader(session)) {
            return Optional.empty();
        }
        try {
            String subject = Printable.of(session.getPeerPrincipal().getName());
            return Optional.of(new Caller("certificate:\"" + subject + "\"", admin));
        } catch (SSLPeerUnverifiedException anonymous) {
            return Optional.empty();
        }
    }

    private Optional<Caller> holder(String presented) {
        return !token.isEmpty() && TokensFile.matches(presented, token)
                ? Optional.of(new Caller("admin-token", true))
                : tokensFile
                        .flatMap(file -> file.find(presented))
                        .map(found ->
                                new Caller("token:" + found.name(), found.role().equals("admin")));
    }

    private boolean hasTokens() {
        return !token.isEmpty() || tokensFile.isPresent();
    }

    /** Ignores the user name. */
    private static Optional<String> basicPassword(HttpRequest request) {
        try {
            return credentials(request, BASIC)
                    .map(encoded -> new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8))
                    .map(pair -> pair.substring(pair.indexOf(':') + 1));
        } catch (IllegalArgumentException notBase64) {
            return Optional.empty();
        }
    }

    private static Optional<String> bearerToken(HttpRequest request) {
        return credentials(request, BEARER);
    }

    private static Optional<String> credentials(HttpRequest request, Pattern scheme) {
        return request.getHeader("Authorization")
                .map(header -> scheme.matcher(header.value()))
                .filter(Matcher::matches)
                .map(match -> match.group(1));
    }

    private HttpResponse refusal(boolean tokenPresented) {
        if (!hasTokens() && !tls) {
            return error(
                    StatusCodes.FORBIDDEN,
                    "Admin operations are off on this node. Restart it with " + VARIABLE + " or " + FILE_RULES.key()
                            + " set, or with TLS (murmuration.tls).");
        }
        String problem;
        if (!hasTokens()) {
            problem = "This request needs a client certificate from the cluster's CA; this node has no admin token.";
        } else if (tokensFile.isPresent()) {
            problem = (tokenPresented ? "The token is wrong. " : "") + "This request needs "
                    + (tls ? "a client certificate or " : "") + "a token from this node's " + FILE_RULES.key()
                    + ", sent as Authorization: Bearer TOKEN.";
        } else if (tokenPresented) {
            problem = "The admin token is wrong. Use the value of " + VARIABLE + " that this node was started with.";
        } else {
            problem = "This request needs " + (tls ? "a client certificate from the cluster's CA or " : "")
                    + "the admin token (" + VARIABLE + "), sent as Authorization: Bearer TOKEN.";
        }
        return error(StatusCodes.UNAUTHORIZED, problem)
                .addHeader(RawHeader.create("WWW-Authenticate", "Bearer realm=\"murmuration\""));
    }

    /** The messages are constants that need no escaping. */
    private static HttpResponse error(StatusCode status, String message) {
        return HttpResponse.create()
                .withStatus(status)
                .withEntity(ContentTypes.APPLICATION_JSON, "{\"error\":\"" + message + "\"}");
    }
}
