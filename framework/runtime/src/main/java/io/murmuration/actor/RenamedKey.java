package io.murmuration.actor;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.util.function.BiFunction;

/**
 * A setting that also has a deprecated key. That key holds the default, and the current one is {@code unset} by
 * default, so a configuration that lacks the current key means what it always did.
 */
public enum RenamedKey {
    BOOTSTRAP_MODE("murmuration.bootstrap-mode", "murmuration.found"),
    MIN_BUSY_GROUPS("murmuration.batching.min-busy-groups", "murmuration.gather-from-groups");

    private static final String UNSET = "unset";

    private final String current;
    private final String deprecated;

    RenamedKey(String current, String deprecated) {
        this.current = current;
        this.deprecated = deprecated;
    }

    /**
     * Returns the key whose value applies.
     *
     * @param getter reads the value as its type, because a system property is always a string
     * @throws IllegalArgumentException if the application sets both keys, to different values
     */
    public String in(Config config, BiFunction<Config, String, ?> getter) {
        if (!config.hasPathOrNull(current) || config.getString(current).equals(UNSET)) {
            return deprecated;
        }
        if (!isDefault(config) && !getter.apply(config, current).equals(getter.apply(config, deprecated))) {
            throw new IllegalArgumentException(describe(config, current) + ", but its deprecated name "
                    + describe(config, deprecated) + ". Set only " + current + ".");
        }
        return current;
    }

    /** Returns whether the application sets either key, even if to the default value. */
    public boolean isSet(Config config) {
        return in(config, Config::getString).equals(current) || !isDefault(config);
    }

    private boolean isDefault(Config config) {
        return "reference.conf".equals(config.getValue(deprecated).origin().resource());
    }

    /** Returns a layer that overrides the setting, whichever key the layers below it use. */
    public Config override(Object value, String source) {
        return ConfigFactory.empty()
                .withValue(current, ConfigValueFactory.fromAnyRef(UNSET, source))
                .withValue(deprecated, ConfigValueFactory.fromAnyRef(value, source));
    }

    private static String describe(Config config, String key) {
        return key + " is " + config.getString(key) + " ("
                + config.getValue(key).origin().description() + ")";
    }
}
