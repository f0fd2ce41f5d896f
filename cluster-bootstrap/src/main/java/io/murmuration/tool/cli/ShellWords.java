package io.murmuration.tool.cli;

import java.util.List;
import java.util.stream.Collectors;

/** Writes arguments so that a POSIX shell passes them on unchanged. */
public final class ShellWords {
    private ShellWords() {}

    public static String join(List<String> words) {
        return words.stream().map(ShellWords::quote).collect(Collectors.joining(" "));
    }

    private static String quote(String word) {
        return word.matches("[A-Za-z0-9_@%+:,./-][A-Za-z0-9_@%+=:,./-]*")
                ? word
                : "'" + word.replace("'", "'\\''") + "'";
    }
}
