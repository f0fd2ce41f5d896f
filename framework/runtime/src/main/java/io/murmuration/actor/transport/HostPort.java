package io.murmuration.actor.transport;

import java.util.regex.Pattern;

/** The {@code host:port} form in which nodes announce their addresses. */
public final class HostPort {
    private static final Pattern ADDRESS = Pattern.compile("[^:]+:\\d{1,5}|\\[[^\\]]+\\]:\\d{1,5}");

    private HostPort() {}

    /** Whether the text is a host name, an IPv4 address or a bracketed IPv6 address, followed by a port. */
    public static boolean isValid(String text) {
        return ADDRESS.matcher(text).matches();
    }
}
