package io.murmuration.benchmarks.measure;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Lets one of two systems run at a time. The other stays paused between its turns too, so it cannot do background work
 * outside a measurement. Not thread-safe.
 */
public final class Turns implements AutoCloseable {
    /** Resumes the processes when its input ends, which also happens if this process is killed. */
    private static final String SCRIPT = "trap '' INT TERM PIPE; paused=; while read -r pids; do"
            + " kill -STOP $pids; [ -z \"$paused\" ] || kill -CONT $paused; paused=$pids; echo; done;"
            + " [ -z \"$paused\" ] || kill -CONT $paused";

    private final Supplier<List<ProcessHandle>> side;
    private final Supplier<List<ProcessHandle>> base;
    private final Process shell;
    private final Writer requests;
    private String paused = "";

    public Turns(Supplier<List<ProcessHandle>> side, Supplier<List<ProcessHandle>> base) throws IOException {
        this.side = side;
        this.base = base;
        this.shell = new ProcessBuilder("sh", "-c", SCRIPT).start();
        this.requests = shell.outputWriter(StandardCharsets.UTF_8);
    }

    public <T> T side(Callable<T> turn) throws Exception {
        pauseOnly(base.get());
        return turn.call();
    }

    public <T> T base(Callable<T> turn) throws Exception {
        pauseOnly(side.get());
        return turn.call();
    }

    private void pauseOnly(List<ProcessHandle> processes) throws IOException {
        String pids = processes.stream().map(each -> String.valueOf(each.pid())).collect(Collectors.joining(" "));
        if (!pids.equals(paused)) {
            requests.write(pids + "\n");
            requests.flush();
            Checks.check(shell.getInputStream().read() >= 0, "The shell that pauses processes has exited.");
            paused = pids;
        }
    }

    @Override
    public void close() throws IOException {
        requests.close();
        shell.onExit().join();
    }
}
