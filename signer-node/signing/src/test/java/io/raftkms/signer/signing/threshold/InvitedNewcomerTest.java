package io.raftkms.signer.signing.threshold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.protocol.threshold.ReceivingKey;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Member d has joined a key with 2 of 3 shares, with an invitation. */
@Timeout(120)
class InvitedNewcomerTest {
    private ShareHolders members;
    private ShareOperator operator;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        members = new ShareHolders(directory, 2, 3);
        members.invite("d");
        operator = new ShareOperator(members);
    }

    @AfterEach
    void stop() throws IOException {
        members.close();
    }

    @Test
    void eachDealerNeedsItsOwnOperatorsConfirmation() throws Exception {
        confirmOn("a");
        assertThat(operator.repair("d", "a").missing()).isEqualTo(1);

        assertNoConsentOn("b");

        confirmOn("b");
        assertThat(operator.repair("d", "b").missing()).isZero();
        assertThat(operator.giveTheKey(operator.oneShareEach().subList(2, 4))).isTrue();
    }

    @Test
    void holderNeedsNoConfirmationBecauseItsShareIdentifiesIt() throws Exception {
        confirmOn("a");
        confirmOn("b");
        operator.untilDone(List.of("a", "b"), on -> operator.repair("d", on));
        members.names().forEach(name -> members.get(name).confirmedHosts.clear());

        assertThat(operator.refresh("c").holders()).containsKey("d");
        assertThat(operator.untilDone(List.of("c", "a"), on -> operator.reshare(3, members.names(), on))
                        .threshold())
                .isEqualTo(3);
        assertThat(operator.giveTheKey(operator.oneShareEach().subList(1, 4))).isTrue();
    }

    @Test
    void refusesAnotherReceivingKeyBesideTheVoucherOfTheConfirmedHost() throws Exception {
        confirmOn("a");
        ReceivingKey other = ReceivingKey.draw(new SecureRandom());
        changeRepliesOfD(
                reply -> reply.setHolding(reply.getHolding().toBuilder().setReceivingKey(other.point())));

        assertNoConsentOn("a");
    }

    @Test
    void refusesANewcomerWithoutAProofOfItsHost() throws Exception {
        confirmOn("a");
        changeRepliesOfD(Reply.Builder::clearProof);

        assertNoConsentOn("a");
    }

    private void confirmOn(String name) {
        members.get(name).confirmedHosts.add(members.get("d").host.fingerprint());
    }

    private void changeRepliesOfD(UnaryOperator<Reply.Builder> change) {
        members.network = (from, to, call, deliver) -> deliver.get()
                .thenApply(reply ->
                        to.equals("d") ? change.apply(reply.toBuilder()).build() : reply);
    }

    private void assertNoConsentOn(String name) throws Exception {
        assertThatThrownBy(() -> operator.repair("d", name))
                .hasCauseInstanceOf(CommandException.class)
                .hasMessageContaining("host fingerprint");
        assertThatThrownBy(() -> operator.reshare(3, members.names(), name))
                .hasCauseInstanceOf(CommandException.class)
                .hasMessageContaining("host fingerprint");
        assertThat(members.get(name).audit).doesNotContain("consented", "dealt");
        assertThat(members.get("d").stored()).isEmpty();
    }
}
