package io.murmuration.core.election;

import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.Peer;

/** Why Election is waiting for Log to answer a fence (F3). */
sealed interface FencePurpose {
    /** Whether this supersedes an older pending attempt: the same peer repeats the same kind of request. */
    default boolean replaces(FencePurpose older) {
        return false;
    }

    /** Raises the fence to the current term: at startup (F4), and after adopting a higher term. */
    record Term() implements FencePurpose {}

    /** This node wants to ask for pre-votes. */
    record Stand() implements FencePurpose {}

    /** This node wants to ask for votes. */
    record Run() implements FencePurpose {}

    /** Another node asks for a pre-vote. */
    record PreVoteOf(Peer candidate, ElectionRpc.PreVote request) implements FencePurpose {
        @Override
        public boolean replaces(FencePurpose older) {
            return older instanceof PreVoteOf that && that.candidate.equals(candidate);
        }
    }

    /** Another node asks for a vote. */
    record VoteOf(Peer candidate, ElectionRpc.RequestVote request) implements FencePurpose {
        @Override
        public boolean replaces(FencePurpose older) {
            return older instanceof VoteOf that && that.candidate.equals(candidate);
        }
    }
}
