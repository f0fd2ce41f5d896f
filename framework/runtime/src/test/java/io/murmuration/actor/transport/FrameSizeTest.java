package io.murmuration.actor.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.murmuration.GroupSettings;
import io.murmuration.actor.Wire;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.actor.format.WireSerializer;
import io.murmuration.core.election.Heartbeats;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.NodeRpc;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Rpc;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The largest messages fit into the smallest Artery frame that a node accepts. */
final class FrameSizeTest {
    private static final int FRAME_BYTES = 160 << 10;
    /** Artery's header, with the paths of sender and recipient written out. */
    private static final int HEADER_BYTES = 2 << 10;

    private static final long LARGE = Long.MAX_VALUE - 1;
    private static final UUID ID = new UUID(-1, -1);
    private static final String NAME = "n".repeat(64);

    static Stream<Named<Rpc>> largestMessages() {
        GroupSettings settings = GroupSettings.from(ConfigFactory.parseString(
                        "murmuration { node = n1, members = [n1] }, pekko.remote.artery.advanced.maximum-frame-size = "
                                + FRAME_BYTES)
                .withFallback(ConfigFactory.defaultReference()));
        Encoded value = new Encoded(CborSerializer.IDENTIFIER, NAME, new byte[settings.commandBytesMax()]);
        EntryId last = new EntryId(LARGE, LARGE);
        Entry entry = new Entry(last, LARGE, new Payload.Proposed(LARGE, LARGE, LARGE, value));
        NodeRpc.Beat beat = new NodeRpc.Beat(
                NAME, ID, ID, new ElectionRpc.HeartbeatReply(LARGE, LARGE, last, LARGE, true, 100, true));
        ClientRpc.Outcome outcome = new ClientRpc.Outcome(LARGE, LARGE, new ClientRpc.Reply.Replied(value));
        return Stream.of(
                        new LogRpc.AppendEntries(LARGE, LARGE, new EntryId(LARGE - 1, LARGE), List.of(entry), LARGE),
                        new ClientRpc.Propose(ID, LARGE, LARGE, LARGE, List.of(new ClientRpc.Proposal(LARGE, value))),
                        new ClientRpc.Outcomes(ID, LARGE, List.of(outcome)),
                        new NodeRpc.Beats(Collections.nCopies(Heartbeats.BEATS_MAX, beat)))
                .map(message -> Named.<Rpc>of(message.getClass().getSimpleName(), message));
    }

    @ParameterizedTest
    @MethodSource("largestMessages")
    void fitsIntoTheSmallestAcceptedFrame(Rpc message) {
        byte[] bytes = new WireSerializer().toBinary(new Wire(ID, new Peer(NAME, ID), message));

        assertThat(bytes.length).isBetween(128 << 10, FRAME_BYTES - HEADER_BYTES);
    }
}
