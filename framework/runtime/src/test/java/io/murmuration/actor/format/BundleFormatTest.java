package io.murmuration.actor.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.actor.Wire;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.NodeRpc.Bundle;
import io.murmuration.core.model.NodeRpc.Part;
import io.murmuration.core.model.Rpc;
import java.io.NotSerializableException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What is special about bundles. {@link WireSerializerTest} truncates and corrupts them like any other message. */
final class BundleFormatTest {
    private final WireSerializer serializer = new WireSerializer();

    @Test
    void carriesEveryOtherMessage() throws Exception {
        Wire bundle = bundle(WireSamples.wires().values().stream()
                .filter(wire -> !(wire.body() instanceof Bundle))
                .map(wire -> new Part("bank/log", wire.group(), wire.from(), wire.body()))
                .toArray(Part[]::new));

        assertThat(serializer.fromBinary(serializer.toBinary(bundle), "nu")).isEqualTo(bundle);
    }

    @Test
    void anUnreadablePartIsDroppedAlone() throws Exception {
        byte[] bytes = serializer.toBinary(bundle(part("a/log"), part("b/log"), part("c/log")));
        int manifest = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("b/log") + "b/log".length() + 1;
        int version = manifest + 2 + Integer.BYTES;

        for (int at : new int[] {manifest, version}) {
            byte[] newer = bytes.clone();
            newer[at] = '~';

            assertThat(serializer.fromBinary(newer, "nu")).isEqualTo(bundle(part("a/log"), part("c/log")));
        }
    }

    @Test
    void aBundleInABundleIsRefused() {
        Rpc inner = bundle(part("a/log")).body();
        byte[] bytes = serializer.toBinary(bundle(new Part("a/log", null, WireSamples.N1, inner)));

        assertThatThrownBy(() -> serializer.fromBinary(bytes, "nu"))
                .isInstanceOf(NotSerializableException.class)
                .hasMessageContaining("must not contain another bundle");
    }

    private static Part part(String path) {
        return new Part(path, WireSamples.GROUP, WireSamples.N1, new ElectionRpc.Heartbeat(3, 4));
    }

    private static Wire bundle(Part... parts) {
        return new Wire(null, WireSamples.N1, new Bundle(List.of(parts)));
    }
}
