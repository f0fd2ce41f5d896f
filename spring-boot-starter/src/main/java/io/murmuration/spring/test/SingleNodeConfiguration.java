package io.murmuration.spring.test;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.http.HttpApi;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.spring.NodeConfigOverrides;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.pekko.cluster.Cluster;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.FileSystemUtils;

/** The beans of a {@link MurmurationTest}. Not a {@code Configuration}, so that no component scan finds it. */
final class SingleNodeConfiguration {
    /** Runs before any bean is created, and so before such a node has opened its data directory. */
    @Bean
    static BeanFactoryPostProcessor murmurationOwnNodeGuard() {
        return beans -> {
            for (String name : beans.getBeanNamesForType(MurmurationNode.class, true, false)) {
                if (!name.equals("murmurationNode") || !beans.containsBeanDefinition("murmurationNodeOwner")) {
                    throw new IllegalStateException("@MurmurationTest cannot override the settings of the application's"
                            + " own MurmurationNode, the bean " + name + ", which would use its real data directory and"
                            + " cluster. Leave that bean out of the test, for example with a @Profile, or use"
                            + " @SpringBootTest.");
                }
            }
        };
    }

    @Bean
    TemporaryNode murmurationTemporaryNode() throws IOException {
        return new TemporaryNode(Files.createTempDirectory("murmuration-test"));
    }

    @Bean
    static BeanPostProcessor murmurationSingleNodeAdapter() {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean instanceof MurmurationNode node) {
                    // Sharded services need a Pekko cluster, and a seed node cannot name a port that is not yet chosen.
                    Cluster cluster = Cluster.get(node.system());
                    cluster.join(cluster.selfAddress());
                }
                moveToFreePort(bean, name);
                return bean instanceof ShardedGroup<?> sharded
                        ? sharded.withSettings(new ShardSettings(sharded.shards(), 1))
                        : bean;
            }
        };
    }

    /** An API's own settings override the node's. */
    private static void moveToFreePort(Object bean, String name) {
        if (bean instanceof HttpApi api) {
            try {
                api.configured(ConfigFactory.parseResources(MurmurationTest.class, "single-node.conf")
                        .getConfig("murmuration.http")
                        .withoutPath("tokens-file"));
            } catch (IllegalStateException inUse) {
                LoggerFactory.getLogger(MurmurationTest.class)
                        .warn(
                                "The bean {} keeps any address and TLS that it sets, because its route or openApi"
                                        + " has been called already.",
                                name);
            }
        }
    }

    /** The node depends on this bean, and so has stopped when the directory is deleted. */
    record TemporaryNode(Path directory) implements NodeConfigOverrides, PriorityOrdered, DisposableBean {
        /** Ahead of the application's overrides. */
        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public Config settings() {
            return ConfigFactory.parseResources(MurmurationTest.class, "single-node.conf")
                    .withValue("murmuration.data-dir", ConfigValueFactory.fromAnyRef(directory.toString()));
        }

        @Override
        public void destroy() throws IOException {
            FileSystemUtils.deleteRecursively(directory);
        }
    }
}
