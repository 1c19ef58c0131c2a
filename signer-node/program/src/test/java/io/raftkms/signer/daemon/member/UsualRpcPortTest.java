package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.BLOCK;
import static io.raftkms.signer.daemon.member.StatusScene.CHAIN;
import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.daemon.chain.UsualRpc;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignConsensusKey;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real single member whose chain names no RPC. A fake node stands for the usual port. */
@NullMarked
@Tag("slow")
@Timeout(180)
class UsualRpcPortTest {
    private static final String PORT = "raftkms.usual.rpc.port";

    @TempDir
    private Path directory;

    @AfterEach
    void forgetThePort() {
        System.clearProperty(PORT);
    }

    @Test
    void membersOfOtherTestsTryNoPort() {
        assertThat(UsualRpc.portOfThisProcess()).isEmpty();
    }

    @Test
    void anotherChainChangesNothingAndTheOwnChainRevealsASecondSigner() throws Exception {
        try (StatusScene scene = new StatusScene(directory, 1, "");
                SoftsignConsensusKey copy = new SoftsignConsensusKey(
                        new SoftsignKeyFile(SecretFile.ofThisProcess()).readAnyForm(directory.resolve("key")));
                FakeNode rpc = new FakeNode(
                        "other-1", ConsensusAddress.of(copy.publicKey()).hex())) {
            System.setProperty(PORT, Integer.toString(rpc.uri().getPort()));
            scene.signing();
            long calls = rpc.calls.get();
            soon().until(() -> rpc.calls.get() > calls);
            assertThat(scene.report("a").chain(CHAIN).orElseThrow().rpcTrouble())
                    .isNull();
            assertThat(scene.run("status -c " + scene.file("a")).exitCode()).isZero();

            AtomicLong newest = new AtomicLong(3);
            rpc.makes(0);
            rpc.times(height -> Instant.now());
            rpc.isAt(newest.get());
            rpc.network(CHAIN);
            soon().pollInterval(Duration.ofSeconds(1)).until(() -> {
                long height = newest.incrementAndGet();
                CanonicalVote vote =
                        new CanonicalVote(Step.PRECOMMIT.messageType(), height, 0, BLOCK, Instant.now(), CHAIN);
                rpc.signedIn(
                        vote, copy.sign(vote.signBytes(), Duration.ofMinutes(1)).join());
                rpc.notFinalFrom(height);
                rpc.isAt(height);
                return scene.key().pausedForSecondSigner();
            });
        }
    }
}
