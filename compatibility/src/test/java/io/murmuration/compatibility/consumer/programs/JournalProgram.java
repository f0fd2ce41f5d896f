package io.murmuration.compatibility.consumer.programs;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.AbstractPersistentActor;

/** An ordinary persistent actor on the embedded journal, over a restart of its ActorSystem. */
public final class JournalProgram {
    private JournalProgram() {}

    static final class Adder extends AbstractPersistentActor {
        private long sum;

        @Override
        public String persistenceId() {
            return "adder";
        }

        @Override
        public Receive createReceiveRecover() {
            return receiveBuilder().match(Long.class, amount -> sum += amount).build();
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(Long.class, amount -> persist(amount, this::add))
                    .build();
        }

        private void add(Long amount) {
            sum += amount;
            getSender().tell(sum, getSelf());
        }
    }

    public static void main(String[] ports) {
        add(5);
        System.out.println("sum = " + add(7));
    }

    private static Object add(long amount) {
        ActorSystem system = ActorSystem.create("adder", ConfigFactory.parseString("""
                murmuration.node = n1
                pekko.persistence.journal.plugin = "murmuration.journal"
                pekko.persistence.snapshot-store.plugin = "murmuration.snapshot-store"
                """));
        try {
            ActorRef adder = system.actorOf(Props.create(Adder.class, Adder::new));
            return Patterns.ask(adder, amount, Duration.ofMinutes(1))
                    .toCompletableFuture()
                    .join();
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }
}
