package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.typesafe.config.Config;
import io.murmuration.Group;
import io.murmuration.actor.cbor.Aliases;
import io.murmuration.actor.cbor.CborMapping;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.actor.cbor.Migrations;
import io.murmuration.codec.cbor.BlocksInput;
import io.murmuration.codec.cbor.Difference;
import io.murmuration.codec.cbor.EscapingGenerator;
import io.murmuration.codec.cbor.HashedParts;
import io.murmuration.codec.cbor.Manifest;
import io.murmuration.codec.cbor.Mutability;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.codec.cbor.ValueHasher;
import io.murmuration.core.apply.schema.DeclaredSchema;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.Verification;
import io.murmuration.core.model.hash.Digest;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.internal.TypeHistory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes the commands, queries, replies and states of one group. A class that Pekko's configuration binds to a
 * serializer uses that serializer, and all others use {@code murmuration-cbor}. Java serialization is never used. Only
 * the group's own types are encoded or decoded, so bytes cannot cause a class to be loaded. Each encoded value is
 * decoded and compared, and rejected if it would change. Thread-safe.
 */
public final class GroupCodec implements Codec {
    /** The manifest suffix of a command in the tagged encoding. */
    private static final String TAGGED = ";tagged";

    /** The identifier of Pekko's serializer for {@code Integer}. */
    private static final int INT_SERIALIZER = 19;

    private static final String SHARED_MIGRATIONS = "pekko.serialization.jackson.migrations";

    private static final Logger LOG = LoggerFactory.getLogger(GroupCodec.class);

    private final Serialization serialization;
    private final SerializerBindings bindings;
    private final CborSerializer cbor;
    private final Map<Class<?>, CborMapping> byClass = new HashMap<>();
    private final Map<JavaType, CborMapping> byDeclaration = new HashMap<>();
    private final List<CborMapping> wrapped = new ArrayList<>();
    private final WrapperForms wrappers;
    private final Manifests manifests;
    private final Fingerprints fingerprints;
    private final List<Class<?>> bound = new ArrayList<>();
    private final Set<Integer> serializers = new HashSet<>();
    private final Map<Class<?>, ValueEncoder> encoders = new ConcurrentHashMap<>();
    private final long replyShape;
    private final long actionShape;
    private final TypeParts typeParts;
    private final TypeShapes typeShapes;
    private final RetiredReplies retired;
    private final List<String> droppable;
    private final StateTypes stateTypes;
    private final HashedParts parts;
    private final ValueForms valueForms;
    private final StoredNumbers numbers;
    private final @Nullable FormerInitial formerInitial;
    private final boolean ofDefinition;
    private final ReplyTypes replyTypes;
    private final MigrationSamples migrationSamples;
    private String releaseFacts = "";
    private CompletableFuture<String> decodingDigest = CompletableFuture.completedFuture("");
    private final ReleaseDigest release;
    private @Nullable ValueJson json;
    /** Encodes strings that Pekko's string serializer would alter. Null if no reply or state is a bare string. */
    private final @Nullable CborMapping escapedText;

    private GroupCodec(SerializerBindings bindings, CborSerializer cbor, GroupTypes types, TypeWalk walked) {
        this.bindings = bindings;
        this.serialization = bindings.serialization();
        this.cbor = cbor;
        types.exact().keySet().forEach(type -> byClass.put(type.getRawClass(), cbor.form(type)));
        types.declared().keySet().forEach(type -> byDeclaration.put(type, cbor.form(type)));
        wrappers = new WrapperForms(cbor, types.carriers);
        types.wrapped().keySet().forEach(type -> wrapped.add(wrappers.of(type)));
        for (JavaType type : types.bound().keySet()) {
            Serializer serializer = bindings.of(type.getRawClass());
            if (serializer != null) {
                bound.add(type.getRawClass());
                serializers.add(serializer.identifier());
                BoundEncoder.prepare(serializer);
            }
        }
        stateTypes = new StateTypes(cbor.mapper().getTypeFactory(), walked.classes());
        manifests = new Manifests(cbor, forms(), types.classes(), stateTypes);
        fingerprints = new Fingerprints(cbor, types);
        replyShape = new ReplyShape(cbor, types).hash();
        actionShape = new ReplyShape(cbor, types, types.actions()).hash() ^ fingerprints.actionShape();
        typeShapes = new TypeShapes(cbor, types, walked.classes());
        migrationSamples = new MigrationSamples(cbor, types.classes());
        retired = new RetiredReplies(cbor, types, typeShapes.described());
        typeParts = new TypeParts(cbor, walked.classes(), types, typeShapes);
        droppable = serialization.system().settings().config().getStringList(TypeHistory.OVERRIDE);
        parts = new HashedParts(cbor.mapper(), cbor.aliases());
        valueForms = new ValueForms(cbor, types, parts);
        numbers = new StoredNumbers(cbor, bindings, types);
        Object head = types.head();
        formerInitial = head == null ? null : new FormerInitial(head, cbor);
        release = new ReleaseDigest(
                serialization.system().settings().config(),
                serialization.system().dynamicAccess().classLoader(),
                walked.classes());
        ofDefinition = !types.states().isEmpty();
        replyTypes = new ReplyTypes(cbor.mapper().getTypeFactory());

        escapedText = bound.contains(String.class) ? cbor.form(cbor.mapper().constructType(String.class)) : null;
    }

    /**
     * Creates the codec of a group. It checks that all the group's types can be encoded and decoded, so that a problem
     * shows at startup and not with the first message.
     *
     * @param system the ActorSystem whose serialization is used
     * @return a codec for the group's commands, queries, replies and states
     * @throws IllegalArgumentException if a type cannot be encoded; the message names the group, the type, its
     *     component and the remedy
     */
    public static Codec forGroup(ActorSystem<?> system, Group<?> group) {
        return checked(system, "The group \"" + group.name() + "\" cannot be started: ", (factory, bindings, cbor) -> {
            GroupTypes types = GroupTypes.of(group.machine(), factory, bindings);
            cbor.checkEvolution(types.classes());
            warnOfIgnoredMigrations(system, group.name(), types);
            TypeWalk walked = TypeWalk.over(types, cbor);
            GroupCodec codec = new GroupCodec(bindings, cbor, types, walked);
            TypeCheck check = new TypeCheck(group.name(), types, codec::copyUnchecked, cbor);
            check.run(walked);
            if (!InitialStates.isInUse(group.machine().initial())) {
                check.initial(EntityState.withoutTable(group.machine().initial()));
                codec.warnOfFailingSnapshots(group);
            }
            if (EntityState.in(group.machine().initial()) != null) {
                ReleaseFacts facts = ReleaseFacts.of(group.machine(), codec);
                codec.migrationSamples.addTo(facts, codec.migrationVersions().keySet());
                codec.releaseFacts = facts.text();
                // This begins to compute both, because the next deployment may replace the files under this process.
                codec.decodingDigest = codec.release.ofDecoding(declarations(group.machine(), codec));
            }
            return codec;
        });
    }

    /** The same code may declare other things under other settings. */
    private static List<String> declarations(StateMachine<?> machine, Codec codec) {
        List<String> lines = new ArrayList<>();
        lines.add(DeclaredSchema.of(machine, codec, machine.options().version()).text());
        machine.commands().forEach(type -> lines.add("command " + type.getName()));
        machine.options().effects().forEach(type -> lines.add("effect " + type.getName()));
        Kinds.of(Objects.requireNonNull(EntityState.in(machine.initial())).schema())
                .dropping()
                .forEach(name -> lines.add("dropping " + name));
        return lines;
    }

    /**
     * Creates the codec of a client on a node without a replica.
     *
     * @param system the ActorSystem whose serialization is used
     * @return a codec for the group's commands and queries and their replies
     * @throws IllegalArgumentException if a type cannot be encoded, as for {@link #forGroup}
     */
    public static Codec forClient(
            ActorSystem<?> system, String group, Collection<Class<?>> commands, Collection<Class<?>> queries) {
        return forClient(system, group, commands, queries, null);
    }

    /** Like the other {@code forClient}, and also for a type of events. */
    public static Codec forClient(
            ActorSystem<?> system,
            String group,
            Collection<Class<?>> commands,
            Collection<Class<?>> queries,
            @Nullable Class<?> events) {
        return checked(
                system, "A client of the group \"" + group + "\" cannot be created: ", (factory, bindings, cbor) -> {
                    GroupTypes types = GroupTypes.ofClient(commands, queries, factory, bindings);
                    if (events != null) {
                        types.addEvents(events);
                    }
                    cbor.checkEvolution(types.classes());
                    TypeWalk walked = TypeWalk.over(types, cbor);
                    GroupCodec codec = new GroupCodec(bindings, cbor, types, walked);
                    new TypeCheck(group, types, codec::copyUnchecked, cbor).run(walked);
                    return codec;
                });
    }

    /** Creates a codec and checks its types. */
    @FunctionalInterface
    private interface CodecFactory {
        GroupCodec make(TypeFactory factory, SerializerBindings bindings, CborSerializer cbor);
    }

    private static Codec checked(ActorSystem<?> system, String errorPrefix, CodecFactory codecFactory) {
        SerializerBindings bindings = SerializerBindings.of(system);
        CborSerializer cbor = CborSerializer.of(bindings.serialization());
        try {
            GroupCodec codec = codecFactory.make(cbor.mapper().getTypeFactory(), bindings, cbor);
            cbor.allow(codec.forms());
            return codec;
        } catch (IllegalArgumentException | CodecException e) {
            throw new IllegalArgumentException(errorPrefix + e.getMessage(), e);
        }
    }

    @Override
    public boolean encodes(Class<?> type) {
        return byClass.containsKey(type) || bound.stream().anyMatch(each -> each.isAssignableFrom(type));
    }

    ValueForms valueForms() {
        return valueForms;
    }

    StateTypes stateTypes() {
        return stateTypes;
    }

    Encoded encodeAs(Object value, JavaType declared) {
        return checked(value, true, () -> declared).encoded();
    }

    synchronized ValueJson json() {
        if (json == null) {
            json = new ValueJson(this, cbor);
        }
        return json;
    }

    private List<CborMapping> forms() {
        return Stream.of(byClass.values(), byDeclaration.values(), wrapped)
                .flatMap(Collection::stream)
                .toList();
    }

    /** Pekko's shared migrations count other versions: data that was stored here without one may be of any of them. */
    private static void warnOfIgnoredMigrations(ActorSystem<?> system, String group, GroupTypes types) {
        Config config = system.settings().config();
        Set<String> shared = config.getObject(SHARED_MIGRATIONS).keySet();
        for (Class<?> type : shared.isEmpty() ? Set.<Class<?>>of() : types.classes()) {
            if (shared.contains(type.getName())
                    && !config.getObject(Migrations.PATH).containsKey(type.getName())) {
                LOG.warn(
                        "[{}] ignored a migration in {} (the group's data uses only those in {}) type={}",
                        group,
                        SHARED_MIGRATIONS,
                        Migrations.PATH,
                        type.getName());
            }
        }
    }

    /**
     * Only warns, so that a group still starts if encoding changes only what its initial state's {@code equals}
     * ignores.
     */
    private void warnOfFailingSnapshots(Group<?> group) {
        try {
            encodeState(EntityState.withoutTable(group.machine().initial()), Long.MAX_VALUE);
        } catch (CodecException e) {
            LOG.warn(
                    "[{}] snapshots will fail, because the initial state cannot be stored ({})",
                    group.name(),
                    e.getMessage());
        }
    }

    /** Extracts the type name from a {@code murmuration-cbor} manifest. */
    public static String typeOf(String manifest) {
        return manifest.endsWith(TAGGED) ? manifest.substring(0, manifest.length() - TAGGED.length()) : manifest;
    }

    @Override
    public Encoded encode(Object value) {
        return checked(value, true).encoded();
    }

    @Override
    public Encoded encodeEntity(Object entity) {
        ValueEncoder.Checked checked = checked(entity, true);
        Difference difference = checked.difference();
        if (difference != null && difference.severity().compareTo(Difference.Severity.READS_ALIKE) >= 0) {
            throw new CodecException("Encoding would change it: " + difference.toString(entity) + ".", null);
        }
        return checked.encoded();
    }

    @Override
    public Object copy(Object value) {
        return checked(value, true).copy();
    }

    @Override
    public Encoded encodeReply(Object reply, Object request) {
        return checked(reply, true, () -> replyType(request)).encoded();
    }

    @Override
    public Encoded encodeRejection(Object rejection, Object command) {
        return checked(rejection, true, () -> argument(command, Rejects.class)).encoded();
    }

    @Override
    public Object copyReply(Object reply, Object request) {
        return checked(reply, true, () -> replyType(request)).copy();
    }

    /** Unknown for a request that is both a command and a query, with different replies. */
    private JavaType replyType(Object request) {
        JavaType type = argument(request, request instanceof Command<?> ? Command.class : Query.class);
        return request instanceof Query<?> && !type.equals(argument(request, Query.class))
                ? TypeFactory.unknownType()
                : type;
    }

    private JavaType argument(Object request, Class<?> generic) {
        JavaType[] found =
                cbor.mapper().constructType(SealedTypes.classOf(request)).findTypeParameters(generic);
        return found.length == 0 ? TypeFactory.unknownType() : found[0];
    }

    /** Prefers the untagged encoding, if it preserves the value exactly. */
    @Override
    public Encoded encodeForLog(Object value) {
        ValueEncoder.Checked untagged = untagged(value);
        if (untagged != null
                && (untagged.difference() == null || untagged.encoded().serializer() != CborSerializer.IDENTIFIER)) {
            return untagged.encoded();
        }
        Encoded tagged = encode(value);
        return untagged != null && tagged.equals(untagged.encoded())
                ? tagged
                : new Encoded(tagged.serializer(), tagged.manifest() + TAGGED, tagged.bytes());
    }

    /** Null if the contents or their order need tags. */
    private ValueEncoder.@Nullable Checked untagged(Object value) {
        try {
            return checked(value, false);
        } catch (CodecException needsTags) {
            return null;
        }
    }

    private ValueEncoder.Checked checked(Object value, boolean tagged) {
        return checked(value, tagged, TypeFactory::unknownType);
    }

    private ValueEncoder.Checked checked(Object value, boolean tagged, Supplier<JavaType> declared) {
        ValueEncoder.Checked checked =
                encoder(value, tagged).declaredAs(declared).encode(value, tagged);
        Difference difference = checked.difference();
        if (difference != null && Difference.isFinal(difference)) {
            throw new CodecException(
                    "Encoding would change it: " + difference.toString(value) + ".",
                    null,
                    difference.fields(value),
                    checked.encoded());
        }
        return checked;
    }

    private Object copyUnchecked(Object value, JavaType declared) {
        return encoder(value, true)
                .declaredAs(() -> declared)
                .encode(value, true)
                .copy();
    }

    @Override
    public boolean knows(Encoded command) {
        return command.serializer() == CborSerializer.IDENTIFIER
                ? manifests.canRead(typeOf(command.manifest()))
                : serializers.contains(command.serializer());
    }

    @Override
    public Set<String> types() {
        return Stream.concat(manifests.announced().stream(), typeParts.ofResults())
                .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public Map<String, String> otherNames() {
        return typeShapes.otherNames();
    }

    @Override
    public Map<String, String> annotationHashes() {
        AnnotationDigest digest = new AnnotationDigest(this::storedName, cbor.mapper());
        Map<String, String> hashes = new HashMap<>();
        for (Class<?> type : typeShapes.described()) {
            hashes.computeIfAbsent(storedName(type), any -> ReleaseFacts.attempt(() -> digest.of(type)));
        }
        return hashes;
    }

    @Override
    public Predicate<Encoded> retiredReplies(Predicate<String> earlier) {
        boolean retyped = retired.anyCommandHasNewReply(earlier);
        Set<String> own = manifests.announced();
        return reply -> !retyped
                && (reply.serializer() == CborSerializer.IDENTIFIER
                        ? !own.contains(Manifest.parse(typeOf(reply.manifest())).type())
                        : RetiredReplies.isScalar(reply) && !knows(reply));
    }

    @Override
    public Set<String> typeParts() {
        return typeParts.declared();
    }

    @Override
    public Set<String> partsOfRows(String table) {
        return Set.copyOf(typeParts.ofRows(table));
    }

    @Override
    public Set<String> partsOfOutput(Encoded value, boolean event) {
        return Set.copyOf(typeParts.ofOutput(event ? "event" : "effect", decode(value)));
    }

    @Override
    public String storedName(Class<?> type) {
        return cbor.aliases().stored(type);
    }

    @Override
    public Map<String, String> typeShapes() {
        return typeShapes.shapes();
    }

    @Override
    public Map<String, Integer> migrationVersions() {
        return typeShapes.versions();
    }

    @Override
    public Set<String> typeFingerprints() {
        return typeParts.fingerprints();
    }

    @Override
    public String releaseFacts() {
        return releaseFacts;
    }

    @Override
    public Map<String, Predicate<Encoded>> editedMigrations(String facts) {
        return migrationSamples.mistakesSince(ReleaseFacts.parse(facts), this::formOf);
    }

    @Override
    public String samplesBeyond(String facts, String earlier) {
        return migrationVersions().isEmpty()
                ? ""
                : ReleaseFacts.parse(releaseFacts).samplesBeyond(ReleaseFacts.parse(facts), earlier);
    }

    public MigrationSamples migrationSamples() {
        return migrationSamples;
    }

    @Override
    public Set<String> plainFingerprints() {
        return typeParts.plainFingerprints();
    }

    @Override
    public Set<String> partsOfState(Object state) {
        EncodedState encoded = encodeState(state, Long.MAX_VALUE);
        Set<String> needed = encoded.serializer() == CborSerializer.IDENTIFIER
                ? Manifests.needed(typeOf(encoded.manifest()))
                : new HashSet<>();
        typeParts.collect(state, any -> false, needed);
        return needed;
    }

    @Override
    public String releaseDigest() {
        return release.get().getNow("");
    }

    @Override
    public String decodingDigest() {
        return decodingDigest.getNow("");
    }

    @Override
    public boolean mayDropFieldsOf(String fingerprint) {
        return droppable.contains(fingerprint);
    }

    @Override
    public Set<String> partsOf(Encoded command) {
        if (command.serializer() != CborSerializer.IDENTIFIER) {
            Set<String> own = new HashSet<>(Set.of(typeOf(command.manifest())));
            if (typeParts.hasFingerprints()) {
                typeParts.collectFingerprints(decode(command), own);
            }
            return own;
        }
        Set<String> needed = Manifests.needed(typeOf(command.manifest()));
        Object value = decode(command);
        typeParts.collect(value, formOf(command.manifest())::migrates, needed);
        if (needed.stream().anyMatch(FieldTypes::mayBeWidened) && !isWrittenAlike(value, command)) {
            needed.removeIf(FieldTypes::mayBeWidened);
        }
        return needed;
    }

    /** It compares lengths, because the order of a set's elements may differ. */
    private boolean isWrittenAlike(Object value, Encoded encoded) {
        try {
            CborMapping form = formOf(encoded.manifest());
            return checked(value, true, form::type).encoded().bytes().length == encoded.bytes().length
                    || checked(value, false, form::type).encoded().bytes().length == encoded.bytes().length;
        } catch (CodecException unwritable) {
            return true;
        }
    }

    @Override
    public boolean isImmutable(Object value) {
        return Mutability.isImmutable(value);
    }

    @Override
    public boolean looksImmutable(Object value) {
        return Mutability.looksImmutable(value);
    }

    @Override
    public boolean isShareable(Object reply) {
        return Mutability.isConstant(reply);
    }

    @Override
    public EncodedState encodeState(Object state, long bytesMax) {
        Verification<EncodedState> result = encodeAndVerifyState(state, bytesMax);
        if (result.failure() != null) {
            throw new CodecException("The state cannot be stored: " + result.failure() + ".", null);
        }
        return result.encoded();
    }

    @Override
    public Verification<EncodedState> encodeAndVerifyState(Object state, long bytesMax) {
        ValueEncoder declared = encoder(state, true);
        Verification<EncodedState> result;
        try {
            result = verified(declared, state, bytesMax);
        } catch (CodecException e) {
            return inferred(declared, state, bytesMax).orElseThrow(() -> e);
        }
        return result.failure() == null
                ? result
                : inferred(declared, state, bytesMax).orElse(result);
    }

    /**
     * Retries with inferred type arguments. A generic state is first tried as the reply type of the same class, whose
     * type arguments may differ.
     */
    private Optional<Verification<EncodedState>> inferred(ValueEncoder declared, Object state, long bytesMax) {
        if (!(declared instanceof CborEncoder tried)) {
            return Optional.empty();
        }
        return inferredType(state)
                .filter(type -> !type.toCanonical().equals(tried.form().type().toCanonical()))
                .map(type -> verified(new CborEncoder(cbor.form(type), cbor.roundTrip()), state, bytesMax));
    }

    private Optional<JavaType> inferredType(Object state) {
        Object content = WrapperForms.contentOf(state);
        if (content != null) {
            return inferredType(content)
                    .map(type -> wrappers.of(state.getClass(), type).type());
        }
        return encoder(state, true) instanceof CborEncoder own && byDeclaration.containsValue(own.form())
                ? Optional.ofNullable(stateTypes.infer(state))
                : Optional.empty();
    }

    private static Verification<EncodedState> verified(ValueEncoder encoder, Object state, long bytesMax) {
        ValueEncoder.CheckedState checked = encoder.encodeState(state, bytesMax);
        Difference difference = checked.difference();
        String failure = null;
        if (checked.heapTooSmall()) {
            failure = "the heap of " + (Runtime.getRuntime().maxMemory() >> 20)
                    + " MiB is too small to decode and verify it; raise -Xmx";
        } else if (difference != null && difference.severity() != Difference.Severity.CLASS_ONLY) {
            failure = "decoding changes the state, as " + difference.toString(state)
                    + "; deploy a version whose state survives encoding";
        }
        return new Verification<>(checked.encoded(), failure);
    }

    @Override
    public Object decodeCell(byte[] key, Encoded encoded) {
        Number foreign = numbers.foreign(encoded);
        Object value = foreign != null ? foreign : decodeOwn(encoded);
        Class<?> declared = value instanceof Number ? numbers.classOf(key) : null;
        if (declared == null && foreign != null) {
            throw new CodecException(
                    StoredNumbers.whyNoConversion(foreign.getClass().getName()), null);
        }
        return declared == null ? value : StoredNumbers.as(value, declared);
    }

    @Override
    public boolean isAltered(Encoded stored, Object decoded) {
        String lost = ReleaseFacts.attempt(
                () -> encoder(decoded, true) instanceof CborEncoder own && own.reproduces(decoded, stored)
                        ? null
                        : RewrittenValues.lostFrom(stored, decoded, this));
        return lost != null;
    }

    @Override
    public Object decodeHead(EncodedState encoded) {
        try {
            return decodeState(encoded);
        } catch (CodecException unreadable) {
            if (formerInitial == null) {
                throw unreadable;
            }
            return formerInitial.replacedIn(encoded, this, unreadable);
        }
    }

    @Override
    public Object decode(Encoded encoded) {
        Number foreign = numbers.foreign(encoded);
        return foreign == null ? decodeOwn(encoded) : numbers.asOwn(foreign);
    }

    private Object decodeOwn(Encoded encoded) {
        try {
            return encoded.serializer() == CborSerializer.IDENTIFIER
                    ? formOf(encoded.manifest()).read(encoded.bytes())
                    : decodeBound(encoded);
        } catch (CodecException e) {
            throw e;
        } catch (Throwable any) {
            Throwable e = ApplicationErrors.caught(any);
            throw undecodable(encoded.serializer(), encoded.manifest(), e);
        }
    }

    @Override
    public boolean isOfDefinition() {
        return ofDefinition;
    }

    @Override
    public boolean isReplyOf(Class<?> query, Object reply) {
        return replyTypes.declaredBy(query, Query.class).getRawClass().isInstance(reply);
    }

    @Override
    public @Nullable Object decodeReply(@Nullable Encoded reply, Class<?> request, Class<?> declaring) {
        JavaType declared = replyTypes.declaredBy(request, declaring);
        if (declared.hasRawClass(Void.class) || (reply == null && declared.isJavaLangObject())) {
            return null;
        } else if (reply == null) {
            throw ReplyTypes.mismatch("Void", declared);
        }
        if (reply.serializer() == CborSerializer.IDENTIFIER && byDeclaration.containsKey(declared)) {
            return decodeAs(reply, declared);
        }
        // No command of this release may have an Integer any more.
        boolean isInteger = reply.serializer() == INT_SERIALIZER;
        return ReplyTypes.converted(isInteger ? BoundEncoder.decode(serialization, reply) : decode(reply), declared);
    }

    /** A value does not reveal its type arguments, but its manifest does. */
    private Object decodeAs(Encoded reply, JavaType declared) {
        JavaType written = formOf(reply.manifest()).type();
        if (written.equals(declared) || (!written.hasGenericTypes() && !declared.isContainerType())) {
            return ReplyTypes.converted(decode(reply), declared);
        } else if (!ReplyTypes.widens(written, declared)) {
            throw ReplyTypes.mismatch(written.toCanonical(), declared);
        }
        String manifest = Objects.requireNonNull(byDeclaration.get(declared)).manifest();
        return decode(new Encoded(reply.serializer(), manifest, reply.bytes()));
    }

    @Override
    public Object decodeState(EncodedState encoded) {
        try {
            return encoded.serializer() == CborSerializer.IDENTIFIER
                    ? stateFormOf(encoded.manifest()).read(() -> new BlocksInput(encoded.bytes()), null)
                    : decodeOwn(new Encoded(
                            encoded.serializer(),
                            encoded.manifest(),
                            encoded.bytes().joined()));
        } catch (CodecException e) {
            throw e;
        } catch (OutOfMemoryError full) {
            throw full; // A whole state that does not fit says nothing about its release.
        } catch (Throwable thrown) {
            throw undecodable(encoded.serializer(), encoded.manifest(), ApplicationErrors.caught(thrown));
        }
    }

    /** The bytes of a custom serializer are returned unchanged, unless those of an action could show hash order. */
    @Override
    public byte[] canonical(Object value, Encoded encoded) {
        byte[] contents = fingerprints.ofAction(value);
        if (contents != null) {
            return contents;
        }
        CborMapping form = writerOf(encoded);
        if (form == null) {
            return encoded.bytes();
        }
        try {
            return form.canonical(value, encoded.bytes());
        } catch (IOException e) {
            throw notCanonical(value, e);
        }
    }

    @Override
    public byte[] compared(Object value, Encoded encoded) {
        CborMapping form = writerOf(encoded);
        try {
            return form != null && form.mayHoldViews() && fingerprints.ofAction(value) == null
                    ? form.unordered(encoded.bytes())
                    : canonical(value, encoded);
        } catch (IOException e) {
            throw notCanonical(value, e);
        }
    }

    private @Nullable CborMapping writerOf(Encoded encoded) {
        return encoded.serializer() == CborSerializer.IDENTIFIER ? manifests.writing(typeOf(encoded.manifest())) : null;
    }

    private static CodecException notCanonical(Object value, IOException cause) {
        return new CodecException(
                "A " + value.getClass().getName() + " cannot be encoded in canonical form: " + cause.getMessage(),
                cause);
    }

    /** A state with its own Pekko serializer is represented by its bytes, unless hash order could show in them. */
    @Override
    public byte[] hashState(Object state, BooleanSupplier cancelled) {
        ValueEncoder encoder = encoder(state, true);
        try {
            if (encoder instanceof BoundEncoder own && !parts.mayHoldHashOrder(state.getClass())) {
                return new Digest()
                        .text(Serializers.manifestFor(own.serializer(), state))
                        .bytes(own.serializer().toBinary(state))
                        .finish();
            }
            JavaType declared =
                    encoder instanceof CborEncoder form ? form.form().type() : TypeFactory.unknownType();
            return ValueHasher.hash(state, declared, parts, cancelled);
        } catch (IllegalArgumentException e) {
            throw new CodecException(String.valueOf(e.getMessage()), e);
        } catch (StackOverflowError e) {
            throw new CodecException("it is nested too deeply or has a cycle. Mark back references transient.", e);
        }
    }

    @Override
    public long replyShape() {
        return replyShape;
    }

    @Override
    public long actionShape() {
        return actionShape;
    }

    @Override
    public long fingerprint(Object command, Encoded encoded) {
        try {
            return fingerprints.of(command, encoded, writerOf(encoded));
        } catch (IOException e) {
            throw notCanonical(command, e);
        }
    }

    @Override
    public long contents(Encoded command) {
        try {
            // Only a custom serializer knows which fields of its classes count.
            return command.serializer() == CborSerializer.IDENTIFIER ? fingerprints.ofContents(decode(command)) : 0;
        } catch (Throwable unreadable) {
            ApplicationErrors.rethrowIfFatal(unreadable);
            return 0;
        }
    }

    private ValueEncoder encoder(Object value, boolean tagged) {
        if (tagged && escapedText != null && value instanceof String text && EscapingGenerator.needsEscaping(text)) {
            return new CborEncoder(escapedText, cbor.roundTrip());
        }
        Class<?> type = SealedTypes.classOf(value);
        ValueEncoder known = encoders.get(type);
        if (known != null) {
            return known;
        }
        if (value instanceof RequestOrAnswer<?> carrier) {
            return new CborEncoder(wrappers.of(carrier), cbor.roundTrip());
        }
        Object content = WrapperForms.contentOf(value);
        return content == null ? encoders.computeIfAbsent(type, this::encoderOf) : wrapperEncoder(type, content);
    }

    private ValueEncoder wrapperEncoder(Class<?> wrapper, Object content) {
        if (wrapped.stream().noneMatch(form -> form.type().hasRawClass(wrapper))) {
            throw unknown(wrapper);
        }
        if (encoder(content, false) instanceof CborEncoder own) {
            return new CborEncoder(wrappers.of(wrapper, own.form().type()), cbor.roundTrip());
        }
        if (!WrapperForms.canWrapBound(content.getClass())) {
            throw new CodecException(WrapperForms.whyNotWrapped("The value", content.getClass()), null);
        }
        return new CborEncoder(wrappers.of(wrapper, cbor.mapper().constructType(content.getClass())), cbor.roundTrip());
    }

    CborMapping stateFormOf(String manifest) {
        return escapedText != null && manifest.equals(escapedText.manifest())
                ? escapedText
                : manifests.readingState(typeOf(manifest));
    }

    private CborMapping formOf(String manifest) {
        return escapedText != null && manifest.equals(escapedText.manifest())
                ? escapedText
                : manifests.reading(typeOf(manifest));
    }

    private Object decodeBound(Encoded encoded) {
        if (!serializers.contains(encoded.serializer())) {
            throw new CodecException(
                    "No command, reply or state of this group is bound to the serializer " + encoded.serializer()
                            + " (manifest \"" + encoded.manifest() + "\"), so its bytes are not decoded. All nodes"
                            + " need the same pekko.actor.serialization-bindings. If a reply, row or event has changed"
                            + " its type, declare the stored type again, and add a new table or command beside it.",
                    null);
        }
        Object value = BoundEncoder.decode(serialization, encoded);
        // A plain loop, because this runs for every reply.
        for (Class<?> type : bound) {
            if (type.isInstance(value)) {
                return value;
            }
        }
        throw unknown(SealedTypes.classOf(value));
    }

    private ValueEncoder encoderOf(Class<?> type) {
        CborMapping exact = byClass.get(type);
        if (exact != null) {
            return new CborEncoder(exact, cbor.roundTrip());
        }
        if (bound.stream().anyMatch(each -> each.isAssignableFrom(type))) {
            Serializer serializer = bindings.of(type);
            if (serializer != null && serializers.contains(serializer.identifier())) {
                return new BoundEncoder(serialization, serializer, cbor.roundTrip());
            }
        }
        List<CborEncoder> declared = byDeclaration.values().stream()
                .filter(form -> form.type().isTypeOrSuperTypeOf(type))
                .sorted(Comparator.comparing(CborMapping::manifest))
                .map(form -> new CborEncoder(form, cbor.roundTrip()))
                .toList();
        if (declared.isEmpty()) {
            throw unknown(type);
        }
        return declared.size() == 1 ? declared.get(0) : new OverlappingEncoder(declared);
    }

    private static CodecException undecodable(int serializer, String manifest, Throwable cause) {
        String remedy = cause instanceof MismatchedInputException && serializer == CborSerializer.IDENTIFIER
                ? ". Declare a new field as an Optional."
                        + " If a type, component or constant was renamed, add its former name to "
                        + Aliases.PATH + ". For other changes, add a JacksonMigration to " + Migrations.PATH + "."
                : "";
        return new CodecException(
                "Bytes of serializer " + serializer + " and manifest \"" + manifest + "\" cannot be decoded: "
                        + (cause instanceof Exception ? cause.getMessage() : cause) + remedy,
                cause);
    }

    private static CodecException unknown(Class<?> type) {
        return new CodecException(
                type.getName()
                        + " is not a command, reply or state type of this group. Give it a fold, or declare it as the"
                        + " R of a Command<R>.",
                null);
    }
}
