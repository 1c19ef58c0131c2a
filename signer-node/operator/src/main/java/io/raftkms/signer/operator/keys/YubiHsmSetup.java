package io.raftkms.signer.operator.keys;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.signer.config.YubiHsmSettings.YubiHsmAccess;
import io.raftkms.signer.devices.yubihsm.YubiHsm;
import io.raftkms.signer.devices.yubihsm.YubiHsmDescription;
import io.raftkms.signer.devices.yubihsm.YubiHsmObjectType;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Sets up a new YubiHSM 2. Its secrets are in files of mode 600, as hexadecimal digits. A file that exists is used again,
 * so that several devices can get the same wrap key.
 */
@NullMarked
public record YubiHsmSetup(YubiHsmAccess device, int adminKey, Path adminFile, Path signerFile, Path wrapKeyFile) {
    /** The name of the file that receives the administrator's password. */
    public static final String ADMIN_FILE = "yubihsm-admin.password";
    /** The name of the file that receives the wrap key. */
    public static final String WRAP_FILE = "yubihsm-wrap.key";

    /** An authentication key has 128 bits for each of its purposes. */
    private static final int PASSWORD = 16;

    private static final int WRAP_KEY = 32;
    public static final int WRAP_KEY_ID = 1;

    /**
     * @param restore whether all three files must exist
     * @param confirm may refuse the device, before anything is changed
     */
    public void run(boolean restore, SecureRandom random, Consumer<YubiHsmDescription> confirm)
            throws KeyFaultException {
        if (restore) {
            requireAllFiles();
        }
        confirm.accept(asFactory(YubiHsmSetup::requireNew));
        try (Passphrase admin = secret(adminFile, PASSWORD, random);
                Passphrase member = secret(signerFile, PASSWORD, random);
                Passphrase digits = secret(wrapKeyFile, WRAP_KEY, random)) {
            store(admin, member, decodeHex(wrapKeyFile, digits, WRAP_KEY));
        }
    }

    private void requireAllFiles() throws KeyFaultException {
        for (Path file : List.of(adminFile, signerFile, wrapKeyFile)) {
            if (!Files.exists(file)) {
                throw new KeyFaultException(
                        MessageCode.KEY_MISSING,
                        file + " does not exist, and --restore does not create new secrets; nothing was changed",
                        "Copy the file from the host where you set up the other device, or pass its"
                                + " directory with --out.");
            }
        }
    }

    private <T> T asFactory(YubiHsmKeys.Work<T> work) throws KeyFaultException {
        try (Passphrase known = Passphrase.ofTyped("password".toCharArray()).orElseThrow()) {
            return YubiHsmKeys.inSession(device.connector(), YubiHsm.FACTORY_KEY, known, work);
        }
    }

    private static YubiHsmDescription requireNew(YubiHsm session) throws KeyUnusableException, KeyFaultException {
        List<Integer> ids = session.ids(YubiHsmObjectType.AUTHENTICATION_KEY);
        if (!ids.equals(List.of(YubiHsm.FACTORY_KEY))) {
            throw new KeyFaultException(
                    MessageCode.KEY_DEVICE_FAILED,
                    session + " is not new: it has the authentication keys " + ids + "; nothing was changed",
                    "If you no longer need any key in the device, reset the device and run this command again.");
        }
        return session.info();
    }

    /** The factory's key is removed in a session of the new one, which proves that its password works. */
    private void store(Passphrase admin, Passphrase member, byte[] wrapKey) throws KeyFaultException {
        try {
            asFactory(session -> {
                session.putAdministrator(adminKey, admin);
                return true;
            });
            YubiHsmKeys.inSession(device.connector(), adminKey, admin, session -> {
                session.removeAuthenticationKey(YubiHsm.FACTORY_KEY);
                session.putSigner(device.authKey(), member);
                session.putWrapKey(WRAP_KEY_ID, wrapKey);
                return true;
            });
            YubiHsmKeys.inSession(device.connector(), device.authKey(), member, YubiHsm::info);
        } catch (KeyFaultException e) {
            throw new KeyFaultException(
                    e.fault(),
                    "the setup did not finish: " + e.getMessage(),
                    "The device holds no consensus key yet. Reset the device, and run this command again"
                            + " with the same files.");
        }
    }

    /**
     * Reads the secret, or makes and writes a new one.
     *
     * @param bytes length of a new one, before it is written as digits
     */
    private static Passphrase secret(Path file, int bytes, SecureRandom random) throws KeyFaultException {
        SecretFile files = SecretFile.ofThisProcess();
        if (Files.exists(file)) {
            return files.read(file, FileKind.PASSPHRASE, Passphrase::ofFile);
        }
        byte[] secret = new byte[bytes];
        random.nextBytes(secret);
        byte[] line = new byte[2 * bytes + 1];
        for (int i = 0; i < bytes; i++) {
            line[2 * i] = (byte) HexFormat.of().toHighHexDigit(secret[i]);
            line[2 * i + 1] = (byte) HexFormat.of().toLowHexDigit(secret[i]);
        }
        line[2 * bytes] = '\n';
        try {
            files.create(file, line);
            return Passphrase.ofFile(line);
        } catch (FileFormatException e) {
            throw KeyFaultException.of(file, e);
        } finally {
            Arrays.fill(secret, (byte) 0);
            Arrays.fill(line, (byte) 0);
        }
    }

    /**
     * The bytes that a file has as hexadecimal digits; the caller wipes them.
     *
     * @param bytes how many there must be
     */
    private static byte[] decodeHex(Path file, Passphrase digits, int bytes) throws KeyFaultException {
        byte[] text = digits.copy();
        try {
            byte[] decoded = new byte[bytes];
            boolean sound = text.length == 2 * bytes;
            for (int i = 0; sound && i < text.length; i++) {
                sound = HexFormat.isHexDigit(text[i]);
                decoded[i / 2] = (byte) (decoded[i / 2] << 4 | (sound ? HexFormat.fromHexDigit(text[i]) : 0));
            }
            if (!sound) {
                throw new KeyFaultException(
                        MessageCode.KEY_DAMAGED,
                        file + " does not contain a wrap key; expected one line of " + 2 * bytes
                                + " hexadecimal digits");
            }
            return decoded;
        } finally {
            Arrays.fill(text, (byte) 0);
        }
    }
}
