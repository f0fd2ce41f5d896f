package io.murmuration.compatibility.release;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * What a release held in the {@link Billing} service at one time, and what it still owed. It is stored as JSON beside
 * the data, so the component names must not change.
 *
 * @param time an argument of {@code restore --until} that gives this state
 * @param pending the notes that held timers and effects have yet to write
 * @param calls the HTTP requests with an idempotency key
 */
record BillingRecording(String time, List<String> notes, List<String> pending, List<CardsRecording.Call> calls) {
    private static final ObjectMapper JSON = new ObjectMapper();

    static BillingRecording read(Path directory, String name) throws IOException {
        return JSON.readValue(directory.resolve(name + ".json").toFile(), BillingRecording.class);
    }

    void write(Path directory, String name) throws IOException {
        JSON.writerWithDefaultPrettyPrinter()
                .writeValue(directory.resolve(name + ".json").toFile(), this);
    }
}
