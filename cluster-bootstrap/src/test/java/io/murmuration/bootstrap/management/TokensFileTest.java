package io.murmuration.bootstrap.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.murmuration.security.TokensFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TokensFileTest {
    private static final String FIRST = "secret-0123456789-a";
    private static final String SECOND = "secret-0123456789-b";

    @TempDir
    Path directory;

    @Test
    void aMistakeInTheFileNeverKeepsARevokedToken() throws IOException {
        Path file = write("\uFEFF# comment\r\n\r\n alice\tadmin  " + FIRST + "\r\nbob read-only " + SECOND);
        TokensFile tokens = open(file);
        assertThat(tokens.find(FIRST)).hasValue(new TokensFile.Holder("alice", "admin"));
        assertThat(tokens.find(SECOND)).hasValue(new TokensFile.Holder("bob", "read-only"));
        assertThat(tokens.find(FIRST.substring(0, 17))).isEmpty();

        write("mistake\nbob admin " + SECOND);
        assertThat(tokens.find(FIRST)).isEmpty();
        assertThat(tokens.find(SECOND)).hasValue(new TokensFile.Holder("bob", "admin"));

        write("bob admin " + SECOND + "\ncarol read-only " + SECOND);
        assertThat(tokens.find(SECOND)).isEmpty();

        write("bob admin " + SECOND);
        assertThat(tokens.find(SECOND)).isPresent();
        Files.delete(file);
        assertThat(tokens.find(SECOND)).isEmpty();
    }

    @Test
    void aFileThatIsBeingWrittenAdmitsNoShortTokenAndRecovers() throws IOException {
        String line = "bob admin " + SECOND;
        TokensFile tokens = open(write(""));

        for (int length = 0; length < line.length(); length++) {
            write(line.substring(0, length));
            assertThat(Stream.of("", "admin", SECOND.substring(0, 15), SECOND))
                    .allMatch(token -> tokens.find(token).isEmpty());
        }
        write(line);
        assertThat(tokens.find(SECOND)).isPresent();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            secret-0123456789-b                  | line 2 must have the three words
            bob secret-0123456789-b admin        | line 2 needs the role admin or read-only
            b"b admin secret-0123456789-b        | line 2 needs a name
            bob admin secret                     | line 2 needs a token of at least 16
            bob admin secret=0123456789-b        | line 2 needs a token
            bob read-only secret-0123456789-a    | line 2 repeats the token of line 1
            """)
    void refusesAnInvalidLineAtTheStartWithoutQuotingIt(String line, String message) throws IOException {
        Path file = write("alice admin " + FIRST + "\n" + line);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> open(file))
                .withMessageContainingAll(file.toString(), message)
                .withMessageNotContaining("secret");
    }

    @Test
    void refusesAFileThatIsMissingTooLargeOrNotRegular() throws IOException {
        Path large = write("#".repeat(70_000));

        assertThatIllegalArgumentException().isThrownBy(() -> open(large)).withMessageContaining("exceeds 65536 bytes");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> open(directory.resolve("missing")))
                .withMessageContaining("cannot be read");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> open(directory))
                .withMessageContaining("not a regular file");
    }

    private Path write(String text) throws IOException {
        return Files.writeString(directory.resolve("tokens"), text);
    }

    private static TokensFile open(Path file) {
        return new TokensFile(file, AdminAccess.FILE_RULES);
    }
}
