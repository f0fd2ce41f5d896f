package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.murmuration.BackupInfo;
import io.murmuration.actor.format.SnapshotFormat;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.MachineSettings;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.entities.LengthDigest;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.result.ResultWriter;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableWriter;
import io.murmuration.data.BackupRows;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.machine.spi.Relayed;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.sharding.shard.ShardGroups;
import io.murmuration.tool.backup.BackupSource;
import io.murmuration.tool.cli.ByteProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;

/** Applies entries to the production state of each shard, and delivers their commands when a test says so. */
final class FoldedService {
    final Layout layout;
    final List<AppliedState<?>> shards = new ArrayList<>();
    private final Application application;
    final Codec codec;
    private final long[] clocks;

    FoldedService(Application application, Layout layout, Random random) {
        this(application, layout, random, FeatureLevel.LATEST);
    }

    FoldedService(Application application, Layout layout, Random random, int level) {
        this.application = application;
        this.layout = layout;
        this.codec = application.codecOf(layout);
        this.clocks = new long[layout.groups()];
        for (int shard = 0; shard < layout.groups(); shard++) {
            StateMachine<?> machine = layout.isSharded()
                    ? ShardGroups.machinesOf(application.service(layout)).apply(shard)
                    : application.machine;
            shards.add(start(machine, new UUID(random.nextLong(), 1), level));
            fold(shard, new Payload.NoOp());
            if (application.hasEntities() && level >= FeatureLevel.LOGGED_RESULTS) {
                fold(
                        shard,
                        new Payload.SchemaChanged(
                                shards.get(shard).schema().description().text()));
            }
        }
    }

    private <S> AppliedState<S> start(StateMachine<S> machine, UUID id, int level) {
        return new AppliedState<>(
                new Blueprint<>("g", new Peer("n1", id), machine, codec, MachineSettings.DEFAULT).withId(id),
                Members.NONE.withFeatureLevel(level),
                machine.initial());
    }

    int shardOf(String key) {
        return layout.isSharded() ? application.service(layout).shardOf(key) : 0;
    }

    void fold(int shard, Payload payload) {
        AppliedState<?> state = shards.get(shard);
        Entry entry = new Entry(new EntryId(state.applied().index() + 1, 1), 1_000_000 + clocks[shard], payload);
        PreparedEntry next = PreparedEntry.of(entry, state);
        if (state.logsResults() && next.command() != null) {
            byte[] result = new ResultWriter(state)
                    .write(next, state.evaluator().evaluate(next))
                    .bytes();
            entry = new Entry(entry.id(), entry.timeMillis(), new Payload.Evaluated(payload, result));
        }
        state.fold(entry, null);
    }

    /** Activates version 1 in a shard, and lets its upgrade fail. */
    void failUpgrade(int shard) {
        fold(shard, new Payload.MembersSet(shards.get(shard).members().withMachineVersion(1)));
        fold(
                shard,
                new Payload.SchemaChanged(
                        new SchemaChange(SchemaChange.Step.UPGRADE_FAILED, "", "It has a bug.").text()));
    }

    void pass(int shard, long millis) {
        clocks[shard] += millis;
        fold(shard, new Payload.NoOp());
    }

    void tick(int shard) {
        AppliedState<?> state = shards.get(shard);
        while (state.managed().timers.due(state.time().elapsedMillis(), 1) > 0) {
            fold(shard, new Payload.Tick());
        }
    }

    Object ask(int shard, String key, Object command) {
        Encoded encoded = command instanceof SystemCommand system ? system.encoded() : codec.encode(command);
        AppliedState<?> state = shards.get(shard);
        fold(shard, new Payload.OpenSession(new UUID(1, 1), "n1"));
        long sequence = state.applied().index();
        fold(
                shard,
                new Payload.Proposed(
                        state.sessions().contents().get(0).session(),
                        sequence,
                        sequence,
                        key == null
                                ? encoded
                                : new KeyedCommand(key, codec.fingerprint(command, encoded), encoded).wrapped()));
        Reply reply = state.sessions().contents().get(0).outcomes().get(0).reply();
        return reply instanceof Reply.Replied replied && !replied.isVoid() ? codec.decode(replied.value()) : reply;
    }

    /** Delivers the first command of a random queue. Returns false if there is none. */
    boolean deliver(int shard, Random random, boolean acknowledged) {
        var effects = shards.get(shard).managed().effects;
        List<String> queues = effects.keysAfter("");
        if (queues.isEmpty()) {
            return false;
        }
        String queue = queues.get(random.nextInt(queues.size()));
        ManagedState.Effect effect = effects.first(queue);
        if (codec.decode(effect.value()) instanceof Relayed<?> envelope) {
            ask(Integer.parseInt(envelope.receiver().substring("shard-".length())), null, envelope);
        }
        if (acknowledged) {
            fold(shard, new Payload.EffectCompleted(queue, effect.id(), layout.isSharded() ? null : effect.value()));
        }
        return true;
    }

    Path backUp(Path out) throws IOException {
        UUID id = new UUID(7, out.getFileName().hashCode());
        List<String> groups = layout.groupNames();
        List<BackupInfo> infos = new ArrayList<>();
        for (int shard = 0; shard < shards.size(); shard++) {
            AppliedState<?> state = shards.get(shard);
            RowTable table = state.table();
            Blocks head = SnapshotFormat.toBlocks(
                    state.image()
                            .withState(EntityState.withoutTable(state.state()))
                            .encoded(id, codec, Long.MAX_VALUE),
                    Long.MAX_VALUE);
            Blocks all = table == null
                    ? head
                    : new TableWriter(new TableEnvelope(table.size(), table.rowBytes(), "", head), table.cursor())
                            .rest(Long.MAX_VALUE);
            infos.add(NewBackupFile.write(
                    Staging.newFile(layout.isSharded() ? BackupManifest.file(out, id, groups.get(shard)) : out),
                    layout.isSharded() ? groups.get(shard) : layout.name(),
                    id,
                    state.applied(),
                    Instant.EPOCH,
                    to -> NewBackupFile.copy(all, to)));
        }
        if (layout.isSharded()) {
            infos.add(new BackupInfo(groups.get(layout.shards()), "unused", 1, Instant.EPOCH, 1));
            Files.writeString(
                    out.resolve(BackupManifest.FILE),
                    new BackupManifest(id, layout.name(), 3, infos).json().toString());
        }
        return out;
    }

    FoldedService restore(Path backup) throws IOException {
        for (int shard = 0; shard < shards.size(); shard++) {
            AppliedState<?> state = shards.get(shard);
            Path file = layout.isSharded()
                    ? BackupManifest.file(
                            backup,
                            BackupManifest.read(backup).id(),
                            layout.groupNames().get(shard))
                    : backup;
            try (BackupRows rows = new BackupRows(
                    BackupSource.check(file, new ByteProgress(line -> {})).file())) {
                Image<?> image = Image.of(rows.head(), codec);
                RowTable table = RowTable.empty(codec);
                for (Row row = rows.next(); row != null; row = rows.next()) {
                    table = table.applyEdit(new RowTable.Edit(row.key(), 0, row.value()), 0);
                }
                state.restore(
                        application.hasEntities()
                                ? image.withState(EntityState.rewrapped(
                                        image.state(),
                                        EntityState.in(state.state()).with(table)))
                                : image.withFeed(table));
                clocks[shard] = image.time().millis() - 1_000_000;
            }
        }
        return this;
    }

    /**
     * All entities, rows and index entries as they are stored, without each shard's catalogs, digest and description.
     */
    Map<String, String> cells() {
        Map<String, String> all = new TreeMap<>();
        shards.forEach(state -> state.table()
                .scan(
                        new byte[0],
                        CellKeys.end(),
                        false,
                        cell -> (CellKeys.isBelowEntity(cell.key()) && cell.key()[2] == 2)
                                || LengthDigest.isKey(cell.key())
                                || Arrays.equals(cell.key(), StoredSchema.key())
                                || all.put(new String(cell.key(), ISO_8859_1), new String(cell.stored(), ISO_8859_1))
                                        == null));
        return all;
    }
}
