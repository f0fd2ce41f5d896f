package io.murmuration.core.bootstrap;

import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.FoundingRpc.BootstrapProbe;
import io.murmuration.core.model.FoundingRpc.CreateGroup;
import io.murmuration.core.model.FoundingRpc.Empty;
import io.murmuration.core.model.FoundingRpc.GroupExists;
import io.murmuration.core.model.FoundingRpc.Invited;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.time.ProbeRotation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Bootstraps a group, or joins this node to an existing one. A group is bootstrapped once: the first initial member
 * waits until every initial member has reported, with a durable incarnation, that it is empty, and then lists them all
 * in one record. A node that finds itself listed under another incarnation has lost its disk, and never takes part
 * under the old one. A node that holds a restored backup follows the same steps with the members that were named in the
 * restore; see {@link RestoredMembers}. Not thread-safe.
 */
public final class Bootstrap {
    /** An action for the shell to perform, in the order given. */
    public sealed interface Effect {
        /** Dispatches this effect to the matching method of the port. */
        void to(Port port);
    }

    /** Performs the effects. */
    public interface Port {
        /** Makes a record durable, then calls {@link Bootstrap#written}. */
        void persist(StoreRecord record);

        /** Sends a message to another node's {@link Bootstrap}. */
        void send(String node, FoundingRpc rpc);

        /**
         * Starts the replica: the group exists, and this node is a member.
         *
         * @param members the members at the log's base
         */
        void join(UUID group, Peer self, Members members);
    }

    /** Makes a record durable. */
    public record Persist(StoreRecord record) implements Effect {
        @Override
        public void to(Port port) {
            port.persist(record);
        }
    }

    /** Sends a message. */
    public record Send(String node, FoundingRpc rpc) implements Effect {
        @Override
        public void to(Port port) {
            port.send(node, rpc);
        }
    }

    /**
     * Starts the replica.
     *
     * @param members the members at the log's base
     */
    public record Join(UUID group, Peer self, Members members) implements Effect {
        @Override
        public void to(Port port) {
            port.join(group, self, members);
        }
    }

    /** As on a client, another group of this name takes the place of one that nobody has confirmed for 40 T. */
    private static final int FORGET_TICKS = 80;

    /** A node that the application has placed looks further once no member has answered for this many ticks. */
    private static final int SILENT_TICKS = 2;

    /** Names come from other nodes, so their number needs a bound. */
    private static final int WITH_BACKUP_MAX = 64;

    private final String node;
    private final List<String> others;
    private final boolean founds;
    private final boolean first;
    private final Peer self;
    private final UUID newGroupId;
    private final boolean prepared;

    /**
     * The record being written. Meanwhile this node does not report itself empty, because {@code Prepared} must be
     * durable first.
     */
    private @Nullable StoreRecord inFlight;

    private @Nullable UUID group;
    /** The current configuration, as far as this node knows. */
    private Members members = Members.NONE;
    /** The configuration at index 0. No other may ever be written as the group's initial members. */
    private Members founded = Members.NONE;

    private final Map<String, UUID> empty = new TreeMap<>();
    private @Nullable UUID elsewhere;
    private int unconfirmedTicks;
    private @Nullable String obstacle;
    private final KnownNodes contacts = new KnownNodes();

    /** Null unless this node {@linkplain #listenFirst listens first}. */
    private @Nullable RunningNodes running;

    /** Null unless the application places the group; see {@link #suggested}. */
    private @Nullable List<String> suggested;

    private final ProbeRotation rotation;
    /** The voters of the group that exists elsewhere, according to the last voter that answered. */
    private List<String> voters = List.of();

    private boolean notAdded;

    /** See {@link #holdBack}. */
    private @Nullable String heldBack;

    /** Null unless this node holds a restored backup and has not joined a group. */
    private @Nullable RestoredMembers restored;

    /** On a node without a backup, the nodes that hold one. No empty group may start in its place. */
    private final Set<String> withBackup = new TreeSet<>();

    /**
     * Creates the bootstrap state of a node that has read its store.
     *
     * @param initialMembers the names of the initial members; the first one chooses the group's id
     * @param mayBootstrap false if the group must exist already ({@code murmuration.bootstrap-mode = never})
     * @param incarnation the incarnation in the store, or null if the store is empty
     * @param fresh a random id: the incarnation if the store has none
     * @param newGroupId a random id: the group's, if this node bootstraps it
     */
    public Bootstrap(
            String node,
            List<String> initialMembers,
            boolean mayBootstrap,
            @Nullable UUID incarnation,
            UUID fresh,
            UUID newGroupId) {
        this.node = node;
        this.others = initialMembers.stream()
                .filter(initialMember -> !initialMember.equals(node))
                .toList();
        this.first = initialMembers.get(0).equals(node);
        this.founds = mayBootstrap && first;
        this.prepared = incarnation != null;
        this.self = new Peer(node, incarnation != null ? incarnation : fresh);
        this.newGroupId = newGroupId;
        this.rotation = new ProbeRotation(self.incarnation().hashCode());
    }

    /**
     * This node's identity.
     *
     * @return its name with its incarnation, which may not be durable yet
     */
    public Peer self() {
        return self;
    }

    /**
     * Joins the recovered group, or begins to look for one.
     *
     * @param recovered the group's state in the store
     */
    public List<Effect> start(Recovered recovered) {
        UUID known = recovered.group();
        if (known != null) {
            members = recovered.members();
            founded = recovered.founded();
            return joined(known, recovered.baseMembers());
        }
        RestorePoint backup = recovered.metadata().restored();
        restored = backup == null ? null : new RestoredMembers(self, backup);
        return prepared ? ask() : persist(new StoreRecord.Prepared(self.incarnation()));
    }

    /** The record that was persisted is durable. */
    public List<Effect> written() {
        StoreRecord record = inFlight;
        inFlight = null;
        if (record instanceof StoreRecord.Prepared) {
            return ask();
        }
        if (record instanceof StoreRecord.Founded written) {
            members = written.members();
            founded = written.members();
            List<String> initialMembers = restored == null ? others : restored.others();
            List<Effect> effects = new ArrayList<>(joined(written.group(), written.members()));
            initialMembers.stream()
                    .filter(other -> written.members().named(other).isPresent())
                    .forEach(
                            other -> effects.add(new Send(other, new CreateGroup(written.group(), written.members()))));
            return Collections.unmodifiableList(effects);
        }
        return List.of();
    }

    /** Adds known nodes. Bootstrap requires that none of them knows the group. May precede {@link #start}. */
    public void contacts(Collection<String> known) {
        contacts.are(known, node, others);
    }

    /**
     * Makes a sole initial member look for its group among the nodes that contact it, before it bootstraps an empty
     * one; see {@link RunningNodes}. It has no effect on any other node. Precedes {@link #start}.
     *
     * @param ticks for how many ticks it listens
     */
    public void listenFirst(int ticks) {
        running = founds && others.isEmpty() ? new RunningNodes(ticks) : null;
    }

    /** {@return whether this node needs to know which nodes {@linkplain #heardFrom(String) it has heard from}} */
    public boolean listens() {
        return running != null && group == null;
    }

    /** Another node is running, whether or not it runs this group. */
    public void heardFrom(String other) {
        if (running != null && group == null && !other.equals(node)) {
            running.heardFrom(other);
        }
    }

    /** Another node has sent a request to a group of this name, so one exists even if none of its members answers. */
    public void heardRequest(String from) {
        if (running != null && group == null && !from.equals(node)) {
            running.knowsGroup(from);
        }
    }

    /**
     * Notes what a message reveals about its sender. Precedes {@link #on}.
     *
     * @param theirs the sender's group, or null if it has none
     */
    public void heardFrom(Peer from, @Nullable UUID theirs, FoundingRpc rpc) {
        if (running == null || group != null || from.node().equals(node)) {
            return;
        }
        if (isClient(from)) {
            running.isClient(from.node());
        } else if (rpc instanceof Empty) {
            running.isEmpty(from.node());
        } else if (rpc instanceof BootstrapProbe && theirs != null) {
            running.knowsGroup(from.node());
        } else {
            running.heardFrom(from.node());
        }
    }

    /**
     * Names the nodes that the application expects to be members. A group that it places may be one of thousands on
     * hundreds of nodes, so only a node that is about to bootstrap asks them all at once. May precede {@link #start}.
     *
     * @param nodes their names, or null for a group whose initial members are configured
     */
    public void suggested(@Nullable Collection<String> nodes) {
        suggested = nodes == null ? null : List.copyOf(nodes);
    }

    /**
     * Keeps this node from bootstrapping an empty group, and from helping another node to. It can still join a group
     * that exists, or start from a backup. May precede {@link #start}.
     *
     * @param why the explanation, which is empty while the node is still finding out, or null to let it continue
     */
    public void holdBack(@Nullable String why) {
        heldBack = why;
    }

    private boolean reportsHold() {
        return heldBack != null && !heldBack.isEmpty() && group == null && restored == null;
    }

    /** Repeats the requests. The shell calls it every T/2 until the node has joined. */
    public List<Effect> tick() {
        unconfirmedTicks = Math.min(unconfirmedTicks + 1, FORGET_TICKS);
        if (running != null) {
            running.nextRound();
        }
        return group != null || inFlight != null ? List.of() : ask();
    }

    /** Handles a message from another node. */
    public List<Effect> on(String from, FoundingRpc rpc) {
        if (rpc instanceof BootstrapProbe) {
            return answer(from);
        }
        if (rpc instanceof Empty reply) {
            return heardEmpty(from, reply.incarnation());
        }
        if (rpc instanceof FoundingRpc.HoldsBackup backup) {
            return heardBackup(new Peer(from, backup.incarnation()), backup.origin());
        }
        if (rpc instanceof GroupExists known) {
            if (restored != null && !known.members().contains(self)) {
                restored.heardGroup(from, known.group());
                if (isPlaced() || restored.point().isStartOf(known.group())) {
                    // Requests go where those of a node without a replica would go.
                    foundElsewhere(known.group());
                }
                return List.of();
            }
            List<Effect> effects = heardOf(known.group(), known.members(), known.founded());
            if (known.group().equals(elsewhere)
                    && (voters.isEmpty() || known.members().votingNodes().contains(from))) {
                voters = known.members().votingNodes();
            }
            return Collections.unmodifiableList(effects);
        }
        if (rpc instanceof Invited invited) {
            Members named = new Members(List.of(), List.of(), List.of(invited.you()));
            // Ignore an invitation for another incarnation of this node.
            return invited.you().equals(self) ? heardOf(invited.group(), named, invited.founded()) : List.of();
        }
        if (!(rpc instanceof CreateGroup found)) {
            return List.of();
        }
        // A delayed Found is still valid if it names this node's current incarnation.
        List<Effect> effects = new ArrayList<>(heardOf(found.group(), found.members(), found.members()));
        effects.addAll(answer(from));
        return Collections.unmodifiableList(effects);
    }

    /**
     * Handles the answer of a halted replica. Its group rules out a bootstrap, like any other. But if the application
     * places the group, it continues on other nodes, and those must get this node's requests.
     */
    public List<Effect> onHalted(String from, GroupExists known) {
        UUID serving = elsewhere;
        int ticks = unconfirmedTicks;
        List<String> asked = voters;
        List<Effect> effects = on(from, known);
        if (isPlaced()) {
            elsewhere = serving;
            unconfirmedTicks = ticks;
            voters = asked;
        }
        return effects;
    }

    /**
     * Why this node has not joined the group yet, or what is wrong although it has.
     *
     * @return the explanation, or empty if there is no problem
     */
    public Optional<String> obstacle() {
        if (obstacle != null) {
            return Optional.of(obstacle);
        }
        if (group != null) {
            return Optional.empty();
        }
        if (restored != null) {
            return Optional.of(restored.obstacle());
        }
        if (reportsHold()) {
            return Optional.ofNullable(heldBack);
        }
        if (!withBackup.isEmpty()) {
            return Optional.of(BootstrapMessages.lacksBackup(node, withBackup));
        }
        if (!founds && first && suggested != null) {
            return Optional.of(BootstrapMessages.joining(node));
        }
        if (!founds) {
            return Optional.of(
                    first ? BootstrapMessages.notBootstrapped(node) : BootstrapMessages.notFounded(node, others));
        }
        if (running != null && !running.allowBootstrap()) {
            return Optional.of(BootstrapMessages.listening(running.awaited()));
        }
        List<String> missing =
                others.stream().filter(other -> !empty.containsKey(other)).toList();
        return Optional.of(
                suggested == null ? BootstrapMessages.bootstrap(missing) : BootstrapMessages.creating(missing));
    }

    /**
     * Whether only an operator can remove the obstacle.
     *
     * @return false if there is no obstacle, or if waiting may remove it
     */
    public boolean needsOperator() {
        return obstacle != null || reportsHold() || (restored != null && restored.hasConflict());
    }

    /** {@return whether the application chooses the group's members} */
    public boolean isPlaced() {
        return suggested != null;
    }

    /** {@return whether the obstacle is only that the application, which places the group, has yet to add this node} */
    public boolean awaitsAddition() {
        return suggested != null && isNotAdded();
    }

    /** {@return whether the obstacle is only that the group exists without a member of this node's name} */
    public boolean isNotAdded() {
        return group == null && notAdded;
    }

    /**
     * The group of this name that exists on other nodes while this node is not a member. This node's clients can be
     * served through those nodes.
     *
     * @return its id, or empty if this node has joined or knows no such group
     */
    public Optional<UUID> elsewhere() {
        return group == null ? Optional.ofNullable(elsewhere) : Optional.empty();
    }

    /**
     * Checks whether a sender's incarnation differs from the one that the group has under that name. Such a node is
     * still answered, but its vote never counts.
     *
     * @return a warning for the operator, or empty if there is no mismatch
     */
    public Optional<String> stranger(Peer from) {
        return members.named(from.node())
                .filter(known -> !known.equals(from) && !isClient(from))
                .map(known -> BootstrapMessages.stranger(known, from));
    }

    /** The configuration in this node's Log has changed. */
    public void membersAre(Members inForce) {
        members = inForce;
    }

    /**
     * Asks a node for its incarnation, on behalf of this node's Log while it leads.
     *
     * @return the effects; {@link #met} interprets the answer
     */
    public List<Effect> identify(String other) {
        return List.of(new Send(other, new BootstrapProbe()));
    }

    /** Invites a node that this node's Log, as leader, has added. */
    public List<Effect> invite(Peer peer) {
        return group == null ? List.of() : List.of(new Send(peer.node(), new Invited(group, founded, peer)));
    }

    /** The sender's name and durable incarnation, if the message reveals them; empty if it belongs to another group. */
    public Optional<Peer> met(Peer from, FoundingRpc rpc) {
        if (rpc instanceof Empty empty) {
            return Optional.of(new Peer(from.node(), empty.incarnation()));
        }
        if (rpc instanceof FoundingRpc.HoldsBackup backup) {
            boolean same = group != null && group.getMostSignificantBits() == backup.origin();
            return same ? Optional.of(new Peer(from.node(), backup.incarnation())) : Optional.empty();
        }
        boolean ours = (rpc instanceof BootstrapProbe && !isClient(from))
                || (rpc instanceof GroupExists known
                        && known.group().equals(group)
                        && !from.incarnation().equals(FoundingRpc.HALTED));
        return ours ? Optional.of(from) : Optional.empty();
    }

    private static boolean isClient(Peer from) {
        return from.incarnation().equals(FoundingRpc.CLIENT);
    }

    private List<Effect> persist(StoreRecord record) {
        inFlight = record;
        return List.of(new Persist(record));
    }

    private List<Effect> joined(UUID id, Members known) {
        group = id;
        obstacle = null;
        restored = null;
        return List.of(new Join(id, self, known));
    }

    private List<Effect> announce(RestoredMembers backup) {
        backup.nextRound();
        Members initialMembers = backup.initialMembers();
        if (initialMembers != null && contacts.asked()) {
            return persist(new StoreRecord.Founded(backup.point().groupId(newGroupId), initialMembers));
        }
        return Stream.of(backup.others(), others, contacts.ask())
                .flatMap(List::stream)
                .distinct()
                .map(other -> (Effect) new Send(other, backup.announcement()))
                .toList();
    }

    private List<Effect> heardBackup(Peer from, long origin) {
        if (group != null) {
            return members.contains(from) ? List.of(new Send(from.node(), welcome(group, from))) : answer(from.node());
        }
        if (restored != null) {
            restored.heardBackup(from, origin);
        } else if (withBackup.size() < WITH_BACKUP_MAX) {
            withBackup.add(from.node());
        }
        return List.of();
    }

    private List<Effect> ask() {
        if (restored != null) {
            return announce(restored);
        }
        if (complete()) {
            return found();
        }
        Collection<String> required = running == null ? others : running.names();
        return Stream.concat(required.stream(), furtherNodes())
                .distinct()
                .filter(other -> !other.equals(node))
                .map(other -> (Effect) new Send(other, new BootstrapProbe()))
                .toList();
    }

    private Stream<String> furtherNodes() {
        if (suggested == null || (founds && obstacle == null)) {
            return contacts.ask().stream();
        }
        Stream<String> likely = Stream.concat(suggested.stream(), voters.stream());
        boolean answered = elsewhere != null && unconfirmedTicks <= SILENT_TICKS;
        return answered ? likely : Stream.concat(likely, rotation.next(contacts.names()).stream());
    }

    private boolean complete() {
        return founds
                && obstacle == null
                && heldBack == null
                && withBackup.isEmpty()
                && empty.keySet().containsAll(others)
                && (running == null || running.allowBootstrap())
                && contacts.asked();
    }

    private List<Effect> answer(String to) {
        if (group != null) {
            return List.of(new Send(to, new GroupExists(group, members, founded)));
        }
        if (restored != null) {
            return inFlight == null ? List.of(new Send(to, restored.announcement())) : List.of();
        }
        if (heldBack != null) {
            return List.of();
        }
        return inFlight == null ? List.of(new Send(to, new Empty(self.incarnation()))) : List.of();
    }

    private List<Effect> heardEmpty(String from, UUID incarnation) {
        Peer asked = new Peer(from, incarnation);
        if (group != null) {
            // A member that is still empty missed its Found or Invited, so resend it. Non-members wait to be added.
            return members.contains(asked) ? List.of(new Send(from, welcome(group, asked))) : List.of();
        }
        withBackup.remove(from);
        if (restored != null || !others.contains(from)) {
            return List.of();
        }
        empty.put(from, incarnation);
        return inFlight == null && complete() ? found() : List.of();
    }

    private FoundingRpc welcome(UUID id, Peer asked) {
        return founded.contains(asked) ? new CreateGroup(id, founded) : new Invited(id, founded, asked);
    }

    private List<Effect> found() {
        List<Peer> initialMembers = new ArrayList<>();
        initialMembers.add(self);
        others.forEach(other -> initialMembers.add(new Peer(other, Objects.requireNonNull(empty.get(other)))));
        return persist(new StoreRecord.Founded(newGroupId, Members.voting(initialMembers)));
    }

    /** Another node knows the group. Joins it if it lists this exact incarnation, and never bootstraps another. */
    private List<Effect> heardOf(UUID known, Members named, Members atZero) {
        if (group != null || inFlight != null) {
            if (group != null && !group.equals(known)) {
                obstacle = BootstrapMessages.anotherGroup(node, group, known, suggested == null);
            }
            return List.of();
        }
        if (restored != null && !(restored.point().isStartOf(known) && named.contains(self))) {
            return List.of();
        }
        if (named.contains(self)) {
            // A log that starts without the initial members would derive different configurations than the others.
            return atZero.equals(Members.NONE) ? List.of() : persist(new StoreRecord.Founded(known, atZero));
        }
        foundElsewhere(known);
        notAdded = named.named(node).isEmpty();
        obstacle = named.named(node)
                .map(old -> BootstrapMessages.lostDisk(old, self))
                .orElse(BootstrapMessages.notAdded(node));
        return List.of();
    }

    private void foundElsewhere(UUID known) {
        if (elsewhere == null || elsewhere.equals(known) || unconfirmedTicks == FORGET_TICKS) {
            elsewhere = known;
            unconfirmedTicks = 0;
        }
    }
}
