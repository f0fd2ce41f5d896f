package io.murmuration.core.apply;

import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.KeyedCommand;
import io.murmuration.core.model.ManagedState;

/** Lets a read find a key under its other spellings, while the log cannot hold them. Use it on the Machine's thread. */
public final class KeyLookup {
    private final AppliedState<?> state;

    /** The command's outcome, or index 0 if it must be submitted. An older node declines the lookup with index 0. */
    public record Result(long index, Reply reply) {
        public static final Result SUBMIT_FIRST_SPELLING = submit("first");
        public static final Result SUBMIT_ALL_SPELLINGS = submit("all");

        private static Result submit(String which) {
            return new Result(0, new Reply.Replied(new Encoded(0, which, new byte[0])));
        }
    }

    KeyLookup(AppliedState<?> state) {
        this.state = state;
    }

    /**
     * Returns the outcome itself, because a spelling can expire before a command that names it is applied. That command
     * would be retained where its own retry through an older node does not look.
     */
    public Result find(KeyedCommand keyed) {
        int level = state.members().featureLevel();
        if (level >= FeatureLevel.CHECKED_REPLAY) {
            return Result.SUBMIT_ALL_SPELLINGS;
        }
        ManagedState.Key used = state.managed().keys.firstOf(keyed.spellings());
        if (used == null || used.key().equals(keyed.key())) {
            return Result.SUBMIT_FIRST_SPELLING;
        }
        return state.isRetry(keyed, used)
                ? new Result(used.index(), used.reply())
                : new Result(state.applied().index(), ReplyLimits.keyReused(used.index(), level));
    }

    /** The state with its timers and effects, which must not be modified. */
    public AppliedState<?> state() {
        return state;
    }
}
