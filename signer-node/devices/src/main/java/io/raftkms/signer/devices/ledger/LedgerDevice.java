package io.raftkms.signer.devices.ledger;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal;
import io.raftkms.signer.config.KeySettings.LedgerSettings;
import io.raftkms.signer.devices.KeyDevice;
import io.raftkms.signer.signing.keys.ConsensusKey.KeyTraits;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A key in the Tendermint validator app of a Ledger. The app has a guard of its own against double signing, which also
 * refuses to sign the same vote again, and everything but votes and proposals.
 */
public final class LedgerDevice implements KeyDevice {
    private static final Logger LOG = LoggerFactory.getLogger(LedgerDevice.class);

    /** The app reads one byte of length, of a number that may have two from 128 on. */
    private static final int LARGEST_MESSAGE = 128;

    /** The steps of some ten heights. */
    private static final int KEPT = 32;

    private static final int APP = 0x56;
    private static final int PUBLIC_KEY = 1;
    private static final int SIGN = 2;

    private static final int OK = 0x9000;
    private static final int UNREADABLE = 0x6984;
    private static final int ALREADY_SIGNED = 0x6985;
    private static final int REJECTED = 0x6986;

    private static final KeyTraits TRAITS =
            new KeyTraits("a Ledger", LARGEST_MESSAGE, true, Duration.ofSeconds(1), Duration.ofSeconds(10), false);

    private final Connector connector;
    private final Duration limit;
    private LedgerLink link;

    /** The latest messages with their signatures, for nodes that ask again: the app signs each only once. */
    private final Map<ByteString, ByteString> signed = new LinkedHashMap<>();

    /** Opens the HID device file. */
    interface Connector {
        ByteChannel connect() throws IOException, KeyUnusableException;
    }

    /** For a member, which waits no longer than a vote can. */
    public LedgerDevice(LedgerSettings settings) {
        this(settings, TRAITS.deadline());
        LOG.warn(
                "the Ledger's validator app cannot sign vote extensions. It also cannot sign messages larger than"
                        + " {} bytes. Each time the app starts, confirm the height with the Ledger's buttons",
                LARGEST_MESSAGE);
    }

    public LedgerDevice(LedgerSettings settings, Duration limit) {
        this(
                () -> {
                    Path file = settings.device().isPresent()
                            ? settings.device().get()
                            : new LedgerFinder(Path.of("/sys/class/hidraw"), Path.of("/dev")).find();
                    return FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
                },
                limit);
    }

    LedgerDevice(Connector connector, Duration limit) {
        this.connector = connector;
        this.limit = limit;
    }

    @Override
    public KeyTraits traits() {
        return TRAITS;
    }

    @Override
    public ConsensusPublicKey open() throws KeyUnusableException {
        close();
        try {
            link = new LedgerLink(connector.connect());
        } catch (AccessDeniedException e) {
            throw new KeyUnusableException(
                    "the Ledger cannot be used: this user has no permission to open " + e.getFile()
                            + "; add a udev rule for vendor id 2c97",
                    e);
        } catch (IOException e) {
            // LedgerFinder also sees devices that are hidden from a service.
            throw new KeyUnusableException(
                    "the Ledger cannot be opened: plug it in and check the `device` setting. A systemd service also"
                            + " needs access to the device (see docs/keys.md)",
                    e);
        }
        byte[] key = call(PUBLIC_KEY, 0, new byte[0]);
        if (key.length != KeyType.ED25519.publicKeyBytes()) {
            throw new KeyUnusableException("the Ledger returned no public key: open its Tendermint validator app");
        }
        return new ConsensusPublicKey(KeyType.ED25519, ByteString.copyFrom(key));
    }

    @Override
    public ByteString sign(ByteString bytes) throws KeyUnusableException {
        if (link == null) {
            throw new KeyUnusableException("the Ledger is not open");
        }
        if (bytes.size() > LARGEST_MESSAGE) {
            throw new KeyUnusableException("the Ledger app signs at most " + LARGEST_MESSAGE + " bytes, not "
                    + bytes.size() + "; use a different provider for this chain's key");
        }
        ByteString known = signed.get(bytes);
        if (known != null) {
            return known;
        }
        ByteString signature = ByteString.copyFrom(call(SIGN, 1, bytes.toByteArray()));
        if (signed.size() == KEPT) {
            signed.remove(signed.keySet().iterator().next());
        }
        signed.put(bytes, signature);
        return signature;
    }

    /**
     * Lets somebody accept the height from which the app signs. The app shows it only when it is asked for a signature,
     * so it signs a proposal for no chain, which nobody can use.
     */
    public void confirmStartHeight(long height, long round) throws KeyUnusableException {
        sign(new CanonicalProposal(height, round, -1, BlockId.NIL, Instant.EPOCH, "").signBytes());
    }

    /** @param part number of this part of the message, and how many there are */
    private byte[] call(int instruction, int part, byte[] data) throws KeyUnusableException {
        byte[] command = ByteBuffer.allocate(5 + data.length)
                .put((byte) APP)
                .put((byte) instruction)
                .put((byte) part)
                .put((byte) part)
                .put((byte) data.length)
                .put(data)
                .array();
        LedgerLink.Answer answer;
        try {
            answer = link.exchange(command, limit);
        } catch (IOException e) {
            throw new KeyUnusableException(
                    "the Ledger does not answer: unlock it and open its validator app. If the app shows a height,"
                            + " accept the height with the buttons",
                    e);
        }
        if (answer.status() != OK) {
            throw new KeyUnusableException(refusal(answer.status()));
        }
        return answer.data();
    }

    private static String refusal(int status) {
        return switch (status) {
            case UNREADABLE -> "the Ledger app refused the message, because the app signs only votes and proposals";
            case ALREADY_SIGNED ->
                "the Ledger app refused to sign: it has already signed this step or a later step. Signing resumes"
                        + " at the next step";
            case REJECTED ->
                "the Ledger refused to sign: the height was rejected with the buttons, or the key is not ready";
            default ->
                "the Ledger refused with status " + Integer.toHexString(status)
                        + ": unlock the Ledger, and open its Tendermint validator app";
        };
    }

    @Override
    public void close() {
        if (link != null) {
            link.close();
            link = null;
        }
    }

    /** Finds the device file of the only Ledger of this host, in the way Linux lists HID devices. */
    static final class LedgerFinder {
        private static final String VENDOR = ":00002C97:";
        /** How the report descriptor of the interface for apps begins; the other interfaces are for logins and keys. */
        private static final byte[] FOR_APPS = {0x06, (byte) 0xa0, (byte) 0xff};

        private final Path classes;
        private final Path devices;

        /**
         * @param classes as {@code /sys/class/hidraw}
         * @param devices as {@code /dev}
         */
        LedgerFinder(Path classes, Path devices) {
            this.classes = classes;
            this.devices = devices;
        }

        Path find() throws KeyUnusableException {
            List<Path> found = found();
            if (found.size() == 1) {
                return found.getFirst();
            }
            throw new KeyUnusableException(
                    found.isEmpty()
                            ? "no Ledger is connected to this host. Plug the Ledger in, unlock it, and open its"
                                    + " validator app"
                            : "this host has several Ledgers; set `device` in [[providers.ledgertm]] to one of "
                                    + found);
        }

        private List<Path> found() throws KeyUnusableException {
            if (!Files.isDirectory(classes)) {
                return List.of();
            }
            try (Stream<Path> all = Files.list(classes)) {
                return all.filter(LedgerFinder::isLedger)
                        .map(entry -> devices.resolve(entry.getFileName()))
                        .sorted()
                        .toList();
            } catch (IOException e) {
                throw new KeyUnusableException("cannot search for a Ledger: " + classes + " is not readable", e);
            }
        }

        /** A device that vanishes meanwhile is none. */
        private static boolean isLedger(Path entry) {
            try (InputStream descriptor = Files.newInputStream(entry.resolve("device/report_descriptor"))) {
                return Files.readString(entry.resolve("device/uevent")).contains(VENDOR)
                        && Arrays.equals(descriptor.readNBytes(FOR_APPS.length), FOR_APPS);
            } catch (IOException _) {
                return false;
            }
        }
    }

    /**
     * Commands to an app of a Ledger and its answers, in Ledger's framing: reports of 64 bytes that begin with a channel, a
     * tag and a number.
     */
    static final class LedgerLink implements AutoCloseable {
        /** An answer ends with two bytes that say what became of the command. */
        record Answer(byte[] data, int status) {}

        private static final int REPORT = 64;
        private static final byte TAG = 0x05;
        private static final int STATUS = Short.BYTES;
        private static final int MASK = 0xffff;
        private static final SecureRandom RANDOM = new SecureRandom();

        private final ByteChannel device;
        /** The device repeats it, which tells its answers from late ones to an earlier link. */
        private final short channel = (short) RANDOM.nextInt();

        /** @param device the HID device file; closing it must end a read that waits */
        LedgerLink(ByteChannel device) {
            this.device = device;
        }

        /**
         * Sends a command and waits for its answer. The link is closed if that takes too long, and is of no use then.
         *
         * @throws IOException also after the time limit
         */
        Answer exchange(byte[] command, Duration limit) throws IOException {
            CompletableFuture<Void> answered =
                    new CompletableFuture<Void>().orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS);
            CompletableFuture<Void> unused = answered.whenComplete((_, late) -> {
                if (late != null) {
                    close();
                }
            });
            try {
                send(command);
                return receive();
            } finally {
                answered.complete(null);
            }
        }

        private void send(byte[] command) throws IOException {
            ByteBuffer left = ByteBuffer.allocate(Short.BYTES + command.length)
                    .putShort((short) command.length)
                    .put(command)
                    .flip();
            for (short number = 0; left.hasRemaining(); number++) {
                // Linux wants the number of the report first; a Ledger has only one kind.
                ByteBuffer report = ByteBuffer.allocate(1 + REPORT).put((byte) 0);
                report.putShort(channel).put(TAG).putShort(number);
                while (report.hasRemaining() && left.hasRemaining()) {
                    report.put(left.get());
                }
                device.write(report.rewind());
            }
        }

        private Answer receive() throws IOException {
            ByteBuffer first = report(0);
            int length = first.getShort() & MASK;
            if (length < STATUS) {
                throw new IOException("the Ledger sent an empty answer");
            }
            ByteBuffer answer = ByteBuffer.allocate(length);
            fill(answer, first);
            for (int number = 1; answer.hasRemaining(); number++) {
                fill(answer, report(number));
            }
            answer.flip();
            byte[] data = new byte[length - STATUS];
            answer.get(data);
            return new Answer(data, answer.getShort() & MASK);
        }

        private static void fill(ByteBuffer answer, ByteBuffer report) {
            while (answer.hasRemaining() && report.hasRemaining()) {
                answer.put(report.get());
            }
        }

        private ByteBuffer report(int number) throws IOException {
            ByteBuffer report = ByteBuffer.allocate(REPORT);
            do {
                report.clear();
                if (device.read(report) != REPORT) {
                    throw new IOException("the Ledger sent an incomplete report");
                }
                report.flip();
            } while (report.getShort() != channel);
            if (report.get() != TAG || report.getShort() != number) {
                throw new IOException("the Ledger sent a report out of order");
            }
            return report;
        }

        @Override
        public void close() {
            try {
                device.close();
            } catch (IOException _) {
                // Nothing was promised to anybody.
            }
        }
    }
}
