package io.murmuration.core.apply.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplyCacheTest {
    private static Outcome outcome(long sequence, int bytes) {
        return new Outcome(sequence, sequence, new Reply.Replied(new Encoded(1, "", new byte[bytes])));
    }

    private static long size(Map<Long, Outcome> outcomes) {
        return outcomes.values().stream()
                .mapToLong(outcome -> 96 + ReplyLimits.size(outcome.reply()))
                .sum();
    }

    @Test
    void keepsSequenceNumbersThatAreFarApart() {
        ReplyCache replyCache = new ReplyCache();
        replyCache.add(outcome(Long.MAX_VALUE, 1));
        replyCache.add(outcome(Long.MIN_VALUE, 1));
        replyCache.add(outcome(0, 1));

        assertThat(replyCache.all()).extracting(Outcome::sequence).containsExactly(Long.MIN_VALUE, 0L, Long.MAX_VALUE);
        assertThat(replyCache.get(Long.MAX_VALUE)).isEqualTo(outcome(Long.MAX_VALUE, 1));
        assertThat(replyCache.get(1)).isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void behavesAsASortedMap(long seed) {
        Random random = new Random(seed);
        ReplyCache replyCache = new ReplyCache();
        TreeMap<Long, Outcome> model = new TreeMap<>();
        long next = 1;
        for (int step = 0; step < 20_000; step++) {
            long sequence = random.nextInt(4) == 0 ? next - random.nextInt(60) : next;
            next = Math.max(next, sequence + 1) + (random.nextInt(8) == 0 ? random.nextInt(5) : 0);
            Outcome outcome = outcome(sequence, random.nextInt(9));
            long before = size(model);
            model.putIfAbsent(sequence, outcome);

            assertThat(replyCache.add(outcome))
                    .as("seed %s, step %s", seed, step)
                    .isEqualTo((int) (size(model) - before));
            if (random.nextInt(10) == 0) {
                long lowest = next - random.nextInt(100);
                long forgotten = size(model.headMap(lowest));
                model.headMap(lowest).clear();
                assertThat(replyCache.forgetBelow(lowest))
                        .as("seed %s, step %s", seed, step)
                        .isEqualTo(forgotten);
            }

            long asked = next - random.nextInt(110);
            assertThat(replyCache.get(asked)).as("seed %s, step %s", seed, step).isEqualTo(model.get(asked));
            assertThat(replyCache.size()).as("seed %s, step %s", seed, step).isEqualTo(size(model));
        }
        assertThat(replyCache.all()).as("seed %s", seed).containsExactlyElementsOf(model.values());
    }
}
