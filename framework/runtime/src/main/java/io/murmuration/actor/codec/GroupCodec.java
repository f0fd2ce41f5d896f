package io.murmuration.actor.codec;

/** The superclass of {@code UserCodec}, under its released name. */
public abstract class GroupCodec extends io.murmuration.codec.GroupCodec {
    protected GroupCodec(io.murmuration.codec.GroupCodec other) {
        super(other);
    }
}
