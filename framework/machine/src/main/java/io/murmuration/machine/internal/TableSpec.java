package io.murmuration.machine.internal;

import io.murmuration.machine.Index;
import io.murmuration.machine.RowRange;
import io.murmuration.machine.Table;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link Table}.
 *
 * @param name the stored name
 * @param type the type of a row
 * @param currentName the declared name, which differs after a rename
 */
public record TableSpec<T>(String name, Class<T> type, String currentName) implements Table<T> {
    /** Checks the name and the type. */
    public TableSpec {
        Kinds.requireName("table", name);
        if (type.getTypeParameters().length > 0 || type.isPrimitive() || type == Object.class) {
            throw new IllegalArgumentException("The table " + name + " cannot hold rows of the type "
                    + type.getSimpleName() + ". Use a record without type parameters.");
        }
    }

    @Override
    public Table<T> formerly(String storedName) {
        return new TableSpec<>(storedName, type, currentName);
    }

    @Override
    public <V> Index<T, V> index(String index, Function<? super T, ? extends @Nullable V> value) {
        return new IndexSpec<>(name, index, type, value, 0, Integer.MAX_VALUE);
    }

    @Override
    public RowRange<T> all() {
        return withPrefix("");
    }

    @Override
    public RowRange<T> between(String from, String until) {
        return RangeSpec.of(name, "", () -> CellKeys.part(bound(from)), () -> CellKeys.part(bound(until)));
    }

    @Override
    public RowRange<T> withPrefix(String prefix) {
        byte[] from = CellKeys.escaped(bound(prefix));
        return RangeSpec.of(name, "", () -> from, () -> CellKeys.endOf(from));
    }

    private static byte[] bound(String key) {
        return CellKeys.utf8(Objects.requireNonNull(key, Refusals.INVALID_KEY_BOUND + "is null."));
    }
}
