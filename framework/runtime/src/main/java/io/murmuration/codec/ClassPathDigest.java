package io.murmuration.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLDecoder;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Hashes the names and checksums of the classes that one class loader defines. Paths, timestamps, the order of the
 * class path and the packaging as a jar or directory do not matter. Resources have a hash of their own, because
 * configuration files differ between nodes. Of a jar, it reads only the directory.
 *
 * @param resources covers the other files, except those of a directory that end with {@code .conf}
 */
record ClassPathDigest(String classes, String resources) {
    static final ClassPathDigest UNKNOWN = new ClassPathDigest("", "");

    /** A class path may include the working directory, with any amount of data below it. */
    private static final int FILES_MAX = 200_000;

    private static final int DIGEST_BYTES = 16;

    /** Throws if the loader's classes cannot be found or read. */
    static ClassPathDigest of(ClassLoader loader) throws IOException {
        Deque<Path> roots = new ArrayDeque<>(rootsOf(loader));
        Set<Path> seen = new HashSet<>();
        List<String> digests = new ArrayList<>();
        List<String> resources = new ArrayList<>();
        while (!roots.isEmpty()) {
            Path root = roots.remove();
            if (Files.exists(root) && seen.add(root.toRealPath())) {
                List<String> others = new ArrayList<>();
                List<String> classes = Files.isDirectory(root) ? inDirectory(root, others) : inJar(root, roots, others);
                if (!classes.isEmpty()) {
                    digests.add(hash(classes));
                }
                if (!others.isEmpty()) {
                    resources.add(hash(others));
                }
            }
        }
        return new ClassPathDigest(hash(digests), hash(resources));
    }

    /** The same for any order of the lines. */
    static String hash(Collection<String> lines) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            new TreeSet<>(lines).forEach(line -> digest.update((line + "\n").getBytes(UTF_8)));
            return HexFormat.of().formatHex(digest.digest(), 0, DIGEST_BYTES);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static List<Path> rootsOf(ClassLoader loader) throws IOException {
        List<Path> roots = new ArrayList<>();
        if (loader instanceof URLClassLoader listing) {
            for (URL url : listing.getURLs()) {
                roots.add(fileOf(url.toString()));
            }
        } else if (loader.getClass().getName().equals("jdk.internal.loader.ClassLoaders$AppClassLoader")) {
            String path = System.getProperty("java.class.path", "");
            if (!path.isEmpty() || System.getProperty("jdk.module.main") == null) {
                Stream.of(path.split(File.pathSeparator, -1)).map(Path::of).forEach(roots::add);
            }
            ModuleLayer.boot().configuration().modules().stream()
                    .flatMap(module -> module.reference().location().stream())
                    .filter(location -> "file".equals(location.getScheme()))
                    .forEach(location -> roots.add(Path.of(location)));
        } else {
            throw new IOException("a " + loader.getClass().getName() + " does not list its classes");
        }
        return roots;
    }

    /** A jar that Spring Boot has nested counts through the outer one, whose directory has its checksum. */
    private static Path fileOf(String url) throws IOException {
        String outer = url.replaceFirst("^(jar:)?nested:", "jar:file:").replaceFirst("^jar:(.*?)(/!|!/).*", "$1");
        if (!outer.startsWith("file:")) {
            throw new IOException(url + " is not a file");
        }
        Path file;
        try {
            file = Path.of(new URI(outer));
        } catch (URISyntaxException | IllegalArgumentException unescapedOrRelative) {
            file = Path.of(URLDecoder.decode(outer.substring("file:".length()).replace("+", "%2B"), UTF_8));
        }
        if (!outer.equals(url) && !Files.exists(file)) {
            throw new IOException("the jar of " + url + " cannot be found");
        }
        return file;
    }

    private static List<String> inJar(Path file, Deque<Path> roots, List<String> resources) throws IOException {
        try (JarFile jar = new JarFile(file.toFile(), false)) {
            Manifest manifest = jar.getManifest();
            String further =
                    manifest == null ? null : manifest.getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
            if (further != null && !further.isBlank()) {
                for (String each : further.strip().split("\\s+", -1)) {
                    roots.add(fileOf(file.toRealPath().toUri().resolve(each).toString()));
                }
            }
            List<String> classes = new ArrayList<>();
            jar.stream().filter(entry -> !entry.isDirectory()).forEach(entry -> {
                String name = entry.getName();
                (name.endsWith(".class") || name.endsWith(".jar") ? classes : resources)
                        .add(line(name, entry.getSize(), entry.getCrc()));
            });
            return classes;
        }
    }

    private static List<String> inDirectory(Path root, List<String> resources) throws IOException {
        List<String> classes = new ArrayList<>();
        Files.walkFileTree(root, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, new SimpleFileVisitor<>() {
            private int files;

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                if (++files > FILES_MAX) {
                    throw new IOException(root + " has over " + FILES_MAX + " files");
                }
                String name = root.relativize(file).toString().replace(File.separatorChar, '/');
                if (name.endsWith(".class")) {
                    byte[] bytes = Files.readAllBytes(file);
                    CRC32 crc = new CRC32();
                    crc.update(bytes);
                    classes.add(line(name, bytes.length, crc.getValue()));
                } else if (!name.endsWith(".conf")) {
                    // It may be of any size, or a lock file, which closing it would unlock.
                    resources.add(line(
                            name,
                            attributes.size(),
                            attributes.lastModifiedTime().toMillis()));
                }
                return FileVisitResult.CONTINUE;
            }

            /* The class loader could not read it either. */
            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) {
                return FileVisitResult.CONTINUE;
            }
        });
        return classes;
    }

    private static String line(String name, long bytes, long crc) {
        return name + " " + bytes + " " + crc;
    }
}
