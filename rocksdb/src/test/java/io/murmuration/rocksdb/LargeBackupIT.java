package io.murmuration.rocksdb;

import static io.murmuration.rocksdb.Balances.LONG;
import static io.murmuration.rocksdb.Balances.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.BackupInfo;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.actor.format.BackupFormat;
import io.murmuration.actor.format.SnapshotFormat;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableReader;
import io.murmuration.core.model.table.TableWriter;
import io.murmuration.machine.Entities;
import io.murmuration.persistence.JournalInspection;
import io.murmuration.persistence.JournalInspection.SnapshotEntry;
import io.murmuration.persistence.OfflineStorage;
import io.murmuration.rocksdb.Account.Balance;
import io.murmuration.rocksdb.Account.Deposit;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.pekko.stream.javadsl.FileIO;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Enlarges a real backup, and passes it through commands that have 64 MiB of heap. */
@Tag("slow")
final class LargeBackupIT {

    private static final String GROUP = "accounts";

    @TempDir
    private Path folder;

    private Path file;
    private BackupInfo info;
    private long checksum;
    private Blocks head;
    private byte[] entity;

    @BeforeEach
    void backUpOneEntity() throws IOException {
        file = folder.resolve("backup");
        try (LocalCluster cluster = new LocalCluster(Files.createDirectory(folder.resolve("original")), 1)) {
            Replica<Entities<Account>> replica = cluster.start(1, "disk").start(Group.of(GROUP, Account.machine()));
            join(replica.ask(new Deposit("a", 7, "x".repeat(100_000)), LONG));
            join(join(replica.admin().backup(LONG))
                    .source()
                    .runWith(FileIO.toPath(file), cluster.node(1).system()));
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        info = BackupFormat.read(file, bytes);
        Blocks snapshot = Blocks.of(bytes.toByteArray());
        List<Row> rows = new ArrayList<>();
        TableReader reader = new TableReader(rows::add);
        reader.feed(snapshot);
        checksum = snapshot.checksum();
        head = reader.finish().head();
        entity = rows.get(0).value();
    }

    @Test
    void moreThan2GibOfEntitiesAreRestoredBackedUpAndRecovered() throws IOException {
        int rows = 21_600;
        rewrite(head, rows);
        assertThat(Files.size(file)).isGreaterThan(1L << 31);
        int port = FreePorts.take(1).get(0);
        Path token = Files.writeString(folder.resolve("token"), "test-token");

        try (LocalCluster cluster = new LocalCluster(folder, 1)) {
            restore(cluster.dataDirectory(1));
            Files.delete(file);
            Replica<Entities<Account>> replica = cluster.start(
                            1,
                            "disk",
                            "-Dmurmuration.entities.memory-max=64MiB",
                            "-Dmurmuration.bootstrap.management=on",
                            "-Dmurmuration.admin.token=test-token",
                            "-Dpekko.management.http.hostname=127.0.0.1",
                            "-Dpekko.management.http.port=" + port)
                    .start(Group.of(GROUP, Account.machine()));
            assertThat(join(replica.query(new Balance(key(rows - 1)), LONG.multipliedBy(4))))
                    .isEqualTo(7);
            Cli.exits(0, "backup", "--out", file, "--url=http://127.0.0.1:" + port, "--token-file", token);
        }
        Cli.exits(0, "recover", "--data-dir", folder.resolve("n1"), "--group", GROUP, "--confirm", GROUP);
        assertThat(Cli.exits(0, "check-backup", file)).contains("is intact", "21,600 entities");
        assertThat(Files.size(file)).isGreaterThan(1L << 31);
    }

    /** The commands do not decode a head, so any bytes can stand for its timers and keys. */
    @Test
    void aHeadLargerThanTheHeapIsEnclosedUnchanged() throws IOException {
        byte[] padding = new byte[70 << 20];
        new Random(1).nextBytes(padding);
        Blocks large = Blocks.of(head.joined(), padding);
        rewrite(large, 3);
        Path directory = folder.resolve("n1");

        restore(directory);

        Blocks restored = storedEnvelope(directory).head();
        assertThat(SnapshotFormat.successor(restored).previous()).isEqualTo(large);
    }

    private void restore(Path directory) {
        Cli.exits(0, "restore", file, "--data-dir", directory, "--node=n1", "--members=n1");
    }

    private static TableEnvelope storedEnvelope(Path directory) throws IOException {
        SnapshotEntry stored;
        try (JournalInspection inspection = JournalInspection.of(directory)) {
            stored = inspection.snapshots().get(0);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream((int) stored.bytes());
        try (OfflineStorage storage = OfflineStorage.open(directory, "n1")) {
            storage.copySnapshot(stored.persistenceId(), stored.sequenceNr(), bytes);
        }
        return TableEnvelope.of(Blocks.of(bytes.toByteArray()));
    }

    /** Every snapshot of entities has the same checksum, because it ends with its own. */
    private void rewrite(Blocks newHead, int count) throws IOException {
        Iterator<Row> rows = IntStream.range(0, count)
                .mapToObj(number -> new Row(key(number).getBytes(StandardCharsets.UTF_8), entity))
                .iterator();
        long rowBytes = (long) count * Row.size(key(0).getBytes(StandardCharsets.UTF_8), entity);
        long size = TableEnvelope.PREFIX_BYTES + newHead.size() + rowBytes + Integer.BYTES;
        SnapshotId id = new SnapshotId(new Peer("n1", UUID.randomUUID()), info.index(), checksum);
        Held held = new Held(id, new EntryId(info.index(), 1), size);
        try (OutputStream out = Files.newOutputStream(file);
                TableWriter writer = new TableWriter(
                        new TableEnvelope(count, rowBytes, "", newHead), () -> rows.hasNext() ? rows.next() : null)) {
            out.write(BackupFormat.header(GROUP, UUID.fromString(info.groupId()), held, null, 0)
                    .file()
                    .joined());
            while (writer.position() < size) {
                out.write(writer.next(256 << 10));
            }
        }
    }

    private static String key(int number) {
        return "account-" + (100_000 + number);
    }
}
