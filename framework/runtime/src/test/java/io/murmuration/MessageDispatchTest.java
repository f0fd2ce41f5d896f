package io.murmuration;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.InstanceofCheck;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.NodeRpc;
import io.murmuration.core.model.Rpc;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The compiler does not check that a dispatch with instanceof is exhaustive, so a message could be dropped silently.
 */
@AnalyzeClasses(packages = "io.murmuration", importOptions = ArchitectureTest.MainClasses.class)
final class MessageDispatchTest {
    /** These carry only what is read from every message before the dispatch: its term, or its sender. */
    private static final Set<Class<?>> WITHOUT_CONTENT = Set.of(LogRpc.Outdated.class, NodeRpc.Awake.class);

    @ArchTest
    static void theReceiverOfEachMessageBetweenNodesHasABranchForIt(JavaClasses classes) {
        assertThat(leaves(Rpc.class)
                        .filter(type -> !WITHOUT_CONTENT.contains(type))
                        .filter(type -> classes.get(type).getInstanceofChecksWithTypeOfSelf().stream()
                                .map(MessageDispatchTest::owner)
                                .noneMatch(owner -> owner.matches(receiverOf(type)))))
                .isEmpty();
    }

    /** Returns a pattern for the names of the classes that may handle a message, below {@code io.murmuration}. */
    private static String receiverOf(Class<?> type) {
        if (type == LogRpc.AppendEntries.class) {
            return "core.log.ReplicatedLog";
        } else if (type == MachineRpc.PurgeReport.class) {
            return "actor.gateway.GatewayPurges";
        }
        return switch (type.getEnclosingClass().getSimpleName()) {
            case "LogRpc" -> LogRpc.FromLeader.class.isAssignableFrom(type) ? "core.log.Follower" : "core.log.Leader";
            case "ElectionRpc" -> "core.election.RoleTransitions";
            case "SnapshotRpc" -> "core.snapshot.*";
            case "MachineRpc" -> "(core.apply|actor.driver).*";
            case "NodeRpc" -> "actor.(driver|transport|group|node).*";
            case "FoundingRpc" -> "(core.bootstrap|actor.driver).*";
            case "ClientRpc" -> "(core.client|actor.(driver|gateway)).*";
            default -> throw new AssertionError("Name the receiver of " + type + ".");
        };
    }

    private static String owner(InstanceofCheck check) {
        JavaClass owner = check.getOwner().getOwner();
        return owner.getName().substring("io.murmuration.".length());
    }

    private static Stream<Class<?>> leaves(Class<?> type) {
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses()).flatMap(MessageDispatchTest::leaves)
                : Stream.of(type);
    }
}
