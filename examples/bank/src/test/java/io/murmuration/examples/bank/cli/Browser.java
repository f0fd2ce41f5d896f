package io.murmuration.examples.bank.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/** Headless Chromium, which can reach only this machine. It operates the page with the keyboard. */
final class Browser implements AutoCloseable {
    private static final Duration WITHIN = Duration.ofMinutes(2);
    private static final Path SCREENSHOTS = Path.of("target", "screenshots");

    private final ChromeDriver driver;

    /** Skips the test if Chromium is not installed, except in CI. */
    Browser(Path profile) {
        Optional<File> chromium = program("chromium").or(() -> program("chromium-browser"));
        Optional<File> chromedriver = program("chromedriver");
        boolean installed = chromium.isPresent() && chromedriver.isPresent();
        assumeTrue(installed || "true".equals(System.getenv("CI")), "chromium and chromedriver are not installed");
        assertThat(installed).as("chromium and chromedriver are on the PATH").isTrue();
        ChromeOptions options = new ChromeOptions()
                .setBinary(chromium.orElseThrow())
                .addArguments("--headless", "--disable-gpu", "--disable-quic", "--no-first-run")
                .addArguments("--disable-background-networking", "--disable-component-update", "--disable-sync")
                .addArguments("--disable-dev-shm-usage", "--hide-scrollbars", "--user-data-dir=" + profile)
                .addArguments("--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost");
        if ("root".equals(System.getProperty("user.name"))) {
            options.addArguments("--no-sandbox");
        }
        options.setCapability("goog:loggingPrefs", Map.of(LogType.BROWSER, "ALL"));
        driver = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(chromedriver.orElseThrow())
                        .withTimeout(WITHIN)
                        .build(),
                options);
    }

    private static Optional<File> program(String name) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .map(directory -> new File(directory, name))
                .filter(File::canExecute)
                .findFirst();
    }

    void open(String url) {
        driver.get(url);
    }

    /** Sends a header with every later request. */
    void addHeader(String name, String value) {
        driver.executeCdpCommand("Network.enable", Map.of());
        driver.executeCdpCommand("Network.setExtraHTTPHeaders", Map.of("headers", Map.of(name, value)));
    }

    void reload() {
        driver.navigate().refresh();
    }

    void display(int width, int height, String colorScheme) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        driver.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", colorScheme))));
    }

    void type(String selector, String text) {
        WebElement field = driver.findElement(By.cssSelector(selector));
        if (field.getTagName().equals("input")) {
            field.clear();
        }
        field.sendKeys(text);
    }

    /** Waits until the button or switch is enabled, and presses the space bar on it. */
    void press(String selector) {
        awaitElement(selector + ":not([aria-disabled=true])");
        driver.findElement(By.cssSelector(selector)).sendKeys(Keys.SPACE);
    }

    /** Reads all matches in one step, because the page redraws itself. */
    List<String> texts(String selector) {
        return strings("return [...document.querySelectorAll(arguments[0])].map(e => e.textContent)", selector, "");
    }

    List<String> attributes(String selector, String name) {
        return strings(
                "return [...document.querySelectorAll(arguments[0])].map(e => e.getAttribute(arguments[1]))",
                selector,
                name);
    }

    private List<String> strings(String script, String selector, String name) {
        return ((List<?>) driver.executeScript(script, selector, name))
                .stream().map(String::valueOf).toList();
    }

    Object evaluate(String expression) {
        return driver.executeScript("return " + expression);
    }

    boolean scrollsSideways() {
        return (Boolean) evaluate("document.documentElement.scrollWidth > innerWidth");
    }

    void awaitElement(String selector) {
        awaitThat(selector + " exists", () -> !texts(selector).isEmpty());
    }

    void awaitText(String selector, String part) {
        awaitThat(selector + " shows " + part, () -> texts(selector).stream().anyMatch(text -> text.contains(part)));
    }

    void awaitThat(String what, Callable<Boolean> condition) {
        try {
            await(what)
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(200))
                    .atMost(WITHIN)
                    .until(condition);
        } catch (ConditionTimeoutException e) {
            screenshot("failure");
            throw new AssertionError(
                    "Timed out until " + what + ". Errors: " + errors() + ". The page:\n"
                            + driver.findElement(By.tagName("body")).getText(),
                    e);
        }
    }

    /** The console's warnings and errors since the last call, including failed requests and policy violations. */
    List<String> errors() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
                .map(LogEntry::getMessage)
                .toList();
    }

    void screenshot(String name) {
        driver.executeScript("scrollTo(0, 0)");
        try {
            Files.write(
                    Files.createDirectories(SCREENSHOTS).resolve(name + ".png"),
                    driver.getScreenshotAs(OutputType.BYTES));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        driver.quit();
    }
}
