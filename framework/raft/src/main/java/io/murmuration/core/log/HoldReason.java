package io.murmuration.core.log;

/**
 * Why a leader's queued commands wait, in the order in which {@link BatchGate} checks it. The names are the values of a
 * metric's tag.
 */
public enum HoldReason {
    /** "The prior leader stops accepting new client requests" (thesis 3.10). */
    TRANSFER("a leadership transfer is in progress"),
    DELETION("the group is being deleted"),
    PIPELINE("earlier batches are not committed yet"),
    FOLDS("the leader has not applied the earlier entries yet"),
    COMMITS("the quorum is slow to commit the earlier entries"),
    LAGGING_MEMBER("the leader pauses its folds until a member has caught up"),
    DRY_RUN("the leader is still folding an earlier batch"),
    ROLLOUT("a voter runs a release that cannot read their results"),
    LEARNER_CHECK("a learner is checking that its release can read the data before it is promoted"),
    LOG_FULL("the log has no room for their results"),
    UNCOMMITTED_RESULTS("large results are not committed yet");

    private final String clause;

    HoldReason(String clause) {
        this.clause = clause;
    }

    /** Whether it says no more than that the leader is busy, as long as the queue moves. */
    boolean isOrdinary() {
        return this == PIPELINE || this == FOLDS || this == DRY_RUN;
    }

    /** Follows "The commands wait, because". */
    public String clause() {
        return clause;
    }
}
