package io.murmuration.sharding.shard;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The pauses of one shard, during which it applies no envelope. Those that have ended are kept for a while, so that a
 * late or repeated message changes nothing. A lease needs no timer: each envelope's entry brings the time.
 *
 * @param recent at most {@link #KEPT}, oldest first
 */
record Pauses(List<Lease> recent) {
    static final int KEPT = 16;
    static final Pauses NONE = new Pauses(List.of());

    /**
     * Starts or extends a pause.
     *
     * @param round higher in each request for this id, so that a late or repeated one extends nothing
     */
    record Pause(UUID id, long round, long leaseMillis) implements Command<Report> {}

    record Resume(UUID id) implements Command<Report> {}

    enum Phase {
        PAUSED,
        /** It was resumed in time, and so was never interrupted. */
        RESUMED,
        EXPIRED,
        /** It was resumed before it had started here. */
        MISSED,
        /** It was started in the group from which this one was restored or recovered. */
        RESTORED
    }

    /**
     * The state of a pause.
     *
     * @param start the id of the entry that started it, which tells it from a later pause with the same id
     */
    record Report(Phase phase, UUID start) {}

    /**
     * One pause. It expires by whichever clock gets there first: elapsed time lags in an idle shard, and log time
     * stalls after a leader's clock was ahead.
     */
    record Lease(UUID id, UUID group, UUID start, long round, long untilTime, long untilElapsed, Phase phase) {
        Phase phaseAt(Meta meta) {
            if (!group.equals(meta.group())) {
                return Phase.RESTORED;
            }
            boolean over =
                    meta.time().toEpochMilli() >= untilTime || meta.elapsed().toMillis() >= untilElapsed;
            return phase == Phase.PAUSED && over ? Phase.EXPIRED : phase;
        }

        Report report(Meta meta) {
            return new Report(phaseAt(meta), start);
        }
    }

    Pauses {
        recent = List.copyOf(recent);
    }

    boolean isPaused(Meta meta) {
        for (Lease lease : recent) {
            if (lease.phaseAt(meta) == Phase.PAUSED) {
                return true;
            }
        }
        return false;
    }

    Applied<Pauses, Report> pause(Pause pause, Meta meta) {
        Lease known = find(pause.id());
        if (known != null && (known.phaseAt(meta) != Phase.PAUSED || pause.round() <= known.round())) {
            return Applied.of(this, known.report(meta));
        }
        Duration lease = Duration.ofMillis(pause.leaseMillis());
        return with(
                new Lease(
                        pause.id(),
                        meta.group(),
                        known == null ? meta.id() : known.start(),
                        pause.round(),
                        meta.time().plus(lease).toEpochMilli(),
                        meta.elapsed().plus(lease).toMillis(),
                        Phase.PAUSED),
                meta);
    }

    Applied<Pauses, Report> resume(Resume resume, Meta meta) {
        Lease known = find(resume.id());
        if (known == null) {
            return with(new Lease(resume.id(), meta.group(), meta.id(), 0, 0, 0, Phase.MISSED), meta);
        }
        return known.phaseAt(meta) == Phase.PAUSED
                ? with(new Lease(known.id(), known.group(), known.start(), 0, 0, 0, Phase.RESUMED), meta)
                : Applied.of(this, known.report(meta));
    }

    private @Nullable Lease find(UUID id) {
        return recent.stream()
                .filter(lease -> lease.id().equals(id))
                .findFirst()
                .orElse(null);
    }

    private Applied<Pauses, Report> with(Lease lease, Meta meta) {
        List<Lease> next = new ArrayList<>(recent);
        next.removeIf(each -> each.id().equals(lease.id()));
        if (next.size() >= KEPT) {
            Lease ended = next.stream()
                    .filter(each -> each.phaseAt(meta) != Phase.PAUSED)
                    .findFirst()
                    .orElse(null);
            if (ended == null) {
                return Applied.rejected(
                        this, KEPT + " other pauses are in progress; wait until one of their backups has ended.");
            }
            next.remove(ended);
        }
        next.add(lease);
        return Applied.of(new Pauses(next), lease.report(meta));
    }
}
