package io.murmuration.testkit.sim.older;

import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Lineage;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.machine.Command;
import io.murmuration.testkit.sim.disk.SimDisk;
import io.murmuration.testkit.sim.engine.EngineGroup;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.older.OlderHistory.Member;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

/**
 * Fills the disks of a group that has never run with an {@link OlderHistory}, and tells the checkers what it has
 * committed. Not thread-safe.
 */
public final class OlderGroup {
    /** How long before the run the log begins. Some runs end sessions after a second. */
    private static final long AGE_MILLIS = 500;

    private static final int STEP_TIMEOUTS = 10;

    private final SimEngine engine;
    private final EngineGroup group;
    private final SimRandom random;
    private final UUID id;
    private final OlderHistory history;
    private final int snapshots;
    private final List<SimCall> calls = new ArrayList<>();

    /** @param commands chooses each command by its number */
    public OlderGroup(SimEngine engine, EngineGroup group, OlderShape shape, IntFunction<Command<?>> commands) {
        this.engine = engine;
        this.group = group;
        this.random = engine.random("older history");
        this.id = random.uuid();
        List<Peer> peers = new ArrayList<>();
        group.group().initialMembers().forEach(name -> peers.add(new Peer(name, random.uuid())));
        Collections.rotate(peers, random.nextInt(peers.size()));
        this.history = new OlderHistory(
                peers,
                shape,
                group.group().hasEntities(),
                group.nodes().getFirst().wallMillis() - AGE_MILLIS,
                () -> group.group().codec().logged(call(peers.getLast(), commands.apply(calls.size()))),
                random);
        this.snapshots = shape.snapshots();
        engine.trace("an older release has left " + shape);
    }

    private SimCall call(Peer via, Command<?> command) {
        SimCall call = new SimCall(calls.size() + 1, 0, via.node(), command, false, 0, 0, 0);
        call.status = SimCall.Status.UNKNOWN;
        call.answer = "the process died";
        calls.add(call);
        return call;
    }

    /** The calls of the stored commands. Their callers have got no answer. */
    public List<SimCall> calls() {
        return calls;
    }

    /** Writes the disks. The checkers must know the {@link #calls} by now. */
    public void install() {
        group.checker().committedEarlier(history.committed.entries(), history.committed.members());
        for (Member member : history.members) {
            group.checker()
                    .storedEarlier(
                            node(member),
                            member.peer(),
                            journal(member),
                            member.log().members());
        }
        int snapshotsLeft = snapshots;
        for (Member member : history.members) {
            boolean hasPrefix = member.log().size() >= history.known.size();
            install(member, hasPrefix && snapshotsLeft-- > 0);
        }
    }

    private void install(Member member, boolean withSnapshot) {
        SimDisk disk = node(member).disk();
        List<StoreRecord> records = journal(member);
        int commit = Math.min(history.known.size(), member.log().size());
        if (withSnapshot) {
            takeSnapshot(member, commit);
        }
        if (withSnapshot && random.nextBoolean()) {
            OlderLog known = history.known;
            records.add(new StoreRecord.PrefixDropped(new StoreRecord.Base(
                    id, member.peer().incarnation(), known.founded(), known.members(), member.ballot(), known.last())));
        }
        if (member.log().members().featureLevel() >= FeatureLevel.LINEAGE) {
            records.add(new StoreRecord.LineageNoted(new Lineage(member.log().epochs())));
        }
        // The commit index is stored lazily.
        int noted = withSnapshot ? commit : random.nextInt(1, commit + 1);
        if (member.log().upTo(noted).members().featureLevel() >= FeatureLevel.LINEAGE) {
            records.add(new StoreRecord.CommitNoted(noted));
        }
        SimDisk.Copy before = disk.copy();
        disk.restore(new SimDisk.Copy(records, 0, before.snapshots(), before.saved(), before.sources()));
    }

    private List<StoreRecord> journal(Member member) {
        return new ArrayList<>(List.of(
                new StoreRecord.Prepared(member.peer().incarnation()),
                new StoreRecord.Founded(id, member.log().founded()),
                new StoreRecord.BallotCast(member.ballot()),
                new StoreRecord.EntriesAppended(member.log().entries())));
    }

    /** Runs the member alone, with a journal that tells it how far to apply. The checkers see these folds. */
    private void takeSnapshot(Member member, long index) {
        SimNode node = node(member);
        journal(member).forEach(node.disk()::append);
        node.disk().append(new StoreRecord.CommitNoted(index));
        engine.withoutFaults(() -> {
            node.host().start();
            await(node, "replayed its log", () -> {
                Machine<?> machine = node.machine();
                return machine != null && machine.applied().index() == index;
            });
            node.post(ActorKind.GROUP, ActorKind.MACHINE, new SnapshotsMessage.TakeNow());
            await(node, "saved a snapshot", () -> node.disk().saved() == index);
            node.host().crash(0);
            // No other member may hear it.
            engine.runUntil(engine.settled());
        });
    }

    private void await(SimNode node, String what, BooleanSupplier holds) {
        engine.runUntil(
                engine.now() + STEP_TIMEOUTS * group.group().electionTimeout().toNanos(), holds);
        if (!holds.getAsBoolean()) {
            throw Invariant.LIVENESS.violatedBy(node.name() + " has not " + what + " below the feature floor.");
        }
    }

    /** Requires that each committed command has taken effect at its first entry. The group must have recovered. */
    public void requireApplied() {
        Map<SimCall, Long> expected = committedAt();
        for (SimCall call : calls) {
            Long index = expected.get(call);
            if (index != null && call.foldedAt != index) {
                throw Invariant.STORED_LOG.violatedBy("An older release has committed " + call + " at index " + index
                        + ", but it "
                        + (call.foldedAt == 0 ? "was never applied." : "was applied at " + call.foldedAt + "."));
            }
        }
    }

    /** How many different commands are committed. */
    public int committedCommands() {
        return committedAt().size();
    }

    private Map<SimCall, Long> committedAt() {
        Map<SimCall, Long> indices = new HashMap<>();
        for (Entry entry : history.committed.entries()) {
            if (entry.payload() instanceof Payload.Proposed proposed) {
                indices.putIfAbsent(
                        Objects.requireNonNull(group.group().codec().callOf(proposed.command())), entry.index());
            }
        }
        return indices;
    }

    private SimNode node(Member member) {
        return group.node(member.peer().node());
    }
}
