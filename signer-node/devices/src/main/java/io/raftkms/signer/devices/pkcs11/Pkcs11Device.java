package io.raftkms.signer.devices.pkcs11;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.Ed25519Verifier;
import io.raftkms.protocol.KeyType;
import io.raftkms.signer.config.KeySettings.Pkcs11Settings;
import io.raftkms.signer.devices.DeviceNotes;
import io.raftkms.signer.devices.KeyDevice;
import io.raftkms.signer.devices.pkcs11.Cryptoki.Attribute;
import io.raftkms.signer.devices.pkcs11.Cryptoki.CryptokiException;
import io.raftkms.signer.devices.pkcs11.Cryptoki.ReturnValue;
import io.raftkms.signer.devices.pkcs11.Pkcs11Module.Pkcs11Session;
import io.raftkms.signer.signing.keys.ConsensusKey.KeyTraits;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A key in a device that has a PKCS#11 module. */
public final class Pkcs11Device implements KeyDevice {
    /** The slowest devices need 0.1 to 0.2 s. */
    private static final Duration DEADLINE = Duration.ofSeconds(1);

    private static final Duration TEST_EVERY = Duration.ofSeconds(10);

    private final Pkcs11Settings settings;
    private final SecretFile secrets;
    private final DeviceNotes notes;
    private final Modules modules;
    /** What devices sign at most differs, and is known only after one has refused. */
    private volatile int largestMessage = Integer.MAX_VALUE;
    /** Both null without a session. */
    private Pkcs11Session session;

    private SigningKey key;

    /** Where modules come from. */
    interface Modules {
        Pkcs11Module at(Path library) throws KeyUnusableException;
    }

    /**
     * @param secrets reads the PIN
     * @param notes of refused PINs
     */
    public Pkcs11Device(Pkcs11Settings settings, SecretFile secrets, DeviceNotes notes) {
        this(settings, secrets, notes, Pkcs11Module::at);
    }

    Pkcs11Device(Pkcs11Settings settings, SecretFile secrets, DeviceNotes notes, Modules modules) {
        this.settings = settings;
        this.secrets = secrets;
        this.notes = notes;
        this.modules = modules;
    }

    @Override
    public KeyTraits traits() {
        return new KeyTraits("a PKCS#11 device", largestMessage, true, DEADLINE, TEST_EVERY);
    }

    @Override
    public ConsensusPublicKey open() throws KeyUnusableException {
        close();
        boolean found = false;
        try {
            session = Pkcs11Session.open(modules.at(settings.module()), settings.token());
            session.login(settings.pinFile(), secrets, notes);
            key = SigningKey.find(session, settings);
            found = true;
            return key.publicKey();
        } catch (KeyUnusableException | CryptokiException e) {
            throw failure(e);
        } finally {
            if (!found) {
                close();
            }
        }
    }

    @Override
    public ByteString sign(ByteString bytes) throws KeyUnusableException {
        if (session == null) {
            throw failure(new KeyUnusableException("there is no session"));
        }
        try {
            return signNow(bytes);
        } catch (CryptokiException e) {
            // Votes are shorter: such an answer to one says nothing about the device.
            if (bytes.size() > Reservation.MAX_SIGN_BYTES) {
                if (e.value() == ReturnValue.DATA_LEN_RANGE) {
                    throw tooLong(bytes, e);
                }
                if (e.value().mayBeLengthError()) {
                    return signAgain(bytes);
                }
            }
            throw failure(e);
        }
    }

    /**
     * For a code that can mean several things: the length is to blame if the key signs only a short text, as opening
     * does.
     */
    private ByteString signAgain(ByteString bytes) throws KeyUnusableException {
        open();
        try {
            return signNow(bytes);
        } catch (CryptokiException e) {
            throw e.value().mayBeLengthError() ? tooLong(bytes, e) : failure(e);
        }
    }

    private ByteString signNow(ByteString bytes) throws CryptokiException {
        return ByteString.copyFrom(session.sign(key.mechanism(), key.handle(), bytes.toByteArray()));
    }

    private KeyUnusableException tooLong(ByteString bytes, CryptokiException cause) {
        largestMessage = Math.min(largestMessage, bytes.size() - 1);
        return failure(new KeyUnusableException(ReturnValue.DATA_LEN_RANGE.meaning(), cause));
    }

    private KeyUnusableException failure(Exception cause) {
        return new KeyUnusableException("PKCS#11 token \"" + settings.token() + "\": " + cause.getMessage(), cause);
    }

    @Override
    public void close() {
        if (session != null) {
            session.close();
        }
        session = null;
        key = null;
    }

    @Override
    public String toString() {
        return "Pkcs11Device[" + settings.token() + ", " + settings.name() + "]";
    }

    /**
     * The private key that the configuration names, in a session.
     *
     * @param handle of the private key
     * @param mechanism with which it signs
     * @param publicKey under which its signatures verify
     */
    record SigningKey(long handle, long mechanism, ConsensusPublicKey publicKey) {
        private record Proof(long mechanism, ByteString signature) {}

        /**
         * Finds the key, and lets it sign once: a token can have several public keys of the same name, or none, and only a
         * signature shows which one belongs to it.
         *
         * @throws KeyUnusableException if there is no such key, or more than one, or its public key is unknown
         */
        static SigningKey find(Pkcs11Session session, Pkcs11Settings settings)
                throws KeyUnusableException, CryptokiException {
            long key = privateKey(session, settings);
            Proof proof = proof(session, key);
            Set<ConsensusPublicKey> candidates = shown(session, key);
            settings.publicKey().ifPresent(candidates::add);
            for (ConsensusPublicKey candidate : candidates) {
                if (new Ed25519Verifier(candidate).verifies(VerifiedKey.SELF_TEST, proof.signature())) {
                    return new SigningKey(key, proof.mechanism(), candidate);
                }
            }
            throw new KeyUnusableException(
                    settings.publicKey().isPresent()
                            ? "signatures of the key " + name(session, key)
                                    + " do not verify under `public_key`, nor under"
                                    + " any public key that the token shows: correct `public_key`, `label` or `id`"
                            : "the token shows no public key for the key " + name(session, key)
                                    + ": write it into `public_key`, as 64 hexadecimal digits");
        }

        private static Proof proof(Pkcs11Session session, long key) throws KeyUnusableException, CryptokiException {
            try {
                return proof(session, key, Cryptoki.EDDSA);
            } catch (CryptokiException e) {
                if (e.value() == ReturnValue.MECHANISM_INVALID) {
                    try {
                        return proof(session, key, Cryptoki.EDDSA_OF_LUNA);
                    } catch (CryptokiException notLuna) {
                        // The first answer says more.
                    }
                }
                // Not every module says so if the key is of another type.
                throw new KeyUnusableException(
                        "the key " + name(session, key) + " gives no Ed25519 signature: " + e.getMessage(), e);
            }
        }

        private static Proof proof(Pkcs11Session session, long key, long mechanism) throws CryptokiException {
            return new Proof(
                    mechanism, ByteString.copyFrom(session.sign(mechanism, key, VerifiedKey.SELF_TEST.toByteArray())));
        }

        private static long privateKey(Pkcs11Session session, Pkcs11Settings settings)
                throws KeyUnusableException, CryptokiException {
            List<Attribute> wanted = new ArrayList<>(List.of(Attribute.ofClass(Attribute.PRIVATE_KEY)));
            settings.label()
                    .ifPresent(label ->
                            wanted.add(new Attribute(Attribute.LABEL, label.getBytes(StandardCharsets.UTF_8))));
            settings.id().ifPresent(id -> wanted.add(new Attribute(Attribute.ID, id.toByteArray())));
            List<Long> found = session.find(wanted);
            if (found.size() == 1) {
                return found.get(0);
            }
            if (found.size() > 1) {
                throw new KeyUnusableException("several keys fit, " + names(session, found)
                        + ": give both `label` and `id`, or delete what is not needed");
            }
            List<Long> others = session.find(List.of(Attribute.ofClass(Attribute.PRIVATE_KEY)));
            throw new KeyUnusableException(
                    others.isEmpty()
                            ? "the token has no private key: create or import one"
                            : "the token has no such private key, only " + names(session, others)
                                    + ": correct `label` or `id`");
        }

        private static String names(Pkcs11Session session, List<Long> keys) throws CryptokiException {
            List<String> names = new ArrayList<>();
            for (long key : keys) {
                names.add(name(session, key));
            }
            return String.join(", ", names);
        }

        private static String name(Pkcs11Session session, long key) throws CryptokiException {
            String label = session.attribute(key, Attribute.LABEL)
                    .map(text -> new String(text, StandardCharsets.UTF_8))
                    .orElse("");
            String id = session.attribute(key, Attribute.ID)
                    .map(HexFormat.of()::formatHex)
                    .orElse("none");
            return "\"" + label + "\" (id " + id + ")";
        }

        /** The public keys that may belong to the private key: of the objects with the same id, and of itself. */
        private static Set<ConsensusPublicKey> shown(Pkcs11Session session, long key) throws CryptokiException {
            List<Attribute> same = new ArrayList<>(List.of(Attribute.ofClass(Attribute.PUBLIC_KEY)));
            session.attribute(key, Attribute.ID).ifPresent(id -> same.add(new Attribute(Attribute.ID, id)));
            List<Long> objects = new ArrayList<>(session.find(same));
            objects.add(key);
            Set<ConsensusPublicKey> keys = new LinkedHashSet<>();
            for (long object : objects) {
                for (long type : List.of(Attribute.EC_POINT, Attribute.PUBLIC_KEY_INFO)) {
                    Optional<ConsensusPublicKey> shown =
                            session.attribute(object, type).flatMap(PublicKeyForms::read);
                    shown.ifPresent(keys::add);
                }
            }
            return keys;
        }
    }

    /** Ed25519 public keys as devices show them. The standard changed its mind, and its makers read it differently. */
    static final class PublicKeyForms {
        /** What stands before the 32 bytes: nothing, an octet string, a bit string, or a SubjectPublicKeyInfo. */
        private static final ByteString[] PREFIXES = Stream.of("", "0420", "032100", "302a300506032b6570032100")
                .map(hex -> ByteString.copyFrom(HexFormat.of().parseHex(hex)))
                .toArray(ByteString[]::new);

        private PublicKeyForms() {}

        /** Empty for the key of another type. */
        static Optional<ConsensusPublicKey> read(byte[] shown) {
            ByteString bytes = ByteString.copyFrom(shown);
            for (ByteString prefix : PREFIXES) {
                if (bytes.startsWith(prefix) && bytes.size() == prefix.size() + KeyType.ED25519.publicKeyBytes()) {
                    return Optional.of(new ConsensusPublicKey(KeyType.ED25519, bytes.substring(prefix.size())));
                }
            }
            return Optional.empty();
        }
    }
}
