package io.murmuration.http;

import io.murmuration.http.json.PathValues;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The method and path that {@link HttpApi#at} has given to an operation or a feed. */
record DeclaredPath(String method, PathTemplate path) {
    /** A literal segment needs no percent-encoding, so it has one spelling once Pekko HTTP has parsed it. */
    private static final Pattern FORM = Pattern.compile("(\\S+) ((?:/(?:\\.*[\\w~-][\\w.~-]*|\\{[^{}/\\s]+}))+)");

    static DeclaredPath of(Operation operation, String text) {
        List<String> methods =
                operation.kind().isCommand() ? List.of("POST", "PUT", "PATCH", "DELETE") : List.of("GET", "POST");
        return parse(operation.type(), text, methods, PathValues.candidates(operation.request()));
    }

    static DeclaredPath of(ExposedFeed feed, String text) {
        return parse(feed.type(), text, List.of("GET"), List.of());
    }

    private static DeclaredPath parse(Class<?> type, String text, List<String> methods, List<String> candidates) {
        String refused = "The HTTP API cannot serve " + type.getSimpleName() + " at \"" + text + "\". ";
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new IllegalArgumentException(refused + "Write a method and a path, such as \"" + methods.get(0)
                    + " /v1/accounts/{account}\". Each segment is one variable, or consists of ASCII letters, digits"
                    + " and -._~. It cannot be empty, or have only dots.");
        }
        if (!methods.contains(form.group(1))) {
            throw new IllegalArgumentException(refused + "Use the method " + String.join(" or ", methods) + ".");
        }
        PathTemplate path = PathTemplate.of(form.group(2));
        List<String> variables = path.variables();
        if (!candidates.containsAll(variables) || Set.copyOf(variables).size() < variables.size()) {
            throw new IllegalArgumentException(refused
                    + "Each variable must name a different component of a command or query, which is a string, number"
                    + " or boolean in JSON. "
                    + (candidates.isEmpty() ? "Remove the variables." : "Choose from " + candidates + "."));
        }
        return new DeclaredPath(form.group(1), path);
    }

    /** Whether the other components are in the body. Proxies may drop that of a DELETE (RFC 9110, 9.3.5). */
    static boolean hasBody(String method) {
        return method.equals("POST") || method.equals("PUT") || method.equals("PATCH");
    }
}
