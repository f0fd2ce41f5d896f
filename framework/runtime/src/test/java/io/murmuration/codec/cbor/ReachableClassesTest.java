package io.murmuration.codec.cbor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A migration runs only for the classes that this walk finds. */
class ReachableClassesTest {
    @JsonDeserialize(as = Euros.class)
    interface Money {}

    interface Note {}

    record Euros(long amount) implements Money {}

    record Text(String text) implements Note {}

    record Picture(String url) implements Note {}

    record Pay(
            Money money,
            @JsonDeserialize(contentAs = Text.class) List<Note> notes,
            @JsonSubTypes(@JsonSubTypes.Type(Picture.class)) Note cover) {}

    @Test
    void followsJacksonsAnnotationsOnClassesAndComponents() {
        assertThat(ReachableClasses.from(TypeFactory.defaultInstance().constructType(Pay.class)))
                .contains(Euros.class, Text.class, Picture.class);
    }
}
