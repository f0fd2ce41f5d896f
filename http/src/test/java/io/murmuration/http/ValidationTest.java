package io.murmuration.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import jakarta.validation.ConstraintValidatorContext;
import jakarta.validation.constraints.AssertTrue;
import jakarta.validation.constraints.DecimalMax;
import jakarta.validation.constraints.DecimalMin;
import jakarta.validation.constraints.Digits;
import jakarta.validation.constraints.Email;
import jakarta.validation.constraints.Future;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Positive;
import jakarta.validation.constraints.Size;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.hibernate.validator.internal.constraintvalidators.bv.number.bound.MinValidatorForInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Constraints are enforced on requests, published in their schemas, and satisfied by their examples. */
final class ValidationTest {
    private static final String VALID = """
        {"amount":5,"owner":"ann","lines":[{"price":"9.95","share":0.5}],"tags":{"a":[1]},"mail":"a@b.c",\
        "until":"2200-01-01","note":"n"}""";

    record Line(
            @DecimalMin("2.5") @Digits(integer = 3, fraction = 2)
            BigDecimal price,

            @Positive @DecimalMax(value = "1", inclusive = false)
            double share) {}

    interface Strict {}

    @SuppressWarnings("MultipleNullnessAnnotations") // older commands may lack the note, but new ones need it
    record Withdraw(
            @Positive @Max(1000) @Max(value = 1, groups = Strict.class)
            long amount,

            @NotBlank @Pattern(regexp = "[a-z]+") @Size(max = 3)
            String owner,

            @NotEmpty List<Line> lines,
            Map<String, List<@Min(1) Integer>> tags,
            Optional<@Email String> mail,
            @Future LocalDate until,
            @NotNull @Nullable String note)
            implements Command<List<Line>> {
        @AssertTrue(message = "bob may not withdraw")
        boolean isAllowed() {
            return !owner.equals("bob");
        }
    }

    record Count(@Min(3) int least) implements Query<Integer> {}

    record Misdeclared(
            @NotBlank int wrong,
            @Positive int right,
            @Pattern(regexp = "*.txt") @Nullable String file,
            @DecimalMin("0,01") @Nullable Integer cents)
            implements Query<Integer> {}

    private static final Replica<Integer> GROUP = TestNode.NODE.start(Group.of(
            "validated",
            StateMachine.startingFrom(0)
                    .on(Withdraw.class, (count, withdraw, meta) -> Applied.of(count + 1, withdraw.lines()))
                    .answering(Count.class, (count, asked) -> count)
                    .answering(Misdeclared.class, (count, asked) -> count)
                    .covering(Withdraw.class)));

    private static HttpApi api(String settings) {
        return TestNode.empty(GROUP, settings)
                .command(Withdraw.class)
                .query(Count.class)
                .query(Misdeclared.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        :5,                          | :-500, | /amount        | true
        :5,                          | :1001, | /amount        | true
        ann                          | an1    | /owner         | true
        ann                          | anna   | /owner         | true
        {"price":"9.95","share":0.5} | ' '    | /lines         | true
        0.5                          | 1      | /lines/0/share | true
        [1]                          | [1,0]  | /tags/a/1      | true
        "n"                          | null   | /note          | true
        9.95                         | 2.49   | /lines/0/price | false
        a@b.c                        | a      | /mail          | false
        2200                         | 2000   | /until         | false
        ann                          | bob    | ''             | false
        """)
    void refusesAViolationWithItsField(String valid, String invalid, String field, boolean bySchemaToo)
            throws IOException {
        String body = VALID.replace(valid, invalid);
        HttpApi api = api("");
        try (HttpServer server = api.bind()) {
            String count = Wire.get(server.port(), "/count?least=3").body();
            Wire.Reply reply = Wire.post(server.port(), "/withdraw", body);

            assertThat(reply.summary()).isEqualTo("400 invalid not-applied");
            assertThat(reply.json().path("field").asText()).isEqualTo(field);
            assertThat(Wire.get(server.port(), "/count?least=3").body()).isEqualTo(count);
            assertThat(!errors(api, "requestBody", body).isEmpty()).isEqualTo(bySchemaToo);
        }
    }

    @Test
    void acceptsValidRequestsAndTheExamples() throws IOException {
        HttpApi api = api("");
        try (HttpServer server = api.bind()) {
            assertThat(Wire.post(server.port(), "/withdraw", VALID).status()).isEqualTo(200);
            assertThat(errors(api, "requestBody", VALID)).isEmpty();
            OpenApiTest.assertExamplesAreValid(server);
        }
    }

    @Test
    void validatesParametersEvenBesideAConstraintThatCannotWork() throws IOException {
        try (HttpServer server = api("").bind()) {
            for (String path : List.of("/count?least=2", "/count/events?least=2", "/misdeclared?wrong=0&right=0")) {
                assertThat(Wire.get(server.port(), path).status()).as(path).isEqualTo(400);
            }
            assertThat(Wire.get(server.port(), "/misdeclared?wrong=0&right=1").status())
                    .isEqualTo(200);
        }
    }

    @Test
    void aSettingTurnsItOffAndRepliesHaveNoConstraints() throws IOException {
        String invalid = VALID.replace("0.5", "-1");
        HttpApi off = api("validation = off");
        try (HttpServer server = off.bind()) {
            Wire.Reply reply = Wire.post(server.port(), "/withdraw", invalid);

            assertThat(reply.status()).isEqualTo(200);
            assertThat(errors(off, "requestBody", invalid)).isEmpty();
            assertThat(errors(api(""), "responses/200", reply.body())).isEmpty();
        }
    }

    private static List<?> errors(HttpApi api, String part, String json) throws IOException {
        return OpenApiTest.errors(
                Wire.JSON.readTree(api.openApi()),
                "/paths/~1withdraw/post/" + part + "/content/application~1json/schema",
                json);
    }

    @Test
    void aContainerCanCreateTheValidators() throws IOException {
        HttpApi api = TestNode.empty(GROUP, "")
                .query(Count.class)
                .creatingValidators(type -> new MinValidatorForInteger() {
                    @Override
                    public boolean isValid(Integer value, ConstraintValidatorContext context) {
                        return value != 7;
                    }
                });
        try (HttpServer server = api.bind()) {
            assertThat(Wire.get(server.port(), "/count?least=7").status()).isEqualTo(400);
            assertThat(Wire.get(server.port(), "/count?least=2").status()).isEqualTo(200);
        }
    }
}
