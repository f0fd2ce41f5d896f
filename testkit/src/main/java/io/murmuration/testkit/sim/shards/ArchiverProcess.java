package io.murmuration.testkit.sim.shards;

import io.murmuration.data.archive.ArchiveRefused;
import io.murmuration.data.archive.ArchiveSource;
import io.murmuration.data.archive.Archiver;
import io.murmuration.testkit.sim.Fault;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.shards.ArchiveCounts.Counted;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the production {@link Archiver} on real files, with its own clock and crashes. It needs no thread: a blocked
 * request runs the engine, and a blocked download also runs the archiver's steps. Not thread-safe.
 */
final class ArchiverProcess implements Archiver.Listener, Closeable {
    /** Its monotonic clock is this much faster, because its patience is meant for an interval of ten seconds. */
    private static final int HASTE = 20;

    /** The simulated times of a step. */
    record Window(long began, long ended) {
        Window joined(Window other) {
            return new Window(Math.min(began, other.began), Math.max(ended, other.ended));
        }
    }

    /** A step has reported a new restorable time, and the archiver's clock has shown at most {@code ended} in it. */
    record Promise(Instant restorable, Instant ended, Window step) {}

    /** Unwinds the stack of a dead process. */
    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final SimEngine engine;
    private final SimRandom random;
    private final long timeout;
    private final Path root;
    private final ArchiveCounts counts;
    private final Archiver.Settings settings;
    private final Archiver.Host host;
    private final double crashChance;
    private final Queue<Runnable> downloads = new ArrayDeque<>();
    private final List<Long> readings = new ArrayList<>();
    private final Map<Long, Window> windows = new HashMap<>();
    private final List<Promise> promises = new ArrayList<>();
    private @Nullable Archiver archiver;

    /** The archiver's futures would swallow what the engine throws. */
    private @Nullable Runnable rethrow;

    private long offsetMillis;
    private long dueAt;
    private int deaths;
    private long rounds;
    private boolean stepping;
    private boolean dead;
    private boolean jumped;

    /** {@code startMillis} is what its clock shows when the run begins. */
    ArchiverProcess(
            ServiceSimulation simulation,
            ArchiveSource.Layout layout,
            Path root,
            long startMillis,
            ArchiveCounts counts) {
        this.engine = simulation.engine();
        this.random = engine.random("archiver");
        this.timeout = simulation.timeout();
        this.root = root;
        this.counts = counts;
        this.offsetMillis = startMillis;
        this.crashChance = engine.profile().faults.isEmpty() ? 0 : random.pick(List.of(0.0, 0.001, 0.004));
        this.settings = new Archiver.Settings(
                simulation.service().name(),
                Duration.ofNanos(HASTE * random.between(timeout / 2, 3 * timeout)),
                Duration.ofNanos(HASTE * random.between(4 * timeout, 60 * timeout)),
                Duration.ofNanos(
                        HASTE * (random.chance(0.3) ? random.between(timeout, 20 * timeout) : 100_000 * timeout)),
                random.chance(0.2) ? 1_000 : Archiver.Settings.SEGMENT_BYTES);
        this.host = new Archiver.Host(
                new SimArchiveSource(simulation, layout, this::await, counts),
                this::readClock,
                () -> HASTE * engine.now(),
                random::nextInt,
                Runnable::run,
                downloads::add,
                Runnable::run,
                this);
        this.dueAt = random.around(4 * timeout);
        if (engine.profile().has(Fault.CLOCK_JUMP)) {
            jumpLater();
        }
    }

    private void jumpLater() {
        engine.later(random.around(20 * timeout), "", () -> {
            if (!engine.isCalm()) {
                long most = random.chance(0.3) ? 3_600_000 : 4 * timeout / FaultProfile.MILLI;
                long millis = random.between(-most, most);
                engine.trace("the archiver's clock jumps by " + millis + " ms");
                offsetMillis += millis;
                jumped = true;
                jumpLater();
            }
        });
    }

    private Instant clock() {
        return Instant.ofEpochMilli(offsetMillis + engine.now() / FaultProfile.MILLI);
    }

    private Instant readClock() {
        readings.add(clock().toEpochMilli());
        return clock();
    }

    /** Runs the simulation with the archiver until a time or a condition, and then ends its current work. */
    void runUntil(long time, BooleanSupplier done) throws IOException {
        while (engine.now() < time && !done.getAsBoolean()) {
            try {
                if (!downloads.isEmpty()) {
                    downloads.remove().run();
                } else if (engine.now() >= dueAt) {
                    step();
                } else {
                    engine.runUntil(Math.min(time, dueAt));
                }
            } catch (Killed unwound) {
                // It is restarted below.
            }
            if (rethrow != null) {
                rethrow.run();
            }
            if (dead) {
                close();
                replaceWithRemains();
                dead = false;
                dueAt = engine.now() + random.around(4 * timeout);
            }
        }
    }

    private void step() {
        long began = engine.now();
        Instant before = null;
        stepping = true;
        try {
            if (archiver == null) {
                archiver = Archiver.open(directory(), settings, host);
            }
            before = archiver.restorable();
            long wait = archiver.step().toNanos() / HASTE;
            dueAt = engine.now() + Math.max(FaultProfile.MILLI, wait);
        } catch (ArchiveRefused refused) {
            // Its supervisor restarts it. A lasting refusal shows when the faults have ended.
            event(String.valueOf(refused.getMessage()));
            throw die();
        } catch (Killed killed) {
            throw killed;
        } catch (IOException | RuntimeException thrown) {
            AssertionError violation = Invariant.ARCHIVE_FOLLOWS.violatedBy("The archiver has thrown " + thrown + ".");
            violation.addSuppressed(thrown);
            throw fail(() -> {
                throw violation;
            });
        } finally {
            stepping = false;
            record(new Window(began, engine.now()), before);
        }
    }

    private void record(Window step, @Nullable Instant before) {
        long shown = readings.stream().reduce(clock().toEpochMilli(), Math::max);
        readings.forEach(millis -> windows.merge(millis, step, Window::joined));
        readings.clear();
        Instant restorable = restorable();
        if (restorable != null && !restorable.equals(before)) {
            promises.add(new Promise(restorable, Instant.ofEpochMilli(shown), step));
        }
    }

    private void await(BooleanSupplier done, long nanosMax) {
        if (dead) {
            throw new Killed();
        } else if (!engine.isCalm() && random.chance(crashChance)) {
            counts.add(Counted.CRASHES);
            throw die();
        }
        long until = engine.now() + nanosMax;
        do {
            try {
                engine.runUntil(stepping ? until : Math.min(until, dueAt), done);
            } catch (RuntimeException | AssertionError thrown) {
                throw fail(() -> {
                    throw thrown;
                });
            }
            if (!stepping && engine.now() >= dueAt && !done.getAsBoolean()) {
                step();
            }
        } while (engine.now() < until && !done.getAsBoolean());
    }

    private Killed fail(Runnable thrower) {
        rethrow = rethrow == null ? thrower : rethrow;
        dead = true;
        return new Killed();
    }

    /** The next process gets a copy of the directory, because the unwinding cleans up what SIGKILL would leave. */
    private Killed die() {
        engine.trace("the archiver dies");
        dead = true;
        deaths++;
        try (Stream<Path> files = Files.walk(directory())) {
            for (Path file : files.toList()) {
                Files.copy(file, remains().resolve(directory().relativize(file)));
            }
        } catch (IOException e) {
            return fail(() -> {
                throw new UncheckedIOException(e);
            });
        }
        return new Killed();
    }

    /** The path stays the same, because the archiver's id depends on it. */
    private void replaceWithRemains() throws IOException {
        Files.move(directory(), root.resolve("unwound-" + deaths));
        Files.move(remains(), directory());
    }

    private Path remains() {
        return root.resolve("remains-" + deaths);
    }

    Path directory() {
        return root.resolve("archive");
    }

    /** When the archiver's clock has shown a time of a checkpoint. */
    Window windowOf(Instant shown) {
        return Objects.requireNonNull(windows.get(shown.toEpochMilli()));
    }

    /** Whether a step that began after a simulated time has reported a new restorable time. */
    boolean hasReached(long time) {
        return !promises.isEmpty() && promises.get(promises.size() - 1).step().began() >= time;
    }

    /** What has been reported within the retention. After a restart, the nodes' clocks may confirm a wrong one. */
    List<Promise> retained() {
        long oldest = engine.now() - settings.retention().toNanos() / HASTE;
        return promises.stream()
                .filter(promise -> (!jumped || deaths == 0) && promise.step().began() > oldest)
                .toList();
    }

    /** What the running process reports. */
    @Nullable
    Instant restorable() {
        return archiver == null ? null : archiver.restorable();
    }

    long rounds() {
        return rounds;
    }

    /** The directory has a random name, and the archiver's id depends on that. */
    @Override
    public void event(String text) {
        engine.trace(
                "archiver: " + text.replace(root.toString(), "").replaceAll("archiver [0-9a-f]{8}", "archiver ID"));
    }

    @Override
    public void progress(String text) {
        rounds++;
        event(text);
    }

    @Override
    public void close() throws IOException {
        downloads.clear();
        if (archiver != null) {
            archiver.close();
            archiver = null;
        }
    }
}
