package io.murmuration.testkit.sim.older;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.List;

/**
 * How an older release has left a group. Two leaders in turn were stopped, each with a tail of its own.
 *
 * @param level the committed feature level, below the floor
 * @param first how the first leader's tail ends, which is never committed
 * @param second how the second leader's tail ends
 * @param secondCommitted whether a majority has the second tail, although no member knows that
 * @param snapshots how many members have a snapshot, if so many hold the entries that are known to be committed
 */
public record OlderShape(int level, Ending first, Ending second, boolean secondCommitted, int snapshots) {
    /** The last entry of a tail. */
    public enum Ending {
        COMMAND,
        /** The joint configuration that removes the first leader. */
        JOINT,
        /** The activation of a higher level, which may be the floor. */
        ACTIVATION
    }

    public OlderShape {
        if (second != Ending.COMMAND && !secondCommitted) {
            throw new IllegalArgumentException("A leader appends no configuration before it has committed its no-op.");
        }
    }

    public static OlderShape draw(int lowestLevel, SimRandom random) {
        List<Ending> endings = List.of(Ending.COMMAND, Ending.COMMAND, Ending.JOINT, Ending.ACTIVATION);
        boolean committed = random.nextBoolean();
        return new OlderShape(
                random.nextInt(lowestLevel, FeatureLevel.FLOOR),
                random.pick(endings),
                committed ? random.pick(endings) : Ending.COMMAND,
                committed,
                random.pick(List.of(0, 0, 1, 2, Integer.MAX_VALUE)));
    }
}
