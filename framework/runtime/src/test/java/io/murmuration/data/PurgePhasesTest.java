package io.murmuration.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.admin.Holders;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class PurgePhasesTest {
    @Test
    void journalsAreRewrittenOnlyAfterMovedReplicasAreErased() {
        TwoShards service = new TwoShards();

        var result = Purge.start(service, Duration.ofMinutes(1), progress -> {});

        assertThat(service.phases).containsExactly("data 0", "data 1");
        assertThat(result).isNotDone();

        service.erased.complete(true);

        assertThat(service.phases).containsExactly("data 0", "data 1", "journal 0", "journal 1");
        assertThat(result).isCompleted();
    }

    private static final class TwoShards implements DataAccess {
        final List<String> phases = new ArrayList<>();
        final CompletableFuture<Boolean> erased = new CompletableFuture<>();

        @Override
        public int shards() {
            return 2;
        }

        @Override
        public CompletionStage<?> awaitErased(Duration timeout) {
            return erased;
        }

        @Override
        public long nanos() {
            return 0;
        }

        @Override
        public CompletionStage<Purge.Phase> purge(int shard, UUID scrub, Duration timeout, Consumer<String> progress) {
            phases.add((scrub == null ? "data " : "journal ") + shard);
            return CompletableFuture.completedFuture(new Purge.Phase(new UUID(0, 1), List.of(), Holders.NONE));
        }

        @Override
        public CompletionStage<byte[]> inspect(int shard, OperatorQuery query, Duration timeout) {
            throw new UnsupportedOperationException();
        }
    }
}
