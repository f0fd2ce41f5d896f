package io.murmuration.core.log;

import io.murmuration.core.model.Peer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Invites the learners that have not replied yet, because they may not know that they were added. Not thread-safe. */
final class LearnerInvitations {
    private final LogState state;
    private final Replication replication;

    LearnerInvitations(LogState state, Replication replication) {
        this.state = state;
        this.replication = replication;
    }

    boolean open() {
        return !silent().isEmpty();
    }

    void send() {
        silent().forEach(peer -> state.emit(new Effect.Invite(peer)));
    }

    private List<Peer> silent() {
        if (state.members().learners().isEmpty()) {
            return List.of();
        }
        List<Peer> silent = new ArrayList<>();
        for (Peer learner : state.members().learners()) {
            Progress progress = replication.progress(learner);
            if (progress != null && !progress.answered()) {
                silent.add(learner);
            }
        }
        return Collections.unmodifiableList(silent);
    }
}
