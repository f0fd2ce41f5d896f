package io.murmuration.bootstrap;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.tool.MurmurationCommand;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A container's files and environment, built from its pod and the Dockerfile. A directory stands for its root, and a
 * loopback address for its network.
 */
final class PodSandbox {
    /** Does what {@code kubectl exec} and {@code kubectl cp} would, and passes all else to the real kubectl. */
    static final String KUBECTL = """
            #!/usr/bin/env bash
            set -eu
            case $1 in
                exec)
                    root=$PODS/$2
                    [[ -e $root/running ]] || { echo "error: the container of $2 is not running" >&2; exit 1; }
                    while [[ $1 != -- ]]; do shift; done
                    command=("$2")
                    [[ $2 != java ]] ||
                        command=("$JAVA" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "-Djdk.net.hosts.file=$root/hosts")
                    for word in "${@:3}"; do
                        [[ $word != /* ]] || word=$root$word
                        command+=("$word")
                    done
                    set -a
                    source "$root/environment"
                    exec "${command[@]}" ;;
                cp)
                    from=$2 to=$3
                    [[ $from != *:* ]] || from=$PODS/${from/:/}
                    [[ $to != *:* ]] || to=$PODS/${to/:/}
                    exec cp -r "$from" "$to" ;;
                *) exec "$REAL_KUBECTL" "$@" ;;
            esac
            """;

    private final KubernetesServers api;
    private final JsonNode pod;
    private final JsonNode container;
    private final Path root;
    private final String address;
    private final Map<String, String> environment = new LinkedHashMap<>();

    /** {@code link} leads to the root of the newest pod of this name. */
    PodSandbox(KubernetesServers api, JsonNode pod, Path link, String address) throws IOException {
        this.api = api;
        this.pod = pod;
        this.container = pod.at("/spec/containers/0");
        this.root = Files.createDirectories(
                link.resolveSibling(pod.at("/metadata/uid").asText()));
        this.address = address;
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, root);
        String dockerfile = Files.readString(Path.of("../deploy/Dockerfile"));
        Matcher tool = Pattern.compile("COPY \\S+-cli.jar /(\\S+)").matcher(dockerfile);
        Path jar = root.resolve(tool.results().findFirst().orElseThrow().group(1));
        Files.createDirectories(jar.getParent());
        Path shared = link.resolveSibling("cli.jar");
        Files.createSymbolicLink(jar, Files.exists(shared) ? shared : Files.copy(cliJar(), shared));
        Pattern.compile("ENV (\\w+)=(\\S+)")
                .matcher(dockerfile)
                .results()
                .forEach(set -> define(set.group(1), set.group(2)));
        mountVolumes();
        defineVariables();
    }

    private static Path cliJar() {
        try {
            Path classes = Path.of(MurmurationCommand.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            File[] jars = classes.getParent().toFile().listFiles((parent, name) -> name.endsWith("-cli.jar"));
            return Objects.requireNonNull(jars)[0].toPath();
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private void mountVolumes() throws IOException {
        for (JsonNode mount : container.path("volumeMounts")) {
            JsonNode volume = pod.at("/spec/volumes")
                    .valueStream()
                    .filter(each -> each.path("name").equals(mount.path("name")))
                    .findFirst()
                    .orElseThrow();
            Path path = Path.of(root + mount.path("mountPath").asText());
            if (volume.has("persistentVolumeClaim")) {
                JsonNode claim = api.get("persistentvolumeclaims/"
                        + volume.at("/persistentVolumeClaim/claimName").asText());
                Path disk =
                        root.resolveSibling(claim.requiredAt("/metadata/uid").asText());
                Files.createSymbolicLink(path, Files.createDirectories(disk));
                continue;
            }
            Files.createDirectories(path);
            if (volume.has("secret")) {
                for (var file : secret(volume.at("/secret/secretName")).properties()) {
                    Files.writeString(path.resolve(file.getKey()), decode(file.getValue()));
                }
            }
        }
    }

    private void defineVariables() throws IOException {
        for (JsonNode source : container.path("envFrom")) {
            api.get("configmaps/" + source.at("/configMapRef/name").asText())
                    .path("data")
                    .forEachEntry((name, value) -> define(name, value.asText()));
        }
        container.path("env").forEach(each -> define(each.path("name").asText(), valueOf(each)));
        // The pods share this machine's network, so each listens on its own address only.
        define("MURMURATION_BIND", address);
        Files.write(
                root.resolve("environment"),
                environment.entrySet().stream()
                        .map(each -> each.getKey() + "='" + each.getValue() + "'")
                        .toList());
    }

    private String valueOf(JsonNode variable) {
        String field = variable.at("/valueFrom/fieldRef/fieldPath").asText();
        JsonNode key = variable.at("/valueFrom/secretKeyRef");
        if (!field.isEmpty()) {
            return field.equals("status.podIP")
                    ? address
                    : pod.requiredAt("/" + field.replace('.', '/')).asText();
        } else if (key.isObject()) {
            return decode(secret(key.path("name")).required(key.path("key").asText()));
        }
        return Pattern.compile("\\$\\((\\w+)\\)")
                .matcher(variable.path("value").asText())
                .replaceAll(name -> environment.get(name.group(1)));
    }

    private void define(String name, String value) {
        environment.put(name, value.startsWith("/") ? root + value : value);
    }

    private JsonNode secret(JsonNode name) {
        return api.get("secrets/" + name.asText()).required("data");
    }

    private static String decode(JsonNode value) {
        return new String(Base64.getDecoder().decode(value.asText()), StandardCharsets.UTF_8);
    }

    Map<String, String> environment() {
        return environment;
    }

    void setRunning(boolean running) throws IOException {
        if (running) {
            Files.writeString(root.resolve("running"), "");
        } else {
            Files.deleteIfExists(root.resolve("running"));
        }
    }

    /** Sets all the names that commands in the container can resolve, as lines of a hosts file. */
    void setHosts(List<String> pods) throws IOException {
        Path next = Files.writeString(root.resolve("hosts.tmp"), address + " localhost\n" + String.join("\n", pods));
        Files.move(next, root.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }
}
