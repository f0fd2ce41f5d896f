package io.murmuration.http;

import static org.awaitility.Awaitility.await;

import io.murmuration.GroupClient;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;

/** A real client whose waits a test can see, and whose results it can replace. */
final class Spy {
    private final List<CompletableFuture<?>> waits = new CopyOnWriteArrayList<>();
    private final GroupClient client;

    Spy(GroupClient real) {
        this(real, (method, result) -> result);
    }

    Spy(GroupClient real, BiFunction<String, CompletionStage<?>, CompletionStage<?>> replace) {
        client = (GroupClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {GroupClient.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(real, arguments);
                    if (method.getName().startsWith("await") && arguments[1] != null) {
                        waits.add((CompletableFuture<?>) result);
                    }
                    return result instanceof CompletionStage<?> stage ? replace.apply(method.getName(), stage) : result;
                });
    }

    GroupClient client() {
        return client;
    }

    void awaitWaiters(int count) {
        // Less than wait-max, which ends any wait.
        await().atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> waits.stream().filter(wait -> !wait.isDone()).count() == count);
    }
}
