package io.murmuration.core.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotChunk;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.SnapshotRpc.SnapshotPull;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A replica whose table is on disk downloads a snapshot of 100 chunks from a holder that answers at once. */
class StreamedDownloadTest {
    private static final Peer HOLDER = new Peer("n2", new UUID(2, 2));
    private static final Duration T = Duration.ofMillis(500);
    private static final Blocks BYTES = Blocks.of(new byte[400]);
    private static final Held OFFER = new Held(new SnapshotId(HOLDER, 9, BYTES.checksum()), new EntryId(9, 1), 400);

    private final Snapshots core = new Snapshots(
            new Peer("n1", new UUID(1, 1)), new SnapshotSettings(4, T, 100, SnapshotSettings.Table.DISK), null);
    private final ArrayDeque<Effect.Import> unwritten = new ArrayDeque<>();
    private final List<Effect> others = new ArrayList<>();
    private int pulls;
    private int probes;
    private long now;

    private void perform(List<Effect> effects) {
        ArrayDeque<Effect> queue = new ArrayDeque<>(effects);
        for (Effect effect = queue.poll(); effect != null; effect = queue.poll()) {
            if (effect instanceof Effect.Send send && send.message() instanceof SnapshotPull pull) {
                if (DownloadProbe.isProbe(pull.id())) {
                    probes++;
                    continue;
                }
                pulls++;
                long end = pull.offset() + 4;
                SnapshotChunk chunk =
                        new SnapshotChunk(pull.id(), pull.offset(), BYTES.slice(end - 4, end), end == 400);
                queue.addAll(core.receive(HOLDER, chunk, now));
            } else if (effect instanceof Effect.Import chunk) {
                unwritten.add(chunk);
            } else {
                others.add(effect);
            }
        }
    }

    @Test
    void theDiskSetsThePaceAndTheSizeLimitDoesNotApply() {
        perform(core.fetch(OFFER, now));
        for (long end = 4; end <= 400; end += 4) {
            assertThat(unwritten).hasSizeBetween(1, 2 * SnapshotDownload.WINDOW_MAX);
            Effect.Import next = unwritten.remove();
            assertThat(next.end()).isEqualTo(end);
            perform(core.imported(next.download(), end, now));
        }
        assertThat(pulls).isEqualTo(100);
        assertThat(others).containsOnlyOnce(new Effect.FinishImport());

        Blocks stored = Blocks.of(new byte[] {1});
        assertThat(core.importEnded(OFFER.last(), Members.NONE, "image", stored, now))
                .containsExactly(new Effect.Save(OFFER.last(), stored));
    }

    @Test
    void aMachineBehindAnUnneededDownloadStillWritesItsChangesButSavesNoSnapshot() {
        perform(core.fetch(OFFER, now));
        while (!unwritten.isEmpty()) {
            Effect.Import next = unwritten.remove();
            perform(core.imported(next.download(), next.end(), now));
        }
        Blocks stored = Blocks.of(new byte[] {1});
        core.importEnded(OFFER.last(), Members.NONE, "image", stored, now);
        core.saved(9);
        core.unneeded(9);
        EntryId behind = new EntryId(5, 1);

        assertThat(core.taken("changes", behind)).containsExactly(new Effect.Encode("changes", behind));
        assertThat(core.encoded(behind, stored, stored.checksum())).containsExactly(new Effect.TakeEnded(5, true));
    }

    @Test
    void aStalledDiskKeepsTheHolderServingWithoutTakingMoreMemory() {
        perform(core.fetch(OFFER, now));
        int before = pulls;
        for (int timeout = 1; timeout <= 6; timeout++) {
            assertThat(core.wakeAt() - now).isLessThan(SnapshotSender.QUIET_TIMEOUTS * T.toNanos());
            now = core.wakeAt();
            perform(core.wake(now));
            assertThat(probes).isEqualTo(timeout);
            assertThat(pulls).isEqualTo(before);
        }
        assertThat(unwritten).hasSize(2 * SnapshotDownload.WINDOW_MAX);

        while (!unwritten.isEmpty()) {
            Effect.Import next = unwritten.remove();
            perform(core.imported(next.download(), next.end(), now));
        }
        assertThat(others).contains(new Effect.FinishImport());
    }

    @Test
    void aFailedWriteDropsTheDownloadAndItsLateResultsDoNotAffectTheNext() {
        perform(core.fetch(OFFER, now));
        long first = unwritten.element().download();
        assertThat(core.importFailed(first, "No space.", now)).singleElement().isInstanceOf(Effect.Warn.class);
        assertThat(core.downloads(first)).isFalse();
        assertThat(core.fetch(OFFER, now)).isEmpty();

        unwritten.clear();
        now += SnapshotReceiver.UNSAVED_TIMEOUTS * T.toNanos();
        perform(core.fetch(OFFER, now));
        assertThat(core.imported(first, 32, now)).isEmpty();
        assertThat(core.importFailed(first, "No space.", now)).isEmpty();
        assertThat(core.downloads(unwritten.element().download())).isTrue();
    }
}
