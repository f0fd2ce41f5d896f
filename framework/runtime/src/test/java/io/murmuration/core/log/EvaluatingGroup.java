package io.murmuration.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.Wire;
import io.murmuration.actor.format.WireSerializer;
import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Replay;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.storage.JournalPrefix;
import io.murmuration.core.model.storage.JournalRange;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.core.model.time.LinkWindows;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Three Logs whose leader logs results, on links of limited bandwidth. Disks and Machines take no time. */
final class EvaluatingGroup {
    static final long T = Logs.T.toNanos();
    static final long HEAP_BYTES = 1 << 20;
    static final List<Long> ON_TIME = List.of(0L);
    private static final long STEP_NANOS = 1_000_000;

    record Packet(Node from, Node to, LogRpc message) {}

    private record Delivery(long at, Packet packet) {}

    final Node l;
    final Node a;
    final Node b;
    /** The results of the next dry runs. */
    final ArrayDeque<byte[]> results = new ArrayDeque<>();
    /** The additional delay of each copy of a packet. */
    Function<Packet, List<Long>> faults = packet -> ON_TIME;

    long nanosPerByte = 10;
    long longestQueueNanos;
    long now;

    private final Map<String, Node> nodes = new HashMap<>();
    private final PriorityQueue<Delivery> network = new PriorityQueue<>(Comparator.comparingLong(Delivery::at));
    private long commands;

    /** Node l leads term 1. */
    EvaluatingGroup(int pieceBytesMax) {
        l = new Node("l", pieceBytesMax);
        a = new Node("a", pieceBytesMax);
        b = new Node("b", pieceBytesMax);
        elect(l, 1);
        runUntil(this::isSettled);
    }

    final class Node {
        final String name;
        final LinkWindows links;
        final List<Entry> applied = new ArrayList<>();
        final List<StoreRecord> records = new ArrayList<>();
        ReplicatedLog log;
        boolean applies = true;
        long pieceBytes;
        long readBytes;
        long heapPeak;

        private final JournalPrefix prefix = new JournalPrefix();
        private long term;
        private long linkFreeAt;

        Node(String name, int pieceBytesMax) {
            this.name = name;
            this.links = new LinkWindows(pieceBytesMax);
            nodes.put(name, this);
            store(new StoreRecord.Founded(Logs.GATEWAY_ID, Logs.working("a", "b", "l")));
            restart();
        }

        void restart() {
            Replay replay = new Replay(0);
            records.forEach(replay::add);
            applied.clear();
            log = new ReplicatedLog(Logs.peer(name), new LogSettings(Logs.T, HEAP_BYTES, 0), replay.result());
            log.shareLinks(links);
            log.requireDryRuns(true);
            perform(log.machineReady(0));
            perform(log.fence(term, 1, now));
        }

        List<byte[]> results() {
            return applied.stream()
                    .filter(entry -> entry.payload() instanceof Payload.Evaluated)
                    .map(entry -> ((Payload.Evaluated) entry.payload()).result())
                    .toList();
        }

        void perform(List<Effect> first) {
            ArrayDeque<Effect> effects = new ArrayDeque<>(first);
            effects.addAll(log.takeTurn(now));
            while (!effects.isEmpty()) {
                heapPeak = Math.max(heapPeak, log.chargedBytes());
                effects.addAll(answer(effects.remove()));
                effects.addAll(log.takeTurn(now));
            }
        }

        private List<Effect> answer(Effect effect) {
            assertThat(effect).isNotInstanceOf(Effect.Warn.class);
            if (effect instanceof Effect.Send send) {
                transmit(new Packet(this, nodes.get(send.node()), send.message()));
            } else if (effect instanceof Effect.Write write) {
                write.records().forEach(this::store);
                return log.written(write.sequence(), now);
            } else if (effect instanceof Effect.Read read) {
                JournalRange range = prefix.locate(read.first(), read.last(), read.bytesMax());
                List<Entry> entries =
                        range.entries(records.subList((int) range.fromSequence() - 1, (int) range.toSequence()));
                readBytes += Entry.size(entries);
                return log.entriesRead(read.number(), entries, null, now);
            } else if (effect instanceof Effect.Committed committed) {
                applied.addAll(committed.entries());
                return applies ? log.applied(applied.size()) : List.of();
            } else if (effect instanceof Effect.RunDry dry) {
                return log.dryRunEnded(evaluate(dry.request()), now);
            }
            return effect instanceof Effect.FlushSoon ? log.flush(now) : List.of();
        }

        private void store(StoreRecord record) {
            records.add(record);
            prefix.next(records.size(), record);
        }
    }

    private DryRun.Result evaluate(DryRun request) {
        Map<Long, Payload> replaced = new HashMap<>();
        long bytes = 0;
        for (Entry entry : request.entries()) {
            if (bytes <= Leader.BATCH_BYTES) {
                bytes += results.element().length;
                replaced.put(entry.index(), new Payload.Evaluated(entry.payload(), results.remove()));
            }
        }
        return request.result(replaced.size(), replaced);
    }

    private void transmit(Packet packet) {
        int bytes = WireSerializer.size(new Wire(Logs.GATEWAY_ID, Logs.peer(packet.from().name), packet.message()));
        assertThat(bytes).as("the size of a message").isLessThan(129 << 10);
        Node to = packet.to();
        to.pieceBytes += packet.message() instanceof LogRpc.EntryPiece piece
                ? piece.bytes().size()
                : 0;
        to.linkFreeAt = Math.max(now, to.linkFreeAt) + bytes * nanosPerByte;
        longestQueueNanos = Math.max(longestQueueNanos, to.linkFreeAt - now);
        faults.apply(packet).forEach(delay -> network.add(new Delivery(to.linkFreeAt + delay, packet)));
    }

    void elect(Node leader, long term) {
        for (Node node : List.of(l, a, b)) {
            node.term = term;
            node.store(new StoreRecord.BallotCast(new Ballot(term, null)));
            node.perform(node.log.fence(term, 1, now));
        }
        leader.perform(leader.log.lead(term, new Moment(now, 1)));
    }

    /** Proposes tiny commands in one message, and returns their results, which have these sizes. */
    List<byte[]> propose(Node leader, int... sizes) {
        List<byte[]> added = new ArrayList<>();
        long[] sequences = new long[sizes.length];
        for (int at = 0; at < sizes.length; at++) {
            sequences[at] = ++commands;
            added.add(new byte[sizes[at]]);
            new SplittableRandom(commands).nextBytes(added.get(at));
        }
        results.addAll(added);
        leader.perform(leader.log.propose(Logs.GATEWAY, Logs.propose(commands, 8, sequences), new Moment(now, 1)));
        return added;
    }

    boolean isSettled() {
        return results.isEmpty()
                && nodes.values().stream()
                        .allMatch(node -> node.log.last().equals(l.log.last())
                                && node.applied.size() == l.log.last().index());
    }

    void runFor(long nanos) {
        long end = now + nanos;
        runUntil(() -> now >= end);
    }

    void runUntil(BooleanSupplier done) {
        for (long end = now + 400 * T; !done.getAsBoolean(); now += STEP_NANOS) {
            if (now > end) {
                throw new AssertionError("The condition is not met within 400 T.");
            }
            while (!network.isEmpty() && network.element().at() <= now) {
                Packet packet = network.remove().packet();
                packet.to().perform(packet.to().log.receive(Logs.peer(packet.from().name), packet.message(), now));
            }
            for (Node node : List.of(l, a, b)) {
                if (Deadline.due(node.log.wakeAt(), now)) {
                    node.perform(node.log.wake(now));
                    assertThat(Deadline.due(node.log.wakeAt(), now))
                            .as("a timer that stays due")
                            .isFalse();
                }
            }
        }
    }
}
