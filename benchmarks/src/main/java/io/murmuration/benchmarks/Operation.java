package io.murmuration.benchmarks;

/**
 * An operation on the counter, or a mix of operations.
 *
 * @param name the name on the command line and in the report
 * @param readPercent the percentage of reads; the other requests are durable commands
 * @param local whether reads use the local replica's state instead of being linearizable
 */
public record Operation(String name, int readPercent, boolean local) {
    /** The valid names, for help and error messages. */
    static final String KNOWN = "add, read, local, mix (which is mix:90) or mix:PERCENT of reads, 1 to 99";

    private static final String MIX = "mix:";
    private static final int PERCENT = 100;
    /** Coprime to 100, so that consecutive requests spread reads and commands evenly. */
    private static final int STEP = 37;

    public static Operation of(String name) {
        return switch (name) {
            case "add" -> new Operation(name, 0, false);
            case "read" -> new Operation(name, PERCENT, false);
            case "local" -> new Operation(name, PERCENT, true);
            case "mix" -> new Operation("mix:90", 90, false);
            default -> mix(name);
        };
    }

    private static Operation mix(String name) {
        if (name.matches("mix:[1-9][0-9]?")) {
            return new Operation(name, Integer.parseInt(name.substring(MIX.length())), false);
        }
        throw new IllegalArgumentException("Unknown operation \"" + name + "\". Use " + KNOWN + ".");
    }

    /** Whether it includes commands, so that the payload size matters. */
    boolean writes() {
        return readPercent < PERCENT;
    }

    /**
     * Whether the request with this number is a read. Any 100 consecutive requests contain {@code readPercent} reads.
     */
    boolean reads(int number) {
        return Math.floorMod(number * STEP, PERCENT) < readPercent;
    }
}
