package io.raftkms.signer.devices.yubihsm;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.devices.yubihsm.SecureChannel.AuthenticationKey;
import io.raftkms.signer.devices.yubihsm.Session.Connector;
import io.raftkms.signer.devices.yubihsm.Session.DeviceError;
import io.raftkms.signer.devices.yubihsm.Session.Message;
import io.raftkms.signer.devices.yubihsm.Session.RefusedException;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A session with a YubiHSM 2: signs, and lists, makes, imports, exports and removes keys. For one thread. */
public final class YubiHsm implements AutoCloseable {
    static final int ED25519 = 46;

    private static final int DEVICE_INFO = 0x06;
    private static final int GET_PUBLIC_KEY = 0x54;
    private static final int SIGN_EDDSA = 0x6a;

    /** Longest label in bytes. */
    public static final int LABEL = 40;

    /** The authentication key that a new device has, with the password "password". */
    public static final int FACTORY_KEY = 1;

    private static final int PUT_AUTHENTICATION_KEY = 0x44;
    private static final int PUT_ASYMMETRIC_KEY = 0x45;
    private static final int GENERATE_ASYMMETRIC_KEY = 0x46;
    private static final int LIST_OBJECTS = 0x48;
    private static final int EXPORT_WRAPPED = 0x4a;
    private static final int IMPORT_WRAPPED = 0x4b;
    private static final int PUT_WRAP_KEY = 0x4c;
    private static final int GET_OBJECT_INFO = 0x4e;
    private static final int DELETE_OBJECT = 0x58;

    private static final int AES_AUTHENTICATION = 38;
    private static final int AES256_CCM_WRAP = 42;
    private static final int ALL_DOMAINS = 0xffff;
    private static final int FIRST_DOMAIN = 1;
    private static final long ALL = -1L;
    private static final long MAY_SIGN = 1L << 8;
    private static final long MAY_EXPORT = 1L << 12;
    private static final long MAY_IMPORT = 1L << 13;
    private static final long EXPORTABLE = 1L << 16;

    /** Storing a key takes longer than signing. */
    private static final Duration STORING = Duration.ofSeconds(10);

    private final Session session;
    private final int authKey;

    private YubiHsm(Session session, int authKey) {
        this.session = session;
        this.authKey = authKey;
    }

    /**
     * Opens a session.
     *
     * @param address of the yubihsm-connector, as {@code http://127.0.0.1:12345}
     * @param authKey id of the authentication key
     * @param limit the time within which the device must answer
     * @throws WrongPasswordException if the device has another password for this key
     */
    public static YubiHsm open(URI address, int authKey, Passphrase password, Duration limit)
            throws KeyUnusableException, WrongPasswordException {
        // Outside of the limit: this takes a second in a process that has just started.
        try (AuthenticationKey key = AuthenticationKey.of(password)) {
            Connector connector = new Connector(address);
            connector.setTimeLimit(limit);
            try {
                return new YubiHsm(Session.open(connector, authKey, key), authKey);
            } catch (KeyUnusableException | WrongPasswordException | RuntimeException e) {
                connector.close();
                throw e;
            }
        }
    }

    /** What a device says about itself to everybody, without a password. */
    public static YubiHsmDescription detect(URI address, Duration limit) throws KeyUnusableException {
        Message answer;
        try (Connector connector = new Connector(address)) {
            connector.setTimeLimit(limit);
            answer = connector.exchange(new Message(DEVICE_INFO, new byte[0]));
        }
        if (answer.code() != DEVICE_INFO + Message.ANSWER) {
            throw new KeyUnusableException("the YubiHSM 2 at " + address + " returned no device information: "
                    + answer.error().orElse(DeviceError.UNKNOWN));
        }
        return info(answer.data(), "the YubiHSM 2 at " + address);
    }

    /** All commands from now on must end within this time, until the next call of this method. */
    public void setTimeLimit(Duration time) {
        session.setTimeLimit(time);
    }

    public YubiHsmDescription info() throws KeyUnusableException {
        return info(send(DEVICE_INFO, new byte[0], "did not return its serial number"), session.toString());
    }

    private static YubiHsmDescription info(byte[] answer, String device) throws KeyUnusableException {
        if (answer.length < 7) {
            throw new KeyUnusableException(device + " returned incomplete device information");
        }
        return YubiHsmDescription.parse(ByteBuffer.wrap(answer));
    }

    public ConsensusPublicKey publicKey(int key) throws KeyUnusableException {
        byte[] answer;
        try {
            answer = session.send(GET_PUBLIC_KEY, id(key));
        } catch (RefusedException e) {
            throw refused(e, key, "did not return the public key of key " + key);
        }
        if (answer.length != 1 + KeyType.ED25519.publicKeyBytes() || answer[0] != ED25519) {
            throw new KeyUnusableException("key " + key + " in " + session + " is not an Ed25519 key. This provider"
                    + " supports only Ed25519. Correct the key id, or create a key with `"
                    + Remedy.named("yubihsm keys generate") + "`");
        }
        return new ConsensusPublicKey(KeyType.ED25519, ByteString.copyFrom(answer, 1, answer.length - 1));
    }

    public ByteString sign(int key, ByteString bytes) throws KeyUnusableException {
        byte[] data = ByteBuffer.allocate(2 + bytes.size())
                .putShort((short) key)
                .put(bytes.asReadOnlyByteBuffer())
                .array();
        try {
            return ByteString.copyFrom(session.send(SIGN_EDDSA, data));
        } catch (RefusedException e) {
            throw refused(e, key, "failed to sign with key " + key);
        }
    }

    /**
     * Sends a command that is not about one key.
     *
     * @param failed what the device does not do if it refuses, as part of a sentence
     */
    byte[] send(int code, byte[] data, String failed) throws KeyUnusableException {
        try {
            return session.send(code, data);
        } catch (RefusedException e) {
            throw new KeyUnusableException(session + " " + failed + ": " + reason(e), e);
        }
    }

    private KeyUnusableException refused(RefusedException e, int key, String failed) {
        return switch (e.error()) {
            case OBJECT_NOT_FOUND ->
                new KeyUnusableException(
                        session + " has no key " + key + " that authentication key " + authKey
                                + " can see: correct the key id, or import the key with `"
                                + Remedy.named("yubihsm keys import") + "`",
                        e);
            case INSUFFICIENT_PERMISSIONS ->
                new KeyUnusableException(
                        session + " " + failed + ": authentication key " + authKey + " or the signing key lacks the"
                                + " capability sign-eddsa. Both keys need that capability. Create or import the"
                                + " affected key again with sign-eddsa",
                        e);
            case INVALID_COMMAND,
                    INVALID_DATA,
                    INVALID_SESSION,
                    AUTHENTICATION_FAILED,
                    SESSIONS_FULL,
                    SESSION_FAILED,
                    STORAGE_FAILED,
                    WRONG_LENGTH,
                    LOG_FULL,
                    INVALID_ID,
                    OBJECT_EXISTS,
                    UNKNOWN -> new KeyUnusableException(session + " " + failed + ": " + reason(e), e);
        };
    }

    private String reason(RefusedException e) {
        return switch (e.error()) {
            case LOG_FULL ->
                "the device's audit log is full. The device is configured to refuse commands until the"
                        + " log is read";
            case INSUFFICIENT_PERMISSIONS -> "authentication key " + authKey + " lacks the required capability";
            case INVALID_COMMAND,
                    INVALID_DATA,
                    INVALID_SESSION,
                    AUTHENTICATION_FAILED,
                    SESSIONS_FULL,
                    SESSION_FAILED,
                    STORAGE_FAILED,
                    WRONG_LENGTH,
                    OBJECT_NOT_FOUND,
                    INVALID_ID,
                    OBJECT_EXISTS,
                    UNKNOWN -> e.error().toString();
        };
    }

    static byte[] id(int id) {
        return ByteBuffer.allocate(2).putShort((short) id).array();
    }

    /**
     * An asymmetric key.
     *
     * @param ed25519 whether a validator can use it
     * @param exportable whether a backup of it can be written
     */
    public record KeyInfo(int id, String label, boolean ed25519, boolean exportable) {}

    /** The ids of all objects of a type that this session can see, in order. */
    public List<Integer> ids(YubiHsmObjectType type) throws KeyUnusableException {
        ByteBuffer answer = ByteBuffer.wrap(store(LIST_OBJECTS, new byte[0], "failed to list its objects"));
        List<Integer> ids = new ArrayList<>();
        while (answer.remaining() >= 4) {
            int id = Short.toUnsignedInt(answer.getShort());
            if (answer.get() == type.code) {
                ids.add(id);
            }
            answer.get();
        }
        return ids.stream().sorted().toList();
    }

    public KeyInfo describe(int key) throws KeyUnusableException {
        byte[] object = object(key, YubiHsmObjectType.ASYMMETRIC_KEY);
        ByteBuffer answer = ByteBuffer.wrap(store(GET_OBJECT_INFO, object, "failed to describe key " + key));
        int label = 18;
        if (answer.remaining() < label + LABEL) {
            throw new KeyUnusableException(session + " returned an incomplete description of key " + key);
        }
        byte[] text = Arrays.copyOfRange(answer.array(), label, label + LABEL);
        return new KeyInfo(
                key,
                new String(text, StandardCharsets.UTF_8).replace("\0", ""),
                answer.get(15) == ED25519,
                (answer.getLong(0) & EXPORTABLE) != 0);
    }

    public void generate(int key, String label, boolean exportable) throws KeyUnusableException {
        byte[] data = described(key, label, FIRST_DOMAIN, signing(exportable), ED25519, 0)
                .array();
        store(GENERATE_ASYMMETRIC_KEY, data, "failed to generate key " + key);
    }

    public void put(int key, String label, boolean exportable, SecretSeed seed) throws KeyUnusableException {
        byte[] secret = seed.copy();
        ByteBuffer data = described(key, label, FIRST_DOMAIN, signing(exportable), ED25519, secret.length);
        sendSecret(PUT_ASYMMETRIC_KEY, data, secret, "failed to store key " + key);
    }

    private static long signing(boolean exportable) {
        return exportable ? MAY_SIGN | EXPORTABLE : MAY_SIGN;
    }

    /** A backup of an asymmetric key, encrypted with a wrap key that is in the device. */
    public byte[] export(int wrapKey, int key) throws KeyUnusableException {
        byte[] data = ByteBuffer.allocate(5)
                .putShort((short) wrapKey)
                .put(object(key, YubiHsmObjectType.ASYMMETRIC_KEY), 2, 1)
                .putShort((short) key)
                .array();
        return store(EXPORT_WRAPPED, data, "failed to export key " + key + " under wrap key " + wrapKey);
    }

    /**
     * Stores an object from a backup, under the id that it had.
     *
     * @return its id
     */
    public int restore(int wrapKey, byte[] backup) throws KeyUnusableException {
        byte[] data = ByteBuffer.allocate(2 + backup.length)
                .putShort((short) wrapKey)
                .put(backup)
                .array();
        byte[] answer = store(IMPORT_WRAPPED, data, "failed to import the backup under wrap key " + wrapKey);
        if (answer.length != 3 || answer[0] != YubiHsmObjectType.ASYMMETRIC_KEY.code) {
            throw new KeyUnusableException("the backup that " + session + " imported is not an asymmetric key");
        }
        return Short.toUnsignedInt(ByteBuffer.wrap(answer).getShort(1));
    }

    /** Stores an authentication key that may do everything. */
    public void putAdministrator(int id, Passphrase password) throws KeyUnusableException {
        putAuthenticationKey(id, "administrator", ALL_DOMAINS, ALL, ALL, password);
    }

    /** Stores an authentication key that may only sign. */
    public void putSigner(int id, Passphrase password) throws KeyUnusableException {
        putAuthenticationKey(id, "signer", FIRST_DOMAIN, MAY_SIGN, 0, password);
    }

    private void putAuthenticationKey(
            int id, String label, int domains, long capabilities, long delegated, Passphrase password)
            throws KeyUnusableException {
        try (AuthenticationKey key = AuthenticationKey.of(password)) {
            byte[] secret = key.copy();
            ByteBuffer data = described(
                            id, label, domains, capabilities, AES_AUTHENTICATION, Long.BYTES + secret.length)
                    .putLong(delegated);
            sendSecret(PUT_AUTHENTICATION_KEY, data, secret, "failed to store authentication key " + id);
        }
    }

    /**
     * Stores a key that encrypts backups.
     *
     * @param secret 32 bytes, which are wiped
     */
    public void putWrapKey(int id, byte[] secret) throws KeyUnusableException {
        ByteBuffer data = described(
                        id, "backup", ALL_DOMAINS, MAY_EXPORT | MAY_IMPORT, AES256_CCM_WRAP, Long.BYTES + secret.length)
                .putLong(ALL);
        sendSecret(PUT_WRAP_KEY, data, secret, "failed to store wrap key " + id);
    }

    public void removeAuthenticationKey(int id) throws KeyUnusableException {
        store(
                DELETE_OBJECT,
                object(id, YubiHsmObjectType.AUTHENTICATION_KEY),
                "failed to remove authentication key " + id);
    }

    private static byte[] object(int id, YubiHsmObjectType type) {
        return ByteBuffer.allocate(3).putShort((short) id).put((byte) type.code).array();
    }

    /** The fields that every new object has. */
    private static ByteBuffer described(int id, String label, int domains, long capabilities, int algorithm, int more) {
        return ByteBuffer.allocate(2 + LABEL + 2 + Long.BYTES + 1 + more)
                .putShort((short) id)
                .put(Arrays.copyOf(label.getBytes(StandardCharsets.UTF_8), LABEL))
                .putShort((short) domains)
                .putLong(capabilities)
                .put((byte) algorithm);
    }

    private void sendSecret(int code, ByteBuffer data, byte[] secret, String failed) throws KeyUnusableException {
        data.put(secret);
        Arrays.fill(secret, (byte) 0);
        try {
            store(code, data.array(), failed);
        } finally {
            Arrays.fill(data.array(), (byte) 0);
        }
    }

    private byte[] store(int code, byte[] data, String failed) throws KeyUnusableException {
        setTimeLimit(STORING);
        return send(code, data, failed);
    }

    @Override
    public void close() {
        session.close();
    }

    /** The device, for messages. */
    @Override
    public String toString() {
        return session.toString();
    }
}
