package io.murmuration.examples.bank.fleet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;

/**
 * A small separate process that kills the nodes when their launcher ends in any way. A running node notices that by
 * itself, but a paused one (SIGSTOP) cannot, and only SIGKILL ends it.
 */
final class Watchdog implements AutoCloseable {
    /** Runs until its input ends, which happens when the launcher does. Only the launcher handles Ctrl-C. */
    private static final String SCRIPT = """
            trap '' INT TERM HUP
            pids=
            while read -r what pid; do
              rest=
              for p in $pids; do [ "$p" = "$pid" ] || rest="$rest $p"; done
              pids=$rest
              [ "$what" = watch ] && pids="$pids $pid"
            done
            for p in $pids; do kill -KILL "$p" 2>/dev/null; done
            exit 0
            """;

    private final Process process;
    private final Writer commands;

    private Watchdog(Process process) {
        this.process = process;
        this.commands = process.outputWriter(StandardCharsets.US_ASCII);
    }

    static Watchdog start() {
        try {
            return new Watchdog(new ProcessBuilder("/bin/sh", "-c", SCRIPT)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void watch(long pid) {
        send("watch " + pid);
    }

    void forget(long pid) {
        send("forget " + pid);
    }

    private synchronized void send(String command) {
        try {
            commands.write(command + "\n");
            commands.flush();
        } catch (IOException gone) {
            if (process.isAlive()) {
                throw new UncheckedIOException(gone);
            }
        }
    }

    @Override
    public synchronized void close() {
        try {
            commands.close();
        } catch (IOException gone) {
            process.destroyForcibly();
        }
    }
}
