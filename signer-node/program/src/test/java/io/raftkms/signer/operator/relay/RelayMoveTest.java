package io.raftkms.signer.operator.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.tls.CertificateSubject;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.consensus.tls.PinnedAuthorities;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.home.relay.RelayStart;
import io.raftkms.signer.operator.homes.RelayHome;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RelayMoveTest {
    private static final List<SocketAddressText> MEMBERS = List.of(new SocketAddressText("127.0.0.1", 21_001));

    private final SecureRandom random = new SecureRandom();

    @TempDir
    private Path directory;

    @BeforeEach
    void createClusters() {
        for (String cluster : List.of("old", "new")) {
            works("cluster init --chain-id chain-1 --validator tcp://127.0.0.1:26658 --relay node --member a=10.0.0.1"
                    + " --member b=10.0.0.2 --member c=10.0.0.3 --out " + cluster);
        }
    }

    @Test
    void keepsItsKeyAndSettingsAndForgetsTheOldMembers() throws Exception {
        Path home = directory.resolve("own");
        RelayIdentity before = RelayHome.writeWithOwnKey("node", MEMBERS, authorityOf("old"), random, home);
        Files.writeString(
                home.resolve("relay.toml"),
                "[relay]\n# members = []\nmembers = [\n  \"[::1]:1\", # [a]\n  'b:2',\n]\nhttp = \"127.0.0.1:9000\"\n");
        Files.writeString(home.resolve("members.json"), "{\"members\":[\"10.0.0.1:26671\"]}");
        RelayMove move = new RelayMove(home, "node", MEMBERS, authorityOf("new"));

        assertThat(move.run(Optional.empty(), true, random)).isTrue();
        assertThat(move.run(Optional.empty(), false, random)).isTrue();
        assertThat(move.run(Optional.empty(), false, random)).isFalse();

        assertThat(identityIn(home)).isEqualTo(before);
        assertThat(RelayStart.membersAtStart(configuration(home))).isEqualTo(MEMBERS);
        assertThat(configuration(home).http().port()).isEqualTo(9000);
        assertThat(home.resolve("tls/ca.pem")).hasSameTextualContentAs(directory.resolve("new/ca/ca.pem"));
    }

    @Test
    void aCertificateOfTheOldCaIsReplacedByOneOfTheNewCa() throws Exception {
        Path home = directory.resolve("old/relay");
        RelayMove move = new RelayMove(home, "node", MEMBERS, authorityOf("new"));
        for (Optional<Path> wrong : List.of(Optional.<Path>empty(), Optional.of(home))) {
            assertThatThrownBy(() -> move.run(wrong, false, random))
                    .hasMessageContaining(MessageCode.TLS_MISMATCH.code());
        }

        CommandException refused =
                catchThrowableOfType(CommandException.class, () -> move.run(Optional.empty(), false, random));
        String advice = refused.failures().get(0).advice().sentence();
        works(advice.substring(advice.indexOf("cluster relay add")).replace("--ca ca", "--ca new/ca"));
        assertThat(move.run(Optional.of(directory.resolve("renewed")), false, random))
                .isTrue();

        assertThat(identityIn(home).chains()).containsExactly("chain-1");
        assertThat(configuration(home).validators()).hasSize(1);
    }

    private PinnedAuthorities authorityOf(String cluster) throws MemberFaultException {
        List<X509Certificate> ca = PemFiles.certificates(directory.resolve(cluster + "/ca/ca.pem"));
        return new PinnedAuthorities(
                CertificateSubject.of(ca.get(0)).organizations().get(0), ca);
    }

    private static RelayIdentity identityIn(Path home) throws MemberFaultException, KeyFaultException {
        return RelayStart.loadTls(configuration(home), Clock.fixed(CommandRun.NOW, ZoneOffset.UTC))
                .identity();
    }

    private static RelayConfiguration configuration(Path home) {
        return ((ConfigurationReading.OfRelay) ConfigurationFile.readRelay(home.resolve("relay.toml"))).configuration();
    }

    private void works(String line) {
        CommandRun run = CommandRun.line(directory, line);
        assertThat(run.exitCode()).as(run.err()).isZero();
    }
}
