package io.murmuration.core.bootstrap;

import io.murmuration.core.model.Epoch;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.text.Remedy;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Builds the operator messages for a node that cannot take part in its group. */
final class BootstrapMessages {
    private static final String NEW_DIRECTORY = " A restore needs a new data directory, which replaces all groups of"
            + " the node: keep the old one, and restore the node's other groups with it.";

    private BootstrapMessages() {}

    static String notFounded(String node, List<String> others) {
        return "The group is not bootstrapped yet as far as " + node + " knows; it is asking "
                + String.join(", ", others) + ".";
    }

    static String bootstrap(List<String> missing) {
        return missing.isEmpty()
                ? "The group is being bootstrapped."
                : "The group cannot be bootstrapped until every initial member has reported that it is empty;"
                        + " still missing: " + String.join(", ", missing)
                        + ". Start them, or correct murmuration.members and murmuration.addresses (or discovery), which"
                        + " must be the same on all nodes. If one is running, its log may give another reason.";
    }

    static String listening(List<String> awaited) {
        return "This node is the only initial member and has no data, so it checks that no other node has the group"
                + " before it bootstraps one."
                + (awaited.isEmpty() ? "" : " It is waiting for an answer from " + String.join(", ", awaited) + ".")
                + " If it has lost its disk, start the other members. To create an empty group without this check,"
                + " start it once with --bootstrap.";
    }

    static String creating(List<String> missing) {
        return missing.isEmpty()
                ? bootstrap(missing)
                : "The group is created once every initial member has started it; still missing: "
                        + String.join(", ", missing) + ".";
    }

    static String joining(String node) {
        return node + " has no data of this group, and is looking for its members in order to be added.";
    }

    static String notAdded(String node) {
        return "The group exists without " + node + "; it waits to be added.";
    }

    static String lostDisk(Peer old, Peer self) {
        String node = self.node();
        return "The group knows " + old + ", but this disk belongs to " + self + ": the disk of " + node
                + " was lost or replaced, or another process uses the name " + node + ". It never votes under"
                + " its old identity, and the group continues without it while a majority of the voters is running."
                + replacedByService() + " Otherwise start " + node
                + " with its own, most recent data directory, never with an older copy,"
                + " which would have forgotten votes and acknowledgements. Or call"
                + " admin().members().replace(\"" + node + "\") to replace the lost disk with this one." + orRun(node);
    }

    static String anotherGroup(String node, UUID own, UUID other, boolean configured) {
        return "Another group of this name exists: " + other + ", while " + node + " belongs to " + own
                + (configured
                        ? ". Compare murmuration.members on all nodes."
                        : "." + Remedy.giveUp("each of its members") + Remedy.thenAdd());
    }

    static String stranger(Peer known, Peer from) {
        String node = from.node();
        return "The group knows " + known + ", but " + from + " asks to take part: the disk of " + node
                + " was lost or replaced, or two processes use the name " + node + "." + replacedByService()
                + " Otherwise, to admit it under that name, call admin().members().replace(\"" + node + "\")."
                + orRun(node);
    }

    private static String orRun(String node) {
        return " The command for that is " + Remedy.command("members replace " + node) + ". It needs a leader;"
                + " without one, run explain on the other members.";
    }

    /** Precedes the manual remedies, which an operator would otherwise apply to each shard. */
    private static String replacedByService() {
        return " A sharded service replaces a lost disk by itself, unless murmuration.replace-lost is manual.";
    }

    static String notBootstrapped(String node) {
        return node + " has no data of this group and may not bootstrap it. If the group is new, start " + node
                + " once with --bootstrap (murmuration.bootstrap-mode = once). Otherwise start its members.";
    }

    static String otherGroup(String self, UUID own, String node, FoundingRpc.GroupExists other) {
        return node + " belongs to another group of this name (" + other.group() + ", voters "
                + String.join(", ", other.members().votingNodes()) + "), while " + self + " belongs to " + own
                + ". One of them has the data directory or the addresses of another installation, or has"
                + " bootstrapped again after losing its disk. Neither counts toward the other's quorum.";
    }

    static String otherRecovery(String node, FoundingRpc.GroupExists other) {
        return node + " belongs to another recovery of this group (" + other.group() + ", voters "
                + String.join(", ", other.members().votingNodes())
                + "). The two have separate histories, and each may have acknowledged commands.";
    }

    /** What follows a sentence about a node of another group. */
    static String remedyForOtherGroup(String node, boolean halted) {
        return halted
                ? " That replica has halted and keeps its data. Once you no longer need it, " + Remedy.erase(node) + "."
                        + Remedy.thenAdd()
                : " That group may be serving: compare both with " + Remedy.command("status")
                        + ". If it is gone or harmless, run " + Remedy.command("dismiss " + node) + ".";
    }

    static String lostMajority(List<String> emptied) {
        return String.join(", ", emptied) + (emptied.size() == 1 ? " answers" : " answer")
                + " with an empty disk, and the other voters are no quorum. Put the old disks back if you can, which"
                + " loses nothing. Otherwise stop the nodes, and run " + Remedy.command("recover --data-dir DIR")
                + " on one survivor.";
    }

    static String recoveredTwice(String self, Halt.Duplicate duplicate, String token) {
        return "This group was recovered twice, and the other recovery continues as " + duplicate.original()
                + " (voters " + String.join(", ", duplicate.members().votingNodes()) + "). This replica serves"
                + " nothing and keeps its data, which may include acknowledged commands that the other lacks. Once you"
                + " no longer need it, " + Remedy.erase(self) + "." + Remedy.thenAdd()
                + " To keep this history instead, stop the other one's nodes, and restart this one with"
                + " murmuration.keep-history = " + token + ".";
    }

    static String duplicate(String self, Halt.Duplicate duplicate, String token) {
        return "This group was bootstrapped by mistake: another group of this name (" + duplicate.original()
                + ", voters " + String.join(", ", duplicate.members().votingNodes()) + ") already has " + self
                + " as a member, with an earlier disk. This replica serves nothing and keeps its data. The commands"
                + " that it has acknowledged are only here, so dump its journal first. To join the other group, "
                + Remedy.erase(self) + "." + Remedy.thenReplace(self)
                + " To run it as a separate group instead, remove the others' addresses and restart it with"
                + " murmuration.keep-history = " + token + ".";
    }

    static String predecessor(String node, UUID group) {
        return node + " still holds the group " + group + ", from which this one was restored or recovered, and does"
                + " not count toward the quorum.";
    }

    static String superseded(String self, Halt.Superseded halt, String token) {
        return "This group was superseded: an operator has recovered it from a survivor, and it continues as "
                + halt.successor() + " (voters "
                + String.join(", ", halt.members().votingNodes()) + "). This replica"
                + " serves nothing and keeps its data, which may include commands that the survivor lacked."
                + " Once you no longer need it, " + Remedy.erase(self) + "." + Remedy.thenAdd()
                + " If the recovery was a mistake, stop the"
                + " recovered group's nodes and restart this one with murmuration.keep-history = " + token + ".";
    }

    static String restoring(List<String> missing) {
        return missing.isEmpty()
                ? "The restored group is being bootstrapped."
                : "The restored group starts once every member has the backup; still missing: "
                        + String.join(", ", missing)
                        + ". Run murmuration restore for them with the same file and options, and start them.";
    }

    static String otherBackup(String node) {
        return node
                + " has restored another backup, or used other values of --members or --advance-index. Run murmuration"
                + " restore with the same file and options for all members." + NEW_DIRECTORY;
    }

    static String notRestored(String node, UUID group) {
        return node + " is to be a member of the restored group, but still belongs to the group " + group
                + ". To join that group instead, " + Remedy.forceErase("this node") + "." + Remedy.thenAdd()
                + " Otherwise stop " + node + ", and restore the backup there." + NEW_DIRECTORY;
    }

    static String restoredBefore(String self, String node, UUID group) {
        return node + " belongs to a group that has already started from this backup (" + group
                + "). To join it, run " + Remedy.command("members replace " + self) + ", or "
                + Remedy.command("members add " + self)
                + " if it is not a member. To start from the backup again, stop all its members"
                + " and restore each." + NEW_DIRECTORY;
    }

    static String lacksBackup(String self, Collection<String> restored) {
        return self + " has no data of this group, while a backup was restored on " + String.join(", ", restored)
                + ". If " + self + " is among its --members, stop it and run murmuration restore for it too."
                + NEW_DIRECTORY;
    }

    static String fork(
            String self,
            Halt.Fork fork,
            Map<String, FoundingRpc.Forked> reports,
            @Nullable String continuedBy,
            @Nullable String token) {
        long to =
                reports.values().stream().mapToLong(each -> each.last().index()).reduce(fork.from(), Math::max);
        String logs = reports.entrySet().stream()
                .map(each -> each.getKey() + " ends at " + each.getValue().last() + branch(each.getValue()))
                .collect(Collectors.joining("; "));
        String remedy = continuedBy != null
                ? continuedBy + " continues the group without this node, so " + Remedy.erase(self) + "."
                : token == null
                        ? "This node is not a voter or has no state. Choose another node's history, and "
                                + Remedy.erase(self) + "."
                        : "To keep the history of " + self + ", restart it with murmuration.keep-history = " + token
                                + ", and " + Remedy.erase("each other member") + ".";
        return String.format(
                Locale.ROOT,
                "The log has forked: members hold different histories from index %,d to %,d, as after a node is"
                        + " restored from a copy. %s This replica serves nothing and keeps its data (%s). %s",
                fork.from(),
                to,
                fork.evidence(),
                logs,
                remedy + Remedy.thenAdd());
    }

    private static String branch(FoundingRpc.Forked report) {
        return report.branch() == Epoch.NO_NONCE
                ? ""
                : " on branch " + HexFormat.of().toHexDigits((short) report.branch());
    }
}
