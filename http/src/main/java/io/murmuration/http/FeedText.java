package io.murmuration.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.murmuration.Feed;
import io.murmuration.http.json.FeedJson;
import org.jspecify.annotations.Nullable;

/** Writes the server-sent events of a feed. In a {@code merged} stream, the state names its shard. Thread-safe. */
record FeedText(FeedJson json) {
    /** Its id makes a browser resume here, even if no other event follows. */
    static String start(int shard, int shards, boolean state, @Nullable String id) {
        return message(
                "start", id, object().put("shard", shard).put("shards", shards).put("state", state));
    }

    /** Leaves out the id, which differs between streams. */
    String event(Feed.Event<?> event) {
        return message(
                null,
                null,
                object().put("key", event.key())
                        .put("time", event.time().toString())
                        .putRawValue("value", raw(json.ofEvent(event.value()))));
    }

    String state(Feed.State<?> state, boolean merged) {
        ObjectNode data = object().put("kind", state.kind())
                .put("key", state.key())
                .put("table", state.table())
                .put("row", state.row())
                .put("type", FeedJson.typeOf(state.value()))
                .putRawValue("value", raw(json.ofState(state.value())));
        return message("state", null, merged ? data.put("shard", state.shard()) : data);
    }

    /** Moves a consumer's id past the events of other partitions. */
    static String offset(String id) {
        return message("offset", id, object());
    }

    static String stateEnd(int shard, boolean merged, String id) {
        return message("state-end", id, merged ? object().put("shard", shard) : object());
    }

    private static String message(@Nullable String event, @Nullable String id, ObjectNode data) {
        return (event == null ? "" : "event: " + event + "\n") + (id == null ? "" : "id: " + id + "\n") + "data: "
                + data + "\n\n";
    }

    private static RawValue raw(byte[] json) {
        return new RawValue(new String(json, UTF_8));
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
