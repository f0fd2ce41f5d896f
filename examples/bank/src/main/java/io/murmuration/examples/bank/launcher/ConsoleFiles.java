package io.murmuration.examples.bank.launcher;

import io.murmuration.examples.bank.http.PageFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Properties;

/** Finds the group view's files on the class path, so that the page also loads while no node is running. */
final class ConsoleFiles {
    private static final String CONSOLE = "/murmuration/console/";
    private static final String UPLOT = CONSOLE + "uplot/";

    private ConsoleFiles() {}

    static Optional<PageFiles.File> find(String path) {
        if (path.startsWith(UPLOT)) {
            String directory = "/META-INF/resources/webjars/uplot/" + uplotVersion() + "/dist/";
            return PageFiles.read(directory, path.substring(UPLOT.length()));
        }
        return path.startsWith(CONSOLE) ? PageFiles.read(CONSOLE, path.substring(CONSOLE.length())) : Optional.empty();
    }

    private static String uplotVersion() {
        try (InputStream in =
                ConsoleFiles.class.getResourceAsStream("/META-INF/maven/org.webjars.npm/uplot/pom.properties")) {
            Properties properties = new Properties();
            if (in != null) {
                properties.load(in);
            }
            return properties.getProperty("version", "missing");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
