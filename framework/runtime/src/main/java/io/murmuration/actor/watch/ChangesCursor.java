package io.murmuration.actor.watch;

import io.murmuration.WatchException;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.WatchMessage;
import io.murmuration.core.apply.Question;
import io.murmuration.core.apply.Told;
import io.murmuration.core.apply.Watcher;
import io.murmuration.machine.Changed;
import java.util.Locale;
import java.util.function.Consumer;

/** Fetches applied commands from a given index on, and tracks the position of one run of a stream. */
final class ChangesCursor implements WatchStage.Cursor, Watcher {
    /** The start index that means: after the last entry applied when the stream is run. */
    static final long NEXT = 0;

    private final String group;
    private final long bytesMax;
    private final WatchStage.Receiver<Changed> stream;
    private final Consumer<GatewayMessage> gateway;
    private long cursor;
    private long number;
    private boolean inRange;

    ChangesCursor(
            String group,
            long bytesMax,
            long from,
            WatchStage.Receiver<Changed> stream,
            Consumer<GatewayMessage> gateway) {
        this.group = group;
        this.bytesMax = bytesMax;
        this.cursor = from;
        this.stream = stream;
        this.gateway = gateway;
    }

    @Override
    public boolean asksAtOnce() {
        return true;
    }

    @Override
    public void ask() {
        number++;
        Question question =
                cursor == NEXT ? new Question.Position(this, number) : new Question.Changes(this, number, cursor);
        gateway.accept(new WatchMessage.Ask(this, question));
    }

    @Override
    public void told(long answered, Told told) {
        stream.run(() -> onResponse(answered, told));
    }

    private void onResponse(long answered, Told told) {
        if (answered != number) {
            return;
        }
        number++;
        if (told instanceof Told.Changes changes) {
            inRange = true;
            cursor = changes.next();
            stream.deliver(changes.changes());
        } else if (told instanceof Told.Forgotten forgotten) {
            stream.fail(inRange && forgotten.folded() ? slow(forgotten) : compacted(forgotten));
        } else if (told instanceof Told.Undecodable command) {
            stream.fail(undecodable(command));
        }
    }

    private WatchException undecodable(Told.Undecodable command) {
        return new WatchException.Compacted(
                String.format(
                        Locale.ROOT,
                        "Group %s cannot be watched at index %,d on this node, whose release cannot decode that"
                                + " command: %s. Its result is applied. Watch from index %,d to skip it, or read the"
                                + " state and watch from the next index.",
                        group,
                        command.index(),
                        command.why(),
                        command.index() + 1),
                cursor,
                command.index() + 1);
    }

    private WatchException slow(Told.Forgotten forgotten) {
        return new WatchException.SlowSubscriber(
                String.format(
                        Locale.ROOT,
                        "A subscriber of group %s is too slow: it needs index %,d, but this node's history starts at"
                                + " index %,d. Read the state and watch from the next index, or raise"
                                + " murmuration.watch-bytes-max (%,d).",
                        group,
                        forgotten.from(),
                        forgotten.oldest(),
                        bytesMax),
                forgotten.from(),
                forgotten.oldest());
    }

    private WatchException compacted(Told.Forgotten forgotten) {
        return new WatchException.Compacted(
                String.format(
                        Locale.ROOT,
                        "Group %s cannot be watched from index %,d on this node, which %s: its history starts at"
                                + " index %,d. Read the state and watch from the next index.",
                        group,
                        forgotten.from(),
                        forgotten.folded() ? "has since discarded that entry" : "restored that index from a snapshot",
                        forgotten.oldest()),
                forgotten.from(),
                forgotten.oldest());
    }

    @Override
    public void closed(String why) {
        stream.run(() -> stream.fail(closed(group, why)));
    }

    static WatchException closed(String group, String why) {
        return new WatchException.Closed("Group " + group + " can no longer be watched on this node: " + why);
    }
}
