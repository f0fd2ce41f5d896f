package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.gateway.GatewayFixture;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.Verification;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** The initial states of unrelated groups do not wait for each other. */
final class InitialStatesTest {
    private static final Duration LONG = Duration.ofSeconds(20);

    @Test
    void aBlockedSerializerHoldsUpOnlyItsOwnInitialState() {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        Object slow = new ArrayList<>();
        Object other = new ArrayList<>();
        Codec codec = new GatewayFixture.TextCodec() {
            @Override
            public boolean isImmutable(Object value) {
                return false;
            }

            @Override
            public Verification<EncodedState> encodeAndVerifyState(Object state, long bytesMax) {
                if (entered.complete(null)) {
                    release.join();
                }
                throw new CodecException("planted", null);
            }
        };
        Executor threads = task -> new Thread(task).start();
        CompletableFuture<Object> first =
                CompletableFuture.supplyAsync(() -> InitialStates.unshared(slow, codec), threads);
        assertThat(entered).succeedsWithin(LONG);

        try {
            assertThat(CompletableFuture.supplyAsync(() -> InitialStates.unshared(other, codec), threads))
                    .succeedsWithin(LONG)
                    .isSameAs(other);
        } finally {
            release.complete(null);
        }

        assertThat(first).succeedsWithin(LONG).isSameAs(slow);
    }
}
