package io.murmuration.examples.ledger.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.examples.ledger.demo.Caller.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** An operation of an OpenAPI document, which decides where in a request each field goes. */
record Operation(String method, String path, JsonNode description) {
    static List<Operation> allOf(JsonNode document) {
        List<Operation> all = new ArrayList<>();
        for (var path : document.required("paths").properties()) {
            for (var method : path.getValue().properties()) {
                all.add(new Operation(method.getKey().toUpperCase(Locale.ROOT), path.getKey(), method.getValue()));
            }
        }
        return all;
    }

    /** The name of its command, query or event. */
    String type() {
        return description.path("summary").asText().replaceFirst("^Follow ", "");
    }

    boolean takes(String parameter) {
        return description.path("parameters").findValuesAsText("name").contains(parameter);
    }

    /** The extra fields go into the query or the body, even if the path has them too. */
    Response send(Caller caller, Map<String, ?> fields, Map<String, ?> extra) {
        String target = path;
        Map<String, Object> rest = new TreeMap<>(extra);
        for (var field : fields.entrySet()) {
            String variable = "{" + field.getKey() + "}";
            if (path.contains(variable)) {
                target = target.replace(variable, Caller.encode(field.getValue()));
            } else {
                rest.putIfAbsent(field.getKey(), field.getValue());
            }
        }
        boolean hasBody = description.has("requestBody");
        for (String name : List.copyOf(rest.keySet())) {
            if (!hasBody || takes(name)) {
                target += (target.contains("?") ? "&" : "?") + name + "="
                        + Caller.encode(String.valueOf(rest.remove(name)));
            }
        }
        return caller.send(method, target, hasBody ? rest : null);
    }

    @Override
    public String toString() {
        return method + " " + path;
    }
}
