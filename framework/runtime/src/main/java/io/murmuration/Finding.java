package io.murmuration;

import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * A problem reported by {@link Replica#explain}. In JSON, its fields have the names that the admin API uses.
 *
 * @param kind the category of the problem
 * @param node the node that the problem concerns, or null if it concerns the group or the reporting node
 * @param message the problem, the relevant values and the remedy
 */
public record Finding(
        Kind kind,
        @JsonProperty("about") @Nullable String node,
        @JsonProperty("sentence") String message) {
    /** The categories of problems. */
    public enum Kind {
        /** The replica is not running on this node, or is not participating yet. */
        REPLICA_DOWN,
        /** This node is not a member of the group. */
        NOT_A_MEMBER,
        /** This node knows of no leader. */
        NO_LEADER,
        /** An actor, the disk or the fold has stalled on this node. */
        STALLED,
        /** Entries are waiting to be acknowledged by a quorum. */
        NOT_COMMITTED,
        /** Committed entries have not been applied to this node's state yet. */
        NOT_APPLIED,
        /** Commands submitted on this node are waiting for their outcome. */
        NOT_ANSWERED,
        /** Commands are being refused because a queue or the log is full. */
        OVERLOADED,
        /** A member is lagging behind the leader's log, or is not responding. */
        MEMBER_BEHIND,
        /** A membership change is in progress. */
        MEMBERS_CHANGING,
        /** A leadership transfer is in progress. */
        HANDING_OVER,
        /** This node's last snapshot failed, so its log is not being compacted. */
        SNAPSHOT_FAILED,
        /** Members have conflicting histories. They serve no requests until an operator chooses one. */
        FORKED,
        /** A node belongs to a different group with the same name. */
        OTHER_GROUP,
        /** A member's election timeout or lease setting differs from the leader's. */
        SETTINGS_DIFFER,
        /** Commands that emit effects are being refused, because too many effects await delivery. */
        BACKLOG_FULL,
        /** The last attempt to deliver an effect failed. Only the leader reports this. */
        EFFECT_FAILING,
        /** The oldest effect is not being delivered. */
        EFFECTS_DELAYED,
        /**
         * Timers are firing late, because the group is slow or they wait for memory or an index. Only the leader
         * reports a slow group, but any replica reports what its timers wait for.
         */
        TIMERS_OVERDUE,
        /** After an upgrade of Murmuration, the group accepts no command until its members' entities agree. */
        UPGRADE_PENDING,
        /** This node's release cannot read a pending timer, a pending effect, or a retained reply or event. */
        UNREADABLE_VALUES,
        /** Timers wait for an operator, because a leader could not read or apply their commands. */
        TIMERS_SET_ASIDE,
        /** This node's release cannot decode stored entities, so it must not be deployed on further nodes. */
        UNREADABLE_ENTITIES,
        /** This node gets too little CPU time, because it is throttled, its machine is busy, or it collects garbage. */
        CPU_STARVED,
        /** Idempotency keys have reached their size, so the oldest are dropped early or new ones are refused. */
        KEYS_FULL,
        /** A part of this node's memory budget is used up, so it refuses requests, or commands that add data. */
        MEMORY_FULL,
        /** A projection of the feed cannot reach its target, cannot process an event, or runs on no node. */
        PROJECTION_FAILING,
        /** A projection is behind by more than half of the feed's retention. */
        PROJECTION_LAGGING,
        /** This node's release cannot use the stored data, so its replica does not serve. The data is intact. */
        INCOMPATIBLE_RELEASE,
        /** This replica has stopped, because its state or results differ from other members'. */
        DIVERGED,
        /** A replay could not be compared in full with the original results, because types have changed. */
        REPLAY_UNCHECKED,
        /** An index does not match its rows, so it cannot be read until it is rebuilt. */
        INDEX_INVALID,
        /** The build of an index waits at a row that it cannot index. */
        INDEX_BLOCKED,
        /** The group keeps data of a table or kind that this node's release does not declare. */
        UNDECLARED_DATA,
        /** The command of a machine version has failed, so the group refuses all others until a release corrects it. */
        UPGRADE_FAILED,
        /** This node's data volume will soon have no room for more data. */
        DISK_LOW,
        /**
         * This node's data volume has only its reserve left. Without a quorum that has room, the group refuses growth.
         */
        DISK_FULL,
        /**
         * Timers, effects or projections wait until an operator runs {@code murmuration release}, or removes them from
         * the setting {@code murmuration.hold}.
         */
        HELD,
        /** A member cannot catch up at the current load, so it stays behind. Only the leader reports this. */
        MEMBER_TOO_SLOW,
        /**
         * A restored group has not repeated effects that were undone, so their receivers may have what the state lacks.
         */
        EFFECTS_NOT_REPEATED,
        /**
         * A leader's clock was ahead, so {@link io.murmuration.machine.Meta#time} stalls, or this node's clock differs
         * from the time of its group.
         */
        CLOCK_WAS_AHEAD,
        /**
         * Some timers with a wall-clock time wait for an operator, because they are so late that the clock may be
         * wrong. Only the leader reports this.
         */
        TIMERS_TOO_LATE,
        /**
         * A service that has started on one node still depends on that node's disk: it has shards with a single
         * replica, or that node could create it again after losing the disk. Its placement group reports this.
         */
        NO_REDUNDANCY;

        /**
         * Returns whether a problem of this kind concerns the replicas and their log, so that a rolling restart should
         * wait for its end. The others concern the application's timers, effects, upgrades and resources, and the
         * restart may be their remedy.
         *
         * @return false for {@link #REPLAY_UNCHECKED}, {@link #PROJECTION_FAILING}, {@link #PROJECTION_LAGGING},
         *     {@link #MEMORY_FULL}, {@link #CPU_STARVED}, {@link #KEYS_FULL}, {@link #BACKLOG_FULL},
         *     {@link #EFFECT_FAILING}, {@link #EFFECTS_DELAYED}, {@link #TIMERS_OVERDUE}, {@link #UPGRADE_PENDING},
         *     {@link #UPGRADE_FAILED}, {@link #UNREADABLE_VALUES}, {@link #INDEX_INVALID}, {@link #INDEX_BLOCKED},
         *     {@link #DISK_LOW}, {@link #DISK_FULL}, {@link #HELD}, {@link #UNDECLARED_DATA},
         *     {@link #TIMERS_SET_ASIDE}, {@link #TIMERS_TOO_LATE}, {@link #CLOCK_WAS_AHEAD}, {@link #NO_REDUNDANCY},
         *     {@link #EFFECTS_NOT_REPEATED} and {@link #MEMBER_TOO_SLOW}, which accompanies {@link #MEMBER_BEHIND}
         */
        public boolean affectsReplication() {
            return switch (this) {
                case REPLAY_UNCHECKED,
                        PROJECTION_FAILING,
                        PROJECTION_LAGGING,
                        KEYS_FULL,
                        MEMORY_FULL,
                        BACKLOG_FULL,
                        EFFECT_FAILING,
                        EFFECTS_DELAYED,
                        TIMERS_OVERDUE,
                        UPGRADE_PENDING,
                        UPGRADE_FAILED,
                        UNREADABLE_VALUES,
                        TIMERS_SET_ASIDE,
                        INDEX_INVALID,
                        INDEX_BLOCKED,
                        UNDECLARED_DATA,
                        DISK_LOW,
                        DISK_FULL,
                        HELD,
                        EFFECTS_NOT_REPEATED,
                        CLOCK_WAS_AHEAD,
                        TIMERS_TOO_LATE,
                        NO_REDUNDANCY,
                        MEMBER_TOO_SLOW,
                        CPU_STARVED -> false;
                default -> true;
            };
        }
    }
}
