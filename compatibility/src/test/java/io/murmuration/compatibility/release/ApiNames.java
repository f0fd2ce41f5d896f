package io.murmuration.compatibility.release;

import java.io.IOException;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The public types and members of a build's API, which its root POM lists for the Javadoc. */
final class ApiNames {
    private static final Pattern INCLUDE = Pattern.compile("<include>(io/murmuration\\S+\\.java)</include>");
    private static final Pattern TYPE_OR_CALL = Pattern.compile("^\\w+$|\\b[A-Z]\\w*|\\w+(?=\\()");
    private static final Pattern QUALIFIED = Pattern.compile("\\b([A-Z]\\w*)(?=(?:#|\\.|::)(\\w+))");

    private ApiNames() {}

    /** Has each member with its type and alone, because a page often leaves the type out. */
    static Set<Name> of(Path checkout, List<Path> classPath) throws Exception {
        List<PathMatcher> api = INCLUDE.matcher(Files.readString(checkout.resolve("pom.xml")))
                .results()
                .map(include -> checkout.getFileSystem().getPathMatcher("glob:" + include.group(1)))
                .toList();
        List<URL> urls = new ArrayList<>();
        for (Path entry : classPath) {
            urls.add(entry.toUri().toURL());
        }
        Set<Name> names = new LinkedHashSet<>();
        try (var loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            for (Path module : CurrentBuild.libraries(checkout)) {
                Path root = module.resolve("src/main/java");
                for (Path file : Manual.files(root, ".java")) {
                    Path source = root.relativize(file);
                    if (!file.endsWith("package-info.java") && api.stream().anyMatch(glob -> glob.matches(source))) {
                        add(loader.loadClass(Javac.className(source)), names);
                    }
                }
            }
        }
        return names;
    }

    private static void add(Class<?> type, Set<Name> names) {
        if (!Modifier.isPublic(type.getModifiers())) {
            return;
        }
        names.add(new Name(type.getPackageName(), type.getSimpleName()));
        Stream.of(
                        Stream.of(type.getMethods()).map(Member::getName),
                        Stream.of(type.getFields()).map(Member::getName),
                        Stream.of(type.getClasses()).map(Class::getSimpleName))
                .flatMap(members -> members)
                .forEach(member -> {
                    names.add(new Name("member", member));
                    names.add(new Name("member", type.getSimpleName(), member));
                });
        Stream.of(type.getDeclaredClasses()).forEach(nested -> add(nested, names));
    }

    /** A page that has such a word without a type more likely means something else, such as a key in JSON. */
    static Set<Name> membersOnlyOfRemovedTypes(Set<Name> before, Set<Name> now) {
        Set<String> types = now.stream().map(name -> name.words().getFirst()).collect(Collectors.toSet());
        Set<Name> members = new HashSet<>(before);
        members.removeIf(name -> !name.kind().equals("member") || name.words().size() > 1);
        before.stream()
                .filter(name ->
                        name.words().size() > 1 && types.contains(name.words().getFirst()))
                .forEach(name -> members.remove(new Name("member", name.words().getLast())));
        return members;
    }

    /** The {@link Name#words} that the prose of a manual may mean as names in Java. */
    static Set<List<String>> mentionedIn(Manual manual) throws IOException {
        Set<List<String>> mentioned = new HashSet<>();
        for (String span : Manual.spans(String.join("\n", manual.pages()))) {
            TYPE_OR_CALL.matcher(span).results().forEach(word -> mentioned.add(List.of(word.group())));
            QUALIFIED.matcher(span).results().forEach(pair -> mentioned.add(List.of(pair.group(1), pair.group(2))));
        }
        return mentioned;
    }
}
