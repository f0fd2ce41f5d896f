package io.murmuration.data.release;

import static io.murmuration.data.release.Verdict.BREAKING;
import static io.murmuration.data.release.Verdict.SAFE;
import static io.murmuration.data.release.Verdict.STEP;

import io.murmuration.actor.format.BackupFormat;
import io.murmuration.codec.GroupCodec;
import io.murmuration.core.apply.schema.DeclaredSchema;
import io.murmuration.core.model.Codec;
import io.murmuration.data.BackupOutline;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.PendingUpgrade;
import io.murmuration.machine.internal.StoredSchema;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Compares a release with backup files. It holds one plain state, or one value of each table and kind, at a time. */
public record ReleaseCheck(StateMachine<?> machine, Codec codec, ReleaseReport report) {

    /**
     * Adds the differences from the backup of one group or shard to the report.
     *
     * @param name the name that the release gives the group, or null if that is not to be compared
     * @throws IOException if the file is not an intact backup
     */
    public void compare(Path file, @Nullable String name) throws IOException {
        String group = BackupFormat.read(file, OutputStream.nullOutputStream()).group();
        if (name != null && !name.equals(group)) {
            report.add(
                    BREAKING,
                    "The backup is of the group " + group + ", but this release defines " + name
                            + ", which would start empty. Keep the name.");
        }
        BackupOutline backup = BackupOutline.read(file, codec);
        boolean entities = machine.options().entities();
        if (entities ? backup.isPlain() : backup.hasEntities()) {
            report.add(
                    BREAKING,
                    "A group cannot change between one state and entities. Give the new machine" + " another name.");
            return;
        }
        compareVersion(backup.head().managed().version());
        PendingUpgrade pending = PendingUpgrade.in(backup.cells());
        if (pending != null) {
            compareUpgrade(pending, backup.head().managed().version());
        }
        RelationChanges relations = entities ? new RelationChanges(this, backup.cells()) : null;
        if (relations != null) {
            relations.compare();
        }
        StoredSchema stored = StoredSchema.read(backup.cells());
        if (stored == null) {
            report.hidesRollback("The backup has no stored schema, which only entities have from feature level 7. A"
                    + " changed type or migration therefore shows only if a value in the backup cannot be read. Use a"
                    + " new field, constant or command only after the rollout.");
        } else {
            new TypeChanges(stored, codec).addTo(report);
            compareFeed(stored.feed(), DeclaredSchema.of(machine, codec, 0).feed());
        }
        MeaningChanges meanings = entities ? new MeaningChanges(this, stored) : null;
        if (meanings != null) {
            meanings.compare(backup.head(), name == null);
        }
        new BackupScan(this, relations, meanings).run(file, backup.head());
        if (codec instanceof GroupCodec own) {
            own.migrationSamples().doubts().forEach(doubt -> report.addReversible(STEP, doubt));
        }
    }

    private void compareVersion(int active) {
        int declared = machine.options().version();
        if (declared < active) {
            report.add(
                    BREAKING,
                    "The data has machine version " + active + ", but this release implements only " + declared
                            + ". To undo a change, declare a higher version with the old behavior.");
        } else if (declared > active) {
            report.add(
                    SAFE,
                    "The machine version rises from " + active + " to " + declared
                            + ". Once all members run this release, it cannot be rolled back.");
            report.endsRollback("The previous release lacks machine version " + declared + ". To keep a rollback"
                    + " possible, first deploy the new behavior without raising the version.");
        }
    }

    /** Only a failure shows that the upgrade has a command. */
    private void compareUpgrade(PendingUpgrade pending, int active) {
        String problem = "The upgrade from machine version " + pending.from() + " to " + active + " is pending. ";
        MachineOptions.Upgrade upgrade = machine.options().upgrade();
        boolean hasCommand;
        try {
            hasCommand = upgrade != null && upgrade.command(pending.from(), active) != null;
        } catch (RuntimeException thrown) {
            report.add(BREAKING, problem + "This release cannot create its command (" + thrown + "). Correct that.");
            return;
        }
        if (pending.failure().isEmpty()) {
            report.addReversible(STEP, problem + "Wait until the running release has applied it.");
        } else if (hasCommand) {
            report.add(STEP, problem + "Test that this release can fold its command. " + pending.failure());
        } else {
            report.add(
                    BREAKING,
                    problem + "This release has no command for it, and would skip it. Keep the command,"
                            + " and correct its fold.");
        }
    }

    private void compareFeed(String stored, String declared) {
        if (stored.equals(declared)) {
            return;
        }
        if (stored.isEmpty()) {
            report.add(SAFE, "The feed is new.");
            report.endsRollbackOnceUsed("the feed");
        } else if (declared.isEmpty()) {
            feedRemoved(true);
        } else {
            Feed before = Feed.parse(stored);
            Feed after = Feed.parse(declared);
            String change = "The feed changes from " + before + " to " + after + ".";
            if (!before.type().equals(after.type())) {
                report.add(STEP, change + " Deploy the new type to its consumers first.");
            } else if (after.time().compareTo(before.time()) < 0 || after.bytes() < before.bytes()) {
                report.addReversible(STEP, change + " Let its consumers catch up first.");
            } else {
                report.add(SAFE, change);
            }
        }
    }

    /** A replay with a stored schema takes the events from the logged results, and the feed from that schema. */
    void feedRemoved(boolean described) {
        report.add(
                STEP,
                "The feed is removed. Stop its consumers and projections first"
                        + (described ? "." : ", and take a snapshot on every member after the last event."));
    }

    private record Feed(String type, Duration time, long bytes) {
        static Feed parse(String text) {
            String[] words = text.split(" ", -1);
            return new Feed(words[0], Duration.ofMillis(Long.parseLong(words[1])), Long.parseLong(words[2]));
        }

        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%s (kept for %s, up to %,d bytes)", type, time, bytes);
        }
    }
}
