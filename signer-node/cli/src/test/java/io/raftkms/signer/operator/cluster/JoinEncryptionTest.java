package io.raftkms.signer.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.cli.cluster.SampleMembers;
import io.raftkms.signer.operator.init.JoiningMember;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JoinEncryptionTest {
    private static final MemberId D = new MemberId("d", SampleMembers.nonce("d"));

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,true"})
    void allowsAReceiverThatProtectsTheKeysAsWell(boolean sender, boolean receiver) {
        assertThatCode(() -> require(sender, receiver)).doesNotThrowAnyException();
    }

    @Test
    void refusesAReceiverThatDoesNotEncryptAndNamesTheWayAround() {
        CommandException.Failure refusal = catchThrowableOfType(CommandException.class, () -> require(true, false))
                .failures()
                .get(0);

        assertThat(refusal.code()).isEqualTo(MessageCode.KEY_NOT_STORED);
        JoiningMember advised = JoiningMember.parse(
                refusal.advice().remedies().get(0).arguments().get(0));
        assertThat(advised.id()).isEqualTo(D);
        assertThat(advised.address().peerPort()).isEqualTo(26673);
    }

    private static void require(boolean sender, boolean receiver) {
        JoinEncryption.require(JoinPlanTest.goal("c d=10.0.0.14:26672"), D, sender, receiver, Path.of("a.toml"));
    }
}
