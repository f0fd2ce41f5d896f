package io.murmuration.machine.internal;

import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.util.HexFormat;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A machine's partition rule. The partition of a key is the text before its first separator, which may be empty, or the
 * whole key if it has none. Shards and indices are laid out by it, so that must never change.
 *
 * @param separator an ASCII punctuation character, or 0 if the machine has no partitions
 */
public record Partitions(char separator) {
    /** The rule of a machine without partitions. */
    public static final Partitions NONE = new Partitions('\0');

    /** Matches any {@link #suffix}, and captures nothing. */
    public static final String SUFFIX = "(?:-p[2-7][0-9a-f])?";

    private static final Pattern SHARD = Pattern.compile(".+-[0-9]+-of-[0-9]+-p([2-7][0-9a-f])");

    /** A query with which the framework reads a page for one of the application's. */
    public interface RangeRead {
        /** The kind, table or index. */
        PageSource source();

        /** The range in it. */
        KeyRange positions();
    }

    /** The rule with a separator, which it checks. */
    public static Partitions at(char separator) {
        if (separator <= ' ' || separator > '~' || Character.isLetterOrDigit(separator)) {
            throw new IllegalArgumentException(String.format(
                    "U+%04X cannot separate partitions. Use an ASCII punctuation character, such as '/' or ':'.",
                    (int) separator));
        }
        return new Partitions(separator);
    }

    /** The rule of any machine, including a shard's. */
    public static Partitions of(StateMachine<?> machine) {
        EntityState<?> entities = EntityState.in(machine.initial());
        return entities == null ? NONE : Kinds.of(entities.schema()).partitions();
    }

    /** The rule in the name of a shard's group. */
    public static Partitions ofGroup(String group) {
        Matcher name = SHARD.matcher(group);
        return name.matches() ? new Partitions((char) HexFormat.fromHexDigits(name.group(1))) : NONE;
    }

    /**
     * The only partition that a command or query of an application's machine can read or change. It is null if the
     * request is unconfined or unknown, its key is null, or the machine has no partitions. This runs the application's
     * key or range function, and throws what that throws.
     */
    public static @Nullable String ofRequest(StateMachine<?> machine, Object request) {
        EntityState<?> entities = EntityState.in(machine.initial());
        Partitions rule = of(machine);
        if (entities == null || !rule.isDeclared()) {
            return null;
        }
        EntitySchema<?> schema = entities.schema();
        Class<?> type = request instanceof Enum<?> constant ? constant.getDeclaringClass() : request.getClass();
        Kind kind = Kinds.of(schema).ofCommand(request);
        String changed = kind == null ? null : rule.ofKey(kind.key, request);
        if (!(request instanceof Query<?> query) || ((PageQuery.Source) machine.spi()).functionOf(type) == null) {
            return changed;
        }
        Function<Object, String> key = schema.queryKeys().get(type);
        String read = key == null ? rule.ofPage(machine, query) : rule.ofKey(key, query);
        // A class can be both a command and a query, with a key function for each.
        return kind == null || (read != null && read.equals(changed)) ? read : null;
    }

    /**
     * The partition that a request counts toward in a {@link PartitionUsage}, or null if the machine has none. All
     * requests that are not confined to one count toward {@link #unconfined}. This runs application code.
     */
    public static @Nullable String payerOf(@Nullable StateMachine<?> machine, Object request) {
        if (machine == null || !of(machine).isDeclared()) {
            return null;
        }
        String partition;
        try {
            partition = request instanceof RangeRead read
                    ? of(machine).ofRange(read.source(), read.positions())
                    : ofRequest(machine, request);
        } catch (Throwable any) {
            ApplicationErrors.rethrowIfFatal(any);
            partition = null; // The request fails when it runs.
        }
        return partition == null ? of(machine).unconfined() : partition;
    }

    /** A name that no partition has. */
    public String unconfined() {
        return String.valueOf(separator);
    }

    /** Whether the machine has partitions. */
    public boolean isDeclared() {
        return separator != 0;
    }

    /** Ends the names of the shards' groups, so that a node with another rule can neither open nor reach them. */
    public String suffix() {
        return isDeclared() ? "-p" + code() : "";
    }

    /** Stands for the rule in stored names. */
    String code() {
        return Integer.toHexString(separator);
    }

    /** The partition of a key. Without partitions it is the key, so a shard is always chosen by this. */
    public String ofKey(String key) {
        int end = isDeclared() ? key.indexOf(separator) : -1;
        return end < 0 ? key : key.substring(0, end);
    }

    private @Nullable String ofKey(Function<Object, String> function, Object request) {
        String key = function.apply(request);
        return key == null ? null : ofKey(key);
    }

    /** Begins the scoped effect keys of an entity. The second separator tells them from the keys of entities. */
    public String effectPrefix(String entity) {
        return ofKey(entity) + separator + separator;
    }

    /** Whether two keys are in different partitions, which is never so without partitions. */
    public boolean separates(String key, String other) {
        return isDeclared() && !ofKey(key).equals(ofKey(other));
    }

    /** Refuses an event under a key of another partition, whose readers would receive it. */
    public void requirePublishable(String entity, String key, EntityTable table) {
        if (key.isEmpty() || !separates(entity, key)) {
            return;
        }
        String why = Refusals.FOREIGN_EVENT + " The entity " + entity + " publishes it under the key " + key
                + ". Omit the key, or begin it with " + ofKey(entity) + separator + ".";
        if (FoldRules.of(table).keepsWork()) {
            throw Refusals.ofInput(why, null);
        }
        // Without logged results, a replay folds entries from before the machine had partitions.
        if (((Cells) table).isDryRun()) {
            throw Refusals.of(why);
        }
    }

    /** Refuses a range that a fold or query of an entity must not read, even if both are in one shard. */
    void requireReadable(String entity, String partition) {
        if (!checked(partition).equals(ofKey(entity))) {
            throw Refusals.ofRange(Refusals.FOREIGN_PARTITION + " The entity " + entity + " cannot read the partition "
                    + partition + ". Name its own partition, or send a request to an entity of the other.");
        }
    }

    /** Like {@link #ofRequest}, but null for any query that reads no page. */
    public <R> @Nullable String ofPage(StateMachine<?> machine, Query<R> query) {
        PageQuery<?, Object, Query<R>, R> page = isDeclared() ? PageQuery.of(machine, query) : null;
        return page == null ? null : ofPage(page, query);
    }

    <R> @Nullable String ofPage(PageQuery<?, Object, Query<R>, R> page, Query<R> query) {
        PageSource source = page.source().apply(query);
        if (source.listsKind()) {
            return ofRange(page.range().apply(query));
        }
        String partition = source.partition();
        return partition == null ? null : checked(partition);
    }

    private @Nullable String ofRange(PageSource source, KeyRange positions) {
        return source.listsKind() ? ofRange(positions) : source.partition();
    }

    /**
     * The partition of all keys in a range, or null. The upper bound selects it, because a caller's position can only
     * raise the lower one.
     */
    private @Nullable String ofRange(KeyRange range) {
        String until = range.until().orElse("");
        int end = until.indexOf(separator);
        if (end < 0 && !until.isEmpty() && until.charAt(until.length() - 1) == separator + 1) {
            end = until.length() - 1;
        }
        String partition = end < 0 ? null : until.substring(0, end);
        return partition != null && KeyRange.compare(range.from(), partition + separator) >= 0 ? partition : null;
    }

    /** Returns the partition that a range names, or refuses it. */
    String checked(String partition) {
        if (!isDeclared()) {
            throw Refusals.of("The range names a partition, but the machine has none. Add .partitionedAt(...).");
        }
        if (partition.indexOf(separator) >= 0) {
            throw Refusals.ofRange(
                    "Its partition contains '" + separator + "'. Pass only the text before that separator.");
        }
        return partition;
    }

    @Override
    public String toString() {
        return isDeclared() ? "partitions at '" + separator + "'" : "no partitions";
    }
}
