package io.murmuration.data.archive;

import io.murmuration.actor.format.BackupFormat;
import io.murmuration.core.log.ArchiveReads;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Epoch;
import io.murmuration.core.model.Lineage;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/** A service of two shards on the nodes a and b, whose faults a test sets. Node b leads. */
final class ScriptedCluster implements ArchiveSource {
    static final List<String> NODES = List.of("a", "b");
    private static final int BATCH_ENTRIES = 10;

    /** The nodes' clock. */
    Supplier<Instant> clock = () -> Instant.EPOCH;

    /** The committed log of a group. */
    static final class Log {
        final List<Entry> entries = new ArrayList<>();

        /** By node, the index up to which it has dropped the log. */
        final Map<String, Long> bases = new HashMap<>();

        UUID id = UUID.randomUUID();
        Lineage lineage = Lineage.EMPTY;
        Readiness readiness = Readiness.READY;
        boolean hasQuorum = true;
        long largeIndex;
        private long term;
        private long nonces;

        Log() {
            elect(1);
        }

        /** A leader with a new nonce appends its first entry. */
        void elect(long newTerm) {
            term = newTerm;
            List<Epoch> earlier = lineage.epochs().stream()
                    .filter(epoch -> epoch.term() < newTerm)
                    .toList();
            lineage = new Lineage(earlier).with(List.of(new Epoch(term, ++nonces, idAt(entries.size()))));
            write(1);
        }

        void write(int count) {
            for (int i = 0; i < count; i++) {
                entries.add(new Entry(new EntryId(entries.size() + 1, term), nonces, new Payload.Tick()));
            }
        }

        void rollBackTo(int index) {
            entries.subList(index, entries.size()).clear();
        }

        void compact(List<String> nodes) {
            nodes.forEach(node -> bases.put(node, (long) entries.size()));
        }

        EntryId idAt(long index) {
            return index == 0 ? EntryId.NONE : entries.get((int) index - 1).id();
        }

        Mark end() {
            return Mark.of(idAt(entries.size()), lineage);
        }
    }

    final Log first = new Log();
    final Log second = new Log();
    final Set<String> down = new HashSet<>();
    final Map<String, Pins> pins = new HashMap<>();
    final List<String> backups = new ArrayList<>();
    final Set<String> withoutBackups = new HashSet<>();
    Layout layout = new Layout(2, List.of("s-0", "s-1"), "s-placement");
    long retainableBytes = Long.MAX_VALUE;
    int stateBytes = 8;
    boolean diskIsFull;

    /** Runs during each request. */
    Runnable observer = () -> {};

    private final Log placement = new Log();

    Log log(String group) {
        return List.of(first, second, placement).get(layout.groups().indexOf(group));
    }

    private Log reach(Replica replica) throws Unavailable {
        observer.run();
        if (down.contains(replica.node())) {
            throw new Unavailable(replica.node() + " is down.");
        }
        return log(replica.group());
    }

    @Override
    public Survey survey() throws Unavailable {
        if (down.containsAll(NODES)) {
            throw new Unavailable("All nodes are down.");
        }
        List<Replica> replicas = new ArrayList<>();
        for (String node : NODES) {
            for (String group : down.contains(node) ? List.<String>of() : layout.groups()) {
                replicas.add(new Replica(node, group, log(group).hasQuorum, node.equals("b")));
            }
        }
        return new Survey(
                layout, replicas, down.stream().map(node -> node + " is down.").toList(), clock.get());
    }

    @Override
    public Position position(Replica replica) throws Unavailable {
        Log log = reach(replica);
        return new Position(log.id, log.end(), log.readiness);
    }

    @Override
    public Batch read(Replica replica, long after, boolean large) throws Unavailable {
        Log log = reach(replica);
        long base = log.bases.getOrDefault(replica.node(), 0L);
        boolean known = after >= base && after <= log.entries.size();
        boolean oversized = known && !large && log.largeIndex == after + 1;
        List<Entry> entries = log.entries.stream()
                .skip(after)
                .limit(known && !oversized ? BATCH_ENTRIES : 0)
                .takeWhile(entry -> entry.term() == log.idAt(after + 1).term())
                .toList();
        return Batch.of(
                log.id,
                new ArchiveReads.Slice(
                        base, known ? log.idAt(after) : null, entries, oversized, log.lineage, retainableBytes, null));
    }

    @Override
    public void pin(String node, Pins renewed) {
        pins.put(node, renewed);
        observer.run();
    }

    @Override
    public Download backup(Replica replica, Path file) throws Unavailable, IOException {
        Files.write(file, new byte[3]);
        Log log = reach(replica);
        if (diskIsFull) {
            throw new IOException("No space left on device");
        } else if (withoutBackups.contains(replica.group())) {
            throw new Unavailable("It is busy.");
        }
        backups.add(replica.group());
        Blocks state = Blocks.of(new byte[stateBytes]);
        SnapshotId id = new SnapshotId(new Peer(replica.node(), log.id), log.entries.size(), state.checksum());
        Held held = new Held(id, log.idAt(log.entries.size()), state.size());
        var backup = BackupFormat.write(
                replica.group(), log.id, held, state, clock.get().toEpochMilli());
        Files.write(file, backup.file().joined());
        return new Download(backup.info(), log.end());
    }
}
