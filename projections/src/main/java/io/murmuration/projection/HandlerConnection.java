package io.murmuration.projection;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The connection that handlers get for one transaction. It refuses the calls and the SQL that would end that
 * transaction, before they reach the database. {@link JdbcTarget} detects an end that it cannot see.
 */
final class HandlerConnection {
    private static final Set<String> RESERVED = Set.of("commit", "rollback", "setAutoCommit");
    private static final Set<String> TAKING_SQL = Set.of(
            "prepareStatement",
            "prepareCall",
            "execute",
            "executeQuery",
            "executeUpdate",
            "executeLargeUpdate",
            "addBatch");

    private final Connection connection;
    private final boolean postgres;
    private Connection proxy;
    private @Nullable SQLException lastFailure;
    private @Nullable SQLException refusedSql;

    HandlerConnection(Connection connection, boolean postgres) {
        this.connection = connection;
        this.postgres = postgres;
        this.proxy = (Connection) guard(connection, Connection.class);
    }

    Connection proxy() {
        return proxy;
    }

    /** Makes it look like another connection, so that a handler which prepares each one only once does so again. */
    void renew() {
        proxy = (Connection) guard(connection, Connection.class);
    }

    /** The database's last error, which a handler may have caught. */
    @Nullable
    SQLException lastFailure() {
        return lastFailure;
    }

    /** If a handler has caught the refusal of its SQL, a commit would skip what that SQL should have written. */
    void requireNoRefusedSql() throws SQLException {
        if (refusedSql != null) {
            throw refusedSql;
        }
    }

    /** Includes the driver's own, to which a handler may cast a statement. */
    private static Class<?>[] interfacesOf(Object real, Class<?> declared) {
        Stream<Class<?>> own = Stream.<Class<?>>iterate(real.getClass(), Objects::nonNull, Class::getSuperclass)
                .flatMap(type -> Stream.of(type.getInterfaces()));
        return Stream.concat(Stream.of(declared), own)
                .filter(type -> Modifier.isPublic(type.getModifiers()) && !type.isSealed())
                .distinct()
                .toArray(Class<?>[]::new);
    }

    @SuppressWarnings("ReferenceEquality") // this is the proxy's equals
    private Object guard(Object real, Class<?>... types) {
        return Proxy.newProxyInstance(
                real.getClass().getClassLoader(), types, (self, method, given) -> switch (method.getName()) {
                    case "equals" -> self == given[0];
                    case "getConnection" -> proxy;
                    case "close" -> real instanceof Connection ? null : call(real, method, given);
                    default -> call(real, method, given);
                });
    }

    private @Nullable Object call(Object real, Method method, Object @Nullable [] given) throws Throwable {
        check(method.getName(), given == null ? null : given[0]);
        try {
            Object result = method.invoke(real, given);
            Class<?> type = method.getReturnType();
            return Statement.class.isAssignableFrom(type) ? guard(result, interfacesOf(result, type)) : result;
        } catch (InvocationTargetException thrown) {
            if (thrown.getTargetException() instanceof SQLException failure) {
                lastFailure = failure;
            }
            throw thrown.getTargetException();
        }
    }

    private void check(String method, @Nullable Object argument) throws SQLException {
        if (RESERVED.contains(method) && (argument == null || Objects.equals(argument, true))) {
            throw refusal("call " + method);
        }
        if (TAKING_SQL.contains(method) && argument instanceof String sql) {
            String ending = SqlText.endOfTransaction(sql, postgres);
            if (ending != null) {
                refusedSql = Objects.requireNonNullElse(refusedSql, refusal("run " + ending));
                throw refusedSql;
            }
        }
    }

    /** A handler usually rolls back because of an error, which the refusal must not hide. */
    private SQLException refusal(String act) {
        return new SQLException(
                "A handler must not " + act + ". Remove it: the projection commits together with its offset, and"
                        + " rolls back after an exception.",
                lastFailure);
    }
}
