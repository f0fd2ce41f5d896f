package io.murmuration.codec.cbor;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Looks behind the modifiable wrappers of {@code Collections}, such as {@code synchronizedMap}. */
final class Wrappers {
    private static final List<String> CLASSES = List.of(
            "java.util.Collections$Synchronized",
            "java.util.Collections$Checked",
            "java.util.Collections$SetFromMap",
            "java.util.Collections$SequencedSetFromMap");

    private static final ClassValue<Boolean> WRAPS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return CLASSES.stream().anyMatch(type.getName()::startsWith);
        }
    };

    private Wrappers() {}

    /** The collection or map inside any number of wrappers. Null if this is no wrapper, or it does not tell. */
    static @Nullable Object wrappedBy(Object container) {
        if (!WRAPS.get(container.getClass())) {
            return null;
        }
        try (Probe probe = new Probe()) {
            probe.writeObject(container);
            return probe.wrapped;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The wrappers have no accessor, but hand their fields to this stream, which writes nothing else. */
    private static final class Probe extends ObjectOutputStream {
        private @Nullable Object wrapped;

        Probe() throws IOException {
            super(OutputStream.nullOutputStream());
            enableReplaceObject(true);
        }

        @Override
        protected @Nullable Object replaceObject(Object field) {
            if (WRAPS.get(field.getClass())) {
                return field;
            } else if (wrapped == null && (field instanceof Map || field instanceof Collection)) {
                wrapped = field;
            }
            return null;
        }
    }
}
