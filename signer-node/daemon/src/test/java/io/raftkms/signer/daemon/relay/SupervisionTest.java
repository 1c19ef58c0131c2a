package io.raftkms.signer.daemon.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.daemon.relay.Supervision.Finding;
import io.raftkms.signer.home.OwnProgram.ListedProcess;
import io.raftkms.signer.home.relay.UpdateFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where the new process of an update survives the old process. */
class SupervisionTest {
    private static final String OLD_NOTIFY = "INVOCATION_ID NOTIFY_SOCKET";
    private static final String NOTIFY = OLD_NOTIFY + " SYSTEMD_EXEC_PID";

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "our unit, SAFE, 7:java 1, /r.service, true, " + NOTIFY,
        "our unit in a booted container, SAFE, 7:java 1, /r.service, false, " + NOTIFY,
        "our unit before systemd 248, SAFE, 7:java 1, /r.service, true, " + OLD_NOTIFY,
        "our unit after an update, SAFE, 8:java 1, /r.service, true, " + NOTIFY + " " + UpdateFile.VARIABLE,
        "user unit, SAFE, 7:java 5:systemd 1:systemd 0, /user@1.service/r.service, true, " + NOTIFY,
        "simple unit, UNIT, 7:java 1, /r.service, true, INVOCATION_ID SYSTEMD_EXEC_PID",
        "simple user unit, UNIT, 7:java 5:systemd 1:systemd 0, /user@1.service/r.service, true, INVOCATION_ID",
        "forking unit, UNIT, 8:java 1:systemd 0, /r.service, true, INVOCATION_ID SYSTEMD_EXEC_PID",
        "unit with a wrapper, UNIT, 8:java 7:sh:run 1:systemd 0, /r.service, true, " + NOTIFY,
        "wrapper that clears the variables, UNIT, 8:java 7:sudo 1:systemd 0, /r.service, true, ''",
        "unit that hides its control group, UNIT, 7:java 1, /, true, INVOCATION_ID",
        "container with a unit's variables, UNIT, 7:java 1:sh:entry 0, /, false, " + NOTIFY,
        "first process, CONTAINER, 1:java 0, /, false, ''",
        "entry script, CONTAINER, 7:java 1:sh:entry 0, /, false, ''",
        "hidden entry script, CONTAINER, 7:java 1, /, false, ''",
        "entry script of a virtual machine, CONTAINER, 7:java 1:sh:entry 0, /, true, ''",
        "tini, CONTAINER, 7:java 5:sh:entry 1:tini 0, /, false, ''",
        "shared namespace, CONTAINER, 7:java 0, /, false, ''",
        "script in a shared namespace, CONTAINER, 7:java 5:sh:entry 0, /, false, ''",
        "the host's namespace, UNKNOWN, 7:java 5:sh:entry 3:containerd-shim 1:systemd 0, /d.scope, true, ''",
        "runit, UNKNOWN, 7:java 5:sh:run 3:runsv 1:runit 0, /, true, ''",
        "supervisord from a shell, UNKNOWN, 7:java 5:supervisord 3:bash 1:init 0, /, true, ''",
        "another manager, UNKNOWN, 7:java 5:keeper 1:init 0, /, true, ''",
        "hidden manager, UNKNOWN, 7:java 5:sh:run 3, /, true, ''",
        "nothing readable, UNKNOWN, 7, /, true, ''",
        "terminal in a container, SAFE, 7:java 5:bash 0, /, false, ''",
        "terminal in a unit, SAFE, 7:java 6:sudo 5:bash:-l 3:sshd 1:systemd 0, /ssh.service, true, ''",
        "script, SAFE, 7:java 5:sh:run 1:init 0, /, true, ''",
        "nohup, SAFE, 7:java 1:systemd 0, /session-1.scope, true, ''",
        "scope, SAFE, 7:java 5:java 3:runner 1:systemd 0, /run-1.scope, true, INVOCATION_ID"
    })
    void allowsOnlyWhatIsKnownToBeSafe(
            String place, Finding expected, String lineage, String group, boolean host, String names) {
        Map<String, String> variables =
                Stream.of(names.split(" ")).collect(Collectors.toMap(name -> name, name -> "7"));

        assertThat(new Supervision(variables, lineage(lineage), group, host).finding())
                .as(place)
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"7, false", "1, true"})
    void shellThatReadsAScriptFromItsInputIsNotInteractive(long group, boolean terminal) {
        List<ListedProcess> lineage = List.of(
                new ListedProcess(7, 1, group, terminal, "java", List.of()),
                new ListedProcess(1, 0, 1, terminal, "sh", List.of()));

        assertThat(new Supervision(Map.of(), lineage, "/", false).finding()).isEqualTo(Finding.CONTAINER);
    }

    @Test
    void readsItsOwnLineage() {
        ProcessHandle self = ProcessHandle.current();

        assertThat(Supervision.ofThisProcess().lineage())
                .extracting(ListedProcess::id)
                .startsWith(self.pid(), self.parent().orElseThrow().pid());
    }

    /** Reads words of the form ID:NAME:ARGUMENT. The last word is the id of the first parent that cannot be read. */
    private static List<ListedProcess> lineage(String text) {
        List<List<String>> words =
                Stream.of(text.split(" ")).map(word -> List.of(word.split(":"))).toList();
        List<ListedProcess> lineage = new ArrayList<>();
        for (int i = 0; i + 1 < words.size(); i++) {
            List<String> word = words.get(i);
            long id = Long.parseLong(word.get(0));
            long parent = Long.parseLong(words.get(i + 1).get(0));
            lineage.add(new ListedProcess(id, parent, id, true, word.get(1), word.subList(2, word.size())));
        }
        return lineage;
    }
}
