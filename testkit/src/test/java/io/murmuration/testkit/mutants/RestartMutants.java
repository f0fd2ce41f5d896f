package io.murmuration.testkit.mutants;

import java.util.List;

/** Bugs in the work that a restart leaves out. */
final class RestartMutants {
    private static final String SOURCE = "restarts";
    private static final String CLEAN = "actor/driver/CleanScans.java";
    private static final String TEST = "io.murmuration.testkit.sim.node.UnreadableEntitiesTest#";
    private static final String UNREPORTED = "an unreadable value goes unreported";

    private RestartMutants() {}

    static List<Mutant> scans() {
        return List.of(
                Mutant.of("scan note of any release", SOURCE, UNREPORTED)
                        .patch(CLEAN, "digest() + \" \" + replica.id()", "\" \" + replica.id()")
                        .caughtByUnitTest(TEST + "aRestartScansOnlyIfTheReleaseOrTheSnapshotHasChanged"),
                Mutant.of("scan note of any snapshot", SOURCE, UNREPORTED)
                        .patch(CLEAN, "from.checksum() + ", "")
                        .caughtByUnitTest(TEST + "aRestartScansOnlyIfTheReleaseOrTheSnapshotHasChanged"),
                Mutant.of("scan note outlasts a lost state", SOURCE, UNREPORTED)
                        .patch(CLEAN, "if (start == null) {", "if (false) {")
                        .caughtByUnitTest(TEST + "aSnapshotThatReplacesALostOneAtItsIndexIsScannedAfterARestart"),
                Mutant.of("scan note outlasts a foreign replay", SOURCE, UNREPORTED)
                        .patch(CLEAN, " && lastForeign() <= noted", "")
                        .withFaults(SimulatorTrial.TABLES + "CRASH", "UPGRADE")
                        .caughtBy("SCANNED")
                        .from(16),
                Mutant.of("scan note covers foreign results", SOURCE, UNREPORTED)
                        .patch(CLEAN, "lastForeign() <= scannedFrom", "true")
                        .caughtByUnitTest(TEST + "onlyASnapshotWithoutResultsOfAnotherReleaseIsNoted"),
                Mutant.of("scan note outlasts an installation", SOURCE, UNREPORTED)
                        .patch("actor/driver/MachineDriver.java", "clean.installed();", "")
                        .caughtByUnitTest(TEST + "anInstalledSnapshotIsScannedWhateverWasNoted"),
                Mutant.of("scan note despite a finding", SOURCE, UNREPORTED)
                        .patch("actor/driver/EntityScanDriver.java", "unreadable || values.hasFailed()", "false")
                        .caughtByUnitTest(TEST + "aFindingIsReportedAfterEachRestart"),
                Mutant.of("scan continues behind a moved timer", SOURCE, UNREPORTED)
                        .patch("core/apply/rows/RowTimers.java", "moves++;", "")
                        .caughtByUnitTest(TEST + "aTimerThatMovesDuringAPauseIsNotMissed"));
    }
}
