package io.raftkms.signer.devices.pkcs11;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.Secp256k1;
import io.raftkms.protocol.SignatureVerifier;
import io.raftkms.signer.config.KeySettings.Pkcs11Settings;
import io.raftkms.signer.devices.DeviceEcdsa;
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
        return new KeyTraits("a PKCS#11 device", largestMessage, !type().onSecp256k1(), DEADLINE, TEST_EVERY);
    }

    @Override
    public KeyType type() {
        return settings.type();
    }

    @Override
    public ConsensusPublicKey open() throws KeyUnusableException {
        close();
        boolean found = false;
        try {
            session = Pkcs11Session.open(modules.at(settings.module()), settings.token());
            session.login(settings.module(), settings.pinFile(), secrets, notes);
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
            // Votes and digests are shorter: such an answer to one says nothing about the device.
            if (!type().onSecp256k1() && bytes.size() > Reservation.MAX_SIGN_BYTES) {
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
        byte[] input = input(type(), bytes);
        return signature(key.publicKey(), input, session.sign(key.mechanism(), key.handle(), input));
    }

    /** What the device gets in order to sign these bytes. */
    private static byte[] input(KeyType type, ByteString bytes) {
        return type.onSecp256k1() ? Secp256k1.digest(type, bytes.toByteArray()) : bytes.toByteArray();
    }

    /** The device's answer as a node expects it. */
    private static ByteString signature(ConsensusPublicKey key, byte[] input, byte[] answer) {
        return key.type().onSecp256k1() ? DeviceEcdsa.ofHalves(key, input, answer) : ByteString.copyFrom(answer);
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
        private record Proof(long mechanism, ByteString answer) {}

        /**
         * Finds the key, and lets it sign once: a token can have several public keys of the same name, or none, and only a
         * signature shows which one belongs to it.
         *
         * @throws KeyUnusableException if there is no such key, or more than one, or its public key is unknown
         */
        static SigningKey find(Pkcs11Session session, Pkcs11Settings settings)
                throws KeyUnusableException, CryptokiException {
            long key = privateKey(session, settings);
            KeyType type = settings.type();
            requireCurve(session, key, type);
            byte[] input = input(type, VerifiedKey.SELF_TEST);
            Proof proof = proof(session, key, type, input);
            Set<ConsensusPublicKey> candidates = shown(session, key, type);
            settings.publicKey().ifPresent(candidates::add);
            for (ConsensusPublicKey candidate : candidates) {
                ByteString signature =
                        signature(candidate, input, proof.answer().toByteArray());
                if (SignatureVerifier.of(candidate).verifies(VerifiedKey.SELF_TEST, signature)) {
                    return new SigningKey(key, proof.mechanism(), candidate);
                }
            }
            throw new KeyUnusableException(
                    settings.publicKey().isPresent()
                            ? "signatures from key " + name(session, key) + " do not verify with `public_key` or"
                                    + " with any public key on the token: correct `public_key`, `label` or `id`"
                            : "the token has no public key for key " + name(session, key) + ": set `public_key` ("
                                    + 2 * type.publicKeyBytes() + " hexadecimal digits)");
        }

        /** Asks before the key signs: not every module survives a mechanism that does not fit the key. */
        private static void requireCurve(Pkcs11Session session, long key, KeyType type)
                throws KeyUnusableException, CryptokiException {
            Optional<Curve> curve;
            try {
                curve = session.attribute(key, Attribute.EC_PARAMS).flatMap(Curve::of);
            } catch (CryptokiException _) {
                // The first signature shows whether the key fits.
                return;
            }
            if (curve.isPresent() && curve.get() != Curve.of(type)) {
                throw new KeyUnusableException(noSignature(session, key, type) + "it uses the curve "
                        + curve.get().label + ", but `algorithm` is \"" + type + "\"; "
                        + curve.get().advice());
            }
        }

        private static Proof proof(Pkcs11Session session, long key, KeyType type, byte[] input)
                throws KeyUnusableException, CryptokiException {
            try {
                return proof(session, key, type.onSecp256k1() ? Cryptoki.ECDSA : Cryptoki.EDDSA, input);
            } catch (CryptokiException e) {
                if (type == KeyType.ED25519 && e.value() == ReturnValue.MECHANISM_INVALID) {
                    try {
                        return proof(session, key, Cryptoki.EDDSA_OF_LUNA, input);
                    } catch (CryptokiException _) {
                        // The first answer says more.
                    }
                }
                // Not every module says so if the key is of another type.
                throw new KeyUnusableException(noSignature(session, key, type) + e.getMessage(), e);
            }
        }

        private static Proof proof(Pkcs11Session session, long key, long mechanism, byte[] input)
                throws CryptokiException {
            return new Proof(mechanism, ByteString.copyFrom(session.sign(mechanism, key, input)));
        }

        private static String noSignature(Pkcs11Session session, long key, KeyType type) throws CryptokiException {
            return "the key " + name(session, key) + " cannot create " + Curve.of(type).label + " signatures: ";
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
                return found.getFirst();
            }
            if (found.size() > 1) {
                throw new KeyUnusableException("several keys match: " + names(session, found)
                        + ". Set both `label` and `id`, or delete the keys that you do not need");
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
        private static Set<ConsensusPublicKey> shown(Pkcs11Session session, long key, KeyType type)
                throws CryptokiException {
            List<Attribute> same = new ArrayList<>(List.of(Attribute.ofClass(Attribute.PUBLIC_KEY)));
            session.attribute(key, Attribute.ID).ifPresent(id -> same.add(new Attribute(Attribute.ID, id)));
            List<Long> objects = new ArrayList<>(session.find(same));
            objects.add(key);
            Set<ConsensusPublicKey> keys = new LinkedHashSet<>();
            for (long object : objects) {
                for (long attribute : List.of(Attribute.EC_POINT, Attribute.PUBLIC_KEY_INFO)) {
                    session.attribute(object, attribute)
                            .flatMap(shown -> PublicKeyForms.read(type, shown))
                            .ifPresent(keys::add);
                }
            }
            return keys;
        }
    }

    /** The curves that keys in devices usually have. */
    private enum Curve {
        ED25519("Ed25519", "06032b6570", "130c656477617264733235353139"),
        SECP256K1("secp256k1", "06052b8104000a"),
        P256("P-256", "06082a8648ce3d030107"),
        P384("P-384", "06052b81040022"),
        P521("P-521", "06052b81040023");

        private final String label;
        private final String parameters;

        /** @param parameters its forms in {@code CKA_EC_PARAMS}: an object identifier or a name, in DER */
        Curve(String label, String... parameters) {
            this.label = label;
            this.parameters = String.join("|", parameters);
        }

        static Curve of(KeyType type) {
            return type.onSecp256k1() ? SECP256K1 : ED25519;
        }

        /** Empty for another curve, and for one that is given by its numbers. */
        static Optional<Curve> of(byte[] shown) {
            String hex = HexFormat.of().formatHex(shown);
            return Stream.of(values())
                    .filter(curve -> hex.matches(curve.parameters))
                    .findFirst();
        }

        /** What to do if a key has this curve, and another one is configured. */
        String advice() {
            return switch (this) {
                case ED25519 -> "remove `algorithm`, or choose a different key";
                case SECP256K1 -> DeviceEcdsa.SET_ALGORITHM;
                case P256, P384, P521 -> "validator keys do not use that curve: choose a different key";
            };
        }
    }

    /** Public keys as devices show them. The standard changed its mind, and its makers read it differently. */
    static final class PublicKeyForms {
        /** What stands before the 32 bytes of Ed25519: nothing, an octet string, a bit string, or a SubjectPublicKeyInfo. */
        private static final ByteString[] PREFIXES = Stream.of("", "0420", "032100", "302a300506032b6570032100")
                .map(hex -> ByteString.copyFrom(HexFormat.of().parseHex(hex)))
                .toArray(ByteString[]::new);

        private static final byte OCTET_STRING = 4;

        private PublicKeyForms() {}

        /** Empty for the key of another type. */
        static Optional<ConsensusPublicKey> read(KeyType type, byte[] shown) {
            ByteString bytes = ByteString.copyFrom(shown);
            return type.onSecp256k1() ? secp256k1(type, bytes) : ed25519(bytes);
        }

        /** A point, compressed or not: bare, in an octet string, or in a SubjectPublicKeyInfo. */
        private static Optional<ConsensusPublicKey> secp256k1(KeyType type, ByteString bytes) {
            boolean wrapped =
                    bytes.size() > 2 && bytes.byteAt(0) == OCTET_STRING && bytes.byteAt(1) == bytes.size() - 2;
            // An uncompressed point also begins with 4, so it is tried first.
            return Secp256k1.ofPoint(type, bytes.toByteArray())
                    .or(() ->
                            wrapped ? Secp256k1.ofPoint(type, bytes.substring(2).toByteArray()) : Optional.empty())
                    .or(() -> DeviceEcdsa.ofKeyInfo(type, bytes));
        }

        private static Optional<ConsensusPublicKey> ed25519(ByteString bytes) {
            for (ByteString prefix : PREFIXES) {
                if (bytes.startsWith(prefix) && bytes.size() == prefix.size() + KeyType.ED25519.publicKeyBytes()) {
                    return Optional.of(new ConsensusPublicKey(KeyType.ED25519, bytes.substring(prefix.size())));
                }
            }
            return Optional.empty();
        }
    }
}
