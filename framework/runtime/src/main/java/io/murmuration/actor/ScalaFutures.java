package io.murmuration.actor;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/** Converts the futures of Pekko's Scala API, for code that must not depend on Scala. */
public final class ScalaFutures {
    private ScalaFutures() {}

    /** Returns null if the value is not a Scala future. */
    public static @Nullable CompletionStage<?> asStage(@Nullable Object value) {
        return value instanceof Future<?> future ? FutureConverters.asJava(future) : null;
    }

    /**
     * Whether a stage wraps a Scala future, as those of Pekko's Java API do. Such a stage runs a callback on the JDK's
     * common pool unless it is given an executor, and the application may block all threads of that pool.
     */
    public static boolean isConverted(CompletionStage<?> stage) {
        return stage.getClass().getName().startsWith("scala.");
    }
}
