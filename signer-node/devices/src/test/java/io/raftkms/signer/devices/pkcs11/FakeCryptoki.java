package io.raftkms.signer.devices.pkcs11;

import com.google.protobuf.ByteString;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.devices.pkcs11.Cryptoki.Attribute;
import io.raftkms.signer.devices.pkcs11.Cryptoki.CryptokiException;
import io.raftkms.signer.devices.pkcs11.Cryptoki.Token;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;

/** A module with one token, whose faults a test controls. It keeps the rules of the standard about sessions and PINs. */
final class FakeCryptoki implements Cryptoki {
    static final String LABEL = "fake token";
    static final String PIN = "code-of-the-token";
    private static final long SLOT = 5;
    private static final long INITIALIZED = 0x400;

    /** What a function returns from now on, by its name in C. */
    final Map<String, Long> failures = new HashMap<>();

    /** PINs that somebody tried, right or wrong. */
    final List<String> tried = new ArrayList<>();

    final List<Token> others = new ArrayList<>();
    private final Map<Long, Stored> objects = new LinkedHashMap<>();
    private final Set<Long> sessions = new HashSet<>();
    volatile CountDownLatch hanging = new CountDownLatch(0);
    volatile boolean removed;
    /** Longer messages are refused with this code. */
    int largestMessage = Integer.MAX_VALUE;

    long tooLong = 0x21;
    /** Whether the length was not the reason. */
    boolean refusesOnce;

    /** The only one that the key takes. */
    long mechanism = EDDSA;

    long flags = INITIALIZED;
    int initialized;
    private boolean running;
    private boolean loggedIn;
    private long lastHandle;

    private record Stored(RecordedKey key, Map<Long, byte[]> attributes) {}

    /** A private key alone, without its public key. */
    void addPrivateKey(RecordedKey key, String label, int id) {
        add(key, Attribute.PRIVATE_KEY, label, id);
    }

    void addPublicKey(RecordedKey key, String label, int id) {
        add(key, Attribute.PUBLIC_KEY, label, id)
                .put(Attribute.EC_POINT, key.publicKey().bytes().toByteArray());
    }

    private Map<Long, byte[]> add(RecordedKey key, long objectClass, String label, int id) {
        Map<Long, byte[]> attributes = new HashMap<>();
        attributes.put(Attribute.CLASS, Attribute.ofClass(objectClass).value());
        attributes.put(Attribute.LABEL, label.getBytes(StandardCharsets.UTF_8));
        attributes.put(Attribute.ID, new byte[] {(byte) id});
        objects.put(++lastHandle, new Stored(key, attributes));
        return attributes;
    }

    /** As when the device was plugged out and in. */
    synchronized void forgetSessions() {
        sessions.clear();
        loggedIn = false;
    }

    synchronized int sessions() {
        return sessions.size();
    }

    synchronized boolean isRunning() {
        return running;
    }

    @Override
    public synchronized void initialize() throws CryptokiException {
        answer("C_Initialize");
        if (running) {
            throw new CryptokiException("C_Initialize", 0x191);
        }
        running = true;
        initialized++;
    }

    @Override
    public synchronized void finish() {
        running = false;
        forgetSessions();
    }

    @Override
    public synchronized List<Token> tokens() throws CryptokiException {
        answer("C_GetSlotList");
        List<Token> tokens = new ArrayList<>(others);
        if (!removed) {
            tokens.add(new Token(SLOT, LABEL, "0001", flags));
        }
        return tokens;
    }

    @Override
    public synchronized long openSession(long slot) throws CryptokiException {
        answer("C_OpenSession");
        sessions.add(++lastHandle);
        return lastHandle;
    }

    @Override
    public synchronized void closeSession(long session) throws CryptokiException {
        inSession("C_CloseSession", session);
        sessions.remove(session);
        loggedIn &= !sessions.isEmpty();
    }

    @Override
    public synchronized void login(long session, byte[] pin) throws CryptokiException {
        inSession("C_Login", session);
        if (loggedIn) {
            throw new CryptokiException("C_Login", 0x100);
        }
        tried.add(new String(pin, StandardCharsets.UTF_8));
        if (!tried.get(tried.size() - 1).equals(PIN)) {
            flags |= 0x20000;
            throw new CryptokiException("C_Login", 0xA0);
        }
        flags = INITIALIZED;
        loggedIn = true;
    }

    @Override
    public synchronized List<Long> find(long session, List<Attribute> attributes) throws CryptokiException {
        inSession("C_FindObjectsInit", session);
        return objects.entrySet().stream()
                .filter(object -> attributes.stream()
                        .allMatch(wanted -> Arrays.equals(
                                wanted.value(), object.getValue().attributes().get(wanted.type()))))
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public synchronized Optional<byte[]> attribute(long session, long object, long type) throws CryptokiException {
        inSession("C_GetAttributeValue", session);
        return Optional.ofNullable(objects.get(object).attributes().get(type));
    }

    @Override
    public byte[] sign(long session, long with, long key, byte[] message) throws CryptokiException {
        if (with != mechanism) {
            throw new CryptokiException("C_SignInit", 0x70);
        }
        try {
            hanging.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        synchronized (this) {
            inSession("C_Sign", session);
            if (message.length > largestMessage) {
                largestMessage = refusesOnce ? Integer.MAX_VALUE : largestMessage;
                throw new CryptokiException("C_Sign", tooLong);
            }
            return objects.get(key)
                    .key()
                    .sign(ByteString.copyFrom(message), Duration.ofSeconds(1))
                    .join()
                    .toByteArray();
        }
    }

    private void inSession(String function, long session) throws CryptokiException {
        answer(function);
        if (!running || !sessions.contains(session)) {
            throw new CryptokiException(function, running ? 0xB3 : 0x190);
        }
        if (removed) {
            throw new CryptokiException(function, 0x32);
        }
    }

    private void answer(String function) throws CryptokiException {
        if (failures.containsKey(function)) {
            throw new CryptokiException(function, failures.get(function));
        }
    }
}
