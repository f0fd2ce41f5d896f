package io.murmuration.benchmarks.idle;

import io.murmuration.actor.transport.Link;
import java.util.function.ObjIntConsumer;

/** Observes the messages that nodes send over links, which bypass Artery. */
public final class LinkTraffic {
    private LinkTraffic() {}

    /**
     * Reports each message that this process sends over a link from now on.
     *
     * @param observer receives the recipient's path below {@code /system/murmuration} and the size in bytes, on any
     *     thread
     */
    public static void tell(ObjIntConsumer<String> observer) {
        Link.observer = observer::accept;
    }
}
