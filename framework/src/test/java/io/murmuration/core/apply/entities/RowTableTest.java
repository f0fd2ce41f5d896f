package io.murmuration.core.apply.entities;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.TestCodec;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RowTableTest {
    @Test
    void aFullTableKeepsAChangeUntilItsWriteHasEnded() {
        byte[] key = {'a'};
        byte[] stored = {1};
        byte[] changed = {2};
        Map<String, Object> answers = new HashMap<>(Map.of(
                "get",
                stored,
                "writingIndex",
                0L,
                "writtenIndex",
                0L,
                "changesBytesMax",
                1L,
                "memory",
                TableMemory.UNLIMITED));
        Backing disk = (Backing) Proxy.newProxyInstance(
                Backing.class.getClassLoader(),
                new Class<?>[] {Backing.class},
                (self, method, none) -> answers.get(method.getName()));
        RowTable table = RowTable.empty(new TestCodec(), 0)
                .over(disk, 1, 100)
                .repeat(new RowTable.Edit(key, stored.length, changed), 5);

        answers.put("writingIndex", 5L);
        assertThat(table.trimmed().valueOf(key)).isEqualTo(changed);

        answers.putAll(Map.of("get", changed, "writtenIndex", 5L));
        assertThat(table.trimmed().heapBytes()).isZero();
        assertThat(table.trimmed().valueOf(key)).isEqualTo(changed);
    }
}
