package io.murmuration.bootstrap;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A code block of the operations guide, and the heading of its section. */
public record RunbookBlock(String heading, String script) {
    /** The sections that {@code ArchiveCopyIT} runs. {@link RunbookIT} runs all others. */
    public static final String COPY_AN_ARCHIVE = "Copy an archive off the cluster";

    public static final String ENCRYPT_THE_COPY = "Encrypt the copy";

    private static final Pattern HEADING_OR_BLOCK =
            Pattern.compile("^#+ ([^\\n]+)$|^ *```\\w*\\n(.*?)^ *```$", Pattern.MULTILINE | Pattern.DOTALL);

    public static List<RunbookBlock> allIn(Path page) throws IOException {
        List<RunbookBlock> blocks = new ArrayList<>();
        String heading = "";
        for (Matcher found = HEADING_OR_BLOCK.matcher(Files.readString(page)); found.find(); ) {
            if (found.group(1) != null) {
                heading = found.group(1);
            } else {
                blocks.add(new RunbookBlock(heading, found.group(2)));
            }
        }
        return blocks;
    }
}
