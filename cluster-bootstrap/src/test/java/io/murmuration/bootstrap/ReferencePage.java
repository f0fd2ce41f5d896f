package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps the pages in {@code docs/reference} equal to what their generators produce. */
final class ReferencePage {
    private static final String NOTICE =
            "\n<!-- Generated. Change the source, then run the failing test with -Dgolden.rewrite=true. -->\n";

    /** A page of the manual, or else an option, a configuration key, a URL or a character that Markdown interprets. */
    private static final Pattern MARKUP = Pattern.compile("docs/([\\w/-]+\\.md)"
            + "|(--[a-z][a-z-]*|\\b(?:murmuration|pekko)(?:\\.[\\w-]+)+|https?://[\\w.:/]*\\w)"
            + "|[<*|\\[\\\\]|\\b_");

    private ReferencePage() {}

    /** Fails if the page is stale, unless {@code -Dgolden.rewrite=true} rewrites it. */
    static void check(String name, String content) throws IOException {
        Path page = Path.of("../docs/reference", name);
        if (Boolean.getBoolean("golden.rewrite")) {
            Files.writeString(page, content + NOTICE);
        }
        assertThat(page)
                .as("%s is generated; run this test with -Dgolden.rewrite=true and commit the page", name)
                .usingCharset(StandardCharsets.UTF_8)
                .hasContent(content + NOTICE);
    }

    /** Converts plain text to Markdown that also works in a table cell. */
    static String markdown(String text) {
        return MARKUP.matcher(text).replaceAll(match -> {
            if (match.group(1) != null) {
                return "[$1](../$1)";
            }
            if (match.group(2) != null) {
                return "`$2`";
            }
            return match.group().equals("<") ? "&lt;" : Matcher.quoteReplacement("\\" + match.group());
        });
    }

    static String header(String... titles) {
        return "\n" + row(titles) + "|---".repeat(titles.length) + "|\n";
    }

    static String row(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
