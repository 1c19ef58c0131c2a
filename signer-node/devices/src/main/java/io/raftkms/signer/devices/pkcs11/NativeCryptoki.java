package io.raftkms.signer.devices.pkcs11;

import static java.lang.foreign.MemoryLayout.PathElement.groupElement;
import static java.lang.foreign.MemoryLayout.paddingLayout;
import static java.lang.foreign.MemoryLayout.sequenceLayout;
import static java.lang.foreign.MemoryLayout.structLayout;
import static java.lang.foreign.MemorySegment.NULL;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.raftkms.signer.devices.pkcs11.Cryptoki.Attribute;
import io.raftkms.signer.devices.pkcs11.Cryptoki.CryptokiException;
import io.raftkms.signer.devices.pkcs11.Cryptoki.ReturnValue;
import io.raftkms.signer.devices.pkcs11.Cryptoki.Token;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A PKCS#11 module that is a shared library. Its structures are laid out as on 64-bit Linux. */
@NullMarked
final class NativeCryptoki implements Cryptoki {
    private static final ValueLayout.OfLong ULONG = JAVA_LONG;
    private static final MemoryLayout VERSION = sequenceLayout(2, JAVA_BYTE);

    /** The beginning of {@code CK_FUNCTION_LIST}, up to the last function that is used here. */
    private static final StructLayout FUNCTION_LIST = functionList("""
            C_Initialize C_Finalize C_GetInfo C_GetFunctionList C_GetSlotList C_GetSlotInfo C_GetTokenInfo
            C_GetMechanismList C_GetMechanismInfo C_InitToken C_InitPIN C_SetPIN C_OpenSession C_CloseSession
            C_CloseAllSessions C_GetSessionInfo C_GetOperationState C_SetOperationState C_Login C_Logout
            C_CreateObject C_CopyObject C_DestroyObject C_GetObjectSize C_GetAttributeValue C_SetAttributeValue
            C_FindObjectsInit C_FindObjects C_FindObjectsFinal C_EncryptInit C_Encrypt C_EncryptUpdate C_EncryptFinal
            C_DecryptInit C_Decrypt C_DecryptUpdate C_DecryptFinal C_DigestInit C_Digest C_DigestUpdate C_DigestKey
            C_DigestFinal C_SignInit C_Sign""");

    /** {@code CK_C_INITIALIZE_ARGS}. */
    private static final StructLayout INITIALIZE_ARGS = structLayout(
            ADDRESS.withName("CreateMutex"),
            ADDRESS.withName("DestroyMutex"),
            ADDRESS.withName("LockMutex"),
            ADDRESS.withName("UnlockMutex"),
            ULONG.withName("flags"),
            ADDRESS.withName("pReserved"));

    /** {@code CK_TOKEN_INFO}. */
    private static final StructLayout TOKEN_INFO = structLayout(
            sequenceLayout(32, JAVA_BYTE).withName("label"),
            sequenceLayout(32, JAVA_BYTE).withName("manufacturerID"),
            sequenceLayout(16, JAVA_BYTE).withName("model"),
            sequenceLayout(16, JAVA_BYTE).withName("serialNumber"),
            ULONG.withName("flags"),
            sequenceLayout(10, ULONG).withName("countsAndLimits"),
            VERSION.withName("hardwareVersion"),
            VERSION.withName("firmwareVersion"),
            sequenceLayout(16, JAVA_BYTE).withName("utcTime"),
            paddingLayout(4));

    /** {@code CK_ATTRIBUTE}. */
    private static final StructLayout ATTRIBUTE =
            structLayout(ULONG.withName("type"), ADDRESS.withName("pValue"), ULONG.withName("ulValueLen"));

    /** {@code CK_MECHANISM}. */
    private static final StructLayout MECHANISM =
            structLayout(ULONG.withName("mechanism"), ADDRESS.withName("pParameter"), ULONG.withName("ulParameterLen"));

    private static final int RTLD_NOW = 2;
    private static final long OS_LOCKING_OK = 2;
    private static final long SERIAL_SESSION = 4;
    private static final long USER = 1;
    /** Longer than any signature of an Ed25519 or secp256k1 key, so that a wrong key type is recognised. */
    private static final long SIGNATURE_ROOM = 256;

    private static final long OBJECTS_AT_ONCE = 16;
    /** A search needs one object. This limit stops a module that never reports the end of its results. */
    private static final int MOST_OBJECTS = 4096;

    private static final long UNAVAILABLE = -1;

    private final MemorySegment functions;
    /** Linking takes milliseconds, so each function is linked at its first call. */
    private final Map<Call, MethodHandle> linked = new ConcurrentHashMap<>();

    /** @param functions the {@link #FUNCTION_LIST} of the module */
    NativeCryptoki(MemorySegment functions) {
        this.functions = functions;
    }

    /** The functions used here. Each returns a {@code CK_RV}. */
    private enum Call {
        C_Initialize,
        C_Finalize,
        C_GetSlotList,
        C_GetTokenInfo,
        C_OpenSession,
        C_CloseSession,
        C_Login,
        C_GetAttributeValue,
        C_FindObjectsInit,
        C_FindObjects,
        C_FindObjectsFinal,
        C_SignInit,
        C_Sign;

        FunctionDescriptor descriptor() {
            return switch (this) {
                case C_Initialize, C_Finalize -> taking(ADDRESS);
                case C_GetSlotList -> taking(JAVA_BYTE, ADDRESS, ADDRESS);
                case C_GetTokenInfo -> taking(ULONG, ADDRESS);
                case C_OpenSession -> taking(ULONG, ULONG, ADDRESS, ADDRESS, ADDRESS);
                case C_CloseSession, C_FindObjectsFinal -> taking(ULONG);
                case C_Login, C_GetAttributeValue -> taking(ULONG, ULONG, ADDRESS, ULONG);
                case C_FindObjectsInit, C_SignInit -> taking(ULONG, ADDRESS, ULONG);
                case C_FindObjects -> taking(ULONG, ADDRESS, ULONG, ADDRESS);
                case C_Sign -> taking(ULONG, ADDRESS, ULONG, ADDRESS, ADDRESS);
            };
        }
    }

    private static FunctionDescriptor taking(MemoryLayout... parameters) {
        return FunctionDescriptor.of(ULONG, parameters);
    }

    private static StructLayout functionList(String names) {
        return structLayout(Stream.concat(
                        Stream.of(VERSION.withName("version"), paddingLayout(6)),
                        Pattern.compile("\\s").splitAsStream(names).map(ADDRESS::withName))
                .toArray(MemoryLayout[]::new));
    }

    /**
     * Loads a module. It is never unloaded, because many modules do not survive that.
     *
     * @throws KeyUnusableException if it cannot be loaded, or is no PKCS#11 module
     */
    static NativeCryptoki load(Path library) throws KeyUnusableException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment getFunctionList = (MemorySegment) invoke(
                    ofLibc("dlsym", ADDRESS, ADDRESS), open(library, arena), arena.allocateFrom("C_GetFunctionList"));
            MemorySegment list = arena.allocate(ADDRESS);
            if (!getFunctionList.equals(NULL)) {
                MethodHandle function = Linker.nativeLinker().downcallHandle(getFunctionList, taking(ADDRESS));
                check("C_GetFunctionList", (long) invoke(function, list));
            }
            MemorySegment functions = list.get(ADDRESS, 0);
            if (functions.equals(NULL)) {
                throw new KeyUnusableException(library + " is not a PKCS#11 module: correct the `module` setting");
            }
            return new NativeCryptoki(functions.reinterpret(FUNCTION_LIST.byteSize()));
        } catch (CryptokiException e) {
            throw new KeyUnusableException("the PKCS#11 module " + library + ": " + e.getMessage(), e);
        }
    }

    /**
     * Calls dlopen(3). Java's own lookup does not say why it fails. It also binds symbols lazily, so a missing symbol
     * would end the process at some later call.
     */
    private static MemorySegment open(Path library, Arena arena) throws KeyUnusableException {
        MethodHandle dlopen = ofLibc("dlopen", ADDRESS, JAVA_INT);
        MethodHandle dlerror = ofLibc("dlerror");
        // Java may look up symbols during the first call, which would clear the error.
        invoke(dlerror);
        // Without RTLD_GLOBAL: modules have the same names for their functions, so none may see those of another.
        MemorySegment module = (MemorySegment) invoke(dlopen, arena.allocateFrom(library.toString()), RTLD_NOW);
        if (module.equals(NULL)) {
            MemorySegment error = (MemorySegment) invoke(dlerror);
            String reason = error.equals(NULL)
                    ? "unknown error"
                    : error.reinterpret(Long.MAX_VALUE).getString(0);
            throw new KeyUnusableException("the PKCS#11 module " + library + " cannot be loaded (" + reason
                    + "). Install the build for " + System.getProperty("os.arch")
                    + " and its dependencies. To list the dependencies, run `ldd " + library + "`");
        }
        return module;
    }

    /** A function of the C library that returns a pointer. */
    private static MethodHandle ofLibc(String name, MemoryLayout... parameters) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(ADDRESS, parameters));
    }

    @Override
    public void initialize() throws CryptokiException {
        try (Arena arena = Arena.ofConfined()) {
            // The module makes its locks itself.
            MemorySegment arguments = arena.allocate(INITIALIZE_ARGS);
            arguments.set(ULONG, offset(INITIALIZE_ARGS, "flags"), OS_LOCKING_OK);
            call(Call.C_Initialize, arguments);
        }
    }

    @Override
    public void finish() throws CryptokiException {
        call(Call.C_Finalize, NULL);
    }

    @Override
    public List<Token> tokens() throws CryptokiException {
        byte present = 1;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment count = arena.allocate(ULONG);
            // Modules look for new slots only when they are asked for the number alone.
            call(Call.C_GetSlotList, present, NULL, count);
            // Somebody may plug in another token before the next call.
            long room = count.get(ULONG, 0) + OBJECTS_AT_ONCE;
            count.set(ULONG, 0, room);
            MemorySegment slots = arena.allocate(ULONG, room);
            call(Call.C_GetSlotList, present, slots, count);
            List<Token> tokens = new ArrayList<>();
            for (long i = 0; i < count.get(ULONG, 0); i++) {
                token(slots.getAtIndex(ULONG, i), arena.allocate(TOKEN_INFO)).ifPresent(tokens::add);
            }
            return tokens;
        }
    }

    /** Empty for a card that was just pulled out, or that the module does not know: others may be there. */
    private Optional<Token> token(long slot, MemorySegment info) throws CryptokiException {
        try {
            call(Call.C_GetTokenInfo, slot, info);
        } catch (CryptokiException e) {
            if (e.value() == ReturnValue.TOKEN_NOT_PRESENT || e.value() == ReturnValue.TOKEN_NOT_RECOGNIZED) {
                return Optional.empty();
            }
            throw e;
        }
        long flags = info.get(ULONG, offset(TOKEN_INFO, "flags"));
        return Optional.of(new Token(slot, text(info, "label"), text(info, "serialNumber"), flags));
    }

    /** Texts are filled up with blanks; some makers use zeros. */
    private static String text(MemorySegment info, String field) {
        MemorySegment text = info.asSlice(offset(TOKEN_INFO, field), TOKEN_INFO.select(groupElement(field)));
        return new String(text.toArray(JAVA_BYTE), StandardCharsets.UTF_8)
                .replace('\0', ' ')
                .stripTrailing();
    }

    @Override
    public long openSession(long slot) throws CryptokiException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment session = arena.allocate(ULONG);
            call(Call.C_OpenSession, slot, SERIAL_SESSION, NULL, NULL, session);
            return session.get(ULONG, 0);
        }
    }

    @Override
    public void closeSession(long session) throws CryptokiException {
        call(Call.C_CloseSession, session);
    }

    @Override
    public void login(long session, byte[] pin) throws CryptokiException {
        try (Arena arena = Arena.ofConfined()) {
            login(session, pin, arena);
        }
    }

    /** Wipes the copy of the PIN, because an arena frees its memory without clearing it. */
    void login(long session, byte[] pin, Arena arena) throws CryptokiException {
        MemorySegment copy = arena.allocateFrom(JAVA_BYTE, pin);
        try {
            call(Call.C_Login, session, USER, copy, copy.byteSize());
        } finally {
            copy.fill((byte) 0);
        }
    }

    @Override
    public List<Long> find(long session, List<Attribute> attributes) throws CryptokiException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment template = arena.allocate(ATTRIBUTE, attributes.size());
            for (int i = 0; i < attributes.size(); i++) {
                Attribute attribute = attributes.get(i);
                describe(
                        template.asSlice(ATTRIBUTE.scale(0, i), ATTRIBUTE),
                        attribute.type(),
                        arena.allocateFrom(JAVA_BYTE, attribute.value()));
            }
            call(Call.C_FindObjectsInit, session, template, (long) attributes.size());
            try {
                return found(session, arena);
            } finally {
                call(Call.C_FindObjectsFinal, session);
            }
        }
    }

    private List<Long> found(long session, Arena arena) throws CryptokiException {
        List<Long> objects = new ArrayList<>();
        MemorySegment some = arena.allocate(ULONG, OBJECTS_AT_ONCE);
        MemorySegment count = arena.allocate(ULONG);
        do {
            call(Call.C_FindObjects, session, some, OBJECTS_AT_ONCE, count);
            for (long i = 0; i < count.get(ULONG, 0); i++) {
                objects.add(some.getAtIndex(ULONG, i));
            }
        } while (count.get(ULONG, 0) > 0 && objects.size() < MOST_OBJECTS);
        return objects;
    }

    @Override
    public Optional<byte[]> attribute(long session, long object, long type) throws CryptokiException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment attribute = arena.allocate(ATTRIBUTE);
            describe(attribute, type, NULL);
            call(Call.C_GetAttributeValue, session, object, attribute, 1L);
            long length = attribute.get(ULONG, offset(ATTRIBUTE, "ulValueLen"));
            if (length == UNAVAILABLE || length == 0) {
                return Optional.empty();
            }
            MemorySegment value = arena.allocate(length);
            describe(attribute, type, value);
            call(Call.C_GetAttributeValue, session, object, attribute, 1L);
            return Optional.of(value.toArray(JAVA_BYTE));
        } catch (CryptokiException e) {
            if (e.value() == ReturnValue.ATTRIBUTE_SENSITIVE || e.value() == ReturnValue.ATTRIBUTE_TYPE_INVALID) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static void describe(MemorySegment attribute, long type, MemorySegment value) {
        attribute.set(ULONG, offset(ATTRIBUTE, "type"), type);
        attribute.set(ADDRESS, offset(ATTRIBUTE, "pValue"), value);
        attribute.set(ULONG, offset(ATTRIBUTE, "ulValueLen"), value.byteSize());
    }

    @Override
    public byte[] sign(long session, long mechanism, long key, byte[] message) throws CryptokiException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment description = arena.allocate(MECHANISM);
            description.set(ULONG, offset(MECHANISM, "mechanism"), mechanism);
            // Modules refuse a null pointer, also for an empty message.
            MemorySegment text = arena.allocate(message.length + 1L).copyFrom(MemorySegment.ofArray(message));
            MemorySegment signature = arena.allocate(SIGNATURE_ROOM);
            MemorySegment length = arena.allocateFrom(ULONG, SIGNATURE_ROOM);
            call(Call.C_SignInit, session, description, key);
            call(Call.C_Sign, session, text, (long) message.length, signature, length);
            return signature.asSlice(0, length.get(ULONG, 0)).toArray(JAVA_BYTE);
        }
    }

    private static long offset(StructLayout struct, String field) {
        return struct.byteOffset(groupElement(field));
    }

    private void call(Call function, Object... arguments) throws CryptokiException {
        // The address is read at each call, because a module may complete its list when it is initialised.
        MemorySegment address = functions.get(ADDRESS, offset(FUNCTION_LIST, function.name()));
        MethodHandle handle =
                linked.computeIfAbsent(function, _ -> Linker.nativeLinker().downcallHandle(function.descriptor()));
        Object[] all = Stream.concat(Stream.of(address), Stream.of(arguments)).toArray();
        check(function.name(), (long) invoke(handle, all));
    }

    private static Object invoke(MethodHandle function, Object... arguments) {
        try {
            return function.invokeWithArguments(arguments);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError("a C function throws no checked exception", e);
        }
    }

    private static void check(String function, long code) throws CryptokiException {
        if (code != ReturnValue.OK.code()) {
            throw new CryptokiException(function, code);
        }
    }
}
