package io.murmuration.chaos;

import java.io.IOException;
import java.nio.file.Path;

/** Lets tests outside this package plant a bug as the chaos runs do. */
public final class Patches {
    private Patches() {}

    public static void compile(String name, String file, String from, String to, Path directory) throws IOException {
        new SourcePatch(name, file, from, to).compile(directory);
    }
}
