package io.murmuration.compatibility.release;

import japicmp.model.JApiClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javassist.CtClass;
import javassist.CtMember;
import javassist.Modifier;

/**
 * Selects the types of a release that later builds must keep compatible: those of the API packages, those that their
 * signatures name, and those that the release's docs or {@code reference.conf} files name. Nested types count with the
 * type that encloses them.
 */
final class PublicApi {
    /** Everything but the framework's implementation and the examples. */
    private static final Pattern API_PACKAGE =
            Pattern.compile("io\\.murmuration(\\.(machine|bootstrap|tool|persistence|testkit(\\..+)?))?");

    private static final Pattern TYPE_IN_SIGNATURE = Pattern.compile("L(io/murmuration/[\\w/$]+)");
    private static final Pattern CODE_SPAN = Pattern.compile("`(?:[a-z.]+\\.)?([A-Z]\\w+)[^`\\n]*`");
    private static final Pattern TYPE_IN_CONFIG = Pattern.compile("\"(io\\.murmuration\\.[\\w.$]+)\"");

    private PublicApi() {}

    /** The names of the top-level types. */
    static Set<String> of(List<JApiClass> compared, Path sources) throws IOException {
        Map<String, List<CtClass>> released = compared.stream()
                .flatMap(type -> type.getOldClass().stream())
                .filter(type -> isVisible(type.getModifiers()))
                .filter(type -> !type.getName().startsWith("io.murmuration.examples."))
                .collect(Collectors.groupingBy(type -> topLevel(type.getName())));
        released.entrySet()
                .removeIf(family -> family.getValue().stream()
                        .noneMatch(type -> type.getName().equals(family.getKey())));

        Set<String> api = new TreeSet<>();
        Deque<String> pending = released.keySet().stream()
                .filter(name -> API_PACKAGE
                        .matcher(name.substring(0, name.lastIndexOf('.')))
                        .matches())
                .collect(Collectors.toCollection(ArrayDeque::new));
        while (!pending.isEmpty()) {
            String name = pending.remove();
            if (released.containsKey(name) && api.add(name)) {
                released.get(name).stream()
                        .flatMap(PublicApi::typesInSignatures)
                        .forEach(pending::add);
            }
        }

        Set<String> documented = find(CODE_SPAN, sources, ".md");
        released.keySet().stream()
                .filter(name -> documented.contains(name.substring(name.lastIndexOf('.') + 1)))
                .forEach(api::add);
        configured(sources).stream().map(PublicApi::topLevel).forEach(api::add);
        return api;
    }

    /** The classes that {@code reference.conf} files name; not all of them are public. */
    static Set<String> configured(Path sources) throws IOException {
        return find(TYPE_IN_CONFIG, sources, "reference.conf");
    }

    static String topLevel(String name) {
        return name.replaceFirst("\\$.*", "");
    }

    private static Stream<String> typesInSignatures(CtClass type) {
        Stream<String> supertypes = Stream.concat(
                        Stream.of(type.getClassFile2().getSuperclass()),
                        Stream.of(type.getClassFile2().getInterfaces()))
                .map(name -> "L" + name.replace('.', '/'));
        Stream<String> members = Stream.<CtMember>concat(
                        Stream.of(type.getDeclaredBehaviors()), Stream.of(type.getDeclaredFields()))
                .filter(member -> isVisible(member.getModifiers()))
                .map(member -> member.getSignature() + member.getGenericSignature());
        return Stream.of(supertypes, members, Stream.ofNullable(type.getGenericSignature()))
                .flatMap(Function.identity())
                .flatMap(signature -> matches(TYPE_IN_SIGNATURE, signature))
                .map(name -> topLevel(name.replace('/', '.')));
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static Set<String> find(Pattern pattern, Path sources, String suffix) throws IOException {
        Set<String> found = new TreeSet<>();
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file :
                    files.filter(file -> file.toString().endsWith(suffix)).toList()) {
                matches(pattern, Files.readString(file)).forEach(found::add);
            }
        }
        return found;
    }

    private static Stream<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map((MatchResult match) -> match.group(1));
    }
}
