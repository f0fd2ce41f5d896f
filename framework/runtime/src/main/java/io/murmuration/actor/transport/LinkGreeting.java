package io.murmuration.actor.transport;

import io.murmuration.actor.format.BinaryInput;
import io.murmuration.actor.format.BinaryOutput;
import io.murmuration.actor.format.MalformedException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;

/**
 * The first frame in each direction of a {@link Link}.
 *
 * @param token the {@link Links#token} of the process that accepted the connection
 * @param sender the sender's Artery {@code host:port}
 */
record LinkGreeting(UUID token, String sender) {
    static final int BYTES_MAX = 1_024;

    /** "MURM", and the version of the protocol. */
    private static final long FORM = 0x4D55524D_0000_0001L;

    byte[] encode() {
        ByteBuffer buffer = ByteBuffer.allocate(BYTES_MAX);
        BinaryOutput out = BinaryOutput.into(buffer);
        out.fixed(FORM);
        out.uuid(token);
        out.text(sender);
        return Arrays.copyOf(buffer.array(), buffer.position());
    }

    /**
     * Decodes a greeting.
     *
     * @throws ProtocolException if the frame is not a valid greeting, or its token is not the expected one
     */
    static LinkGreeting decode(ByteBuffer frame, UUID expected) throws ProtocolException {
        try {
            BinaryInput in = new BinaryInput(frame);
            if (in.fixed() != FORM) {
                throw new ProtocolException("The first frame is not a greeting of this version of the links protocol.");
            }
            if (!in.uuid().equals(expected)) {
                throw new ProtocolException("The greeting has the token of another process.");
            }
            String sender = in.text();
            in.end();
            if (!HostPort.isValid(sender)) {
                throw new ProtocolException("The greeting does not name its sender as host:port.");
            }
            return new LinkGreeting(expected, sender);
        } catch (MalformedException e) {
            throw new ProtocolException("The greeting is malformed: " + e.getMessage());
        }
    }
}
