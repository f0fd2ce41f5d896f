package io.murmuration.examples.bank.launcher;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.examples.bank.http.PageFiles;
import io.murmuration.examples.bank.http.Problem;

/** A response of the launcher's server. */
record Response(int status, String contentType, String body) {
    static Response json(int status, JsonNode json) {
        return new Response(status, status < 400 ? "application/json" : "application/problem+json", json.toString());
    }

    static Response of(Problem problem) {
        return json(problem.status(), problem.json());
    }

    static Response of(PageFiles.File file) {
        return new Response(200, file.contentType(), file.text());
    }
}
