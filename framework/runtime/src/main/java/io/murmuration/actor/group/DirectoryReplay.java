package io.murmuration.actor.group;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.codec.GroupCodec;
import io.murmuration.codec.SerializationSettings;
import io.murmuration.core.model.Codec;
import io.murmuration.persistence.JournalInspection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of an {@link OfflineReplay} of some groups, on a temporary copy of a data directory.
 *
 * @param found whether the directory has a replica of any of them
 * @param commands how many folds of the application were compared
 * @param differences where this build would not give a logged result, once for each type of command
 * @param failure why a replica would not start or cannot read its data, or null
 */
public record DirectoryReplay(
        boolean found,
        long commands,
        boolean typesChanged,
        List<String> differences,
        @Nullable RuntimeException failure) {

    private static final String OVERRIDES = """
            murmuration.journal-plugin = murmuration.journal
            murmuration.snapshot-plugin = murmuration.snapshot-store
            murmuration.accept-changed-replay = []
            pekko.loglevel = WARNING
            """;

    /** Replays groups that have the same types, with the application's classes and {@link SerializationSettings}. */
    public static DirectoryReplay run(Path directory, List<Group<?>> groups, ClassLoader loader, Config application) {
        try (JournalInspection original = JournalInspection.of(directory);
                DirectoryCopy copy = DirectoryCopy.of(original.folder())) {
            Config settings = settings(original.node(), copy).withFallback(application);
            ActorSystem<Void> system = ActorSystem.create(
                    Behaviors.empty(),
                    "murmuration-replay",
                    BootstrapSetup.create(settings).withClassloader(loader));
            try {
                return replay(system, groups);
            } finally {
                system.terminate();
                system.getWhenTerminated().toCompletableFuture().join();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot copy " + directory + " to a temporary directory.", e);
        }
    }

    private static Config settings(String node, DirectoryCopy copy) throws IOException {
        return ConfigFactory.parseMap(Map.of(
                        "murmuration.node",
                        node,
                        "murmuration.members",
                        List.of(node),
                        "murmuration.data-dir",
                        copy.path().toString(),
                        "murmuration.entities.storage",
                        copy.hasNameEnding(".checkpoint") ? "disk" : "heap"))
                .withFallback(ConfigFactory.parseString(OVERRIDES));
    }

    private static DirectoryReplay replay(ActorSystem<?> system, List<Group<?>> groups) {
        Codec codec = GroupCodec.forGroup(system, groups.get(0));
        boolean found = false;
        long commands = 0;
        boolean typesChanged = false;
        Map<String, String> differences = new LinkedHashMap<>();
        for (Group<?> group : groups) {
            OfflineReplay.Checks checks;
            try {
                checks = OfflineReplay.run(system, group, codec);
            } catch (RuntimeException failure) {
                return new DirectoryReplay(true, commands, typesChanged, List.of(), failure);
            }
            if (checks != null) {
                found = true;
                commands += checks.commands();
                typesChanged |=
                        checks.digests().typesChanged() || checks.logged().typesChanged();
                checks.logged().differences().forEach(differences::putIfAbsent);
            }
        }
        return new DirectoryReplay(found, commands, typesChanged, List.copyOf(differences.values()), null);
    }

    /** Lists the differences, and says what they mean for a deployment. */
    public String whatDiffers() {
        return String.join(" ", differences) + " Replicas keep the logged results, so only new commands are affected."
                + " Check that you intend this change. If no command may get the old behavior after the first one has"
                + " got the new, make the change under a new machine version.";
    }

    /** Says why no command was compared, and what to do. */
    public String whyEmpty(String what) {
        return found
                ? "There is nothing to compare for " + what + ". Copy the directory of a node that has applied"
                        + " commands at feature level 6 or higher since its last snapshot or backup."
                : "There is no replica of " + what + ". Check the name and the directory.";
    }
}
