package io.murmuration.testkit.sim.scenario;

import io.murmuration.testkit.sim.node.EventFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects the output of a script's command, one aligned line per event. Not thread-safe.
 *
 * <p>Events of one round are concurrent unless they happen on the same node, so identical ones share a line: {@code n1
 * -> n2 n3}, or {@code n2 n3 -> n1}. The events of one node keep their order. A summary, for commands that advance time
 * a lot, prints each line once, at its first occurrence, with a count.
 */
final class ScenarioTranscript {
    private static final int WHO = 20;
    private static final int ACTOR = 11;

    private final List<Line> lines = new ArrayList<>();
    private final Map<String, Integer> lastOf = new HashMap<>();
    private int round;
    private boolean summary;
    private String time = "";

    /** One line: a message from several nodes to one or from one to several, or an event on several nodes. */
    private static final class Line {
        final String time;
        final String arrow;
        final String text;
        final List<String> senders = new ArrayList<>();
        final List<String> places = new ArrayList<>();
        final Map<String, Integer> counts = new TreeMap<>();

        Line(String time, String arrow, String text) {
            this.time = time;
            this.arrow = arrow;
            this.text = text;
        }

        boolean matches(String anArrow, String aText) {
            return arrow.equals(anArrow) && text.equals(aText);
        }

        /** Whether the line would keep a single sender or a single receiver, so that it implies no false pair. */
        boolean takes(String sender, String place) {
            boolean fansOut = senders.size() <= 1 && (senders.isEmpty() ? sender.isEmpty() : senders.contains(sender));
            boolean fansIn = places.size() == 1 && places.contains(place);
            return fansOut || fansIn;
        }

        void add(String sender, String place) {
            if (!sender.isEmpty() && !senders.contains(sender)) {
                senders.add(sender);
            }
            if (!places.contains(place)) {
                places.add(place);
            }
            counts.merge(sender + ">" + place, 1, Integer::sum);
        }

        boolean holds(String sender, String place) {
            return counts.containsKey(sender + ">" + place);
        }

        String words() {
            String who = String.join(" ", senders) + arrow + String.join(" ", places);
            int least = Integer.MAX_VALUE;
            int most = 0;
            for (int count : counts.values()) {
                least = Math.min(least, count);
                most = Math.max(most, count);
            }
            String often = most <= 1 ? "" : least == most ? " (" + most + " times)" : " (up to " + most + " times)";
            return time + padded(who, WHO) + text + often;
        }
    }

    /** Starts the output of a command. */
    void begin(boolean asSummary) {
        summary = asSummary;
        time = "";
        newRound();
    }

    /** Starts a round. Later events may depend on earlier ones, so they do not share their lines. */
    void newRound() {
        round = lines.size();
        lastOf.clear();
    }

    /** Sets the time of the following events, relative to the start of the command. */
    void at(long nanos) {
        time = padded(
                "+"
                        + EventFormatter.seconds(nanos)
                                .substring(0, EventFormatter.seconds(nanos).length() - 3) + "s",
                10);
    }

    /** Records that a message between nodes was delivered or lost. */
    void message(String from, String to, boolean arrives, String actor, String what) {
        record(from, arrives ? " -> " : " -x ", to, padded(actor, ACTOR) + what);
    }

    /** Records an event on a node. */
    void event(String node, String actor, String what) {
        record("", "", node, padded(actor, ACTOR) + what);
    }

    /** Adds a line that is not an event. */
    void plain(String text) {
        Line line = new Line("", "", "");
        line.add("", text);
        lines.add(line);
        round = lines.size();
        lastOf.clear();
    }

    /** Removes and returns the lines added since the last call. */
    List<String> take() {
        List<String> result =
                lines.stream().map(line -> line.words().stripTrailing()).toList();
        lines.clear();
        newRound();
        return result;
    }

    private void record(String sender, String arrow, String place, String text) {
        int at = find(sender, arrow, place, text);
        if (at < 0) {
            at = lines.size();
            lines.add(new Line(time, arrow, text));
        }
        lines.get(at).add(sender, place);
        lastOf.put(place, at);
    }

    private int find(String sender, String arrow, String place, String text) {
        int again = summary ? findAgain(sender, arrow, place, text) : -1;
        if (again >= 0) {
            return again;
        }
        for (int at = Math.max(round, lastOf.getOrDefault(place, 0)); at < lines.size(); at++) {
            Line line = lines.get(at);
            if (line.matches(arrow, text) && !line.holds(sender, place) && line.takes(sender, place)) {
                return at;
            }
        }
        return -1;
    }

    private int findAgain(String sender, String arrow, String place, String text) {
        for (int at = 0; at < lines.size(); at++) {
            if (lines.get(at).matches(arrow, text) && lines.get(at).holds(sender, place)) {
                return at;
            }
        }
        return -1;
    }

    static String padded(String word, int width) {
        return word + " ".repeat(Math.max(1, width - word.length()));
    }
}
