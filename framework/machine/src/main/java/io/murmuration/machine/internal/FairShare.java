package io.murmuration.machine.internal;

/**
 * Divides a fixed number of slots among groups, so that those which do not answer cannot take them all. Any group may
 * use all but a reserve. In the reserve, a group gets its first slot, and further ones only while it holds fewer than
 * remain free for the groups that are busy.
 */
public final class FairShare {
    private FairShare() {}

    /** An eighth of the slots, or one for each other group up to a quarter. A lone group leaves none. */
    public static int reserve(int max, int others) {
        return others <= 0 ? 0 : Math.max(max / 8, Math.min(others, (max + 3) / 4));
    }

    /**
     * Whether a group may take another slot.
     *
     * @param own the slots that it holds
     * @param others the number of other groups
     * @param idle how many of those may hold no slot
     */
    public static boolean admits(int max, int free, int own, int others, int idle) {
        int reserve = reserve(max, others);
        return free > reserve || (free > 0 && (own == 0 || own < free - Math.min(idle, reserve / 2)));
    }
}
