package io.murmuration.compatibility.life.verdict;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One release of a generated application, as pieces of Java. Forms are compared by identity, and are not changed once
 * {@link #with} has returned them.
 */
final class Form {
    /** The optional lines of the template. */
    enum Feature {
        INDEXED,
        /** A table for the extra, which every fold reads. */
        NEW_TABLE,
        /** The same, but callers stop its use by not asking for the extra. */
        OLD_TABLE,
        NEW_KIND,
        NEW_COMMAND,
        DROPS_TABLE,
        DROPS_KIND,
        OTHER_KEYS,
        OTHER_INITIAL,
        OTHER_INDEX_FUNCTION
    }

    /** The name of the edited record. */
    String name = "Value";
    /** Its components, or only a class if the value is bare. */
    String fields;
    /** Its arguments, from the int {@code n} and the boolean {@code extra}. */
    String arguments;
    /** Its amount, from its components. A bare value is called {@code it}. */
    String amount;

    boolean bare;
    /** The statements of its compact constructor. */
    String checks = "";
    /** The types of its components. */
    String types = "";
    /** An alias or another migration, in which {@code @} stands for the prefix of the application's nested classes. */
    String setting = "";
    /** The statements that convert the ObjectNode {@code old} from the other version. */
    String migration = "";

    int writesVersion = 1;
    /** Whether it can hold {@link Probe#EXTRA}. */
    boolean hasExtra;
    /** Whether its author has chosen to discard the extra of older values. */
    boolean dropsExtra;

    Set<Feature> features = EnumSet.noneOf(Feature.class);

    Form(String fields, String arguments, String amount) {
        this.fields = fields;
        this.arguments = arguments;
        this.amount = amount;
    }

    Form with(Consumer<Form> edit) {
        Form next = new Form(fields, arguments, amount);
        next.name = name;
        next.bare = bare;
        next.checks = checks;
        next.types = types;
        next.setting = setting;
        next.migration = migration;
        next.writesVersion = writesVersion;
        next.hasExtra = hasExtra;
        next.dropsExtra = dropsExtra;
        next.features = EnumSet.copyOf(features);
        edit.accept(next);
        return next;
    }

    Form using(String declarations) {
        return with(next -> next.types = declarations);
    }

    Form withExtra() {
        return with(next -> next.hasExtra = true);
    }

    Form droppingExtra() {
        return with(next -> next.dropsExtra = true);
    }

    Form asBare() {
        return with(next -> next.bare = true);
    }

    Form aliased(String entry) {
        return with(next -> next.setting = "aliases." + entry);
    }

    Form migrated(String statements) {
        return with(next -> {
            next.migration = statements;
            next.writesVersion = 2;
        });
    }

    Form having(Feature feature) {
        return with(next -> next.features.add(feature));
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    boolean counts() {
        return has(Feature.NEW_COMMAND) || has(Feature.NEW_KIND);
    }
}
