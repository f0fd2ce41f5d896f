package io.murmuration.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.codec.cbor.InstanceFields;
import io.murmuration.core.apply.schema.DeclaredSchema;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Command;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.EntitySchema;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Kind;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.StoredSchema;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * What a release of a machine of entities means by its data, beyond the fields of its types. The stored schema keeps it
 * for {@code check-release}, and a node only compares it with its own. A value is kept in its encoded form, so that a
 * later release reads it through its aliases and migrations. The text is stored, and a reader skips the topics that it
 * does not know.
 *
 * @param items the fields of each item, by its topic, a space and its name
 */
public record ReleaseFacts(Map<String, List<String>> items) {
    /**
     * They share a log entry with the description. Beyond this size, samples are abridged, and then topics left out,
     * the last one first.
     */
    private static final int TEXT_CHARS_MAX = 16 << 10;

    private static final int VALUE_BYTES_MAX = 4 << 10;

    /** The largest prime with four digits in base 36. */
    private static final int HASHES = 1_679_609;

    /** The names are stored. */
    public enum Topic {
        /** The partition rule, under an empty name. */
        PARTITIONS,
        /**
         * How idempotency keys are kept: milliseconds, bytes, and whether new ones are refused. The name {@code feed}
         * has the first two for events.
         */
        RETENTION,
        /** A type with Jackson annotations and their hash. The empty name says that this topic is recorded. */
        ANNOTATIONS,
        /** A version of a migrated type that the release reads, as {@code type@version}. */
        READS,
        /** A command, with the types of its reply and its rejection. */
        COMMAND,
        /** An effect or a sent command. */
        EFFECT,
        /** A command whose answer has a fold. */
        REQUEST,
        /** A kind, with its initial entity. */
        INITIAL,
        /** A command, with the kind and the key of a sample, and that sample. */
        KEY,
        /** The same for a sample with unusual values. */
        UNUSUAL_KEY,
        /** The same for each enum constant that changes the key, as the command, a space and a number. */
        CONSTANT_KEY,
        /** A type with samples of its migration, and a hash of that migration's code. */
        MIGRATION_CODE,
        /**
         * A made-up value of an earlier version and what its migration makes of it, each after its manifest. The name
         * is the type, the version and a number.
         */
        MIGRATION,
        /** The same for further values of that version. */
        MIGRATION_VARIANT
    }

    /** Describes a release. This runs its constructors and key functions on made-up values. */
    public static ReleaseFacts of(StateMachine<?> machine, Codec codec) {
        EntitySchema<?> schema =
                Objects.requireNonNull(EntityState.in(machine.initial())).schema();
        Kinds kinds = Kinds.of(schema);
        ReleaseFacts facts = new ReleaseFacts(new TreeMap<>());
        facts.put(Topic.PARTITIONS, "", List.of(kinds.partitions().toString()));
        MachineOptions options = machine.options();
        facts.put(
                Topic.RETENTION,
                "",
                List.of(
                        Long.toString(options.retention().time().toMillis()),
                        Long.toString(options.retention().bytes()),
                        Boolean.toString(options.refusesKeys())));
        MachineOptions.Publishing feed = options.publishing();
        if (feed != null) {
            facts.put(
                    Topic.RETENTION,
                    "feed",
                    List.of(Long.toString(feed.time().toMillis()), Long.toString(feed.bytes())));
        }
        facts.put(Topic.ANNOTATIONS, "", List.of());
        codec.annotationHashes().forEach((type, hash) -> facts.put(Topic.ANNOTATIONS, type, List.of(hash)));
        codec.types().stream()
                .filter(name -> name.matches("[^~]+@[0-9]+"))
                .forEach(name -> facts.put(Topic.READS, name, List.of()));
        for (Class<?> command : own(machine.commands(), codec)) {
            String name = codec.storedName(command);
            facts.put(
                    Topic.COMMAND,
                    name,
                    List.of(argumentOf(command, Command.class, codec), argumentOf(command, Rejects.class, codec)));
            facts.putKeys(name, new SampleCommand(command, -1), sample -> routed(sample, schema, codec));
        }
        Stream.of(machine.options().effects(), machine.spi().relayed())
                .flatMap(types -> own(types, codec).stream())
                .forEach(type -> facts.put(Topic.EFFECT, codec.storedName(type), List.of()));
        kinds.requested().forEach(type -> facts.put(Topic.REQUEST, codec.storedName(type), List.of()));
        for (Kind kind : kinds.all()) {
            facts.put(Topic.INITIAL, kind.name(), attempt(() -> fieldsOf(codec.encode(kind.initial()))));
        }
        return facts;
    }

    private void putKeys(
            String command, SampleCommand samples, Function<@Nullable Object, @Nullable List<String>> route) {
        List<String> plain = attempt(() -> route.apply(samples.with("")));
        put(Topic.KEY, command, plain);
        put(Topic.UNUSUAL_KEY, command, attempt(() -> route.apply(samples.unusual())));
        Set<String> keys = new HashSet<>(plain == null ? List.of() : List.of(plain.get(1)));
        for (Object sample : Objects.requireNonNullElse(attempt(samples::withOtherConstants), List.of())) {
            List<String> other = attempt(() -> route.apply(sample));
            if (other != null && keys.add(other.get(1))) {
                put(Topic.CONSTANT_KEY, command + " " + keys.size(), other);
            }
        }
    }

    /** What stands for a sample in a large release: the hashes of its owner and of its value. */
    public static List<String> abridged(List<String> sample) {
        return Stream.of(sample.subList(0, 2), sample.subList(2, sample.size()))
                .map(fields -> Integer.toString(Math.floorMod(fields.hashCode(), HASHES), Character.MAX_RADIX))
                .toList();
    }

    /** Whether the fields of a sample are the result of {@link #abridged}. */
    public static boolean isAbridged(List<String> sample) {
        return sample.size() == 2;
    }

    /** Leaves out the framework's types, which differ between a group and a shard. */
    private static List<Class<?>> own(Collection<Class<?>> types, Codec codec) {
        return types.stream()
                .filter(type -> InstanceFields.isJdk(type) || codec.typeShapes().containsKey(codec.storedName(type)))
                .toList();
    }

    void put(Topic topic, String name, @Nullable List<String> fields) {
        if (fields != null) {
            items.put(topic + " " + name, fields);
        }
    }

    private static String argumentOf(Class<?> command, Class<?> generic, Codec codec) {
        JavaType[] found = TypeFactory.defaultInstance().constructType(command).findTypeParameters(generic);
        return found.length == 0 ? "" : nameOf(found[0], codec);
    }

    private static String nameOf(JavaType type, Codec codec) {
        if (type.isArrayType()) {
            return nameOf(type.getContentType(), codec) + "[]";
        }
        String arguments = type.getBindings().getTypeParameters().stream()
                .map(each -> nameOf(each, codec))
                .collect(Collectors.joining(","));
        return codec.storedName(type.getRawClass()) + (arguments.isEmpty() ? "" : "<" + arguments + ">");
    }

    private static @Nullable List<String> routed(@Nullable Object sample, EntitySchema<?> schema, Codec codec) {
        Kind kind = sample == null ? null : Kinds.of(schema).ofCommand(sample);
        String key = sample == null || kind == null ? null : schema.keyOf(sample);
        List<String> value = sample == null ? null : fieldsOf(codec.encode(sample));
        return kind == null || key == null || value == null
                ? null
                : Stream.concat(Stream.of(kind.name(), key), value.stream()).toList();
    }

    private static @Nullable List<String> fieldsOf(Encoded value) {
        return value.bytes().length > VALUE_BYTES_MAX
                ? null
                : List.of(
                        Integer.toString(value.serializer()),
                        value.manifest(),
                        HexFormat.of().formatHex(value.bytes()));
    }

    /** The value with which the fields of an initial entity or a sample end. */
    public static Encoded valueIn(List<String> fields) {
        int at = fields.size() - 3;
        return new Encoded(
                Integer.parseInt(fields.get(at)),
                fields.get(at + 1),
                HexFormat.of().parseHex(fields.get(at + 2)));
    }

    /** Returns null if the application's code throws, as it may for a value that it does not expect. */
    public static <T> @Nullable T attempt(Supplier<@Nullable T> code) {
        try {
            return code.get();
        } catch (Throwable unexpected) {
            ApplicationErrors.rethrowIfFatal(unexpected);
            return null;
        }
    }

    /** The fields of a topic's items, by name. */
    public Map<String, List<String>> about(Topic topic) {
        String prefix = topic + " ";
        Map<String, List<String>> found = new TreeMap<>();
        items.forEach((item, fields) -> {
            if (item.startsWith(prefix)) {
                found.put(item.substring(prefix.length()), fields);
            }
        });
        return found;
    }

    /** See {@link Codec#samplesBeyond}. */
    String samplesBeyond(ReleaseFacts adopted, String earlier) {
        ReleaseFacts kept = parse(earlier);
        Map<String, String> adoptedForms = adopted.migratedForms();
        Map<String, String> keptForms = kept.migratedForms();
        ReleaseFacts added = new ReleaseFacts(new TreeMap<>());
        migratedForms().forEach((type, form) -> {
            if (!form.equals(adoptedForms.get(type))) {
                (form.equals(keptForms.get(type)) ? kept : this).copySamples(type, added);
            }
        });
        return added.equals(kept) ? earlier : added.items.isEmpty() ? "" : added.text();
    }

    /** By each type with samples, the manifest of their results, which has the versions of its migrations. */
    private Map<String, String> migratedForms() {
        Map<String, String> forms = new TreeMap<>();
        about(Topic.MIGRATION).forEach((name, sample) -> forms.put(name.split(" ", -1)[0], sample.get(2)));
        return forms;
    }

    private void copySamples(String type, ReleaseFacts to) {
        for (Topic topic : List.of(Topic.MIGRATION_CODE, Topic.MIGRATION, Topic.MIGRATION_VARIANT)) {
            about(topic).forEach((name, fields) -> {
                if (name.split(" ", -1)[0].equals(type)) {
                    to.put(topic, name, fields);
                }
            });
        }
    }

    /** The stored form, which is one word. */
    String text() {
        Map<String, List<String>> kept = new TreeMap<>(items);
        String text = packed(kept);
        if (text.length() > TEXT_CHARS_MAX) {
            about(Topic.MIGRATION_VARIANT).keySet().forEach(name -> kept.remove(Topic.MIGRATION_VARIANT + " " + name));
            text = packed(kept);
        }
        if (text.length() > TEXT_CHARS_MAX) {
            Stream.of(Topic.KEY, Topic.UNUSUAL_KEY, Topic.CONSTANT_KEY)
                    .forEach(topic ->
                            about(topic).forEach((name, sample) -> kept.put(topic + " " + name, abridged(sample))));
            text = packed(kept);
        }
        for (int last = Topic.values().length - 1; text.length() > TEXT_CHARS_MAX; last--) {
            String prefix = Topic.values()[last] + " ";
            kept.keySet().removeIf(item -> item.startsWith(prefix));
            text = packed(kept);
        }
        return text;
    }

    private static String packed(Map<String, List<String>> items) {
        String lines = items.entrySet().stream()
                .map(item -> Stream.concat(Stream.of(item.getKey()), item.getValue().stream())
                        .map(field -> URLEncoder.encode(field, UTF_8))
                        .collect(Collectors.joining("\t")))
                .collect(Collectors.joining("\n"));
        return Base64.getEncoder()
                .encodeToString(bytesOf(new DeflaterInputStream(new ByteArrayInputStream(lines.getBytes(UTF_8)))));
    }

    /** Those of the last release that all running voters have had. They are empty below feature level 8. */
    public static ReleaseFacts in(@Nullable StoredSchema schema) {
        return parse(DeclaredSchema.recorded(schema, DeclaredSchema.FACTS));
    }

    /** The {@link DeclaredSchema#SAMPLES} of a later release, which has not written anything. */
    public static ReleaseFacts samplesIn(@Nullable StoredSchema schema) {
        return parse(DeclaredSchema.recorded(schema, DeclaredSchema.SAMPLES));
    }

    /** Reverses {@link #text}. */
    static ReleaseFacts parse(String text) {
        Map<String, List<String>> items = new TreeMap<>();
        if (!text.isEmpty()) {
            byte[] packed = Base64.getDecoder().decode(text);
            new String(bytesOf(new InflaterInputStream(new ByteArrayInputStream(packed))), UTF_8)
                    .lines()
                    .map(line -> Stream.of(line.split("\t", -1))
                            .map(field -> URLDecoder.decode(field, UTF_8))
                            .toList())
                    .forEach(fields -> items.put(fields.get(0), fields.subList(1, fields.size())));
        }
        return new ReleaseFacts(items);
    }

    private static byte[] bytesOf(InputStream stream) {
        try (stream) {
            return stream.readAllBytes();
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }
}
