package io.murmuration.bootstrap.admin;

import io.murmuration.DeclinedException;
import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.bootstrap.admin.json.NodeDocuments.ApiError;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RetryAfter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An error of the admin API, with its HTTP status and its code for programs. */
final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final Logger LOG = LoggerFactory.getLogger(ApiException.class);

    private final int status;
    private final String code;

    ApiException(int status, String code, String message) {
        super(message);
        this.status = status;
        this.code = code;
    }

    static ApiException badRequest(String message) {
        return new ApiException(400, "bad_request", message);
    }

    static ApiException declined(String message) {
        return new ApiException(409, "declined", message);
    }

    static ApiException busy(String message) {
        return new ApiException(429, "busy", message);
    }

    static ApiException failed(String message) {
        return new ApiException(500, "failed", message);
    }

    static ApiException noLeader(String message) {
        return new ApiException(503, "no_leader", message);
    }

    static ApiException outcomeUnknown(String message) {
        return new ApiException(504, "outcome_unknown", message);
    }

    /** Translates the failure of a stage. */
    static ApiException of(Throwable failure) {
        Throwable cause = unwrap(failure);
        String message = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        if (cause instanceof ApiException known) {
            return known;
        } else if (cause instanceof DeclinedException) {
            return declined(message);
        } else if (cause instanceof NotAppliedException.NoLeader) {
            return noLeader(message);
        } else if (cause instanceof NotAppliedException.Overloaded) {
            return busy(message);
        } else if (cause instanceof NotAppliedException) {
            return new ApiException(503, "unavailable", message);
        } else if (cause instanceof OutcomeUnknownException) {
            return outcomeUnknown(message);
        }
        LOG.warn("An admin request failed.", cause);
        return failed(message);
    }

    static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    static String messageOf(Throwable failure) {
        return String.valueOf(unwrap(failure).getMessage());
    }

    HttpResponse response() {
        HttpResponse response = Documents.response(status, new ApiError(String.valueOf(getMessage()), code));
        return status == 429 ? response.addHeader(RetryAfter.create(1L)) : response;
    }
}
