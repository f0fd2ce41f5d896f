package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueType;
import io.murmuration.GroupSettings;
import io.murmuration.bootstrap.NodeConfig;
import java.util.List;

/** Checks a HOCON sample against this build. Loading alone would not do, because a node ignores an unknown key. */
final class ConfigSample {
    private static final Config NODE = ConfigFactory.parseString("""
            murmuration.node = n1
            murmuration.members = [n1]
            murmuration.addresses { n1 = "127.0.0.1:1", n2 = "127.0.0.1:2", n3 = "127.0.0.1:3" }
            # The sample for JDBC leaves these to the reader.
            database { profile = p, url = u, driver = d, user = u, password = p }
            """);

    private ConfigSample() {}

    static void check(String text) {
        Config reference = ConfigFactory.defaultReference();
        Config sample = ConfigFactory.parseString(text).withFallback(NODE).resolve(ConfigResolveOptions.noSystem());
        sample.entrySet().forEach(entry -> {
            List<String> path = ConfigUtil.splitPath(entry.getKey());
            if (path.stream().anyMatch(part -> part.startsWith("murmuration"))) {
                assertThat(defines(reference.root(), path))
                        .as("whether %s is a setting", entry.getKey())
                        .isTrue();
            }
            if (entry.getValue().valueType() == ConfigValueType.STRING) {
                String value = sample.getString(entry.getKey());
                String classFile = "/" + value.replace('.', '/') + ".class";
                assertThat(value.startsWith("murmuration.") && !reference.hasPath(value))
                        .as("whether the section %s is gone", value)
                        .isFalse();
                assertThat(value.startsWith("io.murmuration.") && ConfigSample.class.getResource(classFile) == null)
                        .as("whether the class %s is gone", value)
                        .isFalse();
            }
        });
        assertThat(GroupSettings.from(NodeConfig.from(sample)).initialMembers()).contains("n1");
    }

    /** Users fill an empty object with keys of their own. */
    private static boolean defines(ConfigObject object, List<String> path) {
        return switch (object.get(path.getFirst())) {
            case null -> object.isEmpty();
            case ConfigObject nested when path.size() > 1 -> defines(nested, path.subList(1, path.size()));
            default -> path.size() == 1;
        };
    }
}
