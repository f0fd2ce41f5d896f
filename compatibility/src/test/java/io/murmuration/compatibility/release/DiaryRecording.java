package io.murmuration.compatibility.release;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * What the callers of a {@link StoppedGroup} knew when it stopped. It is stored as JSON beside the data, so the
 * component names must not change.
 *
 * @param committed the last state that was read, which has all acknowledged commands
 * @param unacknowledged the texts of the commands that were sent to a leader without a majority
 * @param plans the texts of the commands of either kind that are a {@link Diary.Plan}
 */
record DiaryRecording(Diary committed, List<String> unacknowledged, List<String> plans) {
    private static final ObjectMapper JSON = new ObjectMapper();

    static DiaryRecording read(Path directory, StoppedGroup group) throws IOException {
        return JSON.readValue(directory.resolve(group.group() + ".json").toFile(), DiaryRecording.class);
    }

    void write(Path directory, StoppedGroup group) throws IOException {
        JSON.writerWithDefaultPrettyPrinter()
                .writeValue(directory.resolve(group.group() + ".json").toFile(), this);
    }
}
