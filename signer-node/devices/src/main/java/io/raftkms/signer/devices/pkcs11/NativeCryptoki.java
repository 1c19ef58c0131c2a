package io.raftkms.signer.devices.pkcs11;

import com.sun.jna.Function;
import com.sun.jna.Library;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Pointer;
import io.raftkms.signer.devices.pkcs11.Cryptoki.Attribute;
import io.raftkms.signer.devices.pkcs11.Cryptoki.CryptokiException;
import io.raftkms.signer.devices.pkcs11.Cryptoki.ReturnValue;
import io.raftkms.signer.devices.pkcs11.Cryptoki.Token;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A PKCS#11 module that is a shared library. Its structures are laid out as on 64-bit Linux. */
final class NativeCryptoki implements Cryptoki {
    private static final int RTLD_NOW = 2;
    /** {@code CK_ULONG}, and a pointer. */
    private static final int WORD = 8;

    private static final long OS_LOCKING_OK = 2;
    private static final long SERIAL_SESSION = 4;
    private static final long USER = 1;
    /** Longer than any signature of an Ed25519 or secp256k1 key, so that a wrong key type is recognised. */
    private static final int SIGNATURE_ROOM = 256;

    private static final int OBJECTS_AT_ONCE = 16;
    /** A search needs one object. This limit stops a module that never reports the end of its results. */
    private static final int MOST_OBJECTS = 4096;

    private static final long UNAVAILABLE = -1;

    /** JNA unloads a library that nobody holds, and many modules do not survive that. */
    private final NativeLibrary module;

    private final Pointer functions;

    /** @param functions the {@code CK_FUNCTION_LIST} of the module */
    NativeCryptoki(NativeLibrary module, Pointer functions) {
        this.module = module;
        this.functions = functions;
    }

    /** The functions used here, with their places in {@code CK_FUNCTION_LIST}. */
    private enum Call {
        C_Initialize(0),
        C_Finalize(1),
        C_GetSlotList(4),
        C_GetTokenInfo(6),
        C_OpenSession(12),
        C_CloseSession(13),
        C_Login(18),
        C_GetAttributeValue(24),
        C_FindObjectsInit(26),
        C_FindObjects(27),
        C_FindObjectsFinal(28),
        C_SignInit(42),
        C_Sign(43);

        private final int place;

        Call(int place) {
            this.place = place;
        }
    }

    /**
     * Loads a module.
     *
     * @throws KeyUnusableException if it cannot be loaded, or is no PKCS#11 module
     */
    static NativeCryptoki load(Path library) throws KeyUnusableException {
        requireJna();
        NativeLibrary module;
        Function getFunctionList;
        try {
            // Modules have the same names for their functions, so none may see those of another.
            module = NativeLibrary.getInstance(library.toString(), Map.of(Library.OPTION_OPEN_FLAGS, RTLD_NOW));
        } catch (UnsatisfiedLinkError e) {
            throw new KeyUnusableException(
                    "the PKCS#11 module " + library + " cannot be loaded (" + reason(e) + "). Install the build for "
                            + System.getProperty("os.arch") + " and its dependencies. To list the dependencies, run"
                            + " `ldd " + library + "`",
                    e);
        }
        try {
            getFunctionList = module.getFunction("C_GetFunctionList");
        } catch (UnsatisfiedLinkError e) {
            throw new KeyUnusableException(library + " is not a PKCS#11 module: correct the `module` setting", e);
        }
        try (Memory list = new Memory(Native.POINTER_SIZE)) {
            check("C_GetFunctionList", getFunctionList.invokeLong(new Object[] {list}));
            return new NativeCryptoki(module, list.getPointer(0));
        } catch (CryptokiException e) {
            throw new KeyUnusableException("the PKCS#11 module " + library + ": " + e.getMessage(), e);
        }
    }

    private static void requireJna() throws KeyUnusableException {
        try {
            Native.getNativeSize(long.class);
        } catch (LinkageError e) {
            throw new KeyUnusableException(
                    "raftkms cannot load its PKCS#11 helper library. The library is unpacked to XDG_CACHE_HOME,"
                            + " ~/.cache or the temporary directory. Make sure that the directory in use is mounted"
                            + " without noexec ("
                            + e.getMessage() + ")",
                    e);
        }
    }

    /** What the operating system said first; JNA then tries other places. */
    private static String reason(UnsatisfiedLinkError failure) {
        return failure.getMessage().lines().skip(1).findFirst().orElse(failure.getMessage());
    }

    @Override
    public void initialize() throws CryptokiException {
        // Four functions for locks, which the module makes itself; flags; a reserved pointer.
        try (Memory arguments = zeros(6 * WORD)) {
            arguments.setLong(4 * WORD, OS_LOCKING_OK);
            call(Call.C_Initialize, arguments);
        }
    }

    @Override
    public void finish() throws CryptokiException {
        call(Call.C_Finalize, Pointer.NULL);
    }

    @Override
    public List<Token> tokens() throws CryptokiException {
        byte present = 1;
        try (Memory count = zeros(WORD)) {
            // Modules look for new slots only when they are asked for the number alone.
            call(Call.C_GetSlotList, present, Pointer.NULL, count);
            // Somebody may plug in another token before the next call.
            long room = count.getLong(0) + OBJECTS_AT_ONCE;
            count.setLong(0, room);
            List<Token> tokens = new ArrayList<>();
            try (Memory list = zeros(room * WORD);
                    Memory info = zeros(Token.INFO_BYTES)) {
                call(Call.C_GetSlotList, present, list, count);
                for (int i = 0; i < count.getLong(0); i++) {
                    token(list.getLong((long) i * WORD), info).ifPresent(tokens::add);
                }
            }
            return tokens;
        }
    }

    /** Empty for a card that was just pulled out, or that the module does not know: others may be there. */
    private Optional<Token> token(long slot, Memory info) throws CryptokiException {
        try {
            call(Call.C_GetTokenInfo, slot, info);
            return Optional.of(Token.of(slot, info.getByteArray(0, Token.INFO_BYTES)));
        } catch (CryptokiException e) {
            return switch (e.value()) {
                case TOKEN_NOT_PRESENT, TOKEN_NOT_RECOGNIZED -> Optional.empty();
                default -> throw e;
            };
        }
    }

    @Override
    public long openSession(long slot) throws CryptokiException {
        try (Memory session = zeros(WORD)) {
            call(Call.C_OpenSession, slot, SERIAL_SESSION, Pointer.NULL, Pointer.NULL, session);
            return session.getLong(0);
        }
    }

    @Override
    public void closeSession(long session) throws CryptokiException {
        call(Call.C_CloseSession, session);
    }

    @Override
    public void login(long session, byte[] pin) throws CryptokiException {
        try (Memory copy = new Memory(pin.length)) {
            copy.write(0, pin, 0, pin.length);
            try {
                call(Call.C_Login, session, USER, copy, (long) pin.length);
            } finally {
                copy.clear();
            }
        }
    }

    @Override
    public List<Long> find(long session, List<Attribute> attributes) throws CryptokiException {
        int length = attributes.stream().mapToInt(one -> one.value().length).sum();
        // The attributes, followed by the values that they point to.
        int valueAt = attributes.size() * 3 * WORD;
        try (Memory template = zeros(valueAt + length)) {
            for (int i = 0; i < attributes.size(); i++) {
                Attribute one = attributes.get(i);
                template.write(valueAt, one.value(), 0, one.value().length);
                describe(template, i * 3 * WORD, one.type(), template.share(valueAt), one.value().length);
                valueAt += one.value().length;
            }
            call(Call.C_FindObjectsInit, session, template, (long) attributes.size());
        }
        try {
            return found(session);
        } finally {
            call(Call.C_FindObjectsFinal, session);
        }
    }

    private List<Long> found(long session) throws CryptokiException {
        List<Long> objects = new ArrayList<>();
        try (Memory some = zeros(OBJECTS_AT_ONCE * WORD);
                Memory count = zeros(WORD)) {
            do {
                call(Call.C_FindObjects, session, some, (long) OBJECTS_AT_ONCE, count);
                for (int i = 0; i < count.getLong(0); i++) {
                    objects.add(some.getLong((long) i * WORD));
                }
            } while (count.getLong(0) > 0 && objects.size() < MOST_OBJECTS);
        }
        return objects;
    }

    @Override
    public Optional<byte[]> attribute(long session, long object, long type) throws CryptokiException {
        try (Memory attribute = zeros(3 * WORD)) {
            describe(attribute, 0, type, Pointer.NULL, 0);
            call(Call.C_GetAttributeValue, session, object, attribute, 1L);
            long length = attribute.getLong(2 * WORD);
            if (length == UNAVAILABLE || length == 0) {
                return Optional.empty();
            }
            try (Memory value = zeros(length)) {
                describe(attribute, 0, type, value, length);
                call(Call.C_GetAttributeValue, session, object, attribute, 1L);
                return Optional.of(value.getByteArray(0, (int) length));
            }
        } catch (CryptokiException e) {
            return switch (e.value()) {
                case ATTRIBUTE_SENSITIVE, ATTRIBUTE_TYPE_INVALID -> Optional.empty();
                default -> throw e;
            };
        }
    }

    @Override
    public byte[] sign(long session, long mechanism, long key, byte[] message) throws CryptokiException {
        try (Memory text = zeros(message.length + 1);
                Memory signature = zeros(SIGNATURE_ROOM);
                Memory length = zeros(WORD);
                Memory description = zeros(3 * WORD)) {
            describe(description, 0, mechanism, Pointer.NULL, 0);
            text.write(0, message, 0, message.length);
            length.setLong(0, SIGNATURE_ROOM);
            call(Call.C_SignInit, session, description, key);
            call(Call.C_Sign, session, text, (long) message.length, signature, length);
            return signature.getByteArray(0, (int) length.getLong(0));
        }
    }

    /** A {@code CK_ATTRIBUTE} or {@code CK_MECHANISM}: its type, a pointer, and how many bytes are there. */
    private static void describe(Memory target, int offset, long type, Pointer value, long length) {
        target.setLong(offset, type);
        target.setPointer(offset + WORD, value);
        target.setLong(offset + 2 * WORD, length);
    }

    private static Memory zeros(long size) {
        Memory memory = new Memory(size);
        memory.clear();
        return memory;
    }

    @Override
    public String toString() {
        return "NativeCryptoki[" + module.getName() + "]";
    }

    private void call(Call function, Object... arguments) throws CryptokiException {
        // The list begins with its version, which takes a word.
        Pointer address = functions.getPointer((1L + function.place) * WORD);
        check(function.name(), Function.getFunction(address).invokeLong(arguments));
    }

    private static void check(String function, long code) throws CryptokiException {
        if (code != ReturnValue.OK.code()) {
            throw new CryptokiException(function, code);
        }
    }
}
