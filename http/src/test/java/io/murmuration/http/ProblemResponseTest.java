package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Table;
import io.murmuration.machine.internal.IndexProgress;
import io.murmuration.machine.internal.IndexSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The problems with which an application's own routes answer. */
final class ProblemResponseTest {
    // As 0.4.0 sends them.
    private static final String QUERY = "The query Shop.Orders failed at index 17 of group shop-1: ";
    private static final String SERVICE = "The query Orders of the service shop failed: ";
    private static final String SHARD = "Shard 2 cannot return its part of a page. ";
    private static final String FOLD = "The fold for com.example.Shop$Buy threw ";
    private static final String REFUSED = "io.murmuration.machine.spi.EntityRefused: ";
    private static final String ADVICE = " Fix the query handler: it must return a result in every state.";
    private static final String RETRY = " Retry when the index is complete.";
    private static final String BUILDING = "The index orders.day@2 is being built (10 of about 2,000 rows)." + RETRY;
    private static final String RANGE = "The range of the page is invalid. ";
    private static final String POSITION = RANGE + "Pass the \"next\" of the previous page unchanged.";

    private static ProblemResponse ofQuery(String failure) {
        return ProblemResponse.of(new NotAppliedException.QueryFailed(failure), "/orders")
                .orElseThrow();
    }

    private static ProblemResponse ofHeldFold(String refusal) {
        return ProblemResponse.of(
                        new NotAppliedException.Overloaded(FOLD + REFUSED + refusal, Duration.ofSeconds(1)), "/buy")
                .orElseThrow();
    }

    private static ProblemResponse ofFold(String thrown) {
        return ProblemResponse.of(new NotAppliedException.FoldThrew(FOLD + thrown, 17), "/buy")
                .orElseThrow();
    }

    @Test
    void anIncompatibleReleaseIsNamedWithoutItsDetailsAndKeepsTheOutcome() {
        String cause = "The release on n1 cannot use the stored data. The table secrets is not declared.";
        for (Exception refusal :
                List.of(new NotAppliedException.NoLeader(cause), new NotAppliedException.Closed(cause))) {
            ProblemResponse response = ProblemResponse.of(refusal, "/buy").orElseThrow();
            assertThat(response.status()).isEqualTo(503);
            assertThat(response.body())
                    .contains("cannot use its stored data", "not-applied")
                    .doesNotContain("No leader", "n1", "secrets");
        }
        assertThat(ProblemResponse.of(new OutcomeUnknownException(cause), "/buy")
                        .orElseThrow()
                        .body())
                .contains("cannot use its stored data", "may have been applied");
    }

    @Test
    void anInvalidIndexIsNotSaidToBeBeingBuilt() {
        String mismatch = IndexSpec.mismatch("orders.day", true);
        for (String refusal : List.of(
                mismatch,
                "The index orders.day is not built correctly. " + mismatch + RETRY,
                "The index orders.day is being built, but is blocked. A value is too long." + RETRY)) {
            assertThat(ofQuery(QUERY + REFUSED + refusal).body()).contains("must be repaired", "503");
            assertThat(ofHeldFold(refusal).body())
                    .contains("this command needs must be repaired", "503")
                    .doesNotContain("overloaded");
        }
        assertThat(ofHeldFold(BUILDING).body())
                .contains("this command needs is being built", "503")
                .doesNotContain("overloaded");
    }

    @Test
    void theRefusalsOfAReleasedNodeKeepTheirStatus() {
        String unbuilt = "The index day@2 is not built. That begins when the group activates machine version 2 at"
                + " feature level 6. If that version was active before, add the index in a higher one." + RETRY;
        for (String start : List.of(QUERY + REFUSED, SERVICE + REFUSED, SHARD)) {
            for (String notReady : List.of(BUILDING, unbuilt, new IndexProgress("day", 1, 2).sentence() + RETRY)) {
                assertThat(ofQuery(start + notReady).status())
                        .as(start + notReady)
                        .isEqualTo(503);
            }
            assertThat(ofQuery(start + POSITION).body()).contains("400", "position is malformed");
            assertThat(ofQuery(start + RANGE + "A bound of the index day is null or empty. Pass a value.")
                            .body())
                    .contains("400", "Check its bounds");
        }
        assertThat(ofFold(REFUSED + POSITION).status()).isEqualTo(400);
    }

    @Test
    void anInvalidKeyRangeIsTheCallersMistakeEvenIfItsNodeBlamesTheHandler() {
        for (Throwable thrown : List.of(
                catchThrowable(() -> KeyRange.withPrefix("a").limitedTo(-1)),
                catchThrowable(() -> KeyRange.withPrefix(null)),
                catchThrowable(() -> KeyRange.withPrefix("\ud83d")))) {
            assertThat(ofQuery(QUERY + thrown + ADVICE).status())
                    .as("%s", thrown)
                    .isEqualTo(400);
        }
    }

    @Test
    void aQuotedRefusalDoesNotChooseTheStatus() {
        String limit = "java.lang.IllegalArgumentException: The limit of a page is 0; it must be at least 1.";
        for (String text : List.of(
                BUILDING,
                POSITION,
                limit,
                REFUSED + POSITION,
                SHARD + BUILDING,
                "\n" + QUERY + REFUSED + BUILDING,
                "The limit of a page is secret.")) {
            for (String thrown : List.of(
                    "java.lang.IllegalArgumentException: " + text,
                    REFUSED + "The entity " + text + " cannot be read.")) {
                assertThat(ofQuery(QUERY + thrown + ADVICE).status()).as(thrown).isEqualTo(500);
                assertThat(ofQuery(SERVICE + thrown).status()).as(thrown).isEqualTo(500);
                assertThat(ofFold(thrown).status()).as(thrown).isEqualTo(500);
            }
        }
    }

    @Test
    void aLimitOfZeroIsTheCallersMistake() {
        Throwable refusal =
                catchThrowable(() -> Table.of("orders", String.class).all().limitedTo(0));

        ProblemResponse response = ProblemResponse.of(
                        new NotAppliedException.QueryFailed(refusal.toString()), "/orders")
                .orElseThrow();

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains("limit must be at least 1").doesNotContain("position");
    }

    @Test
    void aReadAmongDeletedRowsMayBeRetried() {
        String refusal = "The range has too many rows of deleted entities. Retry when the group has removed them.";
        assertThat(ofQuery(QUERY + REFUSED + refusal).body()).contains("503", "being removed");
        assertThat(ofHeldFold(refusal).status()).isEqualTo(503);
    }
}
