package io.raftkms.signer.devices.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalExtension;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.signer.devices.DeviceConsensusKey;
import io.raftkms.signer.devices.DeviceNotes;
import io.raftkms.signer.devices.ledger.LedgerDevice.LedgerFinder;
import io.raftkms.signer.signing.keys.KeyCondition;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LedgerDeviceTest {
    private static final Instant TIME = Instant.ofEpochSecond(1_700_000_000, 123_456_789);
    private static final BlockId BLOCK =
            new BlockId(ByteString.copyFrom(new byte[32]), 1, ByteString.copyFrom(new byte[32]));

    /** Not reached, however busy the machine is. */
    private static final Duration LONG = Duration.ofSeconds(60);

    private final FakeLedger ledger = new FakeLedger();
    private final LedgerDevice device = new LedgerDevice(ledger::connect, LONG);

    @Test
    void signsEachVoteOnceAfterSomebodyPressedTheButtons() throws Exception {
        assertThat(device.open()).isEqualTo(ledger.key.publicKey());
        ByteString first = vote(7, 0, "c-1");
        accepting(() -> device.sign(first));
        assertThat(ledger.key.asked).containsExactly(first);

        ByteString next = vote(8, 0, "c-1");
        ByteString signed = device.sign(next);
        assertThat(device.sign(next)).as("for a node that asks again").isEqualTo(signed);
        assertThat(ledger.key.asked).containsExactly(first, next);
        assertThatThrownBy(() -> device.sign(vote(8, 0, "c-2"))).hasMessageContaining("already signed");
    }

    @Test
    void signsAfterTheHeightThatSomebodyAccepted() throws Exception {
        device.open();
        accepting(() -> {
            device.confirmStartHeight(7, 1);
            return ByteString.EMPTY;
        });
        assertThat(ledger.key.asked)
                .as("a signature for no chain is of no use to anybody")
                .containsExactly(new CanonicalProposal(7, 1, -1, BlockId.NIL, Instant.EPOCH, "").signBytes());

        assertThatThrownBy(() -> device.sign(vote(7, 0, "c-1"))).hasMessageContaining("already signed");
        device.sign(vote(7, 1, "c-1"));
    }

    @Test
    void ignoresAnAnswerToTheLinkBefore() throws Exception {
        start();
        assertThat(device.open()).isEqualTo(ledger.key.publicKey());
        device.sign(vote(8, 0, "c-1"));
    }

    @Test
    void saysWhatToDoWithALockedLedger() {
        ledger.locked = true;
        try (LedgerDevice impatient = new LedgerDevice(ledger::connect, Duration.ofMillis(50))) {
            assertThatThrownBy(impatient::open)
                    .isInstanceOf(KeyUnusableException.class)
                    .hasMessageContaining("unlock it");
        }
    }

    @Test
    void sendsNoMessageThatTheAppMisreads() throws Exception {
        start();
        int largest = device.traits().largestMessage();
        String name = "c".repeat(largest - vote(8, 1, "").size() - 2);
        ByteString fits = vote(8, 1, name);
        assertThat(fits.size()).isEqualTo(largest);
        device.sign(fits);
        assertThat(ledger.key.asked).last().isEqualTo(fits);

        ByteString larger = vote(9, 1, name + "c");
        assertThatThrownBy(() -> device.sign(larger)).hasMessageContaining("at most 128 bytes, not 130");
        assertThat(ledger.key.asked).last().isEqualTo(fits);
    }

    @Test
    void saysThatTheAppKnowsNoExtensions() throws Exception {
        start();
        ByteString extension = new CanonicalExtension(ByteString.copyFromUtf8("x"), 8, 0, "c-1").signBytes();

        assertThatThrownBy(() -> device.sign(extension)).hasMessageContaining("only votes and proposals");
    }

    /** It cannot sign the self-test, which a member wants from every other key before it relies on it. */
    @Test
    void countsAsUsableWhileItAnswersUntilAVoteFailsAndAfterAWhileAgain() throws Exception {
        long[] now = {0};
        start();
        try (DeviceConsensusKey key = DeviceConsensusKey.open("ledgertm", device, Optional.empty(), DeviceNotes.NONE)) {
            VerifiedKey health = new VerifiedKey(key, key.publicKey(), () -> now[0]);
            assertThat(health.selfTest(LONG).get().condition()).isEqualTo(KeyCondition.USABLE);

            assertThatThrownBy(() -> health.sign(vote(6, 0, "c-1"), LONG).get()).isNotNull();
            now[0] += Duration.ofSeconds(9).toNanos();
            assertThat(health.selfTest(LONG).get().condition()).isEqualTo(KeyCondition.UNUSABLE);
            now[0] += Duration.ofSeconds(1).toNanos();
            assertThat(health.selfTest(LONG).get().condition()).isEqualTo(KeyCondition.USABLE);

            assertThat(health.isTestDue()).isFalse();
            now[0] += Duration.ofSeconds(10).toNanos();
            assertThat(health.isTestDue()).isTrue();
            ledger.locked = true;
            VerifiedKey.Report locked = health.selfTest(Duration.ofMillis(50)).get();
            assertThat(locked.condition()).isEqualTo(KeyCondition.UNUSABLE);
        }
    }

    @Test
    void findsTheOnlyLedger(@TempDir Path system) throws Exception {
        Path dev = Path.of("/dev");
        LedgerFinder finder = new LedgerFinder(system, dev);
        assertThatThrownBy(finder::find).hasMessageContaining("no Ledger is connected");

        add(system, "hidraw0", "0000046D", "06a0ff09");
        add(system, "hidraw1", "00002C97", "06d0f109");
        add(system, "hidraw2", "00002C97", "06a0ff09");
        assertThat(finder.find()).isEqualTo(dev.resolve("hidraw2"));

        add(system, "hidraw3", "00002C97", "06a0ff09");
        assertThatThrownBy(finder::find).hasMessageContaining("[/dev/hidraw2, /dev/hidraw3]");
    }

    private static void add(Path system, String name, String vendor, String descriptor) throws IOException {
        Path entry = Files.createDirectories(system.resolve(name).resolve("device"));
        Files.writeString(entry.resolve("uevent"), "DRIVER=hid-generic\nHID_ID=0003:" + vendor + ":00001011\n");
        Files.write(entry.resolve("report_descriptor"), HexFormat.of().parseHex(descriptor));
    }

    private void start() throws Exception {
        device.open();
        accepting(() -> device.sign(vote(7, 0, "c-1")));
    }

    /** Somebody stands at the Ledger meanwhile. */
    private void accepting(Callable<ByteString> signing) throws Exception {
        Thread somebody = new Thread(() -> {
            try {
                ledger.press();
            } catch (InterruptedException e) {
                // Nothing was shown.
            }
        });
        somebody.start();
        try {
            signing.call();
        } finally {
            somebody.interrupt();
            somebody.join();
        }
    }

    private static ByteString vote(long height, long round, String chain) {
        return new CanonicalVote(2, height, round, BLOCK, TIME, chain).signBytes();
    }
}
