package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.model.Codec;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.RowCount;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A stored Meta, Applied or RowCount is encoded, hashed and described like the record that was released. */
@SuppressWarnings("SameNameButDifferent") // two releases of the same types
class CodecReleasedRecordsTest {
    private static final long MAX = 1 << 20;
    private static final Releases RELEASES = new Releases();

    record OldMeta(long index, long term, Instant time, Duration elapsed) {}

    record OldApplied<S, R>(
            S state, @Nullable R reply, @Nullable String reason) {}

    record OldRowCount(long value, boolean exact) {}

    interface Old {
        record Audit(OldMeta meta, OldApplied<Long, String> result, OldRowCount count) {}

        record Stamp(OldMeta meta) implements Command<Audit> {}
    }

    record Audit(Meta meta, Applied<Long, String> result, RowCount count) {}

    record Stamp(Meta meta) implements Command<Audit> {}

    private static final Meta META = new Meta(3, 2, Instant.ofEpochSecond(5), Duration.ofSeconds(1), new UUID(7, 8), 4);
    private static final Audit AUDIT = new Audit(META, Applied.of(1L, "ok"), new RowCount(9, false));
    private static final Old.Audit OLD = new Old.Audit(
            new OldMeta(3, 2, META.time(), META.elapsed()),
            new OldApplied<>(1L, "ok", null),
            new OldRowCount(9, false));

    private static Codec released;
    private static Codec current;

    @BeforeAll
    static void start() {
        ActorSystem<Void> standingIn = RELEASES.system(CodecReleasedRecordsTest.class, """
                "~OldMeta" = "io.murmuration.machine.Meta"
                "~OldApplied" = "io.murmuration.machine.Applied"
                "~OldRowCount" = "io.murmuration.machine.RowCount"
                "~Old$Audit" = "~Audit"
                "~Old$Stamp" = "~Stamp"
                """, "");
        released = Releases.codec(standingIn, OLD, Old.Stamp.class);
        current = Releases.codec(RELEASES.system(""), AUDIT, Stamp.class);
    }

    @AfterAll
    static void stop() {
        RELEASES.close();
    }

    @Test
    void bothBuildsReadEachOther() {
        assertThat(current.encode(AUDIT)).isEqualTo(released.encode(OLD));
        assertThat(current.decodeState(released.encodeState(OLD, MAX))).isEqualTo(AUDIT);
        assertThat(released.decodeState(current.encodeState(AUDIT, MAX))).isEqualTo(OLD);
        assertThat(current.replyShape()).isEqualTo(released.replyShape());
        assertThat(current.partsOf(current.encode(new Stamp(META))))
                .isEqualTo(released.partsOf(released.encode(new Old.Stamp(OLD.meta()))));
    }

    @Test
    void aReplayedStateVerifiesAsEqualToARestoredOne() {
        Audit restored = (Audit) current.decodeState(current.encodeState(AUDIT, MAX));

        assertThat(restored.meta().version()).isZero();
        assertThat(current.hashState(AUDIT, () -> false))
                .isEqualTo(current.hashState(restored, () -> false))
                .isEqualTo(released.hashState(OLD, () -> false));
    }

    @Test
    void refusesToDropTheActionsOfAStoredResult() {
        assertThatThrownBy(() ->
                        current.encode(new Audit(META, Applied.of(1L, "ok").cancel("timer"), AUDIT.count())))
                .hasMessageContaining("result.actions");
    }
}
