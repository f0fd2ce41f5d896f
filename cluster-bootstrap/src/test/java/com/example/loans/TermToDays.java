package com.example.loans;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.apache.pekko.serialization.jackson.JacksonMigration;

// sample migration begins
/** Version 1 had a term, SHORT or LONG. Version 2 has a number of days. */
public class TermToDays extends JacksonMigration {
    @Override
    public int currentVersion() {
        return 2;
    }

    @Override
    public JsonNode transform(int fromVersion, JsonNode json) {
        ObjectNode fields = (ObjectNode) json;
        if (fromVersion < 2) {
            fields.put("days", fields.remove("term").asText().equals("SHORT") ? 7 : 28);
        }
        return fields;
    }
}
// sample migration ends
