package io.murmuration.compatibility.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Builds a service of Kotlin's data classes and Lombok's values with their compilers, and uses it across a restart. */
@Tag("slow")
final class DataClassesIT {
    private static final String ORDER = """
        {"id":"a","items":[{"sku":"bolt","count":2}],"payments":[{"type":"Card","number":"1"},{"type":"Cash"},\
        {"type":"Voucher"}],"isGift":true,"note":null,"coupon":"c","priority":1}""";
    private static final String DELIVERY = """
        {"shelf":{"name":"top"},"count":3,"isFragile":true,"note":null,"eMail":"e"}""";

    private final List<Integer> ports = FreePorts.take(2);

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void areStoredAndServed(@TempDir Path temporary) throws Exception {
        try (Project project = new Project(temporary)) {
            String classPath = build(project);
            try (Child node = start(project, classPath)) {
                refusesInvalidValues();
                assertThat(place(ORDER.replace("\"note\":null,", ""))).isEqualTo("200 " + ORDER);
                assertThat(place(ORDER)).contains("409", "{\"type\":\"Duplicate\",\"id\":\"a\"}");
                assertThat(post("/tip", "{\"cents\":7}")).isEqualTo("200 \"0\"");
                assertThat(receive(DELIVERY)).isEqualTo("200 " + DELIVERY);
                await().atMost(Duration.ofMinutes(1)).until(() -> {
                    post("/tip", "{\"cents\":1}");
                    return node.output().matches("(?s).*\\[orders/[^\\n]*saves a snapshot.*");
                });
                node.terminate();
                assertThat(node.awaitExit(143))
                        .contains("shop.Voucher does not equal")
                        .doesNotContain("shop.Cash does not equal", "snapshots will fail", "verification", "ERROR");
            }
            try (Child node = start(project, classPath)) {
                assertThat(Http.get(ports.get(0), "/find?id=a")).isEqualTo("200 " + ORDER);
                assertThat(Http.get(ports.get(0), "/paid-in-cash?wait=0")).isEqualTo("200 [" + ORDER + "]");
                assertThat(Http.get(ports.get(0), "/deliveries")).isEqualTo("200 {\"deliveries\":[" + DELIVERY + "]}");
                assertThat(post("/close", "")).isEqualTo("200 [\"a\"]");
                assertThat(post("/close", "")).isEqualTo("200 []");
                assertThat(Http.get(ports.get(0), "/openapi.json")).contains("\"minimum\" : 1");
                assertThat(node.output()).doesNotContain("ignores");
            }
            try (Child node = start(project, classPath.replace("hibernate-validator", "absent"))) {
                assertThat(node.output())
                        .contains("has no validator, so it ignores the constraints of [Item, Order, Tip]");
                assertThat(post("/tip", "{\"cents\":-1}")).startsWith("200 ");
            }
            try (Child node = start(project, classPath)) {
                assertThat(post("/tip", "{\"cents\":1}"))
                        .as("replay does not validate: %s", node.output())
                        .isEqualTo("200 \"-1\"");
            }
        }
    }

    private void refusesInvalidValues() {
        assertThat(place(ORDER.replace("2", "-2"))).contains("400", "/order/items/0/count", "greater than 0");
        assertThat(place(ORDER.replace("\"a\"", "\" \""))).contains("400", "/order/id", "blank");
        assertThat(place(ORDER.replace("\"a\"", "null"))).contains("400", "/order/id");
        assertThat(receive(DELIVERY.replace("3", "0"))).contains("400", "/delivery/count");
        assertThat(receive(DELIVERY.replace("\"e\"", "null")))
                .contains("400", "@org.jetbrains.annotations.Nullable is not visible at run time");
    }

    private String place(String order) {
        return post("/place", "{\"order\":" + order + "}");
    }

    private String receive(String delivery) {
        return post("/receive", "{\"delivery\":" + delivery + "}");
    }

    private String post(String path, String json) {
        return Http.postJson(ports.get(0), path, UUID.randomUUID().toString(), json);
    }

    private static String build(Project project) throws Exception {
        project.writePom(
                Project.httpService()
                        + Project.library("org.projectlombok", "lombok", "lombok")
                        + Project.library("org.jetbrains.kotlin", "kotlin-compiler-embeddable", "kotlin"),
                "");
        project.copy(Path.of("src/test/data-classes"), "src");
        String classPath = project.classPathWith("classes");
        try (Child kotlin = project.java(
                "-Xmx1g",
                "-cp",
                classPath,
                "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler",
                "-no-stdlib",
                "-jvm-target",
                "25",
                "-java-parameters",
                "-cp",
                classPath,
                "-d",
                "classes",
                "src/kotlin")) {
            kotlin.awaitExit(0);
        }
        project.javac(classPath, "-parameters", "-proc:full", "src/java/shop/Stock.java", "src/java/shop/Main.java");
        return classPath;
    }

    private Child start(Project project, String classPath) throws IOException {
        Child node = project.java(
                "-Duser.language=en",
                "-cp",
                classPath,
                "shop.Main",
                "--node",
                "n1",
                "--members",
                "n1",
                "--data-dir",
                "data",
                "--addresses",
                "n1=127.0.0.1:" + ports.get(1),
                "-Dmurmuration.bootstrap.management=off",
                "-Dmurmuration.snapshot-every-bytes=1KiB",
                "-Dmurmuration.http.port=" + ports.get(0));
        node.awaitOutput("The service is ready.");
        return node;
    }
}
