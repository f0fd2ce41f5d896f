package io.murmuration.tool.sql;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a stored schema says about the type of a value. It is only a guess, because it names types by their simple
 * names, and annotations can change how a class is written. Each value is therefore checked against it.
 *
 * @param name the simple name of a scalar, or the stored name of a record or sealed type
 * @param content that of a list's elements, of a map's values, or the name of an enum
 * @param optional whether a record may lack it
 */
record StoredType(Form form, String name, @Nullable StoredType content, boolean optional) {
    static final StoredType UNKNOWN = new StoredType(Form.UNKNOWN, "", null, false);

    enum Form {
        SCALAR,
        LIST,
        MAP,
        RECORD,
        SEALED,
        UNKNOWN
    }

    static StoredType of(Form form, String name) {
        return new StoredType(form, name, null, false);
    }

    StoredType orMissing() {
        return new StoredType(form, name, content, true);
    }

    StoredType element() {
        return Objects.requireNonNullElse(content, UNKNOWN);
    }
}
