package io.murmuration.projection;

import static io.murmuration.projection.Nodes.LONG;
import static io.murmuration.projection.Nodes.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.murmuration.Feed;
import io.murmuration.actor.feed.ShardLayout;
import io.murmuration.actor.feed.Target;
import io.murmuration.projection.JdbcProjection.Handler;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;

/** Handlers that misuse their transaction, stalled writers and errors, without a group. */
@Tag("slow")
final class JdbcTargetIT {
    private static final String INSERT = "INSERT INTO copied VALUES (1)";
    private static final Handler<Integer> COPY =
            (connection, n) -> run(connection, "INSERT INTO copied VALUES (" + n + ")");
    private static final Handler<Integer> TRUNCATE = (connection, shard) -> run(connection, "TRUNCATE TABLE copied");
    private static Server server;

    private String url = "jdbc:postgresql://127.0.0.1:" + server.port + "/postgres?sslmode=disable&user=test";

    @BeforeAll
    static void start() throws IOException {
        server = Server.postgres();
    }

    @AfterAll
    static void stop() throws IOException {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void createTable() {
        await().atMost(LONG)
                .ignoreExceptions()
                .untilAsserted(
                        () -> sql("DROP TABLE IF EXISTS copied, murmuration_offsets; CREATE TABLE copied (n int)"));
    }

    private static List<Object> run(Connection connection, String sql) throws SQLException {
        List<Object> values = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            var rows = statement.execute(sql) ? statement.getResultSet() : null;
            while (rows != null && rows.next()) {
                values.add(rows.getObject(1));
            }
        }
        return values;
    }

    private List<Object> sql(String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            return run(connection, sql);
        }
    }

    private List<Object> copied() throws SQLException {
        return sql("SELECT n FROM copied ORDER BY n");
    }

    private Target<Integer> open(Handler<Integer> onItem, Handler<Integer> onReset) throws Exception {
        return open(url, "copy", onItem, onReset);
    }

    private static Target<Integer> open(String url, String name, Handler<Integer> onItem, Handler<Integer> onReset)
            throws Exception {
        DataSource database = (DataSource) Proxy.newProxyInstance(
                JdbcTargetIT.class.getClassLoader(),
                new Class<?>[] {DataSource.class},
                (proxy, method, given) -> DriverManager.getConnection(url));
        return open(database, name, onItem, onReset);
    }

    private static Target<Integer> open(
            DataSource database, String name, Handler<Integer> onItem, Handler<Integer> onReset) throws Exception {
        Target<Integer> target = new JdbcTarget<>(
                database,
                "orders",
                name,
                0,
                new JdbcTarget.Handlers<Integer>(
                        (connection, event) -> onItem.handle(connection, event.value()),
                        (connection, state) -> onItem.handle(connection, (Integer) state.value()),
                        onReset));
        assertThat(target.open()).isEmpty();
        return target;
    }

    private static List<Feed.Item<Integer>> events(int count) {
        return IntStream.rangeClosed(1, count)
                .<Feed.Item<Integer>>mapToObj(n -> new Feed.Event<>(0, "", "", Instant.EPOCH, n))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"serializable", "repeatable%5C%20read"})
    void writersOfOneRowNeitherFailNorLoseAnUpdateAtAStricterIsolation(String level) throws Exception {
        sql("INSERT INTO copied VALUES (0)");
        String strict = url + "&options=-c%20default_transaction_isolation=" + level;
        DataSource database = (DataSource) Proxy.newProxyInstance(
                JdbcTargetIT.class.getClassLoader(),
                new Class<?>[] {DataSource.class},
                (proxy, method, given) -> DriverManager.getConnection(strict));
        var handlers = new JdbcTarget.Handlers<Integer>(
                (connection, event) -> run(
                        connection,
                        "UPDATE copied SET n = 1 + "
                                + run(connection, "SELECT n FROM copied").get(0)),
                (connection, state) -> {},
                null);
        List<Callable<Object>> writers = new ArrayList<>();
        for (int shard = 0; shard < 6; shard++) {
            Target<Integer> target = new JdbcTarget<>(database, "orders", "strict", shard, handlers);
            target.open();
            writers.add(() -> {
                for (int done = 0; done < 8; done++) {
                    target.write("x".repeat(done), "x".repeat(done + 1), false, events(1));
                }
                return target;
            });
        }

        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Object> each : threads.invokeAll(writers)) {
                each.get();
            }
        } finally {
            threads.shutdown();
        }

        assertThat(copied()).containsExactly(48);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET search_path TO tenant", "SET LOCAL ROLE pg_monitor", "SET ROLE pg_monitor"})
    void aHandlerMayTakeTheSchemaOrTheRoleOfATenant(String change) throws Exception {
        Target<Integer> target =
                open((connection, n) -> run(connection, "INSERT INTO copied VALUES (" + n + "); " + change), TRUNCATE);

        target.write("", "first", false, events(1));

        assertThat(target.open()).isEqualTo("first");
        assertThat(copied()).containsExactly(1);
    }

    @Test
    void theSchemaOfOneEventNeverTakesTheRowsOfTheNext() throws Exception {
        sql("DROP SCHEMA IF EXISTS tenant CASCADE; CREATE SCHEMA tenant; CREATE TABLE tenant.copied (n int)");
        Target<Integer> target = open(
                (connection, n) -> {
                    if (n % 2 == 1) {
                        connection.setSchema("tenant");
                    }
                    COPY.handle(connection, n);
                },
                null);

        target.write("", "first", false, events(4));
        target.write("first", "second", false, events(2));

        assertThat(copied()).containsExactly(2, 2, 4);
        assertThat(sql("SELECT n FROM tenant.copied ORDER BY n")).containsExactly(1, 1, 3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET LOCAL app.tenant = 7",
                "/* own */ set session \"App\".\"Tenant\" to 7",
                "SET app.tenant = 7",
                "SELECT pg_catalog.set_config( 'app.tenant', '7', true)",
                "SELECT set_config('app' || '.tenant', '7', false)",
                "DO $$ BEGIN PERFORM set_config('app.tenant', '7', false); END $$"
            })
    void theVariableOfOneEventDoesNotHoldForTheNext(String change) throws Exception {
        try (Connection pooled = DriverManager.getConnection(url + "&options=-c%20app.tenant=5")) {
            Target<Integer> target = open(
                    poolOf(pooled),
                    "copy",
                    (connection, n) -> run(
                            connection,
                            (n % 2 == 1 ? change : "")
                                    + "; INSERT INTO copied VALUES (current_setting('app.tenant')::int)"),
                    null);

            target.write("", "first", false, events(3));
            target.write("first", "second", false, events(2));

            assertThat(copied()).containsExactly(5, 5, 7, 7, 7);
            assertThat(run(pooled, "SHOW app.tenant")).containsExactly("5");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVariableThatOnlyATriggerNamesDoesNotHoldForTheNextEvent(boolean local) throws Exception {
        sql("""
                CREATE OR REPLACE FUNCTION audit(bool) RETURNS text LANGUAGE sql
                  AS 'SELECT set_config(''audit.tenant'', ''70'', $1)';
                CREATE OR REPLACE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                  NEW.n := NEW.n + coalesce(nullif(current_setting('audit.tenant', true), '')::int, 0); RETURN NEW;
                END $$;
                CREATE TRIGGER stamp BEFORE INSERT ON copied FOR EACH ROW EXECUTE FUNCTION stamp()""");
        Target<Integer> target = open(
                (connection, n) -> {
                    if (n == 1) {
                        run(connection, "SELECT audit(" + local + ")");
                    }
                    COPY.handle(connection, n);
                },
                null);

        target.write("", "first", false, events(2));

        assertThat(copied()).containsExactly(2, 71);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET LOCAL TIME ZONE 'Asia/Tokyo'",
                "SET TIME ZONE 'Asia/Tokyo'; SET lock_timeout = 0; SET work_mem = '9MB'",
                "SET SESSION AUTHORIZATION pg_monitor",
                "RESET ALL; RESET ROLE"
            })
    void eachEventAndThePoolsNextUserFindTheSettingsOfThePool(String change) throws Exception {
        String show = "SELECT concat_ws(' ', session_user, current_user, current_setting('TimeZone'),"
                + " current_setting('work_mem'), current_setting('log_statement'), current_setting('lock_timeout'))";
        open(COPY, null);
        sql("GRANT ALL ON murmuration_offsets TO pg_signal_backend");
        try (Connection pooled = DriverManager.getConnection(url)) {
            run(
                    pooled,
                    "SET TIME ZONE 'Europe/Paris'; SET lock_timeout = '7s'; SET log_statement = ddl;"
                            + " SET ROLE pg_signal_backend");
            pooled.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            List<Object> found = new ArrayList<>();
            Handler<Integer> handler = (connection, n) -> {
                found.addAll(run(connection, show));
                run(connection, change);
            };

            open(poolOf(pooled), "copy", handler, handler).write("", "first", true, events(2));

            assertThat(found).hasSize(3).containsOnly("test pg_signal_backend Europe/Paris 4MB ddl 30s");
            assertThat(run(pooled, show)).containsExactly("test pg_signal_backend Europe/Paris 4MB ddl 7s");
            assertThat(pooled.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_REPEATABLE_READ);
        }
    }

    private static DataSource poolOf(Connection only) {
        ClassLoader loader = JdbcTargetIT.class.getClassLoader();
        Object lent = Proxy.newProxyInstance(
                loader,
                new Class<?>[] {Connection.class},
                (proxy, method, given) -> method.getName().equals("close") ? null : method.invoke(only, given));
        return (DataSource)
                Proxy.newProxyInstance(loader, new Class<?>[] {DataSource.class}, (proxy, method, given) -> lent);
    }

    @ParameterizedTest
    @ValueSource(strings = {"current_setting('app.tenant', true)", "tenant()"})
    void theVariableOfAPolicyDoesNotHoldForTheNextEventHoweverItWasSet(String tenant) throws Exception {
        sql("""
                CREATE OR REPLACE FUNCTION tenant() RETURNS text LANGUAGE sql
                  AS 'SELECT current_setting(''app.tenant'', true)';
                CREATE OR REPLACE FUNCTION enter(text) RETURNS text LANGUAGE sql
                  AS 'SELECT set_config(''app.tenant'', $1, true)';
                INSERT INTO copied VALUES (7); GRANT ALL ON copied TO pg_monitor;
                ALTER TABLE copied ENABLE ROW LEVEL SECURITY;
                CREATE POLICY own ON copied USING (n::text = %s)""".formatted(tenant));
        List<Object> visible = new ArrayList<>();
        Target<Integer> target = open(
                (connection, n) -> {
                    if (n == 1) {
                        visible.clear();
                        run(connection, "SELECT enter('7')");
                    }
                    run(connection, "SET LOCAL ROLE pg_monitor");
                    visible.addAll(run(connection, "SELECT count(*) FROM copied"));
                },
                null);

        target.write("", "first", false, events(2));

        assertThat(visible).containsExactly(1L, 0L);
    }

    @Test
    void theSettingOfAnExtensionDoesNotStopAProjection() throws Exception {
        String change = "DO 'BEGIN END'; SET LOCAL plpgsql.check_asserts = off; ";

        open((connection, n) -> run(connection, change + INSERT), null).write("", "first", false, events(2));

        assertThat(copied()).containsExactly(1, 1);
    }

    @Test
    void theRoleOfOneEventDoesNotFailTheNext() throws Exception {
        Target<Integer> target = open(
                (connection, n) -> run(connection, "INSERT INTO copied VALUES (" + n + "); SET ROLE pg_monitor"), null);

        target.write("", "first", false, events(2));

        assertThat(copied()).containsExactly(1, 2);
    }

    @Test
    void aSchemaThatIsSetOncePerConnectionHoldsForEachEventAndForDeferredTriggers() throws Exception {
        sql("""
                DROP SCHEMA IF EXISTS tenant CASCADE; CREATE SCHEMA tenant;
                CREATE TABLE tenant.copied (n int); CREATE TABLE tenant.source (n int);
                CREATE FUNCTION tenant.copy() RETURNS trigger LANGUAGE plpgsql
                  AS 'BEGIN INSERT INTO copied VALUES (NEW.n); RETURN NULL; END';
                CREATE CONSTRAINT TRIGGER copy AFTER INSERT ON tenant.source INITIALLY DEFERRED
                  FOR EACH ROW EXECUTE FUNCTION tenant.copy()""");
        Set<Connection> prepared = new HashSet<>();
        Target<Integer> target = open(
                (connection, n) -> {
                    if (prepared.add(connection)) {
                        run(connection, "SET LOCAL search_path = tenant, public");
                    }
                    run(connection, "INSERT INTO source VALUES (" + n + ")");
                },
                null);

        target.write("", "first", false, events(2));

        assertThat(sql("SELECT n FROM tenant.copied ORDER BY n")).containsExactly(1, 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"40001", "40P01", "08006", "53300", "57P01", "23505"})
    void onlyAnErrorOfTheDataIsBlamedOnAnEvent(String state) throws Exception {
        List<Feed.Item<Integer>> events = events(3);
        Target<Integer> target = open(
                (connection, n) -> {
                    if (n == 2) {
                        throw new SQLException("It fails.", state);
                    }
                },
                null);

        Throwable failure = catchThrowable(() -> target.write("", "1", false, events));

        assertThat(target.isTransient(failure)).isEqualTo(!state.equals("23505"));
        assertThat(target.refusedItem()).isEqualTo(events.get(1));
    }

    @Test
    void aProjectionIsSupersededOnceAnotherNumberOfShardsHasWrittenToItsDatabase() throws Exception {
        String ofTwo = "0 1-0000000000000001 2";
        Target<Integer> old = open(COPY, TRUNCATE);
        old.write("", ofTwo, false, events(1));
        open(url, "sibling", COPY, null).write("", ofTwo, false, List.of());
        Target<Integer> remote = open(url, "remote", COPY, null);
        remote.write("", "0 1-0000000000000001", false, List.of());
        assertThat(old.open()).isEqualTo(ofTwo);

        for (String name : List.of("copy-3", "sibling-3")) {
            open(url, name, COPY, null).write("", "0 loading 1 a 3", false, List.of());
        }

        assertThatThrownBy(() -> old.write(ofTwo, ofTwo, true, events(2))).isInstanceOf(SQLException.class);
        assertThat(copied()).containsExactly(1);
        assertThat(old.open()).isEqualTo(ofTwo);
        assertThat(old.isSuperseded(new ShardLayout(2, ""))).isTrue();
        assertThat(old.positionOf(0)).isEqualTo(ofTwo);
        String marked = "SELECT projection FROM murmuration_offsets WHERE progress LIKE 'superseded 0 %'";
        assertThat(sql(marked)).containsExactlyInAnyOrder("copy", "sibling");

        old.write(ofTwo, ofTwo, true, events(2));

        assertThat(copied()).containsExactly(1, 2);
        assertThat(old.isSuperseded(new ShardLayout(2, ""))).isFalse();
        assertThat(sql(marked)).containsExactlyInAnyOrder("sibling", "copy-3", "sibling-3");
    }

    @Test
    void aProjectionIsSupersededOnceAnotherPartitionRuleHasWrittenToItsDatabase() throws Exception {
        String offset = "0 1-0000000000000001";
        String marked = "SELECT projection FROM murmuration_offsets WHERE progress LIKE 'superseded %'";
        open(url, "plain", COPY, null).write("", offset + " 2", false, List.of());
        open(url, "remote", COPY, null).write("", offset, false, List.of());
        open(url, "slash", COPY, null).write("", offset + " 2-p2f", false, List.of());
        sql("UPDATE murmuration_offsets SET progress = 'partial ' || progress WHERE projection = 'slash'");
        sql("INSERT INTO murmuration_offsets SELECT DISTINCT service, 'new', 0, 'partial ' FROM murmuration_offsets");
        open(url, "sibling", COPY, null).write("", offset + " 2-p2f", false, List.of());
        assertThat(sql(marked)).containsExactlyInAnyOrder("plain", "remote");

        open(url, "again", COPY, null).write("", offset, false, List.of());
        assertThat(sql(marked)).containsExactlyInAnyOrder("plain", "remote", "slash", "sibling");
    }

    static Stream<Handler<Integer>> endings() {
        return Stream.of(
                (connection, n) -> connection
                        .prepareStatement("BEGIN; " + INSERT + "; COMMIT")
                        .execute(),
                (connection, n) -> run(connection, INSERT + "; END"),
                (connection, n) -> run(connection, INSERT + "; COMMIT AND CHAIN"),
                (connection, n) -> run(connection, "ROLLBACK; " + INSERT),
                (connection, n) -> assertThatThrownBy(() -> run(connection, INSERT + "; COMMIT"))
                        .isInstanceOf(SQLException.class),
                (connection, n) -> connection.createStatement().addBatch("COMMIT"),
                (connection, n) ->
                        connection.prepareStatement(INSERT).getConnection().commit(),
                (connection, n) -> connection.setAutoCommit(true));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("endings")
    void noHandlerCanEndItsTransaction(Handler<Integer> ending) throws Exception {
        Target<Integer> target = open(ending, ending);
        List<Feed.Item<Integer>> state = List.of(new Feed.State<>(0, "", "", "", "", 1));

        for (List<Feed.Item<Integer>> items : List.of(events(2), state, events(0))) {
            assertThatThrownBy(() -> target.write("", "2", items.isEmpty(), items))
                    .hasMessageContaining("must not");
        }

        open(COPY, null).write("", "2", false, events(2));
        assertThat(copied()).containsExactly(1, 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"unwrap", "autoCommit", "ddl"})
    void anUnseenCommitBeforeAFailureStopsTheShardUntilItIsReset(String way) throws Exception {
        if (way.equals("ddl")) {
            url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
            createTable();
        }
        AtomicBoolean fails = new AtomicBoolean(true);
        Target<Integer> target = open(
                (connection, n) -> {
                    if (n == 2 && fails.getAndSet(false)) {
                        throw new SQLException("passing");
                    }
                    COPY.handle(connection, n);
                    switch (way) {
                        case "unwrap" -> connection.unwrap(Connection.class).commit();
                        case "ddl" -> run(connection, "CREATE TABLE IF NOT EXISTS other (n int)");
                        default -> {
                            connection.getMetaData().getConnection().setAutoCommit(true);
                            connection.setAutoCommit(false);
                        }
                    }
                },
                TRUNCATE);

        assertThatThrownBy(() -> target.write("", "3", false, events(3))).hasMessage("passing");
        assertThat(target.open()).isEmpty();
        assertThatThrownBy(() -> target.write("", "3", false, events(3)))
                .hasMessageContaining("partly stored")
                .hasRootCauseMessage("passing");
        assertThat(copied()).containsExactly(1);

        target.write("", "3", true, events(3));
        assertThat(target.open()).isEqualTo("3");
        assertThat(copied()).containsExactly(1, 2, 3);
    }

    @Test
    void aWriteAfterAnUnseenRollbackIsRepeatedOnlyOnRequest() throws Exception {
        Target<Integer> target =
                open((connection, n) -> run(connection.unwrap(Connection.class), "ROLLBACK; " + INSERT), null);

        assertThatThrownBy(() -> target.write("", "1", true, events(1))).hasMessageContaining("rolled back");
        assertThatThrownBy(() -> target.write("", "1", true, events(1))).hasMessageContaining("partly stored");
        assertThat(copied()).containsExactly(1);

        sql("DELETE FROM copied; UPDATE murmuration_offsets SET progress = replace(progress, 'partial ', '')");
        open(COPY, null).write("", "2", true, events(2));
        assertThat(copied()).containsExactly(1, 2);
    }

    @Test
    void aHandlerCanSurviveAnErrorWithASavepoint() throws Exception {
        open(
                        (connection, n) -> {
                            var before = connection.setSavepoint();
                            assertThatThrownBy(() -> run(connection, "SELECT 1 / 0"))
                                    .hasMessageContaining("zero");
                            connection.rollback(before);
                            COPY.handle(connection, n);
                        },
                        null)
                .write("", "2", false, events(2));

        assertThat(copied()).containsExactly(1, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anErrorThatTheHandlerHasCaughtIsTheCause(boolean rollsBack) throws Exception {
        Target<Integer> target = open(
                (connection, n) -> {
                    if (catchThrowable(() -> run(connection, "SELECT 1 / 0")) != null && rollsBack) {
                        connection.rollback();
                    }
                },
                null);

        assertThatThrownBy(() -> target.write("", "2", false, events(2)))
                .rootCause()
                .hasMessageContaining("by zero");
        assertThat(target.open()).isEmpty();
    }

    @Test
    void aHandlerCanCastAStatementToItsDriversInterface() throws Exception {
        Handler<Integer> casting = (connection, n) -> {
            try (var statement = connection.prepareStatement(INSERT)) {
                ((PGStatement) statement).setPrepareThreshold(1);
                statement.execute();
            }
        };

        open(casting, null).write("", "1", false, events(1));

        assertThat(copied()).containsExactly(1);
    }

    @Test
    void aFailedRollbackHidesNoCause() throws Exception {
        Target<Integer> target =
                open((connection, n) -> run(connection, "SELECT pg_terminate_backend(pg_backend_pid())"), null);

        assertThatThrownBy(() -> target.write("", "1", false, events(1))).hasMessageContaining("administrator command");
    }

    @Test
    void aMissingTableIsToldFromAMissingPrivilege() throws Exception {
        sql("CREATE ROLE guest LOGIN; REVOKE CREATE ON SCHEMA public FROM PUBLIC");
        String guest = url.replace("=test", "=guest");

        assertThatThrownBy(() -> open(guest, "copy", COPY, null))
                .hasMessageContaining("denied for schema")
                .rootCause()
                .hasMessageContaining("does not exist");
        open(COPY, null);
        assertThatThrownBy(() -> open(guest, "copy", COPY, null))
                .hasMessageContaining("denied for table murmuration_offsets");
    }

    @Test
    void onlyItsSuccessorEndsAWriterThatStallsWithinAStatement() throws Exception {
        open(COPY, null);
        sql("CREATE ROLE app LOGIN; CREATE ROLE stranger LOGIN; GRANT ALL ON copied, murmuration_offsets TO PUBLIC");
        String app = url.replace("=test", "=app");
        String impatient = app + "&options=-c%20statement_timeout=3s";
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        CompletableFuture<Throwable> bystander = stall(app, "other", resumed);
        CompletableFuture<Throwable> old = stall(app, "copy", resumed);
        try {
            Target<Integer> stranger = open(impatient.replace("=app", "=stranger"), "copy", COPY, null);
            assertThatThrownBy(() -> stranger.write("", "1", false, events(1))).hasMessageContaining("The role app");

            Target<Integer> next = open(impatient, "copy", COPY, null);
            await().atMost(LONG).ignoreExceptions().untilAsserted(() -> next.write("", "1", false, events(1)));
        } finally {
            resumed.complete(true);
        }

        assertThat(join(old)).isInstanceOf(SQLException.class);
        assertThat(join(bystander)).isNull();
        assertThat(copied()).containsExactly(1);
    }

    private static CompletableFuture<Throwable> stall(String url, String name, CompletableFuture<Boolean> resumed)
            throws Exception {
        CompletableFuture<Boolean> stalled = new CompletableFuture<>();
        Target<Integer> target = open(
                url,
                name,
                (connection, n) -> {
                    var copy =
                            connection.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY copied FROM STDIN");
                    stalled.complete(true);
                    resumed.join();
                    copy.endCopy();
                },
                null);
        CompletableFuture<Throwable> outcome = CompletableFuture.supplyAsync(
                () -> catchThrowable(() -> target.write("", "1", false, events(1))), task -> new Thread(task).start());
        join(stalled);
        return outcome;
    }

    @Test
    void aShardReadsThePositionsOfItsProjectionsOtherShards() throws Exception {
        Target<Integer> target = open(COPY, null);
        sql("INSERT INTO murmuration_offsets VALUES ('orders', 'copy', 1, '7'), ('orders', 'copy', 2, 'partial 8'),"
                + " ('orders', 'other', 3, '9')");

        assertThat(List.of(target.positionOf(1), target.positionOf(2), target.positionOf(3)))
                .containsExactly("7", "8", "");
        assertThat(target.isPartial()).isFalse();
    }
}
