package io.murmuration.spring;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.util.function.Function;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.NamedBeanHolder;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ResolvableType;

/** Defines a replica or service for each bean that defines a group, before any bean is created. */
final class GroupBeanRegistrar implements BeanDefinitionRegistryPostProcessor {
    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        ConfigurableListableBeanFactory beans = (ConfigurableListableBeanFactory) registry;
        for (String group : beans.getBeanNamesForType(Group.class, true, false)) {
            define(beans, group, "Replica", replicaType(beans, group), node -> {
                Group<?> definition = beans.getBean(group, Group.class);
                return node.start(definition);
            });
        }
        for (String group : beans.getBeanNamesForType(ShardedGroup.class, true, false)) {
            define(beans, group, "ShardedService", ResolvableType.forClass(ShardedService.class), node -> {
                ShardedGroup<?> definition = beans.getBean(group, ShardedGroup.class);
                boolean hosts = node.system().settings().config().getBoolean("murmuration.bootstrap.storage");
                return hosts ? node.start(definition) : node.client(definition);
            });
        }
    }

    private static ResolvableType replicaType(ConfigurableListableBeanFactory beans, String group) {
        ResolvableType state = beans.containsBeanDefinition(group)
                ? beans.getMergedBeanDefinition(group)
                        .getResolvableType()
                        .as(Group.class)
                        .getGeneric()
                : ResolvableType.NONE;
        return state.resolve() == null
                ? ResolvableType.forClass(Replica.class)
                : ResolvableType.forClassWithGenerics(Replica.class, state);
    }

    private static void define(
            ConfigurableListableBeanFactory beans,
            String group,
            String suffix,
            ResolvableType type,
            Function<MurmurationNode, Object> start) {
        String name = group + suffix;
        RootBeanDefinition definition = new RootBeanDefinition();
        definition.setTargetType(type);
        definition.setResourceDescription("Murmuration's starter, for the bean " + group);
        definition.setDependsOn(group);
        definition.setLazyInit(false); // The other members need this replica for their quorum.
        definition.addQualifier(new AutowireCandidateQualifier(Qualifier.class, group));
        definition.setPrimary(beans.containsBeanDefinition(group)
                && beans.getBeanDefinition(group).isPrimary());
        definition.setInstanceSupplier(() -> {
            NamedBeanHolder<MurmurationNode> node = beans.resolveNamedBean(MurmurationNode.class);
            // The order of destruction: the replica's users, the node, and then what the group's effect handlers use.
            beans.registerDependentBean(node.getBeanName(), name);
            beans.registerDependentBean(group, node.getBeanName());
            for (String owner : beans.getBeanNamesForType(NodeOwner.class)) {
                beans.registerDependentBean(group, owner);
            }
            return start.apply(node.getBeanInstance());
        });
        ((BeanDefinitionRegistry) beans).registerBeanDefinition(name, definition);
    }
}
