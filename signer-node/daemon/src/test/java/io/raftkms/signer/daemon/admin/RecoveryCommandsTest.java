package io.raftkms.signer.daemon.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.Secp256k1;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.RecoverReport;
import io.raftkms.signer.admin.api.RecoverRequest;
import io.raftkms.signer.daemon.TestParts;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecoveryCommandsTest {
    private static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private static final KeyId SEALED = new KeyId("chain-2", new RecordedKey(2).publicKey());

    private final FakeMember member = new FakeMember();
    private final LedgerCommands ledger = TestLedger.commands(member, () -> List.of(KEY));
    private final RecoveryCommands commands = TestParts.recoveryCommands(member, ledger, "cluster", () -> List.of(KEY));

    @BeforeEach
    void lead() {
        member.lead(1);
        member.commitAtOnce();
    }

    @Test
    void keysAreEnrolledAsPausedAndSealedOnesAreSealedNext() {
        RecoverReport report = commands.recover(request(key(KEY, 170, false), key(SEALED, 60, true)))
                .join();

        assertThat(report.keys()).extracting(RecoverReport.Key::state).containsExactly("paused", "sealed");
        assertThat(member.submitted)
                .extracting(FakeMember.Submitted::command)
                .containsExactly(
                        new Command.Enrol(KEY, floor(170), true),
                        new Command.Enrol(SEALED, floor(60), true),
                        new Command.Seal(SEALED));
        assertThat(state(KEY).mark()).isEqualTo(HeightRoundStep.endOf(170));
        assertThat(state(KEY).pause()).isPresent();
        assertThat(state(SEALED).pause()).isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSuccessorOfAMissingKeyGetsItsFloorAlsoAfterAnInterruption(boolean interrupted) {
        KeyId next = new KeyId(KEY.chainId(), new RecordedKey(3).publicKey());
        RecoveryCommands withNextKey = new RecoveryCommands(
                member,
                ledger,
                "cluster",
                () -> List.of(next),
                old -> CompletableFuture.completedFuture(Optional.of(next)));
        member.commit(new Command.FinalizeUpgrade(KnownVersions.newest()));
        if (interrupted) {
            member.commit(new Command.Enrol(KEY, floor(170), true));
        }

        withNextKey.recover(request(key(KEY, 170, false))).join();
        withNextKey.recover(request(key(KEY, 170, false))).join();

        assertThat(state(KEY).sealed()).isTrue();
        assertThat(state(next).mark()).isEqualTo(HeightRoundStep.endOf(170));
        assertThat(state(next).paused()).isTrue();
        assertThat(state(next).pausedForRecovery()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keyIsRecoveredBesideItsSealedOtherForm(boolean sealedToo) {
        byte[] secret = new byte[Secp256k1.SECRET_BYTES];
        secret[0] = 1;
        KeyId signing = new KeyId(
                "chain-3", Secp256k1.publicKey(KeyType.SECP256K1_ETH, secret).orElseThrow());
        KeyId former = new KeyId(
                "chain-3",
                Secp256k1.publicKey(KeyType.SECP256K1_ETH_UNCOMPRESSED, secret).orElseThrow());
        member.commit(new Command.FinalizeUpgrade(KnownVersions.oldestWritten()));

        TestParts.recoveryCommands(member, ledger, "cluster", () -> List.of(signing))
                .recover(request(key(signing, 170, sealedToo), key(former, 60, true)))
                .join();

        assertThat(state(former).sealed()).isTrue();
        assertThat(state(signing).sealed()).isEqualTo(sealedToo);
        assertThat(state(signing).mark()).isEqualTo(HeightRoundStep.endOf(170));
    }

    @Test
    void repetitionChangesNothing() {
        RecoverRequest request = request(key(KEY, 170, false), key(SEALED, 60, true));
        commands.recover(request).join();
        member.commit(new Command.Resume(new KeySelection.Every()));
        member.commit(new Command.Unseal(SEALED, floor(90), false));
        int before = member.submitted.size();

        RecoverReport again = commands.recover(request).join();

        assertThat(again.keys()).allMatch(RecoverReport.Key::already);
        assertThat(again.keys()).extracting(RecoverReport.Key::state).containsExactly("enrolled", "enrolled");
        assertThat(member.submitted).hasSize(before);
    }

    @Test
    void interruptedRecoveryIsFinished() {
        member.commit(new Command.Enrol(SEALED, floor(60), true));

        commands.recover(request(key(KEY, 170, false), key(SEALED, 60, true))).join();

        assertThat(state(SEALED).sealed()).isTrue();
        assertThat(state(KEY).pause()).isPresent();
    }

    @Test
    void keyWithOtherValuesIsRefusedBeforeAnythingChanges() {
        member.commit(new Command.Enrol(SEALED, new Enrolment.NewChain(1)));

        assertThatThrownBy(() -> commands.recover(request(key(KEY, 170, false), key(SEALED, 60, true))))
                .satisfies(failed -> assertCode(failed, MessageCode.RECOVERY_REFUSED))
                .hasMessageContaining("the key of chain ")
                .hasMessageContaining(" is enrolled as ");
        assertThat(member.submitted).isEmpty();
        assertThat(member.ledger().key(KEY)).isEmpty();
    }

    @Test
    void keyThatThisMemberLacksIsLeftOut() {
        KeyId lacking = new KeyId("chain-3", new RecordedKey(3).publicKey());

        RecoverReport report = commands.recover(request(key(lacking, 5, false), key(KEY, 170, false)))
                .join();

        assertThat(report.keys().get(0).leftOut()).contains("no such key", "raftkms.toml");
        assertThat(member.ledger().key(lacking)).isEmpty();
        assertThat(state(KEY).pause()).isPresent();
    }

    @Test
    void missingKeyOfADefinedChainNeedsNoConfigurationChange() {
        KeyId lacking = new KeyId("chain-3", new RecordedKey(3).publicKey());
        member.commit(new Command.FinalizeUpgrade(KnownVersions.firstWithDefinitions()));
        member.commit(new Command.Define("chain.chain-3", 0, ByteString.copyFromUtf8("x")));

        RecoverReport report = commands.recover(request(key(lacking, 5, false))).join();

        assertThat(report.keys().get(0).leftOut()).contains("raftkms chain add").doesNotContain("raftkms.toml");
    }

    @Test
    void otherClusterOtherMemberAndImpossibleKeysAreRefused() {
        assertThatThrownBy(() -> commands.recover(new RecoverRequest("another", List.of())))
                .satisfies(failed -> assertCode(failed, MessageCode.RECOVERY_OTHER_CLUSTER))
                .hasMessageContaining("cluster another, but this cluster is ");
        RecoverRequest.Key good = key(KEY, 170, false);
        for (RecoverRequest.Key bad : List.of(
                new RecoverRequest.Key(good.chainId(), "rsa", good.publicKey(), 1, false, null, false),
                new RecoverRequest.Key(good.chainId(), good.keyType(), "zz", 1, false, null, false),
                new RecoverRequest.Key(good.chainId(), good.keyType(), good.publicKey(), 0, false, null, false),
                new RecoverRequest.Key("", good.keyType(), good.publicKey(), 1, false, null, false))) {
            assertThatThrownBy(() -> commands.recover(request(bad)))
                    .satisfies(failed -> assertCode(failed, MessageCode.USAGE));
        }
        member.follow(FakeMember.B, 2);
        assertThatThrownBy(() -> commands.recover(request(good)))
                .satisfies(failed -> assertCode(failed, MessageCode.NOT_THE_LEADER));
    }

    private KeyState state(KeyId key) {
        return member.ledger().key(key).orElseThrow();
    }

    private static Enrolment.Floor floor(long height) {
        return new Enrolment.Floor(HeightRoundStep.endOf(height), Optional.empty());
    }

    private static RecoverRequest request(RecoverRequest.Key... keys) {
        return new RecoverRequest("cluster", List.of(keys));
    }

    private static RecoverRequest.Key key(KeyId key, long floor, boolean sealed) {
        return new RecoverRequest.Key(
                key.chainId(),
                key.publicKey().type().wireName(),
                key.publicKey().hex(),
                floor,
                sealed,
                null,
                false);
    }

    private static void assertCode(Throwable failed, MessageCode code) {
        assertThat(((CommandException) failed).failures().get(0).code()).isEqualTo(code);
    }
}
