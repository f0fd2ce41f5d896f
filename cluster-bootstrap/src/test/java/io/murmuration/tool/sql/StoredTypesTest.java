package io.murmuration.tool.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** A value counts as current only if no migration can change it. */
final class StoredTypesTest {
    @Test
    void aMigrationCountsForEveryFieldThatHasTheSimpleNameOfItsClass() {
        StoredTypes types = new StoredTypes(
                Map.of(
                        "shop.Order", "record total:Money",
                        "shop.Note", "record text:String",
                        "shop.Money", "record amount:long",
                        "billing.Money", "record amount:long"),
                Map.of("billing.Money", 2));

        assertThat(types.isCurrent("shop.Order")).isFalse();
        assertThat(types.isCurrent("shop.Note")).isTrue();
    }
}
