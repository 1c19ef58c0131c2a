package io.raftkms.signer.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.devices.yubihsm.FakeYubiHsm;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.program.Home;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class YubiHsmCommandsTest {
    private static final String ADMIN = " --auth-key 9 --password-file yubihsm-admin.password";

    @TempDir
    private Path directory;

    private final FakeYubiHsm hsm = new FakeYubiHsm();
    private final StringBuilder printed = new StringBuilder();

    @BeforeEach
    void configure() throws IOException {
        configure(hsm, 2);
        Home.cluster(directory.resolve("cluster"));
    }

    private void configure(FakeYubiHsm device, int authKey) throws IOException {
        Files.writeString(directory.resolve("raftkms.toml"), """
            [[chain]]
            id = "chain-1"
            [[providers.yubihsm]]
            adapter = { type = "http", addr = "%s" }
            auth = { key = %d, password_file = "member.password" }
            keys = [{ chain_ids = ["chain-1"], key = 7 }]
            """.formatted(
                        device.address().toString().replace("http:", "tcp:"), authKey));
    }

    @AfterEach
    void end() {
        hsm.close();
    }

    private CommandRun run(String line) {
        CommandRun run = CommandRun.line(directory, "yubihsm " + line);
        printed.append(run.out()).append(run.err());
        return run;
    }

    private String ok(String line) {
        CommandRun run = run(line);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    @Test
    void preparesADeviceAndMovesItsKeyToAnother() throws IOException {
        assertThat(ok("detect")).contains("serial number 0007550054, firmware 2.4.1, signs up to 3114 bytes");
        assertThat(ok("setup --out . --yes")).contains("yubihsm keys import --auth-key 9");
        assertThat(hsm.has(FakeYubiHsm.AUTH_KEY, 1)).as("the factory's key").isFalse();
        assertThat(hsm.stored(FakeYubiHsm.AUTH_KEY, 2).capabilities()).isEqualTo(FakeYubiHsm.SIGN);

        String address = CommandRun.line(directory, "softsign show " + directory.resolve("cluster/key"))
                .out()
                .lines()
                .filter(line -> line.startsWith("address"))
                .findFirst()
                .orElseThrow()
                .replaceFirst("address *", "");
        assertThat(ok("keys import --id 7 cluster/key" + ADMIN)).contains("address " + address);
        assertThat(ok("test --count 3")).contains("key 7 signed 3 times");
        assertThat(ok("keys generate 0x0008 --label spare --non-exportable" + ADMIN))
                .contains("key 8 \"spare\"");
        assertThat(ok("keys list").lines()).hasSize(2).last().asString().contains("not exportable");
        ok("keys export --id 7 backup" + ADMIN);

        try (FakeYubiHsm second = new FakeYubiHsm()) {
            configure(second, 1);
            ok("setup --out . --yes");
            assertThat(ok("keys import -t wrap backup" + ADMIN))
                    .contains("key 7")
                    .contains("address " + address);
            assertThat(ok("test")).contains("signed 10 times");
        }
        assertNoSecretWasPrinted();
    }

    /** With the lines of README.yubihsm.md, but for the paths. */
    @Test
    void takesTheCommandsOfTheGuideOfTmkms() throws IOException {
        Files.writeString(directory.resolve("raftkms.toml"), """
            [[chain]]
            id = "chain-1"
            [[validator]]
            chain_id = "chain-1"
            addr = "tcp://127.0.0.1:26658"
            [[providers.yubihsm]]
            adapter = { type = "http", addr = "%s" }
            auth = { key = 1, password_file = "member.password" }
            """.formatted(
                        hsm.address().toString().replace("http:", "tcp:")));
        ok("setup --yes");

        assertThat(ok("keys generate 1 -p cosmosvalconspub -b steakz4u-validator-key.enc" + ADMIN))
                .contains("\ncosmosvalconspub1zcjduepq");
        ok("keys generate 2 -t consensus -w 1 -b second.enc" + ADMIN);
        assertThat(ok("keys list -p osmo")).contains("\n  osmovalcons1");
        ok("keys export --id 1 steakz4u2-validator-key.enc" + ADMIN);
        hsm.remove(FakeYubiHsm.ASYMMETRIC_KEY, 1);
        assertThat(ok("keys import steakz4u-validator-key.enc" + ADMIN)).contains("imported key 1");
        ok("test 1");
        assertThat(run("test").err()).contains("yubihsm test 1");

        Files.move(directory.resolve("cluster/key"), directory.resolve("priv_validator_key.json"));
        assertThat(run("keys import priv_validator_key.json" + ADMIN).err()).contains("--id is missing");
        ok("keys import -t json -i 3 priv_validator_key.json" + ADMIN);
    }

    @Test
    void makesNoKeyIfItsBackupCannotBeWritten() throws IOException {
        ok("setup --yes");
        Files.writeString(directory.resolve("old"), "");

        assertThat(run("keys generate 1 -b old" + ADMIN).err()).contains("already exists");
        assertThat(run("keys generate 1 -b new --non-exportable" + ADMIN).err()).contains("cannot be combined");
        assertThat(run("keys generate 1 -p Cosmos" + ADMIN).err()).contains("--prefix");
        assertThat(run("keys generate 1 -t account" + ADMIN).exitCode()).isEqualTo(2);
        assertThat(hsm.has(FakeYubiHsm.ASYMMETRIC_KEY, 1)).isFalse();

        assertThat(run("keys generate 1 -b none/new" + ADMIN).err())
                .contains("key was created", "backup failed")
                .contains("yubihsm keys export --id 1");
    }

    @Test
    void restoreMakesNoNewSecrets() throws IOException {
        assertThat(run("setup -r --yes").err()).contains("yubihsm-admin.password does not exist");
        assertThat(hsm.has(FakeYubiHsm.AUTH_KEY, 1)).isTrue();

        ok("setup --yes");
        try (FakeYubiHsm second = new FakeYubiHsm()) {
            configure(second, 2);
            ok("setup -r --yes");
        }
    }

    private void assertNoSecretWasPrinted() throws IOException {
        List<String> secrets = new ArrayList<>();
        for (String name : List.of("yubihsm-admin.password", "member.password", "yubihsm-wrap.key", "cluster/key")) {
            Path file = directory.resolve(name);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
            secrets.add(Files.readString(file).strip());
        }
        assertThat(secrets)
                .doesNotHaveDuplicates()
                .allSatisfy(secret -> assertThat(printed.toString()).doesNotContain(secret));
    }

    @Test
    void setupChangesNothingWithoutConfirmationNorOnAUsedDevice() {
        CommandRun asked = run("setup --out .");
        assertThat(asked.exitCode()).isEqualTo(2);
        assertThat(asked.err()).contains("factory authentication key 1").contains("nothing was changed");
        assertThat(directory.resolve("member.password")).doesNotExist();

        hsm.store(new FakeYubiHsm.Stored(FakeYubiHsm.AUTH_KEY, 4, "other", 1, 0, 38, new byte[32]));
        assertThat(run("setup --out . --yes").err()).contains("is not new: it has the authentication keys [1, 4]");
        assertThat(hsm.has(FakeYubiHsm.AUTH_KEY, 1)).isTrue();
        assertThat(directory.resolve("member.password")).doesNotExist();
    }

    @Test
    void saysWhatIsWrong() throws IOException {
        ok("setup --out . --yes");

        assertThat(run("keys import --id 7 cluster/key").err()).contains("authentication key 2", "capability");
        ok("keys import --id 7 cluster/key" + ADMIN);
        assertThat(run("keys import --id 7 cluster/key" + ADMIN).err()).contains("already in use");
        assertThat(run("keys import -t wrap cluster/key" + ADMIN).err()).contains("RK-1203", "YubiHSM 2 backup");
        Files.writeString(directory.resolve("foreign"), "QUJD".repeat(50));
        assertThat(run("keys import -t wrap foreign" + ADMIN).err()).contains("wrap key 1");
        assertThat(run("keys export --id 70 backup" + ADMIN).err()).contains("there is no such object");
        assertThat(directory.resolve("backup")).doesNotExist();
        assertThat(run("keys generate 0" + ADMIN).err()).contains("1 to 65535");
        assertThat(run("test 70").err()).contains("has no key 70");
        hsm.noDevice = true;
        assertThat(run("detect").err()).contains("RK-1210").contains("has no device: plug the YubiHSM 2 in again");
        assertThat(hsm.sessions()).as("open sessions").isZero();
        assertNoSecretWasPrinted();
    }
}
