package io.murmuration.actor.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigRenderOptions;
import io.murmuration.actor.driver.ScanNotes;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link ScanNotes} of a group in {@code scans/GROUP} of the data directory. They need no fsync.
 *
 * <p>A note holds only under the application's settings and the environment with which it was written, because an
 * index's function may read them. They differ between nodes, so the digest of a release cannot cover them.
 */
record ScanNoteFile(Path file, String settingsHash) implements ScanNotes {
    static final String DIRECTORY = "scans";

    private static final Logger LOG = LoggerFactory.getLogger(ScanNoteFile.class);
    private static final int BYTES_MAX = 256;

    /** The JVM's system properties, some of which differ at each start. A file may have other such settings. */
    private static final Pattern OF_THE_JVM = Pattern.compile("(java|jdk|sun|os|user|config)\\..*|PID");

    /** The variables of the framework, and those that shells, systemd and Kubernetes change at each start. */
    private static final Pattern NOT_ITS_VARIABLES = Pattern.compile("(MURMURATION|SSH|XDG|SYSTEMD|WATCHDOG)_.*"
            + "|_|SHLVL|OLDPWD|INVOCATION_ID|JOURNAL_STREAM|HOSTNAME|POD_IP");

    ScanNoteFile(Path file, Config config) {
        this(file, config, System.getenv());
    }

    ScanNoteFile(Path file, Config config, Map<String, String> environment) {
        this(file, hashOf(config, environment));
    }

    private static String hashOf(Config config, Map<String, String> environment) {
        Map<String, String> variables = new TreeMap<>(environment);
        variables.keySet().removeIf(NOT_ITS_VARIABLES.asMatchPredicate());
        Map<String, String> settings = new TreeMap<>();
        config.withoutPath("murmuration")
                .withoutPath("pekko")
                .entrySet()
                .forEach(each -> settings.put(each.getKey(), each.getValue().render(ConfigRenderOptions.concise())));
        settings.keySet().removeIf(path -> OF_THE_JVM.matcher(path).matches() && System.getProperty(path) != null);
        return UUID.nameUUIDFromBytes((settings + " " + variables).getBytes(UTF_8)) + "\n";
    }

    @Override
    public String read() {
        try {
            String text = Files.size(file) > BYTES_MAX ? "" : Files.readString(file);
            if (text.startsWith(settingsHash)) {
                return text.substring(settingsHash.length());
            }
            // Results do not name their settings, so a return to the earlier ones must not revive the note.
            Files.delete(file);
            return "";
        } catch (IOException missingOrDamaged) {
            return "";
        }
    }

    @Override
    public void write(String note) {
        try {
            if (note.isEmpty()) {
                Files.deleteIfExists(file);
                return;
            }
            // A late job must not create a data directory that has been removed.
            createIfMissing(file.resolveSibling(""));
            Files.writeString(file, settingsHash + note);
        } catch (IOException e) {
            LOG.debug("could not note a scan in {}", file, e);
        }
    }

    private static void createIfMissing(Path directory) throws IOException {
        try {
            Files.createDirectory(directory);
        } catch (FileAlreadyExistsException existing) {
            // If it is no directory, the write fails.
        }
    }
}
