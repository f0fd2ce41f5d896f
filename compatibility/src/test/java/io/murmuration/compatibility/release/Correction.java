package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Replaces recorded lines that show a bug of a release. A JSON field is written as {@code DOCUMENT: FIELD}.
 *
 * @param file the name of the record, in any release
 * @param wrong the lines that this build must no longer show
 * @param right the lines that it must show instead
 */
record Correction(String file, String reason, List<String> wrong, List<String> right) {
    /** Oldest first, because a later one may correct an earlier one. */
    static final List<Correction> ALL = List.of(
            ofJson(
                    "http 200 OpenAPI",
                    "A request may have a number for a long, so it cannot share the schema of a reply.",
                    List.of(".components.schemas.Echo.properties.values.$ref \"#/components/schemas/Values\""),
                    List.of(".components.schemas.Echo.properties.values.$ref \"#/components/schemas/ValuesInput\"")),
            ofJson(
                    "http page with limit 0",
                    "The limit is the caller's mistake, not a failure of the service.",
                    List.of(".code 500", problem("failed")),
                    List.of(".code 400", problem("invalid"))),
            ofJson(
                    "http gzip body",
                    "The body is valid. The API does not support its encoding.",
                    List.of(".code 400", problem("invalid")),
                    List.of(".code 415", problem("unsupported-encoding"))),
            ofJson(
                    "http position of another range",
                    "An empty last page tells the caller that there are no such rows.",
                    List.of(".code 200"),
                    List.of(".code 400", problem("invalid"), ".outcome \"not-applied\"")),
            ofJson(
                    "http wait with Connection close",
                    "The node is not stopping, and the caller still waits for its response.",
                    List.of(".code 503"),
                    List.of(".code 200")),
            ofJson(
                    "exit of journal dump --class-path",
                    "The manual offers this option, but only the launcher script took it.",
                    List.of(".code 2"),
                    List.of(".code 0")));

    Correction {
        assertThat(reason).as("the reason for correcting %s", wrong).isNotBlank();
        assertThat(wrong).as("the lines to correct").isNotEmpty();
        assertThat(right).as("the replacement of %s", wrong).isNotEmpty().doesNotContainAnyElementsOf(wrong);
    }

    private static Correction ofJson(String document, String reason, List<String> wrong, List<String> right) {
        UnaryOperator<List<String>> inDocument =
                fields -> fields.stream().map(field -> document + ": " + field).toList();
        return new Correction("json.txt", reason, inDocument.apply(wrong), inDocument.apply(right));
    }

    private static String problem(String code) {
        return ".type \"urn:murmuration:problem:" + code + "\"";
    }
}
