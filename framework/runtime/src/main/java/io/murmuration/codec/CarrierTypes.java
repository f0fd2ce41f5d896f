package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.internal.Request;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.machine.internal.Response;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The generic types of a group's requests and answers, which their values do not reveal. Mutable while the group
 * starts.
 */
final class CarrierTypes {
    private record Forms(JavaType request, JavaType empty, List<JavaType> replied, List<JavaType> rejected) {}

    private final Map<Class<?>, Forms> byCommand = new HashMap<>();

    /** Adds a command with its reply and rejection, if it has them. Returns the types of its carriers. */
    List<JavaType> add(TypeFactory factory, Class<?> command, @Nullable JavaType reply, @Nullable JavaType rejection) {
        JavaType asked = factory.constructType(command);
        // An answer without a value keeps its type if a release changes the reply or the rejection.
        Forms forms = new Forms(
                factory.constructParametricType(Request.class, asked),
                factory.constructParametricType(Response.class, command, String.class),
                answers(factory, asked, reply),
                answers(factory, asked, rejection));
        byCommand.put(command, forms);
        return Stream.of(List.of(forms.request(), forms.empty()), forms.replied(), forms.rejected())
                .flatMap(List::stream)
                .toList();
    }

    /** Each member of a sealed type has its own, so that a release can widen a record to such a type. */
    private static List<JavaType> answers(TypeFactory factory, JavaType command, @Nullable JavaType value) {
        Stream<JavaType> values =
                value != null && value.containedTypeCount() == 0 && SealedTypes.isFamily(value.getRawClass())
                        ? SealedTypes.members(value.getRawClass()).stream().map(factory::constructType)
                        : Stream.ofNullable(value);
        return values.map(each -> factory.constructParametricType(Response.class, command, each))
                .toList();
    }

    JavaType of(RequestOrAnswer<?> carrier) {
        Forms forms = byCommand.get(carrier.commandType());
        if (forms == null) {
            throw new Codec.CodecException(
                    "No fold of this group takes the answer to "
                            + carrier.commandType().getName() + ".",
                    null);
        }
        if (!(carrier instanceof Response<?, ?> response)) {
            return forms.request();
        }
        if (response.value().isEmpty()) {
            return forms.empty();
        }
        Object value = response.value().get(0);
        for (JavaType form : response.status() == Response.Status.ACCEPTED ? forms.replied() : forms.rejected()) {
            if (form.containedType(1).getRawClass().isInstance(value)) {
                return form;
            }
        }
        throw new Codec.CodecException(
                "Its command does not declare a " + value.getClass().getName() + ".", null);
    }
}
