package io.murmuration.testkit.jvm;

import java.io.FileDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Intercepts the two native calls through which all of the JDK's sockets bind and connect. It records the addresses on
 * which this child listens, and sends its connections to other nodes to the {@link Relay}. The application still sees
 * the remote address that it asked for. Thread-safe.
 */
final class SocketHooks {
    private static final String BRIDGE = "sun/nio/ch/MurmurationSocketBridge";
    private static final MethodType CONNECT =
            MethodType.methodType(int.class, boolean.class, FileDescriptor.class, InetAddress.class, int.class);
    private static final MethodType BIND = MethodType.methodType(
            void.class, FileDescriptor.class, boolean.class, boolean.class, InetAddress.class, int.class);

    private final int node;
    private final PortRecords ports;
    private final RelayClient relay;
    private final MethodHandle connect0;
    private final MethodHandle bind0;
    private final MethodHandle localAddress;

    private SocketHooks(MethodHandles.Lookup jdk, int node, int relayPort, Path directory)
            throws ReflectiveOperationException, IOException {
        this.node = node;
        this.ports = new PortRecords(directory);
        this.relay = new RelayClient(node, relayPort);
        Class<?> net = jdk.lookupClass();
        this.connect0 = jdk.findStatic(net, "connect0", CONNECT);
        this.bind0 = jdk.findStatic(net, "bind0", BIND);
        this.localAddress = jdk.findStatic(
                net, "localAddress", MethodType.methodType(InetSocketAddress.class, FileDescriptor.class));
    }

    /** Called by {@link NetworkAgent}. */
    static void install(Instrumentation instrumentation, int node, int relayPort, Path directory) throws Exception {
        Map<String, Set<Module>> opens = Map.of("sun.nio.ch", Set.of(SocketHooks.class.getModule()));
        instrumentation.redefineModule(Object.class.getModule(), Set.of(), Map.of(), opens, Set.of(), Map.of());
        try {
            Class<?> net = Class.forName("sun.nio.ch.Net", false, null);
            MethodHandles.Lookup own = MethodHandles.lookup();
            MethodHandles.Lookup jdk = MethodHandles.privateLookupIn(net, own);
            SocketHooks hooks = new SocketHooks(jdk, node, relayPort, directory);
            Class<?> bridge;
            try (InputStream template = SocketBridge.class.getResourceAsStream("SocketBridge.class")) {
                bridge = jdk.defineClass(new ConstantPool(template.readAllBytes()).renamed(BRIDGE));
            }
            jdk.findStaticVarHandle(bridge, "connect", MethodHandle.class).set(own.bind(hooks, "connect", CONNECT));
            jdk.findStaticVarHandle(bridge, "bind", MethodHandle.class).set(own.bind(hooks, "bind", BIND));
            redirect(instrumentation, net);
        } catch (ReflectiveOperationException | IllegalStateException e) {
            throw new IllegalStateException(
                    "JvmNetwork cannot intercept the sockets of JDK " + Runtime.version() + ". Use JDK 25.", e);
        }
    }

    private static void redirect(Instrumentation instrumentation, Class<?> net) throws Exception {
        Redirection redirection = new Redirection(net);
        instrumentation.addTransformer(redirection, true);
        instrumentation.retransformClasses(net);
        // While a transformer is registered, the JVM reads each class of the CDS archive from its jar as well.
        instrumentation.removeTransformer(redirection);
        if (!redirection.done) {
            throw new IllegalStateException("The JDK's sockets were not changed.", redirection.failure);
        }
    }

    /** Runs before the socket listens, so no node can connect to an address that is not recorded yet. */
    void bind(FileDescriptor socket, boolean ipv6, boolean exclusive, InetAddress host, int port) throws Throwable {
        bind0.invokeExact(socket, ipv6, exclusive, host, port);
        if (isCalledBy("ServerSocket")) {
            ports.add(new InetSocketAddress(host, localPort(socket)), node);
        }
    }

    int connect(boolean ipv6, FileDescriptor socket, InetAddress host, int port) throws Throwable {
        InetSocketAddress target = new InetSocketAddress(host, port);
        if (relay.isAt(target) || isCalledBy("Datagram")) {
            return (int) connect0.invokeExact(ipv6, socket, host, port);
        }
        if (!isOtherNode(target)) {
            int result = (int) connect0.invokeExact(ipv6, socket, host, port);
            if (isOtherNode(target)) {
                // A node has bound the port meanwhile, and this connection would escape all faults.
                throw new ConnectException("Connection refused");
            }
            return result;
        }
        RelayClient.Ticket ticket = relay.request(target);
        try {
            InetSocketAddress gate = ticket.gate();
            return (int) connect0.invokeExact(ipv6, socket, gate.getAddress(), gate.getPort());
        } finally {
            // The JDK does not mark a descriptor as closed, and its number is reused, but the local port then differs.
            int local = localPort(socket);
            relay.keepWhile(ticket, () -> local > 0 && localPort(socket) == local);
        }
    }

    private boolean isOtherNode(InetSocketAddress target) throws IOException {
        PortRecords.Owner owner = ports.owner(target);
        return owner != null && owner.node() != node;
    }

    /** Returns 0 if the descriptor is no longer a socket. */
    private int localPort(FileDescriptor socket) {
        try {
            return ((InetSocketAddress) localAddress.invokeExact(socket)).getPort();
        } catch (Throwable closed) {
            return 0;
        }
    }

    /** Tells the kinds of sockets apart, which all use the same native calls. */
    private static boolean isCalledBy(String kind) {
        return StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .dropWhile(name -> name.equals(SocketHooks.class.getName()))
                        .takeWhile(name -> name.startsWith("sun.nio.ch.") || name.startsWith("java.net."))
                        .anyMatch(name -> name.contains(kind)));
    }

    private static final class Redirection implements ClassFileTransformer {
        private final Class<?> net;
        private boolean done;
        private @Nullable RuntimeException failure;

        Redirection(Class<?> net) {
            this.net = net;
        }

        @Override
        public byte @Nullable [] transform(
                ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] classFile) {
            if (!net.equals(redefined)) {
                return null;
            }
            try {
                byte[] changed = new ConstantPool(classFile).redirected(Set.of("connect0", "bind0"), BRIDGE);
                done = true;
                return changed;
            } catch (RuntimeException e) {
                failure = e; // The JVM would ignore it.
                return null;
            }
        }
    }
}
