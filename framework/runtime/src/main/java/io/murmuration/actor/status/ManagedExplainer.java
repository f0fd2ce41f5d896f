package io.murmuration.actor.status;

import static io.murmuration.actor.status.FollowerExplainer.seconds;

import io.murmuration.Finding;
import io.murmuration.Finding.Kind;
import io.murmuration.actor.HandlerResults;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.leader.ManagedView;
import io.murmuration.core.apply.leader.TimerHold;
import io.murmuration.core.log.LogView;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.text.Printable;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.machine.internal.HeldWork;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Explains why timers do not fire, effects are not delivered or idempotency keys are not kept, in a group that has a
 * leader. None of these findings {@linkplain Kind#affectsReplication affects replication}.
 *
 * @param timeoutNanos the election timeout T
 */
record ManagedExplainer(ManagedView view, LogView log, String leader, long term, long timeoutNanos) {
    /** How many T a leader gets to catch up with timers and effects. */
    static final long GRACE_TIMEOUTS = 10;

    private static final int TEXT_CHARS_MAX = 500;

    /** The findings about stored values, which need no leader. */
    static List<Finding> ofStoredValues(ManagedView.Blocked blocked) {
        List<Finding> findings = new ArrayList<>(0);
        if (blocked.unreadable().total() > 0) {
            findings.add(new Finding(
                    Kind.UNREADABLE_VALUES, null, blocked.unreadable().sentence()));
        }
        ManagedState.Timer first = blocked.firstSetAside();
        if (first != null && first.hold() instanceof ManagedState.SetAside aside) {
            String sentence = String.format(
                    Locale.ROOT,
                    "Timers are set aside, because a leader could not read or apply their commands (count %,d,"
                            + " first %s, type %s): %s. Deploy a release that can, and run"
                            + " %s. Or discard them.",
                    blocked.setAside(),
                    Printable.quoted(ManagedState.Timer.idOf(first.key())),
                    Printable.of(first.command().manifest(), TEXT_CHARS_MAX),
                    Printable.of(aside.why().replaceFirst("\\.$", ""), TEXT_CHARS_MAX),
                    Remedy.command("timers retry --all"));
            if (blocked.dropped() > 0) {
                sentence += String.format(
                        Locale.ROOT,
                        " This replica has also seen %,d dropped by a leader of an earlier release.",
                        blocked.dropped());
            }
            findings.add(new Finding(Kind.TIMERS_SET_ASIDE, null, sentence));
        }
        if (blocked.unrepeated() > 0) {
            String sentence = String.format(
                    Locale.ROOT,
                    "The group has not repeated %,d effects that a restore has undone, so their receivers may have"
                            + " what the state lacks. Find them with %s, and reverse them if necessary.",
                    blocked.unrepeated(),
                    Remedy.command("effects"));
            findings.add(new Finding(Kind.EFFECTS_NOT_REPEATED, null, sentence));
        }
        return findings;
    }

    /** Says what this group or this node holds, or returns null. */
    static @Nullable Finding ofHold(ManagedView view) {
        if (view.held().isEmpty()) {
            return null;
        }
        return new Finding(
                Kind.HELD,
                null,
                String.format(
                        Locale.ROOT,
                        "This %s holds %s (%,d timers and %,d effects are pending). Review the work with %s, %s"
                                + " and \"murmuration projections\". %s",
                        view.stored().isEmpty() ? "node" : "group",
                        HeldWork.words(view.held()),
                        view.timers(),
                        view.effects(),
                        Remedy.command("timers"),
                        Remedy.command("effects"),
                        howToRelease(view, HeldWork.ALL)));
    }

    private static String howToRelease(ManagedView view, Set<HeldWork> kinds) {
        Set<HeldWork> stored = view.stored().stream().filter(kinds::contains).collect(Collectors.toSet());
        Set<HeldWork> setting = view.setting().stream().filter(kinds::contains).collect(Collectors.toSet());
        List<String> sentences = new ArrayList<>();
        if (!stored.isEmpty()) {
            sentences.add("To end the hold, run "
                    + Remedy.release(HeldWork.words(stored).replace(",", ""))
                    + ", or for all shards of a service name that instead.");
        }
        if (!setting.isEmpty()) {
            sentences.add("The setting of this node has " + HeldWork.words(setting)
                    + ", which a node without it does not hold. To release a kind, remove it from " + HeldWork.KEY
                    + " and restart the nodes.");
        }
        return String.join(" ", sentences);
    }

    List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        LogView.Leading leading = log.leading();
        if (view.clocks().leadMillis() > LogTime.AHEAD_MILLIS_REPORTED) {
            findings.add(new Finding(Kind.CLOCK_WAS_AHEAD, null, clocksDiffer()));
        } else if (view.clocks().aheadMillis() > LogTime.AHEAD_MILLIS_REPORTED) {
            findings.add(new Finding(Kind.CLOCK_WAS_AHEAD, null, clockWasAhead()));
        }
        if (log.members().featureLevel() < FeatureLevel.FLOOR) {
            return findings; // No work begins before the activation, which the Explainer reports.
        }
        ManagedView.Failing failing = view.delivering().longest();
        if (failing != null) {
            findings.add(new Finding(Kind.EFFECT_FAILING, null, failing(failing)));
        } else if (hasSettled() && isLong(view.waits().stuckMillis()) && !holds(HeldWork.EFFECTS)) {
            findings.add(new Finding(Kind.EFFECTS_DELAYED, null, delayed()));
        }
        String full = view.waits().backlogFull();
        if (full != null && view.waits().term() == term) {
            findings.add(new Finding(Kind.BACKLOG_FULL, null, full(full)));
        }
        if (view.keyLimit().reached()) {
            findings.add(new Finding(Kind.KEYS_FULL, null, keysFull(view.keyLimit())));
        }
        // Only the leader's clock decides when a timer is due.
        if (leading != null && view.clocks().tooLateAtMillis() != 0) {
            findings.add(new Finding(Kind.TIMERS_TOO_LATE, null, tooLate()));
        } else if (leading != null && hasSettled() && isLong(view.overdueMillis())) {
            findings.add(new Finding(Kind.TIMERS_OVERDUE, null, overdue()));
        } else if (!causes().isEmpty()) {
            findings.add(new Finding(Kind.TIMERS_OVERDUE, null, awaiting()));
        }
        if (leading == null
                && !holds(HeldWork.TIMERS)
                && view.blocked().awaited().contains(TimerHold.QUEUE)) {
            findings.add(new Finding(Kind.HELD, null, heldElsewhere()));
        }
        return findings;
    }

    private boolean holds(HeldWork kind) {
        return view.held().contains(kind);
    }

    private String heldElsewhere() {
        return "A leader has held timers, but " + HeldWork.KEY + " does not name them on this node, which fires them"
                + " if it becomes the leader. To keep them held, restart it with that setting. To release them, restart"
                + " the other nodes without it.";
    }

    private boolean hasSettled() {
        return view.waits().term() == term && isLong(view.waits().termMillis());
    }

    private boolean isLong(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis) >= GRACE_TIMEOUTS * timeoutNanos;
    }

    private String failing(ManagedView.Failing effect) {
        String error = Printable.of(effect.error(), TEXT_CHARS_MAX);
        return String.format(
                Locale.ROOT,
                "An effect is failing (key %s, type %s, id %s, attempts %,d): %s%s %s, and"
                        + " later effects of its key wait. %s%s"
                        + " Failing effects: %,d of %,d pending.",
                Printable.quoted(effect.key()),
                Printable.of(effect.type(), TEXT_CHARS_MAX),
                effect.id(),
                effect.attempts(),
                error,
                error.endsWith(".") ? "" : ".",
                effect.suspended() ? "It is suspended" : "It is retried",
                remedyOf(effect),
                heldUp(effect.partitions()),
                view.delivering().failing(),
                view.effects());
    }

    private static String remedyOf(ManagedView.Failing effect) {
        if (effect.suspended()) {
            return HandlerResults.REMEDY + " After that deployment, the effect is delivered again with the same id. If"
                    + " its work is done and no fold needs its result, run " + Remedy.discardEffect(effect.id())
                    + " first.";
        }
        if (effect.resultWaits()) {
            return "It completes by itself when that cause has ended. Discarding it would lose its result.";
        }
        if (effect.attempts() > 0 && effect.relayed()) {
            return "It is a command for another shard, and is delivered by itself once that shard accepts it, as after"
                    + " a backup or a restart. Discarding it would lose the command. Only if it can never be applied,"
                    + " run " + Remedy.discardEffect(effect.id()) + ".";
        }
        return effect.attempts() == 0
                ? "Its handler has not been called."
                : "Repair its receiver, or run " + Remedy.discardEffect(effect.id()) + ".";
    }

    private static String heldUp(List<String> partitions) {
        return partitions.isEmpty()
                ? ""
                : " It belongs to the partition " + Printable.quoted(partitions.get(0)) + ", and holds up an effect of "
                        + Printable.quoted(partitions.get(1)) + " with the same key. To give each partition its own"
                        + " keys, add scopingEffectKeys() to the builder.";
    }

    private String delayed() {
        return String.format(
                Locale.ROOT,
                "Effects await delivery (count %,d), the oldest for %s. %s",
                view.effects(),
                time(Math.max(view.oldestEffectMillis(), view.waits().stuckMillis())),
                log.leading() == null
                        ? askLeader()
                        : "None is failing, and " + view.delivering().running() + " attempts are in progress. Make the"
                                + " handlers faster, or raise the concurrency in DeliverySettings."
                                + " Handlers that block are also limited by murmuration.effect-handlers-max.");
    }

    private String full(String limit) {
        return "The effect backlog is full: " + Printable.of(limit, TEXT_CHARS_MAX)
                + " Commands that would add to it are refused, and such timers wait"
                + (view.blocked().parked() == 0
                        ? ". "
                        : String.format(
                                Locale.ROOT, " (%,d parked). ", view.blocked().parked()))
                + remedyOfFull();
    }

    private String remedyOfFull() {
        if (holds(HeldWork.EFFECTS)) {
            return "Effects are held, so discard some, or release them. "
                    + howToRelease(view, Set.of(HeldWork.EFFECTS));
        }
        return log.leading() == null
                ? askLeader()
                : "Repair or speed up the handlers, or raise the limits in limitingEffects.";
    }

    private String keysFull(ManagedView.KeyLimit limit) {
        String promised = time(limit.retention().millis());
        String consequence = limit.refuses()
                ? "Commands with new keys are refused until older ones expire, after " + promised + "."
                : "They are dropped after " + time(view.keyRetentionMillis()) + " instead of " + promised
                        + ", and a later retry is applied again. With refusingKeysWhenFull(), new keys would be"
                        + " refused instead.";
        if (!limit.partition().isEmpty()) {
            consequence += " This affects the largest partitions first. The largest is "
                    + Printable.quoted(
                            limit.partition().substring(0, limit.partition().length() - 1)) + ".";
        }
        String remedy = limit.followsDisk()
                ? "Set murmuration.entities.storage = disk on all members. If they have that, raise"
                        + " murmuration.entities.key-bytes-max on all of them"
                : "Raise the size in retainingKeys";
        if (limit.lowered()) {
            remedy = "The leader has lowered the limit for lack of memory. Raise the heap (and"
                    + " murmuration.heap-bytes-max, if it is set) on all members"
                    + (limit.followsDisk() ? ", set murmuration.entities.storage = disk on them" : "");
        }
        return String.format(
                Locale.ROOT,
                "The idempotency keys have reached their limit (count %,d, limit %,d bytes). %s %s%s.",
                view.keys(),
                limit.retention().bytes(),
                consequence,
                remedy,
                // Where keys are dropped early, a shorter time would only hide this finding.
                limit.refuses() ? ", or shorten the time in retainingKeys" : "");
    }

    private String askLeader() {
        return "Run explain on the leader, " + leader + ", which delivers them.";
    }

    private String causes() {
        return view.blocked().awaited().stream()
                .filter(queue -> !queue.equals(TimerHold.QUEUE))
                .map(ManagedState.Parked::causeOf)
                .collect(Collectors.joining(", and "));
    }

    private String awaiting() {
        return "Timers wait for " + Printable.of(causes(), TEXT_CHARS_MAX) + ". They fire by themselves when that is"
                + " available. The log of the leader, " + leader + ", has the details.";
    }

    private String clocksDiffer() {
        return "This node's clock differs by " + days(view.clocks().leadMillis())
                + " from the time of its group, whose leader is " + leader + ". Check the clocks of all members, and"
                + " correct the wrong ones. Unless most voters outvote those, folds see a wrong Meta#clock, and"
                + " timers with a wall-clock time fire early or late.";
    }

    private String clockWasAhead() {
        return "Meta#time is " + days(view.clocks().aheadMillis())
                + " ahead of the leader's clock, and stalls until"
                + " that has caught up. So do the times of events and effects. Check the clock of the leader, " + leader
                + ". If it is right, an earlier one was ahead. Timers and Meta#clock already follow the right"
                + " one, so use that in folds. To reset Meta#time, export the data, and run"
                + " \"murmuration import --reset-time\".";
    }

    private String tooLate() {
        return "Timers whose wall-clock time is over seven days past do not fire, and may hold up later ones."
                + " The earliest is late by "
                + days(view.overdueMillis())
                + ". The time on the leader, " + leader + ", is "
                + Instant.ofEpochMilli(view.clocks().tooLateAtMillis()).truncatedTo(ChronoUnit.SECONDS)
                + ". If that is wrong, correct the clocks, and the remaining ones fire at their times."
                + " If it is right, run "
                + Remedy.release(HeldWork.TIMERS.word()) + ", or for all shards of a service name that instead.";
    }

    private static String days(long millis) {
        long days = TimeUnit.MILLISECONDS.toDays(millis);
        return days < 2 ? time(millis) : String.format(Locale.ROOT, "%,d days", days);
    }

    private String overdue() {
        return String.format(
                Locale.ROOT,
                "The earliest timer is overdue by %s (%,d pending). If the log commits normally, timers are due faster"
                        + " than their folds run. Spread their delays, or make the folds faster.",
                time(view.overdueMillis()),
                view.timers());
    }

    private static String time(long millis) {
        return seconds(TimeUnit.MILLISECONDS.toNanos(millis));
    }
}
