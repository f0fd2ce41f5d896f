package io.murmuration.benchmarks.idle;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.remote.artery.RemoteInstrument;

/**
 * Counts the messages that a process sends over Artery and over links. Pekko creates one instance of this remote
 * instrument per stream, so the counters are static. Thread-safe.
 */
public final class Traffic extends RemoteInstrument {
    private static final byte IDENTIFIER = 21;
    private static final LongAdder TOGETHER = new LongAdder();
    private static final LongAdder GROUPS = new LongAdder();
    private static final LongAdder OTHERS = new LongAdder();
    private static final LongAdder BYTES = new LongAdder();

    static {
        LinkTraffic.tell((path, bytes) -> count("/murmuration/" + path, bytes));
    }

    /** Called by Pekko. */
    public Traffic() {}

    /**
     * Returns the totals so far, separated by spaces.
     *
     * @return batched heartbeat messages, other group messages, all other messages, and the bytes of all three
     */
    static String counts() {
        return TOGETHER.sum() + " " + GROUPS.sum() + " " + OTHERS.sum() + " " + BYTES.sum();
    }

    /** Returns the number of all messages so far. */
    public static long messages() {
        return TOGETHER.sum() + GROUPS.sum() + OTHERS.sum();
    }

    @Override
    public byte identifier() {
        return IDENTIFIER;
    }

    @Override
    public void remoteWriteMetadata(ActorRef recipient, Object message, ActorRef sender, ByteBuffer buffer) {
        // This instrument adds no metadata.
    }

    @Override
    public void remoteReadMetadata(ActorRef recipient, Object message, ActorRef sender, ByteBuffer buffer) {
        // This instrument adds no metadata.
    }

    @Override
    public void remoteMessageSent(ActorRef recipient, Object message, ActorRef sender, int size, long time) {
        count(recipient == null ? "" : recipient.path().toString(), size);
    }

    private static void count(String path, int size) {
        LongAdder kind = !path.contains("/murmuration/") ? OTHERS : path.contains("/~heartbeats") ? TOGETHER : GROUPS;
        kind.increment();
        BYTES.add(size);
    }

    @Override
    public void remoteMessageReceived(ActorRef recipient, Object message, ActorRef sender, int size, long time) {
        // Each message is counted where it is sent.
    }
}
