package io.raftkms.signer.operator.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkms.signer.program.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** tmkms was started in the directory {@code run}, with its configuration in {@code etc}. */
class TmkmsStateFilesTest {
    private static final String RELATIVE = "state_file = \"state/hub.json\"\n";

    @TempDir
    private Path directory;

    private Path etc;
    private Path run;

    @BeforeEach
    void makeDirectories() throws IOException {
        etc = Files.createDirectory(directory.resolve("etc"));
        run = Files.createDirectory(directory.resolve("run"));
    }

    @Test
    void ofTwoFilesBothAreNamedWithTheirHeightsAndNoneIsTaken() throws IOException {
        configure(RELATIVE);
        Path old = state(etc.resolve("state/hub.json"), 500);
        Path newest = state(run.resolve("state/hub.json"), 900);

        assertThat(notices(run))
                .singleElement()
                .asString()
                .contains(old + ", which says 500/0/precommit", newest + ", which says 900/0/precommit")
                .contains("--chain-id hub STATE-FILE\n");
    }

    @Test
    void onlyFileIsNamedWithItsHeightAndWhereAnotherOneCanBe() throws IOException {
        configure(RELATIVE);
        Path newest = state(run.resolve("state/hub.json"), 900);

        assertThat(notices(run))
                .singleElement()
                .asString()
                .contains(newest + ", which says 900/0/precommit", "the directory where it was started")
                .contains("raftkms state import -c " + etc.resolve("tmkms.toml") + " --chain-id hub " + newest + "\n");
    }

    @Test
    void operatorIsAskedForAFileThatIsNotFound() throws IOException {
        configure(RELATIVE);

        assertThat(notices(run))
                .singleElement()
                .asString()
                .contains("no " + etc.resolve("state/hub.json") + " and no " + run.resolve("state/hub.json"))
                .contains("--chain-id hub STATE-FILE\n");
    }

    @Test
    void oneFileByTwoPathsIsOne() throws IOException {
        configure(RELATIVE);
        Path file = state(etc.resolve("state/hub.json"), 500);
        Files.createSymbolicLink(run.resolve("state"), etc.resolve("state"));

        assertThat(notices(run)).singleElement().asString().contains("--chain-id hub " + file + "\n");
        assertThat(notices(etc)).singleElement().asString().contains("--chain-id hub " + file + "\n");
    }

    @Test
    void absolutePathNeedsNoSearch() throws IOException {
        configure("state_file = \"" + directory.resolve("hub.json") + "\"\n");
        state(etc.resolve("hub.json"), 500);

        assertThat(notices(run))
                .singleElement()
                .asString()
                .contains("--chain-id hub " + directory.resolve("hub.json") + "\n");
    }

    @Test
    void chainWithoutAStateFileHasTheOneThatTmkmsTakesThen() throws IOException {
        configure("");
        assertThat(notices(run)).isEmpty();

        Path file = state(run.resolve("hub_priv_validator_state.json"), 900);

        assertThat(notices(run)).singleElement().asString().contains(file + ", which says 900/0/precommit");
    }

    @Test
    void fileThatIsNotNamedIsNotSuspectedWhereTheUserMayNotSearch() throws IOException {
        makeUnsearchable(run);
        Path given = state(directory.resolve("hub.json"), 500);

        configure("");
        assertThat(notices(run)).isEmpty();
        assertThat(imported(given).err()).as("only the member is missing").startsWith("RK-1501 ");

        configure(RELATIVE);
        assertThat(notices(run)).singleElement().asString().contains(run.resolve("state/hub.json") + ", which cannot");
        assertThat(imported(given).err()).startsWith("RK-2202 ");
    }

    @Test
    void olderFileIsNotImportedWhileANewerOneLiesWhereTmkmsKeepsIt() throws IOException {
        configure(RELATIVE);
        Path old = state(etc.resolve("state/hub.json"), 500);
        Path newest = state(run.resolve("state/hub.json"), 900);

        assertThat(imported(old).exitCode()).isEqualTo(22);
        assertThat(imported(old).err())
                .startsWith("RK-2202 ")
                .contains(old + " says 500/0/precommit", newest + " says 900/0/precommit")
                .contains("where tmkms keeps the state of hub");
        assertThat(imported(newest).err()).as("only the member is missing").startsWith("RK-1501 ");
    }

    @Test
    void copyIsNotImportedWhileTheFileOfTmkmsIsDamaged() throws IOException {
        configure(RELATIVE);
        Files.createFile(Files.createDirectory(run.resolve("state")).resolve("hub.json"));
        Path copy = state(directory.resolve("copy.json"), 500);

        assertThat(imported(copy).err())
                .startsWith("RK-2202 ")
                .contains(run.resolve("state/hub.json") + " is damaged", "chain take-over hub");
    }

    @Test
    void withoutTheFileTheWayOnIsNamed() throws IOException {
        configure(RELATIVE);

        assertThat(imported(directory.resolve("none.json")).err())
                .startsWith("RK-1102 ")
                .contains("chain take-over hub");
    }

    /** The superuser may search every directory, but nobody can follow a link to itself. */
    private static void makeUnsearchable(Path directory) throws IOException {
        Files.delete(directory);
        Files.createSymbolicLink(directory, directory.getFileName());
    }

    private void configure(String stateFile) throws IOException {
        Files.writeString(etc.resolve("tmkms.toml"), "[[chain]]\nid = \"hub\"\n" + stateFile);
    }

    /** Writes a state file in the form of tmkms. */
    private static Path state(Path file, long height) throws IOException {
        Files.createDirectories(file.getParent());
        return Files.writeString(file, "{\"height\":\"" + height + "\",\"round\":\"0\",\"step\":2,\"block_id\":null}");
    }

    private List<String> notices(Path current) throws IOException {
        CommandRun check = CommandRun.in(
                current, "config", "check", "--json", etc.resolve("tmkms.toml").toString());
        List<String> texts = new ArrayList<>();
        for (JsonNode notice : new ObjectMapper().readTree(check.out()).get("notices")) {
            texts.add(notice.get("text").asText());
        }
        return texts;
    }

    private CommandRun imported(Path file) {
        return CommandRun.in(
                run,
                "state",
                "import",
                "-c",
                etc.resolve("tmkms.toml").toString(),
                "--chain-id",
                "hub",
                "--old-signer-stopped",
                file.toString());
    }
}
