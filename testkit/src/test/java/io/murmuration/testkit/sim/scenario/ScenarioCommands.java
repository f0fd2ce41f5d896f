package io.murmuration.testkit.sim.scenario;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.Wire;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Peer;
import io.murmuration.testkit.sim.model.SimCall;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Message;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.scenario.ScenarioMailboxes.Path;
import io.murmuration.testkit.sim.scenario.ScenarioNetwork.Envelope;
import io.murmuration.testkit.sim.scenario.ScenarioNetwork.Link;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Executes the commands of a script, which docs/internals/scenarios.md describes. Not thread-safe. */
final class ScenarioCommands {
    private static final int NODES_MAX = 9;
    private static final long DEFAULT_TIMEOUT = 60 * FaultProfile.SECOND;
    /** The Gateway instance id for filler commands. No Gateway has it. */
    private static final UUID FILLER_GATEWAY = new UUID(0, 1);

    private final Map<String, Consumer<ScenarioArguments>> commands = new TreeMap<>();
    private final ScenarioTranscript transcript;
    private @Nullable ScenarioEnvironment environment;
    private long batches;
    private long sequenceNumbers;

    ScenarioCommands(ScenarioTranscript transcript) {
        this.transcript = transcript;
        commands.put("add-nodes", this::addNodes);
        commands.put("found", this::found);
        commands.put("tick", this::tick);
        commands.put("run", this::run);
        commands.put("campaign", this::campaign);
        commands.put("propose", this::propose);
        commands.put("read", words -> read(words, false));
        commands.put("read-local", words -> read(words, true));
        commands.put("append", this::append);
        commands.put(
                "order",
                words -> call(environment()
                        .calls()
                        .order(running(words), ScenarioAdminRequests.read(words), DEFAULT_TIMEOUT)));
        commands.put(
                "deliver",
                words -> eachEnvelope(words, 1, envelope -> environment().deliver(envelope, false)));
        commands.put(
                "double",
                words -> eachEnvelope(words, 1, envelope -> environment().deliver(envelope, true)));
        commands.put(
                "drop",
                words -> eachEnvelope(words, 0, envelope -> environment().drop(envelope)));
        commands.put("hold", this::hold);
        commands.put("release", this::release);
        commands.put("local", this::local);
        commands.put("cut", this::cut);
        commands.put("heal", this::heal);
        commands.put("auto-flush", this::autoFlush);
        commands.put("flush", this::flush);
        commands.put("crash", this::crash);
        commands.put("start", this::start);
        commands.put("restart", this::restart);
        commands.put("gone", words -> gone(node(words), nodes(words)));
        commands.put("wipe", this::wipe);
        commands.put("forget", this::forget);
        commands.put("stabilize", this::stabilize);
        commands.put("verbose", words -> environment().messageLog().verbose(words.onOrOff()));
        commands.put("status", words -> ScenarioStatePrinter.status(nodes(words), transcript));
        commands.put(
                "log",
                words -> ScenarioStatePrinter.log(node(words), environment().formatter(), transcript));
        commands.put("logs", words -> ScenarioStatePrinter.logs(nodes(words), transcript));
        commands.put("pool", this::pool);
        commands.put("snapshots", words -> ScenarioStatePrinter.snapshots(nodes(words), transcript));
        commands.put("sessions", words -> ScenarioStatePrinter.sessions(nodes(words), transcript));
        commands.put("snapshot", this::snapshot);
        commands.put("damage", this::damage);
        commands.put(
                "bounds",
                words -> environment().limits(words.limits(environment().limits())));
        commands.put("auto-delete", this::autoDelete);
    }

    /** Executes a command and writes its effects to the transcript. */
    void execute(String line) {
        ScenarioArguments words = new ScenarioArguments(line);
        boolean quietly = words.takes("quietly");
        String name = words.next("a command");
        Consumer<ScenarioArguments> command = commands.get(name);
        if (command == null) {
            throw new IllegalArgumentException("There is no command '" + name + "'; the commands are "
                    + String.join(", ", commands.keySet()) + ".");
        }
        transcript.begin(name.equals("run"));
        command.accept(words);
        words.end();
        if (quietly) {
            transcript.take();
        }
    }

    private ScenarioEnvironment environment() {
        if (environment == null) {
            throw new IllegalArgumentException("There are no nodes yet; begin with add-nodes.");
        }
        return environment;
    }

    // ---- the group

    private void addNodes(ScenarioArguments words) {
        if (environment != null) {
            throw new IllegalArgumentException("add-nodes can be used only once in a scenario.");
        }
        long count = words.numberOr(0);
        List<String> names = count == 0
                ? words.rest()
                : IntStream.rangeClosed(1, (int) Math.min(count, NODES_MAX + 1))
                        .mapToObj(number -> "n" + number)
                        .toList();
        long more = words.takes("and") ? words.number("a number of additional nodes") : 0;
        if (more > 0) {
            names = IntStream.rangeClosed(1, (int) Math.min(count + more, NODES_MAX + 1))
                    .mapToObj(number -> "n" + number)
                    .toList();
        }
        if (names.isEmpty() || names.size() > NODES_MAX || names.stream().anyMatch(name -> !name.matches("\\w+"))) {
            throw new IllegalArgumentException("add-nodes takes a count from 1 to " + NODES_MAX + ", or names.");
        }
        environment = new ScenarioEnvironment(names, names.size() - (int) more, transcript);
    }

    private void found(ScenarioArguments words) {
        for (SimNode node : environment().nodes()) {
            if (!node.up()) {
                environment().act(node, node.host()::start);
            }
        }
        environment().stabilize(envelope -> true);
    }

    // ---- time

    private void tick(ScenarioArguments words) {
        long nanos = words.duration();
        environment().tick(nodes(words), nanos);
    }

    private void run(ScenarioArguments words) {
        environment().run(words.duration());
    }

    private void campaign(ScenarioArguments words) {
        SimNode node = running(words);
        if (ScenarioEnvironment.leads(node)) {
            throw new IllegalArgumentException(node.name() + " is already the leader.");
        }
        if (!environment().campaign(node)) {
            transcript.plain(node.name() + " does not campaign within 2 T.");
        }
    }

    // ---- clients

    private void propose(ScenarioArguments words) {
        SimNode node = running(words);
        String what = words.next("add or put");
        String key = words.next("a key");
        long value = words.number("a value");
        Registers.Change change = switch (what) {
            case "add" -> new Registers.Add(key, value);
            case "put" -> new Registers.Put(key, value);
            default -> throw new IllegalArgumentException("The command must be 'add' or 'put', not '" + what + "'.");
        };
        call(environment().calls().next(node, change, false, timeout(words)));
    }

    private void read(ScenarioArguments words, boolean local) {
        SimNode node = running(words);
        call(environment().calls().next(node, null, local, timeout(words)));
    }

    private static long timeout(ScenarioArguments words) {
        return words.takes("within") ? words.duration() : DEFAULT_TIMEOUT;
    }

    private void call(SimCall call) {
        SimNode node = environment().node(call.node);
        environment().act(node, () -> node.receive(ActorKind.GATEWAY, new Message.Asked(call, node.nanos())));
    }

    /** Appends filler commands, which have no client and no valid session, to give a log a certain shape. */
    private void append(ScenarioArguments words) {
        SimNode node = running(words);
        long count = words.number("a number of entries");
        int bytes = words.takes("of") ? (int) words.number("a number of bytes") : 1;
        if (!node.hears(ActorKind.LOG) || count < 1 || count > 100 || bytes < 0 || bytes > 100_000) {
            throw new IllegalArgumentException(
                    "append takes a node with a running replica, 1 to 100 entries and at most" + " 100,000 bytes.");
        }
        List<ClientRpc.Proposal> proposals = new ArrayList<>();
        for (long entry = 0; entry < count; entry++) {
            proposals.add(new ClientRpc.Proposal(
                    ++sequenceNumbers, new Encoded(0, ScenarioFormatter.FILLER_MANIFEST, new byte[bytes])));
        }
        ClientRpc propose = new ClientRpc.Propose(FILLER_GATEWAY, ++batches, 0, 1, proposals);
        Wire wire = new Wire(node.groupId(), new Peer(node.name(), FILLER_GATEWAY), propose);
        environment().act(node, () -> node.receive(ActorKind.LOG, wire));
    }

    // ---- messages

    private void eachEnvelope(ScenarioArguments words, int least, Consumer<Envelope> act) {
        Link link = words.link(environment());
        List<Envelope> pending = environment().network().pending(link::covers, true);
        if (words.takes("last")) {
            pending = pending.subList(Math.max(0, pending.size() - 1), pending.size());
        }
        long count = words.numberOr(pending.size());
        if (pending.size() < least || count > pending.size()) {
            throw new IllegalArgumentException(
                    link + " has only " + pending.size() + " pending messages; 'pool' lists them.");
        }
        pending.subList(0, (int) count).forEach(act);
    }

    private void hold(ScenarioArguments words) {
        if (words.isArrowNext()) {
            environment().network().hold(words.link(environment()));
        } else {
            environment().locals(node(words)).hold(words.path());
        }
    }

    private void release(ScenarioArguments words) {
        if (words.isArrowNext()) {
            Link link = words.link(environment());
            require(environment().network().release(link), link + " is not held.");
        } else {
            SimNode node = node(words);
            Path path = words.path();
            require(environment().locals(node).release(path), path + " of " + node.name() + " is not held.");
            environment().settle(node);
        }
    }

    private void local(ScenarioArguments words) {
        SimNode node = node(words);
        Path path = words.path();
        long count = words.numberOr(1);
        for (long at = 0; at < count; at++) {
            require(
                    environment().deliverOne(node, path),
                    "No message is pending in " + path + " of " + node.name() + ".");
        }
    }

    private void cut(ScenarioArguments words) {
        if (words.isArrowNext()) {
            Link link = words.link(environment());
            each(
                    link.from(),
                    from -> each(link.to(), to -> environment().network().cut(from, to)));
            return;
        }
        String all = String.join(" ", words.rest());
        String[] sides = all.split("\\|", -1);
        require(sides.length == 2, "cut takes n1->n2 for one direction, or n1 n2|n3 n4 for both.");
        for (String one : sides[0].strip().split("\\s+", -1)) {
            for (String other : sides[1].strip().split("\\s+", -1)) {
                environment()
                        .network()
                        .cut(
                                environment().node(one).name(),
                                environment().node(other).name());
                environment().network().cut(other, one);
            }
        }
    }

    private void each(String name, Consumer<String> act) {
        for (SimNode node : environment().nodes()) {
            if (name.equals(ScenarioNetwork.ANY) || name.equals(node.name())) {
                act.accept(node.name());
            }
        }
    }

    private void heal(ScenarioArguments words) {
        environment().network().heal();
    }

    private void stabilize(ScenarioArguments words) {
        Set<String> names = new LinkedHashSet<>();
        nodes(words).forEach(node -> names.add(node.name()));
        environment()
                .stabilize(envelope -> names.contains(envelope.from().name())
                        && names.contains(envelope.to().name()));
    }

    private void pool(ScenarioArguments words) {
        for (Envelope envelope : environment().network().pending(each -> true, true)) {
            transcript.message(
                    envelope.from().name(),
                    envelope.to().name(),
                    true,
                    envelope.actor().word(),
                    environment().formatter().of(envelope.message().body()));
        }
    }

    // ---- disks and processes

    private void autoFlush(ScenarioArguments words) {
        boolean on = words.onOrOff();
        for (SimNode node : nodes(words)) {
            environment().locals(node).autoFlush(on);
            environment().settle(node);
        }
    }

    private void flush(ScenarioArguments words) {
        SimNode node = running(words);
        boolean once = words.takes("once");
        require(environment().flush(node), "The disk of " + node.name() + " has nothing to sync.");
        while (!once && environment().flush(node)) {
            transcript.newRound();
        }
    }

    private void crash(ScenarioArguments words) {
        SimNode node = running(words);
        int kept = words.takes("keep") ? (int) words.number("a number of records to keep") : 0;
        require(
                kept <= node.disk().unsynced(),
                "Only " + node.disk().unsynced() + " records of " + node.name() + " are not synced.");
        int lost = node.disk().unsynced() - kept;
        transcript.event(
                node.name(), ActorKind.GROUP.word(), "crashes; unsynced records: " + kept + " kept, " + lost + " lost");
        environment().crash(node, kept);
    }

    private void start(ScenarioArguments words) {
        SimNode node = node(words);
        require(!node.up(), node.name() + " is already running.");
        environment().act(node, node.host()::start);
    }

    private void restart(ScenarioArguments words) {
        SimNode node = running(words);
        transcript.event(node.name(), ActorKind.GROUP.word(), "restarts its replica");
        environment().act(node, () -> node.stopReplica("The script restarts it."));
    }

    private void wipe(ScenarioArguments words) {
        SimNode node = node(words);
        require(!node.up(), "wipe needs a stopped node; crash it first.");
        environment().wipe(node);
    }

    /** Erases a disk without telling the checker. Raft cannot tolerate that, so the checker reports a violation. */
    private void forget(ScenarioArguments words) {
        SimNode node = node(words);
        require(!node.up(), "forget needs a stopped node; crash it first.");
        node.disk().wipe();
    }

    // ---- snapshots

    /** Asks the Machine for a snapshot, as Snapshots does. */
    private void snapshot(ScenarioArguments words) {
        SimNode node = running(words);
        require(node.hears(ActorKind.MACHINE), "The replica of " + node.name() + " is not running.");
        environment().act(node, () -> node.receive(ActorKind.MACHINE, new SnapshotsMessage.TakeNow()));
    }

    private void damage(ScenarioArguments words) {
        SimNode node = node(words);
        require(!node.disk().snapshots().isEmpty(), node.name() + " has no snapshot to damage.");
        node.disk().damageSnapshot();
    }

    private void autoDelete(ScenarioArguments words) {
        boolean on = words.onOrOff();
        nodes(words).forEach(node -> environment().locals(node).autoDelete(on));
    }

    // ---- arguments

    private SimNode node(ScenarioArguments words) {
        return environment().node(words.next("a node"));
    }

    private SimNode running(ScenarioArguments words) {
        SimNode node = node(words);
        require(node.up(), node.name() + " is not running; start it.");
        return node;
    }

    /** Returns the named nodes, or all if none is named. */
    private List<SimNode> nodes(ScenarioArguments words) {
        List<String> names = words.rest();
        return names.isEmpty()
                ? environment().nodes()
                : names.stream().map(environment()::node).toList();
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** Tells the other nodes that a node's process is gone, whether or not it is. */
    private void gone(SimNode gone, List<SimNode> others) {
        for (SimNode other : others) {
            if (other != gone && other.hears(ActorKind.ELECTION)) {
                environment()
                        .act(other, () -> other.receive(ActorKind.ELECTION, new ElectionMessage.Gone(gone.name())));
            }
        }
    }
}
