package io.murmuration.actor.replica;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Command;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's check that it can decode a proposed command. The sender has checked only its own version of the types.
 * Not thread-safe.
 */
public final class DecodeCheck implements Predicate<Encoded> {

    private static final Logger LOG = LoggerFactory.getLogger(DecodeCheck.class);
    private static final long WARN_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String group;
    private final String node;
    private final Codec codec;
    private long warnedAt = System.nanoTime() - WARN_EVERY_NANOS;

    public DecodeCheck(String group, String node, Codec codec) {
        this.group = group;
        this.node = node;
        this.codec = codec;
    }

    @Override
    public boolean test(Encoded command) {
        try {
            if (codec.decode(command) instanceof Command<?>) {
                return true;
            }
            warn(command, "It is not a command.");
        } catch (Codec.CodecException undecodable) {
            warn(command, String.valueOf(undecodable.getMessage()));
        }
        return false;
    }

    private void warn(Encoded command, String why) {
        long now = System.nanoTime();
        if (now - warnedAt >= WARN_EVERY_NANOS) {
            warnedAt = now;
            LOG.warn("[{}/{} leader] refused a command ({}) type={}", group, node, why, command.manifest());
        }
    }
}
