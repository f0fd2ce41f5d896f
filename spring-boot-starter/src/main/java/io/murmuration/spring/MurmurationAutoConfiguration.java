package io.murmuration.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.actor.group.StoredNamesake;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeStartException;
import io.murmuration.bootstrap.tls.NodeTls;
import io.murmuration.bootstrap.tls.TlsSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.Sharding;
import io.murmuration.spring.settings.EnvironmentSettings;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.util.ClassUtils;

/**
 * Starts a {@link MurmurationNode} from the properties under {@code murmuration} and {@code pekko}, unless the
 * application has such a bean. Each bean of type {@code Group<S>} gets a {@code Replica<S>}, and each
 * {@code ShardedGroup} a {@code ShardedService}. Their qualifier is the name of that bean.
 */
@AutoConfiguration(before = ApplicationAvailabilityAutoConfiguration.class)
@Import({Boot3HealthConfiguration.class, Boot4HealthConfiguration.class, HttpApiConfiguration.class})
public final class MurmurationAutoConfiguration {
    MurmurationAutoConfiguration() {}

    @Bean
    static GroupBeanRegistrar murmurationGroupBeanRegistrar() {
        return new GroupBeanRegistrar();
    }

    @Bean
    @ConditionalOnMissingBean(MurmurationNode.class)
    NodeOwner murmurationNodeOwner(ConfigurableApplicationContext context, List<NodeConfigOverrides> overrides) {
        Config fixed = overrides.stream()
                .map(NodeConfigOverrides::settings)
                .reduce(ConfigFactory.empty(), Config::withFallback);
        // A servlet filter may need the node first. The container's class loader stops before the node does.
        ClassLoader previous = ClassUtils.overrideThreadContextClassLoader(context.getClassLoader());
        try {
            Config settings = EnvironmentSettings.read(context.getEnvironment(), fixed)
                    .withFallback(EnvironmentSettings.digestOfOthers(context.getEnvironment()));
            NodeOwner owner = new NodeOwner(settings, context);
            context.addApplicationListener(new ShutdownOrder(context, owner));
            return owner;
        } finally {
            ClassUtils.overrideThreadContextClassLoader(previous);
        }
    }

    /** Not lazy, because other nodes need this one whether or not it gets requests. */
    @Bean(destroyMethod = "")
    @Lazy(false)
    @ConditionalOnMissingBean
    MurmurationNode murmurationNode(NodeOwner owner) {
        return owner.node();
    }

    /** The application would otherwise start, and never become ready. */
    @Bean
    SmartInitializingSingleton murmurationRestoredDataCheck(
            MurmurationNode node, ObjectProvider<Group<?>> groups, ObjectProvider<ShardedGroup<?>> services) {
        return () -> {
            if (node.system().settings().config().getBoolean("murmuration.bootstrap.storage")) {
                List<String> names = Stream.concat(
                                groups.stream().map(Group::name),
                                services.stream().map(service -> service.name() + StoredNamesake.PLACEMENT))
                        .toList();
                StoredNamesake.restoredAmong(node.system(), names).ifPresent(why -> {
                    throw new NodeStartException("The node cannot start: " + why, new IllegalStateException(why));
                });
            }
        };
    }

    @Bean
    NodeHealth murmurationNodeHealth(MurmurationNode node) {
        return new NodeHealth(node.system());
    }

    @Bean
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    NodeAvailability applicationAvailability(NodeHealth health) {
        return new NodeAvailability(health);
    }

    /** Not a {@code MeterBinder}, which would start the node while the servlet container creates its filters. */
    @Bean
    SmartInitializingSingleton murmurationInstrumentation(
            MurmurationNode node,
            ObjectProvider<MeterRegistry> meters,
            ObjectProvider<ObservationRegistry> observations) {
        return () -> {
            meters.ifUnique(registry -> bindMeters(node, registry));
            observations.ifUnique(Murmuration.get(node.system())::observeWith);
        };
    }

    private static void bindMeters(MurmurationNode node, MeterRegistry registry) {
        Murmuration.get(node.system()).metrics().bindTo(registry);
        Sharding.get(node.system()).metrics().bindTo(registry);
        if (TlsSettings.from(node.system().settings().config()).isPresent()) {
            NodeTls.get(node.system().classicSystem()).bindTo(registry);
        }
    }
}
