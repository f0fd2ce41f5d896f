package io.murmuration.benchmarks.measure;

import java.util.ArrayList;
import java.util.List;
import java.util.Stack;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Consumes the argument of {@code -J}, even {@code -Dkey=value}, which looks like an option of the benchmark. */
public final class JvmOption implements IParameterConsumer {
    @Override
    @SuppressWarnings("JdkObsolete") // Picocli's own signature.
    public void consumeParameters(Stack<String> arguments, ArgSpec option, CommandSpec command) {
        if (arguments.isEmpty()) {
            throw new ParameterException(command.commandLine(), "-J needs a JVM option, for example -J-Xss2m.");
        }
        List<String> options = option.getValue();
        options.add(arguments.pop());
    }

    /**
     * Appends the requested options to the defaults, and selects the serial collector unless they name one. A JVM
     * refuses to start with two.
     */
    public static List<String> withDefaults(List<String> defaults, List<String> requested) {
        List<String> options = new ArrayList<>(defaults);
        if (requested.stream().noneMatch(option -> option.matches("-XX:\\+Use\\w+GC"))) {
            options.add("-XX:+UseSerialGC");
        }
        options.addAll(requested);
        return options;
    }
}
