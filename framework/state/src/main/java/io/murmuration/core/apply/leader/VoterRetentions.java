package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.model.MachineRpc.Retains;
import io.murmuration.core.model.ManagedState.Retention;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Quorum;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.MachineOptions;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps a replica of a plain state from dropping idempotency keys or events that another running voter's release
 * retains, because no rollback would bring them back. A plain state has no stored schema that records the adopted
 * release, so the members ask each other. A late or lost answer only delays the dropping. Not thread-safe.
 */
final class VoterRetentions {
    private static final long REPEAT_NANOS = 1_000_000_000;

    /** A voter counts as stopped after this many questions without an answer, if the others are a quorum. */
    private static final int UNANSWERED_MAX = 4;

    private static final Retention NO_FEED = new Retention(0, 0);

    private final AppliedState<?> state;
    private final LeaderPort port;
    private final Peer self;
    private final Retention keys;
    private final Retention events;
    private final Map<Peer, Retains> reports = new HashMap<>();
    private final Map<Peer, Integer> unanswered = new HashMap<>();

    // The longest retentions of the running voters, as far as they are known.
    private Retention longestKeys;
    private Retention longestEvents;
    private boolean known;

    private boolean outdated = true;
    private Members comparedMembers = Members.NONE;
    private long askedAtIndex;
    private long askAt = Deadline.NEVER;
    private boolean awaitsAnswers;

    VoterRetentions(AppliedState<?> state, LeaderPort port) {
        MachineOptions options = state.blueprint().machine().options();
        MachineOptions.Publishing feed = options.publishing();
        this.state = state;
        this.port = port;
        this.self = state.blueprint().self();
        this.keys = new Retention(
                options.retention().time().toMillis(), options.retention().bytes());
        this.events = feed == null ? NO_FEED : new Retention(feed.time().toMillis(), feed.bytes());
        this.longestKeys = keys;
        this.longestEvents = events;
        limitFeed();
    }

    /** Whether a running voter may retain keys longer than this release. */
    boolean keepsKeys() {
        return !known || !longestKeys.equals(keys);
    }

    void receive(Peer from, Retains report) {
        if (!state.members().contains(from)) {
            return;
        }
        if (isSilent(from)) {
            unanswered.clear(); // It may be this node that was cut off.
        }
        unanswered.remove(from);
        reports.put(from, report);
        outdated = true;
        if (report.asks()) {
            port.tellMembers(new Retains(keys, events, false));
        }
    }

    /** Called after the replay. An idle group asks only until each voter has answered or counts as stopped. */
    @SuppressWarnings("ReferenceEquality") // another object stands for a change
    void step(long now) {
        if (outdated || comparedMembers != state.members()) {
            compare();
        }
        boolean shortensKeys = !longer(keys, state.managed().keys.retention()).equals(keys);
        boolean waits =
                (shortensKeys && keepsKeys()) || (state.feed() != null && !(known && longestEvents.equals(events)));
        if (!waits) {
            askAt = Deadline.NEVER;
        } else if ((askAt == Deadline.NEVER || Deadline.due(askAt, now))
                && (awaitsAnswers || state.applied().index() > askedAtIndex)) {
            state.members()
                    .everyone()
                    .forEach(peer -> unanswered.merge(peer, 1, (count, one) -> Math.min(count, UNANSWERED_MAX) + 1));
            port.tellMembers(new Retains(keys, events, true));
            askedAtIndex = state.applied().index();
            askAt = Deadline.after(now, REPEAT_NANOS);
            compare();
        }
    }

    long wakeAt() {
        return awaitsAnswers ? askAt : Deadline.NEVER;
    }

    private void compare() {
        outdated = false;
        comparedMembers = state.members();
        reports.keySet().removeIf(peer -> !state.members().contains(peer));
        unanswered.keySet().removeIf(peer -> !state.members().contains(peer));
        longestKeys = keys;
        longestEvents = events;
        awaitsAnswers = false;
        for (Peer peer : state.members().everyone().toList()) {
            if (!peer.equals(self) && state.members().votes(peer) && !isSilent(peer)) {
                Retains report = reports.get(peer);
                awaitsAnswers |= report == null;
                longestKeys = report == null ? longestKeys : longer(longestKeys, report.keys());
                longestEvents = report == null ? longestEvents : longer(longestEvents, report.events());
            }
        }
        known = !awaitsAnswers && (unanswered.isEmpty() || Quorum.reached(state.members(), peer -> !isSilent(peer)));
        limitFeed();
    }

    private boolean isSilent(Peer member) {
        return !member.equals(self) && unanswered.getOrDefault(member, 0) > UNANSWERED_MAX;
    }

    private void limitFeed() {
        FeedRows feed = state.feed();
        if (feed != null) {
            feed.retainAtLeast(longestEvents.millis(), longestEvents.bytes());
            feed.suspendLimits(!known);
        }
    }

    private static Retention longer(Retention one, Retention other) {
        return new Retention(Math.max(one.millis(), other.millis()), Math.max(one.bytes(), other.bytes()));
    }
}
