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
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that locates the application's classes. It defaults to CLASSPATH, which {@code java -jar} ignores. */
public final class ClassPathOption {
    @Option(
            names = "--class-path",
            paramLabel = "PATH",
            description = "The application's Spring Boot jar, or its jars and directories as for java -cp"
                    + " (default: CLASSPATH).")
    private @Nullable String given;

    /**
     * Prefers the tool's own classes, so that it uses the library versions that it was tested with. It also becomes the
     * context class loader for the rest of the command, because application code finds its resources through that.
     */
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
        ClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), ClassPathOption.class.getClassLoader());
        Thread.currentThread().setContextClassLoader(loader);
        return loader;
    }

    private static void add(String entry, List<URL> urls) throws IOException {
        if (entry.endsWith("*")) {
            try (DirectoryStream<Path> jars =
                    Files.newDirectoryStream(Path.of(entry.substring(0, entry.length() - 1)), "*.{jar,JAR}")) {
                for (Path jar : jars) {
                    add(jar, urls);
                }
            }
        } else if (!entry.isEmpty()) {
            add(Path.of(entry), urls);
        }
    }

    private static void add(Path entry, List<URL> urls) throws IOException {
        urls.add(entry.toUri().toURL());
        try {
            for (Path nested : Files.isRegularFile(entry) ? BootJar.unpack(entry) : List.<Path>of()) {
                urls.add(nested.toUri().toURL());
            }
        } catch (ZipException notAJar) {
            // Like java -cp, because Maven's class paths can list POM files.
            if (entry.toString().endsWith(".jar")) {
                System.err.println(
                        entry + " is ignored, because it is not a valid jar (" + notAJar.getMessage() + ").");
            }
        }
    }
}
