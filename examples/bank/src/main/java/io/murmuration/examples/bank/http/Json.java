package io.murmuration.examples.bank.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.murmuration.examples.bank.ledger.BankCommand.Receipt;
import io.murmuration.examples.bank.ledger.Ledger;
import io.murmuration.examples.bank.ledger.Names;
import java.time.Instant;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Builds JSON responses. */
final class Json {
    private static final ObjectMapper MAPPER = new ObjectMapper()
            .registerModule(new SimpleModule().addSerializer(Instant.class, ToStringSerializer.instance));

    private Json() {}

    static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    static ObjectNode account(String account, long balance) {
        return object().put("account", Names.ACCOUNT.shown(account)).put("balance", balance);
    }

    static ObjectNode receipt(Receipt receipt) {
        return account(receipt.account(), receipt.balance()).put("index", receipt.index());
    }

    static ObjectNode page(Ledger.Page page) {
        ObjectNode json = object();
        ArrayNode accounts = json.putArray("accounts");
        page.accounts().forEach(one -> accounts.add(account(one.account(), one.balance())));
        // The stored form needs no escaping in a URL, and nodes of every release accept it.
        return json.put("next", page.next());
    }

    /** Converts a record, with the names of its components. */
    static ObjectNode of(Record value) {
        return MAPPER.valueToTree(value);
    }

    static String text(JsonNode node) {
        try {
            return MAPPER.writeValueAsString(node);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("A JSON tree could not be serialized.", e);
        }
    }

    static HttpResponse answer(int status, JsonNode node) {
        return HttpResponse.create().withStatus(status).withEntity(ContentTypes.APPLICATION_JSON, text(node));
    }
}
