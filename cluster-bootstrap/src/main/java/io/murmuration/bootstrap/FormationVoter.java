package io.murmuration.bootstrap;

import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.pattern.Patterns;

/**
 * Votes on which node may form a new Pekko cluster. Probes alone cannot decide that: a node that starts late and the
 * lowest of the others may each find that nobody has formed one yet.
 *
 * <p>A request is the candidate's address and the answer a Boolean, so neither needs a serializer of its own.
 */
final class FormationVoter extends AbstractActor {
    private static final String NAME = "murmuration-formation";
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    /** Long enough for the winner to form the cluster, and for the next probes to show it. */
    private static final Duration VOTE_LIFETIME = Duration.ofSeconds(10);

    private String candidate = "";
    private long votedAt;

    private FormationVoter() {}

    static void start(ActorSystem system) {
        var _ = ((ExtendedActorSystem) system)
                .systemActorOf(Props.create(FormationVoter.class, FormationVoter::new), NAME);
    }

    /** Asks nodes, including this one, to vote for this node, and counts those that answer in time and agree. */
    static CompletionStage<Integer> countVotes(ActorSystem system, Collection<Address> voters) {
        String self = Cluster.get(system).selfAddress().toString();
        CompletionStage<Integer> votes = CompletableFuture.completedFuture(0);
        for (Address voter : voters) {
            votes = votes.thenCombine(
                    ask(system.actorSelection(voter + "/system/" + NAME), self, system.dispatcher())
                            .handle((answer, silence) -> Boolean.TRUE.equals(answer) ? 1 : 0),
                    Integer::sum);
        }
        return votes;
    }

    /** A contact point with static addresses has no voter. It counts as in favour, unlike a slow one. */
    private static CompletionStage<Object> ask(ActorSelection voter, String candidate, Executor executor) {
        return Patterns.ask(voter, new Identify(NAME), TIMEOUT)
                .thenComposeAsync(
                        identity -> ((ActorIdentity) identity).getActorRef().isPresent()
                                ? Patterns.ask(voter, candidate, TIMEOUT)
                                : CompletableFuture.<Object>completedFuture(true),
                        executor);
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(String.class, address -> getSender().tell(vote(address), getSelf()))
                .build();
    }

    private boolean vote(String address) {
        long now = System.nanoTime();
        boolean free = candidate.isEmpty() || candidate.equals(address) || now - votedAt > VOTE_LIFETIME.toNanos();
        if (!free || Cluster.get(getContext().getSystem()).state().members().nonEmpty()) {
            return false;
        }
        candidate = address;
        votedAt = now;
        return true;
    }
}
