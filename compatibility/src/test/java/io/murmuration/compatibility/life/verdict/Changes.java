package io.murmuration.compatibility.life.verdict;

import static io.murmuration.compatibility.life.verdict.Change.Trait.EXTRA_IN_USE;
import static io.murmuration.compatibility.life.verdict.Change.Trait.FEASIBLE;
import static io.murmuration.compatibility.life.verdict.Change.Trait.FLAT;
import static io.murmuration.compatibility.life.verdict.Change.Trait.REVERSIBLE;
import static io.murmuration.compatibility.life.verdict.Change.Trait.SAFE;
import static io.murmuration.compatibility.life.verdict.Change.Trait.UNSEEN_BY_NODES;

import io.murmuration.compatibility.life.verdict.Form.Feature;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The kinds of change. Both forms of each hold the same amounts, so the model does not depend on the change. */
final class Changes {
    private static final String PLUS_EXTRA = "n + (extra ? EXTRA : 0)";
    private static final String CUT_COUNT = "old.put(\"count\", (int) (old.get(\"count\").asLong() % EXTRA));";
    private static final String WRAP =
            "int cents = old.get(\"count\").asInt(); old.putObject(\"count\").put(\"cents\", cents);";

    private static final Form INT = new Form("int count", "n", "count");
    private static final Form LONG = new Form("long count", PLUS_EXTRA, "count").withExtra();
    private static final Form COLOR = new Form(
                    "int count, Color color", "n, Color.RED", "color == Color.RED ? count : -1")
            .using("enum Color { BLUE, RED }");
    private static final Form SHAPE =
            new Form("Shape shape", "new Dot(n)", "((Dot) shape).size()").using(shapes("Dot", "Line"));

    static final List<Change> ALL = Stream.of(
                    renames(),
                    fields(),
                    numbers(),
                    constants(),
                    members(),
                    structures(),
                    nestedMigrations(),
                    bareValues(),
                    declarations())
            .flatMap(List::stream)
            .toList();

    private Changes() {}

    private static List<Change> renames() {
        Form constant = new Form(COLOR.fields, "n, Color.RUBY", "color == Color.RUBY ? count : -1")
                .using("enum Color { BLUE, RUBY }");
        Form member = new Form(SHAPE.fields, "new Spot(n)", "((Spot) shape).size()").using(shapes("Spot", "Line"));
        return Stream.of(
                        rename("field", INT, new Form("int sum", "n", "sum"), "\"@Value#sum\" = count"),
                        rename("class", INT, INT.with(next -> next.name = "Worth"), "\"@Worth\" = \"@Value\""),
                        rename("constant", COLOR, constant, "\"@Color#RUBY\" = RED"),
                        rename("member", SHAPE, member, "\"@Spot\" = \"@Dot\""))
                .flatMap(List::stream)
                .toList();
    }

    private static List<Change> rename(String what, Form before, Form after, String alias) {
        return List.of(
                Change.of("rename-" + what, before, after, FEASIBLE).advised("alias", after.aliased(alias)),
                Change.of("rename-" + what + "-with-alias", before, after.aliased(alias), SAFE, REVERSIBLE));
    }

    private static List<Change> fields() {
        Form empty = new Form("int count, Optional<Long> tip", "n, Optional.empty()", "count + tip.orElse(0L)");
        Form filled = empty.with(next -> next.arguments = "n, extra ? Optional.of(EXTRA) : Optional.empty()")
                .withExtra();
        Form required = new Form("int count, int tip", "n - 1, 1", "count + tip");
        return List.of(
                Change.of("add-optional", INT, empty, SAFE),
                Change.of("add-filled-optional", INT, filled, SAFE),
                Change.of("add-required", INT, required, FEASIBLE).advised("Optional", filled),
                Change.of("remove-optional", filled, INT, EXTRA_IN_USE, FEASIBLE)
                        .migratedBy("old.remove(\"tip\");"),
                Change.of("remove-required", required, INT, FEASIBLE)
                        .migratedBy("old.put(\"count\", old.get(\"count\").asInt() + old.remove(\"tip\").asInt());"));
    }

    private static List<Change> numbers() {
        Form decimal = new Form("BigDecimal count", "BigDecimal.valueOf(n)", "count.longValueExact()");
        Form text = new Form("String count", "\"#\" + n", "Long.parseLong(count.substring(1))");
        Form strict = new Form("long count", "n", "count")
                .with(next -> next.checks = "if (count >= EXTRA) throw new IllegalArgumentException(\"too much\");");
        return List.of(
                Change.of("widen", INT, LONG, FEASIBLE).migratedBy(""),
                Change.of("widen-to-decimal", INT, decimal, FEASIBLE).migratedBy(""),
                Change.of("narrow", LONG, INT, EXTRA_IN_USE, FEASIBLE).migratedBy(CUT_COUNT),
                Change.of("narrow-small-values", LONG, INT, FEASIBLE).migratedBy(CUT_COUNT),
                Change.of("retype", INT, text, FEASIBLE)
                        .migratedBy("old.put(\"count\", \"#\" + old.get(\"count\").asInt());"),
                Change.of("stricter-constructor", LONG, strict, EXTRA_IN_USE, FEASIBLE)
                        .migratedBy(CUT_COUNT));
    }

    private static List<Change> constants() {
        Form gold = new Form(
                        COLOR.fields,
                        "n, extra ? Color.GOLD : Color.RED",
                        "color == Color.BLUE ? -1 : count + (color == Color.GOLD ? EXTRA : 0)")
                .using("enum Color { GOLD, BLUE, RED }")
                .withExtra();
        String sum = "counts.values().stream().mapToInt(each -> each).sum()";
        Form two = new Form("Map<Color, Integer> counts", "Map.of(Color.RED, n - 1, Color.BLUE, 1)", sum)
                .using(COLOR.types);
        Form one = new Form(two.fields, "Map.of(Color.RED, n)", sum).using("enum Color { RED }");
        String toRed = "old.put(\"color\", \"RED\");";
        return List.of(
                Change.of("add-constant", COLOR, gold, SAFE),
                Change.of("remove-constant", gold, COLOR, EXTRA_IN_USE, FEASIBLE)
                        .migratedBy(toRed),
                Change.of("remove-unused-constant", gold, COLOR, FEASIBLE).migratedBy(toRed),
                Change.of("merge-constants", two, one.aliased("\"@Color#RED\" = [RED, BLUE]"), FEASIBLE)
                        .migratedBy("int sum = 0; for (JsonNode each : old.get(\"counts\")) sum += each.asInt();"
                                + " old.putObject(\"counts\").put(\"RED\", sum);"));
    }

    private static List<Change> members() {
        Form star = new Form(
                        SHAPE.fields,
                        "extra ? new Star(n) : new Dot(n)",
                        "shape instanceof Star star ? star.size() + EXTRA : ((Dot) shape).size()")
                .using(shapes("Dot", "Line", "Star"))
                .withExtra();
        String sum = "shapes.stream().mapToInt(Shape::size).sum()";
        Form two = new Form("Set<Shape> shapes", "Set.of(new Dot(n / 2), new Line(n - n / 2))", sum).using(SHAPE.types);
        Form one = new Form(two.fields, "Set.of(new Dot(n))", sum).using(shapes("Dot"));
        return List.of(
                Change.of("add-member", SHAPE, star, SAFE),
                Change.of("remove-member", star, SHAPE, EXTRA_IN_USE, FEASIBLE)
                        .migratedBy("((ArrayNode) old.get(\"shape\")).set(0, \"Dot\");"),
                Change.of("merge-members", two, one.aliased("\"@Dot\" = [\"@Dot\", \"@Line\"]"), FEASIBLE)
                        .migratedBy("int sum = 0; for (JsonNode each : old.findValues(\"size\")) sum += each.asInt();"
                                + " old.putArray(\"shapes\").addArray().add(\"Dot\").addObject().put(\"size\", sum);"));
    }

    private static String shapes(String... members) {
        return Stream.of(members)
                .map(member -> " record " + member + "(int size) implements Shape {}")
                .reduce("sealed interface Shape { int size(); }", String::concat);
    }

    private static List<Change> structures() {
        String sum = "parts.stream().mapToInt(each -> each).sum()";
        Form list = new Form("List<Integer> parts", "List.of(1, n - 2, 1)", sum);
        Form set = new Form("Set<Integer> parts", "Set.of(n)", sum);
        Form wrapped = new Form("Money count", "new Money(n)", "count.cents()").using("record Money(int cents) {}");
        Form prepared = INT.with(next -> next.migration = "old.set(\"count\", old.get(\"count\").get(\"cents\"));");
        return List.of(
                Change.of("list-to-set", list, set, FEASIBLE)
                        .migratedBy("int sum = 0; for (JsonNode each : old.get(\"parts\")) sum += each.asInt();"
                                + " old.putArray(\"parts\").add(sum);"),
                Change.of("wrap", INT, wrapped, FEASIBLE).migratedBy(WRAP),
                Change.of("wrap-with-migration", INT, wrapped.migrated(WRAP), FEASIBLE),
                Change.of("wrap-in-second-step", prepared, wrapped.migrated(WRAP), FEASIBLE));
    }

    /** A migration builds today's form of a record whose own migration converts euros to cents. */
    private static List<Change> nestedMigrations() {
        Form money = new Form("Money count", "new Money(n)", "count.cents()")
                .using("""
                record Money(int cents) {}
                public static class ToCents extends JacksonMigration {
                    public int currentVersion() { return 2; }
                    public JsonNode transform(int from, JsonNode old) {
                        return ((ObjectNode) old).put("cents", 100 * old.get("cents").asInt());
                    }
                }""")
                .with(next -> next.setting = "migrations.\"@Money\" = \"@ToCents\"");
        Form asObject = money.migrated("old.putPOJO(\"count\", new Money(old.get(\"count\").asInt()));");
        Change change = Change.of("wrap-in-migrated-record", INT, money.migrated(WRAP), FEASIBLE);
        return List.of(
                change.advised("putPOJO", asObject).at(allBut(place -> place == Place.COMMAND)),
                // A backup has no commands, so only the test that the advice asks for shows the refusal.
                change.advised("Test that the migration converts", asObject).at(Place.COMMAND));
    }

    private static Place[] allBut(Predicate<Place> excluded) {
        return Stream.of(Place.values()).filter(excluded.negate()).toArray(Place[]::new);
    }

    private static List<Change> bareValues() {
        Form integer = new Form("Integer", "n", "it").asBare();
        Form wide = new Form("Long", PLUS_EXTRA, "it").withExtra().asBare();
        Form text = new Form("String", "\"#\" + n", "Long.parseLong(it.substring(1))").asBare();
        Place[] others = {Place.ENTITY, Place.REPLY, Place.EFFECT, Place.EVENT, Place.INITIAL};
        Place[] all = allBut(Place::isCommand);
        return List.of(
                Change.of("widen-bare-row", integer, wide, FLAT, FEASIBLE).at(Place.ROW, Place.INDEX),
                Change.of("widen-bare", integer, wide, FLAT).at(others),
                Change.of("narrow-bare", wide, integer, FLAT, EXTRA_IN_USE).at(all),
                Change.of("retype-bare", integer, text, FLAT).at(all),
                Change.of("wrap-bare", wide, LONG, FLAT).at(all));
    }

    private static List<Change> declarations() {
        Form index = INT.having(Feature.INDEXED);
        Form table = INT.having(Feature.NEW_TABLE).withExtra();
        Form kind = INT.having(Feature.NEW_KIND);
        Form command = INT.having(Feature.NEW_COMMAND);
        return List.of(
                Change.of("change-key-function", INT, INT.having(Feature.OTHER_KEYS), FLAT, UNSEEN_BY_NODES)
                        .at(Place.KEY),
                Change.of("change-initial", INT, INT.having(Feature.OTHER_INITIAL), UNSEEN_BY_NODES)
                        .at(Place.INITIAL),
                Change.of("change-index-function", INT, INT.having(Feature.OTHER_INDEX_FUNCTION), FLAT, FEASIBLE)
                        .at(Place.INDEX),
                Change.of("add-index", INT, index, FLAT, SAFE).at(Place.ROW),
                Change.of("remove-index", index, INT, FLAT, SAFE).at(Place.ROW),
                Change.of("add-table", INT, table, FLAT, SAFE).at(Place.ROW),
                Change.of("remove-table", INT.having(Feature.OLD_TABLE).withExtra(), INT, FLAT, EXTRA_IN_USE, FEASIBLE)
                        .advised(
                                "droppingTable", INT.having(Feature.DROPS_TABLE).droppingExtra())
                        .at(Place.ROW),
                Change.of("add-kind", INT, kind, FLAT, SAFE).at(Place.ROW),
                Change.of("remove-kind", kind, INT, FLAT, EXTRA_IN_USE, FEASIBLE)
                        .advised("droppingKind", INT.having(Feature.DROPS_KIND))
                        .at(Place.ROW),
                Change.of("add-command", INT, command, FLAT, SAFE).at(Place.ROW),
                Change.of("remove-command", command, INT, FLAT, EXTRA_IN_USE, FEASIBLE)
                        .at(Place.ROW));
    }
}
