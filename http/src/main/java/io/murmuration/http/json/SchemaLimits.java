package io.murmuration.http.json;

import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Adds a value's constraints to its schema: as keywords where JSON Schema has them, and otherwise as a description. */
final class SchemaLimits {
    /** Unlike the shorter form, this also works in clients that anchor a pattern at the start. */
    private static final String NOT_BLANK = "\\s*\\S";

    /** What JavaScript or Python would refuse in a regular expression, or read in another way. */
    private static final Pattern ONLY_JAVA =
            Pattern.compile("\\\\[pPQAZzGhHRXVve]|\\\\x\\{|\\(\\?[^:=!]|[*+?}]\\+|&&|\\[[^]]*\\[");

    private final ObjectNode schema;
    private final String type;

    private SchemaLimits(ObjectNode schema) {
        this.schema = schema;
        this.type = schema.path("type").asText();
    }

    static ObjectNode add(ObjectNode schema, Constraints.Rules rules) {
        for (Constraints.Rule rule : rules.own()) {
            try {
                new SchemaLimits(schema).add(rule);
            } catch (NumberFormatException | PatternSyntaxException misdeclared) {
                // It is not enforced either, and was reported at the start.
            }
        }
        return schema;
    }

    private void add(Constraints.Rule rule) {
        Map<String, Object> given = rule.attributes();
        String name = rule.name();
        switch (name) {
            case "Positive", "PositiveOrZero" -> bound(1, BigDecimal.ZERO, name.endsWith("Zero"));
            case "Negative", "NegativeOrZero" -> bound(-1, BigDecimal.ZERO, name.endsWith("Zero"));
            case "Min", "DecimalMin", "Max", "DecimalMax" ->
                bound(name.endsWith("Min") ? 1 : -1, new BigDecimal(String.valueOf(given.get("value"))), (Boolean)
                        given.getOrDefault("inclusive", true));
            case "Size", "Length" ->
                size((Integer) given.getOrDefault("min", 0), (Integer) given.getOrDefault("max", 0));
            case "NotEmpty" -> size(1, Integer.MAX_VALUE);
            case "NotBlank" -> {
                size(1, Integer.MAX_VALUE);
                schema.putIfAbsent("pattern", schema.textNode(NOT_BLANK));
            }
            case "Pattern" ->
                pattern(String.valueOf(given.get("regexp")), List.of().equals(given.get("flags")));
            case "Email" -> schema.put("format", "email").putArray("examples").add("a@example.com");
            case "URL" -> schema.put("format", "uri").putArray("examples").add("https://example.com");
            case "AssertTrue", "AssertFalse" ->
                say("be " + name.equals("AssertTrue")).putArray("examples").add(name.equals("AssertTrue"));
            case "Digits" ->
                say("have at most " + given.get("integer") + " digits and " + given.get("fraction") + " decimals")
                        .remove("examples");
            case "Past", "PastOrPresent" -> time("not be in the future", "2020");
            case "Future", "FutureOrPresent" -> time("not be in the past", "2130");
            default -> {}
        }
    }

    /** {@code side} is 1 for a lower bound, and -1 for an upper one. The stricter of two bounds stays. */
    private void bound(int side, BigDecimal limit, boolean inclusive) {
        String keyword = side > 0 ? "minimum" : "maximum";
        BigDecimal value = limit;
        if (type.equals("integer")) {
            value = limit.setScale(0, side > 0 ? RoundingMode.CEILING : RoundingMode.FLOOR);
            value = inclusive || value.compareTo(limit) != 0 ? value : value.add(BigDecimal.valueOf(side));
        } else if (!inclusive) {
            keyword = side > 0 ? "exclusiveMinimum" : "exclusiveMaximum";
        }
        if (!schema.has(keyword) || value.compareTo(schema.get(keyword).decimalValue()) == side) {
            schema.set(keyword, DecimalNode.valueOf(value));
        }
        if (type.equals("string")) {
            // Tools do not apply these keywords to a number in a string.
            say("be " + (side > 0 ? ">" : "<") + (inclusive ? "= " : " ") + limit)
                    .remove("examples");
        }
    }

    private void size(int min, int max) {
        String unit = type.equals("array") ? "Items" : type.equals("object") ? "Properties" : "Length";
        if (schema.has("contentEncoding")) {
            say("have " + min + (max == Integer.MAX_VALUE ? " or more" : " to " + max) + " bytes")
                    .putArray("examples")
                    .add(Base64.getEncoder().encodeToString(new byte[Math.min(min, Examples.SIZE_MAX)]));
            return;
        }
        if (min > schema.path("min" + unit).asInt(0)) {
            schema.put("min" + unit, min);
        }
        if (max < schema.path("max" + unit).asInt(Integer.MAX_VALUE)) {
            schema.put("max" + unit, max);
        }
    }

    /** A constraint must match the whole text, but a schema's pattern any part of it. */
    private void pattern(String regex, boolean withoutFlags) {
        if (withoutFlags
                && !ONLY_JAVA.matcher(regex).find()
                && schema.path("pattern").asText(NOT_BLANK).equals(NOT_BLANK)) {
            schema.put("pattern", "^(?:" + Pattern.compile(regex).pattern() + ")$");
        } else if (!regex.equals(".*")) {
            say("match Java's regular expression `" + regex + "`");
        }
    }

    private void time(String rule, String year) {
        String example = schema.path("examples").path(0).asText();
        say(rule).putArray("examples").add(example.replace("2030", year));
    }

    private ObjectNode say(String rule) {
        return Schemas.described(schema, "Must " + rule + ".");
    }
}
