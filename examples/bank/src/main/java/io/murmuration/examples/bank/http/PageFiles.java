package io.murmuration.examples.bank.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files of the bank's page, which both the nodes and {@code bank up} serve. */
public final class PageFiles {
    /** The headers of every file. A page that framed this one could trick a user into clicking its buttons. */
    public static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
            "X-Frame-Options",
            "DENY",
            "X-Content-Type-Options",
            "nosniff",
            "Cache-Control",
            "no-cache");

    /**
     * The page sends this in the header {@code Prefer} to get problems with status 200. Browsers log every 4xx and 5xx
     * as an error, although a refused payment or a missing quorum is an ordinary result for the page.
     */
    public static final String STATUS_IN_BODY = "status-in-body";

    private static final Pattern NAME = Pattern.compile("[\\w-]+(?:\\.[\\w-]+)*\\.(html|js|css|svg)");
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");

    private PageFiles() {}

    /**
     * A text file.
     *
     * @param contentType its media type and character set
     * @param text its contents
     */
    public record File(String contentType, String text) {}

    /**
     * Finds a file of the page.
     *
     * @param path a request's path
     * @return the file, or empty
     */
    public static Optional<File> find(String path) {
        if (path.equals("/")) {
            return read("/page/", "index.html");
        }
        return path.startsWith("/page/") && !path.endsWith(".html")
                ? read("/page/", path.substring("/page/".length()))
                : Optional.empty();
    }

    /**
     * Reads a file from the class path.
     *
     * @param directory an absolute resource path that ends with a slash
     * @param name a file name from a request
     * @return the file, or empty if it does not exist or the name is not that of a web file in this directory
     */
    public static Optional<File> read(String directory, String name) {
        Matcher matcher = NAME.matcher(name);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        try (InputStream in = PageFiles.class.getResourceAsStream(directory + name)) {
            return in == null
                    ? Optional.empty()
                    : Optional.of(new File(
                            TYPES.get(matcher.group(1)) + "; charset=UTF-8",
                            new String(in.readAllBytes(), StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
