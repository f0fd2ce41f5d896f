package io.murmuration.spring.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;

/**
 * A {@link SpringBootTest} whose node is the only member of its groups, on a free loopback port and in a temporary
 * directory. It overrides the application's members, addresses, discovery, TLS and storage, and gives sharded services
 * one replica of each shard. Test classes that share a context share its state. An application that declares its own
 * {@code MurmurationNode} is refused.
 *
 * <p>To set an attribute of {@code SpringBootTest}, add that annotation too.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@SpringBootTest
@Import(SingleNodeConfiguration.class)
public @interface MurmurationTest {}
