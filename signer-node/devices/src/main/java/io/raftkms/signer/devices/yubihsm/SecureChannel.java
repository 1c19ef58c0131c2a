package io.raftkms.signer.devices.yubihsm;

import io.raftkms.protocol.files.Passphrase;
import io.raftkms.signer.devices.yubihsm.Session.Message;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;
import org.bouncycastle.crypto.BlockCipher;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.engines.AESEngine;
import org.bouncycastle.crypto.generators.PKCS5S2ParametersGenerator;
import org.bouncycastle.crypto.macs.CMac;
import org.bouncycastle.crypto.modes.CBCBlockCipher;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;

/**
 * The cryptography of one session: key derivation, encryption and MACs as in GlobalPlatform's SCP03, in the framing of
 * the YubiHSM 2. Each command's MAC covers that of the command before it, so none can be left out or repeated.
 */
final class SecureChannel implements AutoCloseable {
    static final int CHALLENGE = 8;
    static final int CRYPTOGRAM = 8;
    static final int MAC = 8;

    private static final int BLOCK = 16;
    private static final int CARD_CRYPTOGRAM = 0x00;
    private static final int HOST_CRYPTOGRAM = 0x01;
    private static final int ENCRYPTION_KEY = 0x04;
    private static final int COMMAND_MAC_KEY = 0x06;
    private static final int ANSWER_MAC_KEY = 0x07;
    private static final byte PADDING = (byte) 0x80;

    private final int session;
    private final byte[] context;
    private final byte[] encryptionKey;
    private final byte[] commandMacKey;
    private final byte[] answerMacKey;
    private byte[] chain = new byte[BLOCK];
    /** Of the command that was encrypted last. The first one has number 1. */
    private long counter;

    /**
     * @param session id of the session in the device
     * @param hostChallenge random bytes that this side chose
     * @param cardChallenge those of the device
     */
    SecureChannel(int session, AuthenticationKey key, byte[] hostChallenge, byte[] cardChallenge) {
        this.session = session;
        this.context = ByteBuffer.allocate(2 * CHALLENGE)
                .put(hostChallenge)
                .put(cardChallenge)
                .array();
        byte[] encryption = key.encryption();
        byte[] mac = key.mac();
        this.encryptionKey = derived(encryption, ENCRYPTION_KEY, BLOCK);
        this.commandMacKey = derived(mac, COMMAND_MAC_KEY, BLOCK);
        this.answerMacKey = derived(mac, ANSWER_MAC_KEY, BLOCK);
        Arrays.fill(encryption, (byte) 0);
        Arrays.fill(mac, (byte) 0);
    }

    /** Whether the device has the same authentication key, hence the same password. */
    boolean isOfDevice(byte[] cryptogram) {
        return MessageDigest.isEqual(cryptogram, derived(commandMacKey, CARD_CRYPTOGRAM, CRYPTOGRAM));
    }

    /** Proves to the device that this side has the authentication key. */
    byte[] hostCryptogram() {
        return derived(commandMacKey, HOST_CRYPTOGRAM, CRYPTOGRAM);
    }

    /** A command of this session with its MAC; not encrypted. */
    Message authenticated(int code, byte[] data) {
        byte[] body = withSession(data, MAC);
        byte[] mac = mac(commandMacKey, code, body);
        chain = mac;
        System.arraycopy(mac, 0, body, body.length - MAC, MAC);
        return new Message(code, body);
    }

    /** Encrypts a command. The answer to it must be the next that is decrypted. */
    Message encrypted(int code, Message command) {
        counter++;
        byte[] plain = command.encode();
        // One byte of padding at least.
        byte[] padded = Arrays.copyOf(plain, (plain.length / BLOCK + 1) * BLOCK);
        padded[plain.length] = PADDING;
        byte[] secret = cbc(true, padded);
        Arrays.fill(plain, (byte) 0);
        Arrays.fill(padded, (byte) 0);
        return authenticated(code, secret);
    }

    /** The answer to the command that was encrypted last; empty if it is not the device's answer to it. */
    Optional<Message> decrypted(Message answer) {
        byte[] body = answer.data();
        int secret = body.length - 1 - MAC;
        if (secret < BLOCK || secret % BLOCK != 0 || Byte.toUnsignedInt(body[0]) != session) {
            return Optional.empty();
        }
        byte[] mac = Arrays.copyOf(mac(answerMacKey, answer.code(), body), MAC);
        if (!MessageDigest.isEqual(mac, Arrays.copyOfRange(body, body.length - MAC, body.length))) {
            return Optional.empty();
        }
        byte[] padded = cbc(false, Arrays.copyOfRange(body, 1, 1 + secret));
        int end = padded.length - 1;
        while (end > 0 && padded[end] == 0) {
            end--;
        }
        return padded[end] == PADDING ? Message.parse(Arrays.copyOf(padded, end)) : Optional.empty();
    }

    private byte[] withSession(byte[] data, int room) {
        return ByteBuffer.allocate(1 + data.length + room)
                .put((byte) session)
                .put(data)
                .array();
    }

    /** @param body session, data, and room for the MAC, which counts only in the length */
    private byte[] mac(byte[] key, int code, byte[] body) {
        CMac mac = new CMac(AESEngine.newInstance());
        mac.init(new KeyParameter(key));
        mac.update(chain, 0, chain.length);
        mac.update((byte) code);
        mac.update((byte) (body.length >> Byte.SIZE));
        mac.update((byte) body.length);
        mac.update(body, 0, body.length - MAC);
        byte[] whole = new byte[BLOCK];
        mac.doFinal(whole, 0);
        return whole;
    }

    /** A command and its answer have the same initialization vector: the encrypted number of the command. */
    private byte[] cbc(boolean encrypt, byte[] blocks) {
        BlockCipher cipher = AESEngine.newInstance();
        cipher.init(true, new KeyParameter(encryptionKey));
        byte[] vector = new byte[BLOCK];
        cipher.processBlock(
                ByteBuffer.allocate(BLOCK).putLong(BLOCK / 2, counter).array(), 0, vector, 0);
        BlockCipher cbc = CBCBlockCipher.newInstance(AESEngine.newInstance());
        cbc.init(encrypt, new ParametersWithIV(new KeyParameter(encryptionKey), vector));
        byte[] result = new byte[blocks.length];
        for (int i = 0; i < blocks.length; i += BLOCK) {
            cbc.processBlock(blocks, i, result, i);
        }
        return result;
    }

    /** NIST SP 800-108 in counter mode with a CMAC; one block is enough. */
    private byte[] derived(byte[] key, int purpose, int length) {
        CMac mac = new CMac(AESEngine.newInstance());
        mac.init(new KeyParameter(key));
        byte[] input = ByteBuffer.allocate(2 * BLOCK)
                .put(11, (byte) purpose)
                .putShort(13, (short) (length * Byte.SIZE))
                .put(15, (byte) 1)
                .position(BLOCK)
                .put(context)
                .array();
        mac.update(input, 0, input.length);
        byte[] block = new byte[BLOCK];
        mac.doFinal(block, 0);
        return Arrays.copyOf(block, length);
    }

    @Override
    public void close() {
        Arrays.fill(encryptionKey, (byte) 0);
        Arrays.fill(commandMacKey, (byte) 0);
        Arrays.fill(answerMacKey, (byte) 0);
    }

    /** The two AES keys with which somebody opens a session. Yubico's tools derive them from a password in the same way. */
    static final class AuthenticationKey implements AutoCloseable {
        private static final byte[] SALT = "Yubico".getBytes(StandardCharsets.US_ASCII);
        private static final int ITERATIONS = 10_000;
        private static final int BYTES = 32;

        private final byte[] bytes;

        private AuthenticationKey(byte[] owned) {
            this.bytes = owned;
        }

        static AuthenticationKey of(Passphrase password) {
            byte[] secret = password.copy();
            try {
                PKCS5S2ParametersGenerator generator = new PKCS5S2ParametersGenerator(new SHA256Digest());
                generator.init(secret, SALT, ITERATIONS);
                KeyParameter derived = (KeyParameter) generator.generateDerivedParameters(BYTES * Byte.SIZE);
                return new AuthenticationKey(derived.getKey());
            } finally {
                Arrays.fill(secret, (byte) 0);
            }
        }

        /** A copy of the key for encryption, which the caller wipes. */
        byte[] encryption() {
            return Arrays.copyOf(bytes, BYTES / 2);
        }

        /** A copy of the key for MACs, which the caller wipes. */
        byte[] mac() {
            return Arrays.copyOfRange(bytes, BYTES / 2, BYTES);
        }

        /** Both keys, as a device stores them; the caller wipes them. */
        byte[] copy() {
            return bytes.clone();
        }

        @Override
        public void close() {
            Arrays.fill(bytes, (byte) 0);
        }
    }
}
