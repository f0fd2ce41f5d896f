package io.murmuration.actor.transport;

import com.typesafe.config.Config;
import java.util.List;

/** Computes how many bytes of a snapshot or reply fit into one message between nodes. */
public final class ChunkSize {
    /** The chunk size on Artery's large-message stream. An array of this size, with its header, fits into 1 MiB. */
    static final int LARGE = (1 << 20) - 64;
    /** The chunk size on the ordinary stream, whose default frame size is 256 KiB. */
    static final int ORDINARY = 128 << 10;

    private static final String DESTINATIONS = "pekko.remote.artery.large-message-destinations";
    private static final String LARGE_FRAME = "pekko.remote.artery.advanced.maximum-large-frame-size";
    private static final String FRAME = "pekko.remote.artery.advanced.maximum-frame-size";

    private ChunkSize() {}

    /**
     * The snapshot chunk size of a group. It is at most half the frame size, because Artery drops oversized messages
     * without notifying the sender.
     *
     * @param config the ActorSystem's root configuration
     */
    public static int of(Config config, String group) {
        String path = "/system/murmuration/" + group + "/snapshots";
        boolean large = config.hasPath(DESTINATIONS)
                && config.getStringList(DESTINATIONS).stream().anyMatch(pattern -> matches(pattern, path));
        return large ? within(config, LARGE_FRAME, LARGE) : within(config, FRAME, ORDINARY);
    }

    /**
     * The largest value that fits into one message on the ordinary stream.
     *
     * @param config the ActorSystem's root configuration
     */
    public static int ordinary(Config config) {
        return within(config, FRAME, ORDINARY);
    }

    private static int within(Config config, String frame, int size) {
        return config.hasPath(frame) ? (int) Math.max(1, Math.min(size, config.getBytes(frame) / 2)) : size;
    }

    /** Matches as Artery does: {@code *} stands for one path element. */
    private static boolean matches(String pattern, String path) {
        List<String> wanted = List.of(pattern.split("/", -1));
        List<String> parts = List.of(path.split("/", -1));
        if (wanted.size() != parts.size()) {
            return false;
        }
        for (int i = 0; i < parts.size(); i++) {
            if (!wanted.get(i).equals("*") && !wanted.get(i).equals(parts.get(i))) {
                return false;
            }
        }
        return true;
    }
}
