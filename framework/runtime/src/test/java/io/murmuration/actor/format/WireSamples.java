package io.murmuration.actor.format;

import io.murmuration.actor.Wire;
import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Proposal;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Epoch;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Fork;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Lineage;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.NodeRpc;
import io.murmuration.core.model.OrderId;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Predecessors;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.RouteProbe;
import io.murmuration.core.model.Rpc;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.admin.AdminResponse;
import io.murmuration.core.model.admin.Holders;
import io.murmuration.core.model.admin.Ticket;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Sample messages and records of every type and variant, from which the golden files are generated. */
public final class WireSamples {
    public static final UUID GROUP = new UUID(0x1111_2222_3333_4444L, 0x8555_6666_7777_8888L);
    public static final UUID GATEWAY_ID = new UUID(0xAAAA_BBBB_CCCC_4DDDL, 0x9EEE_0000_0000_0001L);
    public static final Peer N1 = new Peer("n1", new UUID(1, 0x8000_0000_0000_0001L));
    static final Peer N2 = new Peer("n2", new UUID(2, 2));
    static final Peer N3 = new Peer("knoten-ß", new UUID(3, 3));
    static final Members THREE = Members.voting(List.of(N1, N2, N3));
    static final Members JOINT = new Members(List.of(N1, N2), List.of(N1), List.of(N3));
    static final Members NOTING = JOINT.noting(List.of(new OrderId(GROUP, 7), new OrderId(GATEWAY_ID, 1L << 40)));
    static final Members ACTIVATED = NOTING.withFeatureLevel(1);
    static final Encoded ADD = new Encoded(7713, "example.Counter$Add", new byte[] {1, 2, 3});
    static final Encoded RESET = new Encoded(-5, "example.Counter$Reset", new byte[0]);
    private static final long LARGE = 1L << 40;
    private static final SnapshotId SNAPSHOT = new SnapshotId(N2, 4096, 0x8123_4567_89AB_CDEFL);
    private static final SnapshotRpc.Held HELD = new SnapshotRpc.Held(SNAPSHOT, new EntryId(4096, 3), LARGE);

    private static final Halt.Fork FORK = new Halt.Fork(12, "n1 and n2 know different leaderships of term 3.");
    private static final Lineage LINEAGE =
            new Lineage(List.of(new Epoch(1, 5, EntryId.NONE), new Epoch(3, -7, new EntryId(11, 1))));

    private WireSamples() {}

    private static List<Entry> heldResult() {
        Payload completed = new Payload.EffectCompleted("ß", new UUID(1, 2), ADD);
        return List.of(
                new Entry(new EntryId(LARGE, 3), 5, new Payload.Held(completed, new ManagedState.SetAside("threw"))));
    }

    private static List<Entry> withSources() {
        Source.Dependency other = new Source.Dependency(GROUP, LARGE);
        return List.of(
                new Entry(new EntryId(4, 3), 5, new Payload.Proposed(7, 1, 1, SourcedCommand.wrap(other, ADD))),
                new Entry(new EntryId(5, 3), 5, new Payload.EffectCompleted("k", GATEWAY_ID, null, other)));
    }

    /** One of each payload. */
    private static List<Entry> withResults() {
        List<Entry> all = new ArrayList<>(withSchema());
        for (Payload payload : List.of(
                new Payload.Evaluated(new Payload.Tick(), new byte[] {1}),
                new Payload.Evaluated(new Payload.Proposed(7, 1, 1, ADD), new byte[] {2, 3}),
                new Payload.Evaluated(new Payload.Proposed(7, 2, 1, ADD), new byte[] {4}),
                new Payload.Proposed(7, 3, 1, ADD))) {
            all.add(new Entry(new EntryId(LARGE + all.size(), 3), 5, payload));
        }
        return all;
    }

    private static void putResults(Map<String, Rpc> bodies, EntryId last) {
        Entry tick = new Entry(new EntryId(LARGE, 3), 5, new Payload.Tick());
        bodies.put("AppendEntries of results", new LogRpc.AppendEntries(3, 9, last, withResults(), 15));
        bodies.put(
                "EntryPiece", new LogRpc.EntryPiece(3, 9, last, tick.id(), 5, 300, 200, Blocks.of(new byte[] {1, 2})));
        bodies.put("AppendEntries with sources", new LogRpc.AppendEntries(3, 9, last, withSources(), 15));
        List<Proposal> sourced = List.of(
                new Proposal(1, SourcedCommand.wrap(new Source.Caller("ß"), ADD)),
                new Proposal(2, RESET),
                new Proposal(3, SourcedCommand.wrap(new Source.Dependency(GROUP, LARGE), RESET)));
        bodies.put("Propose with sources", new ClientRpc.Propose(GATEWAY_ID, 2, 7, 1, sourced));
        bodies.put("CheckRelease", new MachineRpc.CheckRelease(3, LARGE));
        bodies.put("ReleaseChecked", new LogRpc.ReleaseChecked(3, LARGE, "cannot read stored entities"));
        bodies.put("RetainAfter", new LogRpc.RetainAfter(3, 0, Long.MAX_VALUE));
        bodies.put("PiecesHeld", new LogRpc.PiecesHeld(3, 9, LARGE, 202));
        bodies.put("EntryEnd", new LogRpc.EntryEnd(new LogRpc.AppendEntries(3, 9, last, List.of(tick), 15, -7)));
    }

    private static List<Entry> withSchema() {
        List<Entry> all = new ArrayList<>(heldTimers());
        all.add(new Entry(new EntryId(LARGE + all.size(), 3), 5, new Payload.SchemaChanged("BLOCK orders.status ß")));
        return all;
    }

    /** One of each payload. */
    static List<Entry> entries() {
        List<Entry> all = new ArrayList<>(withResults());
        for (Payload payload : List.of(
                new Payload.Proposed(8, 1, 1, new SystemCommand(SystemCommand.Kind.HOLD, "timers, effects").encoded()),
                new Payload.HoldReport(LARGE, "n1", 4, List.of(GATEWAY_ID)),
                new Payload.Proposed(
                        8, 2, 1, new SystemCommand(SystemCommand.Kind.RELEASE, "projections").encoded()))) {
            all.add(new Entry(new EntryId(LARGE + all.size(), 3), 6, payload));
        }
        return all;
    }

    private static List<Entry> heldTimers() {
        List<Entry> all = new ArrayList<>(managedEntries());
        for (Payload payload : List.of(
                new Payload.Resume("ß"),
                new Payload.Held(new Payload.Tick(), new ManagedState.Parked("ß")),
                new Payload.Held(new Payload.Resume("k"), new ManagedState.SetAside("unknown type")),
                new Payload.Aborted(
                        new Payload.Resume("k"),
                        new ClientRpc.Reply.Aborted(ClientRpc.Reply.Aborted.Cause.FOLD_THREW, "threw")))) {
            all.add(new Entry(new EntryId(LARGE + all.size(), 3), 5, payload));
        }
        for (SystemCommand.Kind kind :
                EnumSet.range(SystemCommand.Kind.RETRY_TIMER, SystemCommand.Kind.DISCARD_EFFECT)) {
            Encoded order = new SystemCommand(kind, kind.name()).encoded();
            all.add(new Entry(new EntryId(LARGE + all.size(), 3), 6, new Payload.Proposed(7, all.size(), 1, order)));
        }
        return all;
    }

    /** One of each payload up to feature level 3. */
    private static List<Entry> managedEntries() {
        List<Entry> all = new ArrayList<>(baseEntries());
        for (Payload payload : List.of(
                new Payload.Tick(),
                new Payload.EffectCompleted("ß", GATEWAY_ID, ADD),
                new Payload.EffectCompleted("k", GATEWAY_ID, null),
                new Payload.RetentionSet(new ManagedState.Retention(60_000, 4_096)),
                new Payload.Aborted(
                        new Payload.Proposed(7, 303, 300, new KeyedCommand("key", -7, ADD).wrapped()),
                        new ClientRpc.Reply.Aborted(ClientRpc.Reply.Aborted.Cause.FOLD_THREW, "threw")),
                new Payload.MembersSet(THREE.withFeatureLevel(3).withMachineVersion(2)))) {
            all.add(new Entry(new EntryId(LARGE + all.size(), 3), 4, payload));
        }
        return all;
    }

    private static List<ClientRpc.Outcome> extendedOutcomes() {
        List<ClientRpc.Outcome> all = new ArrayList<>();
        all.add(new ClientRpc.Outcome(1, 8, new ClientRpc.Reply.Declined("no", ADD)));
        for (ClientRpc.Reply.Aborted.Cause cause : ClientRpc.Reply.Aborted.Cause.values()) {
            all.add(new ClientRpc.Outcome(all.size() + 1, 9, new ClientRpc.Reply.Aborted(cause, cause.name())));
        }
        return all;
    }

    /** One of each payload of feature level 0, two of them with the same manifest. */
    private static List<Entry> baseEntries() {
        return List.of(
                new Entry(new EntryId(LARGE, 3), 1_795_000_000_000L, new Payload.NoOp()),
                new Entry(new EntryId(LARGE + 1, 3), -1, new Payload.OpenSession(GATEWAY_ID, "n2")),
                new Entry(new EntryId(LARGE + 2, 3), 0, new Payload.Proposed(7, 300, 299, ADD)),
                new Entry(new EntryId(LARGE + 3, 3), 1, new Payload.Proposed(7, 301, 299, RESET)),
                new Entry(new EntryId(LARGE + 4, 3), 2, new Payload.Proposed(7, 302, 300, ADD)),
                new Entry(new EntryId(LARGE + 5, 3), 3, new Payload.MembersSet(NOTING)));
    }

    private static Entry deletion() {
        return new Entry(
                new EntryId(18, 3),
                4,
                new Payload.MembersSet(THREE.withFeatureLevel(2).asDeleted()));
    }

    /** Commands that a Gateway has sent together. */
    private static List<Entry> together() {
        return List.of(
                new Entry(new EntryId(LARGE, 3), 5, new Payload.Proposed(7, 300, 299, ADD)),
                new Entry(new EntryId(LARGE + 1, 3), 5, new Payload.Proposed(7, 301, 299, RESET)),
                new Entry(new EntryId(LARGE + 2, 3), 5, new Payload.Proposed(7, 302, 299, ADD)));
    }

    public static Map<String, Wire> wires() {
        Map<String, Wire> wires = new LinkedHashMap<>();
        bodies().forEach((label, body) -> wires.put(label, new Wire(GROUP, N1, body)));
        wires.put("AreYouEmpty from a node that knows no group", new Wire(null, N3, new FoundingRpc.BootstrapProbe()));
        return wires;
    }

    private static Map<String, Rpc> bodies() {
        Map<String, Rpc> bodies = new LinkedHashMap<>();
        EntryId last = new EntryId(17, 3);
        bodies.put("PreVote", new ElectionRpc.PreVote(4, last));
        bodies.put("PreVote of an empty log", new ElectionRpc.PreVote(1, EntryId.NONE));
        bodies.put("PreVoteReply granted", new ElectionRpc.PreVoteReply(3, 4, true));
        bodies.put("PreVoteReply refused", new ElectionRpc.PreVoteReply(Long.MAX_VALUE, 4, false));
        bodies.put("RequestVote", new ElectionRpc.RequestVote(4, last, false));
        bodies.put("RequestVote after a transfer", new ElectionRpc.RequestVote(4, last, true));
        bodies.put("VoteReply granted", new ElectionRpc.VoteReply(4, true));
        bodies.put("VoteReply refused", new ElectionRpc.VoteReply(5, false));
        bodies.put("Heartbeat", new ElectionRpc.Heartbeat(4, 1000, false));
        bodies.put("Heartbeat of a group that is to doze", new ElectionRpc.Heartbeat(4, 1000, true));
        bodies.put(
                "Heartbeat in a long step", new ElectionRpc.Heartbeat(4, 1000, false, ElectionRpc.Slowness.LONG_STEP));
        bodies.put(
                "Heartbeat after slow folds",
                new ElectionRpc.Heartbeat(4, 1000, false, ElectionRpc.Slowness.SLOW_FOLDS));
        bodies.put("HeartbeatReply healthy", new ElectionRpc.HeartbeatReply(4, 1000, last, 16, true, 100));
        bodies.put("HeartbeatReply dozing", new ElectionRpc.HeartbeatReply(4, 1000, last, 17, true, 0, true));
        bodies.put("HeartbeatReply ill", new ElectionRpc.HeartbeatReply(4, 1000, last, 0, false, 0));
        bodies.put(
                "HeartbeatReply unfit",
                new ElectionRpc.HeartbeatReply(4, 1000, last, 16, true, ElectionRpc.HeartbeatReply.UNFIT));
        bodies.put(
                "HeartbeatReply catching up",
                new ElectionRpc.HeartbeatReply(4, 1000, last, 16, true, ElectionRpc.HeartbeatReply.CATCHING_UP));
        long clock = 1_800_000_000_000L;
        bodies.put("VoteReply with a clock", new ElectionRpc.VoteReply(4, true, clock));
        bodies.put("Heartbeat with a clock", new ElectionRpc.Heartbeat(4, 1000).withClock(clock));
        bodies.put(
                "HeartbeatReply with a clock",
                new ElectionRpc.HeartbeatReply(4, 1000, last, 16, true, 0, false, clock));
        bodies.put("CampaignNow", new ElectionRpc.CampaignNow(4, 1000));
        bodies.put("AppendEntries of every payload", new LogRpc.AppendEntries(3, 9, last, baseEntries(), 15));
        bodies.put("AppendEntries of level 3", new LogRpc.AppendEntries(3, 9, last, managedEntries(), 15));
        bodies.put("AppendEntries of level 5", new LogRpc.AppendEntries(3, 9, last, heldTimers(), 15));
        bodies.put("AppendEntries of level 7", new LogRpc.AppendEntries(3, 9, last, heldResult(), 15));
        bodies.put("AppendEntries of a schema", new LogRpc.AppendEntries(3, 9, last, withSchema(), 15));
        putResults(bodies, last);
        bodies.put("AppendEntries of a hold", new LogRpc.AppendEntries(3, 9, last, entries(), 15));
        bodies.put("Outcomes of level 3", new ClientRpc.Outcomes(GATEWAY_ID, 7, extendedOutcomes()));
        bodies.put("AppendEntries of one message", new LogRpc.AppendEntries(3, 9, last, together(), 15));
        bodies.put("AppendEntries as a probe", new LogRpc.AppendEntries(3, 1, EntryId.NONE, List.of(), 0));
        bodies.put("Matched", new LogRpc.Matched(3, 9, 17));
        bodies.put("Mismatched", new LogRpc.Mismatched(3, 9, new EntryId(12, 2)));
        bodies.put("TypesKnown", new LogRpc.TypesKnown(3, 9, Set.of("io.example.Add", "io.example.Reset")));
        bodies.put("Outdated", new LogRpc.Outdated(5, 9));
        bodies.put("SnapshotOffer", new LogRpc.SnapshotOffer(3, 9, HELD));
        bodies.put("Distrusted", new LogRpc.Distrusted(3, 9, N2.incarnation(), 17));
        bodies.put("AppendEntries with a nonce", new LogRpc.AppendEntries(3, 9, last, List.of(deletion()), 6, -7));
        bodies.put("LineageIs", new LogRpc.LineageIs(3, 0, LINEAGE, true));
        bodies.put("LineageWanted", new LogRpc.LineageWanted(3, 9));
        bodies.put("Leads", new FoundingRpc.Leads(GROUP, THREE, last, LINEAGE));
        bodies.put("Forked", new FoundingRpc.Forked(FORK, last, -7));
        bodies.put("Deleted", new FoundingRpc.Deleted(GROUP, 18));
        bodies.put("IsDeleted", new NodeRpc.IsDeleted("bank"));
        bodies.put("HoldsBackup", new FoundingRpc.HoldsBackup(N2.incarnation(), -7));
        bodies.put("Supersedes", new FoundingRpc.Supersedes(GROUP, THREE));
        bodies.put("Control to delete", new ClientRpc.Control(GATEWAY_ID, 13, new AdminRequest.DeleteGroup(), 1, null));
        bodies.put("ConfirmLevel", new LogRpc.ConfirmLevel(3, 2));
        bodies.put("LevelConfirmed", new LogRpc.LevelConfirmed(3, 2, 1));
        bodies.put("ConfirmLevel with the machine version", new LogRpc.ConfirmLevel(3, 2, true));
        bodies.put("LevelConfirmed with the machine version", new LogRpc.LevelConfirmed(3, 2, 3, 7));
        bodies.put(
                "AppendEntries with an activation", new LogRpc.AppendEntries(3, 9, new EntryId(6, 3), activation(), 6));
        bodies.put("SnapshotWanted", new SnapshotRpc.SnapshotWanted(4096));
        bodies.put("SnapshotHeld", new SnapshotRpc.SnapshotHeld(HELD));
        bodies.put("SnapshotPull", new SnapshotRpc.SnapshotPull(SNAPSHOT, 65536));
        bodies.put("SnapshotPull with a length", new SnapshotRpc.SnapshotPull(SNAPSHOT, 65536, 4096));
        bodies.put(
                "SnapshotChunk",
                new SnapshotRpc.SnapshotChunk(SNAPSHOT, 65536, Blocks.of(new byte[] {0, -1, 127}), true));
        bodies.put("SnapshotArrived", new SnapshotRpc.SnapshotArrived(SNAPSHOT));
        bodies.put("SnapshotGone", new SnapshotRpc.SnapshotGone(SNAPSHOT));
        bodies.put("KeySpace", new MachineRpc.KeySpace(5L << 30));
        bodies.put(
                "SchemaReport",
                new MachineRpc.SchemaReport(
                        4096, true, List.of("a", "b"), List.of("/c"), List.of("d"), List.of("e"), ""));
        bodies.put(
                "SchemaReport with a digest",
                new MachineRpc.SchemaReport(4096, false, List.of("a"), List.of(), List.of(), List.of("a"), "0f3a"));
        bodies.put(
                "Retains",
                new MachineRpc.Retains(
                        new ManagedState.Retention(86_400_000, 64L << 20),
                        new ManagedState.Retention(1_000, 4_096),
                        true));
        bodies.put("Declares", new MachineRpc.Declares(List.of("/", "orders"), true));
        bodies.put("StillFolding", new MachineRpc.StillFolding("9f86d081", 10_000_000_000L, true));
        bodies.put("OutcomeHash", new MachineRpc.OutcomeHash(4096, 0x7172_7374_7576_7778L, 0x8123_4567_89AB_CDEFL));
        bodies.put("HashWanted", new MachineRpc.HashWanted(GROUP, 3, 4096, true, 3000));
        bodies.put("PurgeWanted", new MachineRpc.PurgeWanted(GROUP, true, 4096, 4000));
        bodies.put(
                "PurgeReport",
                new MachineRpc.PurgeReport(
                        GROUP, false, "It waits.", true, 4097, List.of(N3), new Holders(1, 2, 3, 4, 5, 6, 7, true)));
        bodies.put("Query that probes for HashWanted", MachineRpc.HashWanted.probe(GROUP));
        for (MachineRpc.HashReport.Stage stage : MachineRpc.HashReport.Stage.values()) {
            bodies.put(
                    "HashReport " + stage,
                    new MachineRpc.HashReport(GROUP, 3, stage, "9f86d081", 4097, List.of("n1", "n2")));
        }
        bodies.put("Empty", new FoundingRpc.Empty(N1.incarnation()));
        bodies.put("Knows", new FoundingRpc.GroupExists(GROUP, JOINT, THREE));
        bodies.put("Found", new FoundingRpc.CreateGroup(GROUP, THREE));
        bodies.put("Invited", new FoundingRpc.Invited(GROUP, THREE, N3));
        clients(bodies);
        return bodies;
    }

    private static void clients(Map<String, Rpc> bodies) {
        bodies.put("Open", new ClientRpc.Open(GATEWAY_ID, 1));
        bodies.put(
                "Propose",
                new ClientRpc.Propose(
                        GATEWAY_ID,
                        2,
                        7,
                        300,
                        List.of(new Proposal(300, ADD), new Proposal(301, RESET), new Proposal(302, ADD))));
        bodies.put(
                "Refused by a follower",
                new ClientRpc.Refused(GATEWAY_ID, 2, List.of(300L, 301L), Refusal.NOT_LEADER, "n2", true));
        bodies.put(
                "Refused open session",
                new ClientRpc.Refused(GATEWAY_ID, 1, List.of(), Refusal.OVERLOADED, null, true));
        bodies.put(
                "Refused after stepping down",
                new ClientRpc.Refused(GATEWAY_ID, 2, List.of(300L), Refusal.CLOSED, null, false));
        bodies.put(
                "Refused by a leader of an earlier version",
                new ClientRpc.Refused(GATEWAY_ID, 2, List.of(301L), Refusal.UNKNOWN_TYPE, "n2", true));
        bodies.put("Opened", new ClientRpc.Opened(GATEWAY_ID, 7));
        bodies.put(
                "Outcomes of every kind",
                new ClientRpc.Outcomes(
                        GATEWAY_ID,
                        7,
                        List.of(
                                new Outcome(300, 18, new Reply.Replied(ADD)),
                                new Outcome(301, 19, new Reply.Declined("zu wenig Guthaben: 5 €")),
                                new Outcome(302, 20, new Reply.Unencodable("no serializer")),
                                new Outcome(303, 21, new Reply.SessionUnknown()),
                                new Outcome(304, 22, new Reply.Forgotten()))));
        bodies.put("ReadIndex", new ClientRpc.ReadIndex(GATEWAY_ID, 5));
        bodies.put("ReadReady", new ClientRpc.ReadReady(GATEWAY_ID, 5, 17));
        bodies.put("ReadRefused with a hint", new ClientRpc.ReadRefused(GATEWAY_ID, 5, Refusal.NOT_LEADER, "n2"));
        bodies.put("ReadRefused without a hint", new ClientRpc.ReadRefused(GATEWAY_ID, 5, Refusal.OVERLOADED, null));
        bodies.put(
                "Deadlines",
                new ClientRpc.Deadlines(GATEWAY_ID, 5_000, List.of(new ClientRpc.TimeLeft(7, 4_200, 5_000))));
        bodies.put(
                "Refused as too late", new ClientRpc.Refused(GATEWAY_ID, 3, List.of(7L), Refusal.TOO_LATE, null, true));
        bodies.put("Query", new ClientRpc.Query(GATEWAY_ID, 7, RESET, 10_000));
        bodies.put(
                "QueryRefused",
                new ClientRpc.QueryRefused(GATEWAY_ID, 7, Refusal.CLOSED, "The replica is being started."));
        List<String> path = List.of("n1", "knoten-ß", "n2");
        bodies.put("Relayed", new ClientRpc.Relayed(path, new ClientRpc.Open(GATEWAY_ID, 3)));
        bodies.put("Answer with a route probe", new RouteProbe(path, 2, -5, 7).wrapped());
        bodies.put("IsAt", new ClientRpc.IsAt(GATEWAY_ID, "10.0.0.9:25520"));
        bodies.put("Answer", new ClientRpc.Answer(GATEWAY_ID, 6, 18, new Reply.Replied(ADD)));
        List<String> nodes = List.of("n4", "knoten-ß");
        bodies.put(
                "Beats of two groups",
                new NodeRpc.Beats(List.of(
                        new NodeRpc.Beat("bank", GROUP, N1.incarnation(), new ElectionRpc.Heartbeat(3, LARGE)),
                        new NodeRpc.Beat(
                                "counter",
                                GATEWAY_ID,
                                N2.incarnation(),
                                new ElectionRpc.HeartbeatReply(4, 1, new EntryId(2, 1), 1, true, 7)))));
        bodies.put(
                "Beats with and without a clock",
                new NodeRpc.Beats(List.of(
                        new NodeRpc.Beat(
                                "bank", GROUP, N1.incarnation(), new ElectionRpc.Heartbeat(3, 1).withClock(LARGE)),
                        new NodeRpc.Beat("counter", GATEWAY_ID, N1.incarnation(), new ElectionRpc.Heartbeat(3, 1)))));
        bodies.put(
                "Bundle of two groups",
                new NodeRpc.Bundle(List.of(
                        new NodeRpc.Part("bank/log", GROUP, N1, new LogRpc.ConfirmLevel(3, 2, true)),
                        new NodeRpc.Part("counter/election", null, N2, new ElectionRpc.Heartbeat(3, LARGE)))));
        bodies.put("Awake", new NodeRpc.Awake());
        bodies.put("LinkAt", new NodeRpc.LinkAt("n1.example:25520", 40_123));
        bodies.put("Left", new NodeRpc.Left("knoten-ß"));
        bodies.put(
                "Control to add",
                new ClientRpc.Control(GATEWAY_ID, 7, new AdminRequest.AddMembers(nodes), 300_000, null));
        bodies.put(
                "Control to remove",
                new ClientRpc.Control(GATEWAY_ID, 8, new AdminRequest.RemoveMembers(nodes), 1, new Ticket(3, 300)));
        bodies.put("Control to set", new ClientRpc.Control(GATEWAY_ID, 9, new AdminRequest.SetMembers(nodes), 1, null));
        bodies.put(
                "Control to replace",
                new ClientRpc.Control(GATEWAY_ID, 10, new AdminRequest.ReplaceMember("n2"), 1, null));
        bodies.put(
                "Control to hand over",
                new ClientRpc.Control(GATEWAY_ID, 11, new AdminRequest.TransferLeadership("n2"), 1, null));
        bodies.put(
                "Control to hand over to anybody",
                new ClientRpc.Control(GATEWAY_ID, 12, new AdminRequest.TransferLeadership(null), 1, null));
        bodies.put(
                "Ruled that it is settled",
                new ClientRpc.ControlReply(GATEWAY_ID, 7, new AdminResponse.Completed(JOINT), 3));
        bodies.put(
                "Ruled that it is under way",
                new ClientRpc.ControlReply(GATEWAY_ID, 7, new AdminResponse.InProgress("Waiting."), 3));
        bodies.put(
                "Ruled that it is declined",
                new ClientRpc.ControlReply(GATEWAY_ID, 7, new AdminResponse.Declined("No."), 3));
        bodies.put(
                "Ruled by who does not lead",
                new ClientRpc.ControlReply(GATEWAY_ID, 7, new AdminResponse.NotLeader("n2"), 0));
        bodies.put(
                "Ruled by who knows no leader",
                new ClientRpc.ControlReply(GATEWAY_ID, 7, new AdminResponse.NotLeader(null), 0));
        bodies.put(
                "Ruled by who sees it for the first time",
                new ClientRpc.ControlReply(GATEWAY_ID, 7, new AdminResponse.TicketIssued(new Ticket(3, 300)), 3));
    }

    private static List<Entry> activation() {
        return List.of(new Entry(new EntryId(7, 3), 1_795_000_000_000L, new Payload.MembersSet(ACTIVATED)));
    }

    static Map<String, StoreRecord> records() {
        EntryId last = new EntryId(4096, 3);
        Ballot cast = new Ballot(4, N2);
        Map<String, StoreRecord> records = new LinkedHashMap<>();
        records.put("Prepared", new StoreRecord.Prepared(N1.incarnation()));
        records.put("Founded", new StoreRecord.Founded(GROUP, THREE));
        records.put("BallotCast for a candidate", new StoreRecord.BallotCast(cast));
        records.put("BallotCast without a vote", new StoreRecord.BallotCast(new Ballot(5, null)));
        records.put("EntriesAppended of one message", new StoreRecord.EntriesAppended(together()));
        records.put("EntriesAppended of every payload", new StoreRecord.EntriesAppended(baseEntries()));
        records.put("EntriesAppended of level 3", new StoreRecord.EntriesAppended(managedEntries()));
        records.put("EntriesAppended of level 5", new StoreRecord.EntriesAppended(heldTimers()));
        records.put("EntriesAppended with sources", new StoreRecord.EntriesAppended(withSources()));
        records.put("EntriesAppended of level 7", new StoreRecord.EntriesAppended(heldResult()));
        records.put("EntriesAppended of a schema", new StoreRecord.EntriesAppended(withSchema()));
        records.put("EntriesAppended of a hold", new StoreRecord.EntriesAppended(entries()));
        records.put("EntriesAppended of results", new StoreRecord.EntriesAppended(withResults()));
        records.put(
                "PrefixDropped",
                new StoreRecord.PrefixDropped(
                        new StoreRecord.Base(GROUP, N1.incarnation(), THREE, NOTING, cast, last)));
        StoreRecord.Base base = new StoreRecord.Base(GROUP, N1.incarnation(), THREE, THREE, Ballot.NONE, last);
        records.put(
                "SnapshotInstalled with a suffix kept", new StoreRecord.SnapshotInstalled(base, new EntryId(4100, 4)));
        records.put("SnapshotInstalled with nothing kept", new StoreRecord.SnapshotInstalled(base, null));
        records.put("EntriesAppended with an activation", new StoreRecord.EntriesAppended(activation()));
        StoreRecord.Base activated = new StoreRecord.Base(GROUP, N1.incarnation(), THREE, ACTIVATED, cast, last);
        records.put("PrefixDropped after an activation", new StoreRecord.PrefixDropped(activated));
        records.put("SnapshotInstalled after an activation", new StoreRecord.SnapshotInstalled(activated, null));
        records.put("ResultsNoted", new StoreRecord.ResultsNoted(7, LARGE, -3, Map.of(-5L, 11L, LARGE, -1L)));
        records.put("StateNoted", new StoreRecord.StateNoted(LARGE, -5, Long.MIN_VALUE));
        records.put(
                "ResultsNoted with parts",
                new StoreRecord.ResultsNoted(7, 8, -3, Map.of(-5L, 11L), Map.of(-5L, List.of(LARGE, -1L))));
        records.put("StateNoted with parts", new StoreRecord.StateNoted(7, -5, 11, List.of(LARGE, -1L)));
        records.put("PinNoted", new StoreRecord.PinNoted(LARGE, 30_000_000_000L));
        records.put(
                "PinNoted of level 8",
                new StoreRecord.PinNoted(
                        7,
                        30_000_000_000L,
                        List.of(
                                new StoreRecord.PinNoted.Pin("0a1b2c3d", 7, 12_000_000_000L),
                                new StoreRecord.PinNoted.Pin("", LARGE, 30_000_000_000L))));
        records.put("CommitNoted", new StoreRecord.CommitNoted(LARGE));
        records.put("LineageNoted", new StoreRecord.LineageNoted(LINEAGE));
        records.put("HaltSet after a fork", new StoreRecord.HaltSet(FORK));
        records.put("HaltSet of a duplicate", new StoreRecord.HaltSet(new Halt.Duplicate(GROUP, THREE)));
        records.put("HaltSet lifted", new StoreRecord.HaltSet(null));
        records.put("Erased", new StoreRecord.Erased(GROUP, N1.incarnation(), 18));
        records.put("EntriesAppended with a deletion", new StoreRecord.EntriesAppended(List.of(deletion())));
        RestorePoint point = new RestorePoint(
                -7, last, List.of("n1", "n2"), FeatureLevel.LINEAGE, Predecessors.NONE.recovering(GROUP));
        records.put("Restored", new StoreRecord.Restored(point));
        records.put("HaltSet of a superseded group", new StoreRecord.HaltSet(new Halt.Superseded(GROUP, THREE)));
        records.put(
                "PrefixDropped of a recovered group",
                new StoreRecord.PrefixDropped(
                        new StoreRecord.Base(GROUP, N1.incarnation(), THREE, point.members(THREE), cast, last)));
        Predecessors forked = Predecessors.restoredFrom(GROUP).withForks(List.of(new Fork(GROUP, last)));
        records.put(
                "Restored with a fork",
                new StoreRecord.Restored(
                        new RestorePoint(-7, last, List.of("n1"), FeatureLevel.BOUNDED_REPLIES, forked)));
        return records;
    }
}
