package io.murmuration.machine.internal;

/** What a fold may not do while it replays an entry from below feature level 7. Replay depends on it. */
final class LegacyFolds {
    private LegacyFolds() {}

    /** Each member has folded such an entry itself, so its fold cannot have used what needs a logged result. */
    static void refuse(String operation, FoldRules rules) {
        if (!rules.keepsWork()) {
            throw Refusals.of(operation + " cannot replay an entry from below feature level 7. Start the fold that has"
                    + " written the entry, run \"murmuration snapshot --group GROUP\" on every member, and then"
                    + " deploy this one.");
        }
    }
}
