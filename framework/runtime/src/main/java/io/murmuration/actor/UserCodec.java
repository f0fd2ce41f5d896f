package io.murmuration.actor;

import io.murmuration.Group;
import io.murmuration.codec.GroupCodec;
import io.murmuration.core.model.Codec;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The codec of a group, under its released name.
 *
 * @deprecated Use {@link io.murmuration.Murmuration#codec}.
 */
@Deprecated(since = "0.2.0")
public final class UserCodec extends io.murmuration.actor.codec.GroupCodec {
    private UserCodec(GroupCodec checked) {
        super(checked);
    }

    /**
     * Creates the codec of a group.
     *
     * @param system the ActorSystem whose serialization is used
     * @param group the group
     * @return a codec for the group's commands, queries, replies and states
     * @throws IllegalArgumentException if a type cannot be encoded
     */
    public static Codec forGroup(ActorSystem<?> system, Group<?> group) {
        return new UserCodec((GroupCodec) GroupCodec.forGroup(system, group));
    }
}
