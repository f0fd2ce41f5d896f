package io.murmuration.examples.bank.launcher;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.examples.bank.fleet.Fault;
import io.murmuration.examples.bank.fleet.Faults;
import io.murmuration.examples.bank.fleet.FleetException;
import io.murmuration.examples.bank.fleet.NodeState;
import io.murmuration.examples.bank.http.Problem;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The routes behind the page's fault buttons: {@code GET /nodes} and {@code POST /nodes/NODE/FAULT}. Thread-safe. */
final class FaultRoutes {
    private static final Pattern FAULT = Pattern.compile("/nodes/([\\w-]+)/(kill|pause|resume|cut|heal|restart)");

    private final Faults faults;
    private final NodeStates states;
    private final Consumer<String> log;

    FaultRoutes(Faults faults, NodeStates states, Consumer<String> log) {
        this.faults = faults;
        this.states = states;
        this.log = log;
    }

    Optional<Response> handle(String method, String path) throws InterruptedException {
        if (method.equals("GET") && path.equals("/nodes")) {
            return Optional.of(Response.json(200, nodes()));
        }
        Matcher fault = FAULT.matcher(path);
        return method.equals("POST") && fault.matches()
                ? Optional.of(apply(Fault.valueOf(fault.group(2).toUpperCase(Locale.ROOT)), fault.group(1)))
                : Optional.empty();
    }

    private Response apply(Fault fault, String node) throws InterruptedException {
        try {
            String done = faults.apply(fault, node);
            log.accept(done);
            states.refresh();
            return Response.json(200, nodes().put("message", done));
        } catch (FleetException e) {
            return Response.of(Problem.of(409, "fault-refused", "Fault refused", String.valueOf(e.getMessage())));
        }
    }

    private ObjectNode nodes() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode list = json.putArray("nodes");
        for (NodeState node : states.get()) {
            list.addObject()
                    .put("node", node.spec().id())
                    .put("process", node.process().name().toLowerCase(Locale.ROOT))
                    .put("cut", node.cut());
        }
        return json;
    }
}
