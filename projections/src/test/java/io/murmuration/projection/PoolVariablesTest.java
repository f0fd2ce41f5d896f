package io.murmuration.projection;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

final class PoolVariablesTest {
    /** Has the getter of HikariCP. */
    public static final class Pool extends PGSimpleDataSource {
        private static final long serialVersionUID = 1;

        private final String initialSql;

        Pool(String initialSql) {
            this.initialSql = initialSql;
        }

        public String getConnectionInitSql() {
            return initialSql;
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET app.tenant = 'acme'",
                "SET ROLE app; set session \"App\".tenant to 7",
                "SELECT pg_catalog.set_config( 'app.tenant', '7', false)"
            })
    void aPoolWhoseVariableWouldBeErasedIsRefused(String sql) {
        assertThatThrownBy(() -> PoolVariables.requireNone("sales", new Pool(sql)))
                .hasMessageContainingAll("sales", "options=-c%20app.tenant=");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET TIME ZONE 'UTC'; SET random_page_cost = 1.1",
                "SELECT pg_catalog.set_config('search_path', 'a.b', false)"
            })
    void aPoolMaySetWhatCanBeRestored(String sql) {
        assertThatCode(() -> PoolVariables.requireNone("sales", new Pool(sql))).doesNotThrowAnyException();
    }
}
