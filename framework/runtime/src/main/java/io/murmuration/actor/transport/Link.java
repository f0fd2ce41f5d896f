package io.murmuration.actor.transport;

import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.EventLoop;
import io.murmuration.actor.format.BinaryOutput;
import io.murmuration.actor.format.Format;
import io.murmuration.actor.format.WireSerializer;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SelectionKey;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends and receives frames on one TCP connection between two nodes. A frame is a four-byte length and a payload. The
 * first frame in each direction is a greeting, an empty frame is a ping, and a one-byte frame answers it.
 *
 * <p>A sender encodes into the link's buffer and writes to the socket on its own thread. Bytes that the socket does not
 * accept are written when it becomes writable. Received frames are delivered on the {@link EventLoop}'s thread.
 *
 * <p>Anything may connect to the port. Until {@link #open}, a link therefore holds only two heap buffers of about 1
 * KiB, accepts nothing but a greeting, and has a deadline that received bytes do not extend.
 */
public final class Link {
    /** The largest frame in bytes. For comparison, Artery's default is 256 KiB. */
    static final int FRAME_MAX = 16 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(Link.class);

    /** The initial size of an open link's buffers. Most frames are shorter. */
    private static final int BUFFER = 128 << 10;

    /** The limit of the send buffer. Messages that do not fit are dropped. */
    private static final int WAITING_MAX = 16 << 20;

    /** A batch of more bytes than this is written without waiting for the end of the turn. */
    private static final int BATCH_MAX = 64 << 10;

    /** A send buffer that has grown beyond this size shrinks once it is empty. */
    private static final int RETAINED_MAX = 1 << 20;

    private static final int LENGTH = Integer.BYTES;

    /** Observes sent messages, for measurements. Normally null. */
    public static volatile @Nullable Sent observer;

    /** The peer, or null until the handshake completes. Only the loop's thread sets it. */
    volatile Links.@Nullable Other other;

    private final ByteChannel channel;
    private final Runnable changed;

    // Accessed only by the loop's thread.
    private ByteBuffer in = ByteBuffer.allocate(LENGTH + LinkGreeting.BYTES_MAX);
    private long heardAt = System.nanoTime();
    private boolean pinged;

    // Guarded by this.
    private ByteBuffer out = ByteBuffer.allocate(LENGTH + LinkGreeting.BYTES_MAX);
    private boolean writing;
    /** One entry for each loop that has sent on this link. */
    private final Map<EventLoop, Turn> turns = new HashMap<>();

    private boolean closed;
    private boolean unanswered;
    private long lost;

    /** The turn in which a loop last sent on this link. */
    private static final class Turn {
        long number = -1;
        /** Whether a flush is scheduled for the end of the turn. */
        boolean due;
    }

    /**
     * Wraps a channel that is connected or still connecting.
     *
     * @param channel a non-blocking channel
     * @param changed called, on any thread, when {@link #interest} or {@link #isClosed} has changed
     */
    Link(ByteChannel channel, Runnable changed) {
        this.channel = channel;
        this.changed = changed;
    }

    // ---- any thread

    /**
     * Sends a message.
     *
     * @param path the receiving actor's path
     * @return false if the link is closed; true does not guarantee delivery
     */
    synchronized boolean send(byte[] path, Wire wire) {
        if (closed) {
            return false;
        }
        unanswered = true;
        int bytes = add(buffer -> {
            Format<?> format = WireSerializer.FORMATS.of(wire.body());
            buffer.put((byte) path.length);
            buffer.put(path);
            BinaryOutput manifest = BinaryOutput.into(buffer);
            manifest.text(format.manifest());
            WireSerializer.write(wire, manifest);
        });
        Sent listener = observer;
        if (listener != null && bytes > 0) {
            listener.sent(new String(path, StandardCharsets.UTF_8), bytes);
        }
        return true;
    }

    /** Sends a control frame: a greeting, a ping or its answer. */
    synchronized void frame(byte[] bytes) {
        if (!closed) {
            int _ = add(buffer -> buffer.put(bytes));
        }
    }

    /** Buffers a frame and flushes unless it is batched. Returns its size in bytes, or 0 if it was dropped. */
    private int add(Consumer<ByteBuffer> writer) {
        int start = out.position();
        while (!fits(start, writer)) {
            if (out.capacity() >= WAITING_MAX) {
                if (lost++ == 0) {
                    LOG.warn("{} has a full send buffer; messages are dropped until it drains", this);
                }
                return 0;
            }
            out = ByteBuffer.allocateDirect(2 * out.capacity()).put(out.flip());
        }
        int length = out.position() - start - LENGTH;
        if (length > FRAME_MAX) {
            out.position(start);
            LOG.error("{}: a message of {} bytes was dropped because it exceeds the maximum frame size", this, length);
            return 0;
        }
        if (!writing && !waits()) {
            flush();
        }
        return LENGTH + length;
    }

    /**
     * Whether to defer the write to the end of the turn. The first message of a loop's turn is written at once and the
     * rest in one batch, because a system call costs more than a message and a node's groups often send together. If
     * the loop is behind, more messages will follow, so the first is deferred too. No loop waits for another loop's
     * turn, which may be long.
     */
    private boolean waits() {
        EventLoop loop = EventLoop.current();
        if (loop == null || out.position() > BATCH_MAX) {
            return false;
        }
        Turn turn = turns.computeIfAbsent(loop, first -> new Turn());
        if (!turn.due && (turn.number == loop.turns() || loop.isBehind())) {
            turn.due = true;
            loop.soon(() -> flushDue(turn));
        }
        turn.number = loop.turns();
        return turn.due;
    }

    private synchronized void flushDue(Turn turn) {
        turn.due = false;
        if (!closed && !writing && out.position() > 0) {
            flush();
        }
    }

    private boolean fits(int start, Consumer<ByteBuffer> writer) {
        boolean fits = false;
        try {
            out.putInt(0);
            writer.accept(out);
            out.putInt(start, out.position() - start - LENGTH);
            fits = true;
        } catch (BufferOverflowException e) {
            LOG.trace("A larger buffer is needed", e);
        } finally {
            if (!fits) {
                out.position(start);
            }
        }
        return fits;
    }

    private void flush() {
        out.flip();
        try {
            channel.write(out);
        } catch (IOException e) {
            LOG.debug("Cannot write to {}", this, e);
            closed = true;
            changed.run();
            return;
        }
        out.compact();
        boolean more = out.position() > 0;
        if (!more) {
            lost = 0;
            if (out.capacity() > RETAINED_MAX) {
                out = ByteBuffer.allocateDirect(BUFFER);
            }
        }
        if (more != writing) {
            writing = more;
            changed.run();
        }
    }

    /** The selector operations that the loop should wait for. */
    synchronized int interest() {
        return writing ? SelectionKey.OP_READ | SelectionKey.OP_WRITE : SelectionKey.OP_READ;
    }

    /** Whether the link is closed, or has failed and must be closed. */
    synchronized boolean isClosed() {
        return closed;
    }

    // ---- the loop's thread

    /** The handshake is complete: from now on the link carries messages. */
    synchronized void open(Links.Other peer) {
        out = ByteBuffer.allocateDirect(BUFFER).put(out.flip());
        heardAt = System.nanoTime();
        other = peer;
    }

    /** Called when the socket can accept more bytes. */
    synchronized void writable() {
        if (!closed) {
            flush();
        }
    }

    /**
     * Reads the available bytes.
     *
     * @param frames receives each complete frame, which is valid only during the call
     * @throws IOException if the connection has ended or the peer violates the protocol
     */
    void readable(Frames frames) throws IOException {
        int read;
        do {
            read = channel.read(in);
            if (read < 0) {
                throw new IOException("closed by the peer");
            }
            heard();
            boolean filled = !in.hasRemaining();
            in.flip();
            deliverFrames(frames);
            makeRoom();
            if (!filled) {
                return;
            }
        } while (read > 0);
    }

    private synchronized void heard() {
        if (other != null) {
            heardAt = System.nanoTime();
            unanswered = false;
            pinged = false;
        }
    }

    private void deliverFrames(Frames frames) throws IOException {
        while (in.remaining() >= LENGTH) {
            int length = in.getInt(in.position());
            int min = other == null ? 2 : 0;
            int max = other == null ? LinkGreeting.BYTES_MAX : FRAME_MAX;
            if (length < min || length > max) {
                throw new ProtocolException("A frame has a length of " + length + " bytes; " + min + " to " + max
                        + " are allowed " + (other == null ? "before" : "after") + " the handshake.");
            }
            if (in.remaining() < LENGTH + length) {
                return;
            }
            int end = in.position() + LENGTH + length;
            if (length == 0) {
                frame(new byte[1]);
            } else if (length > 1) {
                frames.read(in.slice(in.position() + LENGTH, length));
            }
            in.position(end);
        }
    }

    /** The buffer grows with the bytes that have arrived, not with the length that a frame claims. */
    private void makeRoom() {
        if (other != null && in.capacity() < BUFFER) {
            in = ByteBuffer.allocateDirect(BUFFER).put(in);
        } else if (in.remaining() == in.capacity()) {
            in = ByteBuffer.allocateDirect(Math.min(2 * in.capacity(), LENGTH + FRAME_MAX))
                    .put(in);
        } else if (in.position() == 0) {
            in.position(in.limit()).limit(in.capacity());
        } else {
            in.compact();
        }
    }

    /** The total capacity of the link's buffers, in bytes. */
    synchronized int bufferBytes() {
        return in.capacity() + out.capacity();
    }

    /**
     * Whether the link has timed out: the handshake did not complete, or the peer did not answer a ping. Sends that
     * ping if the peer has been silent for the timeout although a message was sent to it.
     *
     * @param now the current {@link System#nanoTime}
     * @param timeoutNanos the timeout for the handshake, for the silence and for the ping
     */
    synchronized boolean isSilent(long now, long timeoutNanos) {
        if (now - heardAt < timeoutNanos) {
            return false;
        }
        if (other != null && unanswered && !pinged) {
            pinged = true;
            heardAt = now;
            frame(new byte[0]);
            return false;
        }
        return other == null || pinged;
    }

    /** Stops sending. */
    public synchronized void close() {
        closed = true;
    }

    @Override
    public String toString() {
        Links.Other known = other;
        return known == null ? "A connection" : "The connection with " + known.address();
    }

    /** Receives frames. */
    @FunctionalInterface
    interface Frames {
        /**
         * Handles one frame.
         *
         * @throws IOException to close the connection
         */
        void read(ByteBuffer frame) throws IOException;
    }

    /** Observes the messages that this process sends. */
    @FunctionalInterface
    public interface Sent {
        /**
         * Called for each message, on any thread.
         *
         * @param path the receiving actor's path
         * @param bytes the size of its frame
         */
        void sent(String path, int bytes);
    }

    public static byte[] path(String path) {
        return path.getBytes(StandardCharsets.UTF_8);
    }
}
