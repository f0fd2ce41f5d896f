package io.murmuration.compatibility.release;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.stream.Stream;

/** Calls the admin API of one node, directly or with {@code murmuration}, and adds the documents to a survey. */
record AdminClient(JsonSurvey survey, URI management) {
    /** The option that sends a command to the node. */
    String url() {
        return "--url=" + management;
    }

    void onGroup(String group, String command, String... arguments) {
        Stream<String> target = Stream.of(url(), "--group=" + group);
        survey.tool(command, 0, Stream.concat(target, Stream.of(arguments)).toArray());
    }

    JsonNode get(String path) {
        return survey.request(nameOf("GET", path), 200, request(path, null));
    }

    JsonNode post(String path, String body) {
        return survey.request(nameOf("POST", path), 200, request(path, body));
    }

    /** The name of a route's document, for a path below {@code /murmuration/}. */
    static String nameOf(String method, String path) {
        return "admin " + method + " /"
                + path.replaceFirst("\\?.*", "").replaceFirst("^(group|service|feed|store)s/[^/]+", "$1s/{$1}");
    }

    HttpRequest.Builder request(String path, String body) {
        return request(management, path, body);
    }

    /** A GET if the body is null. Single quotes in the body stand for double ones. */
    static HttpRequest.Builder request(URI management, String path, String body) {
        URI api = management.resolve("/murmuration/");
        return (body == null ? Requests.get(api, path) : Requests.post(api, path, body.replace('\'', '"')))
                .header("Authorization", "Bearer " + ServerProcess.ADMIN_TOKEN);
    }
}
