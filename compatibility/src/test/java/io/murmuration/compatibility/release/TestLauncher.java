package io.murmuration.compatibility.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs tests of a release in a JVM of their own. The arguments are a file for the outcomes, a tag expression, and tests
 * as {@code CLASS} or {@code CLASS#METHOD}. An outcome is a line with a status, a test and any failure.
 */
final class TestLauncher implements TestExecutionListener {
    private final List<String> outcomes = new CopyOnWriteArrayList<>();

    public static void main(String[] arguments) throws IOException {
        List<String> tests = List.of(arguments).subList(2, arguments.length);
        TestLauncher launcher = new TestLauncher();
        launcher.run(tests, "(" + arguments[1] + ") & !cpu", "enabled");
        // As in the lanes of CI, tests that only compute have no timeout of their own.
        launcher.run(tests, "(" + arguments[1] + ") & cpu", "disabled");
        Files.write(Path.of(arguments[0]), launcher.outcomes);
        System.exit(0);
    }

    private void run(List<String> tests, String tags, String timeoutMode) {
        PostDiscoveryFilter named = test -> FilterResult.includedIf(test.getSource()
                .map(TestLauncher::nameOf)
                .filter(name -> tests.contains(name) || tests.contains(classOf(name)))
                .isPresent());
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(tests.stream()
                                        .map(test -> DiscoverySelectors.selectClass(classOf(test)))
                                        .toList())
                                .filters(TagFilter.includeTags(tags), named)
                                .configurationParameter("junit.jupiter.execution.timeout.default", "10 m")
                                .configurationParameter("junit.jupiter.execution.timeout.mode", timeoutMode)
                                .build(),
                        this);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (test.isTest() || result.getStatus() != TestExecutionResult.Status.SUCCESSFUL) {
            result.getThrowable().ifPresent(failure -> failure.printStackTrace(System.out));
            String why = result.getThrowable().map(Throwable::toString).orElse("");
            String name = test.getSource().map(TestLauncher::nameOf).orElse(test.getUniqueId());
            outcomes.add(result.getStatus() + " " + name + " " + why.replaceAll("\\s+", " "));
        }
    }

    static String classOf(String test) {
        return test.replaceFirst("[$#].*", "");
    }

    private static String nameOf(TestSource source) {
        return switch (source) {
            case MethodSource method -> method.getClassName() + "#" + method.getMethodName();
            case ClassSource type -> type.getClassName();
            default -> source.toString();
        };
    }
}
