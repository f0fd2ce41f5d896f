package io.murmuration.core.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.Payload;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApplyWindowTest {
    private final ApplyWindow applyWindow = new ApplyWindow();

    @Test
    void waitsForTheMachine() {
        LogTail tail = Logs.tail(EntryId.NONE, Logs.entries(1, 1, 1));

        assertThat(applyWindow.next(tail, 2, ApplyWindow.WINDOW_BYTES)).isEmpty();
        applyWindow.machineReady(1);

        assertThat(applyWindow.next(tail, 2, ApplyWindow.WINDOW_BYTES)).isEqualTo(Logs.entries(2, 1));
        assertThat(applyWindow.next(tail, 2, ApplyWindow.WINDOW_BYTES)).isEmpty();
    }

    @Test
    void deliversOnlyCommittedEntries() {
        LogTail tail = Logs.tail(EntryId.NONE, Logs.entries(1, 1, 1, 1));
        applyWindow.machineReady(0);

        assertThat(applyWindow.next(tail, 2, ApplyWindow.WINDOW_BYTES)).isEqualTo(Logs.entries(1, 1, 1));
    }

    @Test
    void runsAtMostAWindowOfBytesAhead() {
        LogTail tail = Logs.tail(EntryId.NONE, large(100, 100 << 10));
        applyWindow.machineReady(0);

        List<Entry> fed = drain(tail, 100);

        assertThat(bytes(fed)).isBetween(ApplyWindow.WINDOW_BYTES - (100 << 10), ApplyWindow.WINDOW_BYTES);
        long last = fed.get(fed.size() - 1).index();

        applyWindow.applied(last - 1);
        assertThat(drain(tail, 100).get(0).index()).isEqualTo(last + 1);
    }

    @Test
    void deliversAllEntriesInOrderWithoutAGap() {
        LogTail tail = Logs.tail(EntryId.NONE, large(200, 60 << 10));
        applyWindow.machineReady(0);
        List<Entry> all = new ArrayList<>();

        for (int round = 0; round < 100 && all.size() < 200; round++) {
            all.addAll(drain(tail, 200));
            applyWindow.applied(all.size());
        }

        assertThat(all).isEqualTo(tail.slice(1, 200, Long.MAX_VALUE));
    }

    @Test
    void refusesAnAppliedIndexThatIsAheadOfDeliveryOrDecreases() {
        LogTail tail = Logs.tail(EntryId.NONE, Logs.entries(1, 1, 1));
        applyWindow.machineReady(0);
        applyWindow.next(tail, 1, ApplyWindow.WINDOW_BYTES);
        applyWindow.applied(1);

        assertThatThrownBy(() -> applyWindow.applied(2)).isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> applyWindow.applied(0)).isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> applyWindow.machineReady(0)).isInstanceOf(InvariantViolation.class);
    }

    private List<Entry> drain(LogTail tail, long commit) {
        List<Entry> fed = new ArrayList<>();
        for (List<Entry> next = applyWindow.next(tail, commit, ApplyWindow.WINDOW_BYTES);
                !next.isEmpty();
                next = applyWindow.next(tail, commit, ApplyWindow.WINDOW_BYTES)) {
            fed.addAll(next);
        }
        return fed;
    }

    private static long bytes(List<Entry> entries) {
        return entries.stream().mapToLong(Entry::size).sum();
    }

    private static List<Entry> large(int count, int bytes) {
        List<Entry> entries = new ArrayList<>();
        for (int index = 1; index <= count; index++) {
            entries.add(new Entry(Logs.id(index, 1), 0, new Payload.Proposed(1, index, 1, Logs.command(bytes - 200))));
        }
        return List.copyOf(entries);
    }
}
