package io.murmuration.actor.dispatch;

import io.murmuration.NotAppliedException;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.internal.RefusalCause;

/**
 * Makes a failure temporary if it ends once all members run the caller's release. A client that has only a list of
 * types may as well have the wrong ones, so its failure is final unless the members' releases differ.
 */
public final class ReleaseErrors {

    private ReleaseErrors() {}

    /** The failure of a command that no member can decode. */
    public static NotAppliedException ofCommand(String reason, Codec codec) {
        return codec.isOfDefinition() ? temporary(reason) : new NotAppliedException.Unsupported(reason);
    }

    /** The failure of a query that the members have declined. */
    public static NotAppliedException ofQuery(String reason, Codec codec) {
        RefusalCause cause = RefusalCause.of(reason);
        return cause == RefusalCause.RELEASES_MIXED || (cause == RefusalCause.QUERY_UNKNOWN && codec.isOfDefinition())
                ? temporary(reason)
                : new NotAppliedException.QueryFailed(reason);
    }

    /** The failure of a query whose reply this node cannot decode. Its sender has verified that its own release can. */
    public static NotAppliedException ofReply(String group, String problem) {
        return temporary("The reply to a query of group " + group + " cannot be decoded on this node; if the members"
                + " run a later version of the application, deploy it here too: " + problem);
    }

    /** The failure of a request that ends with the rollout. */
    public static NotAppliedException temporary(String reason) {
        boolean coded = RefusalCause.of(reason) == RefusalCause.RELEASES_MIXED;
        return new NotAppliedException.Overloaded(
                coded ? reason : RefusalCause.RELEASES_MIXED.reason(reason), RefusalCause.LASTING_DELAY);
    }
}
