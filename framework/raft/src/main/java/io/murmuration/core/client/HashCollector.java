package io.murmuration.core.client;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.MachineRpc.HashReport;
import io.murmuration.core.model.MachineRpc.HashReport.Stage;
import io.murmuration.core.model.MachineRpc.HashWanted;
import io.murmuration.core.model.Rpc;
import io.murmuration.core.model.table.TableFailed;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one comparison of the members' states. It needs neither a leader nor a quorum. Not thread-safe.
 *
 * <p>It asks each member for its applied index, and then for a hash at the highest index plus a margin. The margin
 * starts at 0, which suits an idle group. It grows when a member has already passed the index, and shrinks when no
 * member reaches it. A bad guess only costs another attempt: hashes of different attempts are never compared.
 */
public final class HashCollector {
    /** Requests are repeated this many times per election timeout. */
    public static final int TICKS_PER_TIMEOUT = 5;

    /** A node that ignores this many requests counts as down. Counting ticks excludes pauses of this process. */
    static final int SILENT_TICKS = 6 * TICKS_PER_TIMEOUT;

    private static final int REACH_TICKS_MIN = 3;

    /**
     * The result.
     *
     * @param index the index of the hashes; 0 if no member reported one
     * @param unanswered why each other member has none, by node
     */
    public record Result(long index, Map<String, String> hashes, Map<String, String> unanswered) {}

    private final UUID id;
    private final long silenceMillis;
    private final BiConsumer<String, Rpc> send;
    private final Map<String, Node> nodes = new TreeMap<>();

    /** The first corruption that each node has reported. A repair must not hide a bad disk from the operator. */
    private final Map<String, String> corruption = new TreeMap<>();

    /** The configuration at the highest applied index that was reported. */
    private List<String> members;

    private long membersAt = -1;

    /** 0 until an index is chosen. */
    private long attempt;

    private long base;
    private long margin;
    private int ticks;
    private long idleTicks;
    private String retry = " Retry with a longer timeout.";
    /** How many ticks the group may take to reach the index. */
    private int reachTicks = REACH_TICKS_MIN;
    /** The earlier attempt with the most hashes. */
    private @Nullable Result best;

    private static final class Node {
        /** Whether it is known to understand {@link HashWanted}. */
        boolean speaks;

        boolean pauses;
        int silentTicks;
        /** Why it does not take part, or null. */
        @Nullable
        String refusal;
        /** Its Machine's last applied index, or -1 if that is unknown. */
        long applied = -1;
        /** Its Machine's last report on the current attempt. */
        @Nullable
        HashReport report;

        boolean isAt(Stage stage) {
            return report != null && report.stage() == stage;
        }

        /** How much of its table it has hashed; empty unless it is hashing one. */
        String progress() {
            return report != null && report.stage() == Stage.HASHING ? report.detail() : "";
        }

        boolean isAbsent() {
            return refusal != null || silentTicks >= SILENT_TICKS;
        }
    }

    /**
     * Creates a comparison.
     *
     * @param contacts the nodes that are believed to be members; their reports correct this
     * @param send sends a message to the Gateway of a node
     */
    public HashCollector(UUID id, Collection<String> contacts, long tickNanos, BiConsumer<String, Rpc> send) {
        this.id = id;
        this.silenceMillis = Math.max(1, SILENT_TICKS * tickNanos / 1_000_000);
        this.send = send;
        this.members = List.copyOf(contacts);
    }

    /** Words the reasons for a comparison whose timeout an operator cannot choose. */
    public void adviseNoTimeout() {
        retry = "";
    }

    /** {@return for how many ticks no member has been hashing a table} */
    public long idleTicks() {
        return idleTicks;
    }

    /** Sends the first requests. */
    public void start() {
        members.forEach(this::meet);
    }

    /** Repeats the requests, and chooses another index if the group does not reach this one. */
    public void tick() {
        idleTicks = progress().isEmpty() ? idleTicks + 1 : 0;
        ticks++;
        nodes.values().forEach(node -> node.silentTicks++);
        Node front = front();
        if (front != null && attempt == 0) {
            aim(0);
        } else if (front != null && front.isAt(Stage.BEHIND) && ticks >= reachTicks && !isReached()) {
            aim(Math.max(0, front.applied - base) / 4);
        } else {
            nodes.forEach(this::ask);
        }
    }

    /** Handles a node's answer, which may be late or repeated. */
    public void received(String from, Rpc answer) {
        Node node = nodes.get(from);
        if (node == null) {
            return;
        }
        node.silentTicks = 0;
        node.speaks = answer instanceof HashReport;
        if (answer instanceof HashReport report) {
            node.refusal = null;
            noteCorruption(from, report.detail());
            if (report.stage() != Stage.FORWARDED) {
                reported(from, node, report);
            }
        } else if (answer instanceof ClientRpc.QueryRefused refused) {
            node.refusal = refused.why();
            noteCorruption(from, refused.why());
        } else {
            node.refusal = "It runs a build of Murmuration that cannot hash its state. Upgrade it.";
        }
        if (attempt == 0
                && front() != null
                && nodes.values().stream().allMatch(each -> each.report != null || each.isAbsent())) {
            aim(0);
        }
    }

    /** {@return whether every member has sent its hash, or is known not to} */
    public boolean isComplete() {
        return members().allMatch(node -> node.isAt(Stage.HASHED) || node.isAt(Stage.FAILED) || node.isAbsent());
    }

    /** {@return how far each member is that is hashing a table of entities; empty if none is} */
    public String progress() {
        StringJoiner progress = new StringJoiner("; ");
        nodes.forEach((name, node) -> {
            if (!node.isAbsent() && !node.progress().isEmpty()) {
                progress.add(name + " has hashed " + node.progress());
            }
        });
        return progress.toString();
    }

    /** Ends the comparison, complete or not, and lets the members drop their captures. */
    public Result finish() {
        nodes.forEach((name, node) -> {
            if (node.speaks) {
                send.accept(name, new HashWanted(id, attempt + 1, 0, false, 0));
            }
        });
        Result last = result();
        return withCorruption(
                !isComplete()
                                && best != null
                                && best.hashes().size() > last.hashes().size()
                        ? best
                        : last);
    }

    private void noteCorruption(String from, String why) {
        if (TableFailed.tellsOfCorruption(why)) {
            corruption.putIfAbsent(from, why);
        }
    }

    private Result withCorruption(Result result) {
        Map<String, String> hashes = new TreeMap<>(result.hashes());
        Map<String, String> unanswered = new TreeMap<>(result.unanswered());
        corruption.forEach((name, why) -> {
            if (members.contains(name)) {
                hashes.remove(name);
                unanswered.put(name, why);
            }
        });
        return new Result(result.index(), hashes, unanswered);
    }

    private void reported(String from, Node node, HashReport report) {
        node.applied = report.stage() == Stage.NO_STATE ? -1 : report.applied();
        if (node.applied > membersAt && !report.members().isEmpty()) {
            membersAt = node.applied;
            members = report.members();
            members.forEach(this::meet);
        }
        if (report.attempt() != attempt || node.isAt(Stage.HASHED)) {
            return;
        }
        node.report = report;
        if (report.stage() == Stage.MUTABLE) {
            node.pauses = true;
            aim(margin);
        } else if (report.stage() == Stage.PASSED && members.contains(from)) {
            // Growth is limited, because a member that was late or installed a snapshot says little about the load.
            reachTicks = REACH_TICKS_MIN + 4 * Math.min(ticks, SILENT_TICKS);
            aim(Math.min(2 * (report.applied() - base), 8 * margin + 64));
        }
    }

    private void meet(String name) {
        if (!nodes.containsKey(name)) {
            Node node = new Node();
            nodes.put(name, node);
            ask(name, node);
        }
    }

    /** Starts the next attempt. */
    private void aim(long nextMargin) {
        Result last = result();
        if (best == null || last.hashes().size() >= best.hashes().size()) {
            best = last;
        }
        Node front = front();
        base = front == null ? base : front.applied;
        margin = nextMargin;
        attempt++;
        ticks = 0;
        nodes.values().forEach(node -> node.report = null);
        nodes.forEach(this::ask);
    }

    private void ask(String name, Node node) {
        boolean wanted = attempt > 0 && node.speaks && node.silentTicks < SILENT_TICKS && members.contains(name);
        send.accept(
                name, wanted ? new HashWanted(id, attempt, index(), node.pauses, silenceMillis) : HashWanted.probe(id));
    }

    private long index() {
        return base + margin;
    }

    private Stream<Node> members() {
        return members.stream().map(name -> Objects.requireNonNull(nodes.get(name)));
    }

    /** The responsive member with the highest applied index. */
    private @Nullable Node front() {
        return members()
                .filter(node -> node.applied >= 0 && !node.isAbsent())
                .max(Comparator.comparingLong(node -> node.applied))
                .orElse(null);
    }

    private boolean isReached() {
        return members().anyMatch(node -> !node.isAbsent() && node.applied >= index());
    }

    private Result result() {
        Map<String, String> hashes = new TreeMap<>();
        Map<String, String> unanswered = new TreeMap<>();
        for (String name : members) {
            Node node = Objects.requireNonNull(nodes.get(name));
            HashReport report = node.report;
            if (report != null && report.stage() == Stage.HASHED) {
                hashes.put(name, report.detail());
            } else {
                unanswered.put(name, reason(node));
            }
        }
        return new Result(index(), hashes, unanswered);
    }

    private String reason(Node node) {
        HashReport report = node.report;
        if (node.refusal != null) {
            return node.refusal;
        }
        if (!node.speaks || node.isAbsent()) {
            return "It did not answer. Check that the node is running, is reachable and has started the group.";
        }
        return switch (report == null ? Stage.FORWARDED : report.stage()) {
            case FORWARDED -> "Its state machine did not answer in time. Check it for a slow or blocked fold." + retry;
            case NO_STATE ->
                "It has no state, and waits for a snapshot from another member. Check its log for a snapshot that"
                        + " it cannot read." + retry;
            case BEHIND ->
                attempt == 0
                        ? "The timeout ended before an index was chosen." + retry
                        : String.format(
                                Locale.ROOT, "It has applied only index %,d of %,d.%s", node.applied, index(), retry);
            case PASSED -> "It passed the index before the request arrived, or skipped it with a snapshot." + retry;
            case HASHING, MUTABLE, HASHED ->
                "It was still hashing its state" + (node.progress().isEmpty() ? "." : " (" + node.progress() + ").")
                        + retry;
            case FAILED -> Objects.requireNonNull(report).detail();
        };
    }
}
