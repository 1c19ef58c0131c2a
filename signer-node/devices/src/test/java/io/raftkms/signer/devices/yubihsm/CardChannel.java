package io.raftkms.signer.devices.yubihsm;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** The device's side of a session, written with the JDK's ciphers, so that it shares no code with the other side. */
final class CardChannel {
    private final byte[] context;
    private final byte[] encryption;
    private final byte[] commandMac;
    private final byte[] answerMac;
    private byte[] chain = new byte[16];
    private int counter = 1;

    /**
     * @param authKey 32 bytes
     * @param context the challenges of host and card
     */
    CardChannel(byte[] authKey, byte[] context) {
        this.context = context;
        this.encryption = derive(Arrays.copyOf(authKey, 16), 4, 16);
        this.commandMac = derive(Arrays.copyOfRange(authKey, 16, 32), 6, 16);
        this.answerMac = derive(Arrays.copyOfRange(authKey, 16, 32), 7, 16);
    }

    static byte[] authKey(String password) {
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(new PBEKeySpec(password.toCharArray(), "Yubico".getBytes(), 10_000, 256))
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    byte[] cardCryptogram() {
        return derive(commandMac, 0, 8);
    }

    byte[] hostCryptogram() {
        return derive(commandMac, 1, 8);
    }

    /** Whether the last 8 bytes are the MAC of a whole command, which then counts as received. */
    boolean accepts(byte[] command) {
        byte[] mac = cmac(commandMac, chain, Arrays.copyOf(command, command.length - 8));
        if (!Arrays.equals(Arrays.copyOf(mac, 8), Arrays.copyOfRange(command, command.length - 8, command.length))) {
            return false;
        }
        chain = mac;
        return true;
    }

    byte[] decrypt(byte[] secret) {
        byte[] padded = cbc(Cipher.DECRYPT_MODE, secret);
        int end = padded.length - 1;
        while (padded[end] == 0) {
            end--;
        }
        return Arrays.copyOf(padded, end);
    }

    /** The whole answer to a command, as it is sent. */
    byte[] answer(int session, byte[] plain) {
        byte[] padded = Arrays.copyOf(plain, plain.length + 16 - plain.length % 16);
        padded[plain.length] = (byte) 0x80;
        byte[] secret = cbc(Cipher.ENCRYPT_MODE, padded);
        counter++;
        byte[] answer = ByteBuffer.allocate(4 + secret.length)
                .put((byte) 0x85)
                .putShort((short) (9 + secret.length))
                .put((byte) session)
                .put(secret)
                .array();
        return ByteBuffer.allocate(answer.length + 8)
                .put(answer)
                .put(cmac(answerMac, chain, answer), 0, 8)
                .array();
    }

    private byte[] cbc(int mode, byte[] blocks) {
        byte[] number = ByteBuffer.allocate(16).putInt(12, counter).array();
        return run("AES/CBC/NoPadding", mode, encryption, block(encryption, number), blocks);
    }

    private byte[] derive(byte[] key, int purpose, int length) {
        byte[] input = new byte[16];
        input[11] = (byte) purpose;
        input[14] = (byte) (length * 8);
        input[15] = 1;
        return Arrays.copyOf(cmac(key, input, context), length);
    }

    /** RFC 4493, for messages that are not empty. */
    private static byte[] cmac(byte[] key, byte[]... parts) {
        byte[] message = new byte[0];
        for (byte[] part : parts) {
            int length = message.length;
            message = Arrays.copyOf(message, length + part.length);
            System.arraycopy(part, 0, message, length, part.length);
        }
        byte[] subkey = doubled(block(key, new byte[16]));
        int full = (message.length + 15) / 16 * 16;
        if (full != message.length) {
            subkey = doubled(subkey);
            int length = message.length;
            message = Arrays.copyOf(message, full);
            message[length] = (byte) 0x80;
        }
        for (int i = 0; i < 16; i++) {
            message[full - 16 + i] ^= subkey[i];
        }
        byte[] all = run("AES/CBC/NoPadding", Cipher.ENCRYPT_MODE, key, new byte[16], message);
        return Arrays.copyOfRange(all, full - 16, full);
    }

    private static byte[] doubled(byte[] block) {
        byte[] result = new byte[16];
        for (int i = 0; i < 16; i++) {
            int next = i < 15 ? Byte.toUnsignedInt(block[i + 1]) >> 7 : 0;
            result[i] = (byte) (block[i] << 1 | next);
        }
        if (block[0] < 0) {
            result[15] ^= (byte) 0x87;
        }
        return result;
    }

    private static byte[] block(byte[] key, byte[] block) {
        return run("AES/CBC/NoPadding", Cipher.ENCRYPT_MODE, key, new byte[16], block);
    }

    private static byte[] run(String name, int mode, byte[] key, byte[] vector, byte[] blocks) {
        try {
            Cipher cipher = Cipher.getInstance(name);
            cipher.init(mode, new SecretKeySpec(key, "AES"), new IvParameterSpec(vector));
            return cipher.doFinal(blocks);
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }
}
