package io.murmuration.actor;

import io.murmuration.actor.cbor.CborMapping;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.actor.format.BinaryInput;
import io.murmuration.actor.format.MalformedException;
import io.murmuration.actor.format.RecordSerializer;
import io.murmuration.actor.format.SnapshotFormat;
import io.murmuration.codec.GroupCodec;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.machine.Command;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.pekko.PekkoInternals;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Decodes stored journal records, snapshot headers and commands without a running group, for tools that inspect a
 * journal. Replicas never use it, because it loads the class that a stored manifest names. It decodes such a class only
 * if it is a {@link Command}. Thread-safe.
 */
public final class StoredForms {
    private static final RecordSerializer RECORDS = new RecordSerializer();

    private final Serialization serialization;
    private final CborSerializer cbor;
    private final ClassLoader loader;
    private final Map<String, CborMapping> forms = new ConcurrentHashMap<>();

    /** The header of a stored snapshot. */
    public record SnapshotHead(UUID group, EntryId last, Members members) {}

    private StoredForms(Serialization serialization, CborSerializer cbor, ClassLoader loader) {
        this.serialization = serialization;
        this.cbor = cbor;
        this.loader = loader;
    }

    /**
     * Creates a reader that decodes commands with an ActorSystem's serialization. The system need not run any group.
     *
     * @param system the ActorSystem whose serializers and class loader are used
     */
    public static StoredForms of(ClassicActorSystemProvider system) {
        ActorSystem classic = system.classicSystem();
        Serialization serialization = SerializationExtension.get(classic);
        CollectionConverters.asJava(serialization.serializerByIdentity()).values().stream()
                .map(PekkoInternals::jacksonMapper)
                .filter(Objects::nonNull)
                .forEach(Parsers::stopSharingNames);
        return new StoredForms(
                serialization,
                CborSerializer.of(serialization),
                ((ExtendedActorSystem) classic).dynamicAccess().classLoader());
    }

    /**
     * Decodes a record of a replica's journal. Needs no ActorSystem.
     *
     * @param serializer the identifier of the serializer that wrote it
     * @throws CodecException if the bytes are not a valid record, or have an unsupported version
     */
    public static StoreRecord record(int serializer, String manifest, byte[] bytes) {
        if (serializer != RecordSerializer.IDENTIFIER) {
            throw new CodecException(
                    "Bytes of serializer " + serializer + " are not a replica's journal record, which uses serializer "
                            + RecordSerializer.IDENTIFIER + ".",
                    null);
        }
        try {
            return (StoreRecord) RECORDS.fromBinary(bytes, manifest);
        } catch (NotSerializableException e) {
            throw new CodecException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Decodes the header of a stored snapshot. Needs no ActorSystem.
     *
     * @param beginning the snapshot's first bytes; a few hundred per member are enough
     * @throws CodecException if the bytes are not a replica's snapshot, or have an unsupported version
     */
    public static SnapshotHead snapshotHead(ByteBuffer beginning) {
        try {
            SnapshotFormat.Head head = SnapshotFormat.head(new BinaryInput(TableEnvelope.fromHead(beginning)));
            return new SnapshotHead(head.group(), head.last(), head.members());
        } catch (MalformedException | IllegalArgumentException e) {
            throw new CodecException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Decodes the work that a snapshot holds, from first bytes that {@link #snapshotHead} has accepted. */
    public static Set<HeldWork> heldWork(ByteBuffer beginning) {
        return SnapshotFormat.heldWork(new BinaryInput(TableEnvelope.fromHead(beginning)));
    }

    /**
     * Checks whether {@code murmuration-cbor} wrote a command. If so, its bytes can be read as CBOR without its class.
     */
    public static boolean isCbor(Encoded command) {
        return command.serializer() == CborSerializer.IDENTIFIER;
    }

    /**
     * Decodes a command. Its class must be on the class path, as must any serializer that the configuration binds it
     * to.
     *
     * @throws CodecException if it cannot be decoded; the message gives the reason
     */
    public Object command(Encoded command) {
        try {
            return isCbor(command)
                    ? formOf(GroupCodec.typeOf(command.manifest())).read(command.bytes())
                    : serialization
                            .deserialize(command.bytes(), command.serializer(), command.manifest())
                            .get();
        } catch (CodecException e) {
            throw e;
        } catch (ClassNotFoundException e) {
            throw new CodecException(
                    "The class " + GroupCodec.typeOf(command.manifest()) + " is not on the class path.", e);
        } catch (Exception | LinkageError e) {
            throw new CodecException(
                    "Bytes of serializer " + command.serializer() + " and manifest \"" + command.manifest()
                            + "\" cannot be read: " + e.getMessage(),
                    e);
        }
    }

    private CborMapping formOf(String manifest) throws ClassNotFoundException {
        CborMapping form = forms.get(manifest);
        if (form == null) {
            form = cbor.migrations().resolve(manifest, name -> find(name) != null, this::commandForm);
            if (form == null) {
                throw new ClassNotFoundException(manifest);
            }
            forms.put(manifest, form);
        }
        return form;
    }

    private @Nullable CborMapping commandForm(String name) {
        Class<?> type = find(name);
        if (type != null && !Command.class.isAssignableFrom(type)) {
            throw new CodecException(name + " is not a Command, so it is not decoded.", null);
        }
        return type == null ? null : cbor.form(cbor.mapper().constructType(type));
    }

    /** Loads the class without initializing it, so none of its code runs before it is known to be a command. */
    private @Nullable Class<?> find(String name) {
        try {
            return Class.forName(name, false, loader);
        } catch (ClassNotFoundException absent) {
            return null;
        }
    }
}
