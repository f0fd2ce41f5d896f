package io.murmuration.actor.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.EventLoop;
import io.murmuration.actor.format.WireSamples;
import io.murmuration.actor.transport.ArteryWatchdog;
import io.murmuration.actor.transport.DeadLetterForwarder;
import io.murmuration.actor.transport.GroupEndpoints;
import io.murmuration.actor.transport.Links;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.codec.CodecUserTest;
import io.murmuration.core.model.NodeRpc;
import io.murmuration.persistence.pekko.PekkoAssumption;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** An ActorSystem with the transport of a node, and a receiver that records the route of each message. */
final class End {
    static final String BESIDE = "beside";
    static final String ARTERY = "artery";
    static final String SLOW = "# begins when its loop has gone on with another thread";

    final Links links = new Links();
    final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    final ActorSystem<Void> system;
    final NodeDirectory addresses;
    final Address artery;
    final String address;
    final OutboundRoutes routes;

    private final String name;
    private final boolean slow;

    /** Starts Artery on a port, or on any for 0. Messages reach the receiver only after {@link #listen}. */
    End(String name, int port, String config) {
        this.name = name;
        slow = config.contains(SLOW);
        system = CodecUserTest.system("pekko.actor.provider = cluster\nmurmuration.node = " + name + "\n"
                + "pekko.remote.artery.canonical { hostname = \"127.0.0.1\", port = " + port + " }\n" + config);
        artery = ((ExtendedActorSystem) system.classicSystem()).provider().getDefaultAddress();
        address = artery.getHost().get() + ":" + artery.getPort().get();
        addresses = new NodeDirectory(system, links);
        ActorRef<Object> nobody = system.ignoreRef();
        routes = addresses.of("bank", nobody, system.ignoreRef(), system.ignoreRef());
    }

    End listen() {
        ActorRef<Void> _ = system.systemActorOf(
                Behaviors.setup(context -> {
                    GroupEndpoints endpoints = new GroupEndpoints(context);
                    endpoints.add("bank");
                    endpoints.leadsTo("bank/" + GroupEndpoints.LOG, context.spawn(ear(ARTERY), ARTERY));
                    links.leadsTo("bank/" + GroupEndpoints.LOG, context.spawn(ear(BESIDE), BESIDE));
                    Behavior<Object> actor = LinkActor.create(links, name, addresses::links, addresses::learnAddress);
                    context.spawn(
                            slow ? late(actor) : actor,
                            LinkActor.NAME,
                            DispatcherSelector.fromConfig("murmuration.loops"));
                    Adapter.actorOf(context, ArteryWatchdog.props(links), ArteryWatchdog.NAME);
                    Adapter.actorOf(context, DeadLetterForwarder.props(), DeadLetterForwarder.NAME);
                    return Behaviors.empty();
                }),
                "murmuration",
                Props.empty());
        return this;
    }

    private static Behavior<Object> late(Behavior<Object> actor) {
        return Behaviors.setup(context -> {
            await().atMost(Duration.ofSeconds(30)).pollInSameThread().until(() -> EventLoop.current() == null);
            return actor;
        });
    }

    private Behavior<Wire> ear(String way) {
        return Behaviors.receiveMessage(wire -> {
            heard.add(way + " " + ((NodeRpc.Left) wire.body()).name());
            return Behaviors.same();
        });
    }

    void knows(String name, End other) {
        addresses.isAt(name, other.artery, true);
    }

    void say(String name, String what) {
        routes.log(name).tell(new Wire(null, WireSamples.N1, new NodeRpc.Left(what)));
    }

    void sayUntilHeard(String name, End other, String way) {
        await().atMost(Duration.ofSeconds(60)).until(() -> {
            say(name, "hello");
            return (way + " hello").equals(other.heard.poll(100, TimeUnit.MILLISECONDS));
        });
        await().atMost(Duration.ofSeconds(30)).until(() -> other.heard.poll(100, TimeUnit.MILLISECONDS) == null);
    }

    /** Skips the greetings of {@link #sayUntilHeard} that arrive late. */
    String nextHeard() throws InterruptedException {
        String next;
        do {
            next = heard.poll(30, TimeUnit.SECONDS);
        } while (next != null && next.endsWith(" hello"));
        return next;
    }

    void stop() {
        ActorTestKit.shutdown(system);
        assertThat(PekkoAssumption.failures()).isEmpty();
    }
}
