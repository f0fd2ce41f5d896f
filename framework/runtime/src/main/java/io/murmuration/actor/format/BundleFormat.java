package io.murmuration.actor.format;

import io.murmuration.actor.Wire;
import io.murmuration.core.model.NodeRpc.Bundle;
import io.murmuration.core.model.NodeRpc.Part;
import java.io.NotSerializableException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The binary format of a {@link Bundle}. Each part has its path, manifest and length, and then the bytes that it would
 * have if it were sent alone. A part that cannot be read is dropped, and the messages of other groups are kept.
 */
final class BundleFormat {
    private static final String MANIFEST = "nu";

    static final Format<Bundle> FORMAT = Format.first(
            MANIFEST, Bundle.class, (out, bundle) -> out.list(bundle.parts(), BundleFormat::write), BundleFormat::read);

    private static final Logger LOG = LoggerFactory.getLogger(BundleFormat.class);

    private BundleFormat() {}

    private static void write(BinaryOutput out, Part part) {
        out.text(part.path());
        out.text(WireSerializer.FORMATS.of(part.body()).manifest());
        out.framed(new Wire(part.group(), part.from(), part.body()), (to, wire) -> WireSerializer.write(wire, to));
    }

    private static Bundle read(BinaryInput in) {
        List<Part> parts = new ArrayList<>();
        for (int left = in.elements(); left > 0; left--) {
            String path = in.text();
            String manifest = in.text();
            if (manifest.equals(MANIFEST)) {
                throw new MalformedException("A bundle must not contain another bundle.");
            }
            try {
                Wire wire = WireSerializer.read(in.framed(), manifest);
                parts.add(new Part(path, wire.group(), wire.from(), wire.body()));
            } catch (NotSerializableException e) {
                LOG.warn("A message for {} was dropped: {}", path, e.getMessage());
            }
        }
        return new Bundle(parts);
    }
}
