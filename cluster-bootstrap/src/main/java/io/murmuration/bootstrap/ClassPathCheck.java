package io.murmuration.bootstrap;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import io.murmuration.codec.cbor.JacksonVersion;
import io.murmuration.persistence.pekko.PekkoVersion;
import java.util.List;
import java.util.Map;

/** Reports mistakes in an application's build that would otherwise surface as obscure Pekko errors. */
final class ClassPathCheck {
    /** For each library that a node needs, a key that only its {@code reference.conf} defines. */
    private static final Map<String, String> KEYS = Map.of(
            "murmuration-framework", "murmuration.election-timeout",
            "murmuration-cluster-bootstrap", "murmuration.bootstrap.storage",
            "pekko-actor", "pekko.actor.creation-timeout",
            "pekko-actor-typed", "pekko.actor.typed.restart-stash-capacity",
            "pekko-cluster", "pekko.cluster.gossip-interval",
            "pekko-persistence", "pekko.persistence.max-concurrent-recoveries",
            "pekko-remote", "pekko.remote.artery.transport",
            "pekko-serialization-jackson", "pekko.serialization.jackson.jackson-modules",
            "pekko-stream", "pekko.stream.materializer.max-input-buffer-size");

    private static final String ALIGN = "To align them, import io.murmuration:murmuration-bom in dependencyManagement,"
            + " and name no version of them yourself.";

    private ClassPathCheck() {}

    /** Throws an {@link IllegalArgumentException} with the remedy if no node can start on this class path. */
    static void requireUsable() {
        try {
            PekkoVersion.requireSupported();
            JacksonVersion.requireSupported();
        } catch (IllegalStateException unsupported) {
            throw new IllegalArgumentException(unsupported.getMessage(), unsupported);
        }
        requireReferenceFiles();
    }

    /** A shaded jar loses all but one {@code reference.conf} unless it appends them. */
    private static void requireReferenceFiles() {
        ConfigObject reference = reference();
        List<String> missing = KEYS.entrySet().stream()
                .filter(library -> !defines(reference, library.getValue()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException("The reference.conf of " + String.join(", ", missing)
                    + " is missing from the class path. A shaded jar must append all reference.conf files into"
                    + " one; with maven-shade-plugin, add an AppendingTransformer for that resource.");
        }
    }

    /** The library parses its defaults only once, but refuses those that refer to a missing file's settings. */
    private static ConfigObject reference() {
        try {
            return ConfigFactory.defaultReference().root();
        } catch (ConfigException.UnresolvedSubstitution incomplete) {
            return ConfigFactory.parseResources("reference.conf").root();
        }
    }

    /**
     * Returns the remedy if mismatched library versions prevented the creation of the ActorSystem.
     *
     * @param failure the failure's message
     * @return text to append to the message; empty if the failure has another cause
     */
    static String remedyFor(String failure) {
        if (failure.contains("requires Jackson Databind version")) {
            return ". The Jackson modules on the class path have different versions. " + ALIGN;
        }
        if (failure.contains("depend on older versions of related artifacts")) {
            return " " + ALIGN;
        }
        return "";
    }

    /** Does not resolve the configuration, which fails when a file is missing. */
    private static boolean defines(ConfigObject root, String path) {
        ConfigValue value = root;
        for (String key : ConfigUtil.splitPath(path)) {
            if (!(value instanceof ConfigObject object)) {
                return value != null;
            }
            try {
                value = object.get(key);
            } catch (ConfigException.NotResolved substitution) {
                // An application's own reference.conf may merge a substitution into this object.
                return true;
            }
        }
        return value != null;
    }
}
