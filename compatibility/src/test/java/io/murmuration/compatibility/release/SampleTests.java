package io.murmuration.compatibility.release;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import io.murmuration.compatibility.release.Manual.Sample;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds the tests that use a sample. The others in its file check behavior that the manual does not show. */
final class SampleTests {
    private static final Pattern TEST = Pattern.compile("@(Parameterized|Repeated)?Test\\b");
    private static final Pattern SET_UP = Pattern.compile("@Before(All|Each)\\b");

    private record Member(String name, String text, Set<String> words, boolean inSample) {}

    private SampleTests() {}

    /** The tests in a file, as {@code CLASS#METHOD}, that contain the sample or name something that leads to it. */
    static List<String> of(Sample sample, Path file) throws IOException {
        Javac.Parsed parsed = Javac.parse(file);
        List<Member> members = new ArrayList<>();
        for (Tree type : parsed.unit().getTypeDecls()) {
            for (Tree member : type instanceof ClassTree declared ? declared.getMembers() : List.<Tree>of()) {
                int start = parsed.start(member);
                int end = Math.max(start, parsed.end(member));
                String text = parsed.text().substring(start, end);
                boolean inSample = sample.file().equals(file) && sample.overlaps(start, end);
                members.add(new Member(nameOf(member), text, Set.copyOf(List.of(text.split("\\W+"))), inSample));
            }
        }
        Set<String> leading = new HashSet<>();
        if (!sample.file().equals(file)) {
            leading.add(Javac.className(sample.file().getFileName()));
        }
        List<Member> users;
        do {
            users = members.stream()
                    .filter(member -> member.inSample || !Collections.disjoint(member.words, leading))
                    .toList();
        } while (leading.addAll(users.stream().map(Member::name).toList()));
        boolean usedByAll =
                users.stream().anyMatch(user -> SET_UP.matcher(user.text).find());
        String type = parsed.unit().getPackageName() + "." + Javac.className(file.getFileName());
        return (usedByAll ? members : users)
                .stream()
                        .filter(member -> TEST.matcher(member.text).find())
                        .map(test -> type + "#" + test.name)
                        .toList();
    }

    private static String nameOf(Tree member) {
        return switch (member) {
            case MethodTree method -> method.getName().toString();
            case VariableTree field -> field.getName().toString();
            case ClassTree nested -> nested.getSimpleName().toString();
            default -> "<initializer>";
        };
    }
}
