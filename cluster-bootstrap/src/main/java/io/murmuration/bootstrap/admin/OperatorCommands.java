package io.murmuration.bootstrap.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.bootstrap.health.ReplicaSurvey;
import io.murmuration.codec.ValueJson;
import io.murmuration.codec.json.BadValue;
import io.murmuration.core.apply.entities.RowCodec;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.text.Printable;
import io.murmuration.data.DataAccess;
import io.murmuration.data.KeyRoomQuery;
import io.murmuration.data.PreviewQuery;
import io.murmuration.machine.Command;
import io.murmuration.machine.Keys;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.FeedAccess;
import io.murmuration.machine.internal.FromCaller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One request of {@code murmuration send}: it checks, previews or applies a batch of commands of one type. Those of one
 * entity are applied one after the other, and none follows one whose outcome is open.
 */
final class OperatorCommands {
    static final int BODY_BYTES_MAX = 4 << 20;

    private static final String SETTING = "murmuration.admin.commands";
    private static final int LINES_MAX = 256;

    private final GroupClient store;
    private final StateMachine<?> machine;
    private final Codec codec;
    private final ValueJson values;
    private final String caller;
    private final long commandBytesMax;
    private final Set<String> allowed;
    private final long deadline;

    /** {@code order} is equal for the commands that must not overtake each other. */
    private record Line(Command<?> command, @Nullable String key, int shard, Object order) {}

    OperatorCommands(GroupClient store, Config config, String caller, Duration timeout) {
        this.store = store;
        this.machine = Objects.requireNonNull(((FeedAccess) store).machine());
        this.codec = ((RowCodec) ((FeedAccess) store).valuesOf(Object.class)).codec();
        this.values = ValueJson.of(codec);
        this.caller = caller;
        this.commandBytesMax = config.getBytes("murmuration.command-bytes-max");
        // A system property or a variable gives a list as text, or as numbered keys.
        this.allowed = new HashSet<>(
                List.of(config.getValue(SETTING).unwrapped().toString().split("[\\s,=\\[\\]{}\"]+", -1)));
        this.deadline = System.nanoTime() + timeout.toNanos();
    }

    CompletionStage<ObjectNode> answer(RequestBody body) {
        body.allowing("type", "action", "separator", "nullable", "lines");
        CommandFields reader = new CommandFields(
                typeNamed(body.text("type")),
                values,
                body.has("nullable") ? List.of(body.text("nullable").split(",", -1)) : List.of());
        if (!machine.options().entities() && !machine.options().rejectsOnException()) {
            throw ApiException.declined(store.group() + " has a plain state, so one line whose fold throws would stop"
                    + " all its replicas. Nothing is sent until its machine calls rejectingOnException().");
        }
        String action = body.text("action");
        if (action.equals("describe")) {
            return describe(reader);
        } else if (!List.of("check", "preview", "apply").contains(action)) {
            throw ApiException.badRequest("\"action\" must be describe, check, preview or apply.");
        } else if (action.equals("preview") && !machine.options().entities()) {
            throw ApiException.badRequest("Only the commands of entities have a preview.");
        }
        List<CompletionStage<ObjectNode>> results = new ArrayList<>();
        Map<Object, CompletionStage<ObjectNode>> latest = new HashMap<>();
        for (RequestBody fields : body.objects("lines", LINES_MAX)) {
            Line line;
            try {
                line = read(reader, fields, body.text("separator"));
            } catch (BadValue | Codec.CodecException invalid) {
                results.add(done(outcome("invalid", String.valueOf(invalid.getMessage()))));
                continue;
            }
            results.add(
                    switch (action) {
                        case "check" ->
                            done(Documents.object().put("outcome", "valid").put("shard", line.shard()));
                        case "preview" -> preview(line);
                        default -> latest.compute(line.order(), (order, before) -> applyAfter(before, line));
                    });
        }
        return ReplicaSurvey.all(results).thenApply(all -> {
            ObjectNode json = Documents.object();
            json.putArray("results").addAll(all);
            return json;
        });
    }

    private Class<?> typeNamed(String name) {
        List<Class<?>> permitted = machine.commands().stream()
                .filter(type -> !type.getName().startsWith(Command.class.getPackageName() + ".internal."))
                .filter(type -> allowed.contains("*") || namesOf(type).stream().anyMatch(allowed::contains))
                .<Class<?>>map(type -> type)
                .toList();
        List<Class<?>> found =
                permitted.stream().filter(type -> namesOf(type).contains(name)).toList();
        if (found.size() > 1) {
            throw ApiException.badRequest(
                    "Name one of " + found.stream().map(Class::getName).sorted().toList() + ".");
        } else if (found.isEmpty()) {
            throw ApiException.declined(store.group() + " has no command " + Printable.quoted(name)
                    + " that operators may send. "
                    + SETTING + " on this node allows "
                    + permitted.stream().map(Class::getSimpleName).sorted().toList()
                    + ". To allow another, add it there, and restart the node.");
        } else if (found.get(0).isEnum()) {
            throw ApiException.badRequest(name + " is an enum, which has no fields. Declare a record.");
        }
        return found.get(0);
    }

    private static List<String> namesOf(Class<?> type) {
        return List.of(type.getSimpleName(), type.getName(), type.getName().replace('$', '.'));
    }

    private CompletionStage<ObjectNode> describe(CommandFields reader) {
        DataAccess data = (DataAccess) store;
        List<CompletionStage<ObjectNode>> rooms = IntStream.range(0, data.shards())
                .mapToObj(shard -> data.inspect(shard, new KeyRoomQuery(), left())
                        .handle((json, failure) -> failure == null
                                ? DataRoutes.parse(json)
                                : Documents.object().put("error", ApiException.messageOf(failure))))
                .toList();
        return ReplicaSurvey.all(rooms).thenApply(all -> {
            ObjectNode json =
                    Documents.object().put("entities", machine.options().entities());
            reader.names().forEach(json.putArray("fields")::add);
            json.putArray("keyRoom").addAll(all);
            return json;
        });
    }

    private Line read(CommandFields reader, RequestBody line, String separator) {
        String key = line.allowing("key", "fields").has("key") ? line.text("key") : null;
        if (key != null && !Keys.isValid(key)) {
            throw ApiException.badRequest("An idempotency key must have 1 to " + Keys.LENGTH_MAX + " characters.");
        }
        Command<?> command = reader.read(line.texts("fields"), separator);
        int bytes = codec.encode(command).size();
        if (bytes > commandBytesMax) {
            throw new BadValue(String.format(
                    Locale.ROOT,
                    "The command has %,d bytes, and murmuration.command-bytes-max is %,d.",
                    bytes,
                    commandBytesMax));
        }
        int shard = ((FeedAccess) store).shardFor(command);
        if (shard == FeedAccess.ALL_SHARDS) {
            throw new BadValue("The command has no valid key.");
        }
        EntityState<?> entities = EntityState.in(machine.initial());
        Object order = entities == null ? shard : entities.schema().keyOf(command);
        if (order == null) {
            throw new BadValue(
                    "The key of its entity must have 1 to " + Keys.LENGTH_MAX + " characters of valid Unicode.");
        }
        return new Line(command, key, shard, order);
    }

    private CompletionStage<ObjectNode> preview(Line line) {
        PreviewQuery query = new PreviewQuery(codec.encode(line.command()), caller, System.currentTimeMillis());
        return ((DataAccess) store)
                .inspect(line.shard(), query, left())
                .handle((json, failure) -> failure == null
                        ? DataRoutes.parse(json)
                        : outcome("not-applied", ApiException.messageOf(failure)));
    }

    private CompletionStage<ObjectNode> applyAfter(@Nullable CompletionStage<ObjectNode> before, Line line) {
        return before == null
                ? apply(line)
                : before.thenCompose(earlier -> List.of("applied", "rejected")
                                .contains(earlier.path("outcome").asText())
                        ? apply(line)
                        : done(outcome("not-applied", "An earlier line of its entity has no outcome yet.")));
    }

    private CompletionStage<ObjectNode> apply(Line line) {
        // Without a key, a command that is sent just before the deadline would needlessly stay unknown.
        if (deadline - System.nanoTime() < TimeUnit.SECONDS.toNanos(1)) {
            return done(outcome("not-applied", "The earlier lines of its entity have used up the request's time."));
        }
        Command<?> command = new FromCaller<>(caller, line.command());
        CompletionStage<?> reply =
                line.key() == null ? store.ask(command, left()) : store.ask(line.key(), command, left());
        return reply.handle((value, failure) ->
                failure == null ? PreviewQuery.applied(value, values) : outcomeOf(ApiException.unwrap(failure)));
    }

    private ObjectNode outcomeOf(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof OutcomeUnknownException.ReplyLost) {
            return outcome("applied", message);
        } else if (failure instanceof NotAppliedException.KeyReused) {
            return outcome("unknown", "An earlier release has received this line as another command. " + message);
        } else if (failure instanceof NotAppliedException.Rejected rejected) {
            return PreviewQuery.rejected(rejected.reason());
        } else if (failure instanceof NotAppliedException.TooLarge) {
            return PreviewQuery.rejected(message);
        }
        return outcome(failure instanceof NotAppliedException ? "not-applied" : "unknown", message);
    }

    private Duration left() {
        return Duration.ofNanos(Math.max(1, deadline - System.nanoTime()));
    }

    private static ObjectNode outcome(String word, String reason) {
        return Documents.object().put("outcome", word).put("reason", reason);
    }

    private static CompletionStage<ObjectNode> done(ObjectNode result) {
        return CompletableFuture.completedStage(result);
    }
}
