package io.murmuration.actor.format;

import io.murmuration.actor.Wire;
import io.murmuration.core.model.Rpc;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.apache.pekko.serialization.ByteBufferSerializer;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Serializes a {@link Wire} as the body's format version, the envelope and the body. The manifest names the type of the
 * body. Unreadable bytes cause a {@link NotSerializableException}; no field has a default. Thread-safe.
 */
public class WireSerializer extends SerializerWithStringManifest implements ByteBufferSerializer {
    /** Sent with each message, so it is not configurable. */
    static final int IDENTIFIER = 7711;

    public static final FormatTable<Rpc> FORMATS = new FormatTable<>(
            "WireSerializer",
            Stream.of(
                    ElectionFormats.election(),
                    ElectionFormats.bootstrap(),
                    NodeFormats.node(),
                    LogFormats.log(),
                    LogFormats.snapshot(),
                    LogFormats.machine(),
                    LineageFormat.messages(),
                    HashFormats.messages(),
                    PurgeFormats.messages(),
                    ClientFormats.client()));

    @Override
    public int identifier() {
        return IDENTIFIER;
    }

    @Override
    public String manifest(Object message) {
        return FORMATS.of(wire(message).body()).manifest();
    }

    @Override
    public void toBinary(Object message, ByteBuffer buffer) {
        write(wire(message), BinaryOutput.into(buffer));
    }

    @Override
    public byte[] toBinary(Object message) {
        Wire wire = wire(message);
        byte[] bytes = new byte[size(wire)];
        write(wire, BinaryOutput.into(ByteBuffer.wrap(bytes)));
        return bytes;
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
        return fromBinary(ByteBuffer.wrap(bytes), manifest);
    }

    @Override
    public Object fromBinary(ByteBuffer buffer, String manifest) throws NotSerializableException {
        return read(buffer, manifest);
    }

    /** Reads what {@link #write} wrote, which must extend to the end of the buffer. */
    public static Wire read(ByteBuffer buffer, String manifest) throws NotSerializableException {
        try {
            BinaryInput in = new BinaryInput(buffer);
            Format<? extends Rpc> format = FORMATS.read(manifest, in);
            Wire wire = new Wire(
                    in.optional(BinaryInput::uuid),
                    ModelFormat.peer(in),
                    format.reader().read(in));
            in.end();
            return wire;
        } catch (RuntimeException e) {
            throw FORMATS.unreadable(manifest, e);
        }
    }

    /** The number of bytes that {@link #write} writes. */
    public static int size(Wire wire) {
        BinaryOutput size = BinaryOutput.counting();
        write(wire, size);
        return size.counted();
    }

    /** Writes everything except the manifest. */
    public static void write(Wire wire, BinaryOutput out) {
        Format<? extends Rpc> format = FORMATS.of(wire.body());
        out.octet(format.versionFor(wire.body()));
        out.optional(wire.group(), BinaryOutput::uuid);
        ModelFormat.write(out, wire.from());
        format.write(out, wire.body());
    }

    private static Wire wire(Object message) {
        if (message instanceof Wire wire) {
            return wire;
        }
        throw new IllegalArgumentException("WireSerializer writes " + Wire.class.getName() + " only, not "
                + message.getClass().getName() + "; remove the binding to murmuration-wire.");
    }
}
