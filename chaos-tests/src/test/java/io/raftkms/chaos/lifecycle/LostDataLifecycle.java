package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster of one loses {@code data/}, and no other member knows what it signed. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class LostDataLifecycle {
    private static final int REFUSED = 22;
    private static final int SIGNED = 3;

    @RegisterExtension
    final TestValidator validator = new TestValidator("cosmoshub-4");

    @Test
    void keyStartsAgainOnlyAboveWhatItSigned() throws Exception {
        Member lost = SingleMember.start(validator, "one");
        validator.sign(1, SIGNED);
        Path home = lost.configuration().getParent();
        Path signed = home.resolve("signed.json");
        Awaitility.await("the record of what was signed").atMost(LIMIT).until(() -> Files.exists(signed));
        lost.stop();
        Workplace.remove(home.resolve("data"));
        Program.Outcome again = validator.program().run(LIMIT, "init", home.toString());
        assertThat(again.exitCode()).isEqualTo(REFUSED);
        assertThat(again.errors()).contains("docs/recover.md#a-single-member");

        ProcessCluster one = validator.emptyCluster();
        Member fresh = SingleMember.made(validator, one, "two");
        Path kept = Files.copy(signed, fresh.configuration().resolveSibling("signed.json"));
        fresh.start();
        one.awaitLeader();
        // Until then the home counts as a copy, and a mark that is set meanwhile as one from that copy.
        Awaitility.await("the record names the new home").atMost(LIMIT).until(() -> Files.mismatch(signed, kept) >= 0);
        Path old = Files.writeString(
                validator.directory().resolve("old.json"), "{\"height\":\"1\",\"round\":0,\"step\":3}");
        assertRefused(fresh, "import", "--old-signer-stopped", old.toString());
        assertRefused(fresh, "init", "--new-chain");
        assertThat(fresh.command("state", "init", "--chain-id", validator.chainId(), "--height", "1000"))
                .contains("nothing is signed at or below height 1000");
        fresh.command(
                "state",
                "raise",
                "--chain-id",
                validator.chainId(),
                "--height",
                "1000",
                "--chain-waits",
                "--ignore-rpc");
        validator.sign(1001, 1);
    }

    private void assertRefused(Member member, String command, String... more) throws Exception {
        String[] words = new String[4 + more.length];
        System.arraycopy(new String[] {"state", command, "--chain-id", validator.chainId()}, 0, words, 0, 4);
        System.arraycopy(more, 0, words, 4, more.length);
        Program.Outcome outcome = member.attempt(words);
        assertThat(outcome.errors()).contains("RK-2208", "--height H");
        assertThat(outcome.exitCode()).isEqualTo(REFUSED);
    }
}
