package io.murmuration.http;

import com.fasterxml.classmate.ResolvedType;
import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.http.json.Shapes;
import io.murmuration.http.json.Types;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The response with which an {@link HttpApi} reports a failed call, for the application's own routes and controllers.
 *
 * @param status the HTTP status
 * @param headers includes {@code Content-Type}, and {@code Retry-After} if a retry can help
 * @param body an RFC 9457 problem in JSON, to be sent in UTF-8
 */
public record ProblemResponse(int status, Map<String, String> headers, String body) {
    private static final Failures FAILURES = new Failures("application");

    private static final ClassValue<Optional<Operation.Output>> REJECTIONS = new ClassValue<>() {
        @Override
        protected Optional<Operation.Output> computeValue(Class<?> rejection) {
            // The command is unknown here. It usually declares the sealed interface, if there is one.
            for (Class<?> declared : Stream.concat(SealedTypes.familiesOf(rejection).stream(), Stream.of(rejection))
                    .toList()) {
                try {
                    ResolvedType type = Types.of(declared);
                    return Optional.of(
                            new Operation.Output(type, Shapes.ofReplies().of(type, declared.getName())));
                } catch (IllegalArgumentException noJsonForm) {
                    // The problem still has the reason.
                }
            }
            return Optional.empty();
        }
    };

    private record OwnRoute(String name, Operation.@Nullable Output rejection) implements Failures.Source {}

    /**
     * Describes the failure of a command or query. A cause that is not meant for callers is logged instead.
     *
     * @param failure may be inside a {@link CompletionException} or an {@link ExecutionException}
     * @param path the request's path, for the log
     * @return nothing unless it is a {@link NotAppliedException} or an {@link OutcomeUnknownException}
     */
    public static Optional<ProblemResponse> of(Throwable failure, String path) {
        Throwable cause = failure.getCause();
        if (cause != null && (failure instanceof CompletionException || failure instanceof ExecutionException)) {
            return of(cause, path);
        } else if (!(failure instanceof NotAppliedException || failure instanceof OutcomeUnknownException)) {
            return Optional.empty();
        }
        Operation.Output rejection = failure instanceof NotAppliedException.Rejected rejected
                ? rejected.value(Object.class)
                        .map(SealedTypes::classOf)
                        .flatMap(REJECTIONS::get)
                        .orElse(null)
                : null;
        Problem problem = FAILURES.toProblem(
                failure, new OwnRoute(path.replaceFirst("^/", ""), rejection), Problem.Outcome.NOT_APPLIED);
        Map<String, String> headers = new HashMap<>(problem.headers());
        headers.putAll(Map.of("Content-Type", "application/problem+json", "Cache-Control", "no-store"));
        return Optional.of(new ProblemResponse(problem.code().status, Map.copyOf(headers), problem.toJson()));
    }
}
