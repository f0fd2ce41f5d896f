package io.murmuration.compatibility.life;

import java.io.IOException;

/** One way to perform an {@link Operation}. It must be possible after any steps, including itself. */
record Variant(String name, Action action) {
    interface Action {
        void on(Life life) throws IOException;
    }
}
