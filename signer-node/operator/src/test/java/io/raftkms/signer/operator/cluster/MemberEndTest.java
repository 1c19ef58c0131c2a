package io.raftkms.signer.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberEndTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0   | shut down normally               | run in another terminal: raftkms start -c /try/a/raftkms.toml
            137 | killed by signal 9 (SIGKILL    | run in another terminal: raftkms start -c /try/a/raftkms.toml
            192 | killed by signal 64            | run in another terminal: raftkms start -c /try/a/raftkms.toml
            14  | exit code 14:                  | fix the error
            20  | exit code 20:                  | do not start it again
            23  | exit code 23:                  | do not start it again
            30  | exit code 30:                  | run in another terminal: raftkms start -c /try/a/raftkms.toml
            77  | exit code 77                   | run in another terminal: raftkms start -c /try/a/raftkms.toml
            """)
    void saysHowItEndedAndWhatToDo(int code, String what, String toDo) {
        MemberEnd end = new MemberEnd("a", Path.of("/try/a/raftkms.toml"), code);

        assertThat(end.what()).contains(what);
        assertThat(end.toDo()).startsWith(toDo);
        assertThat(end.toDo().contains("raftkms start")).isEqualTo(code < 20 || code >= 30);
    }
}
