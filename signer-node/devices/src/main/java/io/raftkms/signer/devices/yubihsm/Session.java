package io.raftkms.signer.devices.yubihsm;

import io.raftkms.consensus.PlainCause;
import io.raftkms.signer.devices.yubihsm.SecureChannel.AuthenticationKey;
import io.raftkms.signer.io.BoundedCall;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * An authenticated session with a device. A device has 16 of them, and ends one that was idle for 30 s. For one thread.
 */
final class Session implements AutoCloseable {
    private static final int CREATE_SESSION = 0x03;
    private static final int AUTHENTICATE_SESSION = 0x04;
    private static final int SESSION_MESSAGE = 0x05;
    private static final int CLOSE_SESSION = 0x40;
    private static final Duration CLOSING = Duration.ofMillis(300);
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Connector connector;
    private final SecureChannel channel;
    /** Whether the device has ended the session. Then another program may have one with the same id. */
    private boolean ended;

    private Session(Connector connector, SecureChannel channel) {
        this.connector = connector;
        this.channel = channel;
    }

    /**
     * Opens a session.
     *
     * @param connector belongs to the session, if this method returns one
     * @param id of the authentication key
     * @param key stays the caller's
     * @throws WrongPasswordException if the device has another password for this key
     */
    static Session open(Connector connector, int id, AuthenticationKey key)
            throws KeyUnusableException, WrongPasswordException {
        byte[] hostChallenge = new byte[SecureChannel.CHALLENGE];
        RANDOM.nextBytes(hostChallenge);
        Message created = connector.exchange(new Message(
                CREATE_SESSION,
                ByteBuffer.allocate(2 + hostChallenge.length)
                        .putShort((short) id)
                        .put(hostChallenge)
                        .array()));
        if (created.error().isPresent()) {
            throw new KeyUnusableException(
                    notCreated(connector, id, created.error().get()));
        }
        int challenge = 1;
        int cryptogram = challenge + SecureChannel.CHALLENGE;
        byte[] answer = created.data();
        if (created.code() != CREATE_SESSION + Message.ANSWER
                || answer.length != cryptogram + SecureChannel.CRYPTOGRAM) {
            throw new KeyUnusableException(foreignResponse(connector));
        }
        SecureChannel channel = new SecureChannel(
                Byte.toUnsignedInt(answer[0]), key, hostChallenge, Arrays.copyOfRange(answer, challenge, cryptogram));
        if (!channel.isOfDevice(Arrays.copyOfRange(answer, cryptogram, answer.length))) {
            end(connector, channel);
            throw new WrongPasswordException("the YubiHSM 2 at " + connector
                    + " rejected the password for authentication key " + id + ": correct the password or auth.key");
        }
        Message accepted = connector.exchange(channel.authenticated(AUTHENTICATE_SESSION, channel.hostCryptogram()));
        if (accepted.code() != AUTHENTICATE_SESSION + Message.ANSWER) {
            channel.close();
            throw new KeyUnusableException("the YubiHSM 2 at " + connector + " did not open a session: "
                    + accepted.error().orElse(DeviceError.UNKNOWN));
        }
        return new Session(connector, channel);
    }

    /**
     * Frees a session that this side cannot use: the device ends one whose authentication fails, as SCP03 wants it, but
     * keeps one that nobody authenticates for 30 s. So this sends what is never right.
     */
    private static void end(Connector connector, SecureChannel channel) {
        try (channel) {
            connector.exchange(channel.authenticated(AUTHENTICATE_SESSION, new byte[SecureChannel.CRYPTOGRAM]));
        } catch (KeyUnusableException _) {
            // The device frees it after 30 s.
        }
    }

    private static String notCreated(Connector connector, int id, DeviceError error) {
        String device = "the YubiHSM 2 at " + connector;
        return switch (error) {
            case OBJECT_NOT_FOUND ->
                device + " has no authentication key " + id + ": correct auth.key, or create that key";
            case SESSIONS_FULL ->
                device + " has no free session: all 16 are in use. Stop other programs that use the device, and"
                        + " wait 30 s";
            case INVALID_COMMAND,
                    INVALID_DATA,
                    INVALID_SESSION,
                    AUTHENTICATION_FAILED,
                    SESSION_FAILED,
                    STORAGE_FAILED,
                    WRONG_LENGTH,
                    INSUFFICIENT_PERMISSIONS,
                    LOG_FULL,
                    INVALID_ID,
                    OBJECT_EXISTS,
                    UNKNOWN -> device + " did not open a session: " + error;
        };
    }

    private static String foreignResponse(Connector connector) {
        return "the response from " + connector + " did not come from this session's YubiHSM 2";
    }

    /** See {@link Connector#setTimeLimit}. */
    void setTimeLimit(Duration time) {
        connector.setTimeLimit(time);
    }

    /**
     * Sends a command and returns the data of the answer.
     *
     * @throws RefusedException if the device refuses the command
     * @throws KeyUnusableException if the session cannot be used any more
     */
    byte[] send(int code, byte[] data) throws KeyUnusableException, RefusedException {
        Message outer = connector.exchange(channel.encrypted(SESSION_MESSAGE, new Message(code, data)));
        if (outer.error().isPresent()) {
            ended = true;
            throw new KeyUnusableException("the YubiHSM 2 at " + connector + " closed the session: "
                    + outer.error().get() + ". If this persists, check which other programs use the device");
        }
        Optional<Message> answer =
                outer.code() == SESSION_MESSAGE + Message.ANSWER ? channel.decrypted(outer) : Optional.empty();
        if (answer.isEmpty()) {
            throw new KeyUnusableException(
                    foreignResponse(connector) + ": something between this host and the device is"
                            + " altering messages, or two devices share the connector");
        }
        if (answer.get().error().isPresent()) {
            throw new RefusedException(answer.get().error().get());
        }
        if (answer.get().code() != code + Message.ANSWER) {
            throw new KeyUnusableException(foreignResponse(connector));
        }
        return answer.get().data();
    }

    /** Frees the session in the device, also after a failure: perhaps only the last answer was lost. */
    @Override
    public void close() {
        connector.setTimeLimit(CLOSING);
        try {
            if (!ended) {
                send(CLOSE_SESSION, new byte[0]);
            }
        } catch (KeyUnusableException | RefusedException _) {
            // The device frees it after 30 s.
        } finally {
            channel.close();
            connector.close();
        }
    }

    /** The device, for messages. */
    @Override
    public String toString() {
        return "the YubiHSM 2 at " + connector;
    }

    /** Passes messages to the device through the HTTP interface of yubihsm-connector. For one thread. */
    static final class Connector implements AutoCloseable {
        /** More than the longest answer of a device. */
        private static final int MAX_ANSWER = 8192;

        private static final int OK = 200;
        private static final int FORBIDDEN = 403;
        private static final int FAILED = 500;

        /** The connector is asked directly: a proxy of this machine is for other servers. */
        private final HttpClient http =
                BoundedCall.client().proxy(HttpClient.Builder.NO_PROXY).build();

        private final URI address;
        private Duration allowed = Duration.ZERO;
        private long begunNanos;

        /** @param address as {@code http://127.0.0.1:12345} */
        Connector(URI address) {
            this.address = URI.create(address.toString().replaceFirst("/$", ""));
        }

        /** All exchanges from now on must end within this time, until the next call of this method. */
        void setTimeLimit(Duration time) {
            allowed = time;
            begunNanos = System.nanoTime();
        }

        /**
         * Sends a message to the device.
         *
         * @throws KeyUnusableException if there is no answer, or none of a device
         */
        Message exchange(Message command) throws KeyUnusableException {
            HttpRequest request = HttpRequest.newBuilder(URI.create(address + "/connector/api"))
                    .header("Content-Type", "application/octet-stream")
                    .POST(HttpRequest.BodyPublishers.ofByteArray(command.encode()))
                    .build();
            HttpResponse<byte[]> response = whole(request);
            if (response.statusCode() != OK) {
                throw new KeyUnusableException(refusal(response.statusCode()));
            }
            return Message.parse(response.body())
                    .orElseThrow(() -> new KeyUnusableException(
                            "the response from " + address + " is not from a YubiHSM 2: correct adapter.addr"));
        }

        private String refusal(int status) {
            if (status == FAILED) {
                return isWithoutDevice()
                        ? "the yubihsm-connector at " + address + " has no device: plug the YubiHSM 2 in again. If"
                                + " the device is already plugged in, restart the connector"
                        : "the yubihsm-connector at " + address + " could not reach its device; if this persists,"
                                + " unplug the YubiHSM 2, plug it in again, and restart the connector";
            }
            return status == FORBIDDEN
                    ? "the yubihsm-connector at " + address + " refuses this host name: add the name to the"
                            + " connector's allow list"
                    : "the server at " + address + " returned HTTP " + status
                            + " and is not a yubihsm-connector: correct adapter.addr";
        }

        /** The connector says this only on its status page. */
        private boolean isWithoutDevice() {
            try {
                HttpRequest request = HttpRequest.newBuilder(URI.create(address + "/connector/status"))
                        .build();
                return new String(whole(request).body(), StandardCharsets.UTF_8).contains("NO_DEVICE");
            } catch (KeyUnusableException _) {
                return false;
            }
        }

        private HttpResponse<byte[]> whole(HttpRequest request) throws KeyUnusableException {
            Duration left = allowed.minusNanos(System.nanoTime() - begunNanos);
            try {
                return BoundedCall.send(http, request, MAX_ANSWER, left);
            } catch (TimeoutException e) {
                throw new KeyUnusableException(
                        "the YubiHSM 2 at " + address + " did not answer in time. The device is busy with another"
                                + " program, or is stuck. If the device is stuck, unplug it, plug it in again, and"
                                + " restart the connector",
                        e);
            } catch (ExecutionException e) {
                throw new KeyUnusableException(reason(e.getCause()), e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new KeyUnusableException("a call to the YubiHSM 2 at " + address + " was interrupted", e);
            }
        }

        private String reason(Throwable failure) {
            if (failure instanceof ConnectException) {
                return "no yubihsm-connector answers at " + address + ": start the connector, or correct adapter.addr";
            }
            return "the connection to the yubihsm-connector at " + address + " failed (" + PlainCause.of(failure)
                    + "): check that the connector is running";
        }

        /** Aborts a call that hangs. {@link HttpClient#close} would wait for it. */
        @Override
        public void close() {
            http.shutdownNow();
        }

        @Override
        public String toString() {
            return address.toString();
        }
    }

    /**
     * A command or an answer: code, length in two bytes, data.
     *
     * @param code of a command; an answer has {@link #ANSWER} added, or is an {@link #ERROR}
     */
    record Message(int code, byte[] data) {
        static final int ANSWER = 0x80;
        static final int ERROR = 0x7f;
        static final int HEADER = 3;

        byte[] encode() {
            return ByteBuffer.allocate(HEADER + data.length)
                    .put((byte) code)
                    .putShort((short) data.length)
                    .put(data)
                    .array();
        }

        /** Empty if the length is not the one that the message states. */
        static Optional<Message> parse(byte[] bytes) {
            if (bytes.length < HEADER) {
                return Optional.empty();
            }
            int length = Short.toUnsignedInt(ByteBuffer.wrap(bytes).getShort(1));
            return length == bytes.length - HEADER
                    ? Optional.of(
                            new Message(Byte.toUnsignedInt(bytes[0]), Arrays.copyOfRange(bytes, HEADER, bytes.length)))
                    : Optional.empty();
        }

        Optional<DeviceError> error() {
            return code == ERROR ? Optional.of(DeviceError.of(data.length == 0 ? -1 : data[0])) : Optional.empty();
        }
    }

    /** Why a YubiHSM 2 refuses a command. */
    enum DeviceError {
        INVALID_COMMAND(0x01, "the command is unknown"),
        INVALID_DATA(0x02, "the command contains invalid data"),
        INVALID_SESSION(0x03, "the session is no longer valid"),
        AUTHENTICATION_FAILED(0x04, "the device did not accept the password"),
        SESSIONS_FULL(0x05, "all 16 sessions are in use"),
        SESSION_FAILED(0x06, "the device could not open a session"),
        STORAGE_FAILED(0x07, "the device's storage is full or broken"),
        WRONG_LENGTH(0x08, "the command has the wrong length"),
        INSUFFICIENT_PERMISSIONS(0x09, "a capability is missing"),
        LOG_FULL(0x0a, "the device's audit log is full"),
        OBJECT_NOT_FOUND(0x0b, "there is no such object"),
        INVALID_ID(0x0c, "the id cannot be used"),
        OBJECT_EXISTS(0x11, "the id is already in use"),
        UNKNOWN(-1, "unknown error");

        private final int code;
        private final String text;

        DeviceError(int code, String text) {
            this.code = code;
            this.text = text;
        }

        static DeviceError of(int code) {
            return Arrays.stream(values())
                    .filter(error -> error.code == code)
                    .findFirst()
                    .orElse(UNKNOWN);
        }

        /** As part of a sentence about the device. */
        @Override
        public String toString() {
            return text;
        }
    }

    /** The device answered a command with an error. Whoever sent the command knows what to tell the operator. */
    static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1L;

        private final DeviceError error;

        RefusedException(DeviceError error) {
            super(error.toString());
            this.error = error;
        }

        DeviceError error() {
            return error;
        }
    }
}
