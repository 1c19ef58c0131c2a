package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Program.Outcome;
import io.raftkms.chaos.judge.Canonical;
import io.raftkms.chaos.judge.PrivvalMessage;
import io.raftkms.chaos.validators.ValidatorNode;
import io.raftkms.chaos.validators.ValidatorNode.Answer;
import java.nio.file.Files;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The questions of {@code chain take-over} for a single member without RPC, in whose home tmkms has left a backup. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@NullMarked
class TakeOverDialogLifecycle {
    private static final String CHAIN = "cosmoshub-4";
    private static final String BACKUP = "2/0/precommit";
    private static final int HALTED = 7;
    private static final int REFUSED = 22;

    @RegisterExtension
    final TestValidator validator = new TestValidator(CHAIN);

    @Test
    void backupOpensTheHaltedHeightOnlyWithAnOverrideInAScriptAndOnATerminal() throws Exception {
        Member member = startBesideBackup();
        try (ValidatorNode node = validator.node()) {
            node.awaitPublicKey();
            assertThat(node.ask(prevote())).isInstanceOf(Answer.Refused.class);

            // The advice changes when the node has been silent for long enough.
            Outcome script = Awaitility.await()
                    .pollInSameThread()
                    .atMost(LIMIT)
                    .until(
                            () -> {
                                node.refreshPublicKey();
                                return member.attempt("chain", "take-over", CHAIN);
                            },
                            refused -> refused.errors().contains("--chain-waits"));
            assertThat(script.exitCode()).isEqualTo(REFUSED);
            assertThat(script.errors()).contains(BACKUP, "--chain-waits --yes --ignore-rpc --state");

            Outcome declined = member.attemptAtTerminal("stopped\n\n", "chain", "take-over", CHAIN, "--wait", "0");
            assertThat(declined.output()).contains(BACKUP, "\"never\"");
            assertThat(node.ask(prevote())).isInstanceOf(Answer.Refused.class);

            String file =
                    member.home().resolve(CHAIN + "_priv_validator_state.json").toString();
            Outcome overridden = member.attemptAtTerminal(
                    "nevr\nnever\n77\n7\n", "chain", "take-over", CHAIN, "--chain-waits", "--no-wait", "--state", file);
            assertThat(overridden.exitCode()).as(overridden.output()).isZero();
            assertThat(node.ask(prevote())).isInstanceOf(Answer.Signed.class);
        }
    }

    @Test
    void declinedFileLeadsToTheHeightAndMistypedAnswersAreAskedForAgain() throws Exception {
        Member member = startBesideBackup();

        Outcome typed =
                member.attemptAtTerminal("\n6O\n60\nstoped\nstopped\n", "chain", "take-over", CHAIN, "--no-wait");

        assertThat(typed.exitCode()).as(typed.output()).isZero();
        assertThat(typed.output()).contains(BACKUP);
        assertThat(member.read("/v1/state").at("/keys/0/mark/height").asLong()).isEqualTo(60);
    }

    private Member startBesideBackup() throws Exception {
        Member member = SingleMember.made(validator, validator.emptyCluster(), "kms");
        Files.writeString(
                member.home().resolve(CHAIN + "_priv_validator_state.json"),
                "{\"height\":\"2\",\"round\":\"0\",\"step\":2,\"block_id\":null}");
        member.start();
        member.awaitSaid("command socket", LIMIT);
        return member;
    }

    private static PrivvalMessage.Asked prevote() {
        Canonical.Timestamp time = new Canonical.Timestamp(1_790_000_000, 0);
        return new PrivvalMessage.Asked(
                PrivvalMessage.Kind.VOTE,
                new Canonical.Vote(1, HALTED, 0, Canonical.Block.NIL, time, CHAIN),
                Optional.empty());
    }
}
