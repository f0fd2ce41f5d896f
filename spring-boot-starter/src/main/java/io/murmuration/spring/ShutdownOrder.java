package io.murmuration.spring;

import io.murmuration.Group;
import io.murmuration.sharding.ShardedGroup;
import java.util.HashSet;
import java.util.Set;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Keeps the order of destruction when a group needs a bean that itself uses the node or a replica, as an effect handler
 * may. The beans then depend on each other in a cycle, in which Spring could destroy the handler while the node runs.
 */
final class ShutdownOrder implements ApplicationListener<ContextClosedEvent> {
    private final ConfigurableApplicationContext context;
    private final NodeOwner owner;

    ShutdownOrder(ConfigurableApplicationContext context, NodeOwner owner) {
        this.context = context;
        this.owner = owner;
    }

    /** The event precedes the web server's drain. The disposable bean that is registered last is destroyed first. */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(context)
                && context.getBeanFactory() instanceof DefaultListableBeanFactory beans) {
            beans.registerDisposableBean(ShutdownOrder.class.getName(), () -> stopIfInCycle(beans));
        }
    }

    private void stopIfInCycle(DefaultListableBeanFactory beans) throws InterruptedException {
        Set<String> needed = new HashSet<>();
        for (Class<?> type : new Class<?>[] {Group.class, ShardedGroup.class}) {
            for (String group : beans.getBeanNamesForType(type, true, false)) {
                addWithDependencies(beans, group, needed);
            }
        }
        for (String name : beans.getBeanNamesForType(NodeOwner.class, true, false)) {
            if (needed.contains(name)) {
                destroyUsers(beans, name, needed, new HashSet<>());
                owner.destroy();
            }
        }
    }

    private static void addWithDependencies(DefaultListableBeanFactory beans, String name, Set<String> found) {
        if (found.add(name)) {
            for (String dependency : beans.getDependenciesForBean(name)) {
                addWithDependencies(beans, dependency, found);
            }
        }
    }

    /** Destroys what depends on a bean, directly or not, unless a group needs it. */
    private static void destroyUsers(
            DefaultListableBeanFactory beans, String name, Set<String> needed, Set<String> visited) {
        if (!needed.contains(name)) {
            beans.destroySingleton(name);
        } else if (visited.add(name)) {
            for (String dependent : beans.getDependentBeans(name)) {
                destroyUsers(beans, dependent, needed, visited);
            }
        }
    }
}
