package io.murmuration.testkit.jvm;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Packs the network's agent. The jar is self-contained, so a child's class path need not have the test kit. */
final class AgentJar {
    static final String NAME = "agent.jar";

    private static final List<Class<?>> CLASSES = List.of(
            NetworkAgent.class,
            SocketHooks.class,
            SocketBridge.class,
            ConstantPool.class,
            RelayClient.class,
            PortRecords.class);

    private AgentJar() {}

    /** Writes the jar into a directory. It replaces an earlier one atomically, because children may be starting. */
    static Path in(Path directory) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", NetworkAgent.class.getName());
        manifest.getMainAttributes().putValue("Can-Retransform-Classes", "true");
        Path next = Files.createTempFile(directory, "agent", ".next");
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(next), manifest)) {
            for (Class<?> outer : CLASSES) {
                for (Class<?> type : outer.getNestMembers()) {
                    JarEntry entry = new JarEntry(type.getName().replace('.', '/') + ".class");
                    jar.putNextEntry(entry);
                    try (InputStream bytes = type.getResourceAsStream("/" + entry.getName())) {
                        bytes.transferTo(jar);
                    }
                }
            }
        }
        return Files.move(next, directory.resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
    }
}
