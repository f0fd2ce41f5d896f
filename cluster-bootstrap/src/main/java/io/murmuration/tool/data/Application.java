package io.murmuration.tool.data;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.codec.SerializationSettings;
import io.murmuration.codec.ValueJson;
import io.murmuration.core.apply.schema.DeclaredSchema;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.SchemaCheck;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.shard.ShardGroups;
import io.murmuration.tool.cli.CommandException;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/** An application's definition with its serializers. It starts no group, and opens no port. Not thread-safe. */
final class Application implements AutoCloseable {
    private static final String QUIET = """
            pekko.loggers = ["org.apache.pekko.event.Logging$DefaultLogger"]
            pekko.logging-filter = "org.apache.pekko.event.DefaultLoggingFilter"
            pekko.log-config-on-start = off
            """;

    final StateMachine<?> machine;
    final Codec codec;
    final ValueJson json;
    final ClassLoader loader;
    private final Object definition;
    private final ActorSystem<Void> system;
    private final Runnable finalCheck;

    Application(Object definition, ClassLoader loader, ActorSystem<Void> system) {
        this(definition, loader, system, () -> {});
    }

    private Application(Object definition, ClassLoader loader, ActorSystem<Void> system, Runnable finalCheck) {
        this.finalCheck = finalCheck;
        this.loader = loader;
        this.definition = definition;
        this.system = system;
        this.machine = definition instanceof ShardedGroup<?> service
                ? service.machine()
                : definition instanceof Group<?> group ? group.machine() : (StateMachine<?>) definition;
        this.codec = codecOf(machine);
        this.json = ValueJson.of(codec);
    }

    static Application start(Object definition, ClassLoader loader) {
        return start(definition, loader, ConfigFactory.empty(), () -> {});
    }

    /**
     * The overrides replace settings of application.conf. The check runs on {@link #close}, and can fail the command.
     */
    static Application start(Object definition, ClassLoader loader, Config overrides, Runnable finalCheck) {
        Config config = ConfigFactory.parseString(QUIET).withFallback(SerializationSettings.of(loader, overrides));
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "murmuration-tool",
                BootstrapSetup.create(config).withClassloader(loader));
        try {
            return new Application(definition, loader, system, finalCheck);
        } catch (RuntimeException refused) {
            system.terminate();
            throw refused;
        }
    }

    /** Fails if application code has used a Spring bean that was not created. Call it before publishing a result. */
    void requireNoRefusal() {
        finalCheck.run();
    }

    Config settings() {
        return system.settings().config();
    }

    Codec codecOf(StateMachine<?> any) {
        String name = definition instanceof ShardedGroup<?> service
                ? service.name()
                : definition instanceof Group<?> group ? group.name() : "unnamed";
        try {
            return Murmuration.codec(system, Group.of(name, any));
        } catch (IllegalArgumentException refused) {
            throw CommandException.unusable(refused.getMessage()
                    + " If your nodes start with this definition, add their configuration to --class-path.");
        }
    }

    /** The codec of the groups themselves, which also knows their states and envelopes. */
    Codec codecOf(Layout layout) {
        return layout.isSharded()
                ? codecOf(ShardGroups.machinesOf(service(layout)).apply(0))
                : codec;
    }

    /** Null if the definition is only a machine. */
    @Nullable
    Layout layout() {
        if (definition instanceof ShardedGroup<?> service) {
            return new Layout(service.name(), service.shards(), service.replicationFactor(), partitions());
        }
        return definition instanceof Group<?> group ? Layout.ofGroup(group.name()) : null;
    }

    Partitions partitions() {
        return Partitions.of(machine);
    }

    /** Whether its folds call other entities without partitions, which only a single group can run. */
    boolean needsOneGroup() {
        return hasEntities() && kinds().hasCalls() && !partitions().isDeclared();
    }

    /** Routes keys and commands for a sharded layout, whose name and partition rule it need not have. */
    @SuppressWarnings("unchecked") // any entities will do
    ShardedGroup<?> service(Layout layout) {
        ShardSettings settings = new ShardSettings(layout.shards(), layout.replicationFactor());
        if (definition instanceof ShardedGroup<?> service) {
            return service.withSettings(settings);
        }
        if (!hasEntities()) {
            throw CommandException.unusable(
                    "A machine without entities does not say how its commands are routed. Name the"
                            + " ShardedGroup in --definition.");
        }
        if (needsOneGroup()) {
            throw CommandException.unusable("The machine of --definition has calls but no partitions, so it cannot be"
                    + " sharded. Add partitionedAt. Or, to move a service into one group, export it with the release"
                    + " that it runs, and import that with the new Group as --definition.");
        }
        return ShardedGroup.of(layout.name(), (StateMachine<Entities<Object>>) machine, settings);
    }

    /** The groups that hold the data of a layout. */
    List<Group<?>> groups(Layout layout) {
        if (!layout.isSharded()) {
            return List.of(Group.of(layout.name(), machine));
        }
        IntFunction<StateMachine<?>> machines = ShardGroups.machinesOf(service(layout));
        List<String> names = layout.groupNames();
        return IntStream.range(0, layout.shards())
                .<Group<?>>mapToObj(shard -> Group.of(names.get(shard), machines.apply(shard)))
                .toList();
    }

    /** Refuses the data of a table or kind, given its stored name, that this release has no place for. */
    void requireDeclared(String relation) {
        if (!kinds().declares(relation)) {
            throw CommandException.unusable(SchemaCheck.undeclared(relation));
        }
    }

    /** Describes this release of a machine of entities at a machine version. */
    StoredSchema schema(int version) {
        return DeclaredSchema.of(machine, codec, version);
    }

    boolean hasEntities() {
        return machine.options().entities();
    }

    Kinds kinds() {
        EntityState<?> entities = EntityState.in(machine.initial());
        if (entities == null) {
            throw CommandException.unusable("The data has entities, but the machine of --definition has one state.");
        }
        return Kinds.of(entities.schema());
    }

    /**
     * Null if this release cannot read it. A cached reply or a timer may outlive its class, and is then copied as it
     * is.
     */
    @Nullable
    Object decodeOrNull(Encoded value) {
        try {
            return codec.decode(value);
        } catch (Codec.CodecException unreadable) {
            return null;
        }
    }

    @Override
    public void close() {
        system.terminate();
        requireNoRefusal();
    }
}
