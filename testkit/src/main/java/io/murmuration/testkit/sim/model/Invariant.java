package io.murmuration.testkit.sim.model;

import io.murmuration.testkit.sim.Violation;
import org.jspecify.annotations.Nullable;

/**
 * The invariants that the simulator checks. Citations refer to the Raft paper, unless they name the thesis or a fence
 * rule (F1 to F5).
 */
public enum Invariant {
    ELECTION_SAFETY("At most one leader can be elected in a given term (figure 3, §5.2)."),
    LEADER_APPEND_ONLY("A leader never overwrites or deletes entries in its log (figure 3, §5.3)."),
    LOG_MATCHING("Two logs that share an entry's index and term are identical up to that entry (figure 3, §5.3)."),
    LEADER_COMPLETENESS("A committed entry is in the log of the leader of every later term (figure 3, §5.4)."),
    SNAPSHOT_FIRST("Compacted entries are committed and in a durable local snapshot (§7)."),
    STATE_MACHINE_SAFETY("No two servers apply different entries at one index (figure 3, §5.4.3)."),
    STATE_IS_A_VALUE("A state is never modified after a fold has received or returned it."),
    SAME_STATE("Replicas that applied the same entries have the same state and gave the same replies (§2)."),
    LOGGED_RESULT("After an entry with a result, every replica has the state that the leader's fold has returned."),
    ATOMIC("A command and those that it calls take effect together or not at all, each for its own entity."),
    SAME_HASH("A comparison of states reports the same hash for all members at one index."),
    SCANNED("A replica skips its scan only if its release has finished one there, and has written all data since."),
    PURGED("After a purge, no member's disk has data that was deleted or replaced before it."),
    ENTRIES_BY_LEADER("Only the leader of a term creates entries of that term (§5.2)."),
    FENCE("After voting in a term, a node acknowledges nothing from a lower term (fence rules F2 and F3)."),
    BALLOT_FIRST("A term or vote is durable before it is sent (figure 2, fence rule F1)."),
    WON_BY_MAJORITY("A leader has the votes of a majority in its term (§5.2)."),
    FOUNDED_ONCE("A group is bootstrapped once: all disks have the same group id and initial members."),
    ONE_VOTE("A node votes for at most one candidate per term (§5.2)."),
    TERM_NEVER_FALLS("A node's term never decreases, even across restarts (figure 2)."),
    COMMIT_NEVER_FALLS("The commit index of a running replica never decreases (figure 2)."),
    APPLIED_NEVER_FALLS(
            "The applied index of a running replica never decreases or exceeds its commit index (figure 2)."),
    ACKNOWLEDGED_IS_DURABLE("A follower acknowledges only entries that are durable on its disk (figure 2)."),
    COMMITS_OWN_TERM("A leader commits by counting replicas only for entries of its own term (§5.4.2, figure 8)."),
    COMMITTED_IS_DURABLE("Committed entries are durable on a majority (§5.3, §5.4.2)."),
    EXACTLY_ONCE("No command takes effect twice (§8, thesis 6.3)."),
    HONEST_OUTCOME("A command that was reported as not applied never takes effect."),
    TRUE_ANSWER("A caller receives the index and reply of the fold that applied its command (§8)."),
    REAL_TIME("A call takes effect after all entries known to be committed when it began (§8, linearizability)."),
    TRUE_READ("A read returns the state at some index between its start and its completion (thesis 6.4)."),
    NEVER_FORGETS("After a restart, a journal recovers everything that was durable (figure 2)."),
    LOG_TIME("Log time never runs backwards and is the same on every replica."),
    PROMPT_RESIGNATION(
            "A leader whose disk, Log, fold or replication stalls gives up leadership within 8 election timeouts,"
                    + " if a healthy majority can take over."),
    STEADY_LEADER("A leader transfers leadership unprompted only after a stall."),
    GENTLE_RETIREMENT(
            "A leader that shuts down gracefully transfers leadership first, so the group is leaderless for at most"
                    + " an election timeout, plus three fsyncs if the run delays those (thesis 3.10)."),
    OWN_GROUP("A group accepts no message, record or command of another group."),
    NEIGHBOURS_LIVE("Stopping a replica does not affect the other groups on its node."),
    WAKES("A quiescent replica has caught up, and wakes when a replica that it relies on stops."),
    FEATURE_LEVEL("The feature level never decreases, and exceeds the floor only while all members allow it."),
    FLOOR_FIRST("A leader logs no session, command, tick or result, and runs no dry run or effect, below the floor."),
    STORED_LOG("Every command that an older release has committed takes effect at its index."),
    ENCODING("Every command, reply and state is unchanged after encoding and decoding."),
    STILL_STATE("Nothing is folded into a mutable state while its snapshot is being encoded."),
    COMMIT_SURVIVES("A replica never drops an entry stored as committed, or serves a read from before it."),
    NO_FALSE_ALARM("A replica halts only after a fork, or if its group was bootstrapped by mistake or superseded."),
    INCIDENT_FOUND("A forked, duplicate or superseded group halts, a deleted one is erased, and the remedy works."),
    SUCCESSION("A restored or recovered group starts with its source's state, and above its source's indices."),
    TIMER_ONCE("A timer that is not cancelled, replaced or aborted fires once, in order and never early."),
    TIMER_ORDER("A timer waits only for a full backlog or for earlier timers of its effect key, and overtakes none."),
    WORK_HELD("Between a confirmed hold and its release, no held work starts, and no attempt logs a result."),
    TIMER_FIRES("A healthy leader fires due timers, and leaves no gap above 10 s in the log while it has timers."),
    IDLE_LOG("An idle group without timers or effects writes nothing, and waiting timers cost no entries."),
    EFFECT_DELIVERED("Every committed effect is performed at least once, even if another key keeps failing."),
    EFFECT_ORDER("A leader delivers an effect after the previous one of its key has completed, and not after its own"
            + " or an earlier leader's completion of it."),
    EFFECT_ID("Only committed effects are delivered, each with an id that never changes and names no other."),
    RESULT_ONCE("The result of an effect is applied once."),
    BACKLOG_BOUND("Only the result of an effect may emit into a full backlog."),
    KEY_ONCE("While an idempotency key is retained, a retry gets the first reply and another command is refused."),
    REJECTION_STANDS("A command is rejected by an exception only if its fold throws, and no replica then folds it."),
    MANAGED_STATE("Every replica and snapshot has the timers, effects and keys that follow from its log."),
    MACHINE_VERSION(
            "A machine version is activated at one index while all members support it, and its command comes first."),
    ONE_HISTORY(
            "A shard has one history unless an operator has rewritten it, and only one serves once its nodes meet."),
    SENT_ONCE("A sent command is applied once and in the order of its key, unless a shard was rewritten alone."),
    TRUE_SOURCE("An entry names its real caller, or the entry that has sent or received its command."),
    NAMESAKE_KEEPS_REPLICAS(
            "A process without data replaces neither a running duplicate nor, if that is manual, a lost disk."),
    PLACEMENT_SETTLES("After the faults end, the map becomes balanced, matches the groups and stops changing."),
    TRUE_WAIT("A wait ends only with an answer that satisfies it, at its timeout, or when its service stops."),
    WAITERS_WAKE("A waiter sees every lasting change, even on a replica that is cut off, and is freed at its end."),
    TABLE_INTACT("A table of entities can be read and restarted from, unless a fault has corrupted it."),
    TABLE_REFILLS("A replica whose table is corrupt takes another member's state."),
    TABLE_BOUNDED(
            "Changes and dry runs stay within their budget, and no table, cursor or checkpoint outlasts its use."),
    INDEX_MATCHES("An index that a replica serves has exactly the entries that its rows call for."),
    ANSWER_ONCE("A request is on its way, or its answer is, until the sender has folded one answer."),
    LOG_BOUNDED("A log stays within its share of the heap, apart from entries that are not committed and durable."),
    MEMORY_BOUNDED("A node's memory budget counts what its replicas hold, and they evict or refuse at its limits."),
    AVAILABLE("A caller that reaches a connected, caught-up majority is answered within 10 election timeouts."),
    NO_PLANNED_OUTAGE("Planned work delays no caller on a ready node by more than two election timeouts."),
    NO_WORSE_THAN_STOPPED(
            "With a slow minority or a stalling leader, callers get 0.9 of the answers that they get with it stopped."),
    NO_LASTING_REFUSAL("Once the queue has drained after a fault or a peak, a load that fitted before is served."),
    QUIET_TENANT("A quiet tenant has the same outcomes with and without tenants that exhaust a shared limit."),
    EXERCISED("A run brings about the situation that it is meant to check."),
    READINESS("A node that serves is ready despite shared faults, but not while it is cut off or catching up."),

    SAFE_STOP("ok-to-stop lets a leader stop only if another voter reaches a majority without it."),

    CATCH_UP_WASTE("Without loss, a replica is sent at most 1.5 times the bytes that it lacks."),
    EVENT_ONCE("A projection gets the state and then each later event exactly once, in order, or is told of the gap."),
    WHOLE_ENTRIES("A projection commits the events of a log entry together, and the retention drops them together."),
    TARGET_KEPT("Only a rebuild erases a target that has events of another history, or that refuses events."),
    RESTORABLE("Each time that an archive has reported or lists can be restored, from one history without a gap."),
    CUT_CLOSED("In a cut, each sent command is applied once or still pending, and each applied one was sent."),
    CUT_IN_TIME("A cut has all that preceded the checkpoint before its time, and nothing that followed the next one."),
    LISTED_OUTCOMES("The list of a restore has each effect that a receiver saw after the cut, and no false outcome."),
    RESTORED_STATE("A shard that is restored from an archive has the state that its replicas had at that index."),
    ARCHIVE_FOLLOWS("An archiver never fails or stops writes, and the archive catches up after the faults end."),
    LAW("Every state satisfies the predicates passed to always(), and no assertion of a handler fails."),
    LIVENESS("After the faults end, a leader is elected, every call completes, and all replicas converge (§5.6).");

    private final String sentence;

    Invariant(String sentence) {
        this.sentence = sentence;
    }

    public String sentence() {
        return sentence;
    }

    public Violation violatedBy(String what) {
        return new Violation(name(), what);
    }

    /** {@return the invariant with this name, or null if there is none, as for a failure that a core detected} */
    public static @Nullable Invariant named(String name) {
        for (Invariant invariant : values()) {
            if (invariant.name().equals(name)) {
                return invariant;
            }
        }
        return null;
    }
}
