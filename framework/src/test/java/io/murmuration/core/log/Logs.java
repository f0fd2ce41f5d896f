package io.murmuration.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Control;
import io.murmuration.core.model.ClientRpc.ControlReply;
import io.murmuration.core.model.ClientRpc.Proposal;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.LogOutline;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.admin.AdminResponse.TicketIssued;
import io.murmuration.core.model.admin.Ticket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Shared fixtures for the tests of Log. */
public final class Logs {
    /** T of the tests. */
    public static final Duration T = Duration.ofMillis(500);

    /** The instance id of the tests' Gateway. */
    public static final UUID GATEWAY_ID = new UUID(7, 7);

    /** The tests' Gateway. */
    public static final Peer GATEWAY = new Peer("g", GATEWAY_ID);

    private Logs() {}

    public static Peer peer(String node) {
        return new Peer(node, UUID.nameUUIDFromBytes(node.getBytes(StandardCharsets.UTF_8)));
    }

    public static Members members(String... nodes) {
        return Members.voting(Arrays.stream(nodes).map(Logs::peer).toList());
    }

    public static EntryId id(long index, long term) {
        return new EntryId(index, term);
    }

    /** Entries of these terms from an index on, told apart by a number in the payload. */
    public static List<Entry> entries(long first, long... terms) {
        List<Entry> entries = new ArrayList<>();
        for (long term : terms) {
            entries.add(entry(first + entries.size(), term));
        }
        return List.copyOf(entries);
    }

    public static Entry entry(long index, long term) {
        return new Entry(id(index, term), 0, new Payload.Proposed(1, index, 1, command(8)));
    }

    public static Encoded command(int bytes) {
        return new Encoded(1, "", new byte[bytes]);
    }

    static LogTail tail(EntryId base, List<Entry> entries) {
        return new LogTail(base, LogOutline.EMPTY, entries, settings().recentBytes());
    }

    public static LogSettings settings() {
        return new LogSettings(T, 64 << 20, 1 << 20);
    }

    /** A Log that is still closed; its Machine has started from nothing. */
    public static ReplicatedLog closed(String self, Members members, List<Entry> recovered) {
        return closed(self, members, EntryId.NONE, recovered);
    }

    public static ReplicatedLog closed(String self, Members members, EntryId base, List<Entry> recovered) {
        Recovered read = new Recovered(peer(self).incarnation(), GATEWAY_ID, Ballot.NONE, base, members, recovered);
        ReplicatedLog log = new ReplicatedLog(peer(self), settings(), read);
        assertThat(log.machineReady(base.index())).isEmpty();
        return log;
    }

    /** A follower of a group of three, in a term. */
    public static ReplicatedLog follower(long term, List<Entry> recovered) {
        ReplicatedLog log = closed("f", members("f", "l", "x"), recovered);
        log.fence(term, 1, 0);
        return log;
    }

    /** A follower that has committed up to an index, and whose Machine has applied as much. */
    public static ReplicatedLog committed(List<Entry> entries, long commit, long tailBytes) {
        Recovered read = new Recovered(
                peer("f").incarnation(), GATEWAY_ID, Ballot.NONE, EntryId.NONE, members("f", "l", "x"), entries);
        ReplicatedLog log = new ReplicatedLog(peer("f"), new LogSettings(T, 64 << 20, tailBytes), read);
        log.machineReady(0);
        log.fence(1, 1, 0);
        EntryId end = entries.get((int) commit - 1).id();
        log.receive(peer("l"), append(1, 1, end, List.of(), commit), 0);
        log.applied(commit);
        assertThat(log.commit()).isEqualTo(commit);
        return log;
    }

    /** The leader of a group of three (with a and b) in a term, and what it did first. */
    public static ReplicatedLog leader(long term, List<Entry> recovered, List<Effect> first) {
        ReplicatedLog log = closed("l", members("a", "b", "l"), recovered);
        log.fence(term, 1, 0);
        first.addAll(log.lead(term, new Moment(0, 1_000)));
        return log;
    }

    public static LogRpc.AppendEntries append(
            long term, long sequence, EntryId previous, List<Entry> entries, long commit) {
        return new LogRpc.AppendEntries(term, sequence, previous, entries, commit);
    }

    public static ClientRpc.Propose propose(long batch, int bytes, long... sequences) {
        List<Proposal> proposals = new ArrayList<>();
        for (long sequenceNumber : sequences) {
            proposals.add(new Proposal(sequenceNumber, command(bytes)));
        }
        return new ClientRpc.Propose(GATEWAY_ID, batch, 1, 1, proposals);
    }

    /** Submits an admin request, confirms it when the leader asks, and returns the response to the second copy. */
    public static List<Effect> ordered(ReplicatedLog log, long id, AdminRequest adminRequest, Moment at) {
        List<Effect> first = log.control(GATEWAY, new Control(GATEWAY_ID, id, adminRequest, 10_000, null), at);
        return log.control(GATEWAY, new Control(GATEWAY_ID, id, adminRequest, 10_000, ticket(first)), at);
    }

    /** The ticket that the leader issued for an admin request, or null. */
    public static @Nullable Ticket ticket(List<Effect> effects) {
        return answers(effects).stream()
                .filter(answer ->
                        answer instanceof ControlReply controlReply && controlReply.response() instanceof TicketIssued)
                .map(answer -> ((TicketIssued) ((ControlReply) answer).response()).ticket())
                .findFirst()
                .orElse(null);
    }

    public static <E extends Effect> List<E> all(List<Effect> effects, Class<E> type) {
        return effects.stream().filter(type::isInstance).map(type::cast).toList();
    }

    public static <E extends Effect> E one(List<Effect> effects, Class<E> type) {
        List<E> found = all(effects, type);
        assertThat(found).as("%s in %s", type.getSimpleName(), effects).hasSize(1);
        return found.get(0);
    }

    /** The messages of a kind that were sent to a node. */
    public static <M extends LogRpc> List<M> sent(List<Effect> effects, String node, Class<M> type) {
        return all(effects, Effect.Send.class).stream()
                .filter(send -> send.node().equals(node) && type.isInstance(send.message()))
                .map(send -> type.cast(send.message()))
                .toList();
    }

    public static LogRpc.AppendEntries sentAppend(List<Effect> effects, String node) {
        List<LogRpc.AppendEntries> appends = sent(effects, node, LogRpc.AppendEntries.class);
        assertThat(appends).as("appends to %s in %s", node, effects).hasSize(1);
        return appends.get(0);
    }

    /** The replies sent to Gateways. */
    public static List<ClientRpc> answers(List<Effect> effects) {
        return all(effects, Effect.Answer.class).stream()
                .map(Effect.Answer::message)
                .toList();
    }

    public static List<EntryId> ids(ReplicatedLog log) {
        List<EntryId> ids = new ArrayList<>();
        for (long index = 1; index <= log.last().index(); index++) {
            ids.add(log.entry(index).id());
        }
        return ids;
    }

    /** What a journal with these entries, from index 1 on, returns. */
    static List<Entry> read(List<Entry> entries, Effect.Read read) {
        return Entry.prefix(entries.subList((int) read.first() - 1, (int) read.last()), read.bytesMax());
    }
}
