package io.murmuration.spring.settings;

import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What a key holds. HOCON has no schema, so this is inferred from the key's name and default. */
enum ValueKind {
    LIST,
    /** An object. If it is empty by default, the application chooses its keys. */
    OBJECT,
    SIZE,
    DURATION,
    NUMBER,
    SWITCH,
    TEXT;

    private static final Pattern SIZE_VALUE = Pattern.compile("\\d+ ?([kKMG]i?B|b)");
    private static final Pattern DURATION_VALUE =
            Pattern.compile("[\\d.]+ ?(ms|s|m|h|d|millis|(milli)?seconds?|minutes?|hours?|days?)");

    static ValueKind of(List<String> path, @Nullable ConfigValue byDefault) {
        if (byDefault == null) {
            return TEXT;
        }
        String text = String.valueOf(byDefault.unwrapped());
        return switch (byDefault.valueType()) {
            case LIST -> LIST;
            case OBJECT -> OBJECT;
            case BOOLEAN -> SWITCH;
            case NUMBER -> path.get(path.size() - 1).contains("bytes") ? SIZE : NUMBER;
            case STRING, NULL -> {
                if (SIZE_VALUE.matcher(text).matches()) {
                    yield SIZE;
                }
                if (DURATION_VALUE.matcher(text).matches()) {
                    yield DURATION;
                }
                yield text.equals("on") || text.equals("off") ? SWITCH : TEXT;
            }
        };
    }
}
