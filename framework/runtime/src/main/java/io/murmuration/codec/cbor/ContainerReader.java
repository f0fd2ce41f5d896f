package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.deser.DeserializerFactory;
import com.fasterxml.jackson.databind.deser.ResolvableDeserializer;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.std.CollectionDeserializer;
import com.fasterxml.jackson.databind.deser.std.MapDeserializer;
import com.fasterxml.jackson.databind.deser.std.StringCollectionDeserializer;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.fasterxml.jackson.databind.type.MapType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a tagged collection or map as its {@link ContainerKind}. One without a tag is left to the deserializer that
 * Jackson or the user's module has for the declared type.
 */
final class ContainerReader extends JsonDeserializer<Object> implements ContextualDeserializer {

    private final DeserializerFactory factory;
    private final JavaType declared;
    private final ContainerKind fallback;
    private final @Nullable BeanProperty property;
    /** Null if Jackson cannot decode the declared type. */
    private final @Nullable JsonDeserializer<Object> standard;

    // Created on first use. They add elements to any collection or map.
    private volatile @Nullable JsonDeserializer<Object> elements;
    private volatile @Nullable JsonDeserializer<Object> pairs;

    private ContainerReader(
            DeserializerFactory factory,
            JavaType declared,
            ContainerKind fallback,
            @Nullable BeanProperty property,
            @Nullable JsonDeserializer<Object> standard) {
        this.factory = factory;
        this.declared = declared;
        this.fallback = fallback;
        this.property = property;
        this.standard = standard;
    }

    /**
     * A reader for a declared type, or null if no kind fits it.
     *
     * @param factory makes deserializers without consulting this class
     */
    static @Nullable ContainerReader of(DeserializerFactory factory, JavaType declared) {
        return ContainerKind.ALL.stream()
                .filter(kind -> kind.fits(declared))
                .findFirst()
                .map(kind -> new ContainerReader(factory, declared, kind, null, null))
                .orElse(null);
    }

    @Override
    public JsonDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty within)
            throws JsonMappingException {
        JsonDeserializer<Object> found = hasTextKeys(context) ? create(context, declared, within) : null;
        boolean addsInPlace = found instanceof ValueInstantiator.Gettable maker
                && maker.getValueInstantiator() != null
                && !maker.getValueInstantiator().canCreateUsingDelegate()
                && !maker.getValueInstantiator().canCreateUsingArrayDelegate();
        boolean unusable = found instanceof AbstractDeserializer || (fallback.isPersistent() && addsInPlace);
        return new ContainerReader(factory, declared, fallback, within, unusable ? null : found);
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
        JsonStreamContext source = in.currentToken().isStructStart() ? in.getParsingContext() : null;
        boolean tagged = CborTags.isContainer(CborTags.current(in));
        Object container = read(in, context);
        if (source != null && LostEntries.hasFewer(container, source)) {
            if (context.getAttribute(MergedEntries.class) instanceof MergedEntries merged) {
                merged.report(container, source, context);
            } else {
                LostEntries.refuse(declared, property, tagged, in, context);
            }
        }
        return container;
    }

    private Object read(JsonParser in, DeserializationContext context) throws IOException {
        int tag = tagAt(in, context);
        boolean tagged = CborTags.isContainer(tag);
        boolean asPairs = tagged && declared.isMapLikeType() && in.isExpectedStartArrayToken();
        ContainerKind kind = tagged ? kindOf(tag) : null;
        if (kind == null && standard != null && !asPairs) {
            return readStandard(standard, in, context);
        }
        Comparator<Object> comparator = tagged ? StockComparators.of(tag % ContainerKind.COMPARATOR_CODES) : null;
        kind = kind == null ? fallback : kind;
        Object filled = kind.empty().create(comparator, ContainerKind.elementType(declared));
        Object target = LargeContainers.sharingElements(filled, in, context);
        if (asPairs) {
            pairs(context).deserialize(in, context, pairsInto(target));
        } else if (hasTextKeys(context)) {
            elements(context).deserialize(in, context, target);
        } else if (!in.isExpectedStartObjectToken() || in.nextToken() != JsonToken.END_OBJECT) {
            throw MismatchedInputException.from(
                    in,
                    declared,
                    "Keys of the type " + declared.getKeyType().toCanonical() + " cannot be read from text");
        }
        return kind.finish().apply(filled, comparator);
    }

    /** JSON that is read exactly needs no tag to keep the order of a set, or to list a map as pairs. */
    private int tagAt(JsonParser in, DeserializationContext context) {
        int tag = CborTags.current(in);
        if (tag != CborTags.NONE
                || !in.isExpectedStartArrayToken()
                || !MergedEntries.REFUSED.equals(context.getAttribute(MergedEntries.class))) {
            return tag;
        }
        return declared.hasRawClass(Set.class)
                ? ContainerKind.LINKED_SET.tag()
                : declared.hasRawClass(Map.class) ? ContainerKind.LINKED_MAP.tag() : tag;
    }

    /**
     * The kind to decode. Falls back to the JDK class with the same order if PCollections is absent, as it may be on a
     * client, or if the declared type has changed.
     */
    private @Nullable ContainerKind kindOf(int tag) {
        ContainerKind kind = ContainerKind.ofTag(tag);
        if (kind == null) {
            boolean sorted = tag % ContainerKind.COMPARATOR_CODES != StockComparators.NONE;
            ContainerKind set = sorted ? ContainerKind.TREE_SET : ContainerKind.LINKED_SET;
            kind = declared.isMapLikeType()
                    ? (sorted ? ContainerKind.TREE_MAP : null)
                    : declared.isTypeOrSubTypeOf(Set.class) ? set : null;
        } else if (kind.equals(ContainerKind.ENUM_SET) && !kind.fits(declared)) {
            kind = ContainerKind.LINKED_SET;
        } else if (kind.isReversedView() && !kind.fits(declared)) {
            kind = declared.isMapLikeType() ? ContainerKind.LINKED_MAP : ContainerKind.LINKED_SET;
        }
        if (kind != null && kind.fits(declared)) {
            return kind;
        }
        // A sorted container whose type was changed to another sorted one keeps its comparator.
        boolean sorts = declared.isTypeOrSubTypeOf(SortedMap.class) || declared.isTypeOrSubTypeOf(SortedSet.class);
        return sorts && tag % ContainerKind.COMPARATOR_CODES != StockComparators.NONE ? fallback : null;
    }

    private Object readStandard(JsonDeserializer<Object> reader, JsonParser in, DeserializationContext context)
            throws IOException {
        if (LargeContainers.isAt(in, context) && fillsDefaultInstance(reader)) {
            Object filled =
                    ((ValueInstantiator.Gettable) reader).getValueInstantiator().createUsingDefault(context);
            reader.deserialize(in, context, LargeContainers.sharingElements(filled, in, context));
            return filled;
        }
        return reader.deserialize(in, context);
    }

    private static boolean fillsDefaultInstance(JsonDeserializer<?> reader) {
        Class<?> type = reader.getClass();
        return (type == CollectionDeserializer.class
                        || type == StringCollectionDeserializer.class
                        || type == MapDeserializer.class)
                && ((ValueInstantiator.Gettable) reader).getValueInstantiator().canCreateUsingDefault();
    }

    private boolean hasTextKeys(DeserializationContext context) throws JsonMappingException {
        return !declared.isMapLikeType()
                || elements != null
                || declared.getKeyType().getValueHandler() != null
                || factory.createKeyDeserializer(context, declared.getKeyType()) != null;
    }

    private JsonDeserializer<Object> elements(DeserializationContext context) throws JsonMappingException {
        JsonDeserializer<Object> known = elements;
        if (known == null) {
            TypeFactory types = context.getTypeFactory();
            JavaType buffer = declared.isMapLikeType()
                    ? types.constructMapType(LinkedHashMap.class, declared.getKeyType(), declared.getContentType())
                            .withKeyType(declared.getKeyType())
                    : types.constructCollectionType(ArrayList.class, declared.getContentType());
            // The declared content type carries the handlers that annotations have set.
            known = create(context, buffer.withContentType(declared.getContentType()), property);
            elements = known;
        }
        return known;
    }

    private JsonDeserializer<Object> pairs(DeserializationContext context) throws JsonMappingException {
        JsonDeserializer<Object> known = pairs;
        if (known == null) {
            known = create(context, ContainerWriter.Pair.listOf(context.getTypeFactory(), declared), null);
            pairs = known;
        }
        return known;
    }

    @SuppressWarnings("unchecked") // it is given only values of its type
    private JsonDeserializer<Object> create(
            DeserializationContext context, JavaType type, @Nullable BeanProperty within) throws JsonMappingException {
        BeanDescription description = context.getConfig().introspect(type);
        JsonDeserializer<?> made = type instanceof MapType map
                ? factory.createMapDeserializer(context, map, description)
                : factory.createCollectionDeserializer(context, (CollectionType) type, description);
        if (made instanceof ResolvableDeserializer resolvable) {
            resolvable.resolve(context);
        }
        return (JsonDeserializer<Object>) context.handleSecondaryContextualization(made, within, type);
    }

    @SuppressWarnings("unchecked") // made by the kind of a map
    private static Collection<ContainerWriter.Pair<?, ?>> pairsInto(Object target) {
        Map<Object, Object> map = (Map<Object, Object>) target;
        return new ElementSink<>(pair -> map.put(pair.k(), pair.v()));
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context, Object into) throws IOException {
        return standard == null ? deserialize(in, context) : standard.deserialize(in, context, into);
    }

    @Override
    public Object deserializeWithType(JsonParser in, DeserializationContext context, TypeDeserializer types)
            throws IOException {
        return standard == null
                ? super.deserializeWithType(in, context, types)
                : standard.deserializeWithType(in, context, types);
    }

    @Override
    public @Nullable Object getNullValue(DeserializationContext context) throws JsonMappingException {
        return standard == null ? null : standard.getNullValue(context);
    }

    @Override
    public Object getEmptyValue(DeserializationContext context) throws JsonMappingException {
        return standard == null
                ? fallback.finish().apply(fallback.empty().create(null, ContainerKind.elementType(declared)), null)
                : standard.getEmptyValue(context);
    }

    @Override
    public SettableBeanProperty findBackReference(String name) {
        return standard == null ? super.findBackReference(name) : standard.findBackReference(name);
    }

    @Override
    public @Nullable Boolean supportsUpdate(DeserializationConfig config) {
        return standard == null ? Boolean.FALSE : standard.supportsUpdate(config);
    }

    @Override
    public LogicalType logicalType() {
        return declared.isMapLikeType() ? LogicalType.Map : LogicalType.Collection;
    }

    @Override
    public Class<?> handledType() {
        return declared.getRawClass();
    }

    @Override
    public boolean isCachable() {
        return true;
    }
}
