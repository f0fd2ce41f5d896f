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
 * {@code murmuration-cbor}: users' records and sealed types by Jackson, as CBOR. The manifest is the name of a type. It
 * takes only the types that started groups have registered: a manifest is looked up among them and never loaded as a
 * class. Thread-safe.
 */
public class CborSerializer extends SerializerWithStringManifest {
    /** On disk with each command: not configurable. */
    public static final int IDENTIFIER = 7713;

    private static final String NAME = "murmuration-cbor";

    private final ObjectMapper plain;
    private final ObjectMapper mapper;
    private final ObjectMapper sorting;
    private final RoundTrip roundTrip;
    private final Map<String, CborMapping> allowed = new ConcurrentHashMap<>();

    /**
     * Made by Pekko, once for a system.
     *
     * @param system gives the mapper's configuration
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
     * The one of an ActorSystem.
     *
     * @param serialization that system's serialization
     * @return the instance that Pekko made
     * @throws IllegalStateException if another serializer has its identifier
     */
    public static CborSerializer of(Serialization serialization) {
        Option<Serializer> found = serialization.serializerByIdentity().get(IDENTIFIER);
        if (found.isDefined() && found.get() instanceof CborSerializer cbor) {
            return cbor;
        }
        throw new IllegalStateException("The Pekko serializer with the identifier " + IDENTIFIER + " is not "
                + CborSerializer.class.getName() + "; give yours another identifier, and keep Murmuration's"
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
     * How values of a type are written and read. Does not allow the type yet.
     *
     * @param type the type, with its arguments if it is generic
     * @return its form
     */
    public CborMapping form(JavaType type) {
        return new CborMapping(type, plain, mapper, sorting);
    }

    /**
     * Allows types of a group that is being started.
     *
     * @param forms the forms of the types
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
            throw new NotSerializableException(NAME + " takes only the commands, replies and states of groups that were"
                    + " started on this node; " + manifest + " is none of them.");
        }
        return form;
    }
}
