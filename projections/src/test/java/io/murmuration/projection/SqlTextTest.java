package io.murmuration.projection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SqlTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "commit",
                "BEGIN; SELECT 1;End;",
                "ABORT WORK",
                "ROLLBACK TRANSACTION AND NO CHAIN",
                "COMMIT/**/AND\r\nCHAIN",
                "-- it's done\nCOMMIT -- now",
                "SELECT 'a\\'; COMMIT",
                "SELECT $1, a$b$, $$'$$; COMMIT",
                "PREPARE TRANSACTION 'x'",
                "SELECT date'\\'; COMMIT",
                "CREATE PROCEDURE p() BEGIN ATOMIC SELECT 1; END; END"
            })
    void anEndOfTheTransactionIsFound(String sql) {
        assertThat(SqlText.endOfTransaction(sql, true)).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "ROLLBACK TO SAVEPOINT a",
                "SELECT CASE WHEN a THEN 1 END",
                "SELECT 'it''s; COMMIT;'",
                "SELECT 1 AS \";end;\"",
                "SELECT e'''\\'; COMMIT;'",
                "DO $a$ BEGIN PERFORM $$;$$; END; $a$",
                "/* /* */; COMMIT; */",
                "SELECT 1 --; COMMIT",
                "CREATE TEMP TABLE t () ON COMMIT DROP",
                "CREATE PROCEDURE p() BEGIN ATOMIC SELECT 1; END",
                "SELECT E'\\",
                "/*",
                "'"
            })
    void otherSqlPasses(String sql) {
        assertThat(SqlText.endOfTransaction(sql, true)).isNull();
    }

    @Test
    void endClosesABlockInOtherDatabases() {
        assertThat(SqlText.endOfTransaction("BEGIN p(); END;", false)).isNull();
        assertThat(SqlText.endOfTransaction("BEGIN p(); COMMIT; END;", false)).isEqualTo("COMMIT");
    }
}
