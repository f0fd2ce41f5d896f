package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.actor.codec.CodecTypes;
import io.murmuration.actor.replica.DecodeCheck;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.PartNames;
import io.murmuration.machine.Command;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What the leader learns about a command that another version of the application has encoded. */
class CodecVersionsTest {

    enum Tier {
        BASIC,
        GOLD
    }

    sealed interface Plan {}

    record Trial(int days) implements Plan {}

    record Paid(Map<Tier, Long> prices) implements Plan {}

    record Join(Plan plan, Optional<Tier> tier) implements Command<Long> {}

    private static ActorSystem<Void> system;
    private static Codec codec;

    @BeforeAll
    static void start() {
        system = CodecUserTest.system("");
        codec = GroupCodec.forGroup(system, Group.of("g", CodecTypes.machine(0L, Join.class)));
    }

    @AfterAll
    static void stop() {
        ActorTestKit.shutdown(system);
    }

    private static Set<String> partsOf(Join command) {
        Set<String> parts = codec.partsOf(codec.encodeForLog(command));
        assertThat(Stream.concat(codec.types().stream(), codec.typeParts().stream()))
                .containsAll(parts);
        return parts.stream()
                .filter(part -> !PartNames.isForm(part))
                .map(part -> part.substring(part.indexOf('$') + 1))
                .collect(Collectors.toSet());
    }

    @Test
    void namesTheConstantsMembersAndComponentsThatACommandUses() {
        assertThat(partsOf(new Join(new Trial(7), Optional.empty())))
                .containsOnly("Join", "Join#plan", "Plan#Trial", "Trial#days");
        assertThat(partsOf(new Join(new Paid(Map.of(Tier.GOLD, 1L)), Optional.of(Tier.BASIC))))
                .containsOnly("Join", "Join#plan", "Join#tier", "Plan#Paid", "Paid#prices", "Tier#GOLD", "Tier#BASIC");
    }

    @Test
    void theLeaderRefusesAConstantThatItLacksAndWhatIsNoCommand() {
        Encoded gold = codec.encodeForLog(new Join(new Trial(7), Optional.of(Tier.GOLD)));
        byte[] newer = new String(gold.bytes(), StandardCharsets.ISO_8859_1)
                .replace("GOLD", "IRON")
                .getBytes(StandardCharsets.ISO_8859_1);
        DecodeCheck check = new DecodeCheck("g", "n1", codec);

        assertThat(check.test(gold)).isTrue();
        assertThat(check.test(new Encoded(gold.serializer(), gold.manifest(), newer)))
                .isFalse();
        assertThat(check.test(codec.encode(5L))).isFalse();
    }
}
