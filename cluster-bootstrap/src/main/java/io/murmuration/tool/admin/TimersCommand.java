package io.murmuration.tool.admin;

import io.murmuration.bootstrap.admin.json.GroupDocuments.TimerItem;
import io.murmuration.core.apply.leader.TimerHold;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.text.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code murmuration timers} command. */
@Command(
        name = "timers",
        description = "Lists a group's timers, retries those that are set aside, or discards one.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  murmuration timers --url http://10.0.0.1:7626",
            "  murmuration timers retry --all --url http://10.0.0.1:7626",
            "  murmuration timers discard hold-17 --confirm shop --url http://10.0.0.1:7626"
        })
public final class TimersCommand extends PendingCommand<TimerItem> {
    @Option(names = "--all", description = "Retries all timers that are set aside.")
    private boolean all;

    TimersCommand() {
        super("timer", TimerItem.class, "ID TYPE DUE STATE DETAIL");
    }

    @Override
    boolean all() {
        return all;
    }

    @Override
    List<String> row(TimerItem timer) {
        String id = timer.id();
        List<String> detail = new ArrayList<>();
        if (!timer.key().equals(id)) {
            detail.add("key " + Printable.quoted(timer.key()));
        }
        if (timer.waitsFor() != null) {
            String cause = timer.waitsFor().equals(TimerHold.QUEUE)
                    ? "the end of the hold"
                    : ManagedState.Parked.causeOf(timer.waitsFor());
            detail.add("waits for "
                    + (cause == null ? "effect key " + Printable.quoted(timer.waitsFor()) : Printable.of(cause)));
        }
        if (timer.error() != null) {
            detail.add((timer.state().equals("SET_ASIDE") ? "" : "unreadable: ") + timer.error());
        }
        long due = timer.dueInMillis();
        return List.of(
                id,
                timer.type(),
                due < 0 ? time(-due) + " ago" : "in " + time(due),
                timer.state().toLowerCase(Locale.ROOT).replace('_', '-'),
                String.join("; ", detail));
    }

    @Override
    String consequence() {
        return "Its command is never applied, and no fold is told.";
    }
}
