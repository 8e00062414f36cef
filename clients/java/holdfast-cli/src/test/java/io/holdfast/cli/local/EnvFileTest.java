package io.holdfast.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EnvFileTest extends CheckoutTest {

    @Test
    void fileIsReadButNeverExecuted() throws IOException {
        environment.put("HOLDFAST_UP_SECONDS", "1");
        write(".env", """
                # a comment
                HOLDFAST_JAR="/no/such/$(touch executed).jar"   # a "comment"
                HOLDFAST_UP_SECONDS=soon   # the environment wins
                OTHER=$(touch executed)
                another program: 'its own syntax
                """);

        assertThat(failed("up")).contains("HOLDFAST_JAR=/no/such/$(touch executed).jar: there is no such file");
        assertThat(home.resolve("executed")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HOLDFAST_JAR=/first.jar\nHOLDFAST_JAR=/no/such.jar\n",
                "\ufeffHOLDFAST_JAR=/no/such.jar",
                "HOLDFAST_JAR=\"/no/such.jar\" \r\n",
                "export  HOLDFAST_JAR='/no/such.jar'\t\n",
                "SERVER_DIRECTORY=/no # a comment\nHOLDFAST_JAR=$SERVER_DIRECTORY/such.jar"
            })
    void fileIsParsedWithShellSyntax(String text) throws IOException {
        write(".env", text);

        assertThat(failed("up")).contains("HOLDFAST_JAR=/no/such.jar: there is no such file");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "HOLDFAST_HTTP_BASE: 8600 | UTF-8 | use NAME=value",
                "holdfast.routing=forward | UTF-8 | in upper case",
                "SPRING_DATA_REDIS_URL = x | UTF-8 | use NAME=value",
                "HOLDFAST_ROUTING=\"forward | UTF-8 | quotation mark",
                "'# a comment\rHOLDFAST_ROUTING=forward' | UTF-8 | carriage return",
                "HOLDFAST_HTTP_BASE=8600 | UTF-16 | save it as UTF-8"
            })
    void malformedSettingIsRejected(String line, Charset charset, String remedy) throws IOException {
        Files.writeString(home.resolve(".env"), line, charset);

        assertThat(failed("status")).contains(".env", remedy);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ~/x              | /no/home/x       | false
            $HOME/x          | /no/home/x       | false
            "${HOME}x$HOME"  | /no/homex/no/home | false
            '$HOME/x'        | $HOME/x          | false
            /pa$word         | /pa$word         | true
            """)
    void variablesAreExpandedOutsideSingleQuotes(String written, String expected, boolean warns) throws IOException {
        environment.put("HOME", "/no/home");
        write(".env", "HOLDFAST_JAR=" + written);

        var output = failed("up");

        assertThat(output).contains("HOLDFAST_JAR=" + expected + ": there is no such file");
        assertThat(output.contains("line 1 names a variable that is not set")).isEqualTo(warns);
    }
}
