package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.simulator.ChainDriver;
import io.raftkms.signer.simulator.ChainReport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real members with a key that is not Ed25519: from its file through the log and a forwarded request to the node. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("long")
class KeyTypeMembersTest {
    private static final double SIGNATURES_PER_SECOND = 100;
    /** Few, since the simulated node verifies BLS12-381 slowly. */
    private static final int HEIGHTS = 2;

    private static final ByteString EXTENSION = ByteString.copyFromUtf8("price 42");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource(names = "ED25519", mode = EnumSource.Mode.EXCLUDE)
    void signForANodeBeforeAndAfterARestartOfTheWholeCluster(KeyType type) throws Exception {
        Network network = type == KeyType.SECP256K1_ETH_UNCOMPRESSED
                ? Network.named("polygon").orElseThrow()
                : Network.stock();
        try (TestValidators validators = new TestValidators(directory, 1, network);
                TestMembers members = new TestMembers(directory, 3, validators.addresses(), type)) {
            for (String name : members.names()) {
                Path file = members.configuration(name).file();
                Files.writeString(
                        file, Files.readString(file).replace("[[chain]]\n", "[[chain]]\n" + network.setting() + "\n"));
            }
            members.start(members.names());
            members.enrol();
            validators.start();

            ChainReport first = drive(validators, 1);
            members.names().forEach(members::stop);
            members.start(members.names());
            members.leader();
            validators.start();
            ChainReport second = drive(validators, 1 + HEIGHTS);

            assertThat(List.of(first, second)).allSatisfy(report -> {
                assertThat(report.lost()).isEmpty();
                assertThat(report.signed()).isEqualTo(HEIGHTS * 3);
            });
            validators.assertNothingSignedTwice();
            members.awaitEqualLedgers();
            assertThat(members.member("a")
                            .member()
                            .ledger()
                            .key(members.key())
                            .orElseThrow()
                            .mark())
                    .isEqualTo(new HeightRoundStep(2 * HEIGHTS, 0, Step.PRECOMMIT));
        }
    }

    private static ChainReport drive(TestValidators validators, long from) throws Exception {
        return new ChainDriver(
                        validators.nodes().get(0),
                        ChainDriver.Pace.perSecond(SIGNATURES_PER_SECOND),
                        EXTENSION,
                        Clock.systemUTC())
                .run(from, HEIGHTS, height -> {});
    }
}
