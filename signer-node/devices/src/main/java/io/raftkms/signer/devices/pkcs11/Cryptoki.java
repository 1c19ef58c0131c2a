package io.raftkms.signer.devices.pkcs11;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

/**
 * The functions of a PKCS#11 module that signing needs, each named after its C function. Sessions and objects are
 * handles that the module gives out.
 */
interface Cryptoki {
    /** Signs a digest that the caller has computed. */
    long ECDSA = 0x1041;

    long EDDSA = 0x1057;

    /** What the headers of Thales Luna call {@code CKM_EDDSA}: a number of its own, from before the standard had one. */
    long EDDSA_OF_LUNA = 0x80000C03L;

    void initialize() throws CryptokiException;

    /** {@code C_Finalize}: ends the sessions of the whole process. */
    void finish() throws CryptokiException;

    /** {@code C_GetSlotList} and {@code C_GetTokenInfo}: the tokens that are present. */
    List<Token> tokens() throws CryptokiException;

    /** {@code C_OpenSession}, for reading and signing. */
    long openSession(long slot) throws CryptokiException;

    /** {@code C_CloseSession}; with the last session of a token, the process is logged out of it. */
    void closeSession(long session) throws CryptokiException;

    /**
     * {@code C_Login} as the user, which counts for all sessions that this process has with the token.
     *
     * @param pin stays the caller's, who wipes it
     */
    void login(long session, byte[] pin) throws CryptokiException;

    /** {@code C_FindObjects}: the objects that have all of these attributes. */
    List<Long> find(long session, List<Attribute> attributes) throws CryptokiException;

    /** {@code C_GetAttributeValue}; empty if the object does not have the attribute, or does not show it. */
    Optional<byte[]> attribute(long session, long object, long type) throws CryptokiException;

    /** {@code C_SignInit} with a mechanism that has no parameter, and {@code C_Sign}. */
    byte[] sign(long session, long mechanism, long key, byte[] message) throws CryptokiException;

    /**
     * An attribute of an object in a token.
     *
     * @param type {@code CKA_...}
     */
    record Attribute(long type, byte[] value) {
        static final long CLASS = 0x0;
        static final long LABEL = 0x3;
        static final long ID = 0x102;
        static final long PUBLIC_KEY_INFO = 0x129;
        static final long EC_PARAMS = 0x180;
        static final long EC_POINT = 0x181;

        static final long PUBLIC_KEY = 2;
        static final long PRIVATE_KEY = 3;

        /** {@code CKA_CLASS}, which is a C {@code long}. */
        static Attribute ofClass(long objectClass) {
            return new Attribute(
                    CLASS,
                    ByteBuffer.allocate(Long.BYTES)
                            .order(ByteOrder.nativeOrder())
                            .putLong(objectClass)
                            .array());
        }
    }

    /**
     * A token that is present.
     *
     * @param slot handle of the slot that it is in
     * @param flags {@code CKF_...}
     */
    record Token(long slot, String label, String serial, long flags) {
        private static final long INITIALIZED = 0x400;
        private static final long FEW_TRIES_LEFT = 0x10000;
        private static final long ONE_TRY_LEFT = 0x20000;
        private static final long LOCKED = 0x40000;

        /** An empty slot of a software token also looks like a token. */
        boolean isInitialized() {
            return (flags & INITIALIZED) != 0;
        }

        boolean isPinLocked() {
            return (flags & LOCKED) != 0;
        }

        boolean hasOneTryLeft() {
            return (flags & ONE_TRY_LEFT) != 0;
        }

        /** What the token says about further wrong PINs, to follow a sentence; empty if it says nothing. */
        String triesLeft() {
            if (isPinLocked()) {
                return "; the PIN is locked now";
            }
            if (hasOneTryLeft()) {
                return "; one attempt is left";
            }
            return (flags & FEW_TRIES_LEFT) != 0 ? "; only a few attempts are left" : "";
        }

        @Override
        public String toString() {
            return "\"" + label + "\" (serial number " + serial + ")";
        }
    }

    /** A function of a PKCS#11 module failed. The message says what it means, what to do, and names function and code. */
    static final class CryptokiException extends Exception {
        private static final long serialVersionUID = 1L;

        private final ReturnValue value;

        CryptokiException(String function, long code) {
            super(ReturnValue.of(code).meaning() + " (" + function + ": " + ReturnValue.name(code) + ")");
            this.value = ReturnValue.of(code);
        }

        /** The code, as far as it is known. */
        ReturnValue value() {
            return value;
        }
    }

    /** What functions of PKCS#11 return, {@code CKR_...}, with its meaning for operators. */
    enum ReturnValue {
        OK(0x0, "success"),
        HOST_MEMORY(0x2, "the module is out of memory: give this process more memory"),
        SLOT_ID_INVALID(0x3, "the token is no longer in its slot: plug it in"),
        GENERAL_ERROR(
                0x5, "the module failed: read the module's log, and check that the module can find its configuration"),
        FUNCTION_FAILED(0x6, "the device failed: see the module's own log"),
        ARGUMENTS_BAD(0x7, "the module rejected the arguments: install a newer version"),
        CANT_LOCK(0xA, "the module does not support multiple threads: install a newer version"),
        ATTRIBUTE_SENSITIVE(0x11, "the device does not reveal this attribute"),
        ATTRIBUTE_TYPE_INVALID(0x12, "the device does not have this attribute"),
        DATA_INVALID(0x20, "the device cannot sign this kind of message"),
        DATA_LEN_RANGE(0x21, "the message is too long for the device: make vote extensions shorter"),
        DEVICE_ERROR(
                0x30,
                "the device failed or cannot be reached: check the device, its connection and the"
                        + " module's own log"),
        DEVICE_MEMORY(0x31, "the device is out of memory: close other programs' sessions"),
        DEVICE_REMOVED(0x32, "the device was disconnected: plug it in, or restore its connection"),
        FUNCTION_CANCELED(0x50, "the device canceled the operation: check whether another program is using the device"),
        FUNCTION_NOT_SUPPORTED(
                0x54,
                "the device does not support this operation: raftkms needs CKM_EDDSA for Ed25519, or CKM_ECDSA"
                        + " for secp256k1"),
        KEY_HANDLE_INVALID(0x60, "the key no longer exists: check whether it was deleted"),
        KEY_SIZE_RANGE(0x62, "the key does not match `algorithm`: correct the setting, or create a new key"),
        KEY_TYPE_INCONSISTENT(0x63, "the key does not match `algorithm`: correct the setting, or create a new key"),
        KEY_FUNCTION_NOT_PERMITTED(0x68, "the key is not permitted to sign: create a key with CKA_SIGN"),
        MECHANISM_INVALID(
                0x70,
                "the device cannot sign with this key. The device may lack the mechanism for Ed25519 (CKM_EDDSA) or"
                        + " secp256k1 (CKM_ECDSA). List the mechanisms with `pkcs11-tool -M`, and read the vendor's"
                        + " notes on firmware and FIPS mode"),
        MECHANISM_PARAM_INVALID(0x71, "the device rejected the signing parameters: update its firmware and module"),
        PIN_INCORRECT(0xA0, "the PIN is wrong"),
        PIN_INVALID(0xA1, "the PIN contains characters that the device does not accept"),
        PIN_LEN_RANGE(0xA2, "the PIN is too short or too long"),
        PIN_EXPIRED(0xA3, "the PIN has expired: set a new one"),
        PIN_LOCKED(0xA4, "the PIN is locked after too many failed attempts: unlock it as security officer"),
        SESSION_CLOSED(0xB0, "the session was closed"),
        SESSION_COUNT(0xB1, "the device has no free session: close other programs' sessions"),
        SESSION_HANDLE_INVALID(0xB3, "the session is no longer valid"),
        TOKEN_NOT_PRESENT(0xE0, "the token was disconnected: plug it in, or restore its connection"),
        TOKEN_NOT_RECOGNIZED(
                0xE1, "the module does not recognize this token: install the module from the token's vendor"),
        USER_ALREADY_LOGGED_IN(0x100, "a user is already logged in"),
        USER_NOT_LOGGED_IN(
                0x101,
                "the device logged this process out, or the key requires the PIN for each signature. If the key has"
                        + " the attribute CKA_ALWAYS_AUTHENTICATE, create a key without that attribute"),
        USER_PIN_NOT_INITIALIZED(0x102, "the token has no user PIN: set one as security officer"),
        USER_ANOTHER_ALREADY_LOGGED_IN(0x104, "the security officer is logged in: close that session"),
        BUFFER_TOO_SMALL(0x150, "the device returned more data than expected: the key does not match `algorithm`"),
        CRYPTOKI_NOT_INITIALIZED(0x190, "the module was shut down"),
        CRYPTOKI_ALREADY_INITIALIZED(0x191, "the module is in use"),
        UNKNOWN(-1, "the device returned an error: look up the code in the vendor's manual");

        private final long code;
        private final String meaning;

        ReturnValue(long code, String meaning) {
            this.code = code;
            this.meaning = meaning;
        }

        static ReturnValue of(long code) {
            return Arrays.stream(values())
                    .filter(value -> value.code == code)
                    .findFirst()
                    .orElse(UNKNOWN);
        }

        static String name(long code) {
            ReturnValue value = of(code);
            return value == UNKNOWN ? "0x" + Long.toHexString(code) : "CKR_" + value;
        }

        long code() {
            return code;
        }

        String meaning() {
            return meaning;
        }

        /** Whether a module that has no better code may mean that the message is too long. */
        boolean mayBeLengthError() {
            return EnumSet.of(ARGUMENTS_BAD, DATA_INVALID, BUFFER_TOO_SMALL).contains(this);
        }

        /** Whether a login failed because of the PIN: the same one will fail again, and may lock the token. */
        boolean blamesPin() {
            return EnumSet.of(PIN_INCORRECT, PIN_INVALID, PIN_LEN_RANGE, PIN_EXPIRED, PIN_LOCKED)
                    .contains(this);
        }
    }
}
