package io.murmuration.testkit.sim.model;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.machine.StateMachine;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The codec of one release. All releases in a simulation share their classes, so a value says itself how a release has
 * changed its type.
 */
public record Redeployment(SimCodec shared, int release) implements Codec {
    /** The initial entity of a machine whose folds are the same in all releases of one version. */
    public interface SameFolds {}

    /**
     * The initial entity of a machine whose folds return random results, or throw. Each {@link #VARIANTS} successive
     * releases have one version, and a node takes the next of them at every restart.
     */
    public interface RandomFolds extends SameFolds {
        int VARIANTS = 3;
    }

    /** The workload of a service whose nodes take the next release at every restart. */
    public interface OfService {
        List<? extends StateMachine<?>> releases();
    }

    /** A command or plain state whose type differs between releases. */
    public interface Changing {
        /** Whether the release's constructor accepts this value. */
        default boolean isReadableBy(int release) {
            return true;
        }

        /** Differs between releases that order the components differently. */
        default int layoutIn(int release) {
            return 0;
        }
    }

    @Override
    public Object decode(Encoded encoded) {
        Object value = shared.decode(encoded);
        if (value instanceof Changing changing && !changing.isReadableBy(release)) {
            throw new CodecException("Release " + release + " cannot read " + value + ".", null);
        }
        return value;
    }

    @Override
    public String releaseDigest() {
        return "release" + release;
    }

    @Override
    public String decodingDigest() {
        return releaseDigest();
    }

    @Override
    public Encoded encode(Object value) {
        return shared.encode(value);
    }

    @Override
    public Encoded encodeReply(Object reply, Object request) {
        return shared.encodeReply(reply, request);
    }

    @Override
    public long contents(Encoded command) {
        return shared.contents(command);
    }

    @Override
    public EncodedState encodeState(Object state, long bytesMax) {
        return shared.encodeState(state, bytesMax);
    }

    @Override
    public Object decodeState(EncodedState encoded) {
        return shared.decodeState(encoded);
    }

    @Override
    public byte[] hashState(Object state, BooleanSupplier cancelled) {
        return shared.hashState(state, cancelled);
    }

    @Override
    public boolean isImmutable(Object value) {
        return shared.isImmutable(value);
    }
}
