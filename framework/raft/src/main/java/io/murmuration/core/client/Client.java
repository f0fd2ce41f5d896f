package io.murmuration.core.client;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a Gateway's decisions: which node to contact, what to retry, and which outcome to report (§8, thesis 6.3 and
 * 6.4). Every request completes by its deadline, with a reply or with a failure that correctly states whether it may
 * have taken effect.
 *
 * <p>There is one method per message, and each returns the effects to perform, in order. Not thread-safe.
 */
public final class Client {
    private static final String RECOVERING = "The replica is being started.";

    private final LeaderSearch search;

    private final ClientSessions sessions;

    private final ReadTracker reads;
    private final ClientSettings settings;
    private final RandomGenerator random;
    private final AdminRequestTracker adminRequests;
    private final String group;
    /** Created on the first remote query. A voter rarely sends those. */
    private @Nullable QueryTracker queries;

    private Predicate<String> isOfOneRelease = reason -> false;
    private Predicate<Encoded> seeksOneMember = query -> false;

    private List<String> nodes;

    private List<String> reported = List.of();
    private boolean joined;
    private boolean voter = true;
    private boolean flushing;
    private String whyDown = RECOVERING;
    private @Nullable String closed;

    /**
     * Creates a client that does not know the leader yet.
     *
     * @param random generates the instance ids; must be strong, because two Gateways must never share an id
     */
    public Client(ClientSettings settings, RandomGenerator random) {
        this.settings = settings;
        this.random = random;
        group = settings.group();
        nodes = settings.members();
        search = new LeaderSearch(settings);
        sessions = new ClientSessions(settings.tNanos(), () -> new CommandTracker(settings, search, random));
        UUID gatewayId = new UUID(random.nextLong(), random.nextLong());
        reads = new ReadTracker(settings, search, gatewayId, RECOVERING);
        adminRequests = new AdminRequestTracker(settings, search, gatewayId);
    }

    /** Submits a command. */
    public List<Effect> ask(Request request, Encoded command, long now) {
        List<Effect> out = new ArrayList<>(0);
        if (admit(request, out)) {
            sessions.ask(request, command, now, out);
            flushSoon(out);
        }
        return out;
    }

    /** Starts a linearizable read. */
    public List<Effect> read(Request request, long now) {
        List<Effect> out = new ArrayList<>(0);
        if (admit(request, out)) {
            reads.read(request, out);
            flushSoon(out);
        }
        return out;
    }

    /** Starts a read of this node's state, which may be stale. */
    public List<Effect> readLocal(Request request, long now) {
        List<Effect> out = new ArrayList<>(0);
        if (admit(request, out)) {
            reads.local(request, out);
        }
        return out;
    }

    /** Submits a typed query for another node to answer. */
    public List<Effect> query(Request request, Encoded query, long now) {
        List<Effect> out = new ArrayList<>(0);
        if (admit(request, out)) {
            queries().ask(request, query, out);
        }
        return proceed(now, out);
    }

    /** Forgets a query without an outcome, and asks the nodes that have received it not to run it. */
    public List<Effect> withdrawQuery(long number) {
        List<Effect> out = new ArrayList<>(0);
        queries().withdraw(number, out);
        return out;
    }

    /** Submits an admin request. */
    public List<Effect> order(Request request, AdminRequest adminRequest, long now) {
        List<Effect> out = new ArrayList<>(0);
        if (admit(request, out)) {
            adminRequests.order(request, adminRequest, now, out);
        }
        return proceed(now, out);
    }

    /** Names the reasons after which a member with another release may still answer a query. Call it first. */
    public void askOthersAfter(Predicate<String> reason) {
        isOfOneRelease = reason;
    }

    /** Names the queries that go to all members in turn, however slow they are and whoever leads. Call it first. */
    public void askInTurn(Predicate<Encoded> query) {
        seeksOneMember = query;
    }

    private QueryTracker queries() {
        QueryTracker known = queries;
        if (known == null) {
            known = new QueryTracker(
                    settings, new UUID(random.nextLong(), random.nextLong()), isOfOneRelease, seeksOneMember);
            queries = known;
            aimQueries();
        }
        return known;
    }

    /** A joining replica replays old configurations, so it prefers the leader to the members that it knows. */
    private void aimQueries() {
        if (queries != null) {
            List<String> others =
                    nodes.stream().filter(name -> !name.equals(settings.node())).toList();
            queries.nodes(!forwardsQueries() || others.isEmpty() ? nodes : others);
            String leader = search.relayed() == null ? search.elected() : search.relayed();
            queries.prefer(settings.node().equals(leader) ? null : leader);
        }
    }

    /** {@return whether this node's replica may receive no entries, so that its typed queries belong on other nodes} */
    public boolean forwardsQueries() {
        return !voter || search.relayed() != null;
    }

    /**
     * Gives up pending reads without completing them, so that the caller can resubmit them as queries.
     *
     * @param which selects reads by their numbers
     * @return the numbers of the withdrawn reads, in ascending order
     */
    public List<Long> withdrawReads(LongPredicate which) {
        return reads.withdraw(which);
    }

    /** {@return a counter that changes whenever a request has to be sent to another node} */
    public long detours() {
        return search.turns() + (queries == null ? 0 : queries.retries());
    }

    /** Updates the nodes to contact. An empty list is ignored. */
    public List<Effect> members(List<String> members, long now) {
        if (members.isEmpty()) {
            return List.of();
        }
        nodes = List.copyOf(members);
        search.members(nodes);
        aimQueries();
        return proceed(now, new ArrayList<>());
    }

    /**
     * Updates the nodes like {@link #members}, and stops waiting for those that have left: an erased replica does not
     * even refuse a request.
     *
     * @param members the names of the members, as one of them has reported
     */
    public List<Effect> onlyMembers(List<String> members, long now) {
        List<String> former = nodes;
        List<Effect> out = new ArrayList<>(members(members, now));
        for (String node : former) {
            if (!nodes.contains(node)) {
                out.addAll(gone(node, now));
            }
        }
        return out;
    }

    /**
     * Handles a hint that a node's process has ended: requests that wait for it go to other nodes immediately. A false
     * hint costs one message.
     */
    public List<Effect> gone(String node, long now) {
        if (node.equals(search.node())) {
            search.doubt();
            search.silent();
        }
        // A firewall that rejects connections looks like an ended process.
        if (queries != null && !node.equals(search.relayed())) {
            queries.gone(node, now);
        }
        return proceed(now, new ArrayList<>());
    }

    /** Sends waiting requests. Called when the mailbox has been drained after {@link Effect.FlushSoon}. */
    public List<Effect> flush(long now) {
        flushing = false;
        return wake(now);
    }

    /** Expires and retries requests at {@link #wakeAt}. Additional calls are harmless. */
    public List<Effect> wake(long now) {
        List<Effect> out = new ArrayList<>();
        String notJoined = joined ? "" : whyDown;
        for (CommandTracker commands : sessions.all()) {
            commands.expire(now, notJoined, out);
            commands.retry(now);
        }
        reads.expire(now, out);
        adminRequests.expire(now, out);
        reads.retry(now);
        if (queries != null) {
            queries.expire(now, notJoined, out);
            queries.retry(now);
        }
        return proceed(now, out);
    }

    /**
     * Returns when to call {@link #wake} if no other message arrives.
     *
     * @return a time, or {@code Long.MAX_VALUE} for never
     */
    public long wakeAt() {
        long at = Deadline.earlier(reads.wakeAt(), adminRequests.wakeAt());
        for (CommandTracker commands : sessions.all()) {
            at = Deadline.earlier(at, commands.wakeAt());
        }
        at = at == Deadline.NEVER ? at : Deadline.earlier(at, search.resumeAt());
        return queries == null ? at : Deadline.earlier(at, queries.wakeAt());
    }

    /**
     * Records the leader that this node's Election reports.
     *
     * @param leader the leader of that term, or null if none is known
     */
    public List<Effect> leaderIs(long term, @Nullable String leader, long now) {
        search.heard(term, leader);
        aimQueries();
        return proceed(now, new ArrayList<>());
    }

    /**
     * Records that this node's replica is running, so the group id is known and a Machine exists.
     *
     * @param another whether the group id has changed, which invalidates the session
     */
    public List<Effect> up(boolean another, long now) {
        List<Effect> out = new ArrayList<>();
        if (closed != null) {
            return out;
        }
        join(another, now, out);
        search.forgetElection();
        reads.up(out);
        return proceed(now, out);
    }

    /**
     * Records that the group id is known although no replica runs on this node. Commands go to other nodes, and reads
     * keep waiting.
     *
     * @param another whether the group id has changed, which invalidates the session
     */
    public List<Effect> known(boolean another, long now) {
        List<Effect> out = new ArrayList<>();
        if (closed == null) {
            join(another, now, out);
        }
        return proceed(now, out);
    }

    /**
     * Updates the configuration and this replica's place in it.
     *
     * @param members the current configuration as this node knows it
     * @param votes false if this replica is joining, leaving or removed
     */
    public List<Effect> membersAre(Members members, boolean votes, long now) {
        voter = votes;
        return members(members.votingNodes(), now);
    }

    private void join(boolean another, long now, List<Effect> out) {
        joined = true;
        if (another) {
            for (CommandTracker commands : sessions.all()) {
                commands.lose(now, out);
            }
            reads.forget();
        }
    }

    /**
     * Records whether the replica is down because it is reading its journal, in which case local reads wait for it.
     * Called before {@link #down}.
     *
     * @param recovering false if it is down for another reason
     */
    public void recovering(boolean recovering) {
        reads.recovering(recovering);
    }

    /**
     * Records that this node's replica is not running. Commands continue if the group id is known.
     *
     * @param why the reason, as a sentence
     */
    public List<Effect> down(String why, long now) {
        List<Effect> out = new ArrayList<>();
        whyDown = why;
        search.forgetElection();
        reads.down(why, out);
        return proceed(now, out);
    }

    /**
     * Handles a reply from a node.
     *
     * @param answer the reply; messages that are not replies to a client are ignored
     */
    public List<Effect> received(String from, ClientRpc answer, long now) {
        List<Effect> out = new ArrayList<>();
        for (CommandTracker commands : sessions.all()) {
            commands.received(from, answer, now, out);
        }
        if (answer instanceof ClientRpc.ReadReady ready) {
            reads.ready(from, ready, now, out);
        } else if (answer instanceof ClientRpc.ReadRefused refused) {
            reads.refused(refused, now);
        } else if (answer instanceof ClientRpc.Answer answered && queries != null) {
            queries.answered(from, answered, now, out);
        } else if (answer instanceof ClientRpc.QueryRefused refused && queries != null) {
            queries.refused(from, refused, now, out);
        } else if (answer instanceof ClientRpc.ControlReply controlReply) {
            adminRequests.controlReply(from, controlReply, now, out);
        }
        return proceed(now, out);
    }

    /**
     * Releases reads that the Machine has executed and answered.
     *
     * @param handedOver the number of the {@link Effect.Query} that listed them
     */
    public List<Effect> readsDone(long handedOver) {
        reads.done(handedOver);
        return List.of();
    }

    /**
     * Closes the client. Pending requests fail, with an unknown outcome if they may have taken effect. Later requests
     * fail immediately.
     *
     * @param why the reason, as a sentence
     */
    public List<Effect> close(String why, long now) {
        List<Effect> out = new ArrayList<>();
        closed = why;
        for (CommandTracker commands : sessions.all()) {
            commands.close(why, now, out);
        }
        reads.close(why, out);
        if (queries != null) {
            queries.close(why, out);
        }
        adminRequests.close(why, out);
        return out;
    }

    /** {@return a view of this node's pending commands at the given monotonic time} */
    public ClientView view(long now) {
        List<CommandBacklog> backlogs =
                sessions.all().stream().map(CommandTracker::open).toList();
        return ClientView.of(backlogs, sessions.oldest(), search, settings.bytesMax(), now);
    }

    /**
     * Other nodes name these voters, which this replica's log lacks. They may be its only way to the leader.
     *
     * @param voters their names, which replace the earlier ones
     */
    public void votersReported(List<String> voters) {
        reported = List.copyOf(voters);
    }

    // ---- for RouteFinder and Relay

    ClientSettings settings() {
        return settings;
    }

    LeaderSearch search() {
        return search;
    }

    boolean isClosed() {
        return closed != null;
    }

    /** The other members, including a leader that this node's configuration lacks. */
    List<String> peers() {
        return Stream.of(nodes, reported, Arrays.asList(search.node(), search.elected()))
                .flatMap(List::stream)
                .filter(name -> name != null && !name.equals(settings.node()))
                .distinct()
                .toList();
    }

    /** Since when the oldest request has been waiting for another node, or {@link Deadline#NEVER}. */
    long waitingSince() {
        PendingCommand command = sessions.oldest();
        long since = Deadline.earlier(reads.waitingSince(), adminRequests.waitingSince());
        since = command == null ? since : Deadline.earlier(since, command.request.askedAt());
        return queries == null ? since : Deadline.earlier(since, queries.waitingSince());
    }

    /** Requests for this leader take a new path through other members; null if none do any more. */
    List<Effect> relayTo(@Nullable String leader, long now) {
        search.relayTo(leader);
        aimQueries();
        if (queries != null && leader != null) {
            queries.pathChanged(leader);
        }
        return proceed(now, new ArrayList<>());
    }

    /** A node has answered a probe as the leader. */
    List<Effect> leaderAnswers(String leader, long now) {
        search.found(leader);
        if (queries != null) {
            queries.sendOverdueTo(leader, now);
        }
        return proceed(now, new ArrayList<>());
    }

    /** Only the leader and these members have shown that they can answer this node's queries. */
    List<Effect> onlyReaches(String leader, Set<String> members, long now) {
        if (queries != null) {
            queries.onlyReaches(leader, members, now);
        }
        return proceed(now, new ArrayList<>());
    }

    // ---- bookkeeping

    private boolean admit(Request request, List<Effect> out) {
        if (closed == null) {
            return true;
        }
        out.add(new Effect.Fail(request.number(), Failure.CLOSED, ErrorMessages.closed(group, closed)));
        return false;
    }

    private void flushSoon(List<Effect> out) {
        if (!flushing) {
            flushing = true;
            out.add(new Effect.FlushSoon());
        }
    }

    /** Sends whatever can be sent after a message has been handled. */
    private List<Effect> proceed(long now, List<Effect> out) {
        search.resume(now);
        if (joined && closed == null) {
            reads.send(sessions.send(now, out), now, out);
            if (queries != null) {
                queries.send(now, out);
            }
            adminRequests.send(now, out);
        }
        return out;
    }

    /** {@return the nodes that this client takes for the voters} */
    public List<String> knownVoters() {
        return nodes;
    }
}
