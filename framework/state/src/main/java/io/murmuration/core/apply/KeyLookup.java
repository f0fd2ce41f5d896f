package io.murmuration.core.apply;

import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.request.KeyedCommand;

/**
 * Finds a key under its other spellings, while the log cannot hold them. The result is the command's outcome, or has
 * index 0 if the command must be submitted.
 */
public record KeyLookup(KeyedCommand keyed) implements InternalQuery {
    public static final IndexedReply SUBMIT_ALL_SPELLINGS = submit("all");
    private static final IndexedReply SUBMIT_FIRST_SPELLING = submit("first");

    private static IndexedReply submit(String which) {
        return new IndexedReply(0, new Reply.Replied(new Encoded(0, which, new byte[0])));
    }

    @Override
    public Encoded encoded() {
        return keyed.wrapped();
    }

    /**
     * Returns the outcome itself, because a spelling can expire before a command that names it is applied. That command
     * would be retained where its own retry through an older node does not look.
     */
    @Override
    public IndexedReply answer(ReadContext context) {
        AppliedState<?> state = context.replica();
        int level = state.members().featureLevel();
        if (level >= FeatureLevel.CHECKED_REPLAY) {
            return SUBMIT_ALL_SPELLINGS;
        }
        ManagedState.Key used = state.managed().keys.firstOf(keyed.spellings());
        if (used == null || used.key().equals(keyed.key())) {
            return SUBMIT_FIRST_SPELLING;
        }
        return state.isRetry(keyed, used)
                ? new IndexedReply(used.index(), used.reply())
                : new IndexedReply(state.applied().index(), ReplyLimits.keyReused(used.index(), level));
    }
}
