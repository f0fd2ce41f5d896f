package io.murmuration.spring.test;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.spring.NodeConfigOverrides;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.pekko.cluster.Cluster;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.util.ClassUtils;
import org.springframework.util.FileSystemUtils;

/** The beans of a {@link MurmurationTest}. Not a {@code Configuration}, so that no component scan finds it. */
final class SingleNodeConfiguration {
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
                return bean instanceof ShardedGroup<?> sharded
                        ? sharded.withSettings(new ShardSettings(sharded.shards(), 1))
                        : bean;
            }
        };
    }

    /** The node depends on this bean, and so has stopped when the directory is deleted. */
    record TemporaryNode(Path directory) implements NodeConfigOverrides, DisposableBean {
        @Override
        public Config settings() {
            Config settings = ConfigFactory.parseResources(MurmurationTest.class, "single-node.conf")
                    .withValue("murmuration.data-dir", ConfigValueFactory.fromAnyRef(directory.toString()));
            // The node would warn of the keys of a missing library.
            return ClassUtils.isPresent("io.murmuration.http.HttpApi", null)
                    ? settings
                    : settings.withoutPath("murmuration.http");
        }

        @Override
        public void destroy() throws IOException {
            FileSystemUtils.deleteRecursively(directory);
        }
    }
}
