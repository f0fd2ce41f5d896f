package io.murmuration.actor.codec;

import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import java.io.Serializable;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;

/** User types of every shape that a state machine may use. */
public final class CodecTypes {
    private CodecTypes() {}

    public sealed interface Change extends Command<Long> {}

    public record Add(long amount) implements Change {}

    public record Reset() implements Change {}

    public enum Color {
        RED,
        GREEN {
            @Override
            boolean warm() {
                return false;
            }
        };

        boolean warm() {
            return true;
        }
    }

    public sealed interface Shape {}

    public record Circle(double radius) implements Shape {}

    public sealed interface Polygon extends Shape {}

    public record Square(int side) implements Polygon {}

    public record Group(List<Shape> parts, Map<String, Shape> named) implements Polygon {}

    public enum Nothing implements Shape {
        NOTHING,
        REALLY_NOTHING {}
    }

    public record Inner(String text, Optional<Inner> next) {}

    /** Holds nearly everything that a record may hold. */
    @SuppressWarnings("ArrayRecordComponent") // users may have them, and equals looks into them here
    public record Rich(
            byte[] bytes,
            Optional<String> maybe,
            OptionalLong number,
            Instant at,
            Duration lasting,
            ZonedDateTime zoned,
            Color color,
            List<Inner> inners,
            SortedMap<String, Long> sorted,
            Set<Color> colors,
            Map<Color, List<Shape>> shapes,
            Shape shape,
            Polygon polygon,
            UUID id,
            BigDecimal amount,
            char letter,
            long[] numbers,
            String unicode)
            implements Command<Answer> {
        boolean isEmpty() {
            return false;
        }

        public String getSummary() {
            return "not a component";
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Rich that
                    && Arrays.equals(bytes, that.bytes)
                    && Arrays.equals(numbers, that.numbers)
                    && parts().equals(that.parts());
        }

        @Override
        public int hashCode() {
            return parts().hashCode();
        }

        private List<Object> parts() {
            return List.of(
                    maybe, number, at, lasting, zoned, color, inners, sorted, colors, shapes, shape, polygon, id,
                    amount, letter, unicode);
        }
    }

    public record Answer(Shape shape, Optional<Color> color) {}

    public record Names(String prefix) implements Command<List<Inner>> {}

    public record Find(String key) implements Command<Optional<Shape>> {}

    public record Count() implements Command<Map<String, Long>> {}

    public record Draw(String what) implements Command<Shape> {}

    public record Paint(Color color) implements Command<Color>, Serializable {
        private static final long serialVersionUID = 1L;
    }

    public sealed interface Result<T> {}

    public record Ok<T>(T value) implements Result<T> {}

    public record Bad<T>(String why) implements Result<T> {}

    public record Try(int times) implements Command<Result<Inner>> {}

    /** Its validation rejects every generated sample. */
    public record Picky(String code) implements Command<Long> {
        public Picky {
            if (!Objects.requireNonNull(code).startsWith("code-")) {
                throw new IllegalArgumentException("no code: " + code);
            }
        }
    }

    /** A state machine that is never run, with a fold for every command of a type hierarchy. */
    public static <S> StateMachine<S> machine(S state, Class<?> family) {
        StateMachine.Builder<S> builder = StateMachine.startingFrom(state);
        for (Class<?> command : SealedTypes.isFamily(family) ? SealedTypes.members(family) : List.of(family)) {
            builder.on(asCommand(command), (before, any, meta) -> Applied.rejected(before, "never asked"));
        }
        return builder.covering(family);
    }

    @SuppressWarnings("unchecked") // the reply is never made
    private static Class<Command<Object>> asCommand(Class<?> command) {
        return (Class<Command<Object>>) command;
    }
}
