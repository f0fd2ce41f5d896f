package io.murmuration.actor.feed;

import io.murmuration.core.apply.feed.ProjectionNotes.Standing;
import java.util.List;

/**
 * The positions from which a shard learns whether another {@link ShardLayout} or name has written its target.
 *
 * @param other the position of shard 0 if this shard has none, because it may have been added. If its own lacks the
 *     number of shards, it is that of the shard after the last, which may have been removed
 * @param superseded see {@link Target#isSuperseded}
 * @param otherNames the positions of other projections, if this shard has none
 */
record TargetPositions(Position own, Position other, boolean superseded, List<Target.OtherPosition> otherNames) {
    /** Opens the target, and blocks. */
    static TargetPositions read(Target<?> target, int shard, ShardLayout layout, Standing standing) throws Exception {
        Position own = Position.parse(target.open());
        String other = "";
        if (!own.exists()) {
            other = shard == 0 ? "" : target.positionOf(0);
        } else if (own.layout().shards() == 0 && (standing.isUnseen() || standing == Standing.RESHARDED)) {
            other = target.positionOf(layout.shards());
        }
        return new TargetPositions(
                own,
                Position.parse(other),
                target.isSuperseded(layout),
                own.exists() ? List.of() : target.otherPositions());
    }

    boolean contradict(ShardLayout layout) {
        Position written = own.exists() ? own : other;
        int highestShard = own.exists() && other.exists() ? layout.shards() : 0;
        return written.exists() && layout.excludes(written.layout(), highestShard);
    }

    /** Whether only shard 0 can tell if the target belongs to this service, by comparing its position with its feed. */
    boolean dependsOnFirstShard() {
        return !own.exists() && other.exists() && other.layout().shards() == 0;
    }
}
