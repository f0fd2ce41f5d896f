package io.murmuration.actor.node;

import io.murmuration.actor.transport.HostPort;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node must restart because of an Artery quarantine. Not thread-safe. Time is counted in ticks, so
 * a pause of this process expires nothing. Nodes are named by their Artery {@code host:port}.
 *
 * <p>A quarantine blocks both directions between two processes until either restarts. The rules choose one of the two,
 * so that a healthy majority keeps running:
 *
 * <ol>
 *   <li>A node that is cut off from more running voters of a group than it reaches is <em>isolated</em>, and restarts.
 *   <li>Otherwise the two exchange {@link Report}s. If neither is isolated, the node that depends on the other, such as
 *       a client, restarts; else the one that was quarantined; else the one with the greater address.
 * </ol>
 *
 * <p>Only an answered probe shows that a quarantine has ended, because a quarantine blocks answers in both directions.
 */
final class QuarantinePolicy {
    /** How long a reason must hold. After a restart of the peer, a probe is answered well within it. */
    static final int SETTLE_TICKS = 5;

    /** How long a report, a rejection or an answer stays valid. */
    static final int FRESH_TICKS = 5;

    /** How long this node remembers that it quarantined a process on which it does not depend. */
    private static final int UNNEEDED_TICKS = 60;

    private static final long NEVER = Long.MIN_VALUE / 2;

    /**
     * The voters of a group on which this node depends.
     *
     * @param others their addresses, without this node's
     */
    record Voters(Set<String> others, boolean votes) {}

    /**
     * The state that one end of a quarantine sends to the other.
     *
     * @param quarantined whether the sender has quarantined the other end
     * @param depends whether the other end is a voter of one of the sender's groups
     * @param isolated whether the sender restarts in any case
     */
    record Report(String from, String to, boolean quarantined, boolean depends, boolean isolated) {
        /** As text, which every Pekko node can serialize. */
        String encode() {
            return from + " " + to + " " + quarantined + " " + depends + " " + isolated;
        }

        static Optional<Report> decode(String text) {
            String[] words = text.split(" ", -1);
            if (words.length < 5 || !HostPort.isValid(words[0]) || !HostPort.isValid(words[1])) {
                return Optional.empty();
            }
            return Optional.of(new Report(
                    words[0],
                    words[1],
                    Boolean.parseBoolean(words[2]),
                    Boolean.parseBoolean(words[3]),
                    Boolean.parseBoolean(words[4])));
        }
    }

    /** A quarantine between this node and another one. */
    private static final class Cut {
        private long quarantinedAt = NEVER;
        private long rejectedAt = NEVER;
        private long reportedAt = NEVER;
        private long begunAt;
        private @Nullable Report report;
        private boolean listens;
        /** This node's quarantine is only a response to the peer's, and is ignored when choosing who restarts. */
        private boolean inReturn;

        boolean byThisNode() {
            return quarantinedAt != NEVER;
        }

        boolean causedByThisNode() {
            return byThisNode() && !inReturn;
        }
    }

    private final String self;
    private final Map<String, Cut> cuts = new TreeMap<>();
    private final Map<String, Long> answeredAt = new HashMap<>();
    private Set<Voters> groups = Set.of();
    private Set<String> voters = Set.of();
    private long now;
    private int heldTicks;
    private @Nullable String reason;

    QuarantinePolicy(String self) {
        this.self = self;
    }

    /** The current tick. A probe carries it, for {@link #answered}. */
    long now() {
        return now;
    }

    void groupsAre(Set<Voters> current) {
        groups = Set.copyOf(current);
        voters = groups.stream().flatMap(group -> group.others().stream()).collect(Collectors.toSet());
    }

    /** This node's Artery has quarantined a peer, which may be dead. */
    void quarantined(String peer) {
        Cut cut = cut(peer);
        cut.quarantinedAt = now;
        cut.begunAt = now;
    }

    /** A peer has rejected a message because it has quarantined this node. */
    void rejectedBy(String peer) {
        cut(peer).rejectedAt = now;
    }

    void reported(Report report) {
        Cut cut = cut(report.from());
        cut.report = report;
        cut.reportedAt = now;
    }

    /** Whether the Artery port of a peer accepts connections. */
    void listens(String peer, boolean listens) {
        Cut cut = cuts.get(peer);
        if (cut != null) {
            cut.listens = listens;
        }
    }

    /** Records a peer's answer to the probe of a tick. A probe sent before the quarantine proves nothing. */
    void answered(String peer, long sentAt) {
        answeredAt.put(peer, now);
        cuts.computeIfPresent(peer, (key, cut) -> sentAt > cut.begunAt ? null : cut);
    }

    /** Advances time, and updates {@link #reason}. */
    void tick() {
        now++;
        answeredAt.values().removeIf(at -> !isFresh(at));
        cuts.entrySet().removeIf(cut -> hasExpired(cut.getKey(), cut.getValue()));
        List<String> peers = yieldsTo();
        heldTicks = peers.isEmpty() ? 0 : Math.min(SETTLE_TICKS, heldTicks + 1);
        reason = heldTicks < SETTLE_TICKS ? null : explain(peers);
    }

    /** Why this node must restart, or null. */
    @Nullable
    String reason() {
        return reason;
    }

    /**
     * Whether to quarantine a peer in return, which a node does once it must restart. Artery would otherwise resend its
     * pending system messages every second and log each rejection, a flood that starves the health checks.
     */
    boolean quarantinesInReturn(String peer) {
        Cut cut = cuts.get(peer);
        if (reason == null || cut == null || cut.byThisNode() || cut.inReturn) {
            return false;
        }
        cut.inReturn = true;
        return true;
    }

    /** Whether no quarantine is known. */
    boolean isIdle() {
        return cuts.isEmpty();
    }

    /** The voters with which there is a quarantine. */
    Set<String> cutVoters() {
        return cuts.keySet().stream().filter(voters::contains).collect(Collectors.toSet());
    }

    /** The peers to probe in this tick. */
    Set<String> probes() {
        return cutVoters().isEmpty() ? Set.of() : voters;
    }

    /**
     * The reports to send in this tick, both directly and through the {@link #relays}: one direction may be blocked.
     */
    List<Report> reports() {
        boolean isolated = !isolatedFrom().isEmpty();
        List<Report> reports = new ArrayList<>();
        cuts.forEach((peer, cut) -> {
            Report theirs = freshReport(cut);
            if (voters.contains(peer) || (theirs != null && theirs.depends())) {
                reports.add(new Report(self, peer, cut.causedByThisNode(), voters.contains(peer), isolated));
            }
        });
        return reports;
    }

    /** The voters that can relay reports. Any two voters that are not isolated both reach at least one of these. */
    List<String> relays() {
        return voters.stream().filter(voter -> !cuts.containsKey(voter)).toList();
    }

    private Cut cut(String peer) {
        return cuts.computeIfAbsent(peer, key -> {
            Cut cut = new Cut();
            cut.begunAt = now;
            return cut;
        });
    }

    private boolean isFresh(long at) {
        return now - at <= FRESH_TICKS;
    }

    private @Nullable Report freshReport(Cut cut) {
        return isFresh(cut.reportedAt) ? cut.report : null;
    }

    private boolean isConfirmed(Cut cut) {
        return isFresh(cut.rejectedAt) || isFresh(cut.reportedAt);
    }

    private boolean hasExpired(String peer, Cut cut) {
        boolean remembered = cut.byThisNode() && (voters.contains(peer) || now - cut.quarantinedAt <= UNNEEDED_TICKS);
        return !remembered && !isConfirmed(cut);
    }

    private List<String> yieldsTo() {
        List<String> isolatedFrom = isolatedFrom();
        return isolatedFrom.isEmpty()
                ? cuts.keySet().stream().filter(this::yieldsTo).toList()
                : isolatedFrom;
    }

    private boolean yieldsTo(String peer) {
        Cut cut = cut(peer);
        Report theirs = freshReport(cut);
        if (theirs == null || !voters.contains(peer)) {
            return false;
        }
        if (!theirs.depends()) {
            return true;
        }
        if (theirs.isolated()) {
            return false;
        }
        return theirs.quarantined() != cut.causedByThisNode() ? theirs.quarantined() : self.compareTo(peer) > 0;
    }

    /** The running voters that this node is cut off from, in a group in which it is isolated; otherwise empty. */
    private List<String> isolatedFrom() {
        for (Voters group : groups) {
            List<String> cutOff = new ArrayList<>();
            TreeSet<String> reached = new TreeSet<>(group.votes() ? Set.of(self) : Set.<String>of());
            for (String voter : new TreeSet<>(group.others())) {
                Cut cut = cuts.get(voter);
                if (cut == null && answeredAt.containsKey(voter)) {
                    reached.add(voter);
                } else if (cut != null && (isConfirmed(cut) || (cut.byThisNode() && cut.listens))) {
                    cutOff.add(voter);
                }
            }
            // Of two equal halves, the one with the lowest address keeps running.
            boolean losesTie = !cutOff.isEmpty()
                    && cutOff.size() == reached.size()
                    && cutOff.get(0).compareTo(reached.first()) < 0;
            if (cutOff.size() > reached.size() || losesTie) {
                return Collections.unmodifiableList(cutOff);
            }
        }
        return List.of();
    }

    private String explain(List<String> peers) {
        String what = peers.stream()
                .map(peer -> cut(peer).causedByThisNode()
                        ? "this node has quarantined " + peer
                        : peer + " has quarantined this node")
                .collect(Collectors.joining(", "));
        return "Pekko remoting is cut off by a quarantine: " + what + ". Pekko's log on the quarantining node names the"
                + " cause, such as a long pause or removal from the Pekko cluster. A quarantine lasts"
                + " as long as both processes, so restart this node.";
    }
}
