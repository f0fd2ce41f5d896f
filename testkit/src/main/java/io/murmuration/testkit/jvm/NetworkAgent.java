package io.murmuration.testkit.jvm;

import java.lang.instrument.Instrumentation;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;

/**
 * The entry point of the Java agent in each child of a {@link JvmNetwork}. It loads {@link SocketHooks} with a class
 * loader of its own, so that the application does not gain the agent's access to the JDK's internals.
 */
final class NetworkAgent {
    private NetworkAgent() {}

    /**
     * Called by the JVM before the main method.
     *
     * @param arguments the node's id, the relay's port and the network's directory, separated by commas
     * @param instrumentation the JVM's services for agents
     * @throws Exception if the hooks cannot be installed, which ends the JVM
     */
    public static void premain(String arguments, Instrumentation instrumentation) throws Exception {
        String[] parts = arguments.split(",", 3);
        Path directory = Path.of(parts[2]);
        URL[] jar = {directory.resolve(AgentJar.NAME).toUri().toURL()};
        Method install = new URLClassLoader(jar, ClassLoader.getPlatformClassLoader())
                .loadClass(SocketHooks.class.getName())
                .getDeclaredMethod("install", Instrumentation.class, int.class, int.class, Path.class);
        install.setAccessible(true);
        install.invoke(null, instrumentation, Integer.parseInt(parts[0]), Integer.parseInt(parts[1]), directory);
    }
}
