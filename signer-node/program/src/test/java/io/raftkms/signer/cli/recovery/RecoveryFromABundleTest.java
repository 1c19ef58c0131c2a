package io.raftkms.signer.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.KeyFloor;
import io.raftkms.signer.admin.api.RecoverReport;
import io.raftkms.signer.admin.api.RecoverRequest;
import io.raftkms.signer.admin.api.RecoveryFile;
import io.raftkms.signer.admin.api.RecoveryRecord;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.daemon.admin.LedgerCommands;
import io.raftkms.signer.daemon.status.ClusterView;
import io.raftkms.signer.marks.export.Bundle;
import io.raftkms.signer.marks.export.SignedBundle;
import io.raftkms.signer.marks.export.StatementSigner;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.operator.homes.CertificateAuthority;
import io.raftkms.signer.operator.homes.Credential;
import io.raftkms.signer.program.CommandRun;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code cluster recover} if only a bundle is left of the lost cluster. */
class RecoveryFromABundleTest {
    private static final KeyId SIGNING = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private static final KeyId SEALED = new KeyId("chain-2", new RecordedKey(2).publicKey());
    private static final KeyId PAUSED = new KeyId("chain-3", new RecordedKey(3).publicKey());
    private static final MemberId OWNER = new MemberId("a", "0123456789abcdef");
    private static final List<String> FENCED = List.of("--fenced", "a=disk shredded by ops");

    @TempDir
    private Path directory;

    @BeforeEach
    void export() throws Exception {
        FakeMember lost = new FakeMember();
        lost.commit(new Command.Enrol(SIGNING, floor(90)));
        lost.commit(new Command.Enrol(SEALED, floor(60)));
        lost.commit(new Command.Seal(SEALED));
        lost.commit(new Command.Enrol(PAUSED, floor(30)));
        lost.commit(new Command.Pause(new KeySelection.Chain(PAUSED.chainId()), new Pause(OptionalLong.empty())));
        CertificateAuthority authority = authority();
        Credential owner = authority.issue(OWNER, "127.0.0.1", Duration.ofDays(730));
        Bundle bundle = Bundle.of("old-1", OWNER.toString(), CommandRun.NOW, 42, lost.ledger());
        Files.write(
                directory.resolve("bundle.json"),
                SignedBundle.sign(bundle, new StatementSigner(owner.certificate(), owner.key(), new SecureRandom())));
        Files.writeString(directory.resolve("ca.pem"), authority.credential().certificatePem());
    }

    @Test
    void floorsAreMarkAndMarginAndSealAndPauseAreKept() throws Exception {
        CommandRun run = recover(FENCED);

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out()).contains("bundle of " + OWNER + ", up to entry 42, made at " + CommandRun.NOW);
        RecoveryRecord record = record();
        assertThat(record.oldClusterId()).isEqualTo("old-1");
        assertThat(record.keys()).extracting(KeyFloor::chainId).containsExactly("chain-1", "chain-2", "chain-3");
        assertThat(record.keys()).extracting(KeyFloor::floorHeight).containsExactly(140L, 110L, 80L);
        assertThat(record.keys()).extracting(KeyFloor::sealed).containsExactly(false, true, false);
        assertThat(record.keys()).extracting(KeyFloor::pausedBefore).containsExactly(false, false, true);
    }

    /** The bundle is from before the seal: whoever got the key signs with it. */
    @Test
    void keyThatWasSealedAfterItStaysSealed() throws Exception {
        CommandRun run = recover(FENCED, "--sealed-since", "chain-3");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(record().keys()).extracting(KeyFloor::sealed).containsExactly(false, true, true);
    }

    @Test
    void aloneItDoesNotSayWhatWasSealedSince() {
        List<String> line = new ArrayList<>(List.of("cluster", "recover", "--margin", "50", "--chain-id", "chain-1"));
        line.addAll(List.of("--bundle", "bundle.json", "--old-ca", "ca.pem", "--member", "x=10.0.0.1"));
        line.addAll(List.of("--validator", "tcp://10.0.0.9:26658", "--out", "new"));

        assertRefused(
                CommandRun.in(directory, line.toArray(String[]::new)),
                22,
                "RK-2562",
                "--sealed-since",
                "bundle.json, entry 42, made at");
    }

    @Test
    void everyKeyOfItComesBackPausedOrSealed() throws Exception {
        recover(FENCED);
        FakeMember fresh = new FakeMember();
        fresh.lead(1);
        fresh.commitAtOnce();

        RecoverReport report = enrol(fresh, record());

        assertThat(report.keys()).extracting(RecoverReport.Key::state).containsExactly("paused", "sealed", "paused");
        assertThat(fresh.ledger().keys()).hasSize(3).allMatch(key -> key.pause().isPresent());
    }

    @Test
    void changedBundleIsNoSource() throws Exception {
        Path bundle = directory.resolve("bundle.json");
        String text = Files.readString(bundle, StandardCharsets.UTF_8);
        Files.writeString(bundle, text.replace("\"index\":42", "\"index\":43"));

        assertRefused(recover(FENCED), 22, "RK-2551", "bundle.json: its signature");
    }

    @Test
    void bundleOfAnotherAuthorityIsNoSource() throws Exception {
        Files.writeString(directory.resolve("ca.pem"), authority().credential().certificatePem());

        assertRefused(recover(FENCED), 22, "RK-2551", "bundle.json: its certificate is not from this CA");
    }

    @Test
    void bundleThatIsNotThereIsNoSource() {
        assertRefused(recover(FENCED, "--bundle", "another.json"), 22, "RK-2551", "another.json: it cannot be read");
    }

    @Test
    void memberThatSignedItAndThoseOfTheOperatorHaveToBeAccountedFor() throws Exception {
        String[] others = {"--old-member", "b=127.0.0.1:1", "--old-member", "c=127.0.0.1:1"};

        assertRefused(recover(List.of()), 22, "RK-2555", "old member " + OWNER);
        assertRefused(recover(FENCED, others), 22, "RK-2555", "old member b ", "old member c ");
        assertRefused(recover(FENCED, "--fenced", "b=volume deleted by ops"), 2, "b, which is not a member");

        List<String> fenced = new ArrayList<>(FENCED);
        fenced.addAll(List.of("--fenced", "b=volume deleted by ops", "--fenced", "c=machine burnt down"));
        CommandRun run = recover(fenced, others);
        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(record().oldMembers())
                .extracting(RecoveryRecord.Fenced::member)
                .containsExactly(OWNER.toString(), "b", "c");
    }

    @Test
    void signatureSeenOnTheChainStopsItBeforeAnythingIsMade() throws Exception {
        try (FakeNode node = node()) {
            // The node makes a block at every read of its status, so the watch can begin at any of these.
            node.signedIn(LongStream.range(FakeNode.FIRST + 14, FakeNode.FIRST + 100)
                    .boxed()
                    .toArray(Long[]::new));

            assertRefused(
                    recover(FENCED, "--rpc", node.uri().toString(), "--watch-blocks", "2"),
                    22,
                    "RK-2509",
                    "on chain chain-1");
        }
    }

    @Test
    void chainWithoutSuchASignatureLetsItPass() throws Exception {
        try (FakeNode node = node()) {
            node.signedIn(FakeNode.FIRST);

            CommandRun run = recover(FENCED, "--rpc", node.uri().toString(), "--watch-blocks", "2");

            assertThat(run.exitCode()).as(run.err()).isZero();
            assertThat(run.err()).contains("watching 2 blocks of chain chain-1").doesNotContain("chain-2", "chain-3");
            // Each request for the status moves this node on, so the heights depend on the number of requests.
            List<Long> watched = Pattern.compile("block (\\d+): none")
                    .matcher(run.err())
                    .results()
                    .map(found -> Long.parseLong(found.group(1)))
                    .toList();
            assertThat(watched).hasSize(2);
            assertThat(watched.get(0)).isGreaterThanOrEqualTo(113);
            assertThat(watched.get(1)).isEqualTo(watched.get(0) + 1);
            assertThat(record().keys()).hasSize(3);
        }
    }

    /** A node that makes blocks so fast that the test does not have to wait for them. */
    private static FakeNode node() throws Exception {
        FakeNode node =
                new FakeNode("chain-1", ConsensusAddress.of(SIGNING.publicKey()).hex());
        node.makes(10);
        return node;
    }

    private RecoveryRecord record() throws Exception {
        return RecoveryFile.decode(Files.readAllBytes(directory.resolve("new/recovery.json")));
    }

    /** Enrols the keys as the leader of the new cluster does. */
    private static RecoverReport enrol(FakeMember leader, RecoveryRecord record) {
        List<KeyId> configured = List.of(SIGNING, SEALED, PAUSED);
        MemberFacts facts = new MemberFactsBuilder("1").build();
        ClusterView view = TestParts.view(
                leader, record.newClusterId(), () -> facts, () -> configured, () -> true, Duration.ofMillis(1500));
        LedgerCommands ledger = TestParts.ledgerCommands(leader, view, () -> configured);
        List<RecoverRequest.Key> keys = record.keys().stream()
                .map(key -> new RecoverRequest.Key(
                        key.chainId(), key.keyType(), key.publicKey(), key.floorHeight(), key.sealed(), null, false))
                .toList();
        return TestParts.recoveryCommands(leader, ledger, record.newClusterId(), () -> configured)
                .recover(new RecoverRequest(record.newClusterId(), keys))
                .join();
    }

    private void assertRefused(CommandRun run, int exitCode, String... texts) {
        assertThat(run.exitCode()).as(run.err()).isEqualTo(exitCode);
        assertThat(run.err()).contains(texts);
        assertThat(directory.resolve("new")).doesNotExist();
    }

    private CommandRun recover(List<String> fenced, String... more) {
        List<String> line = new ArrayList<>(List.of("cluster", "recover", "--margin", "50", "--chain-id", "chain-1"));
        line.addAll(List.of("--bundle", "bundle.json", "--old-ca", "ca.pem"));
        line.addAll(List.of("--member", "x=10.0.0.1", "--member", "y=10.0.0.2", "--member", "z=10.0.0.3"));
        line.addAll(List.of("--validator", "tcp://10.0.0.9:26658", "--out", "new"));
        line.addAll(fenced);
        line.addAll(List.of(more));
        if (!line.contains("--sealed-since")) {
            line.addAll(List.of("--sealed-since", "none"));
        }
        return CommandRun.in(directory, line.toArray(String[]::new));
    }

    private static Enrolment.Floor floor(long height) {
        return new Enrolment.Floor(HeightRoundStep.endOf(height), Optional.empty());
    }

    private static CertificateAuthority authority() {
        return CertificateAuthority.create(
                "old-1", Clock.fixed(CommandRun.NOW, ZoneOffset.UTC), new SecureRandom(), Duration.ofDays(3650));
    }
}
