package io.raftkms.signer.devices.ledger;

import com.google.protobuf.ByteString;
import io.raftkms.signer.RecordedKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ByteChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A Ledger with the Tendermint validator app, behind the device file that Linux gives it. It reads messages, guards its
 * signatures and waits for the button as the published source of the app does (github.com/tendermint/ledger-validator-app).
 */
final class FakeLedger {
    private static final int PREVOTE = 1;
    private static final int PRECOMMIT = 2;
    private static final int PROPOSAL = 32;
    private static final int OK = 0x9000;
    private static final int INVALID = 0x6984;
    private static final int NOT_SATISFIED = 0x6985;
    private static final int UNKNOWN = 0x6d00;
    private static final byte[] END = {};

    /** Type, height and round, as far as the app reads a message. */
    private record Vote(int type, long height, long round) {}

    final RecordedKey key = new RecordedKey(1);

    /** A locked Ledger does not answer. */
    volatile boolean locked;

    private Vote last;
    private byte[] shown;
    private Link current = new Link();

    /** Opens the device file, just when the last answer to the link before arrives. */
    ByteChannel connect() {
        Link next = new Link();
        next.reports.addAll(current.last);
        current = next;
        return next;
    }

    /** Accepts a height with the buttons, as soon as one is shown. */
    synchronized void press() throws InterruptedException {
        while (shown == null) {
            wait();
        }
        last = parse(shown).orElseThrow();
        current.answer(signature(shown), OK);
    }

    private synchronized void command(byte[] command, Link link) {
        if (locked) {
            return;
        }
        switch (command[1]) {
            case 1 -> link.answer(key.publicKey().bytes().toByteArray(), OK);
            case 2 -> sign(Arrays.copyOfRange(command, 5, command.length), link);
            default -> link.answer(END, UNKNOWN);
        }
    }

    private void sign(byte[] message, Link link) {
        Optional<Vote> vote = parse(message);
        if (vote.isEmpty()) {
            link.answer(new byte[1], INVALID);
        } else if (last == null) {
            shown = message;
            notifyAll();
        } else if (follows(vote.get())) {
            last = vote.get();
            link.answer(signature(message), OK);
        } else {
            link.answer(END, NOT_SATISFIED);
        }
    }

    private boolean follows(Vote next) {
        if (next.height != last.height || next.round != last.round) {
            return next.height > last.height || next.height == last.height && next.round > last.round;
        }
        return next.type == PREVOTE && last.type == PROPOSAL || next.type == PRECOMMIT && last.type != PRECOMMIT;
    }

    /** The length counts as if it had one byte, whatever it has. Fields after the round are skipped. */
    private static Optional<Vote> parse(byte[] message) {
        int length = message[0] & 0x7f;
        int start = 1;
        if (message[0] < 0) {
            length += message[1] << 7;
            start = 2;
        }
        if (length + 1 != message.length) {
            return Optional.empty();
        }
        ByteBuffer fields =
                ByteBuffer.wrap(message, start, message.length - start).order(ByteOrder.LITTLE_ENDIAN);
        int type = 0;
        long height = 0;
        long round = 0;
        while (fields.hasRemaining()) {
            switch (fields.get()) {
                case 0x08 -> type = fields.get();
                case 0x11 -> height = fields.getLong();
                case 0x19 -> round = fields.getLong();
                case 0x0a, 0x10, 0x18 -> {
                    return Optional.empty();
                }
                default -> fields.position(fields.limit());
            }
        }
        boolean known = type == PREVOTE || type == PRECOMMIT || type == PROPOSAL;
        return known ? Optional.of(new Vote(type, height, round)) : Optional.empty();
    }

    private byte[] signature(byte[] message) {
        return key.sign(ByteString.copyFrom(message), Duration.ofSeconds(1))
                .join()
                .toByteArray();
    }

    /** The device file: a read waits for a report until the file is closed. */
    private final class Link implements ByteChannel {
        private final BlockingQueue<byte[]> reports = new LinkedBlockingQueue<>();
        private final ByteArrayOutputStream received = new ByteArrayOutputStream();
        private final List<byte[]> last = new ArrayList<>();
        private short channel;
        private volatile boolean open = true;

        void answer(byte[] data, int status) {
            ByteBuffer answer = ByteBuffer.allocate(2 + data.length + 2)
                    .putShort((short) (data.length + 2))
                    .put(data)
                    .putShort((short) status)
                    .flip();
            last.clear();
            for (short number = 0; answer.hasRemaining(); number++) {
                ByteBuffer report =
                        ByteBuffer.allocate(64).putShort(channel).put((byte) 5).putShort(number);
                while (answer.hasRemaining() && report.hasRemaining()) {
                    report.put(answer.get());
                }
                last.add(report.array());
            }
            reports.addAll(last);
        }

        @Override
        public int write(ByteBuffer report) throws IOException {
            if (!open || report.remaining() != 65 || report.get() != 0) {
                throw new IOException("no report for this device");
            }
            channel = report.getShort();
            report.position(report.position() + 3);
            received.write(report.array(), report.position(), report.remaining());
            report.position(report.limit());
            ByteBuffer all = ByteBuffer.wrap(received.toByteArray());
            int length = all.getShort();
            if (all.remaining() >= length) {
                byte[] command = new byte[length];
                all.get(command);
                received.reset();
                command(command, this);
            }
            return 65;
        }

        @Override
        public int read(ByteBuffer target) throws IOException {
            try {
                byte[] report = reports.take();
                if (report == END) {
                    throw new AsynchronousCloseException();
                }
                target.put(report);
                return report.length;
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
        }

        @Override
        public boolean isOpen() {
            return open;
        }

        @Override
        public void close() {
            open = false;
            reports.add(END);
        }
    }
}
