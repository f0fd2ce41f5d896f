package io.murmuration.sharding.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.BackupInfo;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.data.archive.Archive;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.sharding.ShardedGroup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the files that form one backup of a sharded service. Its JSON is a stored format.
 *
 * @param id identifies the backup, and names the subdirectory with its files
 * @param groups the backup of each shard by number, and then that of the placement group
 */
public record BackupManifest(UUID id, String service, int replicationFactor, List<BackupInfo> groups) {
    public static final String FILE = "manifest.json";
    public static final String FILES_PREFIX = "backup-";

    private static final int FORMAT = 1;
    /** Only for a partitioned service, whose group names an earlier build would report as corruption. */
    private static final int FORMAT_PARTITIONED = 2;

    private static final int BYTES_MAX = 16 << 20;

    /** The names of a service's groups, in the order of {@link #groups}. */
    public static List<String> groupNames(String service, int shards, Partitions partitions) {
        return Stream.concat(
                        IntStream.range(0, shards)
                                .mapToObj(shard -> service + "-" + shard + "-of-" + shards + partitions.suffix()),
                        Stream.of(service + "-placement"))
                .toList();
    }

    public static Path file(Path directory, UUID id, String group) {
        return directory.resolve(FILES_PREFIX + id).resolve(group + ".backup");
    }

    public int shards() {
        return groups.size() - 1;
    }

    /** The rule by which the entities were placed. */
    public Partitions partitions() {
        return Partitions.ofGroup(groups.get(0).group());
    }

    /** Such as {@code service bank with 12 shards}. */
    public String describe() {
        return String.format(Locale.ROOT, "service %s with %,d shards", service, shards())
                + (partitions().isDeclared() ? " and " + partitions() : "");
    }

    /** The file of each shard, by number. */
    public List<Path> shardFiles(Path directory) {
        return groups.subList(0, shards()).stream()
                .map(info -> file(directory, id, info.group()))
                .toList();
    }

    /** Says why a definition cannot run on this service's groups, and what to do; null if it can. */
    public @Nullable String mismatch(ShardedGroup<?> build) {
        Partitions declared = Partitions.of(build.machine());
        if (!declared.equals(partitions())) {
            return "The service " + service + " has " + partitions() + ", but this release declares " + declared
                    + ", so its nodes would be refused. Undo that, or move the data with murmuration restore --shards "
                    + build.shards() + " and this release's --definition.";
        }
        if (build.name().equals(service)
                && build.shards() == shards()
                && build.replicationFactor() == replicationFactor) {
            return null;
        }
        return "The backup is of the service " + service + " with " + shards() + " shards of " + replicationFactor
                + " replicas, but this release defines " + build.name() + " with " + build.shards() + " shards of "
                + build.replicationFactor() + ". Undo that, or move the data with murmuration restore --shards.";
    }

    public long bytes() {
        return groups.stream().mapToLong(BackupInfo::bytes).sum();
    }

    /** When the first shard was backed up. */
    public Instant taken() {
        return groups.subList(0, shards()).stream()
                .map(BackupInfo::taken)
                .min(Instant::compareTo)
                .orElseThrow();
    }

    public ObjectNode json() {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("format", partitions().isDeclared() ? FORMAT_PARTITIONED : FORMAT)
                .put("backup", id.toString())
                .put("service", service)
                .put("shards", shards())
                .put("replicationFactor", replicationFactor);
        put(json, partitions());
        ArrayNode array = json.putArray("groups");
        groups.forEach(info -> put(array.addObject(), info));
        return json;
    }

    public static void put(ObjectNode json, BackupInfo info) {
        json.put("group", info.group()).put("groupId", info.groupId()).put("index", info.index());
        json.put("taken", info.taken().toString()).put("bytes", info.bytes());
    }

    /** Adds nothing for a service without partitions. */
    public static void put(ObjectNode json, Partitions partitions) {
        if (partitions.isDeclared()) {
            json.put("partitionedAt", String.valueOf(partitions.separator()));
        }
    }

    /**
     * Reads the value that {@link #put(ObjectNode, Partitions)} has added, or throws {@link IllegalArgumentException}.
     */
    public static Partitions partitionsAt(@Nullable String separator) {
        if (separator != null && separator.length() != 1) {
            throw new IllegalArgumentException("A separator is one character.");
        }
        return separator == null ? Partitions.NONE : Partitions.at(separator.charAt(0));
    }

    /** Fails with a message for the operator. */
    public static BackupManifest read(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.isRegularFile(file) && Archive.isArchive(directory)) {
            throw new IOException(directory + " is an archive of backup --follow. First turn it into a backup with"
                    + " murmuration restore " + directory + " --until latest --out BACKUP, or with another time.");
        }
        if (!Files.isRegularFile(file)) {
            throw new IOException(directory + " is a directory without " + FILE + ", so it is not a complete backup of"
                    + " a sharded service. Name the directory that was given to --out, or a backup file.");
        }
        if (!Files.isReadable(file)) {
            throw new IOException("This user may not read " + file + ".");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return parse(file, new ObjectMapper(Parsers.json()).readTree(in.readNBytes(BYTES_MAX)));
        } catch (JsonProcessingException | DateTimeParseException | IllegalArgumentException malformed) {
            throw invalid(file, "it is truncated or malformed");
        }
    }

    private static BackupManifest parse(Path file, JsonNode json) throws IOException {
        if (json.path("format").asInt() > FORMAT_PARTITIONED) {
            throw new IOException(
                    file + " has format version " + json.path("format").asInt() + ", but this build" + " reads version "
                            + FORMAT_PARTITIONED + ". Use the build that wrote it, or a later one.");
        }
        String service = json.path("service").asText();
        int shards = json.path("shards").asInt();
        int factor = json.path("replicationFactor").asInt();
        if (json.path("format").asInt() < FORMAT
                || !service.matches("[A-Za-z0-9_-]{1,64}")
                || shards < 1
                || shards > ShardedGroup.SHARDS_MAX
                || factor < 1
                || factor > ShardedGroup.REPLICAS_MAX) {
            throw invalid(file, "its format, service, shard count or replication factor is missing or out of range");
        }
        List<BackupInfo> groups = new ArrayList<>();
        for (JsonNode group : json.path("groups")) {
            groups.add(new BackupInfo(
                    group.path("group").asText(),
                    group.path("groupId").asText(),
                    group.path("index").asLong(),
                    Instant.parse(group.path("taken").asText()),
                    group.path("bytes").asLong()));
        }
        Partitions partitions = partitionsAt(json.path("partitionedAt").textValue());
        if (!groups.stream().map(BackupInfo::group).toList().equals(groupNames(service, shards, partitions))) {
            throw invalid(file, "it does not list the " + shards + " shards and the placement group of " + service);
        }
        return new BackupManifest(UUID.fromString(json.path("backup").asText()), service, factor, List.copyOf(groups));
    }

    private static IOException invalid(Path file, String why) {
        return new IOException(file + " is not a valid manifest: " + why + ". Copy it again, or use another backup.");
    }
}
