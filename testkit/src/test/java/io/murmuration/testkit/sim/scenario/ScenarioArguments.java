package io.murmuration.testkit.sim.scenario;

import io.murmuration.core.apply.MachineSettings;
import io.murmuration.core.apply.Sessions;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.NodeLimits;
import io.murmuration.testkit.sim.scenario.ScenarioMailboxes.Path;
import io.murmuration.testkit.sim.scenario.ScenarioNetwork.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the words of one command from left to right. Invalid input throws {@link IllegalArgumentException}. Not
 * thread-safe.
 */
final class ScenarioArguments {
    private static final Pattern DURATION = Pattern.compile("(\\d{1,6})(ms|s)");
    private static final Pattern ARROW = Pattern.compile("([\\w*]+)->([\\w*]+)");

    private final String command;
    private final List<String> words;
    private int at;

    ScenarioArguments(String command) {
        this.command = command;
        this.words = Arrays.asList(command.strip().split("\\s+"));
    }

    boolean hasNext() {
        return at < words.size();
    }

    String next(String what) {
        if (!hasNext()) {
            throw new IllegalArgumentException("'" + command + "' is missing " + what + ".");
        }
        return words.get(at++);
    }

    /** Consumes the next word if it equals the given one. */
    boolean takes(String word) {
        boolean there = hasNext() && words.get(at).equals(word);
        at += there ? 1 : 0;
        return there;
    }

    List<String> rest() {
        List<String> rest = new ArrayList<>(words.subList(at, words.size()));
        at = words.size();
        return rest;
    }

    void end() {
        if (hasNext()) {
            throw new IllegalArgumentException("'" + command + "' has an unexpected argument '" + words.get(at) + "'.");
        }
    }

    long number(String what) {
        String word = next(what);
        if (!word.matches("-?\\d{1,9}")) {
            throw new IllegalArgumentException(
                    "'" + word + "' in '" + command + "' is not a number;" + " expected " + what + ".");
        }
        return Long.parseLong(word);
    }

    /** Reads the next word if it is a number, and otherwise returns the default. */
    long numberOr(long otherwise) {
        return hasNext() && words.get(at).matches("\\d{1,9}") ? number("a count") : otherwise;
    }

    /** Reads a duration, in nanoseconds. */
    long duration() {
        String word = next("a duration");
        Matcher duration = DURATION.matcher(word);
        if (!duration.matches()) {
            throw new IllegalArgumentException(
                    "'" + word + "' in '" + command + "' is not a duration; write 500ms or 2s.");
        }
        return Long.parseLong(duration.group(1))
                * (duration.group(2).equals("s") ? FaultProfile.SECOND : FaultProfile.MILLI);
    }

    boolean onOrOff() {
        String word = next("on or off");
        if (!word.equals("on") && !word.equals("off")) {
            throw new IllegalArgumentException("'" + command + "' takes on or off, not '" + word + "'.");
        }
        return word.equals("on");
    }

    /** Reads pairs of a limit and its value, such as {@code tail 100 idle 5s}. Other limits are unchanged. */
    NodeLimits limits(NodeLimits before) {
        long tail = before.tailBytesMax();
        int chunk = before.chunkBytes();
        MachineSettings machine = before.machine();
        do {
            String bound = next("a bound");
            switch (bound) {
                case "tail" -> tail = number("a number of bytes");
                case "chunk" -> chunk = (int) number("a number of bytes");
                case "hash" -> machine = machine.withHashEvery(number("a number of entries"));
                case "bytes" -> machine = machine.withSnapshotBytes(number("a number of bytes"));
                case "idle" -> {
                    Sessions.Bounds of = machine.sessions();
                    Duration idle = Duration.ofNanos(duration());
                    machine = machine.withSessions(new Sessions.Bounds(of.sessions(), of.bytes(), idle));
                }
                default ->
                    throw new IllegalArgumentException(
                            "There is no bound '" + bound + "'; the bounds are tail, chunk, hash, bytes and idle.");
            }
        } while (hasNext());
        return new NodeLimits(before.gatewayBytesMax(), before.logBytesMax(), tail, chunk, machine);
    }

    /** Reads {@code n1->n2}, {@code n1->*} or {@code *->n2}, optionally followed by the receiving actor. */
    Link link(ScenarioEnvironment environment) {
        Matcher arrow = arrow("n1->n2");
        String from = nodeOrAny(environment, arrow.group(1));
        String to = nodeOrAny(environment, arrow.group(2));
        return new Link(from, to, actorIfAny());
    }

    private static String nodeOrAny(ScenarioEnvironment environment, String word) {
        return word.equals(ScenarioNetwork.ANY) ? word : environment.node(word).name();
    }

    /** Reads a path within a node, such as {@code election->log}. */
    Path path() {
        Matcher arrow = arrow("election->log");
        return new Path(actor(arrow.group(1)), actor(arrow.group(2)));
    }

    boolean isArrowNext() {
        return hasNext() && words.get(at).contains("->");
    }

    private Matcher arrow(String example) {
        String word = next("a sender and a receiver, like " + example);
        Matcher arrow = ARROW.matcher(word);
        if (!arrow.matches()) {
            throw new IllegalArgumentException(
                    "'" + word + "' in '" + command + "' does not name a sender and a receiver, like " + example + ".");
        }
        return arrow;
    }

    private @Nullable ActorKind actorIfAny() {
        boolean named = hasNext() && !words.get(at).matches("\\d+|last");
        return named ? actor(next("an actor")) : null;
    }

    private ActorKind actor(String word) {
        for (ActorKind actor : ActorKind.values()) {
            if (actor.word().equals(word.toLowerCase(Locale.ROOT))) {
                return actor;
            }
        }
        throw new IllegalArgumentException("There is no actor '" + word + "'; the actors are group, election, log,"
                + " machine,"
                + " snapshots, store and gateway.");
    }
}
