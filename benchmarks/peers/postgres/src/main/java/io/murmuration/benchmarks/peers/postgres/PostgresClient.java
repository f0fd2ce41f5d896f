package io.murmuration.benchmarks.peers.postgres;

import io.murmuration.benchmarks.peers.PeerClient;
import io.murmuration.benchmarks.peers.Ports;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Changes accounts on the primary, with a thread for each connection. Thread-safe. */
final class PostgresClient implements PeerClient {
    private static final String TABLES = """
            create table if not exists accounts (id bigint primary key, balance bigint not null) with (fillfactor = 90);
            create table if not exists requests (key uuid primary key, reply bigint)
            """;

    /** One round trip. A repeated key violates the primary key, which also undoes the debit. */
    private static final String DEBIT = """
            with debit as (update accounts set balance = balance - 1 where id = ? and balance >= 1 returning balance)
            insert into requests values (?, (select balance from debit)) returning reply
            """;

    /**
     * One round trip. Locking in the order of the ids prevents deadlocks. The fee account, which is never the payer or
     * the payee, comes last, so that its lock is held only for the commit. A repeated key undoes everything.
     */
    private static final String TRANSFER = """
            create or replace function transfer(request uuid, payer bigint, payee bigint, fee bigint)
            returns bigint language plpgsql as $$
            declare rest bigint;
            begin
                if payee < payer then update accounts set balance = balance + 1 where id = payee; end if;
                update accounts set balance = balance - 1 - fee where id = payer and balance >= 1 + fee
                    returning balance into strict rest;
                if payee > payer then update accounts set balance = balance + 1 where id = payee; end if;
                insert into requests values (request, rest);
                if fee > 0 then update accounts set balance = balance + fee where id = 0; end if;
                return rest;
            end $$
            """;

    private static final String OPEN = """
            with opened as (insert into accounts select generate_series(?, ?), ? on conflict do nothing returning 1)
            select count(*) from opened
            """;

    private final String url;
    private final String password;
    private final ThreadPoolExecutor threads;

    /** A stack, so that a smaller pool keeps using the same few. */
    private final Deque<Connection> idle = new ConcurrentLinkedDeque<>();

    PostgresClient(String url, String password, int poolSize) {
        this.url = url;
        this.password = password;
        this.threads = new ThreadPoolExecutor(poolSize, poolSize, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
    }

    @Override
    public void resizePool(int size) {
        // The core size may never exceed the maximum.
        threads.setMaximumPoolSize(Integer.MAX_VALUE);
        threads.setCorePoolSize(size);
        threads.setMaximumPoolSize(size);
    }

    @Override
    public CompletableFuture<Long> add(long key, int commandBytes) {
        return query(DEBIT, key, PeerClient.newRequestKey());
    }

    @Override
    public CompletableFuture<Long> transfer(long payer, long payee, long fee) {
        return query("select transfer(?, ?, ?, ?)", PeerClient.newRequestKey(), payer, payee, fee);
    }

    @Override
    public CompletableFuture<?> fill(long from, long until, int commandBytes) {
        return query(OPEN, from, until - 1, OPENING_BALANCE);
    }

    @Override
    public CompletableFuture<Long> read(long key) {
        return query("select balance from accounts where id = ?", key);
    }

    /** The primary counts as the leader only while both standbys can confirm its commits. */
    @Override
    public int leader() {
        return query("select count(*) from pg_stat_replication where sync_state = 'quorum'")
                .handle((standbys, failure) -> failure == null && standbys == Ports.NODES - 1 ? 0 : -1)
                .join();
    }

    /** The driver caches each connection's prepared statements. */
    private CompletableFuture<Long> query(String sql, Object... values) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Connection connection = Objects.requireNonNullElseGet(idle.poll(), this::connect);
                    try (PreparedStatement statement = connection.prepareStatement(sql)) {
                        for (int at = 0; at < values.length; at++) {
                            statement.setObject(at + 1, values[at]);
                        }
                        try (ResultSet rows = statement.executeQuery()) {
                            if (!rows.next() || rows.getObject(1) == null) {
                                throw new SQLException("The account does not exist, or its balance is too low.");
                            }
                            return rows.getLong(1);
                        }
                    } catch (SQLException e) {
                        throw new CompletionException(e);
                    } finally {
                        idle.push(connection);
                    }
                },
                threads);
    }

    private synchronized Connection connect() {
        try {
            Connection connection = DriverManager.getConnection(url, "benchmark", password);
            try (Statement statement = connection.createStatement()) {
                statement.execute(TABLES);
                statement.execute(TRANSFER);
            }
            return connection;
        } catch (SQLException e) {
            throw new CompletionException(e);
        }
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        try {
            for (Connection connection : idle) {
                connection.close();
            }
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }
}
