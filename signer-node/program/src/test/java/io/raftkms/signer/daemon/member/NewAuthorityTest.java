package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.ProblemReport;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.daemon.member.StatusScene.Run;
import io.raftkms.signer.daemon.relay.RelayProcess;
import io.raftkms.signer.program.PipedInput;
import io.raftkms.signer.simulator.SimulatedValidator.SigningOutcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real members, a relay with a certificate from the CA, an admitted relay, and the real commands. */
@Timeout(300)
@Tag("long")
class NewAuthorityTest {
    private static final List<String> MEMBERS = List.of("a", "b", "c");

    @TempDir
    private Path directory;

    private StatusScene scene;

    @Test
    void lostAuthorityIsReplacedInAnyOrderWhileVotesAreSigned() throws Exception {
        try (StatusScene started = new StatusScene(directory, 3, "--relay node --certificate-days 20").start()) {
            scene = started;
            scene.startRelay();
            scene.signing();
            scene.works(printed("relay init", scene.works("cluster relay invite spare" + on("a"))) + " --out m/spare");
            RelayProcess spare = admitAndStartSpare();
            AtomicBoolean done = new AtomicBoolean();
            CompletableFuture<Long> lost = CompletableFuture.supplyAsync(() -> voteUntil(done));
            try {
                soon().until(() -> expiryWarnings() == 4);
                Files.delete(directory.resolve("m/ca/ca.key"));
                replaceTheAuthority();
                soon().until(() -> expiryWarnings() == 0);
            } finally {
                done.set(true);
                lost.join();
                spare.close();
            }
            assertThat(lost.join()).as("heights with a lost vote").isZero();
            newAuthorityInvitesAMember();
        }
    }

    private void newAuthorityInvitesAMember() throws Exception {
        List<Integer> ports = FreePorts.take(3);
        String invitation = scene.works("cluster invite d=127.0.0.1:%d,%d,http=%d --ca ca2 --via 127.0.0.1:%d"
                .formatted(
                        ports.get(0),
                        ports.get(1),
                        ports.get(2),
                        scene.configuration("a").cluster().orElseThrow().self().peerPort()));

        works(invitation, "join --home " + directory.resolve("m/d"));

        assertThat(trustedBy("d")).isEqualTo(trustedBy("a"));
    }

    private void replaceTheAuthority() throws Exception {
        works(Files.readString(directory.resolve("m/a/tls/ca.pem")), "cluster cert new-ca --out ca2");
        String bundle = Files.readString(directory.resolve("ca2/ca.pem"));

        assertThat(renew("a").err()).startsWith("RK-1302");
        works(bundle, "cluster cert trust" + on("a"));
        assertThat(renew("a").err())
                .startsWith("RK-1705")
                .contains("member b", "member c", "relay node", "relay spare");
        assertThat(renewRelay().err()).startsWith("RK-1705");
        works(bundle, "cluster cert trust" + on("b"));
        works(bundle, "cluster cert trust" + on("c"));
        works(bundle, "cluster cert trust" + onRelay("spare"));
        works(bundle, "cluster cert trust" + onRelay("relay"));
        assertThat(renew("a").err()).startsWith("RK-1705").contains("relay node");
        assertThat(renewRelay().out()).contains("in use");

        for (String member : MEMBERS) {
            for (String home : List.of("a", "b", "c", "relay", "spare")) {
                assertThat(trustedBy(home)).hasSize(2);
            }
            Run renewed = renew(member);
            assertThat(renewed.exitCode()).as(renewed.err()).isZero();
        }

        X509Certificate next =
                PemFiles.certificates(directory.resolve("ca2/ca.pem")).get(0);
        for (String home : List.of("a", "b", "c", "relay", "spare")) {
            soon().untilAsserted(() -> assertThat(trustedBy(home)).containsExactly(next));
        }
        soon().untilAsserted(() -> {
            ClusterReport report = scene.report("b");
            assertThat(report.members())
                    .allMatch(member -> member.facts() != null
                            && member.facts()
                                            .certificate()
                                            .authorities()
                                            .trusted()
                                            .size()
                                    == 1);
            assertThat(report.relays())
                    .hasSize(2)
                    .allMatch(relay ->
                            relay.reachable() && relay.authorities().trusted().size() == 1);
            assertThat(scene.works("cluster cert show" + on("b"))).doesNotContain("handshake failed", "another CA");
        });
    }

    private RelayProcess admitAndStartSpare() throws Exception {
        Path file = directory.resolve("m/spare/relay.toml");
        Files.writeString(file, Files.readString(file).replace("[relay]\n", "[relay]\nhttp = \"127.0.0.1:0\"\n"));
        scene.works(printed("cluster relay admit", scene.works("config check " + file)) + on("a"));
        RelayProcess spare = RelayProcess.start(
                ((ConfigurationReading.OfRelay) ConfigurationFile.readRelay(file)).configuration(),
                UpgradeFloor.VERSION,
                Clock.systemUTC(),
                new SecureRandom());
        soon().until(() -> scene.report("a").relays().size() == 2);
        return spare;
    }

    private long voteUntil(AtomicBoolean done) {
        long lost = 0;
        try {
            for (long height = 4; !done.get(); height++) {
                for (Step step : List.of(Step.PREVOTE, Step.PRECOMMIT)) {
                    lost += scene.ask(height, 0, step, StatusScene.BLOCK) instanceof SigningOutcome.Signed ? 0 : 1;
                }
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        return lost;
    }

    private long expiryWarnings() {
        return scene.report("a").overview().problems().stream()
                .map(ProblemReport::cause)
                .filter(cause -> cause.contains("RK-1704"))
                .count();
    }

    private Run renew(String member) {
        return pipe(on(member), "--member " + member);
    }

    private Run renewRelay() {
        return pipe(onRelay("relay"), "--relay node --chain-id " + StatusScene.CHAIN);
    }

    private Run pipe(String host, String owner) {
        String request = scene.works("cluster cert request --print" + host);
        String certificate = works(request, "cluster cert renew --ca ca2 " + owner);
        return PipedInput.with(certificate, () -> scene.run("cluster cert install" + host));
    }

    private String works(String input, String line) {
        return PipedInput.with(input, () -> scene.works(line));
    }

    private List<X509Certificate> trustedBy(String home) throws Exception {
        return PemFiles.certificates(directory.resolve("m/" + home + "/tls/ca.pem"));
    }

    private String on(String member) {
        return " -c " + scene.file(member);
    }

    private String onRelay(String home) {
        return " -c " + directory.resolve("m/" + home + "/relay.toml");
    }

    private static String printed(String command, String output) {
        return output.substring(output.indexOf(command)).lines().findFirst().orElseThrow();
    }
}
