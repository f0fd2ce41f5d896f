package io.murmuration.examples.bank.fleet;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Identifies a process by its pid and start time, because a pid may be reused.
 *
 * @param pid the process id
 * @param startMillis its start time, in milliseconds since 1970
 */
public record ProcessRef(long pid, long startMillis) {
    /** A killed process is gone at once, unless its disk hangs. */
    private static final long GONE_WITHIN_SECONDS = 5;

    /** Start times are computed from the system's boot time, which may drift. */
    private static final Duration SAME_START = Duration.ofSeconds(2);

    /**
     * Identifies a running process.
     *
     * @param handle the process
     * @return the reference
     */
    public static ProcessRef of(ProcessHandle handle) {
        return new ProcessRef(
                handle.pid(), handle.info().startInstant().orElse(Instant.EPOCH).toEpochMilli());
    }

    /**
     * Finds the process, if it is still running.
     *
     * @return the process, or empty
     */
    public Optional<ProcessHandle> find() {
        return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).filter(this::isSame);
    }

    private boolean isSame(ProcessHandle handle) {
        long other = handle.info().startInstant().orElse(Instant.EPOCH).toEpochMilli();
        return Math.abs(other - startMillis) <= SAME_START.toMillis();
    }

    /**
     * Sends SIGKILL. Returns when the process is gone, or after {@value #GONE_WITHIN_SECONDS} s.
     *
     * @return false if it is no longer running
     */
    public boolean kill() {
        return find().map(ProcessRef::killAndAwait).orElse(false);
    }

    private static boolean killAndAwait(ProcessHandle process) {
        boolean asked = process.destroyForcibly();
        CompletableFuture<ProcessHandle> gone =
                process.onExit().completeOnTimeout(process, GONE_WITHIN_SECONDS, SECONDS);
        gone.join();
        return asked;
    }

    /**
     * Pauses the process with SIGSTOP.
     *
     * @return false if it is no longer running
     */
    public boolean pause() {
        return signal("STOP");
    }

    /**
     * Resumes the process with SIGCONT.
     *
     * @return false if it is no longer running
     */
    public boolean resume() {
        return signal("CONT");
    }

    /**
     * Requests a graceful shutdown with SIGTERM, followed by SIGCONT so that a paused process handles it.
     *
     * @return false if it is no longer running
     */
    public boolean terminate() {
        boolean asked = find().map(ProcessHandle::destroy).orElse(false);
        return signal("CONT") && asked;
    }

    /**
     * Whether the process is paused, whoever sent it the signal.
     *
     * @return false if it is running, has ended, or its state cannot be read
     */
    public boolean isPaused() {
        try {
            if (Files.isDirectory(Path.of("/proc/self"))) {
                // The state follows the command's name, which is in parentheses and may contain any character.
                String stat = Files.readString(Path.of("/proc/" + pid + "/stat"), StandardCharsets.ISO_8859_1);
                return stat.startsWith(") T", stat.lastIndexOf(')'));
            }
            Process ps = new ProcessBuilder("ps", "-o", "state=", "-p", Long.toString(pid)).start();
            try (InputStream state = ps.getInputStream()) {
                return new String(state.readAllBytes(), StandardCharsets.US_ASCII)
                        .strip()
                        .startsWith("T");
            }
        } catch (IOException gone) {
            return false;
        }
    }

    private boolean signal(String name) {
        if (find().isEmpty()) {
            return false;
        }
        try {
            // Use the shell's built-in kill, because not every machine has the program.
            Process kill = new ProcessBuilder("/bin/sh", "-c", "kill -" + name + " " + pid)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return kill.waitFor() == 0;
        } catch (IOException e) {
            throw new FleetException("The signal " + name + " cannot be sent: " + e.getMessage() + ".");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
