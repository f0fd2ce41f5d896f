package io.murmuration.actor.cbor;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProvider;
import scala.Option;

/**
 * Implements {@code murmuration-cbor}, which serializes the application's records and sealed types as CBOR with
 * Jackson. The manifest is a type name. It is looked up among the types that started groups have registered, and is
 * never loaded as a class. Thread-safe.
 */
public class CborSerializer extends SerializerWithStringManifest {
    /** Stored with each command, so it is not configurable. */
    public static final int IDENTIFIER = 7713;

    private static final String NAME = "murmuration-cbor";

    private final ObjectMapper plain;
    private final ObjectMapper mapper;
    private final ObjectMapper sorting;
    private final RoundTrip roundTrip;
    private final Map<String, CborMapping> allowed = new ConcurrentHashMap<>();

    /**
     * Called by Pekko, once per ActorSystem.
     *
     * @param system provides the mapper's configuration
     */
    protected CborSerializer(ExtendedActorSystem system) {
        this.plain = JacksonObjectMapperProvider.get(system)
                .create(NAME, Optional.of(new CBORFactory()))
                .registerModule(new SealedTypesModule());
        this.mapper = plain.copy().registerModule(new TaggedEncodingModule(plain));
        // The module that is registered last wraps a serializer first, and sorting must be outermost.
        this.sorting = plain.copy().registerModule(new SortedModule()).registerModule(new TaggedEncodingModule(plain));
        this.roundTrip = new RoundTrip(mapper);
    }

    /**
     * Finds the serializer of an ActorSystem.
     *
     * @param serialization that system's serialization
     * @return the instance that Pekko created
     * @throws IllegalStateException if another serializer has its identifier
     */
    public static CborSerializer of(Serialization serialization) {
        Option<Serializer> found = serialization.serializerByIdentity().get(IDENTIFIER);
        if (found.isDefined() && found.get() instanceof CborSerializer cbor) {
            return cbor;
        }
        throw new IllegalStateException("The Pekko serializer with the identifier " + IDENTIFIER + " is not "
                + CborSerializer.class.getName() + ". Give your serializer another identifier, and keep Murmuration's"
                + " reference.conf on the classpath.");
    }

    public ObjectMapper mapper() {
        return mapper;
    }

    /** The mapper without {@link TaggedEncodingModule}. */
    public ObjectMapper plainMapper() {
        return plain;
    }

    public RoundTrip roundTrip() {
        return roundTrip;
    }

    /**
     * Creates the mapping of a type, without registering it.
     *
     * @param type the type, with its arguments if it is generic
     * @return its mapping
     */
    public CborMapping form(JavaType type) {
        return new CborMapping(type, plain, mapper, sorting);
    }

    /**
     * Registers the types of a group that is starting.
     *
     * @param forms the mappings of the types
     */
    public void allow(Collection<CborMapping> forms) {
        forms.forEach(form -> allowed.put(form.manifest(), form));
    }

    @Override
    public int identifier() {
        return IDENTIFIER;
    }

    @Override
    public String manifest(Object value) {
        return SealedTypes.classOf(value).getName();
    }

    @Override
    public byte[] toBinary(Object value) {
        try {
            return allowed(manifest(value)).write(value, WriteMode.BASE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
        try {
            return allowed(manifest).read(bytes);
        } catch (NotSerializableException e) {
            throw e;
        } catch (IOException e) {
            NotSerializableException unreadable =
                    new NotSerializableException(NAME + " cannot read a " + manifest + ": " + e.getMessage());
            unreadable.initCause(e);
            throw unreadable;
        }
    }

    private CborMapping allowed(String manifest) throws NotSerializableException {
        CborMapping form = allowed.get(manifest);
        if (form == null) {
            throw new NotSerializableException(NAME + " accepts only the commands, replies and states of groups that"
                    + " were started on this node; " + manifest + " is not one of them.");
        }
        return form;
    }
}
