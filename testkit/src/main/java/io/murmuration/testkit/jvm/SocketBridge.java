package io.murmuration.testkit.jvm;

import java.io.FileDescriptor;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;

/**
 * Leads from the JDK to {@link SocketHooks}, which the JDK's class loader cannot see. A renamed copy is defined in
 * {@code java.base}, so it may use only that module. The methods have the signatures of the natives that they replace.
 */
@SuppressWarnings("NullAway.Init") // SocketHooks sets the fields before it redirects the calls.
final class SocketBridge {
    static volatile MethodHandle connect;
    static volatile MethodHandle bind;

    private SocketBridge() {}

    static int connect0(boolean ipv6, FileDescriptor socket, InetAddress host, int port) throws Throwable {
        return (int) connect.invokeExact(ipv6, socket, host, port);
    }

    static void bind0(FileDescriptor socket, boolean ipv6, boolean exclusive, InetAddress host, int port)
            throws Throwable {
        bind.invokeExact(socket, ipv6, exclusive, host, port);
    }
}
