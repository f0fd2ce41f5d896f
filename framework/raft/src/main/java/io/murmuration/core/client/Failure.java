package io.murmuration.core.client;

/**
 * The kinds of request failure. All except {@link #UNKNOWN} guarantee that the request had no effect and never will.
 */
public enum Failure {
    /** A limit was reached on this node or on the leader. */
    OVERLOADED,
    /** The leader's log is at its limit until a snapshot or the fold frees a part. */
    LOG_FULL,
    /** The leader's queue waits for something other than its load. */
    QUEUE_HELD,
    /** The group has no disk space for its log. */
    DISK_FULL,
    /** No leader accepted the request before its deadline. */
    NO_LEADER,
    /** The leader does not know the type of the command. */
    UNSUPPORTED,
    /** The leader cannot decode the command, and all members run its release. */
    TYPE_UNKNOWN,
    /** A member cannot decode the command, and the members' releases differ. */
    RELEASES_MIXED,
    /** The command was refused because its session had ended, and the deadline passed before a retry was applied. */
    SESSION_ENDED,
    /** The group is stopping on this node, or the replica that a read needs is not running. */
    CLOSED,
    /** The leader declined an admin request. */
    DECLINED,
    /** A copy was sent and not definitely refused. The request may have taken effect, or may still do so. */
    UNKNOWN
}
