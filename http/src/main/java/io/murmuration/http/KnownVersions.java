package io.murmuration.http;

import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.jspecify.annotations.Nullable;

/**
 * The versions of an answer that a caller has.
 *
 * @param all whether it has sent the wildcard
 */
record KnownVersions(Set<String> tags, boolean all) {
    static final KnownVersions NONE = new KnownVersions(Set.of(), false);

    /** A proxy that compresses responses makes their tags weak. Lists may have empty elements (RFC 9110, 5.6.1). */
    private static final Pattern ELEMENT = Pattern.compile("[ \t,]*+(?:(?:W/)?\"([^\"\\s]*+)\"[ \t]*+(?:,|$)|$)");

    private static final Pattern VERSION = Pattern.compile("[!-~]{1,128}");

    static KnownVersions of(@Nullable String version) {
        return version == null ? NONE : new KnownVersions(Set.of(version), false);
    }

    /** Reads If-None-Match (RFC 9110, 13.1.2), or throws a {@link Refusal}. */
    static KnownVersions ifNoneMatch(HttpRequest request) {
        Set<String> tags = new HashSet<>();
        for (HttpHeader header : request.getHeaders()) {
            if (header.is("if-none-match")) {
                if (header.value().equals("*")) {
                    return new KnownVersions(Set.of(), true);
                }
                addTags(header.value(), tags);
            }
        }
        return new KnownVersions(tags, false);
    }

    private static void addTags(String list, Set<String> tags) {
        Matcher element = ELEMENT.matcher(list);
        for (int at = 0; at < list.length(); at = element.end()) {
            if (!element.region(at, list.length()).lookingAt() || element.end() == at) {
                throw new Refusal(
                        Problem.Code.INVALID, "If-None-Match must be *, or a list of ETags with their quotes.");
            } else if (element.group(1) != null) {
                tags.add(element.group(1));
            }
        }
    }

    boolean contains(String version) {
        return all || tags.contains(version);
    }

    /** The version from which a wait can start without reading the answer first, or null. */
    @Nullable
    String only() {
        return tags.size() == 1
                ? tags.stream().filter(VERSION.asMatchPredicate()).findAny().orElse(null)
                : null;
    }
}
