package io.murmuration.examples.bank.node;

import io.murmuration.examples.bank.fleet.FleetException;
import io.murmuration.persistence.JournalInspection;
import io.murmuration.persistence.StorageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Refuses a data directory of the other kind of bank, or of another number of shards, without writing to it. A node
 * would otherwise start and then not serve, with a remedy that does not name the options of this example.
 */
public final class StoredShards {
    /** The persistence id of a replica of the unsharded bank, of a shard, or of the placement group. */
    private static final Pattern REPLICA =
            Pattern.compile("murmuration\\|bank(?:-[0-9]+-of-(?<shards>[0-9]{1,5})|(?<placement>-placement))?\\|.*");

    private StoredShards() {}

    /**
     * Checks a node's data directory.
     *
     * @param data the directory, which need not exist
     * @param shards the number of shards that the node is about to start with, or 0 for an unsharded bank
     * @throws FleetException if the directory holds another bank
     */
    public static void require(Path data, int shards) {
        String problem = null;
        for (String id : persistenceIds(data)) {
            Matcher replica = REPLICA.matcher(id);
            if (!replica.matches()) {
                continue;
            }
            String stored = replica.group("shards");
            if (stored != null && Integer.parseInt(stored) != shards) {
                problem =
                        "a bank with " + stored + " shards, and that number is fixed; start it with --shards " + stored;
                break;
            } else if (replica.group("placement") != null && shards == 0) {
                problem = "a sharded bank; start it with its --shards";
            } else if (stored == null && replica.group("placement") == null && shards > 0) {
                problem = "an unsharded bank, which cannot be split; start it without --shards";
            }
        }
        if (problem != null) {
            throw new FleetException(data + " holds " + problem + ", or choose another directory with --dir.");
        }
    }

    private static List<String> persistenceIds(Path data) {
        if (!Files.isDirectory(data.resolve("journal"))) {
            return List.of();
        }
        try (JournalInspection journal = JournalInspection.of(data)) {
            return journal.streams().stream()
                    .map(JournalInspection.Stream::persistenceId)
                    .toList();
        } catch (StorageException unusable) {
            // The start reports a directory that is in use or unreadable.
            return List.of();
        }
    }
}
