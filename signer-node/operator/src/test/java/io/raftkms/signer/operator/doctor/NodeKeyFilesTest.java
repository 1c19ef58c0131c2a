package io.raftkms.signer.operator.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.StateFile.PrivValidatorStateFile;
import io.raftkms.protocol.files.StateFile.PrivValidatorStateFile.Signed;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.operator.doctor.RunningNode.KeyUse;
import io.raftkms.signer.signing.keys.SoftsignConsensusKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The search for key files, in a directory that stands for {@code /proc}. */
@NullMarked
class NodeKeyFilesTest {
    /** RFC 8032, test 1. */
    private static final String KEY = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a";

    private static final String ADDRESS =
            ConsensusAddress.of(ConsensusPublicKey.ofHex(KEY)).hex();

    private static final String SEED = "9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60";
    private static final String LISTENING = "1: 00000000:69DD 00000000:0000 0A 0:0 00:0 0 1000 0 55 1 0";
    private static final Instant STARTED = Instant.parse("2026-01-01T00:00:00Z");

    @TempDir
    private Path proc;

    private Path node(String store, String arguments, String address) throws IOException {
        Files.createSymbolicLink(Files.createDirectories(proc.resolve("7/fd")).resolve("3"), Path.of(store));
        Files.writeString(proc.resolve("7/cmdline"), arguments.replace(' ', '\0'));
        return Files.writeString(
                Files.createDirectories(proc.resolve("7/root/gaia/config")).resolve("priv_validator_key.json"),
                "{\n  \"address\": \"" + address + "\",\n  \"pub_key\": {}}");
    }

    private List<Finding> findings(String chain, boolean active) {
        return NodeKeyFiles.find(proc)
                .findings(List.of(new RelayChain(chain, KEY, List.of(27101), null, active, null, List.of())));
    }

    @Test
    void validatorsKeyFailsUntilItIsMoved() throws IOException {
        Path file = node("/gaia/data/blockstore.db/LOCK", "gaiad start", ADDRESS);
        assertThat(findings("c-1", true)).singleElement().satisfies(finding -> {
            assertThat(finding.exitCode()).isEqualTo(25);
            assertThat(finding.text()).startsWith("/gaia/config/priv_validator_key.json ");
        });

        Files.delete(file);
        assertThat(findings("c-1", true)).isEmpty();
    }

    @Test
    void homeOptionFindsANodeWithItsDataElsewhere() throws IOException {
        node("/mnt/data/blockstore.db/LOCK", "gaiad start --home /gaia", ADDRESS);

        assertThat(findings("c-1", true)).hasSize(1);
    }

    @Test
    void preparedChainAndNetworkThatNeedsTheFileMayHaveIt() throws IOException {
        node("/gaia/data/blockstore.db/LOCK", "gaiad start", ADDRESS);

        assertThat(findings("c-1", false)).isEmpty();
        assertThat(findings("story-1", true)).isEmpty();
        assertThat(findings("mainnet-beacon-80094", true)).isEmpty();
    }

    @Test
    void keyThatTheNodeHasCreatedIsHarmless() throws IOException {
        node("/gaia/data/blockstore.db/LOCK", "gaiad start", "AB".repeat(20));

        assertThat(findings("c-1", true)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "tcp://127.0.0.1:27101, tcp, 1: 0100007F:69DD 00000000:0000 0A 0:0 00:0 0 1000 0 55 1 0, FILE_ONLY",
        "noise://id@[::]:27101, tcp6, 1: 00000000000000000000000000000000:69DD 0:0000 0A 0:0 00:0 0 1000 0 55 1, FILE_ONLY",
        "unix:///run/signer.sock, unix, 0: 00000002 00000000 00010000 0001 01 55 /run/signer.sock, FILE_ONLY",
        // The address was set after the start, and is another process's, or the far end of a connection.
        "tcp://127.0.0.1:27101, tcp, 1: 0100007F:69DD 00000000:0000 0A 0:0 00:0 0 1000 0 56 1 0, SIGNS",
        "tcp://127.0.0.1:27101, tcp, 1: 0100007F:9000 0100007F:69DD 01 0:0 00:0 0 1000 0 55 1 0, SIGNS",
        "unix:///run/signer.sock, unix, 0: 00000002 00000000 00010000 0001 01 55 /run/abci.sock, SIGNS",
        "'', tcp, 1: 0100007F:69DD 00000000:0000 0A 0:0 00:0 0 1000 0 55 1 0, SIGNS"
    })
    void nodeSignsWithItsFileUnlessTheProcessListensForASigner(String setting, String table, String row, KeyUse use)
            throws IOException {
        Path file = node("/gaia/data/blockstore.db/LOCK", "gaiad start", ADDRESS);
        Files.writeString(
                file.resolveSibling("config.toml"), "# a comment\npriv_validator_laddr = \"" + setting + "\"\n");
        socket(table, row);

        assertThat(use("c-1")).isEqualTo(use);
        assertThat(findings("c-1", true)).singleElement().satisfies(finding -> {
            assertThat(finding.exitCode()).isEqualTo(25);
            assertThat(finding.fix())
                    .contains(use == KeyUse.SIGNS ? "stop it now" : "needs no restart")
                    .doesNotContain(use == KeyUse.SIGNS ? "needs no restart" : "stop it now");
        });
    }

    @ParameterizedTest
    @CsvSource({
        "cmdline, gaiad start --priv_validator_laddr tcp://0.0.0.0:27101",
        "environ, A=b GAIAD_PRIV_VALIDATOR_LADDR=tcp://0.0.0.0:27101 C=d"
    })
    void signerAddressCanBeAnOptionOrAVariable(String file, String words) throws IOException {
        node("/gaia/data/blockstore.db/LOCK", "gaiad start", ADDRESS);
        Files.writeString(proc.resolve("7").resolve(file), words.replace(' ', '\0'));
        socket("tcp", LISTENING);

        assertThat(use("c-1")).isEqualTo(KeyUse.FILE_ONLY);
    }

    @ParameterizedTest
    @CsvSource({"tcp://0.0.0.0:27101, '', FILE_ONLY", "'', tcp://0.0.0.0:27101, SIGNS"})
    void seiHasTheSignerAddressInATable(String signer, String rpc, KeyUse use) throws IOException {
        Path file = node("/gaia/data/blockstore.db/LOCK", "seid start", ADDRESS);
        Files.writeString(
                file.resolveSibling("config.toml"),
                "[priv-validator]\n# a comment\nladdr = \"%s\"\n[rpc]\nladdr = \"%s\"\n".formatted(signer, rpc));
        socket("tcp", LISTENING);

        assertThat(use("c-1")).isEqualTo(use);
    }

    @Test
    void nodeGoesOnSigningAfterItsKeyFileWasMovedOrReplaced() throws IOException {
        Path file = node("/gaia/data/blockstore.db/LOCK", "gaiad start", "AB".repeat(20));
        signed(SEED, "c-1", STARTED.plusSeconds(1));
        assertThat(use("c-1")).isEqualTo(KeyUse.SIGNS);

        Files.delete(file);
        signed(SEED, "c-1", STARTED.minusSeconds(1));
        assertThat(use("c-1")).isEqualTo(KeyUse.SIGNS);
        assertThat(findings("c-1", true)).extracting(Finding::exitCode).containsExactly(25);
        assertThat(findings("c-1", false)).isEmpty();
    }

    @Test
    void stateFileOfAnEarlierRunOrAnotherKeyIsHarmless() throws IOException {
        node("/gaia/data/blockstore.db/LOCK", "gaiad start", "AB".repeat(20));

        signed(SEED, "c-1", STARTED.minusSeconds(1));
        assertThat(use("c-1")).isEqualTo(KeyUse.NONE);
        signed("11".repeat(32), "c-1", STARTED.plusSeconds(1));
        assertThat(use("c-1")).isEqualTo(KeyUse.NONE);
    }

    @Test
    void nodeWithASignerIsHarmlessOnceItsFileIsMoved() throws IOException {
        Files.delete(node("/gaia/data/blockstore.db/LOCK", "gaiad start --priv_validator_laddr=:27101", ADDRESS));
        socket("tcp", LISTENING);
        signed(SEED, "c-1", STARTED.minusSeconds(1));

        assertThat(findings("c-1", true)).isEmpty();
    }

    @Test
    void nodeOfAnotherChainIsNoSecondSigner() throws IOException {
        node("/gaia/data/blockstore.db/LOCK", "gaiad start", ADDRESS);
        signed(SEED, "c-2", STARTED.plusSeconds(1));

        assertThat(use("c-1")).isEqualTo(KeyUse.FILE_ONLY);
    }

    @Test
    void nodeThatNeedsTheFileMustNotSignWithIt() throws IOException {
        node("/gaia/data/blockstore.db/LOCK", "gaiad start", ADDRESS);
        signed(SEED, "story-1", STARTED.plusSeconds(1));

        assertThat(use("story-1")).isEqualTo(KeyUse.SIGNS);
    }

    private KeyUse use(String chain) {
        return NodeKeyFiles.find(proc, pid -> Optional.of(STARTED))
                .nodes()
                .getFirst()
                .use(new KeyId(chain, ConsensusPublicKey.ofHex(KEY)));
    }

    /** The node has the socket with inode 55. */
    private void socket(String table, String row) throws IOException {
        Files.createSymbolicLink(proc.resolve("7/fd/4"), Path.of("socket:[55]"));
        Files.writeString(Files.createDirectories(proc.resolve("7/net")).resolve(table), "heading\n   " + row + "\n");
    }

    private void signed(String seed, String chain, Instant written) throws IOException {
        CanonicalVote vote = new CanonicalVote(Step.PRECOMMIT.messageType(), 9, 0, BlockId.NIL, written, chain);
        try (SoftsignConsensusKey key =
                new SoftsignConsensusKey(SecretSeed.copyOf(HexFormat.of().parseHex(seed)))) {
            Signed last = new Signed(
                    vote.signBytes(),
                    key.sign(vote.signBytes(), Duration.ofMinutes(1)).join());
            Path state = Files.write(
                    Files.createDirectories(proc.resolve("7/root/gaia/data")).resolve("priv_validator_state.json"),
                    new PrivValidatorStateFile(vote.at().orElseThrow(), Optional.of(last)).encode());
            Files.setLastModifiedTime(state, FileTime.from(written));
        }
    }
}
