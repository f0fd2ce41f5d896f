package io.murmuration.core.election;

import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.NodeRpc.Beat;
import io.murmuration.core.model.NodeRpc.Beats;
import io.murmuration.core.model.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Batches the heartbeats and heartbeat replies of a node's groups into one message per destination. It uses no timer:
 * the owning actor drains its mailbox while more arrive, a bounded number of times, and then sends. Not thread-safe.
 */
public final class Heartbeats {
    /** The most beats per message. With names of 64 characters, a message stays below Artery's 256 KiB frame size. */
    public static final int BEATS_MAX = 1_000;
    /** The most times that the mailbox is drained before sending. */
    private static final int LOOKS_MAX = 8;

    private final TreeMap<String, List<Beat>> waiting = new TreeMap<>();
    private boolean looking;
    private int looks;
    private boolean more;

    /** Creates an empty batch. */
    public Heartbeats() {}

    /**
     * One message for another node.
     *
     * @param node the destination
     * @param beats at most {@link #BEATS_MAX}
     */
    public record Parcel(String node, Beats beats) {}

    /**
     * One group's part of a received message.
     *
     * @param name the group's name, used to look it up on this node
     * @param group the group's id
     * @param from the sender in that group
     * @param message a heartbeat or a heartbeat reply
     */
    public record Arrived(String name, UUID group, Peer from, ElectionRpc message) {}

    /**
     * Queues one group's heartbeat or reply.
     *
     * @param node the destination
     * @param beat the heartbeat or reply
     * @return whether the caller must now drain its mailbox and then call {@link #looked}
     */
    public boolean post(String node, Beat beat) {
        waiting.computeIfAbsent(node, any -> new ArrayList<>()).add(beat);
        more = true;
        if (looking) {
            return false;
        }
        looking = true;
        looks = 0;
        more = false;
        return true;
    }

    /**
     * The caller has drained its mailbox.
     *
     * @return whether to drain it again; if not, send the result of {@link #take} now
     */
    public boolean looked() {
        looks++;
        looking = more && looks < LOOKS_MAX;
        more = false;
        return looking;
    }

    /**
     * Removes all queued beats.
     *
     * @return the messages, node by node
     */
    public List<Parcel> take() {
        List<Parcel> parcels = new ArrayList<>();
        waiting.forEach((node, beats) -> {
            for (int from = 0; from < beats.size(); from += BEATS_MAX) {
                parcels.add(new Parcel(node, new Beats(beats.subList(from, Math.min(beats.size(), from + BEATS_MAX)))));
            }
        });
        waiting.clear();
        return parcels;
    }

    /**
     * Splits a received message by group.
     *
     * @param node the node that sent it
     * @param beats the message
     * @return the message for each group, in sending order
     */
    public static List<Arrived> arrived(String node, Beats beats) {
        List<Arrived> arrived = new ArrayList<>();
        for (Beat beat : beats.beats()) {
            arrived.add(new Arrived(beat.name(), beat.group(), new Peer(node, beat.incarnation()), beat.message()));
        }
        return arrived;
    }
}
