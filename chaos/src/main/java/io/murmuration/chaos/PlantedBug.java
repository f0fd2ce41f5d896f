package io.murmuration.chaos;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/**
 * A bug that shows what a run can detect. It is a patch to one of the framework's source files, which is compiled and
 * put first on the nodes' class path.
 */
enum PlantedBug {
    /** The leader confirms reads without a heartbeat round, so it still answers them after it was deposed. */
    STALE_READS("core/election/Leadership.java", "if (lease.holds(now)) {", "if (true) {"),
    /** A replica that starts from a snapshot has no sessions. */
    FORGOTTEN_SESSIONS(
            "core/apply/AppliedState.java",
            "new Sessions(bounds, image.sessions(), image.time().elapsedMillis())",
            "new Sessions(bounds)"),
    /** It has the sessions, but not which of their commands it has answered. Only a retry can reveal that. */
    FORGOTTEN_REPLIES("core/apply/Sessions.java", "bytes += session.outcomes.add(outcome);", "");

    /** A replica that replays wrongly would stop itself, and leave nothing for a run to find. */
    private static final SourcePatch NO_REPLAY_CHECK =
            new SourcePatch("NO_REPLAY_CHECK", "core/apply/ResultTracker.java", "first == NONE && isActive()", "false");

    private final String file;
    private final String from;
    private final String to;

    PlantedBug(String file, String from, String to) {
        this.file = file;
        this.from = from;
        this.to = to;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Compiles the patched files into the directory. */
    void compile(Path directory) throws IOException {
        new SourcePatch(name(), file, from, to).compile(directory);
        NO_REPLAY_CHECK.compile(directory);
    }
}
