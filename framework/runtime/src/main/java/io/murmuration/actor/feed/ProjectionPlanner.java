package io.murmuration.actor.feed;

import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.apply.feed.FeedOrigin;
import io.murmuration.core.apply.feed.FeedQuery.Presence;
import io.murmuration.core.apply.feed.ProjectionNotes;
import io.murmuration.core.apply.feed.ProjectionNotes.Request;
import io.murmuration.core.apply.feed.ProjectionNotes.Standing;
import io.murmuration.core.apply.feed.ProjectionRecord;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Decides how one shard of a projection goes on from the position in its target. Unless an operator has asked for it,
 * no plan skips an event, or erases what the projection cannot write again. Pure.
 */
final class ProjectionPlanner {
    sealed interface Plan {}

    /** Keeps the target, and continues after an offset. See {@link Position#left}. */
    record Follow(FeedOffset after, @Nullable FeedOffset left) implements Plan {}

    /**
     * Erases the target, and fills it.
     *
     * @param after null for the state
     * @param why empty if the projection is new, or is being rebuilt
     */
    record Reset(@Nullable FeedOffset after, String why) implements Plan {}

    /** Leaves the target as it is, until an operator decides. */
    record Stop(Standing standing, String why) implements Plan {}

    private static final String SUPERSEDED = "The service has since written to the target with another number of"
            + " shards or partition rule. If that has loaded the state into the same tables or topic, empty them,"
            + " and rebuild.";

    private final ProjectionSpec<?> spec;
    private final int shard;
    private final ProjectionRecord known;
    private final ProjectionNotes notes;
    private final Position stored;
    private final boolean resharded;
    private final boolean superseded;
    private final FeedOrigin origin;

    ProjectionPlanner(
            ProjectionSpec<?> spec, int shard, ProjectionRecord known, TargetPositions found, FeedOrigin origin) {
        this.spec = spec;
        this.shard = shard;
        this.known = known;
        this.notes = known.notes();
        this.stored = found.own();
        this.resharded = found.contradict(ShardLayout.of(spec.feed().access()));
        this.superseded = found.superseded();
        this.origin = origin;
    }

    /**
     * Takes the feed's answer for the target's offset, if it has one.
     *
     * @param formerName see {@link FormerName}
     */
    Plan plan(Presence presence, @Nullable String formerName) {
        if (resharded) {
            return new Stop(Standing.RESHARDED, ProjectionRecord.RESHARDED);
        }
        Plan plan = fromOwnPosition(presence);
        if (isRebuildDue()) {
            return plan;
        }
        if (superseded) {
            return afterOtherLayout(plan);
        }
        boolean undecided = !known.hadPosition() && !notes.standing().isTrusted() && notes.request() == Request.NONE;
        return formerName != null && undecided ? afterOtherName(formerName, plan) : plan;
    }

    private Plan afterOtherLayout(Plan plan) {
        return switch (plan) {
            case Stop stop -> stop;
            case Follow follow -> stop(follow, true, SUPERSEDED);
            case Reset _ -> gap(notes.reached(), SUPERSEDED);
        };
    }

    /** A reset would not help, because nodes of the previous release may still write under the other name. */
    private Plan afterOtherName(String former, Plan plan) {
        String problem = "The target has this feed's events under the name " + former
                + ", which this node does not run. If the projection was renamed, it would write them twice: restore"
                + " that name, and run " + commandForAll("forget") + ".";
        return plan instanceof Stop stop
                ? new Stop(stop.standing(), problem + " Otherwise: " + stop.why())
                : new Stop(Standing.FORKED, problem + " If it is another one, run " + commandForAll("resume") + ".");
    }

    private Plan fromOwnPosition(Presence presence) {
        FeedOffset offset = stored.offset();
        if (isRebuildDue() || (offset == null && stored.exists())) {
            return spec.resets()
                    ? begin(true)
                    : gap(notes.reached(), "It must start again, but has no onReset function.");
        }
        if (offset == null) {
            return known.hadPosition() ? withoutPosition() : begin(canRefill());
        }
        if (lacksEdits() && notes.request() != Request.ACCEPT_GAP) {
            return new Stop(
                    Standing.EDITED,
                    gravest("The service was imported from an edited export, and the target lacks those edits.")
                            + " Run "
                            + command("rebuild", "") + " to erase and refill the target, or "
                            + command("resume", " --accept-gap") + " to keep it.");
        }
        if (offset.count() == 0 && !spec.loadsState() && stored.left() == null) {
            // The target has had no event, so it fits every history.
            return origin.hasDropped(offset) ? overtaken(offset) : retained(origin.first());
        }
        return switch (presence) {
            case RETAINED -> offset.count() > 0 || isOwnStart(offset) ? retained(offset) : foreign(offset);
            case TRIMMED -> overtaken(offset);
            case LOST -> foreign(offset);
        };
    }

    private boolean lacksEdits() {
        return notes.standing() == Standing.EDITED && spec.loadsState() && !isJustRebuilt();
    }

    private boolean isJustRebuilt() {
        return stored.generation() == known.wanted() && known.wanted() > known.generation();
    }

    private boolean isRebuildDue() {
        return known.wanted() > Math.max(known.generation(), stored.generation());
    }

    /** The events of an imported or resharded service do not reach back to its beginning. */
    private boolean canRefill() {
        boolean skips = FeedOffset.NEWEST.equals(spec.start()) && notes.begun().count() != 0;
        return spec.loadsState() || (spec.resets() && origin.first().equals(FeedOffset.START) && !skips);
    }

    private boolean mayReset() {
        return canRefill() && notes.request() == Request.NONE;
    }

    private Plan refill(String why) {
        return new Reset(spec.loadsState() ? null : FeedOffset.START, why);
    }

    private Plan begin(boolean resets) {
        FeedOffset start = spec.start();
        if (start == null || canRefill()) {
            return refill("");
        }
        FeedOffset needed = start.equals(FeedOffset.START) ? start : notes.begun();
        boolean failed = !known.failure().isEmpty() && notes.standing() != Standing.FORKED;
        if (start.equals(FeedOffset.OLDEST) && !resets && failed) {
            // A full feed drops its oldest event at any moment, so that counts only if a failure has delayed the start.
            needed = new FeedOffset(known.count(), 0);
        }
        if (origin.hasDropped(needed)) {
            return gap(
                    needed,
                    start.equals(FeedOffset.START) && !resets
                            ? "It cannot begin without startingAt(Feed.OLDEST)."
                            : "It cannot begin.");
        }
        FeedOffset after = start.equals(FeedOffset.NEWEST) ? needed : start;
        return resets ? new Reset(after, "") : new Follow(after, null);
    }

    private Plan withoutPosition() {
        String problem = "The target has no offset, although the projection has run.";
        if (mayReset() && (lacksEdits() || !notes.standing().needsOperator())) {
            return refill(problem);
        }
        return known.count() == 0
                        && !spec.loadsState()
                        && !notes.standing().needsOperator()
                        && !origin.hasDropped(FeedOffset.START)
                ? new Follow(origin.first(), null)
                : gap(notes.reached(), problem + " If the target is new, start the projection under a new name.");
    }

    /** All bootstrapped feeds begin at the same offset, whatever their state is, so only the record can tell. */
    private boolean isOwnStart(FeedOffset offset) {
        boolean recorded = notes.standing().isTrusted() || notes.standing() == Standing.RESTORED || isJustRebuilt();
        return offset.equals(origin.first()) && (recorded || !offset.equals(FeedOffset.START));
    }

    private Plan retained(FeedOffset offset) {
        if (stored.generation() < known.wanted() && notes.standing().isTrusted() && mayReset()) {
            return refill("The target has lost its last rebuild.");
        }
        return new Follow(afterKept(offset), stored.left());
    }

    /** Another backup may have brought back later events, which the target kept when it was resumed. */
    private FeedOffset afterKept(FeedOffset offset) {
        FeedOffset left = stored.left();
        FeedOffset kept = left == null ? null : origin.history().sharedWith(left);
        return kept != null && kept.count() > offset.count() ? kept : offset;
    }

    private Plan overtaken(FeedOffset offset) {
        if (notes.refused() && offset.count() == known.count()) {
            return gap(offset, "The target has refused an event.");
        }
        if (spec.loadsState() && !isOwn(offset)) {
            return gap(offset, "The target may have events that a restore or old data directories have undone.");
        }
        // An owner that dies before its report leaves the same traces, so this is no reason to stop.
        String doubt = offset.count() > known.count()
                ? " If old copies of data directories were put back, the target may have events that they lack."
                : "";
        return mayReset() ? refill(dropped(offset) + doubt) : gap(afterKept(offset), "It has fallen behind." + doubt);
    }

    /** Whether an offset whose event is gone belongs to this history. */
    private boolean isOwn(FeedOffset offset) {
        // Old copies of the data directories keep the group's tag, so only the stop recalls that the offset was lost.
        if (notes.standing().needsOperator() && !offset.equals(notes.reached()) && !isJustRebuilt()) {
            return false;
        }
        return origin.history().canJudge(offset)
                || notes.standing().isTrusted()
                || (notes.standing() == Standing.RESTORED
                        && offset.count() >= known.count()
                        && offset.count() <= origin.history().lastFork().count());
    }

    private Plan foreign(FeedOffset offset) {
        String problem = "The target's offset " + offset + " is not in the history of "
                + spec.feed().nameOf(shard) + ", as after a restore or an import.";
        FeedOffset shared = origin.history().sharedWith(offset);
        if (shared != null && shared.count() < offset.count()) {
            return stop(new Follow(afterKept(shared), offset), true, problem);
        }
        FeedOffset fork = origin.history().lastFork();
        if (known.loaded() < 0 && known.count() > fork.count()) {
            return gap(notes.reached(), problem);
        }
        // A stop reports the target's generation, after which only the standing recalls that it differed.
        boolean hadBackup = known.loaded() < 0
                && known.count() == fork.count()
                && known.generation() == stored.generation()
                && notes.standing() != Standing.GAP;
        return stop(new Follow(fork, offset), hadBackup || (fork.count() == 0 && !spec.loadsState()), problem);
    }

    private Plan gap(FeedOffset after, String problem) {
        return stop(new Follow(after, null), false, problem);
    }

    /** Stops, unless an operator has allowed it to resume. */
    private Plan stop(Follow resumed, boolean hasEarlierEvents, String problem) {
        boolean dropped = origin.hasDropped(resumed.after());
        boolean exact = hasEarlierEvents && !dropped;
        if (!isRebuildDue() && (exact ? notes.request() != Request.NONE : notes.request() == Request.ACCEPT_GAP)) {
            return dropped ? new Follow(FeedOffset.OLDEST, null) : resumed;
        }
        boolean rebuilds = spec.loadsState()
                || (spec.resets() && origin.first().count() == 0 && !FeedOffset.NEWEST.equals(spec.start()));
        return new Stop(
                exact ? Standing.FORKED : Standing.GAP,
                gravest(problem) + (dropped ? " " + dropped(resumed.after()) : "") + " Run "
                        + (rebuilds ? command("rebuild", "") + " to erase and refill the target, or " : "")
                        + command("resume", exact ? "" : " --accept-gap")
                        + (rebuilds ? " to keep it." : " to keep the target and continue."));
    }

    /** A record has no room for two problems and their commands. */
    private String gravest(String problem) {
        return superseded ? SUPERSEDED : problem;
    }

    private String dropped(FeedOffset after) {
        if (origin.mayBeginAtResharding()) {
            return "The feed has begun without the earlier events, as after a resharding.";
        }
        return String.format(
                Locale.ROOT,
                "The retention has dropped %,d events that it needs.",
                origin.first().count() - after.count());
    }

    /** Names the shard, because another one may decline the command, or not need it. */
    private String command(String action, String options) {
        return quoted(action, (spec.feed().shards() == 1 ? "" : " --shard " + shard) + options);
    }

    private String commandForAll(String action) {
        return quoted(action, "");
    }

    private String quoted(String action, String options) {
        return "\"murmuration projections " + action + " " + spec.name() + " --confirm "
                + spec.feed().access().group() + options + "\"";
    }
}
