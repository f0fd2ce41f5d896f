package io.murmuration.tool;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the tool again in a UTF-8 locale. In the C locale, which cron jobs and containers often have, the JVM replaces
 * every byte of an argument that is not ASCII, and cannot open a file with such a name. No option changes that.
 */
final class Utf8Relaunch {
    private static final String LOCALE = "C.UTF-8";

    private Utf8Relaunch() {}

    static boolean isAsciiLocale() {
        return List.of("ANSI_X3.4-1968", "US-ASCII").contains(System.getProperty("sun.jnu.encoding", ""));
    }

    /** Whether the JVM has replaced characters of this text. */
    static boolean isGarbled(String text) {
        return isAsciiLocale() && text.indexOf('\uFFFD') >= 0;
    }

    /** Returns the exit code of the second run, or nothing if none is needed or possible. */
    static OptionalInt runIfNeeded(String[] arguments) {
        if (!isAsciiLocale() || LOCALE.equals(System.getenv("LC_ALL")) || !isNeeded(arguments)) {
            return OptionalInt.empty();
        }
        try {
            ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", script()).inheritIO();
            builder.environment().put("LC_ALL", LOCALE);
            Process second = builder.start();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                second.destroy();
                second.onExit().join();
            }));
            return OptionalInt.of(second.onExit().join().exitValue());
        } catch (IOException withoutProcOrShell) {
            return OptionalInt.empty();
        }
    }

    /** Picocli reads an argument file in the locale's encoding. */
    private static boolean isNeeded(String[] arguments) {
        return Stream.of(arguments)
                        .anyMatch(each ->
                                isGarbled(each) || (each.startsWith("@") && new File(each.substring(1)).isFile()))
                || Stream.of("user.dir", "java.class.path").anyMatch(key -> isGarbled(System.getProperty(key, "")))
                || System.getenv().entrySet().stream()
                        .anyMatch(each ->
                                each.getKey().matches("CLASSPATH|MURMURATION_.*") && isGarbled(each.getValue()));
    }

    /** This JVM can pass on only ASCII, so the shell rebuilds the original bytes from escapes. */
    private static String script() throws IOException {
        String original = Files.readString(Path.of("/proc/self/cmdline"), ISO_8859_1);
        // A child inherits no descriptors, such as that of a process substitution.
        String words = original.substring(0, original.length() - 1)
                .replaceAll(
                        "(?<=[\0=])/dev/fd/", "/proc/" + ProcessHandle.current().pid() + "/fd/")
                .replace("'", "'\\''")
                .replace("\0", "' '");
        return ("exec '" + words + "'")
                .chars()
                .mapToObj(octet -> octet >= '-' && octet <= 'z' && octet != '\\'
                        ? Character.toString(octet)
                        : "\\%03o".formatted(octet))
                .collect(Collectors.joining("", "eval \"$(printf '", "')\""));
    }
}
