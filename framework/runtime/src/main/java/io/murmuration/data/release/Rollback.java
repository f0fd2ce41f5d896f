package io.murmuration.data.release;

import java.util.List;
import java.util.Locale;

/**
 * Whether the previous release can be deployed again after the rollout has finished and the new one has been used.
 *
 * @param reasons full sentences, which end with what would keep a rollback possible
 */
public record Rollback(Outlook outlook, List<String> reasons) {

    /** A rollback is possible only if nothing that the check can see stands against it. */
    public enum Outlook {
        POSSIBLE,
        NOT_POSSIBLE,
        UNKNOWN
    }

    /** The line of the report. */
    @Override
    public String toString() {
        return "rollback " + outlook.name().toLowerCase(Locale.ROOT).replace('_', ' ') + ": "
                + String.join(" ", reasons);
    }
}
