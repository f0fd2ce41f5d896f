package io.murmuration.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.JournalProtocol.WriteMessageSuccess;
import org.apache.pekko.persistence.JournalProtocol.WriteMessagesSuccessful$;
import org.apache.pekko.persistence.NonPersistentRepr;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.jdk.javaapi.CollectionConverters;

/** How the plugin answers while the disk is slow. */
final class JournalPluginTest {

    @TempDir
    private Path folder;

    private final AtomicReference<GatedDisk> disk = new AtomicReference<>();
    private ActorSystem system;
    private ActorRef journal;
    private TestKit writer;

    @BeforeEach
    void start() {
        MurmurationStorage.disks = real -> {
            disk.set(new GatedDisk(real));
            return disk.get();
        };
        Config oneThread = ConfigFactory.parseString(
                "pekko.actor.default-dispatcher.fork-join-executor { parallelism-min = 1, parallelism-max = 1 }");
        system =
                ActorSystem.create("journal", oneThread.withFallback(PluginFixture.config(folder.resolve("n1"), "n1")));
        journal = Persistence.get(system).journalFor("murmuration.journal", ConfigFactory.empty());
        writer = new TestKit(system);
        write(1);
        mayGoOn();
        isStored(1);
    }

    @AfterEach
    void stop() {
        MurmurationStorage.disks = real -> real;
        TestKit.shutdownActorSystem(system);
    }

    @Test
    void writesArePipelinedAndAcknowledgedOnlyAfterFsync() throws Exception {
        CountDownLatch held = secondWriteIsHeld();
        write(3);
        mayGoOn();
        writer.expectNoMessage(Duration.ofMillis(100));

        held.countDown();
        isStored(2);
        isStored(3);
    }

    @Test
    void whileAWriteWaitsForTheDiskTheNextOneWaitsAtItsActor() throws Exception {
        CountDownLatch held = secondWriteIsHeld();
        write(3);
        mayGoOn();

        write(4);
        writer.expectNoMessage(Duration.ofMillis(100));

        held.countDown();
        isStored(2);
        isStored(3);
        mayGoOn();
        isStored(4);
    }

    @Test
    void nothingFollowsAWriteThatIsRefused() throws Exception {
        CountDownLatch held = secondWriteIsHeld();
        disk.get().failForces();
        held.countDown();
        writer.expectMsgClass(JournalProtocol.WriteMessageFailure.class);

        write(3);

        writer.expectMsgClass(JournalProtocol.WriteMessagesFailed.class);
        writer.expectMsgClass(JournalProtocol.WriteMessageFailure.class);
    }

    @Test
    void deferOnlyRequestIsAnsweredAfterTheJournalHasFailed() throws Exception {
        CountDownLatch held = secondWriteIsHeld();
        disk.get().failForces();
        held.countDown();
        writer.expectMsgClass(JournalProtocol.WriteMessageFailure.class);

        send(new NonPersistentRepr("later", writer.getRef()));

        assertThat(writer.expectMsgClass(JournalProtocol.WriteMessagesFailed.class)
                        .writeCount())
                .as("what Pekko takes as a ban on the next write, if it is above 0")
                .isZero();
        writer.expectMsgClass(JournalProtocol.LoopMessageSuccess.class);
    }

    @Test
    void rejectedAndDeferredMessagesAreAnsweredAfterTheEarlierWrite() throws Exception {
        CountDownLatch held = secondWriteIsHeld();

        send(AtomicWrite.apply(event(new Object(), 3)));
        send(new NonPersistentRepr("later", writer.getRef()));
        writer.expectNoMessage(Duration.ofMillis(100));

        held.countDown();
        isStored(2);
        mayGoOn();
        writer.expectMsgClass(JournalProtocol.WriteMessageRejected.class);
        mayGoOn();
        writer.expectMsgClass(JournalProtocol.LoopMessageSuccess.class);
    }

    @Test
    void conflictingWriteOfASecondActorWithTheSamePersistenceIdFails() throws Exception {
        CountDownLatch held = secondWriteIsHeld();
        TestKit second = new TestKit(system);

        send(AtomicWrite.apply(event("another event", 2)), second, 2);
        held.countDown();

        second.expectMsgClass(JournalProtocol.WriteMessagesFailed.class);
        assertThat(second.expectMsgClass(JournalProtocol.WriteMessageFailure.class)
                        .cause())
                .hasMessageContaining("two actors with this persistence id are running");
        isStored(2);
    }

    @Test
    void twoHundredActorsMayEachHaveHalfAMebibyteWaiting() throws Exception {
        CountDownLatch held = secondWriteIsHeld();
        String small = "x".repeat(128 << 10);
        String large = "x".repeat(384 << 10);
        for (int i = 0; i < 200; i++) {
            send(AtomicWrite.apply(event("group-" + i, small, 1)));
            send(AtomicWrite.apply(event("group-" + i, large, 2)));
        }
        // Queued after all of them: rejected writes are answered immediately, and accepted ones once they are stored.
        send(AtomicWrite.apply(event("last", "an event", 1)));

        held.countDown();
        for (String stored = ""; !stored.equals("last"); ) {
            Object answer = writer.expectMsgClass(Object.class);
            assertThat(answer).isNotInstanceOf(JournalProtocol.WriteMessagesFailed.class);
            if (answer instanceof WriteMessageSuccess success) {
                stored = success.persistent().persistenceId();
            }
        }
    }

    /** Like the process's shutdown, which waits for actors that wait for their writes. */
    @Test
    void blockedFailureCallbackDoesNotDelayWriteFailures() throws Exception {
        CountDownLatch mayEnd = new CountDownLatch(1);
        CountDownLatch ended = new CountDownLatch(1);
        MurmurationStorage.get(system).failed().thenAccept(why -> {
            await(mayEnd);
            ended.countDown();
        });
        CountDownLatch held = secondWriteIsHeld();
        disk.get().failForces();
        held.countDown();

        writer.expectMsgClass(JournalProtocol.WriteMessageFailure.class);

        assertThat(ended.getCount()).isOne();
        mayEnd.countDown();
        await(ended);
    }

    /** An application that blocks its dispatcher must not make the journal appear to hang. */
    @Test
    void storesWhileThePoolOfAllActorsIsBlocked() throws Exception {
        CountDownLatch blocked = new CountDownLatch(1);
        CountDownLatch mayEnd = new CountDownLatch(1);
        system.dispatcher().execute(() -> {
            blocked.countDown();
            await(mayEnd);
        });
        await(blocked);

        write(2);

        mayGoOn();
        isStored(2);
        mayEnd.countDown();
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(60, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private CountDownLatch secondWriteIsHeld() throws InterruptedException {
        CountDownLatch held = disk.get().holdForces();
        write(2);
        disk.get().awaitHeldForce();
        mayGoOn();
        return held;
    }

    private void write(long sequenceNr) {
        send(AtomicWrite.apply(event("an event", sequenceNr)));
    }

    private static PersistentRepr event(Object event, long sequenceNr) {
        return event("a", event, sequenceNr);
    }

    private static PersistentRepr event(String persistenceId, Object event, long sequenceNr) {
        return PersistentRepr.apply(event, sequenceNr, persistenceId, "", false, ActorRef.noSender(), "writer");
    }

    private void send(PersistentEnvelope write) {
        send(write, writer, 1);
    }

    private void send(PersistentEnvelope write, TestKit actor, int instance) {
        journal.tell(
                new JournalProtocol.WriteMessages(
                        CollectionConverters.asScala(List.of(write)).toList(), actor.getRef(), instance),
                ActorRef.noSender());
    }

    private void mayGoOn() {
        writer.expectMsgEquals(WriteMessagesSuccessful$.MODULE$);
    }

    private void isStored(long sequenceNr) {
        assertThat(writer.expectMsgClass(WriteMessageSuccess.class).persistent().sequenceNr())
                .isEqualTo(sequenceNr);
    }
}
