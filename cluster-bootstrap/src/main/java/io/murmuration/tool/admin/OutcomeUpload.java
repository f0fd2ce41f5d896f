package io.murmuration.tool.admin;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.GroupDocuments.Completed;
import io.murmuration.codec.ValueJson;
import io.murmuration.core.apply.rows.ListedOutcome;
import io.murmuration.tool.admin.StoreCommand.Store;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.RemoteCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stores the list of effects of a restore in the restored groups. They ignore what they have, so it can be repeated.
 */
final class OutcomeUpload {
    /** With one more outcome, a request stays below its limit of 64 KiB. */
    private static final int BATCH_CHARS = 16 << 10;

    /** Stands for the file if the operator accepts the repetitions. */
    private static final String NONE = "none";

    private static final Pattern SHARD = Pattern.compile("(.+)-([0-9]{1,5})-of-[0-9]+.*");

    private final RemoteCommand command;
    private final Store store;
    private final Path list;
    private final Map<Integer, StringBuilder> batches = new TreeMap<>();
    private long count;
    private boolean sharded;

    /** By group, the words of the list's last line, which name its backup. Empty if the list does not end with it. */
    private final Map<String, String> end = new TreeMap<>();

    OutcomeUpload(RemoteCommand command, Store store, Path list) {
        this.command = command;
        this.store = store;
        this.list = list;
    }

    /** Refuses a list that is malformed or incomplete, or belongs to another service. */
    void check() {
        BiConsumer<String, String> check =
                (group, outcome) -> sharded |= shardOf(group) >= 0 && !group.equals(store.name());
        read(check);
        end.forEach(check);
        if (!end.isEmpty() && end.keySet().stream().allMatch(group -> shardOf(group) < 0)) {
            throw CommandException.unusable(list + " is of a service that has no shard " + store.name()
                    + ". Name the list of its own backup. Nothing was released.");
        }
    }

    /** Whether the checked list is for all shards of a service. */
    boolean isSharded() {
        return sharded;
    }

    /** Returns the number of outcomes. */
    long run() {
        read((group, outcome) -> add(shardOf(group), outcome));
        end.forEach((group, naming) -> append(shardOf(group), naming));
        batches.keySet().forEach(this::send);
        send(Output.object());
        return count;
    }

    private void read(BiConsumer<String, String> groupAndOutcome) {
        if (list.toString().equals(NONE)) {
            return;
        }
        try (JsonParser in = ValueJson.FACTORY.createParser(Files.newInputStream(list))) {
            for (JsonToken start = in.nextToken(); start != null; start = in.nextToken()) {
                Map<String, String> fields = new TreeMap<>();
                end.clear();
                while (start == JsonToken.START_OBJECT && in.nextToken() == JsonToken.FIELD_NAME) {
                    String name = in.currentName();
                    if (in.nextToken() == JsonToken.VALUE_STRING && name.matches("group|advice|match")) {
                        fields.put(name, in.getText());
                    } else if (in.isExpectedStartObjectToken() && name.equals("end")) {
                        readEnd(in);
                    }
                    in.skipChildren();
                }
                String group = fields.get("group");
                String outcome = fields.get("match");
                if (group == null
                        || !fields.containsKey("advice")
                        || (outcome != null && ListedOutcome.parse(outcome) == null)) {
                    throw malformed(in.currentLocation().getLineNr());
                } else if (outcome != null) {
                    groupAndOutcome.accept(group, outcome);
                }
            }
        } catch (JsonProcessingException notJson) {
            throw malformed(
                    notJson.getLocation() == null ? 1 : notJson.getLocation().getLineNr());
        } catch (IOException unreadable) {
            throw CommandException.unusable("--outcomes cannot read " + list + " (" + unreadable + "). Name the file"
                    + " BACKUP.effects.jsonl that the restore has written. Nothing was released.");
        }
        if (end.isEmpty()) {
            throw CommandException.unusable(list + " lacks its last line, which has the field \"end\", so it is"
                    + " incomplete or from an earlier release. Copy it again, or write it again with restore --until,"
                    + " and follow the steps that it prints. Nothing was released.");
        }
    }

    private void readEnd(JsonParser in) throws IOException {
        while (in.nextToken() == JsonToken.FIELD_NAME) {
            String group = in.currentName();
            String naming = in.nextTextValue();
            if (naming == null || ListedOutcome.parse(naming) == null) {
                throw malformed(in.currentLocation().getLineNr());
            }
            end.put(group, naming);
        }
    }

    private CommandException malformed(int line) {
        return CommandException.unusable("Line " + line + " of " + list + " is not from a list of effects of this"
                + " release. Name the file BACKUP.effects.jsonl that \"murmuration undo\" or \"murmuration restore"
                + " --until\" has written. Nothing was released.");
    }

    /** Returns -1 for another shard than the one that is being released. */
    private int shardOf(String group) {
        Matcher shard = SHARD.matcher(group);
        Matcher released = SHARD.matcher(store.name());
        if (group.equals(store.name())) {
            return 0;
        } else if (shard.matches() && shard.group(1).equals(store.name())) {
            return Integer.parseInt(shard.group(2));
        } else if (shard.matches() && released.matches() && shard.group(1).equals(released.group(1))) {
            return -1;
        }
        throw CommandException.unusable(
                list + " has effects of the group " + Output.object().textNode(group) + ", which is not part of "
                        + store.name() + ". Name the list of its own backup. Nothing was released.");
    }

    private void add(int shard, String outcome) {
        if (shard >= 0) {
            count++;
            append(shard, outcome);
        }
    }

    private void append(int shard, String word) {
        if (shard >= 0) {
            StringBuilder batch = batches.computeIfAbsent(shard, first -> new StringBuilder());
            batch.append(batch.isEmpty() ? "" : " ").append(word);
            if (batch.length() >= BATCH_CHARS) {
                send(shard);
                command.progress(String.format(Locale.ROOT, "Storing the outcomes: %,d.", count));
            }
        }
    }

    private void send(int shard) {
        StringBuilder batch = batches.getOrDefault(shard, new StringBuilder());
        if (!batch.isEmpty()) {
            send(Output.object().put("shard", shard).put("outcomes", batch.toString()));
            batch.setLength(0);
        }
    }

    private void send(ObjectNode request) {
        try {
            command.restartTimeout();
            command.changeQuietly(store.node(), store.path("outcomes"), request, Completed.class);
        } catch (CommandException failure) {
            String old = failure.code().equals("unknown_route")
                    ? " The release on that node cannot store outcomes. Upgrade the nodes, and keep the"
                            + " effects held until then."
                    : "";
            String others = sharded && old.isEmpty() && !failure.code().equals("declined")
                    ? " If a shard stays unavailable, release each of the others by its name, with --group SHARD"
                            + " --confirm SHARD in place of the service's."
                    : "";
            throw failure.withMessage(failure.getMessage() + old + " Nothing was released." + others);
        }
    }
}
