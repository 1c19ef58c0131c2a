package io.raftkms.signer.daemon.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.admin.api.KeyPayload;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.daemon.calls.PeerCalls.GivenKeys;
import io.raftkms.signer.daemon.calls.PeerCalls.HeldKeys;
import io.raftkms.signer.daemon.calls.PeerCalls.SealingOffer;
import io.raftkms.signer.daemon.calls.PeerCalls.TakenKeys;
import io.raftkms.signer.home.keys.HostKeyFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Member a sends keys to the invited member d. A second host has used a copy of d's invitation. */
class InvitedHostTest {
    private static final MemberId A = new MemberId("a", "0000000000000001");
    private static final MemberId D = MemberId.invited("d", new SecureRandom());

    @TempDir
    private Path directory;

    private final SecureRandom random = new SecureRandom();
    private final SecretSeed key = SecretSeed.random(random);
    private final GivenKeys keys = new GivenKeys(List.of(KeyPayload.whole(key)));
    private final List<KeyPayload> stored = new ArrayList<>();
    private InvitedHost sender;
    private InvitedHost invited;
    private InvitedHost copy;

    @BeforeEach
    void start() throws IOException {
        sender = start(A, "a");
        invited = start(D, "d");
        copy = start(D, "copy");
    }

    @Test
    void sealsNothingBeforeTheOperatorHasConfirmedAHost() throws IOException {
        assertThat(sender.seal(D, invited.offer(), keys)).isEmpty();

        // As an older release records a receiver.
        sender.known().confirmed(D.toString(), null, List.of());
        assertThat(sender.seal(D, invited.offer(), keys)).isEmpty();
    }

    @Test
    void onlyTheConfirmedHostGetsTheKeysEvenIfTheCopyRepeatsItsOffer() throws IOException {
        confirm("d");
        SealingOffer real = invited.offer();

        assertThat(sender.seal(D, copy.offer(), keys)).isEmpty();
        assertThat(sender.seal(D, new SealingOffer(copy.offer().key(), real.voucher(), null), keys))
                .isEmpty();
        assertThat(sender.seal(D, new SealingOffer(null, null, null), keys)).isEmpty();
        ByteString sealed = sender.seal(D, real, keys).orElseThrow();
        assertThat(entrance(D, copy).takeSealed(A, sealed).join().refusals()).hasSize(1);
        assertThat(stored).isEmpty();
        assertThat(entrance(D, invited).takeSealed(A, sealed).join().refusals()).isEmpty();
        assertThat(stored).singleElement().extracting(KeyPayload::secret).isEqualTo(key.copy());
    }

    @Test
    void confirmationOutlastsARestartOfBothButNotALostHostKey() throws IOException {
        confirm("d");
        sender = start(A, "a");
        assertThat(sender.seal(D, start(D, "d").offer(), keys)).isPresent();

        Files.delete(hostKey("d"));
        SealingOffer afterLoss = start(D, "d").offer();
        assertThat(sender.seal(D, afterLoss, keys)).isEmpty();
        confirm("d");
        assertThat(sender.seal(D, afterLoss, keys)).isPresent();
        assertThat(sender.seal(D, invited.offer(), keys)).isEmpty();
    }

    @Test
    void damagedHostKeyIsKeptAndRefusesKeysUntilItIsRemoved() throws IOException {
        Files.writeString(hostKey("d"), "damaged");
        InvitedHost restarted = start(D, "d");

        assertThat(restarted.offer().refusal()).contains(hostKey("d").toString());
        assertThat(hostKey("d")).hasContent("damaged");
        Files.delete(hostKey("d"));
        assertThat(InvitedHost.fingerprint(D, restarted.offer())).contains(fingerprint("d"));
    }

    @Test
    void onlyAnInvitedMemberHasAHostKeyAndItIsPrivate() throws IOException {
        assertThat(InvitedHost.fingerprint(A, sender.offer())).isEmpty();
        assertThat(hostKey("a")).doesNotExist();
        assertThat(Files.getPosixFilePermissions(hostKey("d"))).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void receivingKeyOfAResharingCountsOnlyFromTheConfirmedHost() throws IOException {
        ByteString point = ByteString.copyFromUtf8("point");
        assertThat(sender.isConfirmed(D, point, invited.vouch(point))).isFalse();

        confirm("d");

        assertThat(sender.isConfirmed(D, point, invited.vouch(point))).isTrue();
        assertThat(sender.isConfirmed(D, point, copy.vouch(point))).isFalse();
        assertThat(sender.isConfirmed(D, ByteString.copyFromUtf8("other"), invited.vouch(point)))
                .isFalse();
    }

    @Test
    void onlyAnInvitedMemberRefusesKeysThatAreNotSealed() {
        assertThat(entrance(D, invited).takePlain(A, keys).join().refusals()).hasSize(1);
        assertThat(stored).isEmpty();

        assertThat(entrance(A, sender).takePlain(D, keys).join().refusals()).isEmpty();
    }

    private void confirm(String home) throws IOException {
        sender.known().confirmed(D.toString(), fingerprint(home), List.of(A.toString(), D.toString()));
    }

    private String fingerprint(String home) throws IOException {
        return HostKeyFile.beside(hostKey(home), random).fingerprint().orElseThrow();
    }

    private Path hostKey(String home) {
        return directory.resolve(home).resolve("tls/host.key");
    }

    private KeyEntrance entrance(MemberId self, InvitedHost host) {
        return new KeyEntrance(
                self,
                host,
                (caller, asked) -> CompletableFuture.completedFuture(new HeldKeys(List.of(), false, null)),
                (caller, given) -> {
                    stored.addAll(given.gifts());
                    return CompletableFuture.completedFuture(new TakenKeys(List.of()));
                },
                Runnable::run);
    }

    private InvitedHost start(MemberId self, String home) throws IOException {
        Files.createDirectories(hostKey(home).getParent());
        Path file = Files.writeString(directory.resolve(home).resolve("raftkms.toml"), "[log]\nlevel = \"info\"\n");
        Configuration configuration = ((ConfigurationReading.Valid) ConfigurationFile.read(file)).configuration();
        Files.createDirectories(configuration.dataDirectory());
        return new InvitedHost(self, configuration, random);
    }
}
