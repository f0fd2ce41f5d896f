package io.murmuration.testkit.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Delivery;
import io.murmuration.Group;
import io.murmuration.NotAppliedException;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.driver.EffectRunner;
import io.murmuration.actor.memory.MemoryPool;
import io.murmuration.actor.memory.MemoryUse;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.DiskShortage;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.VoterTypes;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.core.model.storage.NotedResults;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.Command;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.FromEntry;
import io.murmuration.testkit.replay.Programs.Do;
import io.murmuration.testkit.replay.Programs.Mail;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.helpers.MessageFormatter;

/**
 * Plays the log, the clock and the callers of a leader. The leader itself decides which ticks, completions and refusals
 * are logged. Effects whose key begins with {@code stuck} are not delivered until {@link #release}, and those whose key
 * begins with {@code failing} never.
 */
final class LeaderScript {
    private static final int ENTRIES_MAX = 2_000;
    private static final long MILLI = 1_000_000;

    final Application application;
    final List<String> transcript = new ArrayList<>();
    final StoredLog log = new StoredLog();
    final DrivenReplica replica;

    /** Runs before the dry run of each batch, with its first payload. */
    Consumer<Payload> beforeDryRun = payload -> {};

    VoterTypes voters = VoterTypes.EQUAL;
    DiskLevel disk = DiskLevel.AMPLE;
    boolean logFull;

    long session;
    long sequence;
    int handlerCalls;
    Reply lastReply;

    private final boolean recordsState;
    private final Map<Long, CompletableFuture<Object>> sent = new HashMap<>();
    private final List<MemoryPool.Account> neighbors = new ArrayList<>();
    private CompletableFuture<Void> released = new CompletableFuture<>();
    private Members members = DrivenReplica.FOUNDED;
    private long term;
    private long lastIndex;
    private boolean continues;

    LeaderScript(Application application, boolean recordsState) {
        this.application = application;
        this.recordsState = recordsState;
        replica = new DrivenReplica(application, SnapshotStore.Storage.HEAP, transcript)
                .start(null, NotedResults.NONE, effects());
        replica.gateway = this::received;
        elect();
        activate(0);
        open(1);
    }

    private EffectRunner effects() {
        Group<?> group = application.group(this::deliver, this::sendToShard);
        return new EffectRunner(group, application.codec, 4_096, Runnable::run);
    }

    void title(String text) {
        replica.print("# " + text);
    }

    void elect() {
        replica.tell(new MachineMessage.Leads(++term));
        append(new Payload.NoOp());
    }

    void activate(int version) {
        members = members.withFeatureLevel(FeatureLevel.LATEST).withMachineVersion(version);
        append(new Payload.MembersSet(members));
    }

    /** Activates a machine version while other entries wait for their dry run. */
    void activateAheadOfQueue(int version) {
        members = members.withMachineVersion(version);
        continues = false;
        commit(entry(0, new Payload.MembersSet(members)));
    }

    /** Opens the session that later commands use. */
    long open(int gateway) {
        submit(new Payload.OpenSession(new UUID(0, gateway), "g" + gateway));
        return session;
    }

    Encoded encoded(Command<?> command) {
        return application.codec.encodeForLog(command);
    }

    Payload proposed(Encoded command) {
        sequence++;
        return new Payload.Proposed(session, sequence, sequence, command);
    }

    void ask(Command<?> command) {
        submit(proposed(encoded(command)));
    }

    /** The number in an entity. */
    long valueOf(String key) {
        return ((Programs.Box) EntityState.in(replica.state()).findOrInitial(key)).value();
    }

    String noteOf(String key) {
        return ((Programs.Box) EntityState.in(replica.state()).findOrInitial(key)).note();
    }

    List<String> warnings() {
        return replica.logged.stream()
                .map(event -> MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray()))
                .toList();
    }

    /** Runs the programs for one key, each after the previous one has had all its immediate consequences. */
    void run(String key, String... programs) {
        Stream.of(programs).forEach(program -> ask(new Do(key, program)));
    }

    /** Runs the programs in one batch. */
    void runTogether(String key, String... programs) {
        submit(Stream.of(programs)
                .map(program -> proposed(encoded(new Do(key, program))))
                .toArray(Payload[]::new));
    }

    void runOnce(String program, String... spellings) {
        runOnce(new Do("a", program), spellings);
    }

    void runOnce(Do command, String... spellings) {
        Encoded encoded = encoded(command);
        submit(proposed(new KeyedCommand(List.of(spellings), application.codec.fingerprint(command, encoded), encoded)
                .wrapped()));
    }

    void intervene(SystemCommand.Kind kind, String target) {
        submit(proposed(new SystemCommand(kind, target).encoded()));
    }

    String effectId(int position) {
        return replica.pending().effects().get(position).id().toString();
    }

    String effectId(String key) {
        return replica.pending().effects().stream()
                .filter(effect -> effect.key().equals(key))
                .findFirst()
                .orElseThrow()
                .id()
                .toString();
    }

    String firstTimer() {
        return replica.pending().timers().get(0).key();
    }

    void pass(long millis) {
        long end = replica.nanos + millis * MILLI;
        while (replica.wakeAt != Deadline.NEVER && replica.wakeAt <= end) {
            moveClockTo(Math.max(replica.nanos, replica.wakeAt));
            replica.wakeAt = Deadline.NEVER;
            replica.tell(new MachineMessage.Wake());
            submit();
        }
        moveClockTo(end);
    }

    private void moveClockTo(long nanos) {
        replica.millis += nanos / MILLI - replica.nanos / MILLI;
        replica.nanos = nanos;
    }

    /** Advances only the clock of backoffs, so that each failed effect has another attempt. */
    void endBackoffs() {
        replica.nanos += Duration.ofDays(1).toNanos();
        pass(1);
    }

    void release() {
        released.complete(null);
        submit();
        released = new CompletableFuture<>();
    }

    /** Lets other groups hold a part of the node's limit for data. With so many, a group of 2 KiB is not small. */
    void fillHeap(int percent) {
        MemoryPool pool = replica.memory.pool(MemoryUse.DATA);
        while (neighbors.size() < 1_000) {
            neighbors.add(pool.open());
        }
        neighbors.get(0).set(pool.limit() * percent / 100);
    }

    /** Asks for a dry run whose entry is never logged. */
    void abandonDryRun(String program) {
        Entry entry = entry(0, proposed(encoded(new Do("a", program))));
        replica.tell(new MachineMessage.RunDry(new DryRun(0, List.of(entry), continues)));
        continues = false;
    }

    /** Logs an entry without a dry run. */
    void append(Payload payload) {
        continues = false;
        commit(entry(0, payload));
        submit();
    }

    /** Logs the payloads, and all that the leader adds, as their dry runs decide. */
    void submit(Payload... payloads) {
        List<Payload> queue = replica.appended;
        Collections.addAll(queue, payloads);
        for (replica.drain(); !queue.isEmpty(); replica.drain()) {
            logBatch(queue);
        }
    }

    /** Submits ticks that the leader has not asked for. It counts its own, so it logs none until the next term. */
    void submitLastOfTerm(Payload... payloads) {
        replica.tell(new MachineMessage.Leads(0));
        submit(payloads);
        elect();
    }

    private void logBatch(List<Payload> queue) {
        beforeDryRun.accept(queue.get(0));
        List<Entry> batch = IntStream.range(0, queue.size())
                .mapToObj(at -> entry(at, queue.get(at)))
                .toList();
        replica.dryRun = null;
        replica.tell(new MachineMessage.RunDry(new DryRun(
                log.entries.size(), batch, continues, true, voters, new DiskShortage(disk, List.of("n1"), logFull))));
        continues = true;
        DryRun.Result result = replica.dryRun;
        if (result.first() != null) {
            queue.add(0, result.first());
        }
        for (Entry entry : batch.subList(0, result.count())) {
            Payload decision = result.replaced().getOrDefault(entry.index(), queue.remove(0));
            if (decision instanceof Payload.NoOp && !decision.equals(entry.payload())) {
                title("NOT LOGGED " + Lines.of(entry.payload()));
            }
            log.dryRuns.set((int) entry.index());
            commit(entry(0, decision));
        }
    }

    private Entry entry(int offset, Payload payload) {
        return new Entry(new EntryId(log.entries.size() + 1L + offset, term), replica.millis, payload);
    }

    private void commit(Entry entry) {
        assertThat(entry.index()).as("entries of one script").isLessThan(ENTRIES_MAX);
        log.entries.add(entry);
        replica.commit(entry, true);
        if (recordsState) {
            replica.printChanges();
            if (StoredLog.hasSnapshot(entry.index())) {
                replica.printSnapshot();
                log.snapshots.add(replica.snapshot());
            }
        }
    }

    /** Logs no-ops until the next snapshot, which so records the present state. */
    void finishInterval() {
        while (!StoredLog.hasSnapshot(log.entries.size())) {
            submit(new Payload.NoOp());
        }
    }

    /** Continues from a snapshot that was changed outside the log. A log can have one of those. */
    void restore(Consumer<AppliedState<?>> change) {
        finishInterval();
        log.restoredAt = log.entries.size();
        log.snapshots.set(log.snapshots.size() - 1, replica.amend(change));
        replica.start(log.snapshots.getLast(), NotedResults.NONE, effects());
        elect();
    }

    /** Ends the log at a snapshot. */
    void finish() {
        finishInterval();
        log.digests.addAll(replica.digests);
    }

    private CompletionStage<?> deliver(Mail mail, Delivery delivery) {
        handlerCalls++;
        if (delivery.key().startsWith("failing")) {
            return CompletableFuture.failedFuture(new IllegalStateException("on purpose"));
        }
        Do result = mail.program().isEmpty() ? null : new Do(mail.key(), mail.program());
        return delivery.key().startsWith("stuck")
                ? released.thenApply(any -> result)
                : CompletableFuture.completedFuture(result);
    }

    /** This replica receives the commands for all shards. */
    @SuppressWarnings("unchecked") // the reply is decoded from that of the command
    <R> CompletionStage<R> sendToShard(int shard, Command<R> command, Duration timeout) {
        Command<?> any = command;
        if (any instanceof FromEntry<?> from) {
            Source source = new Source.Dependency(from.group(), from.index(), Source.Origin.of(from.origin()));
            replica.appended.add(proposed(SourcedCommand.wrap(source, encoded(from.command()))));
            return sent.computeIfAbsent(sequence, first -> new CompletableFuture<>())
                    .thenApply(reply -> (R) new FromEntry.Logged<>(DrivenReplica.GROUP, lastIndex, reply));
        }
        replica.appended.add(proposed(encoded(command)));
        return (CompletionStage<R>) sent.computeIfAbsent(sequence, first -> new CompletableFuture<>());
    }

    private void received(ClientRpc message) {
        if (message instanceof ClientRpc.Opened opened) {
            session = opened.session();
            return;
        }
        for (ClientRpc.Outcome outcome : ((ClientRpc.Outcomes) message).outcomes()) {
            lastReply = outcome.reply();
            lastIndex = outcome.index();
            CompletableFuture<Object> sender = sent.remove(outcome.sequence());
            if (sender != null && outcome.reply() instanceof Reply.Replied replied) {
                sender.complete(application.codec.decode(replied.value()));
            } else if (sender != null) {
                sender.completeExceptionally(new NotAppliedException.Overloaded("refused", Duration.ZERO));
            }
        }
    }
}
