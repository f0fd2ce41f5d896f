package io.murmuration.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The released names of what is now in {@code machine.spi} keep working. */
@SuppressWarnings("deprecation")
class DeprecatedSpiTest {
    record Reset() implements Command<Void> {}

    record RequestOrAnswer(String receiver, Reset command) implements Relayed<Reset>, Command<Void> {}

    @Test
    void theMethodsDelegate() {
        StateMachine<Long> machine = StateMachine.startingFrom(1L)
                .on(Reset.class, (count, reset, meta) -> Applied.of(0L))
                .on(RequestOrAnswer.class, (count, carrier, meta) -> Applied.of(count))
                .relaying(RequestOrAnswer.class, List.of(Reset.class))
                .coveringAll(List.of());

        assertThat(machine.relayed()).containsExactly(Reset.class);
        assertThat(machine.repliesVoid(new Reset())).isTrue();
        assertThat(machine.derive(same -> same.startingAt(2L)).initial()).isEqualTo(2L);
        assertThat(machine.unobserved().origin()).isSameAs(machine);
    }

    record Wrapper<S>(S content) implements StateWrapper<S> {
        @Override
        public Wrapper<S> withContent(S other) {
            return new Wrapper<>(other);
        }
    }

    @Test
    void aReleasedWrapperServesAsACurrentOne() {
        io.murmuration.machine.spi.StateWrapper<Long> wrapper = new Wrapper<>(1L);

        assertThat(wrapper.withContent(2L)).isEqualTo(new Wrapper<>(2L));
    }
}
