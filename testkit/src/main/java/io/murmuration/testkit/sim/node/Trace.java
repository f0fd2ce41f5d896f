package io.murmuration.testkit.sim.node;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the last events of a run, and formats them only on demand. Also computes a digest of all events, for comparing
 * two runs. Not thread-safe.
 */
public final class Trace {
    /** How many events a violation shows. */
    static final int KEPT = 40;

    private record Line(long step, long at, @Nullable Event event, String what) {}

    private final Line[] ring = new Line[KEPT];
    private final @Nullable Consumer<String> listener;
    private long count;
    private long digest = 17;

    /** @param listener receives every event as a line of text, or null if no full trace is needed */
    public Trace(@Nullable Consumer<String> listener) {
        this.listener = listener;
    }

    public void add(long step, Event event) {
        Object message = event.message();
        digest = 31 * digest + event.at();
        digest = 31 * digest + (event.node() == null ? -1 : event.node().slot());
        digest = 31 * digest + message.getClass().getName().hashCode();
        add(new Line(step, event.at(), event, ""));
    }

    public void add(long step, long at, String what) {
        digest = 31 * digest + what.hashCode();
        add(new Line(step, at, null, what));
    }

    private void add(Line line) {
        ring[(int) (count++ % KEPT)] = line;
        if (listener != null) {
            listener.accept(format(line));
        }
    }

    public long digest() {
        return digest;
    }

    public static String heading() {
        return format("step", "time", "node", "actor", "from", "event");
    }

    /** The last events, oldest first. */
    public List<String> last() {
        List<String> lines = new ArrayList<>();
        for (long i = Math.max(0, count - KEPT); i < count; i++) {
            lines.add(format(ring[(int) (i % KEPT)]));
        }
        return lines;
    }

    private static String format(Line line) {
        String step = Long.toString(line.step());
        String time = EventFormatter.seconds(line.at());
        Event event = line.event();
        if (event == null) {
            return format(step, time, "", "", "", line.what());
        }
        String node = event.node() == null
                ? ""
                : event.to() == ActorKind.HEARTBEATS
                        ? event.node().name()
                        : event.node().label();
        String actor = event.to() == null ? "" : event.to().word();
        String from = event.from() == null ? "" : event.from();
        return format(step, time, node, actor, from, EventFormatter.of(event.message()));
    }

    /** Avoids String.format, which costs more than the rest of a step. */
    private static String format(String step, String time, String node, String actor, String from, String what) {
        StringBuilder line = new StringBuilder(120);
        line.append(" ".repeat(Math.max(0, 8 - step.length()))).append(step).append("  ");
        line.append(" ".repeat(Math.max(0, 11 - time.length()))).append(time).append("  ");
        padded(line, node, 5);
        padded(line, actor, 9);
        padded(line, from, 12);
        return line.append(what).toString();
    }

    private static void padded(StringBuilder line, String word, int width) {
        line.append(word).append(" ".repeat(Math.max(1, width - word.length())));
    }
}
