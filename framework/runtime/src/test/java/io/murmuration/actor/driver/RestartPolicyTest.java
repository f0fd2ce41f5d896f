package io.murmuration.actor.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.Diverged;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.table.TableFailed;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.StreamCorruptedException;
import java.lang.reflect.Constructor;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class RestartPolicyTest {
    @Test
    void aBrokenSafetyRuleStaysDown() {
        assertThat(RestartPolicy.staysDown(new InvariantViolation("entries are missing")))
                .contains("contradicts itself", "until the process restarts");
    }

    @Test
    void aStateThatDivergedStaysDown() throws ReflectiveOperationException {
        Constructor<Diverged> diverged = Diverged.class.getDeclaredConstructor(long.class, String.class);
        diverged.setAccessible(true); // made by the core alone

        assertThat(RestartPolicy.staysDown(diverged.newInstance(4_096L, "It has folded otherwise.")))
                .contains("until the process restarts");
    }

    @Test
    void aFoldThatFailedIsTriedAgainWhateverItThrew() throws ReflectiveOperationException {
        Constructor<FoldFailed> failed = FoldFailed.class.getDeclaredConstructor(
                String.class, long.class, String.class, String.class, Throwable.class);
        failed.setAccessible(true); // made by the core alone
        Throwable thrown = new NotSerializableException("in the user's own fold");

        assertThat(RestartPolicy.staysDown(failed.newInstance("bank", 7L, "Add", "could not be folded", thrown)))
                .isNull();
    }

    @Test
    void undecodableStoredDataKeepsTheReplicaDownHoweverItIsWrapped() {
        Throwable damage =
                new IllegalStateException("The journal is damaged.", new StreamCorruptedException("checksum"));
        Throwable unknownRecord = new NotSerializableException("No record of manifest x9.");

        assertThat(RestartPolicy.staysDown(new CompletionException(new IllegalStateException("reading", damage))))
                .contains("cannot be decoded", "reading it again will not help");
        assertThat(RestartPolicy.staysDown(unknownRecord)).contains("cannot be decoded");
    }

    @Test
    void aDiskOrADatabaseThatMayComeBackIsTriedAgain() {
        assertThat(RestartPolicy.staysDown(new IOException("no space left on device")))
                .isNull();
        assertThat(RestartPolicy.staysDown(new TimeoutException("the journal did not answer")))
                .isNull();
        assertThat(RestartPolicy.staysDown(new IllegalStateException("unexpected")))
                .isNull();
        assertThat(RestartPolicy.staysDown(null)).isNull();
    }

    @Test
    void terminatesOnACyclicCauseChain() {
        IllegalStateException one = new IllegalStateException("one");
        IllegalStateException two = new IllegalStateException("two", one);
        one.initCause(two);

        assertThat(RestartPolicy.staysDown(one)).isNull();
    }

    @Test
    void aFullHeapIsTriedAgain() {
        assertThat(RestartPolicy.staysDown(TableFailed.heapFull())).isNull();
    }
}
