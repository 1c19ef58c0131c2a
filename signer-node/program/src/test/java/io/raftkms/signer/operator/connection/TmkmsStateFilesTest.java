package io.raftkms.signer.operator.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.marks.origin.SignedHeights;
import io.raftkms.signer.program.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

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
    void ofTwoFilesBothAreNamedWithTheirHeightsAndBothCount() throws IOException {
        configure(RELATIVE);
        Path old = state(etc.resolve("state/hub.json"), 500);
        Path newest = state(run.resolve("state/hub.json"), 900);

        assertThat(notices(run))
                .singleElement()
                .asString()
                .contains(old + " says 500/0/precommit", newest + " says 900/0/precommit");
        assertThat(usable(run)).containsExactly(old, newest);
    }

    @Test
    void onlyFileIsNamedWithItsHeightAndTheTakeOver() throws IOException {
        configure(RELATIVE);
        Path newest = state(run.resolve("state/hub.json"), 900);

        assertThat(notices(run))
                .singleElement()
                .asString()
                .contains(newest + " says 900/0/precommit")
                .endsWith("raftkms chain take-over hub -c " + etc.resolve("tmkms.toml"));
        assertThat(usable(run)).containsExactly(newest);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{\"height\":\"0\",\"round\":\"0\",\"step\":0,\"block_id\":null}"})
    void noFileIsUsedWhileOneIsDamagedOrReset(String content) throws IOException {
        configure(RELATIVE);
        state(etc.resolve("state/hub.json"), 500);
        Files.writeString(state(run.resolve("state/hub.json"), 900), content);

        assertThat(usable(run)).isEmpty();
    }

    @Test
    void placesOfAFileThatIsNotFoundAreNamed() throws IOException {
        configure(RELATIVE);

        assertThat(notices(run))
                .singleElement()
                .asString()
                .contains("no " + etc.resolve("state/hub.json") + " and no " + run.resolve("state/hub.json"));
        assertThat(usable(run)).isEmpty();
    }

    @Test
    void oneFileByTwoPathsIsOne() throws IOException {
        configure(RELATIVE);
        Path file = state(etc.resolve("state/hub.json"), 500);
        Files.createSymbolicLink(run.resolve("state"), etc.resolve("state"));

        assertThat(usable(run)).containsExactly(file);
        assertThat(usable(etc)).containsExactly(file);
    }

    @Test
    void absolutePathNeedsNoSearch() throws IOException {
        configure("state_file = \"" + directory.resolve("hub.json") + "\"\n");
        state(etc.resolve("hub.json"), 500);

        assertThat(usable(run)).isEmpty();
        Path named = state(directory.resolve("hub.json"), 400);
        assertThat(usable(run)).containsExactly(named);
    }

    @Test
    void chainWithoutAStateFileHasTheOneThatTmkmsTakesThen() throws IOException {
        configure("");
        assertThat(notices(run)).isEmpty();

        Path file = state(run.resolve("hub_priv_validator_state.json"), 900);

        assertThat(notices(run)).singleElement().asString().contains(file + " says 900/0/precommit");
    }

    @Test
    void fileThatIsNotNamedIsNotSuspectedWhereTheUserMayNotSearch() throws IOException {
        makeUnsearchable(run);
        Path given = state(directory.resolve("hub.json"), 500);

        configure("");
        assertThat(notices(run)).isEmpty();
        assertThat(imported(given).err()).as("only the member is missing").startsWith("RK-1501 ");

        configure(RELATIVE);
        assertThat(notices(run)).singleElement().asString().contains(run.resolve("state/hub.json") + " cannot");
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

    /** The advice is the subject: without its file or its setting, tmkms starts at height 0. */
    @ParameterizedTest
    @ValueSource(strings = {RELATIVE, ""})
    void fileThatTmkmsUsesAgainIsShownAndLeftAlone(String setting) throws IOException {
        configure(setting);
        Path live = state(etc.resolve(setting.isEmpty() ? "hub_priv_validator_state.json" : "state/hub.json"), 900);
        new SignedHeights(1, "", List.of(new SignedHeights.Key("hub", "ab".repeat(32), 500, true)), null, null)
                .write(etc);

        assertThat(notices(etc))
                .singleElement()
                .asString()
                .contains(live + " says 900/0/precommit")
                .doesNotContainPattern("(?i)outdated|remove|delete");
        assertThat(usable(etc)).isEmpty();
    }

    /** The superuser may search every directory, but nobody can follow a link to itself. */
    private static void makeUnsearchable(Path directory) throws IOException {
        Files.delete(directory);
        Files.createSymbolicLink(directory, directory.getFileName());
    }

    private List<Path> usable(Path current) {
        ConfigurationReading.Valid read =
                (ConfigurationReading.Valid) ConfigurationFile.read(etc.resolve("tmkms.toml"));
        return new TmkmsStateFiles(read, current).usable("hub", note -> {});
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
            // A notice without a line is about the whole home, such as the next step.
            if (notice.get("line").asInt() > 0) {
                texts.add(notice.get("text").asString());
            }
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
