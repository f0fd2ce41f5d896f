package io.murmuration.compatibility.life;

import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * How the nodes may refuse a release.
 *
 * @param cause a regular expression for what the message must name
 * @param advice one for the remedy that it must give
 * @param correction applies that remedy to the refused release, with the values that the message has printed
 */
record Refusal(String cause, String advice, BiFunction<Release, MatchResult, Release> correction) {
    private static final String GO_BACK = "(?i)roll (this node |that node )?back|previous release"
            + "|deploy (the|a) release (that (applied|wrote|declares)|without it|with"
            + " version)|deploy that version|deploy a version that can";

    /** A refusal whose remedy is to deploy the release that ran before. */
    static Refusal returningTo(Release deployed, String cause) {
        return new Refusal(cause, GO_BACK, (refused, advice) -> deployed);
    }

    static Refusal correctedBy(String cause, String advice, BiConsumer<Release, MatchResult> edit) {
        return new Refusal(cause, advice, (refused, printed) -> refused.with(next -> edit.accept(next, printed)));
    }

    /** The advice, if the message also names the cause. */
    Optional<MatchResult> in(String message) {
        return namesCause(message)
                ? Pattern.compile(advice).matcher(message).results().findFirst()
                : Optional.empty();
    }

    boolean namesCause(String message) {
        return Pattern.compile(cause).matcher(message).find();
    }

    Optional<MatchResult> on(Node node) {
        return node.findings().stream()
                .filter(finding -> finding.kind().affectsReplication())
                .flatMap(finding -> in(finding.message()).stream())
                .findFirst();
    }
}
