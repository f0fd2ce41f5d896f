package io.murmuration.actor.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.murmuration.actor.Wire;
import io.murmuration.actor.format.BinaryOutput;
import io.murmuration.actor.format.Fuzz;
import io.murmuration.actor.format.WireSamples;
import io.murmuration.actor.format.WireSerializer;
import io.murmuration.core.model.NodeRpc;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Fuzzes a link's handshake and framing with corrupt bytes, split at arbitrary points. */
final class LinkFuzzTest {
    private static final String PEER = "127.0.0.1:1111";
    private static final byte[] PATH = Link.path("bank/log");
    private static final int HANDSHAKE_BYTES_MAX = 4 << 10;
    private static final int OPEN_BYTES = 256 << 10;

    private final Fuzz fuzz = new Fuzz();
    private final Links links = new Links();
    private final TestInbox<Wire> inbox = TestInbox.create();
    private final Pipe pipe = new Pipe();

    LinkFuzzTest() {
        links.leadsTo("bank/log", inbox.getRef());
    }

    @Test
    void corruptHandshakeIsAcceptedOrRefusedWithinAFewKilobytes() {
        for (int i = 0; i < 5_000; i++) {
            byte[] bytes = fuzz.damage(greeting());
            Link link = new Link(pipe, () -> {});

            fuzz.check(ProtocolException.class, 4 << 20, () -> feed(link, bytes));

            assertThat(link.bufferBytes()).isLessThanOrEqualTo(link.other == null ? HANDSHAKE_BYTES_MAX : OPEN_BYTES);
        }
        fuzz.requireBothOutcomes();
    }

    @Test
    void corruptFramesAreDeliveredDroppedOrRefusedWithoutAllocatingMuch() throws IOException {
        List<byte[]> valid = new ArrayList<>();
        Link sender = opened();
        for (Wire wire : WireSamples.wires().values()) {
            pipe.written.reset();
            sender.send(PATH, wire);
            sender.frame(new byte[0]);
            valid.add(pipe.written.toByteArray());
            feed(opened(), pipe.written.toByteArray());
            assertThat(inbox.getAllReceived()).containsExactly(wire);
        }
        Logger log = (Logger) LoggerFactory.getLogger(Links.class);
        log.setLevel(Level.ERROR);
        try {
            for (int i = 0; i < 2_000; i++) {
                byte[] bytes = fuzz.damage(fuzz.oneOf(valid));
                Link link = opened();

                fuzz.check(ProtocolException.class, 4 << 20, () -> feed(link, bytes));

                assertThat(link.bufferBytes()).isEqualTo(OPEN_BYTES);
            }
        } finally {
            log.setLevel(null);
        }
        fuzz.requireBothOutcomes();
    }

    @Test
    void pingsBeforeTheHandshakeAreRefusedAndNotAnswered() {
        for (byte[] ping : List.of(new byte[] {0, 0, 0, 0}, new byte[] {0, 0, 0, 1, 0})) {
            assertThatThrownBy(() -> feed(new Link(pipe, () -> {}), ping))
                    .isInstanceOf(ProtocolException.class)
                    .hasMessageContaining("before the handshake");
        }
        assertThat(pipe.written.size()).isZero();
    }

    @Test
    void aTrickleOfBytesDoesNotExtendTheHandshake() throws IOException {
        long timeout = 1_000;
        Link link = new Link(pipe, () -> {});
        long deadline = System.nanoTime() + timeout;

        feed(link, Arrays.copyOf(greeting(), 10));

        assertThat(link.isSilent(deadline, timeout)).isTrue();
    }

    @Test
    void aClaimedLengthAllocatesNothing() throws IOException {
        Link link = opened();

        feed(link, ByteBuffer.allocate(100).putInt(Link.FRAME_MAX).array());

        assertThat(link.bufferBytes()).isEqualTo(OPEN_BYTES);
    }

    @Test
    void batchesOfHeartbeatsNestedInEachOtherDoNotOverflowTheStack() {
        ByteBuffer bytes = ByteBuffer.allocate(4 << 20);
        BinaryOutput out = BinaryOutput.into(bytes);
        WireSerializer.write(new Wire(null, WireSamples.N1, new NodeRpc.Beats(List.of())), out);
        bytes.position(bytes.position() - 1);
        while (bytes.remaining() > 100) {
            out.number(1);
            out.repeated("nb");
            out.octet(1);
            out.text("g");
            out.uuid(WireSamples.GROUP);
            out.uuid(WireSamples.GATEWAY_ID);
        }

        assertThatThrownBy(() -> WireSerializer.read(bytes.flip(), "nb"))
                .isInstanceOf(NotSerializableException.class)
                .hasMessageContaining("nested");
    }

    private byte[] greeting() {
        byte[] body = new LinkGreeting(links.token, PEER).encode();
        return ByteBuffer.allocate(Integer.BYTES + body.length)
                .putInt(body.length)
                .put(body)
                .array();
    }

    private Link opened() throws IOException {
        Link link = new Link(pipe, () -> {});
        feed(link, greeting());
        return link;
    }

    private void feed(Link link, byte[] bytes) throws IOException {
        pipe.unread = ByteBuffer.wrap(bytes);
        while (pipe.unread.hasRemaining()) {
            link.readable(frame -> {
                if (link.other == null) {
                    links.opened(LinkGreeting.decode(frame, links.token).sender(), link);
                } else {
                    links.received(frame);
                }
            });
        }
    }

    /** A socket that delivers in random pieces. */
    private final class Pipe implements ByteChannel {
        private final ByteArrayOutputStream written = new ByteArrayOutputStream();
        private ByteBuffer unread = ByteBuffer.allocate(0);

        @Override
        public int read(ByteBuffer target) {
            int count = Math.min(1 + fuzz.random().nextInt(64), Math.min(target.remaining(), unread.remaining()));
            for (int i = 0; i < count; i++) {
                target.put(unread.get());
            }
            return count;
        }

        @Override
        public int write(ByteBuffer source) {
            int count = source.remaining();
            while (source.hasRemaining()) {
                written.write(source.get());
            }
            return count;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void close() {}
    }
}
