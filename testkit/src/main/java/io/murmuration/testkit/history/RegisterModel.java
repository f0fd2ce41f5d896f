package io.murmuration.testkit.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.util.Optional;

/**
 * Models one register per key, which holds a JSON value and starts as null.
 *
 * <ul>
 *   <li>{@code read}: the output is the value
 *   <li>{@code write}: the input is the new value, and the output is ignored
 *   <li>{@code cas}: the input is {@code {"from":1,"to":2}}; the output is {@code true} if the value was {@code from}
 *       and is now {@code to}, and {@code false} if it was different and is unchanged
 * </ul>
 */
public final class RegisterModel implements Model<JsonNode> {
    /** Creates the model. */
    public RegisterModel() {}

    @Override
    public JsonNode initial() {
        return NullNode.getInstance();
    }

    @Override
    public Optional<JsonNode> step(JsonNode value, Operation operation) {
        boolean open = operation.status() == Operation.Status.UNKNOWN;
        return switch (operation.op()) {
            case "read" -> open || operation.output().equals(value) ? Optional.of(value) : Optional.empty();
            case "write" -> Optional.of(operation.input());
            case "cas" -> {
                JsonNode to = Values.member(operation, "to");
                boolean swaps = Values.member(operation, "from").equals(value);
                boolean fits = open
                        || (operation.output().isBoolean() && operation.output().booleanValue() == swaps);
                yield fits ? Optional.of(swaps ? to : value) : Optional.empty();
            }
            default -> throw Values.unknownOp(operation, "a register", "read, write and cas");
        };
    }

    @Override
    public boolean readsOnly(Operation operation) {
        return operation.op().equals("read");
    }
}
