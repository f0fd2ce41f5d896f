package io.murmuration.actor.feed;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

final class CausesTest {
    @Test
    void theInnermostCauseComesFirstAndOnce() {
        var timeout = new SQLException("No connection.", new SQLException("Wrong password."));

        assertThat(Causes.describe(new ExecutionException(timeout)))
                .isEqualTo("java.sql.SQLException: Wrong password. Then: java.sql.SQLException: No connection.");
    }

    @Test
    void theSqlOfABatchDoesNotDisplaceItsCause() {
        var batch = new BatchUpdateException("Batch entry 0 " + "x".repeat(20_000), new int[0]);
        batch.setNextException(new SQLException("Duplicate key."));

        assertThat(Causes.describe(batch))
                .startsWith("java.sql.SQLException: Duplicate key.")
                .hasSizeLessThan(500);
    }

    @Test
    void aCycleOfCausesEnds() {
        var one = new Exception("one");
        one.initCause(new Exception("two", one));

        assertThat(Causes.describe(one)).containsOnlyOnce("one").containsOnlyOnce("two");
    }
}
