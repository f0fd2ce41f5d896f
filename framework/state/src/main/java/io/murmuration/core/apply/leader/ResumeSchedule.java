package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.machine.MachineOptions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the leader appends the entries that fire parked timers: only while their effect key has room, so waiting
 * writes nothing. Keys take turns, also with the {@link CauseProbes}. Not thread-safe.
 *
 * <p>What a timer emits is unknown until its dry run, so an entry can find the room used up. Entries are therefore
 * requested in waves, which grow only while all of them are of use.
 */
final class ResumeSchedule {
    private static final int WAVE_MAX = 4_096;
    private static final int QUEUES_MAX = 512;

    /** How many effect keys a step examines for the reserve of a full backlog. */
    private static final int RESERVE_QUEUES_MAX = 32;

    /** How long that search pauses after it has met a timer that emits too much for the reserve, in log time. */
    private static final long SEARCH_PAUSE_MILLIS = 1_000;

    private final AppliedState<?> state;
    private final PartitionShares shares;
    private final ManagedTables tables;

    /** As of the last step: the limits of the backlog, and the part of them that any partition may fill. */
    private MachineOptions.Backlog limit;

    private MachineOptions.Backlog common;

    /** Unless a scan is pending, includes every effect key that has parked timers and is below its own limit. */
    private final Set<String> queues = new LinkedHashSet<>();

    /** The last key that the scan of all has found, or null if none runs. */
    private @Nullable String scanned = "";

    private boolean scansAgain;

    /** While the backlog is full, the keys whose timers may have room in its reserve. */
    private final Set<String> forReserve = new LinkedHashSet<>();

    /** The last key that the search for those has found, and how many times it has yet to reach the end. */
    private String searched = "";

    private int searchesLeft = 1;
    private int effectsBefore;
    private long searchDueMillis;

    /** The first timer of each key in the last wave, if that was for the reserve. */
    private final Map<String, ManagedState.@Nullable Timer> tried = new HashMap<>();

    private final CauseProbes probes;

    /** The queue of the last wave, if that was a probe. */
    private @Nullable String probed;

    private int waveMax = 1;
    private int wave;
    private long appliedBefore;
    private long unusedBefore;

    /** Starts once the leader's first entry is applied, so that all later entries are its own. */
    ResumeSchedule(AppliedState<?> state, PartitionShares shares) {
        this.state = state;
        this.tables = state.managed();
        this.limit = shares.wholeLimit();
        this.common = shares.limit();
        this.probes = new CauseProbes(state);
        this.shares = shares;
        tables.mayResume = this::changed;
    }

    private void changed(String queue) {
        add(queue);
        if (shares.apply() && forReserve.size() < QUEUES_MAX && mayUseReserve(queue)) {
            forReserve.add(queue);
        }
    }

    private boolean mayUseReserve(String queue) {
        if (tables.effects.room(common) > 0 || ManagedState.Parked.causeOf(queue) != null) {
            return false;
        }
        ManagedState.Timer first = tables.timers.firstIn(queue);
        return first != null && hasRoom(queue) && shares.admitsAny(shares.of(first));
    }

    /** Rows can hold more keys than the heap, so a scan finds the others later. */
    private void add(String queue) {
        if (ManagedState.Parked.causeOf(queue) != null) {
            probes.add(queue);
        } else if (queues.size() < QUEUES_MAX / 2 || !tables.areRows()) {
            queues.add(queue);
        } else {
            scansAgain |= !queues.contains(queue);
        }
    }

    private boolean hasRoom(String name) {
        return tables.effects.roomOf(name, limit) > 0;
    }

    private void scan() {
        while ((scanned != null || scansAgain) && (queues.size() < QUEUES_MAX || !tables.areRows())) {
            if (scanned == null) {
                scanned = "";
                scansAgain = false;
            }
            List<String> page = tables.timers.queuesAfter(scanned);
            page.stream()
                    .filter(name -> ManagedState.Parked.causeOf(name) == null && hasRoom(name))
                    .forEach(queues::add);
            scanned = page.isEmpty() ? null : page.get(page.size() - 1);
        }
    }

    void end() {
        tables.mayResume = null;
    }

    /** Returns the entries to append now. Timers that were held resume unless the leader still {@code holds} them. */
    List<Payload> step(boolean holds) {
        limit = shares.wholeLimit();
        common = shares.limit();
        if (wave > 0) {
            if (state.counts().resumes() - appliedBefore < wave) {
                return List.of();
            }
            int used = (int) (wave - (state.counts().unusedResumes() - unusedBefore));
            if (probed == null) {
                waveMax = Math.max(1, Math.min(used == wave ? 2 * used : used, WAVE_MAX));
            } else {
                probes.ended(probed, wave, used);
            }
            wave = 0;
            dropRefused(used);
        }
        List<Payload> entries = !holds && hasHeld() ? released() : forOtherCauses();
        wave = entries.size();
        appliedBefore = state.counts().resumes();
        unusedBefore = state.counts().unusedResumes();
        return entries;
    }

    /** A key whose timer the reserve has refused is tried again only when it changes, or a search finds it. */
    private void dropRefused(int used) {
        if (used == 0 && !tried.isEmpty()) {
            searchDueMillis = state.time().elapsedMillis() + SEARCH_PAUSE_MILLIS;
        }
        tried.forEach((queue, timer) -> {
            if (Objects.equals(timer, tables.timers.firstIn(queue))) {
                forReserve.remove(queue);
            }
        });
        tried.clear();
    }

    /** Whether timers remain that a hold has parked. No other timer may overtake them. */
    boolean hasHeld() {
        return tables.timers.countIn(TimerHold.QUEUE) > 0;
    }

    private List<Payload> released() {
        int count = Math.min(tables.timers.countIn(TimerHold.QUEUE), WAVE_MAX);
        return Collections.nCopies(count, new Payload.Resume(TimerHold.QUEUE));
    }

    private List<Payload> forOtherCauses() {
        List<Payload> probe = probes.nextWave();
        List<Payload> entries = probe.isEmpty() || probed != null ? forBacklog() : List.of();
        probed = null;
        if (entries.isEmpty() && !probe.isEmpty()) {
            entries = probe;
            probed = ((Payload.Resume) probe.get(0)).queue();
        }
        return entries;
    }

    /** Whether log time must pass even without commands. */
    boolean needsTime() {
        return !probes.isEmpty() || (searchesLeft > 0 && isSearchPaused());
    }

    private boolean isSearchPaused() {
        return state.time().elapsedMillis() < searchDueMillis;
    }

    /** Any delivery can make a partition small, so a search of all keys follows it, a few in each step. */
    private List<Payload> forReserve() {
        searchesLeft = tables.effects.count() < effectsBefore ? 2 : searchesLeft;
        effectsBefore = tables.effects.count();
        if (searchesLeft > 0 && forReserve.isEmpty() && !isSearchPaused()) {
            List<String> page = tables.timers.queuesAfter(searched);
            forReserve.addAll(page.subList(0, Math.min(page.size(), RESERVE_QUEUES_MAX)));
            searched = page.size() > RESERVE_QUEUES_MAX ? page.get(RESERVE_QUEUES_MAX - 1) : "";
            searchesLeft -= searched.isEmpty() ? 1 : 0;
        }
        List<Payload> entries = new ArrayList<>();
        for (int left = Math.min(forReserve.size(), RESERVE_QUEUES_MAX); left > 0 && entries.size() < waveMax; left--) {
            String queue = forReserve.iterator().next();
            forReserve.remove(queue);
            if (mayUseReserve(queue)) {
                entries.add(new Payload.Resume(queue));
                forReserve.add(queue);
                tried.put(queue, tables.timers.firstIn(queue));
            }
        }
        return entries;
    }

    private List<Payload> forBacklog() {
        if (shares.apply() && tables.effects.room(common) == 0) {
            return tables.timers.parkedCount() == 0 ? List.of() : forReserve();
        }
        List<Payload> entries;
        do {
            scan();
            entries = nextWave();
        } while (entries.isEmpty() && queues.isEmpty() && (scanned != null || scansAgain));
        return entries;
    }

    private List<Payload> nextWave() {
        if (queues.isEmpty()) {
            return List.of();
        }
        List<Payload> entries = new ArrayList<>();
        int room = Math.min(waveMax, tables.effects.room(common));
        for (int left = queues.size(); left > 0 && entries.size() < room; left--) {
            String queue = queues.iterator().next();
            queues.remove(queue);
            int ready = Math.min(tables.effects.roomOf(queue, limit), tables.timers.countIn(queue));
            if (ready > 0) {
                entries.addAll(Collections.nCopies(Math.min(ready, room - entries.size()), new Payload.Resume(queue)));
                add(queue);
            }
        }
        return Collections.unmodifiableList(entries);
    }
}
