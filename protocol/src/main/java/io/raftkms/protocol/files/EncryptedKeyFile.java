package io.raftkms.protocol.files;

import static java.util.Map.entry;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.KeyText.Base64Text;
import io.raftkms.protocol.files.KeyText.ForeignText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.EncryptedPrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.EncryptionScheme;
import org.bouncycastle.asn1.pkcs.KeyDerivationFunc;
import org.bouncycastle.asn1.pkcs.PBES2Parameters;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.crypto.engines.AESEngine;
import org.bouncycastle.crypto.generators.SCrypt;
import org.bouncycastle.crypto.modes.CBCBlockCipher;
import org.bouncycastle.crypto.modes.CBCModeCipher;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;

/**
 * An encrypted PKCS#8 key in PEM format, as written by {@code openssl pkcs8 -topk8 -scrypt -v2 aes-256-cbc}. AES-CBC
 * does not detect modifications. Therefore raftkms writes the public key on a line above the PEM block, and compares it
 * with the decrypted key. OpenSSL ignores that line. Equal files result in equal objects.
 *
 * <p>OpenSSL can use only the files of Ed25519 keys. All other key types share an algorithm identifier that is specific
 * to raftkms, and the public key line states the type.
 *
 * @param ciphertext one or more complete blocks
 * @param publicKey empty for a file written by OpenSSL
 */
public record EncryptedKeyFile(ScryptAes encryption, ByteString ciphertext, Optional<ConsensusPublicKey> publicKey) {
    private static final String LABEL = "ENCRYPTED PRIVATE KEY";
    private static final String BEGIN = "-----BEGIN " + LABEL + "-----";
    private static final String END = "-----END " + LABEL + "-----";
    private static final String PUBLIC_KEY = "Public key: ";
    private static final Pattern PUBLIC_KEY_LINE = Pattern.compile(PUBLIC_KEY + "((?:\\w+:)?)([^\\s\\\\]*)");
    private static final PemBlocks BLOCKS = new PemBlocks("key", LABEL);
    private static final int LINE = 64;

    /** Returns whether the content looks like an encrypted key, even if it is damaged. */
    public static boolean isEncryptedKey(byte[] content) {
        return ForeignText.indexOf(content, ("BEGIN " + LABEL).getBytes(StandardCharsets.US_ASCII)) >= 0;
    }

    /** Encrypts a key. The caller keeps ownership of the key. */
    public static EncryptedKeyFile of(SecretSeed seed, Passphrase passphrase, SecureRandom random) {
        return of(seed, ShareLock.random(passphrase, random), random);
    }

    /**
     * Encrypts a key with the salt of the lock. Do not use the same lock for share files, which use a different cipher.
     */
    public static EncryptedKeyFile of(SecretSeed seed, ShareLock lock, SecureRandom random) {
        ScryptAes encryption = ScryptAes.usual(lock.salt(), random);
        byte[] plain = seed.type() == KeyType.ED25519 ? Ed25519Pkcs8.encode(seed) : OtherPkcs8.encode(seed);
        try {
            return new EncryptedKeyFile(
                    encryption,
                    ByteString.copyFrom(encryption.apply(true, plain, lock.key())),
                    Optional.of(seed.publicKey()));
        } finally {
            Arrays.fill(plain, (byte) 0);
        }
    }

    /**
     * Parses the file without decrypting the key.
     *
     * @throws FileFormatException if the file is truncated or damaged, uses an unsupported algorithm, or would be too
     *     expensive to decrypt
     */
    public static EncryptedKeyFile parse(byte[] content) throws FileFormatException {
        FileKind.ENCRYPTED_KEY.check(content);
        byte[] der = firstBlock(content);
        try {
            EncryptedPrivateKeyInfo info = EncryptedPrivateKeyInfo.getInstance(ASN1Primitive.fromByteArray(der));
            ScryptAes encryption = ScryptAes.of(info.getEncryptionAlgorithm());
            ByteString ciphertext = ByteString.copyFrom(info.getEncryptedData());
            if (ciphertext.isEmpty() || ciphertext.size() % ScryptAes.BLOCK != 0) {
                throw damaged("a truncated key");
            }
            return new EncryptedKeyFile(encryption, ciphertext, publicKey(SavedText.text(content)));
        } catch (IOException | RuntimeException _) {
            // Bouncy Castle has no specific exception for input that it cannot parse.
            throw damaged("damaged content inside the base64 text");
        }
    }

    private static byte[] firstBlock(byte[] content) throws FileFormatException {
        try {
            return BLOCKS.in(content).stream()
                    .findFirst()
                    .orElseThrow(() -> damaged("a file without an encrypted key"));
        } catch (IllegalArgumentException e) {
            throw damaged(e.getMessage());
        }
    }

    private static Optional<ConsensusPublicKey> publicKey(String text) throws FileFormatException {
        Matcher line = PUBLIC_KEY_LINE.matcher(text).region(0, Math.max(0, text.indexOf(LABEL)));
        if (!line.find()) {
            return Optional.empty();
        }
        String digits = HexFormat.of().formatHex(decoded(line.group(2)));
        return Optional.of(ConsensusPublicKey.ofHex(line.group(1) + digits));
    }

    private static byte[] decoded(String base64) throws FileFormatException {
        return Base64Text.decode(base64.getBytes(StandardCharsets.ISO_8859_1))
                .orElseThrow(() -> damaged("text that is not base64"));
    }

    private static FileFormatException wrongPassphrase() {
        return new FileFormatException(
                FileKind.ENCRYPTED_KEY,
                FileProblem.WRONG_PASSPHRASE,
                "",
                "a wrong passphrase",
                "the passphrase that was used to encrypt the file");
    }

    static FileFormatException damaged(String found) {
        return new FileFormatException(
                FileKind.ENCRYPTED_KEY,
                FileProblem.MALFORMED,
                "",
                found,
                "an intact encrypted private key in PEM" + " format");
    }

    /**
     * Decrypts the key. This takes up to 32 MiB of memory.
     *
     * @return the secret, which the caller destroys
     * @throws FileFormatException with {@link FileProblem#WRONG_PASSPHRASE} if the passphrase is wrong, with
     *     {@link FileProblem#UNSUPPORTED_KEY} if the key type is unsupported, and with a different problem if the file
     *     was modified
     */
    public SecretSeed open(Passphrase passphrase) throws FileFormatException {
        return parsed(encryption.decrypt(ciphertext, passphrase));
    }

    /**
     * Returns the salt if a {@link ShareLock} can decrypt this file. Returns empty if the file uses different scrypt
     * cost parameters, which OpenSSL allows.
     */
    public Optional<ByteString> lockSalt() {
        return Optional.of(encryption.salt()).filter(_ -> encryption.hasUsualCost());
    }

    /** Like {@link #open(Passphrase)}, but avoids the slow key derivation by using the lock for {@link #lockSalt}. */
    public SecretSeed open(ShareLock lock) throws FileFormatException {
        return parsed(encryption.apply(false, ciphertext.toByteArray(), lock.key()));
    }

    private SecretSeed parsed(byte[] plain) throws FileFormatException {
        try {
            KeyType type = publicKey.map(ConsensusPublicKey::type).orElse(KeyType.ED25519);
            SecretSeed seed = type == KeyType.ED25519 ? Ed25519Pkcs8.parse(plain) : OtherPkcs8.parse(type, plain);
            if (publicKey.isPresent() && !publicKey.get().equals(seed.publicKey())) {
                seed.destroy();
                throw damaged("a private key that does not match the public key in the file");
            }
            return seed;
        } finally {
            Arrays.fill(plain, (byte) 0);
        }
    }

    /** The content of the file. */
    public byte[] encode() {
        try {
            byte[] der = new EncryptedPrivateKeyInfo(encryption.identifier(), ciphertext.toByteArray())
                    .getEncoded(ASN1Encoding.DER);
            String head = publicKey
                    .map(key -> PUBLIC_KEY + key.typePrefix() + PublicKeyText.base64(key) + "\n")
                    .orElse("");
            String body = Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(der);
            return (head + BEGIN + "\n" + body + "\n" + END + "\n").getBytes(StandardCharsets.US_ASCII);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Omits the encrypted key, which could be attacked offline. */
    @Override
    public String toString() {
        return "EncryptedKeyFile[hidden]";
    }

    /**
     * The PBES2 (RFC 8018) parameters of a key file. The AES-256-CBC key is derived from the passphrase with scrypt
     * (RFC 7914).
     *
     * @param cost scrypt's N, a power of two
     * @param blockSize scrypt's r
     * @param lanes scrypt's p
     * @param iv 16 bytes
     */
    record ScryptAes(ByteString salt, int cost, int blockSize, int lanes, ByteString iv) {
        static final ASN1ObjectIdentifier SCRYPT = new ASN1ObjectIdentifier("1.3.6.1.4.1.11591.4.11");
        static final int BLOCK = 16;

        private static final int KEY_BYTES = 32;
        private static final int USUAL_COST = 1 << 14;
        private static final int USUAL_BLOCK_SIZE = 8;
        private static final int MOST_COST = 1 << 15;
        private static final int MOST_LANES = 16;
        /** OpenSSL refuses to read files that need more. */
        private static final long MOST_MEMORY = 32L << 20;

        /**
         * Creates parameters with a new IV and OpenSSL's default cost (16 MiB). {@link ShareLock} uses the same cost.
         */
        static ScryptAes usual(ByteString salt, SecureRandom random) {
            byte[] iv = new byte[BLOCK];
            random.nextBytes(iv);
            return new ScryptAes(salt, USUAL_COST, USUAL_BLOCK_SIZE, 1, ByteString.copyFrom(iv));
        }

        boolean hasUsualCost() {
            return cost == USUAL_COST && blockSize == USUAL_BLOCK_SIZE && lanes == 1;
        }

        /**
         * Reads the parameters.
         *
         * @throws FileFormatException if the algorithm is unsupported (the message names it), or if the parameters are
         *     too expensive
         * @throws RuntimeException if the parameters are damaged
         */
        static ScryptAes of(AlgorithmIdentifier encryption) throws FileFormatException {
            require(PKCSObjectIdentifiers.id_PBES2, encryption.getAlgorithm());
            PBES2Parameters parameters = PBES2Parameters.getInstance(encryption.getParameters());
            KeyDerivationFunc derivation = parameters.getKeyDerivationFunc();
            EncryptionScheme cipher = parameters.getEncryptionScheme();
            require(SCRYPT, derivation.getAlgorithm());
            require(NISTObjectIdentifiers.id_aes256_CBC, cipher.getAlgorithm());
            ASN1Sequence scrypt = ASN1Sequence.getInstance(derivation.getParameters());
            ScryptAes read = new ScryptAes(
                    octets(scrypt.getObjectAt(0)),
                    number(scrypt.getObjectAt(1)),
                    number(scrypt.getObjectAt(2)),
                    number(scrypt.getObjectAt(3)),
                    octets(cipher.getParameters()));
            if (read.iv.size() != BLOCK || Integer.bitCount(read.cost) != 1 || read.cost == 1) {
                throw new IllegalArgumentException("invalid scrypt or AES parameters");
            }
            read.requireAffordable();
            return read;
        }

        private static void require(ASN1ObjectIdentifier expected, ASN1ObjectIdentifier found)
                throws FileFormatException {
            if (!found.equals(expected)) {
                throw new FileFormatException(
                        FileKind.ENCRYPTED_KEY,
                        FileProblem.BAD_VALUE,
                        "",
                        "encryption with " + AlgorithmName.of(found),
                        "scrypt and AES-256-CBC, as written by openssl pkcs8 -topk8 -scrypt -v2 aes-256-cbc");
            }
        }

        /**
         * Caps the number at 2^30, so that it fits in an int. That value is a power of two, and is later rejected as
         * too large.
         */
        private static int number(ASN1Encodable value) {
            BigInteger number = ASN1Integer.getInstance(value).getPositiveValue();
            if (number.signum() == 0) {
                throw new IllegalArgumentException("scrypt parameters must not be zero");
            }
            return number.bitLength() <= 30 ? number.intValue() : 1 << 30;
        }

        private static ByteString octets(ASN1Encodable value) {
            return ByteString.copyFrom(ASN1OctetString.getInstance(value).getOctets());
        }

        private void requireAffordable() throws FileFormatException {
            long memory = 128L * blockSize * (cost + lanes);
            if (cost > MOST_COST || lanes > MOST_LANES || memory > MOST_MEMORY) {
                throw new FileFormatException(
                        FileKind.ENCRYPTED_KEY,
                        FileProblem.TOO_LARGE,
                        "",
                        "scrypt with N=" + cost + ", r=" + blockSize + ", p=" + lanes,
                        "at most N=" + MOST_COST + ", p=" + MOST_LANES + " and 32 MiB of memory (OpenSSL's defaults"
                                + " need 16 MiB)");
            }
        }

        AlgorithmIdentifier identifier() {
            DERSequence scrypt = new DERSequence(new ASN1Encodable[] {
                new DEROctetString(salt.toByteArray()),
                new ASN1Integer(cost),
                new ASN1Integer(blockSize),
                new ASN1Integer(lanes)
            });
            return new AlgorithmIdentifier(
                    PKCSObjectIdentifiers.id_PBES2,
                    new PBES2Parameters(
                            new KeyDerivationFunc(SCRYPT, scrypt),
                            new EncryptionScheme(
                                    NISTObjectIdentifiers.id_aes256_CBC, new DEROctetString(iv.toByteArray()))));
        }

        /** Decrypts whole blocks; the caller wipes the result. */
        byte[] decrypt(ByteString encrypted, Passphrase passphrase) {
            return apply(false, encrypted.toByteArray(), key(passphrase));
        }

        /** Encrypts or decrypts whole blocks, and wipes the key. */
        private byte[] apply(boolean encrypt, byte[] in, KeyParameter key) {
            try {
                CBCModeCipher cipher = CBCBlockCipher.newInstance(AESEngine.newInstance());
                cipher.init(encrypt, new ParametersWithIV(key, iv.toByteArray()));
                byte[] out = new byte[in.length];
                cipher.processBlocks(in, 0, in.length / BLOCK, out, 0);
                return out;
            } finally {
                Arrays.fill(key.getKey(), (byte) 0);
            }
        }

        /** Derives the AES key, which the caller must wipe. */
        private KeyParameter key(Passphrase passphrase) {
            byte[] secret = passphrase.copy();
            try {
                byte[] derived = SCrypt.generate(secret, salt.toByteArray(), cost, blockSize, lanes, KEY_BYTES);
                KeyParameter key = new KeyParameter(derived);
                Arrays.fill(derived, (byte) 0);
                return key;
            } finally {
                Arrays.fill(secret, (byte) 0);
            }
        }
    }

    /**
     * The plaintext of an encrypted key file: an Ed25519 key in PKCS#8 (RFC 8410), followed by CBC padding. The seed is
     * always at the same offset. It is read directly, because a parser would leave copies in memory.
     */
    static final class Ed25519Pkcs8 {
        /** Everything before the seed: lengths, version, algorithm. */
        private static final byte[] HEAD = HexFormat.of().parseHex("302e020100300506032b657004220420");

        /** The offset of the version. For longer keys, the length field before it takes up to two more bytes. */
        private static final int VERSION_AT = 2;

        private static final int ALGORITHM_AT = 5;

        private Ed25519Pkcs8() {}

        /** Returns the padded plaintext, which the caller must wipe. */
        static byte[] encode(SecretSeed seed) {
            seed.requireEd25519();
            byte[] secret = seed.copy();
            int length = HEAD.length + SecretSeed.BYTES;
            byte[] plain = Arrays.copyOf(HEAD, length + ScryptAes.BLOCK);
            System.arraycopy(secret, 0, plain, HEAD.length, SecretSeed.BYTES);
            Arrays.fill(plain, length, plain.length, (byte) ScryptAes.BLOCK);
            Arrays.fill(secret, (byte) 0);
            return plain;
        }

        /**
         * Parses the decrypted blocks. The first block shows whether the passphrase was correct.
         *
         * @param plain at least one block
         */
        static SecretSeed parse(byte[] plain) throws FileFormatException {
            int algorithm = algorithmAt(plain);
            if (algorithm < 0) {
                throw wrongPassphrase();
            }
            boolean ed25519 = algorithm == ALGORITHM_AT
                    && Arrays.equals(plain, ALGORITHM_AT, HEAD.length, HEAD, ALGORITHM_AT, HEAD.length);
            if (!ed25519) {
                throw otherKey(plain, algorithm);
            }
            if (!endsWithPadding(plain)) {
                throw EncryptedKeyFile.damaged("a damaged key (the passphrase is correct)");
            }
            return SecretSeed.copyOf(plain, HEAD.length, HEAD.length + SecretSeed.BYTES);
        }

        /**
         * Returns the offset of the algorithm, which follows the sequence length and the version (0 or 1). Returns -1
         * if the data is not PKCS#8.
         */
        private static int algorithmAt(byte[] plain) {
            int version = plain[1] >= 0 ? VERSION_AT : VERSION_AT + (plain[1] & 0x7f);
            boolean key = plain[0] == HEAD[0]
                    && version <= VERSION_AT + 2
                    && plain[version] == 2
                    && plain[version + 1] == 1
                    && (plain[version + 2] & ~1) == 0
                    && plain[version + 3] == HEAD[ALGORITHM_AT];
            return key ? version + 3 : -1;
        }

        /** Newer programs add the public key after the seed, so the length varies. */
        private static boolean endsWithPadding(byte[] plain) {
            int length = 2 + plain[1];
            int padding = plain.length - length;
            if (length < HEAD.length + SecretSeed.BYTES || padding < 1 || padding > ScryptAes.BLOCK) {
                return false;
            }
            for (int i = length; i < plain.length; i++) {
                if (plain[i] != padding) {
                    return false;
                }
            }
            return true;
        }

        private static FileFormatException otherKey(byte[] plain, int algorithm) {
            try (ASN1InputStream in =
                    new ASN1InputStream(new ByteArrayInputStream(plain, algorithm, plain.length - algorithm))) {
                String name = AlgorithmName.of(
                        AlgorithmIdentifier.getInstance(in.readObject()).getAlgorithm());
                return new FileFormatException(
                        FileKind.ENCRYPTED_KEY,
                        FileProblem.UNSUPPORTED_KEY,
                        "",
                        "a key that uses " + name,
                        "an Ed25519 key");
            } catch (IOException | RuntimeException _) {
                return EncryptedKeyFile.damaged("a damaged key (the passphrase is correct)");
            }
        }
    }

    /**
     * The PKCS#8 encoding of all key types except Ed25519. It contains the bytes of {@link SecretSeed}, as CometBFT
     * stores them.
     */
    private static final class OtherPkcs8 {
        /** Derived from a random UUID (ITU-T X.667), which needs no registration. */
        private static final ASN1ObjectIdentifier ALGORITHM =
                new ASN1ObjectIdentifier("2.25.7851099419966108677537721380365851377");

        private OtherPkcs8() {}

        /** Returns the padded plaintext, which the caller must wipe. */
        static byte[] encode(SecretSeed seed) {
            byte[] secret = seed.copy();
            byte[] frame = frame(seed.type());
            int padding = ScryptAes.BLOCK - frame.length % ScryptAes.BLOCK;
            byte[] plain = Arrays.copyOf(frame, frame.length + padding);
            System.arraycopy(secret, 0, plain, frame.length - secret.length, secret.length);
            Arrays.fill(plain, frame.length, plain.length, (byte) padding);
            Arrays.fill(secret, (byte) 0);
            return plain;
        }

        /** @param plain at least one block; the first block shows whether the passphrase was correct */
        static SecretSeed parse(KeyType type, byte[] plain) throws FileFormatException {
            byte[] frame = frame(type);
            if (!Arrays.equals(plain, 0, ScryptAes.BLOCK, frame, 0, ScryptAes.BLOCK)) {
                throw wrongPassphrase();
            }
            if (plain.length <= frame.length) {
                throw damaged("a truncated key");
            }
            byte[] secret = Arrays.copyOfRange(plain, frame.length - SecretSeed.length(type), frame.length);
            try {
                return SecretSeed.of(type, secret)
                        .orElseThrow(() -> damaged("a damaged key (the passphrase is correct)"));
            } finally {
                Arrays.fill(secret, (byte) 0);
            }
        }

        /** Returns the encoding with zeros in place of the secret. The secret is the last element. */
        private static byte[] frame(KeyType type) {
            try {
                return new DERSequence(new ASN1Encodable[] {
                            new ASN1Integer(0),
                            new AlgorithmIdentifier(ALGORITHM),
                            new DEROctetString(new byte[SecretSeed.length(type)])
                        })
                        .getEncoded(ASN1Encoding.DER);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Names of the algorithms that OpenSSL uses in private key files, for messages. */
    static final class AlgorithmName {
        private static final int LONGEST_ID = 64;
        private static final Map<ASN1ObjectIdentifier, String> NAMES = Map.ofEntries(
                entry(PKCSObjectIdentifiers.pbeWithMD5AndDES_CBC, "PBE-MD5-DES"),
                entry(PKCSObjectIdentifiers.pbeWithSHAAnd3_KeyTripleDES_CBC, "PBE-SHA1-3DES"),
                entry(PKCSObjectIdentifiers.id_PBES2, "PBES2"),
                entry(PKCSObjectIdentifiers.id_PBKDF2, "PBKDF2"),
                entry(ScryptAes.SCRYPT, "scrypt"),
                entry(PKCSObjectIdentifiers.des_EDE3_CBC, "3DES-CBC"),
                entry(NISTObjectIdentifiers.id_aes128_CBC, "AES-128-CBC"),
                entry(NISTObjectIdentifiers.id_aes192_CBC, "AES-192-CBC"),
                entry(NISTObjectIdentifiers.id_aes256_CBC, "AES-256-CBC"),
                entry(PKCSObjectIdentifiers.rsaEncryption, "RSA"),
                entry(X9ObjectIdentifiers.id_ecPublicKey, "ECDSA"),
                entry(new ASN1ObjectIdentifier("1.3.101.110"), "X25519"),
                entry(new ASN1ObjectIdentifier("1.3.101.113"), "Ed448"));

        private AlgorithmName() {}

        static String of(ASN1ObjectIdentifier id) {
            String unnamed = id.getId().length() <= LONGEST_ID ? "algorithm " + id.getId() : "an unknown algorithm";
            return NAMES.getOrDefault(id, unnamed);
        }
    }
}
