package io.murmuration.projection;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps a node that is paused or cut off from holding a projection's locks in PostgreSQL. Each transaction of the
 * projection holds one advisory lock, by which other nodes recognize it.
 */
final class PostgresLocks {
    private static final String STALLED = "'20s'";
    static final String TIMEOUTS =
            "SET LOCAL idle_in_transaction_session_timeout = " + STALLED + "; SET LOCAL lock_timeout = '30s'; ";

    private final int service;
    private final int projection;

    PostgresLocks(String service, String projection) {
        this.service = service.hashCode();
        this.projection = projection.hashCode();
    }

    /** Begins a transaction, which waits for those of all other shards if it is exclusive. */
    void acquire(Connection connection, boolean exclusive) throws SQLException {
        String key = "(" + service + ", " + projection + ")";
        try (Statement statement = connection.createStatement()) {
            if (exclusive && connection.getTransactionIsolation() > Connection.TRANSACTION_READ_COMMITTED) {
                acquireBeforeSnapshot(statement, key);
            } else {
                statement.execute(TIMEOUTS + "SELECT pg_advisory_xact_lock" + (exclusive ? "" : "_shared") + key);
            }
        }
    }

    /**
     * Above READ COMMITTED, the statement that waits for the lock fixes the snapshot, so the transaction would conflict
     * with all that it has waited for. The session therefore waits, and passes the lock to a new transaction. That is
     * one request, so that neither a pooler nor a stalled node comes between the two.
     */
    private static void acquireBeforeSnapshot(Statement statement, String key) throws SQLException {
        String unlock = "SELECT pg_advisory_unlock" + key;
        try {
            statement.execute(TIMEOUTS + "SELECT pg_advisory_lock" + key + "; COMMIT AND CHAIN; " + TIMEOUTS
                    + "SELECT pg_advisory_xact_lock" + key + "; " + unlock);
        } catch (SQLException failure) {
            // The session's lock would outlive the transaction.
            try {
                statement.getConnection().rollback();
                statement.execute(unlock);
            } catch (SQLException lost) {
                failure.addSuppressed(lost);
            }
            throw failure;
        }
    }

    /**
     * Ends the projection's sessions that wait for their node in the middle of a statement or of its result. No timeout
     * of the server applies to them. A role needs no privilege to see and end its own sessions.
     *
     * @return a sentence about each session that was ended, or that this role cannot see
     */
    List<String> endStalledSessions(Connection connection) throws SQLException {
        // The select list is evaluated only for rows that have passed the whole condition.
        String sql = "SELECT pid, usename, CASE WHEN state IS NOT NULL THEN pg_terminate_backend(pid) END"
                + " FROM pg_stat_activity WHERE datname = current_database() AND (state IS NULL"
                + " OR wait_event_type = 'Client' AND state_change < clock_timestamp() - INTERVAL " + STALLED + ")"
                + " AND pid IN (SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND granted AND objsubid = 2"
                + " AND classid::bigint = " + Integer.toUnsignedLong(service)
                + " AND objid::bigint = " + Integer.toUnsignedLong(projection) + ")";
        List<String> sentences = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                sentences.add(
                        rows.getObject(3) != null
                                ? "The session " + rows.getInt(1) + " was ended, because its node has stalled."
                                : "The role " + rows.getString(2) + " holds locks of this projection. If its node has"
                                        + " stalled, run SELECT pg_terminate_backend(" + rows.getInt(1) + ").");
            }
        }
        return sentences;
    }
}
