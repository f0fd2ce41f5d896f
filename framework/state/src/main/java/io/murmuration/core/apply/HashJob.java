package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.EntityHash;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.MachineRpc.HashReport.Stage;
import io.murmuration.machine.internal.Refusals;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The background work of hashing a captured state.
 *
 * @param paused whether folding is paused until the job ends or is cancelled
 * @param entities the image's entities, which the job closes; null if it has none
 */
public record HashJob(
        Image<?> image,
        boolean paused,
        Codec codec,
        @Nullable EntityHash entities) {
    private static final int REASON_CHARS_MAX = 1_000;

    /**
     * How a job ended.
     *
     * @param stage {@code HASHED}, {@code MUTABLE} or {@code FAILED}
     * @param detail the hash, or the reason for a failure
     */
    public record Result(Stage stage, String detail) {}

    /**
     * Does the work, on any thread. Whatever the application's serializers throw fails only this job.
     *
     * @param cancelled polled often; once it is true, the job ends early and its result is meaningless
     */
    public Result run(BooleanSupplier cancelled) {
        try (entities) {
            // Later folds may have modified a mutable state, so it is never read without a pause.
            return paused || codec.isImmutable(image.state())
                    ? new Result(Stage.HASHED, StateHash.of(image, entities, codec, cancelled))
                    : new Result(Stage.MUTABLE, "");
        } catch (Throwable thrown) {
            String why =
                    thrown instanceof Codec.CodecException ? String.valueOf(thrown.getMessage()) : thrown.toString();
            return new Result(
                    Stage.FAILED,
                    (why.startsWith(Refusals.INDEX_MISMATCH) ? "" : "Its state cannot be hashed: ")
                            + why.substring(0, Math.min(why.length(), REASON_CHARS_MAX)));
        }
    }
}
