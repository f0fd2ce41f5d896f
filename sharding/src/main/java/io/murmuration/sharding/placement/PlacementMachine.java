package io.murmuration.sharding.placement;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Fold;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.placement.PlacementCommand.Adopt;
import io.murmuration.sharding.placement.PlacementCommand.ConfirmMove;
import io.murmuration.sharding.placement.PlacementCommand.Drain;
import io.murmuration.sharding.placement.PlacementCommand.Grow;
import io.murmuration.sharding.placement.PlacementCommand.Leave;
import io.murmuration.sharding.placement.PlacementCommand.MoveRequested;
import io.murmuration.sharding.placement.PlacementCommand.MoveTimeout;
import io.murmuration.sharding.placement.PlacementCommand.NodeTimeout;
import io.murmuration.sharding.placement.PlacementCommand.Observe;
import io.murmuration.sharding.placement.PlacementCommand.PlanDue;
import io.murmuration.sharding.placement.PlacementCommand.Planned;
import io.murmuration.sharding.placement.PlacementCommand.ReportDrops;
import io.murmuration.sharding.placement.PlacementCommand.ReportLeaders;
import io.murmuration.sharding.placement.PlacementCommand.ReportNode;
import java.util.function.BiFunction;

/** Defines the placement group's state machine. It is the same for every service and every definition. */
public final class PlacementMachine {
    /** The state machine. */
    public static final StateMachine<PlacementMap> MACHINE = StateMachine.startingFrom(PlacementMap.EMPTY)
            .emitting(PlacementEffect.class)
            .rejectingOnException()
            .on(ReportNode.class, editing(ReportFolds::node))
            .on(ReportLeaders.class, editing(ReportFolds::leaders))
            .on(ReportDrops.class, editing(ReportFolds::drops))
            .on(Adopt.class, editing(ReportFolds::adopt))
            .on(Leave.class, editing(NodeFolds::leave))
            .on(Observe.class, editing(NodeFolds::observe))
            .on(Drain.class, editing(NodeFolds::drain))
            .on(NodeTimeout.class, editing(NodeFolds::timeout))
            .on(PlanDue.class, editing((map, due) -> PlanFolds.due(map)))
            .on(Planned.class, editing(PlanFolds::planned))
            .on(Grow.class, editing(PlanFolds::grow))
            .on(ConfirmMove.class, editing(MoveFolds::confirm))
            .on(MoveRequested.class, editing(MoveFolds::requested))
            .on(MoveTimeout.class, editing(MoveFolds::timeout))
            .answering(ReadMap.class, (map, read) -> read.answer(map))
            .answering(ReadDrops.class, (map, read) -> read.answer(map))
            .covering(PlacementCommand.class);

    private PlacementMachine() {}

    private static <R, C extends Command<R>> Fold<PlacementMap, C, R> editing(
            BiFunction<MapEditor, C, Applied<PlacementMap, R>> fold) {
        return (map, command, meta) -> fold.apply(new MapEditor(map, meta), command);
    }
}
