package io.murmuration.core.bootstrap;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Epoch;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Lineage;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StartingPoint;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.time.Deadline;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Runs a halted replica, which keeps its data but neither votes nor serves. After a fork it makes the other members
 * halt too, and collects which history each one holds, so that an operator can choose. Not thread-safe.
 */
public final class HaltedReplica {

    private static final int REPORT_TIMEOUTS = 2;
    private static final int REPORTS_MAX = 32;

    private final Peer self;
    private final UUID group;
    private final Recovered journal;
    private final Members members;
    private final EntryId last;
    private final boolean hasState;
    private final long timeout;
    private final PeerPort port;
    private final Map<String, FoundingRpc.Forked> reports = new TreeMap<>();
    private Halt halt;
    private @Nullable String continuedBy;
    private long reportAt;

    /**
     * Halts a replica whose actors are not running.
     *
     * @param point its journal, which must name a group, and whether it has a state
     * @param timeoutNanos T
     */
    public HaltedReplica(Peer self, StartingPoint point, Halt halt, long timeoutNanos, PeerPort port, long now) {
        Recovered recovered = point.recovered();
        this.hasState = point.state() != StartingPoint.State.LOST;
        this.self = self;
        this.group = Objects.requireNonNull(recovered.group(), "A halted replica has a group.");
        this.journal = recovered.withoutEntries();
        this.members = recovered.members();
        this.last = recovered.last();
        this.timeout = timeoutNanos;
        this.port = port;
        this.halt = halt instanceof Halt.Fork fork && fork.from() == Halt.Fork.UNKNOWN ? located(fork) : halt;
        this.reportAt = now;
    }

    /** The logs of two leaders of the current term diverge at the start of that term at the latest. */
    private Halt.Fork located(Halt.Fork fork) {
        Epoch current = journal.metadata().lineage().of(journal.ballot().term());
        return new Halt.Fork((current == null ? last : current.previous()).index() + 1, fork.evidence());
    }

    /** {@return the records that persist the halt; empty if it is durable already} */
    public List<StoreRecord> records() {
        return journal.metadata().halt() == null ? List.of(new StoreRecord.HaltSet(halt)) : List.of();
    }

    /**
     * The value for {@code murmuration.keep-history}. It matches only this replica in this conflict, so a setting that
     * is shared between nodes or left in place has no other effect.
     */
    public String token() {
        return token(self, group, halt instanceof Halt.Duplicate other && isRecovered() ? other.original() : last);
    }

    /**
     * {@return a token of a replica}
     *
     * @param scope its last entry, or the id of another recovery. That token stays valid, because the two meet again
     */
    public static String token(Peer self, UUID group, Object scope) {
        String state = group + " " + self.incarnation() + " " + scope;
        UUID hash = UUID.nameUUIDFromBytes(state.getBytes(StandardCharsets.UTF_8));
        return self.node() + "-" + HexFormat.of().toHexDigits((int) hash.getLeastSignificantBits());
    }

    private boolean isRecovered() {
        return members.predecessors().superseded();
    }

    /** {@return whether the token is offered and accepted: a history is kept only on a voter that has its state} */
    public boolean mayResume() {
        return !(halt instanceof Halt.Fork) || (hasState && members.votes(self));
    }

    /**
     * Lifts the halt on an operator's request. After a fork this replica becomes the only member, and its whole log is
     * committed: the others cannot vote for it or follow it without losing entries that they have committed.
     *
     * @param nanos the monotonic clock
     * @param millis the wall clock
     * @return one atomic write, after which the replica is to restart; empty if there is nothing to store
     */
    public List<StoreRecord> resume(long nanos, long millis) {
        List<StoreRecord> records = new ArrayList<>();
        if (halt instanceof Halt.Fork) {
            Lineage lineage = journal.metadata().lineage();
            long term = 1
                    + lineage.epochs().stream()
                            .mapToLong(Epoch::term)
                            .reduce(journal.ballot().term(), Math::max);
            EntryId id = new EntryId(last.index() + 1, term);
            Payload alone = new Payload.MembersSet(members.then(List.of(self), List.of(), List.of()));
            records.add(new StoreRecord.BallotCast(new Ballot(term, self)));
            records.add(new StoreRecord.EntriesAppended(List.of(new Entry(id, millis, alone))));
            if (members.featureLevel() >= FeatureLevel.LINEAGE) {
                records.add(new StoreRecord.LineageNoted(
                        lineage.with(List.of(Epoch.begin(self, term, last, nanos, millis)))));
                records.add(new StoreRecord.CommitNoted(id.index()));
            }
        }
        if (journal.metadata().halt() != null) {
            records.add(new StoreRecord.HaltSet(null));
        }
        return records;
    }

    /** {@return the reason} */
    public Halt halt() {
        return halt;
    }

    /** {@return the problem, what is known of the other members, and the remedy} */
    public String sentence() {
        if (halt instanceof Halt.Duplicate duplicate) {
            return isRecovered()
                    ? BootstrapMessages.recoveredTwice(self.node(), duplicate, token())
                    : BootstrapMessages.duplicate(self.node(), duplicate, token());
        }
        if (halt instanceof Halt.Superseded superseded) {
            return BootstrapMessages.superseded(self.node(), superseded, token());
        }
        Map<String, FoundingRpc.Forked> all = new TreeMap<>(reports);
        all.put(self.node(), report((Halt.Fork) halt));
        return BootstrapMessages.fork(self.node(), (Halt.Fork) halt, all, continuedBy, mayResume() ? token() : null);
    }

    /**
     * Whether to answer a node that asks about this group. A client must not find a duplicate or superseded group.
     *
     * @param theirs the asking node's group, or null if it has none
     * @return false if it gets no answer
     */
    public boolean answers(@Nullable UUID theirs) {
        if (halt instanceof Halt.Superseded superseded) {
            return superseded.successor().equals(theirs);
        }
        return !(halt instanceof Halt.Duplicate duplicate)
                || duplicate.original().equals(theirs);
    }

    /**
     * Handles a message from another node's GroupActor.
     *
     * @param theirs the sender's group, or null if it has none
     */
    public void on(Peer from, @Nullable UUID theirs, FoundingRpc rpc) {
        if (group.equals(theirs) && halt instanceof Halt.Fork own) {
            if (rpc instanceof FoundingRpc.Leads) {
                continuedBy = from.node();
            } else if (rpc instanceof FoundingRpc.Forked forked
                    && (reports.size() < REPORTS_MAX || reports.containsKey(from.node()))) {
                reports.put(from.node(), forked);
                halt = forked.fork().from() < own.from() ? forked.fork() : own;
            }
        }
    }

    /**
     * Repeats the report, because it may have been lost or a node may have just started.
     *
     * @param contacts the nodes whose addresses are known; they may be members on the other branch
     */
    public void tick(Collection<String> contacts, long now) {
        if (!Deadline.due(reportAt, now)) {
            return;
        }
        reportAt = now + REPORT_TIMEOUTS * timeout;
        FoundingRpc.GroupExists own = new FoundingRpc.GroupExists(group, members.bare(), journal.founded());
        if (halt instanceof Halt.Duplicate duplicate) {
            tell(duplicate.members().votingNodes(), own);
        } else if (halt instanceof Halt.Superseded superseded) {
            tell(superseded.members().votingNodes(), own);
        } else {
            Set<String> nodes = new TreeSet<>(contacts);
            members.everyone().forEach(peer -> nodes.add(peer.node()));
            tell(nodes, report((Halt.Fork) halt));
        }
    }

    private void tell(Collection<String> nodes, FoundingRpc rpc) {
        nodes.stream().filter(node -> !node.equals(self.node())).forEach(node -> port.send(node, rpc));
    }

    private FoundingRpc.Forked report(Halt.Fork fork) {
        Epoch branch = journal.metadata().lineage().at(last, fork.from());
        return new FoundingRpc.Forked(fork, last, branch == null ? Epoch.NO_NONCE : branch.nonce());
    }
}
