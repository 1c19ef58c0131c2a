package io.raftkms.signer.operator.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.report.RelayChain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The search for key files, in a directory that stands for {@code /proc}. */
@NullMarked
class NodeKeyFilesTest {
    /** RFC 8032, test 1. */
    private static final String KEY = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a";

    private static final String ADDRESS =
            ConsensusAddress.of(ConsensusPublicKey.ofHex(KEY)).hex();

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
}
