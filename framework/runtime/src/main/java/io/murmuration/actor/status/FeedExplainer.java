package io.murmuration.actor.status;

import io.murmuration.Finding;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.apply.feed.ProjectionRecord;
import io.murmuration.core.model.text.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The sentences about a feed and its projections. */
final class FeedExplainer {
    private static final double RETENTION_USED_MAX = 0.5;

    private FeedExplainer() {}

    /** Extends the summary. */
    static String size(@Nullable FeedView feed) {
        if (feed == null) {
            return "";
        }
        return String.format(
                Locale.ROOT,
                " Its feed holds %,d events of the last %,d s in %,d bytes.%s",
                feed.end() - feed.first(),
                feed.ageMillis() / 1_000,
                feed.bytes(),
                feed.isCapped() ? " " + feed.capSentence() : "");
    }

    static List<Finding> findings(FeedView feed, boolean held) {
        List<Finding> findings = new ArrayList<>(0);
        for (FeedView.Lag lag : feed.projections()) {
            ProjectionRecord projection = lag.projection();
            if (!lag.failure(held).isEmpty()) {
                findings.add(new Finding(
                        Finding.Kind.PROJECTION_FAILING,
                        null,
                        "The projection " + projection.name() + " makes no progress. " + Printable.of(lag.failure())));
            }
            if (lag.retentionUsed() >= RETENTION_USED_MAX) {
                findings.add(new Finding(
                        Finding.Kind.PROJECTION_LAGGING,
                        null,
                        String.format(
                                Locale.ROOT,
                                "The projection %s is %,d events behind, which is %.0f %% of the feed's"
                                        + " retention. %s %s If the projection was"
                                        + " retired, run \"murmuration projections forget\".",
                                projection.name(),
                                lag.events(),
                                100 * lag.retentionUsed(),
                                held
                                        ? "It is held, so release it before its events are dropped."
                                        : "Check that it runs and keeps up.",
                                feed.isCapped()
                                        ? feed.capSentence()
                                        : "To keep more, raise the limits in publishing().")));
            }
        }
        return findings;
    }
}
