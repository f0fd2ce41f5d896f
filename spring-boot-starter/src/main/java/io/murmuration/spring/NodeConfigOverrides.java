package io.murmuration.spring;

import com.typesafe.config.Config;

/** A bean with settings for the node that override all other sources. Of several, the first in Spring's order wins. */
@FunctionalInterface
public interface NodeConfigOverrides {
    /** {@return resolved settings, with full paths such as {@code murmuration.node}} */
    Config settings();
}
