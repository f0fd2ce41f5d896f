package io.murmuration.tool.cli;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that locates the application's classes. It defaults to CLASSPATH, which {@code java -jar} ignores. */
public final class ClassPathOption {
    @Option(
            names = "--class-path",
            paramLabel = "PATH",
            description = "The application's jars and directories, as for java -cp (default: CLASSPATH).")
    private @Nullable String given;

    /** Prefers the tool's own classes, so that it uses the library versions that it was tested with. */
    public ClassLoader loader() {
        String path = given != null ? given : System.getenv().getOrDefault("CLASSPATH", "");
        List<URL> urls = new ArrayList<>();
        for (String entry : path.split(File.pathSeparator, -1)) {
            try {
                add(entry, urls);
            } catch (IOException unreadable) {
                // The variable may be meant for another program.
                if (given != null) {
                    throw CommandException.unusable(
                            entry + " cannot be read (" + unreadable + "). Correct --class-path.");
                }
            }
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassPathOption.class.getClassLoader());
    }

    private static void add(String entry, List<URL> urls) throws IOException {
        if (entry.endsWith("*")) {
            try (DirectoryStream<Path> jars =
                    Files.newDirectoryStream(Path.of(entry.substring(0, entry.length() - 1)), "*.{jar,JAR}")) {
                for (Path jar : jars) {
                    urls.add(jar.toUri().toURL());
                }
            }
        } else if (!entry.isEmpty()) {
            urls.add(Path.of(entry).toUri().toURL());
        }
    }
}
