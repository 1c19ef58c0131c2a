package io.raftkms.signer.cli.certificate;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.program.PipedInput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Renews certificates and replaces the CA through pipes; no member runs. */
class CertificatePipesTest {
    private static final String A = " -c out/a/raftkms.toml";
    private static final String RELAY = " -c out/relay/relay.toml";
    private static final String RENEW_A = "cluster cert renew --member a --ca ";

    @TempDir
    private Path directory;

    @BeforeEach
    void makeACluster() {
        init("out --certificate-days 730");
    }

    private void init(String out) {
        run(
                0,
                "",
                "cluster init --chain-id c --member a=127.0.0.1 --member b=127.0.0.1:26672 --member c=127.0.0.1:26674"
                        + " --validator tcp://127.0.0.1:1 --relay node --out " + out);
    }

    @Test
    void newClusterHasNoTermUnlessOneIsGiven() throws Exception {
        init("lasting");

        for (String file : List.of("ca/ca.pem", "a/tls/member.pem", "relay/tls/relay.pem")) {
            assertThat(first("lasting/" + file).getNotAfter()).isEqualTo(CommandRun.NOW.plus(Duration.ofDays(36_500)));
        }
        assertThat(first("out/a/tls/member.pem").getNotAfter()).isEqualTo(CommandRun.NOW.plus(Duration.ofDays(730)));
    }

    @Test
    void renewalEndsTheTermAndIsNewerEvenWithinOneSecond() throws Exception {
        for (int renewal = 0; renewal < 2; renewal++) {
            X509Certificate before = first("out/a/tls/member.pem");

            run(0, certificateOfA("out/ca"), "cluster cert install" + A);

            X509Certificate after = first("out/a/tls/member.pem");
            assertThat(after.getNotBefore()).isAfter(before.getNotBefore());
            assertThat(after.getNotAfter()).isEqualTo(first("out/ca/ca.pem").getNotAfter());
            assertThat(after.getPublicKey()).isNotEqualTo(before.getPublicKey());
        }
    }

    @Test
    void installMayStartBeforeTheRequestExists() throws Exception {
        X509Certificate before = first("out/a/tls/member.pem");
        InputStream earlierStages = new InputStream() {
            private InputStream output;

            @Override
            public int read() throws IOException {
                if (output == null) {
                    output = new ByteArrayInputStream(certificateOfA("out/ca").getBytes(StandardCharsets.US_ASCII));
                }
                return output.read();
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return super.read(bytes, offset, length);
            }
        };

        CommandRun installed =
                PipedInput.with(earlierStages, () -> CommandRun.line(directory, "cluster cert install" + A));

        assertThat(installed.exitCode()).as(installed.err()).isZero();
        assertThat(first("out/a/tls/member.pem")).isNotEqualTo(before);
    }

    @Test
    void failedStageChangesNothingAndTheLineCanBeRepeated() throws Exception {
        String before = text("out/a/tls/member.pem") + text("out/a/tls/member.key");
        String request = run(0, "", "cluster cert request --print" + A).out();
        String certificate = run(0, request, RENEW_A + "out/ca").out();

        assertThat(run(13, "", RENEW_A + "out/ca").out()).isEmpty();
        assertThat(run(13, request, "cluster cert renew --ca out/ca --member b").out())
                .isEmpty();
        assertThat(run(13, request, "cluster cert renew --ca out/ca --relay a").out())
                .isEmpty();
        for (String input :
                List.of("", "ssh: no route", request, certificate.substring(0, 300), text("out/b/tls/member.pem"))) {
            run(13, input, "cluster cert install" + A);
        }

        assertThat(text("out/a/tls/member.pem") + text("out/a/tls/member.key")).isEqualTo(before);
        assertThat(directory.resolve("out/a/tls/member.pem.new")).doesNotExist();
        run(0, "", "cluster cert request --print" + A);
        run(0, certificate, "cluster cert install" + A);
    }

    @Test
    void requestThatWasInterruptedStartsOver() throws Exception {
        run(0, "", "cluster cert request --print" + A);
        Files.writeString(directory.resolve("out/a/tls/member.key.new"), text("out/b/tls/member.key"));

        run(0, certificateOfA("out/ca"), "cluster cert install" + A);
    }

    @Test
    void trustAddsOnlyTheNewestAuthorityOfThisCluster() throws Exception {
        run(0, text("out/a/tls/ca.pem"), "cluster cert new-ca --out ca2");
        run(0, "", "cluster cert new-ca --ca ca2 --out ca3");
        init("other");

        run(0, text("ca3/ca.pem"), "cluster cert trust" + A);
        run(0, text("ca3/ca.pem"), "cluster cert trust" + A);
        for (String input : List.of("", text("ca2/ca.pem"), text("other/ca/ca.pem"), text("out/b/tls/member.pem"))) {
            assertThat(run(13, input, "cluster cert trust" + A).err()).startsWith("RK-1703");
        }

        assertThat(PemFiles.certificates(directory.resolve("out/a/tls/ca.pem")))
                .containsExactly(first("ca3/ca.pem"), first("out/ca/ca.pem"));
    }

    @Test
    void newAuthorityNeedsNoKeyAndKeepsTheLists() throws Exception {
        Files.delete(directory.resolve("out/ca/ca.key"));
        Files.writeString(directory.resolve("out/ca/revoked.txt"), "abc\n");

        run(0, "", "cluster cert new-ca --ca out/ca --out ca2");
        run(13, text("out/a/tls/member.pem"), "cluster cert new-ca --out ca3");

        assertThat(directory.resolve("ca2/revoked.txt")).hasContent("abc");
        assertThat(directory.resolve("ca3")).doesNotExist();
    }

    @Test
    void stoppedMemberCannotTellWhoTrustsTheNewAuthority() throws Exception {
        run(0, "", "cluster cert new-ca --ca out/ca --out ca2");
        run(0, text("ca2/ca.pem"), "cluster cert trust" + A);
        String certificate = certificateOfA("ca2");

        assertThat(run(13, certificate, "cluster cert install" + A).err()).startsWith("RK-1705");
        run(0, certificate, "cluster cert install --allow-absent" + A);
    }

    @Test
    void relayKeepsItsKeyAndMustKeepItsChains() throws Exception {
        X509Certificate before = first("out/relay/tls/relay.pem");
        String request = run(0, "", "cluster cert request --print" + RELAY).out();
        String renew = "cluster cert renew --ca out/ca --relay node";

        run(13, request, RENEW_A + "out/ca");
        run(13, request, "cluster cert renew --ca out/ca --relay other");
        run(13, run(0, request, renew).out(), "cluster cert install" + RELAY);
        run(13, certificateOfA("out/ca"), "cluster cert install" + RELAY);
        assertThat(first("out/relay/tls/relay.pem")).isEqualTo(before);
        run(0, run(0, request, renew + " --chain-id c").out(), "cluster cert install" + RELAY);

        X509Certificate after = first("out/relay/tls/relay.pem");
        assertThat(after.getNotAfter()).isAfter(before.getNotAfter());
        assertThat(after.getPublicKey()).isEqualTo(before.getPublicKey());
        assertThat(RelayIdentity.of(after).orElseThrow().chains()).containsExactly("c");
    }

    private String certificateOfA(String ca) {
        return run(0, run(0, "", "cluster cert request --print" + A).out(), RENEW_A + ca)
                .out();
    }

    private X509Certificate first(String file) throws Exception {
        return PemFiles.certificates(directory.resolve(file)).get(0);
    }

    private String text(String file) throws IOException {
        return Files.readString(directory.resolve(file));
    }

    private CommandRun run(int exitCode, String input, String line) {
        CommandRun run = PipedInput.with(input, () -> CommandRun.line(directory, line));
        assertThat(run.exitCode()).as("%s%n%s", line, run.err()).isEqualTo(exitCode);
        return run;
    }
}
