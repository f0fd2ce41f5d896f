package io.murmuration.tool.sql;

import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.ShellWords;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/** Finds DuckDB's driver. The tool does not contain it, because nodes carry the tool. */
public final class DuckDriver {
    private static final String CLASS = "org.duckdb.DuckDBDriver";

    private DuckDriver() {}

    /** Tries the given jar, or else the class path and the directory of the tool's jar. */
    public static Driver load(@Nullable Path given) throws IOException {
        String version = ResourceBundle.getBundle("murmuration.build").getString("duckdb.version");
        ClassLoader own = DuckDriver.class.getClassLoader();
        Path directory = directoryOfTool();
        Path jar = given != null ? given : directory.resolve("duckdb_jdbc-" + version + ".jar");
        String fetch = "fetch it with: mvn -q dependency:copy -Dartifact=org.duckdb:duckdb_jdbc:" + version + " "
                + ShellWords.join(List.of("-DoutputDirectory=" + directory));
        Driver driver;
        try {
            // It is never closed, because the native library stays loaded.
            ClassLoader loader = given == null && own.getResource(CLASS.replace('.', '/') + ".class") != null
                    ? own
                    : new URLClassLoader(new URL[] {jar.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
            driver = (Driver) loader.loadClass(CLASS).getConstructor().newInstance();
        } catch (ReflectiveOperationException missing) {
            throw CommandException.unusable(
                    "SQL needs DuckDB's driver, which is not at " + jar + ". Name its jar with --driver, or " + fetch);
        }
        // The driver itself reports the same version in every release.
        try (Connection connection = driver.connect("jdbc:duckdb:", new Properties())) {
            String found = connection.getMetaData().getDatabaseProductVersion();
            if (!isCompatible(found, version)) {
                throw CommandException.unusable("SQL needs DuckDB's driver " + version + ", but found " + found
                        + ". Name the right jar with --driver, or leave that option out and " + fetch);
            }
        } catch (SQLException unusable) {
            throw new IOException("DuckDB cannot start: " + unusable.getMessage(), unusable);
        }
        return driver;
    }

    /** Another major version has another syntax tree, in which {@link ConstantCheck} would find nothing to refuse. */
    static boolean isCompatible(String found, String built) {
        return found.startsWith("v" + built.substring(0, built.indexOf('.') + 1));
    }

    private static Path directoryOfTool() {
        try {
            return Objects.requireNonNull(Path.of(DuckDriver.class
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .getParent());
        } catch (URISyntaxException | RuntimeException notAFile) {
            return Path.of("").toAbsolutePath();
        }
    }
}
