package io.murmuration.actor.cbor;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.murmuration.codec.cbor.AliasModule;
import io.murmuration.codec.cbor.DataClassModule;
import io.murmuration.codec.cbor.JsonScalars;
import io.murmuration.codec.cbor.MigrationModule;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.codec.cbor.ReleasedRecords;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.codec.cbor.SealedTypesModule;
import io.murmuration.codec.cbor.SortedModule;
import io.murmuration.codec.cbor.TaggedEncodingModule;
import io.murmuration.codec.cbor.WriteMode;
import io.murmuration.core.model.Codec;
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
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * Implements {@code murmuration-cbor}, which serializes the application's records and sealed types as CBOR with
 * Jackson. The manifest is a type name. It is looked up among the types that started groups have registered, and is
 * never loaded as a class. Thread-safe.
 */
public final class CborSerializer extends SerializerWithStringManifest {
    /** Stored with each command, so it is not configurable. */
    public static final int IDENTIFIER = 7713;

    private static final String NAME = "murmuration-cbor";

    private final ObjectMapper plain;
    private final ObjectMapper mapper;
    private final ObjectMapper sorting;
    private final ObjectMapper migrating;
    private final RoundTrip roundTrip;
    private final ClassLoader loader;
    private final Aliases aliases;
    private final Migrations migrations;

    /** Reported when a group starts, because a tool without the application's classes must still read its journal. */
    private final @Nullable IllegalArgumentException misconfigured;

    /** By the canonical Java name of the type. */
    private final Map<String, CborMapping> allowed = new ConcurrentHashMap<>();

    /**
     * Called by Pekko, once per ActorSystem.
     *
     * @param system provides the mapper's configuration
     */
    CborSerializer(ExtendedActorSystem system) {
        Aliases configuredAliases = Aliases.NONE;
        Migrations configuredMigrations = Migrations.NONE;
        IllegalArgumentException problem = null;
        try {
            Config config = system.settings().config();
            configuredAliases = Aliases.of(config.getObject(Aliases.PATH));
            configuredMigrations = Migrations.of(config.getObject(Migrations.PATH), configuredAliases, system);
        } catch (IllegalArgumentException | ConfigException e) {
            problem = new IllegalArgumentException(e.getMessage(), e);
        }
        this.loader = system.dynamicAccess().classLoader();
        this.aliases = configuredAliases;
        this.migrations = configuredMigrations;
        this.misconfigured = problem;
        this.plain = JacksonObjectMapperProvider.get(system)
                .create(NAME, Optional.of(Parsers.cbor()))
                .registerModule(new SealedTypesModule(aliases))
                .registerModule(new AliasModule(aliases))
                .registerModule(new DataClassModule())
                .registerModule(ReleasedRecords.module());
        this.mapper = plain.copy().registerModule(new TaggedEncodingModule(plain));
        // The module that is registered last wraps a serializer first, and sorting must be outermost.
        this.sorting = plain.copy().registerModule(new SortedModule()).registerModule(new TaggedEncodingModule(plain));
        // Likewise, a migration must run before the checks of the tagged encoding.
        this.migrating = migrations.all().isEmpty()
                ? mapper
                : plain.copy()
                        .registerModule(new MigrationModule(mapper, this::form))
                        .registerModule(new TaggedEncodingModule(plain));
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

    /** Creates a mapper that reads the same types from JSON, with or without migrations. */
    @SuppressWarnings("deprecation") // a mapper from Pekko has no builder
    public ObjectMapper newJsonMapper(boolean migrates) {
        ObjectMapper json = plain.copy()
                .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
                .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .registerModule(JsonScalars.module(plain));
        return (migrates ? json.registerModule(new MigrationModule(mapper, this::form)) : json)
                .registerModule(new TaggedEncodingModule(plain));
    }

    public Aliases aliases() {
        return aliases;
    }

    public Migrations migrations() {
        return migrations;
    }

    /**
     * Checks the configured aliases and migrations.
     *
     * @param classes the classes that the values of a group may contain
     * @throws IllegalArgumentException if an entry is invalid
     */
    public void checkEvolution(Collection<Class<?>> classes) {
        if (misconfigured != null) {
            throw new IllegalArgumentException(misconfigured.getMessage(), misconfigured);
        }
        aliases.check(loader, classes);
        migrations.check(loader, type -> MigrationModule.intercepts(migrating, type));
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
        return new CborMapping(type, migrations.manifestOf(type), plain, mapper, sorting, migrating);
    }

    /**
     * Registers the types of a group that is starting.
     *
     * @param forms the mappings of the types
     */
    public void allow(Collection<CborMapping> forms) {
        forms.forEach(form -> allowed.put(form.type().toCanonical(), form));
    }

    @Override
    public int identifier() {
        return IDENTIFIER;
    }

    @Override
    public String manifest(Object value) {
        String name = SealedTypes.classOf(value).getName();
        CborMapping form = allowed.get(name);
        return form == null ? name : form.manifest();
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
        if (form == null || !form.manifest().equals(manifest)) {
            try {
                form = migrations.resolve(manifest, allowed::containsKey, allowed::get);
            } catch (Codec.CodecException e) {
                throw new NotSerializableException(e.getMessage());
            }
        }
        if (form == null) {
            throw new NotSerializableException(NAME + " accepts only the commands, replies and states of groups that"
                    + " were started on this node; " + manifest + " is not one of them.");
        }
        return form;
    }
}
