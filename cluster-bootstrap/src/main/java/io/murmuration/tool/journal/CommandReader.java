package io.murmuration.tool.journal;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.actor.StoredForms;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.request.OmittedCommand;
import io.murmuration.pekko.PekkoInternals;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.SpringBridge;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;
import scala.Option;
import scala.concurrent.Await;
import scala.concurrent.duration.Duration;

/**
 * Decodes commands for display, using the Pekko serialization that the {@code application.conf} on the class path
 * configures. It runs an ActorSystem only for that purpose. A command that cannot be decoded is not an error.
 */
final class CommandReader implements AutoCloseable {
    private static final int HEX_BYTES_MAX = 64;
    private static final int TEXT_CHARACTERS_MAX = 500;

    /** Serialization only: no remoting, cluster, extensions, logging or non-daemon threads. */
    private static final String QUIET = """
            pekko {
              actor.provider = local
              actor.allow-java-serialization = off
              extensions = []
              library-extensions = []
              loglevel = OFF
              stdout-loglevel = OFF
              logger-startup-timeout = 10m
              log-config-on-start = off
              loggers = ["org.apache.pekko.event.Logging$DefaultLogger"]
              logging-filter = "org.apache.pekko.event.DefaultLoggingFilter"
              daemonic = on
              jvm-shutdown-hooks = off
              coordinated-shutdown.run-by-jvm-shutdown-hook = off
            }
            """;

    private final ActorSystem system;
    private final StoredForms forms;
    private final CBORMapper cbor = new CBORMapper(Parsers.cbor());

    /**
     * A command prepared for display.
     *
     * @param text the result of its {@code toString()}, or null if it cannot be decoded
     * @param json its fields, or null if its serializer does not use Jackson
     * @param why why it cannot be decoded, or null
     */
    record Shown(
            @Nullable String text,
            @Nullable JsonNode json,
            @Nullable String why) {}

    private CommandReader(ActorSystem system, StoredForms forms) {
        this.system = system;
        this.forms = forms;
    }

    /** Starts serialization. If the application's configuration is unusable, prints a note and uses the defaults. */
    static CommandReader open(ClassLoader loader, PrintWriter notes) {
        try {
            Config properties = springProperties(loader, notes);
            return started(properties.withFallback(ConfigFactory.load(loader)), loader);
        } catch (Exception | LinkageError e) {
            // Scala throws checked exceptions without declaring them, for example for a missing class.
            notes.println("The application's configuration cannot be loaded (" + e.getMessage()
                    + "), so commands that need its serializers are shown as bytes.");
            return started(ConfigFactory.defaultReference(), loader);
        }
    }

    private static Config springProperties(ClassLoader loader, PrintWriter notes) {
        try {
            return new SpringBridge(loader).load(null).settings();
        } catch (CommandException refused) {
            notes.println(refused.getMessage() + " Only application.conf is used to decode the commands.");
            return ConfigFactory.empty();
        }
    }

    private static CommandReader started(Config config, ClassLoader loader) {
        ActorSystem system = ActorSystem.create(
                "murmuration-tool",
                ConfigFactory.parseString(QUIET).withFallback(config).resolve(),
                loader);
        try {
            return new CommandReader(system, StoredForms.of(system));
        } catch (Exception | LinkageError e) {
            end(system);
            throw e;
        }
    }

    Shown read(Encoded command) {
        if (OmittedCommand.isOmitted(command)) {
            return new Shown(command.manifest() + " (contents not logged)", null, null);
        }
        JsonNode json = StoredForms.isCbor(command) ? tree(command) : null;
        try {
            Object decoded = forms.command(command);
            return new Shown(bounded(String.valueOf(decoded)), json == null ? tree(command, decoded) : json, null);
        } catch (CodecException e) {
            return new Shown(null, json, e.getMessage());
        } catch (RuntimeException | LinkageError e) {
            return new Shown(null, json, "Its toString() fails: " + e);
        }
    }

    /** Formats as many bytes as fit on a line in hexadecimal. */
    static String hex(byte[] bytes) {
        int shown = Math.min(HEX_BYTES_MAX, bytes.length);
        String more = bytes.length > shown ? "... (" + bytes.length + " bytes)" : "";
        return HexFormat.of().formatHex(bytes, 0, shown) + more;
    }

    private static String bounded(String text) {
        String line = text.replace('\n', ' ').replace('\r', ' ');
        return line.length() <= TEXT_CHARACTERS_MAX
                ? line
                : line.substring(0, TEXT_CHARACTERS_MAX) + "... (" + line.length() + " characters)";
    }

    private @Nullable JsonNode tree(Encoded command) {
        try {
            return cbor.readTree(command.bytes());
        } catch (IOException e) {
            return null;
        }
    }

    /** Converts a decoded command to JSON with the Jackson mapper that read it; null for other serializers. */
    private @Nullable JsonNode tree(Encoded command, Object decoded) {
        Option<Serializer> serializer =
                SerializationExtension.get(system).serializerByIdentity().get(command.serializer());
        ObjectMapper mapper = serializer.isEmpty() ? null : PekkoInternals.jacksonMapper(serializer.get());
        if (mapper == null) {
            return null;
        }
        try {
            return new ObjectMapper(Parsers.json())
                    .readTree(mapper.valueToTree(decoded).toString());
        } catch (JsonProcessingException | IllegalArgumentException e) {
            return null;
        }
    }

    @Override
    public void close() {
        end(system);
    }

    private static void end(ActorSystem system) {
        system.terminate();
        try {
            Await.ready(system.whenTerminated(), Duration.create(10, TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException e) {
            // Its threads are daemons, so they do not keep the JVM alive.
        }
    }
}
