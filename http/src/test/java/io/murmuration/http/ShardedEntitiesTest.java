package io.murmuration.http;

/** The same tests on a sharded service. Surefire would report no tests for a parameterized class. */
final class ShardedEntitiesTest extends EntitiesTest {
    @Override
    boolean isSharded() {
        return true;
    }
}
