package io.murmuration.projection;

import io.murmuration.Feed;
import io.murmuration.actor.feed.ShardLayout;
import io.murmuration.actor.feed.Target;
import io.murmuration.projection.JdbcProjection.Handler;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Writes one shard. Each transaction first compares and marks the shard's row of offsets, which also locks it, and
 * replaces the mark with the new offset last. A commit that {@link HandlerConnection} cannot refuse, such as an
 * implicit one, therefore never stores the offset of events that were not applied.
 */
final class JdbcTarget<E> implements Target<E> {
    private static final String CREATE = "CREATE TABLE IF NOT EXISTS murmuration_offsets (service VARCHAR(64) NOT NULL,"
            + " projection VARCHAR(64) NOT NULL, shard INTEGER NOT NULL, progress VARCHAR(255) NOT NULL,"
            + " PRIMARY KEY (service, projection, shard))";
    private static final String OWN_ROW = "service = ? AND projection = ? AND shard = ?";

    /** Precedes a position after which an unknown part of a batch has been applied. */
    private static final String PARTIAL = "partial ";

    private static final int NETWORK_MILLIS = 60_000;
    private static final int RESET_MILLIS = 3_600_000;

    /** How often a transaction is tried that the database rolls back because of a conflict. */
    private static final int ATTEMPTS_MAX = 16;

    // SQL states, and classes of them.
    private static final String ROLLED_BACK = "40";
    private static final String INVALID_ACCESS = "42";
    private static final String NO_PRIVILEGE = "42501";
    private static final String LOCK_TIMEOUT = "55P03";
    private static final String STATEMENT_TIMEOUT = "57014";

    /** A conflict, a lost connection, a lack of resources, a shutdown or timeout, a fault of the disk, or a standby. */
    private static final List<String> TRANSIENT = List.of(ROLLED_BACK, "08", "53", LOCK_TIMEOUT, "57", "58", "25006");

    record Handlers<E>(
            Handler<Feed.Event<E>> event,
            Handler<Feed.State<E>> state,
            @Nullable Handler<Integer> reset) {}

    private interface Work {
        void on(Connection connection) throws Exception;
    }

    private final DataSource database;
    private final String service;
    private final String name;
    private final int shard;
    private final Handlers<E> handlers;
    private final PostgresLocks locks;

    /** Why the handlers have last failed, which explains a mark that they have left. */
    private @Nullable Exception handlerFailure;

    private Feed.@Nullable Item<E> refused;

    /** After a deadlock or serialization failure, the batches of the shards would conflict again and again. */
    private boolean takesTurns;

    /** That of the current transaction, or null if the database is not PostgreSQL. */
    private @Nullable PostgresSession session;

    private boolean partial;

    /** The shard's progress if {@link #open} has found it {@linkplain OtherOffsets#SUPERSEDED superseded}. */
    private @Nullable String superseded;

    JdbcTarget(DataSource database, String service, String name, int shard, Handlers<E> handlers) {
        this.database = database;
        this.service = service;
        this.name = name;
        this.shard = shard;
        this.handlers = handlers;
        this.locks = new PostgresLocks(service, name);
    }

    @Override
    public String open() throws Exception {
        try {
            return readOrInsert();
        } catch (SQLException failure) {
            // Only now, so that a table which exists needs no privilege to create it.
            if (!hasState(failure, INVALID_ACCESS) || hasState(failure, NO_PRIVILEGE)) {
                throw failure;
            }
            try {
                transact(NETWORK_MILLIS, connection -> execute(connection, CREATE));
            } catch (SQLException refused) {
                throw new SQLException(
                        "The table murmuration_offsets cannot be created: " + refused.getMessage(), failure);
            }
            return readOrInsert();
        }
    }

    private String readOrInsert() throws Exception {
        String[] position = {""};
        transact(NETWORK_MILLIS, connection -> {
            String stored = stored(connection, shard);
            superseded = stored != null && stored.startsWith(OtherOffsets.SUPERSEDED) ? stored : null;
            partial = stored != null && stored.contains(PARTIAL);
            if (stored == null) {
                update(
                        connection,
                        "INSERT INTO murmuration_offsets (progress, service, projection, shard) VALUES (?, ?, ?, ?)",
                        "");
            } else {
                position[0] = unmarked(stored);
            }
        });
        return position[0];
    }

    @Override
    public String positionOf(int otherShard) throws Exception {
        String[] position = {""};
        transact(
                NETWORK_MILLIS,
                connection -> position[0] = Objects.requireNonNullElse(stored(connection, otherShard), ""));
        return unmarked(position[0]);
    }

    @Override
    public List<OtherPosition> otherPositions() throws Exception {
        List<OtherPosition> others = new ArrayList<>();
        transact(NETWORK_MILLIS, connection -> others.addAll(OtherOffsets.read(connection, service, name)));
        return others;
    }

    @Override
    public boolean isSuperseded(ShardLayout layout) {
        return superseded != null;
    }

    static String unmarked(String progress) {
        return progress.replace(PARTIAL, "").replace(OtherOffsets.SUPERSEDED, "");
    }

    @Override
    public boolean isPartial() {
        return partial;
    }

    @Override
    public void write(String from, String to, boolean resets, List<Feed.Item<E>> items) throws Exception {
        refused = null;
        Handler<Integer> reset = resets ? handlers.reset() : null;
        String seen = superseded;
        ShardLayout layout = from.isEmpty() || seen != null ? Target.layoutOf(to) : null;
        if (layout != null) {
            // Apart from the handlers' transaction, because all shards lock the same rows.
            transact(NETWORK_MILLIS, connection -> OtherOffsets.supersede(connection, service, name, layout));
        }
        String mark = PARTIAL + from;
        Work batch = connection -> {
            if (seen != null) {
                move(connection, seen, seen.substring(OtherOffsets.SUPERSEDED.length()));
            }
            // A reset also discards the part of a batch.
            if (!move(connection, from, mark) && !(reset != null && move(connection, mark, mark))) {
                throw unexpected(stored(connection, shard), from);
            }
            HandlerConnection lent = new HandlerConnection(connection, session != null);
            try {
                handlerFailure = null;
                handle(connection, lent, reset, items);
                lent.requireNoRefusedSql();
                // These throw after an error that a handler has caught, whereas PostgreSQL's commit would succeed.
                if (session != null) {
                    session.finish(connection);
                }
                if (!move(connection, mark, to)) {
                    throw rolledBack(connection, from, lent.lastFailure());
                }
            } catch (Exception failure) {
                handlerFailure = failure;
                throw failure;
            }
        };
        transact(resets ? RESET_MILLIS : NETWORK_MILLIS, batch);
        superseded = null;
    }

    private void handle(
            Connection connection, HandlerConnection lent, @Nullable Handler<Integer> reset, List<Feed.Item<E>> items)
            throws Exception {
        if (reset != null) {
            resetSession(connection, lent);
            reset.handle(lent.proxy(), shard);
        }
        for (Feed.Item<E> item : items) {
            resetSession(connection, lent);
            refused = item;
            if (item instanceof Feed.Event<E> event) {
                handlers.event().handle(lent.proxy(), event);
            } else if (item instanceof Feed.State<E> state) {
                handlers.state().handle(lent.proxy(), state);
            }
        }
        refused = null;
    }

    /** Also before the first call, so that what a handler finds does not depend on its place in the batch. */
    private void resetSession(Connection connection, HandlerConnection lent) throws SQLException {
        if (session != null) {
            session.restore(connection);
            lent.renew();
        }
    }

    @Override
    public Feed.@Nullable Item<E> refusedItem() {
        return refused;
    }

    @Override
    public boolean isTransient(Throwable failure) {
        return TRANSIENT.stream().anyMatch(state -> hasState(failure, state))
                || causes(failure)
                        .anyMatch(cause ->
                                cause instanceof SQLTransientException || cause instanceof SQLRecoverableException);
    }

    private SQLException unexpected(@Nullable String stored, String from) {
        if (stored == null) {
            return new SQLException("The shard's row in murmuration_offsets is gone.");
        }
        if (!stored.equals(PARTIAL + from)) {
            return new SQLException("Another node has moved the offset, or the database has lost transactions.");
        }
        return new SQLException(
                "A handler has ended its transaction, by DDL or on an unwrapped connection, so a batch may be partly"
                        + " stored. Correct it, and rebuild. Or repeat the batch: delete \"" + PARTIAL
                        + "\" from the shard's progress in murmuration_offsets.",
                handlerFailure);
    }

    /** A handler that rolls back by itself may have committed afterwards, and would do so again with each retry. */
    private SQLException rolledBack(Connection connection, String from, @Nullable SQLException caught)
            throws SQLException {
        if (caught == null || !hasState(caught, ROLLED_BACK)) {
            connection.setAutoCommit(false);
            connection.rollback();
            move(connection, from, PARTIAL + from);
            connection.commit();
        }
        return new SQLException("The transaction was rolled back in a handler. Throw an exception instead.", caught);
    }

    private boolean move(Connection connection, String from, String to) throws SQLException {
        String sql = "UPDATE murmuration_offsets SET progress = ? WHERE progress = ? AND " + OWN_ROW;
        return update(connection, sql, to, from) == 1;
    }

    private void transact(int timeoutMillis, Work work) throws Exception {
        for (int attempt = 1; ; attempt++) {
            try {
                transactOnce(timeoutMillis, work);
                return;
            } catch (Exception failure) {
                if (!hasState(failure, ROLLED_BACK) || attempt == ATTEMPTS_MAX) {
                    throw failure;
                }
                takesTurns = true;
                refused = null;
            }
        }
    }

    private void transactOnce(int timeoutMillis, Work work) throws Exception {
        boolean[] postgres = {false};
        try {
            inTransaction(timeoutMillis, connection -> {
                postgres[0] = isPostgres(connection);
                // Before the locks, whose timeouts would hide those of the pool.
                session = postgres[0] ? PostgresSession.of(connection) : null;
                if (postgres[0]) {
                    locks.acquire(connection, takesTurns);
                }
                work.on(connection);
            });
        } catch (Exception failure) {
            throw postgres[0] && isTimeout(failure) ? afterEndingStalledSessions(failure) : failure;
        }
    }

    /** The application's own timeouts may end a wait for a lock first. */
    private static boolean isTimeout(Exception failure) {
        return hasState(failure, LOCK_TIMEOUT)
                || hasState(failure, STATEMENT_TIMEOUT)
                || causes(failure).anyMatch(SocketTimeoutException.class::isInstance);
    }

    private Exception afterEndingStalledSessions(Exception timeout) {
        List<String> sentences = new ArrayList<>();
        try {
            inTransaction(NETWORK_MILLIS, connection -> sentences.addAll(locks.endStalledSessions(connection)));
        } catch (Exception failure) {
            sentences.add("Sessions of stalled nodes cannot be ended: " + failure.getMessage());
        }
        return sentences.isEmpty() ? timeout : new SQLException(String.join(" ", sentences), timeout);
    }

    @SuppressWarnings("try") // the resource only restores the connection
    private void inTransaction(int timeoutMillis, Work work) throws Exception {
        try (Connection connection = database.getConnection()) {
            boolean limits = isPostgres(connection) && connection.getNetworkTimeout() == 0;
            boolean autoCommit = connection.getAutoCommit();
            if (limits) {
                connection.setNetworkTimeout(Runnable::run, timeoutMillis);
            }
            connection.setAutoCommit(false);
            // The rollback comes first, because turning auto-commit on would commit.
            try (AutoCloseable _ = () -> {
                connection.rollback();
                connection.setAutoCommit(autoCommit);
                if (limits) {
                    connection.setNetworkTimeout(Runnable::run, 0);
                }
            }) {
                work.on(connection);
                connection.commit();
            }
        }
    }

    private static boolean isPostgres(Connection connection) throws SQLException {
        return connection.getMetaData().getDatabaseProductName().equals("PostgreSQL");
    }

    private static boolean hasState(Throwable failure, String prefix) {
        return causes(failure)
                .anyMatch(cause -> cause instanceof SQLException sql
                        && String.valueOf(sql.getSQLState()).startsWith(prefix));
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(8);
    }

    private @Nullable String stored(Connection connection, int ofShard) throws SQLException {
        try (PreparedStatement select =
                        connection.prepareStatement("SELECT progress FROM murmuration_offsets WHERE " + OWN_ROW);
                ResultSet row = bound(select, ofShard).executeQuery()) {
            return row.next() ? row.getString(1) : null;
        }
    }

    private int update(Connection connection, String sql, String... positions) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            return bound(statement, shard, positions).executeUpdate();
        }
    }

    private PreparedStatement bound(PreparedStatement statement, int ofShard, String... positions) throws SQLException {
        int at = 0;
        for (String position : positions) {
            statement.setString(++at, position);
        }
        statement.setString(at + 1, service);
        statement.setString(at + 2, name);
        statement.setInt(at + 3, ofShard);
        return statement;
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
