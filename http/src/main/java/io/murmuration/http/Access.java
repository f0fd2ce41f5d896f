package io.murmuration.http;

import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.ClientDetails;
import io.murmuration.security.TokensFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who a caller is, and what it may do.
 *
 * @param authenticator null if all callers are anonymous
 * @param challenge the value of WWW-Authenticate, which every 401 needs (RFC 9110, 15.5.2)
 * @param scope null if callers are not confined
 */
record Access(
        @Nullable Function<HttpRequest, Optional<String>> authenticator,
        String challenge,
        BiPredicate<String, Object> rule,
        @Nullable Scope scope,
        boolean recordsCallers) {
    static final Access OPEN = new Access(null, "", (caller, request) -> true, null, false);

    /** A log entry would hold the hash of a longer name. */
    static final int NAME_LENGTH_MAX = 256;

    private static final Logger LOG = LoggerFactory.getLogger(Access.class);
    private static final Pattern CHALLENGE = Pattern.compile("[\\w.+-]+([ ,][ -~]*)?");
    private static final Pattern BEARER = Pattern.compile("(?i)Bearer +(\\S+)");

    Access withTokens(Function<String, Optional<String>> callerOf) {
        Objects.requireNonNull(callerOf, "callerOf");
        return withAuthenticator(
                request -> Optional.ofNullable(Headers.single(request, "Authorization"))
                        .map(BEARER::matcher)
                        .filter(Matcher::matches)
                        .flatMap(match -> callerOf.apply(match.group(1))),
                "Bearer");
    }

    Access withAuthenticator(Function<HttpRequest, Optional<String>> callerOf, String asking) {
        if (!CHALLENGE.matcher(asking).matches()) {
            throw new IllegalArgumentException(
                    "A challenge must be a scheme and its parameters in printable ASCII, such as"
                            + " Basic realm=\"shop\".");
        }
        if (authenticator != null) {
            throw new IllegalArgumentException("The HTTP API already identifies its callers. Use only one of"
                    + " murmuration.http.tokens-file, bearerTokens and authenticating.");
        }
        return new Access(Objects.requireNonNull(callerOf, "callerOf"), asking, rule, scope, recordsCallers);
    }

    Access withRule(BiPredicate<String, Object> allowed) {
        return new Access(authenticator, challenge, rule.and(allowed), scope, recordsCallers);
    }

    Access withScope(BiPredicate<String, String> allowed, GroupClient client) {
        Objects.requireNonNull(allowed, "allowed");
        Scope narrower = new Scope(scope == null ? allowed : scope.rule().and(allowed), machineOf(client));
        return new Access(authenticator, challenge, rule, narrower, recordsCallers);
    }

    private static @Nullable StateMachine<?> machineOf(GroupClient client) {
        return client instanceof ClientDetails details ? details.machine() : null;
    }

    Access withRecordedCallers() {
        return new Access(authenticator, challenge, rule, scope, true);
    }

    /** Throws if callers cannot be confined or recorded as the application has asked. */
    void verify(GroupClient client, Catalog catalog) {
        if (scope == null && !recordsCallers) {
            return;
        }
        String method = scope == null ? "HttpApi.recordingCallers" : "HttpApi.scoping";
        if (authenticator == null) {
            throw new IllegalArgumentException(method + " needs authenticated callers. Call bearerTokens or"
                    + " authenticating, or pass a tokens-file to HttpApi.configured.");
        }
        if (client.group() == null) {
            return; // A test's mock has no name. A scope refuses all its requests.
        }
        if (!(client instanceof ClientDetails)) {
            throw new IllegalArgumentException(method + " cannot work through a wrapper of " + client.group()
                    + ". Give HttpApi.of the replica, client or sharded service that Murmuration has created.");
        }
        if (scope != null) {
            if (scope.machine() == null) {
                throw new IllegalArgumentException(method + " needs the state machine of " + client.group()
                        + ". Create the client from the Group, with Murmuration.client(group, contacts).");
            }
            scope.verify(client.group(), catalog);
        }
    }

    boolean bearer() {
        return challenge.matches("(?i)Bearer( .*)?");
    }

    /** Whether any request can be refused. */
    boolean restricts() {
        return !equals(OPEN);
    }

    /** Returns the caller's name, which is empty only without an authenticator, or throws a {@link Refusal}. */
    String authenticate(HttpRequest request) {
        if (authenticator == null) {
            return "";
        }
        String caller;
        try {
            caller = authenticator.apply(request).orElse("");
        } catch (NotAppliedException.Overloaded notReady) {
            throw new Refusal(
                    Problem.of(Problem.Code.UNAVAILABLE, "This node cannot verify credentials now. Retry, on any node.")
                            .withHeader(Problem.RETRY_AFTER, Failures.retrySeconds(notReady)));
        } catch (RuntimeException thrown) {
            // Libraries throw for a malformed or expired token, and their messages may quote it.
            LOG.debug("refused an HTTP request (authentication threw) class={}", thrown.getClass());
            caller = "";
        }
        if (caller.isEmpty()) {
            throw unauthenticated();
        }
        if (recordsCallers && !isRecordable(caller)) {
            throw new Refusal(
                    Problem.Code.FORBIDDEN,
                    "This caller's name cannot be recorded. Use credentials whose name has at most " + NAME_LENGTH_MAX
                            + " characters of valid Unicode.");
        }
        return caller;
    }

    private static boolean isRecordable(String name) {
        return name.length() <= NAME_LENGTH_MAX
                && StandardCharsets.UTF_8.newEncoder().canEncode(name);
    }

    Refusal unauthenticated() {
        String needed = bearer() ? "a valid token, sent as Authorization: Bearer TOKEN" : "valid credentials";
        return new Refusal(Problem.of(Problem.Code.UNAUTHENTICATED, "This request needs " + needed + ".")
                .withHeader("WWW-Authenticate", challenge));
    }

    /** Throws a {@link Refusal} unless the caller may send this command or query. */
    void authorize(String caller, Object request) {
        confine(caller, request);
        if (!(request instanceof Scope.OnePartition) && !rule.test(caller, request)) {
            throw new Refusal(Problem.Code.FORBIDDEN, "This caller may not make this request.");
        }
    }

    void confine(String caller, Object request) {
        if (scope != null) {
            scope.check(caller, request);
        }
    }

    Access withTokensFile(Path file) {
        TokensFile tokens = new TokensFile(
                file,
                new TokensFile.Rules("murmuration.http.tokens-file", List.of(), 1 << 20, Duration.ofSeconds(1), true));
        return withTokens(token -> tokens.find(token).map(TokensFile.Holder::name));
    }
}
