package io.raftkms.signer.devices.yubihsm;

import io.raftkms.signer.devices.yubihsm.Session.Message;
import java.nio.ByteBuffer;

/**
 * What a device says about itself.
 *
 * @param version of its firmware, as 2.4.0
 * @param serial with 10 digits, as it is printed on the device
 */
public record YubiHsmDescription(String version, String serial, int largestMessage) {
    /** Messages could have 2048 bytes before firmware 2.4, and 3136 since. */
    private static final int SHORT = 2048;

    private static final int LONG = 3136;

    static YubiHsmDescription parse(ByteBuffer answer) {
        int major = Byte.toUnsignedInt(answer.get());
        int minor = Byte.toUnsignedInt(answer.get());
        int patch = Byte.toUnsignedInt(answer.get());
        long serial = Integer.toUnsignedLong(answer.getInt());
        boolean old = major < 2 || major == 2 && minor < 4;
        return new YubiHsmDescription(
                major + "." + minor + "." + patch, String.format("%010d", serial), signable(old ? SHORT : LONG));
    }

    /**
     * How many bytes can be signed at once, if a whole message can have this many. Around them are the id of the
     * key, the header of the command and its padding, which are encrypted in blocks; then session, MAC and header.
     */
    private static int signable(int message) {
        int encrypted = (message - Message.HEADER - 1 - SecureChannel.MAC) / 16 * 16;
        return encrypted - 1 - Message.HEADER - 2;
    }

    /** Of a device with the present firmware. */
    static int usuallyLargest() {
        return signable(LONG);
    }
}
