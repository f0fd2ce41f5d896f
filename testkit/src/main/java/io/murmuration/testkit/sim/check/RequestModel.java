package io.murmuration.testkit.sim.check;

import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.internal.Response;
import io.murmuration.testkit.sim.model.Invariant;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/** What requests and their answers add to a {@link ManagedModel}. */
final class RequestModel {
    /** A loss lasts, so it need not be looked for at every index. */
    private static final int CHECK_INTERVAL = 16;

    private RequestModel() {}

    /** The command that a timer applies. One that holds a discarded request answers it instead. */
    static Object foldedFor(ManagedModel.Timer timer) {
        return timer.command() instanceof RequestOrAnswer<?> carrier
                ? carrier.answered(Response.Status.DISCARDED, null)
                : timer.command();
    }

    static void requireNoneLost(Object state, ManagedModel model, long index) {
        if (index % CHECK_INTERVAL != 0
                || !(state instanceof EntityState<?> entities)
                || Kinds.of(entities.schema()).requested().isEmpty()) {
            return;
        }
        Set<UUID> lost = new TreeSet<>(RequestOrAnswer.awaitedIn((Cells) entities.table()));
        Stream.concat(
                        model.queues().stream().flatMap(Collection::stream).map(ManagedModel.Effect::value),
                        model.timers().stream().map(ManagedModel.Timer::command))
                .flatMap(value -> Stream.ofNullable(RequestOrAnswer.in(value)))
                .forEach(carrier -> lost.remove(carrier.id()));
        if (!lost.isEmpty()) {
            throw Invariant.ANSWER_ONCE.violatedBy(
                    "At index " + index + ", the requests " + lost + " await answers that nothing will bring.");
        }
    }
}
