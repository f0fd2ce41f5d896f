package io.murmuration.core.client;

import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.SourcedCommand;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds the messages of failed requests. Each states the problem, the values and the remedy. */
final class ErrorMessages {
    private ErrorMessages() {}

    static String tooManyBytes(String group, long waiting, long max, Duration after) {
        return String.format(
                Locale.ROOT,
                "This node has %,d bytes of pending commands for group %s, and this one would exceed"
                        + " murmuration.gateway-bytes-max (%,d). It was not sent. Retry in %,d ms or after some"
                        + " complete.",
                waiting,
                group,
                max,
                after.toMillis());
    }

    static String tooManySequenceNumbers(String group, long lowest, int max, Duration after) {
        return String.format(
                Locale.ROOT,
                "Command %,d of this node's session with group %s is unanswered, and at most %,d commands may follow"
                        + " an unanswered one. This command was not sent. Retry in %,d ms or after some complete.",
                lowest,
                group,
                max,
                after.toMillis());
    }

    static String tooManyReads(String group, int max, Duration after) {
        return String.format(
                Locale.ROOT,
                "This node reached its limit of %,d pending reads for group %s. Retry in %,d ms or after some"
                        + " complete.",
                max,
                group,
                after.toMillis());
    }

    static String tooManyQueries(String group, int count, int countMax, long bytes, long bytesMax, Duration after) {
        return String.format(
                Locale.ROOT,
                "This node has %,d pending queries (%,d bytes) for group %s, and this one would exceed the limit of"
                        + " %,d queries or murmuration.gateway-bytes-max (%,d). It was not sent. Retry in %,d ms or"
                        + " after some complete.",
                count,
                bytes,
                group,
                countMax,
                bytesMax,
                after.toMillis());
    }

    static String noAnswer(String group, Request request, Set<String> asked, @Nullable String why, long now) {
        return String.format(
                Locale.ROOT,
                "No member of group %s answered the query within %,d ms (asked: %s; last refusal: %s); nothing took"
                        + " effect. Retry when a majority of the members is reachable.",
                group,
                millis(now - request.askedAt()),
                nodes(asked),
                why == null ? "none" : why);
    }

    /** {@code RefusalCause} recognizes this text. */
    static String noDiskSpace(String group, LeaderSearch search) {
        return "The command was not applied, because group " + group + " has no disk space for its log"
                + lastRefusal(search) + ". Free or enlarge the data volumes of the members that report DISK_FULL.";
    }

    static String logFull(String group, LeaderSearch search, Duration after) {
        return "The command was not applied, because the log of group " + group + " is full"
                + lastRefusal(search) + ". Its snapshots fail, or they or its folds do not keep up; explain() on the"
                + " leader tells which. Retry in " + after.toMillis() + " ms or later.";
    }

    static String leaderOverloaded(String group, Request request, LeaderSearch search, long now, Duration after) {
        return String.format(
                Locale.ROOT,
                "The leader of group %s was overloaded and did not accept the command within %,d ms%s."
                        + " The command was not applied. Retry in %,d ms or later, or reduce the load.",
                group,
                millis(now - request.askedAt()),
                lastRefusal(search),
                after.toMillis());
    }

    /** Under overload most requests get this, so it avoids the cost of a format. */
    static String tooLate(String group, Request request, @Nullable String cause, Duration after) {
        String timeout = " timeout (" + millis(request.timeout()) + " ms)";
        String retry = " This one was not applied. Retry in " + after.toMillis() + " ms or later";
        return cause == null
                ? "Group " + group + " gets more commands than it can answer within their" + timeout + "." + retry
                        + ", or reduce the load."
                : "Group " + group + " cannot answer commands within their" + timeout + ", because " + cause + "."
                        + retry + ". If this lasts, run explain on the leader.";
    }

    static String noLeader(String group, Request request, LeaderSearch search, long now) {
        return String.format(
                Locale.ROOT,
                "No leader of group %s was found within %,d ms (asked: %s; last refusal: %s); nothing took effect."
                        + " Retry when a majority of the members is reachable. A replica's status shows what it is"
                        + " waiting for.",
                group,
                millis(now - request.askedAt()),
                nodes(search.asked()),
                refusal(search));
    }

    static String behindOthers(String group, Request request, LeaderSearch search, long now) {
        return String.format(
                Locale.ROOT,
                "No leader of group %s accepted this command within %,d ms: %s did not answer earlier commands, so it"
                        + " stayed queued on this node and nothing took effect. Retry with a longer timeout or fewer"
                        + " concurrent commands. A replica's status shows what it is waiting for.",
                group,
                millis(now - request.askedAt()),
                search.node());
    }

    static String behindOtherGroups(String group, Request request, long now) {
        return String.format(
                Locale.ROOT,
                "A command of group %s waited %,d ms behind the commands of this node's other groups; nothing took"
                        + " effect. Retry with a longer timeout or fewer concurrent commands.",
                group,
                millis(now - request.askedAt()));
    }

    static String notJoined(String group, Request request, long now, String why) {
        return String.format(
                Locale.ROOT,
                "Timed out after %,d ms: this node did not learn the id of group %s, so nothing was sent. %s Retry"
                        + " when the node has found the group.",
                millis(now - request.askedAt()),
                group,
                why);
    }

    static String unknown(String group, PendingCommand command, long now, String what) {
        return String.format(
                Locale.ROOT,
                "Command %,d of session %,d with group %s was first sent %,d ms ago, last to %s (copies sent: %,d),"
                        + " and %s. It may have taken effect, or may still do so. %s",
                command.sequence,
                command.session,
                group,
                millis(now - command.firstSentAt),
                command.sentTo,
                command.copies.sent(),
                what,
                KeyedCommand.isKeyed(SourcedCommand.unwrap(command.command))
                        ? "Retry with the same idempotency key: while the key is retained, the command is applied"
                                + " at most once."
                        : "Read the state to find out, or retry only if the command carries an id of your own that the"
                                + " fold uses to detect duplicates.");
    }

    static String tooManyAdminRequests(String group, int max, Duration after) {
        return String.format(
                Locale.ROOT,
                "This node reached its limit of %,d pending admin requests for group %s. This one was not sent. Retry"
                        + " in %,d ms or after some complete.",
                max,
                group,
                after.toMillis());
    }

    static String adminRequestInFlight(String group, String how) {
        return "The admin request to group " + group + " has not completed and may still take effect: " + how
                + " Check the status, or repeat the request, which is safe.";
    }

    static String adminRequestUnanswered(String group, Request request, LeaderSearch search, long now) {
        return String.format(
                Locale.ROOT,
                "No leader of group %s answered the admin request within %,d ms (asked: %s; last refusal: %s). It may"
                        + " or may not have been accepted. Check the status, or repeat the request, which is safe.",
                group,
                millis(now - request.askedAt()),
                nodes(search.asked()),
                refusal(search));
    }

    static String closed(String group, String why) {
        return "Group " + group + " no longer accepts requests on this node, and this one was not executed: " + why;
    }

    static String sessionEnded(String group, PendingCommand command) {
        return String.format(
                Locale.ROOT,
                "The deadline passed before the command could be retried in a new session. This node's session %,d"
                        + " with group %s had ended (it was idle for too long, or was evicted by more recently used"
                        + " sessions), so command %,d was refused and not applied, and no other copy of it can be"
                        + " applied. Retry; a new session is being opened.",
                command.session,
                group,
                command.sequence);
    }

    static String undecodable(String group, String leader, PendingCommand command) {
        return leader + ", the leader of group " + group + ", or another member cannot decode this command of type "
                + command.command.manifest()
                + ", so it was not logged. If the type, one of its components or an enum constant is new, deploy it to"
                + " all members first. Otherwise check the group's name and the leader's log.";
    }

    static String replicaDown(String group, String why) {
        return "The replica of group " + group + " does not run on this node, so there is nothing to read from: " + why
                + " Read on another node, or retry when the replica is running.";
    }

    static String notCarriedOut(String group, Request request, long now) {
        return String.format(
                Locale.ROOT,
                "This node's replica of group %s did not execute the read within %,d ms: it has no state yet, or a"
                        + " command or another read is slow. Retry, or read on another node.",
                group,
                millis(now - request.askedAt()));
    }

    static String notApplied(String group, Request request, long index, long now) {
        return String.format(
                Locale.ROOT,
                "This node had not applied index %,d of group %s when the read timed out after %,d ms; it lags behind"
                        + " the leader. Retry, or read on another node.",
                index,
                group,
                millis(now - request.askedAt()));
    }

    static String cutOff(String group, String leader) {
        return "This node's link to " + leader + ", the leader of group " + group + ", is down, so its replica receives"
                + " no entries. Use a query instead of a read function, or read on another node.";
    }

    private static String nodes(Set<String> asked) {
        return asked.isEmpty() ? "none" : String.join(", ", asked);
    }

    /** For a command that was refused. The search forgets that refusal when the leader answers another request. */
    private static String lastRefusal(LeaderSearch search) {
        return search.lastRefusal() == null ? "" : " (last refusal: " + search.lastRefusal() + ")";
    }

    private static String refusal(LeaderSearch search) {
        @Nullable String last = search.lastRefusal();
        return last == null ? "none" : last;
    }

    private static long millis(long nanos) {
        return nanos / 1_000_000;
    }
}
