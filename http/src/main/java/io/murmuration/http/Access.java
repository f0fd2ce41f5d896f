package io.murmuration.http;

import io.murmuration.security.TokensFile;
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
 * @param scope tests a caller and a partition; null if callers are not confined
 */
record Access(
        @Nullable Function<HttpRequest, Optional<String>> authenticator,
        String challenge,
        BiPredicate<String, Object> rule,
        @Nullable BiPredicate<String, String> scope,
        boolean recordsCallers) {
    static final Access OPEN = new Access(null, "", (caller, request) -> true, null, false);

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

    Access withScope(BiPredicate<String, String> allowed) {
        Objects.requireNonNull(allowed, "allowed");
        return new Access(authenticator, challenge, rule, scope == null ? allowed : scope.and(allowed), recordsCallers);
    }

    Access withRecordedCallers() {
        return new Access(authenticator, challenge, rule, scope, true);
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
        } catch (RuntimeException thrown) {
            // Libraries throw for a malformed or expired token, and their messages may quote it.
            LOG.debug("refused an HTTP request (authentication threw) class={}", thrown.getClass());
            caller = "";
        }
        if (caller.isEmpty()) {
            String needed = bearer() ? "a valid token, sent as Authorization: Bearer TOKEN" : "valid credentials";
            throw new Refusal(Problem.of(Problem.Code.UNAUTHENTICATED, "This request needs " + needed + ".")
                    .withHeader("WWW-Authenticate", challenge));
        }
        return caller;
    }

    /** Throws a {@link Refusal} unless the caller may send this command or query. */
    void authorize(String caller, Object request) {
        if (!rule.test(caller, request)) {
            throw new Refusal(Problem.Code.FORBIDDEN, "This caller may not make this request.");
        }
    }

    Access withTokensFile(Path file) {
        TokensFile tokens = new TokensFile(
                file,
                new TokensFile.Rules("murmuration.http.tokens-file", List.of(), 1 << 20, Duration.ofSeconds(1), true));
        return withTokens(token -> tokens.find(token).map(TokensFile.Holder::name));
    }
}
