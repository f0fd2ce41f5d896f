package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.codec.cbor.ReachableClasses;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.core.apply.feed.FeedQuery;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.machine.Command;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.BareNumbers;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.spi.Relayed;
import io.murmuration.machine.spi.StateWrapper;
import java.lang.reflect.Modifier;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TimeZone;
import java.util.stream.Stream;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the types that a group may encode and decode: its commands and queries, their declared replies, and its
 * state. Each type is stored with a description of where it was found, for error messages. Mutable while the group
 * starts.
 */
final class GroupTypes {
    /** Abstract types of the JDK whose encoded form determines their class. */
    private static final Set<Class<?>> ABSTRACT_VALUES =
            Set.of(ZoneId.class, Path.class, Charset.class, TimeZone.class);

    private final TypeFactory factory;
    private final SerializerBindings bindings;

    /** Encoded by murmuration-cbor under the name of their class. */
    private final Map<JavaType, String> exact = new LinkedHashMap<>();

    /**
     * Generic and abstract types. murmuration-cbor encodes them by their declared type, which a value does not reveal.
     */
    private final Map<JavaType, String> declared = new LinkedHashMap<>();

    /** Encoded by the serializer to which the configuration binds them. */
    private final Map<JavaType, String> bound = new LinkedHashMap<>();

    /** The wrappers, with each type that they may hold; see {@link WrapperForms}. */
    private final Map<JavaType, String> wrapped = new LinkedHashMap<>();

    /** Those wrappers that hold a command which the machine declares as relayed. */
    private final Map<JavaType, String> relayed = new LinkedHashMap<>();

    /** The declared reply types of the commands. */
    private final Set<JavaType> replies = new LinkedHashSet<>();

    /** The commands and effects, which folds may schedule and emit. */
    private final Set<JavaType> actions = new LinkedHashSet<>();

    /** The declared reply type of each command that has one. */
    private final Map<Class<?>, JavaType> replyOf = new LinkedHashMap<>();

    /** The types of the initial state or entity, its sealed families and its wrappers. */
    private final List<JavaType> states = new ArrayList<>();

    private final Set<JavaType> rejections = new LinkedHashSet<>();

    private final Set<String> tables = new LinkedHashSet<>();
    private final Map<String, Class<?>> relations = new LinkedHashMap<>();
    private @Nullable Object head;
    private boolean entities;

    /** The types of rows, by the stored names of their tables. */
    final Map<String, JavaType> rows = new LinkedHashMap<>();

    /** The types of effects and of events, by those two words. */
    final Map<String, List<JavaType>> outputs = new LinkedHashMap<>();

    final CarrierTypes carriers = new CarrierTypes();

    private GroupTypes(TypeFactory factory, SerializerBindings bindings) {
        this.factory = factory;
        this.bindings = bindings;
    }

    /**
     * Collects the types of a group.
     *
     * @throws IllegalArgumentException if a type is unspecific or ambiguous
     */
    static GroupTypes of(StateMachine<?> machine, TypeFactory factory, SerializerBindings bindings) {
        GroupTypes types = ofClient(machine.commands(), machine.queries(), factory, bindings);
        own(machine.options().effects()).forEach(types::addEffect);
        own(machine.spi().relayed()).forEach(types::requireRelayable);
        types.addInitial(EntityState.withoutTable(machine.initial()));
        MachineOptions.Publishing feed = machine.options().publishing();
        if (feed != null) {
            FeedQuery.TYPES.forEach(query -> types.addRequest(query, Query.class, "query"));
            types.addEvents(feed.type());
        }
        types.entities = machine.options().entities();
        EntityState<?> table = EntityState.in(machine.initial());
        if (table != null) {
            types.head = EntityState.withoutTable(machine.initial());
            types.addKinds(Kinds.of(table.schema()), machine.commands());
        }
        types.refuseAmbiguousState();
        return types;
    }

    private static List<Class<?>> own(Collection<Class<?>> types) {
        return types.stream()
                .filter(type -> !RequestOrAnswer.class.isAssignableFrom(type))
                .toList();
    }

    private void addKinds(Kinds kinds, Collection<Class<?>> commands) {
        kinds.all().stream().skip(1).forEach(kind -> addState(SealedTypes.classOf(kind.initial()), kind.initial()));
        kinds.all()
                .forEach(kind -> relations.put(
                        kinds.storedName("/" + kind.name()), kind.initial().getClass()));
        relations.forEach((kind, type) -> {
            if (BareNumbers.CLASSES.contains(type)) {
                rows.put(kind, factory.constructType(type));
            }
        });
        kinds.rowTypes().forEach((table, type) -> {
            relations.put(kinds.storedName(table), type);
            tables.add(kinds.storedName(table));
            rows.put(kinds.storedName(table), factory.constructType(type));
            add(factory.constructType(type), "the row of the table " + table);
            states.add(factory.constructType(type));
        });
        for (Class<?> command : kinds.requested()) {
            requireRelayable(command);
            JavaType[] rejected = factory.constructType(command).findTypeParameters(Rejects.class);
            for (JavaType carrier : carriers.add(
                    factory,
                    command,
                    requireAnswerable(replyOf.get(command)),
                    requireAnswerable(rejected.length == 0 ? null : rejected[0]))) {
                wrapped.put(carrier, "the request " + command.getSimpleName() + " or its answer");
                actions.add(carrier);
                commands.stream()
                        .filter(Relayed.class::isAssignableFrom)
                        .forEach(envelope -> actions.add(addWrapper(envelope, carrier)));
            }
        }
    }

    private @Nullable JavaType requireAnswerable(@Nullable JavaType value) {
        for (JavaType type : bound.keySet()) {
            if (value != null
                    && value.isTypeOrSuperTypeOf(type.getRawClass())
                    && !WrapperForms.canWrapBound(type.getRawClass())) {
                throw new IllegalArgumentException(WrapperForms.whyNotWrapped("The answer", type.getRawClass()));
            }
        }
        return value;
    }

    /**
     * Collects the types that a client needs, which exclude the state.
     *
     * @throws IllegalArgumentException if a type is unspecific or ambiguous
     */
    static GroupTypes ofClient(
            Collection<Class<?>> commands,
            Collection<Class<?>> queries,
            TypeFactory factory,
            SerializerBindings bindings) {
        GroupTypes types = new GroupTypes(factory, bindings);
        // Replies to queries are not compared between members, so they are not part of the reply shape.
        for (Class<?> command : own(commands)) {
            JavaType reply = types.addRequest(command, Command.class, "command");
            if (!reply.hasRawClass(Void.class)) {
                types.replies.add(reply);
                types.replyOf.put(command, reply);
            }
            types.addRejection(command);
            if (!Relayed.class.isAssignableFrom(command)) {
                types.actions.add(factory.constructType(command));
            }
        }
        commands.stream().filter(Relayed.class::isAssignableFrom).forEach(each -> types.addCarrier(each, commands));
        queries.forEach(query -> types.addRequest(query, Query.class, "query"));
        return types;
    }

    /** Whether the state is a table of entities. */
    boolean hasEntities() {
        return entities;
    }

    Map<JavaType, String> exact() {
        return exact;
    }

    Map<JavaType, String> declared() {
        return declared;
    }

    Map<JavaType, String> bound() {
        return bound;
    }

    boolean isWithinBound(Class<?> type) {
        return bound.keySet().stream().anyMatch(each -> each.isTypeOrSuperTypeOf(type));
    }

    /** The class of each table's rows and of each kind's initial entity, by the stored name of the relation. */
    Map<String, Class<?>> relations() {
        return relations;
    }

    /** The initial entity in the machine's wrappers; null for a plain state or a client. */
    @Nullable
    Object head() {
        return head;
    }

    /** The stored names of the tables. */
    Set<String> tables() {
        return tables;
    }

    Map<JavaType, String> wrapped() {
        return wrapped;
    }

    Map<JavaType, String> relayed() {
        return relayed;
    }

    /** The application's classes that values in {@code murmuration-cbor} may contain. */
    Set<Class<?>> classes() {
        Set<Class<?>> classes = new LinkedHashSet<>();
        exact.keySet().forEach(type -> classes.addAll(ReachableClasses.from(type)));
        declared.keySet().forEach(type -> classes.addAll(ReachableClasses.from(type)));
        wrapped.keySet().forEach(type -> classes.addAll(ReachableClasses.from(type)));
        return classes;
    }

    /** The types that logs and snapshots hold, which are all but queries and their replies. */
    Stream<JavaType> stored() {
        return Stream.of(states, actions, replies, rejections).flatMap(Collection::stream);
    }

    Set<JavaType> replies() {
        return replies;
    }

    Map<Class<?>, JavaType> replyOf() {
        return replyOf;
    }

    List<JavaType> states() {
        return states;
    }

    Set<JavaType> actions() {
        return actions;
    }

    /**
     * A carrier may hold any command, not only the relayed ones, so that a release can read what another one has sent.
     */
    private void addCarrier(Class<?> carrier, Collection<Class<?>> commands) {
        for (Class<?> command : commands) {
            if (exact.containsKey(factory.constructType(command))) {
                actions.add(addWrapper(carrier, factory.constructType(command)));
            }
        }
    }

    private JavaType addWrapper(Class<?> wrapper, JavaType content) {
        if (wrapper.getTypeParameters().length != 1) {
            throw new IllegalArgumentException("The wrapper " + wrapper.getSimpleName()
                    + " must have exactly one type parameter, which is the type of its content.");
        }
        JavaType type = factory.constructParametricType(wrapper, content);
        wrapped.put(type, content.getRawClass().getSimpleName() + " inside " + wrapper.getSimpleName());
        return type;
    }

    private void requireRelayable(Class<?> command) {
        if (!exact.containsKey(factory.constructType(command))) {
            throw new IllegalArgumentException(WrapperForms.whyNotWrapped("The sent command", command));
        }
        wrapped.forEach((type, where) -> {
            if (type.containedType(0).hasRawClass(command)) {
                relayed.put(type, where);
            }
        });
    }

    private void addInitial(Object initial) {
        if (!(initial instanceof StateWrapper<?> wrapper)) {
            addState(SealedTypes.classOf(initial), initial);
            return;
        }
        Object content = Objects.requireNonNull(wrapper.content());
        addInitial(content);
        this.states.add(factory.constructType(initial.getClass()));
        List<Class<?>> states = new ArrayList<>(List.of(SealedTypes.classOf(content)));
        SealedTypes.familiesOf(states.get(0)).stream()
                .filter(family -> family.getTypeParameters().length == 0)
                .forEach(family -> states.addAll(SealedTypes.members(family)));
        for (Class<?> state : states) {
            if (!WrapperForms.canWrapBound(state)
                    && bound.keySet().stream().anyMatch(type -> type.isTypeOrSuperTypeOf(state))) {
                throw new IllegalArgumentException(WrapperForms.whyNotWrapped("The state", state));
            }
        }
        // Any content makes the wrapper's own components known. StateTypes parses the manifests with other contents.
        addWrapper(initial.getClass(), factory.constructType(String.class));
        declared.keySet().stream()
                .filter(type -> type.getRawClass().isInstance(content))
                .forEach(type -> addWrapper(initial.getClass(), type));
    }

    void addEvents(Class<?> family) {
        SealedTypes.members(family).forEach(event -> addAction(event, "event"));
    }

    private void addEffect(Class<?> effect) {
        // A relayed effect is a command too.
        if (!Relayed.class.isAssignableFrom(effect)) {
            addAction(effect, "effect");
        }
    }

    private void addAction(Class<?> type, String word) {
        if (type.getTypeParameters().length > 0) {
            throw new IllegalArgumentException("The " + word + " " + type.getSimpleName() + " is generic, so its type"
                    + " arguments are unknown when it is decoded. Make it a record without type parameters.");
        }
        add(factory.constructType(type), "the " + word + " " + type.getSimpleName());
        actions.add(factory.constructType(type));
        outputs.computeIfAbsent(word, any -> new ArrayList<>()).add(factory.constructType(type));
    }

    private void addRejection(Class<?> command) {
        if (!Rejects.class.isAssignableFrom(command)) {
            return;
        }
        JavaType[] arguments = factory.findTypeParameters(factory.constructType(command), Rejects.class);
        if (arguments.length == 0 || arguments[0].isJavaLangObject() || arguments[0].hasRawClass(Void.class)) {
            throw new IllegalArgumentException("The command " + command.getSimpleName()
                    + " does not declare its rejection type. Implement Rejects<E> with a specific E.");
        }
        rejections.add(arguments[0]);
        add(arguments[0], "the rejection of " + command.getSimpleName());
    }

    /** Adds a command or query and its declared reply type, and returns the latter. */
    private JavaType addRequest(Class<?> asked, Class<?> kind, String word) {
        String name = asked.getSimpleName();
        boolean carrier = kind == Command.class && Relayed.class.isAssignableFrom(asked);
        if (asked.getTypeParameters().length > 0 && !carrier) {
            throw new IllegalArgumentException(
                    "The " + word + " " + name + " is generic, so its type arguments are unknown when it is decoded."
                            + " Make it a record without type parameters.");
        }
        if (!carrier) {
            add(factory.constructType(asked), "the " + word + " " + name);
        }
        JavaType[] arguments = factory.findTypeParameters(factory.constructType(asked), kind);
        Class<?> reply = arguments == null || arguments.length == 0 ? Object.class : arguments[0].getRawClass();
        String interfaceName = kind.getSimpleName();
        if (arguments == null || reply == Object.class) {
            throw new IllegalArgumentException("The " + word + " " + name
                    + " does not declare its reply type. Implement " + interfaceName
                    + "<R> with a specific R, for example " + interfaceName + "<Long>.");
        }
        if (reply == Void.class && kind == Command.class) {
            return arguments[0];
        }
        if (reply == Void.class) {
            throw new IllegalArgumentException("The " + word + " " + name
                    + " declares a reply of type Void, but a reply cannot be null. Reply with Pekko's Done, or with"
                    + " an empty record.");
        }
        add(arguments[0], "the reply of " + name);
        return arguments[0];
    }

    private void addState(Class<?> state, Object initial) {
        int known = states.size();
        declared.keySet().stream()
                .filter(type -> type.getRawClass().isInstance(initial))
                .forEach(states::add);
        if (states.size() > known) {
            return;
        }
        if (state.getTypeParameters().length > 0 && bindings.of(state) == null) {
            throw new IllegalArgumentException(
                    "The state is a " + state.getName() + ", whose type arguments are unknown at run time. Wrap it in"
                            + " a record, for example record Ledger(Map<String, Long> balances).");
        }
        Class<?> declaredAs = ABSTRACT_VALUES.stream()
                .filter(type -> type.isInstance(initial))
                .findFirst()
                .orElse(state);
        add(factory.constructType(declaredAs), "the state");
        states.add(factory.constructType(declaredAs));
        for (Class<?> family : SealedTypes.familiesOf(state)) {
            // Long belongs to a sealed hierarchy of the JDK, but only the application's hierarchies can declare a
            // state.
            if (family.getTypeParameters().length == 0 && !family.getName().startsWith("java.")) {
                add(factory.constructType(family), "the state");
                states.add(factory.constructType(family));
            }
        }
    }

    private void add(JavaType type, String where) {
        Class<?> raw = type.getRawClass();
        // Pekko binds java.util.Optional, but its serializer wants bindings of what is in it.
        boolean holder = type.isReferenceType() || (type.isContainerType() && type.containedTypeCount() > 0);
        if (!holder && isBound(raw, where)) {
            bound.putIfAbsent(type, where);
        } else if (type.containedTypeCount() > 0 || ABSTRACT_VALUES.contains(raw)) {
            declared.putIfAbsent(type, where);
        } else if (SealedTypes.isFamily(raw)) {
            for (Class<?> member : SealedTypes.members(raw)) {
                if (member.equals(raw)) {
                    exact.putIfAbsent(type, where);
                } else {
                    add(factory.constructSpecializedType(type, member), where + " (" + member.getSimpleName() + ")");
                }
            }
        } else if (!raw.isArray() && Modifier.isAbstract(raw.getModifiers()) && !raw.isEnum()) {
            throw new IllegalArgumentException(where + " has the type " + raw.getName() + ", which is "
                    + (raw.isInterface() ? "an interface" : "an abstract class")
                    + " that is not sealed, so the class to decode is unknown. Seal it, or declare a concrete type.");
        } else {
            exact.putIfAbsent(type, where);
        }
    }

    private boolean isBound(Class<?> type, String where) {
        try {
            Serializer serializer = bindings.of(type);
            return serializer != null;
        } catch (CodecException e) {
            throw new IllegalArgumentException(where + ": " + e.getMessage(), e);
        }
    }

    /** Unlike a reply, a generic state has no request that declares its type arguments. */
    private void refuseAmbiguousState() {
        for (JavaType state : states.stream().filter(declared::containsKey).toList()) {
            for (JavaType other : declared.keySet()) {
                if (!state.equals(other)
                        && (state.isTypeOrSuperTypeOf(other.getRawClass())
                                || other.isTypeOrSuperTypeOf(state.getRawClass()))) {
                    throw new IllegalArgumentException("The state could be a " + state.toCanonical() + ", like "
                            + declared.get(state) + ", or a " + other.toCanonical() + ", like " + declared.get(other)
                            + ". Wrap the state, or one of these, in a record.");
                }
            }
        }
    }
}
