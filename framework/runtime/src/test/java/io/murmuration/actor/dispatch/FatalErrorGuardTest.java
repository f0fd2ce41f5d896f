package io.murmuration.actor.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

final class FatalErrorGuardTest {
    @Test
    void handlesNoMoreMessagesAfterAFatalError() {
        List<String> begun = new ArrayList<>();
        BehaviorTestKit<String> actor = BehaviorTestKit.create(FatalErrorGuard.of(Behaviors.receiveMessage(message -> {
            begun.add(message);
            if (message.equals("large")) {
                throw new OutOfMemoryError("no heap is left");
            }
            return Behaviors.same();
        })));
        actor.run("first");
        actor.run("second");

        assertThatThrownBy(() -> actor.run("large")).isInstanceOf(OutOfMemoryError.class);
        actor.run("next");

        assertThat(begun).containsExactly("first", "second", "large");
    }
}
