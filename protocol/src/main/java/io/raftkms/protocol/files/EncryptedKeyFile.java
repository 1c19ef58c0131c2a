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
 * An Ed25519 key as encrypted PKCS#8 in PEM, as {@code openssl pkcs8 -topk8 -scrypt -v2 aes-256-cbc} writes it. AES-CBC
 * does not show whether a file was changed. So raftkms writes the public key in a line above, which OpenSSL skips, and
 * compares it after decryption. Two equal files are equal objects.
 *
 * @param ciphertext whole blocks, at least one
 * @param publicKey empty for a file that OpenSSL wrote
 */
public record EncryptedKeyFile(ScryptAes encryption, ByteString ciphertext, Optional<ConsensusPublicKey> publicKey) {
    private static final String BEGIN = "-----BEGIN ENCRYPTED PRIVATE KEY-----";
    private static final String END = "-----END ENCRYPTED PRIVATE KEY-----";
    private static final String PUBLIC_KEY = "Public key: ";
    private static final Pattern PUBLIC_KEY_LINE = Pattern.compile("(?m)^" + PUBLIC_KEY + "(\\S*)\\s*$");
    private static final int LINE = 64;

    /** Whether the content of a key file is an encrypted key, damaged or not. */
    public static boolean isEncryptedKey(byte[] content) {
        return ForeignText.indexOf(content, BEGIN.getBytes(StandardCharsets.US_ASCII)) >= 0;
    }

    /** Encrypts a key, which remains the caller's. */
    public static EncryptedKeyFile of(SecretSeed seed, Passphrase passphrase, SecureRandom random) {
        ScryptAes encryption = ScryptAes.random(random);
        byte[] plain = Ed25519Pkcs8.encode(seed);
        try {
            return new EncryptedKeyFile(
                    encryption, encryption.encrypt(plain, passphrase), Optional.of(seed.ed25519PublicKey()));
        } finally {
            Arrays.fill(plain, (byte) 0);
        }
    }

    /**
     * Reads the file without opening the key.
     *
     * @throws FileFormatException if it is cut or damaged, encrypted in another way, or would cost too much to open
     */
    public static EncryptedKeyFile parse(byte[] content) throws FileFormatException {
        FileKind.ENCRYPTED_KEY.check(content);
        String text = new String(content, StandardCharsets.ISO_8859_1);
        int begin = text.indexOf(BEGIN);
        if (begin < 0) {
            throw damaged("a file without an encrypted key");
        }
        int body = begin + BEGIN.length();
        // The two lines could share their dashes.
        int end = text.indexOf(END, body);
        if (end < 0) {
            throw damaged("a file without its end");
        }
        String base64 = text.substring(body, end).replaceAll("\\s", "");
        byte[] der = decoded(base64);
        try {
            EncryptedPrivateKeyInfo info = EncryptedPrivateKeyInfo.getInstance(ASN1Primitive.fromByteArray(der));
            ScryptAes encryption = ScryptAes.of(info.getEncryptionAlgorithm());
            ByteString ciphertext = ByteString.copyFrom(info.getEncryptedData());
            if (ciphertext.isEmpty() || ciphertext.size() % ScryptAes.BLOCK != 0) {
                throw damaged("a key that was cut");
            }
            return new EncryptedKeyFile(encryption, ciphertext, publicKey(text.substring(0, begin)));
        } catch (IOException | RuntimeException e) {
            // Bouncy Castle has no exception of its own for what it cannot read.
            throw damaged("base64 of damaged content");
        }
    }

    private static Optional<ConsensusPublicKey> publicKey(String head) throws FileFormatException {
        Matcher line = PUBLIC_KEY_LINE.matcher(head);
        return line.find()
                ? Optional.of(new ConsensusPublicKey(KeyType.ED25519, ByteString.copyFrom(decoded(line.group(1)))))
                : Optional.empty();
    }

    private static byte[] decoded(String base64) throws FileFormatException {
        return Base64Text.decode(base64.getBytes(StandardCharsets.ISO_8859_1))
                .orElseThrow(() -> damaged("text that is not base64"));
    }

    static FileFormatException damaged(String found) {
        return new FileFormatException(
                FileKind.ENCRYPTED_KEY, FileProblem.MALFORMED, "", found, "a whole encrypted private key in PEM");
    }

    /**
     * Opens the key. This takes up to 32 MiB of memory.
     *
     * @return the Ed25519 seed, which the caller destroys
     * @throws FileFormatException with {@link FileProblem#WRONG_PASSPHRASE}; with {@link FileProblem#UNSUPPORTED_KEY} for a key
     *     of another type; otherwise if the file was changed
     */
    public SecretSeed open(Passphrase passphrase) throws FileFormatException {
        byte[] plain = encryption.decrypt(ciphertext, passphrase);
        try {
            SecretSeed seed = Ed25519Pkcs8.parse(plain);
            if (publicKey.isPresent() && !publicKey.get().equals(seed.ed25519PublicKey())) {
                seed.destroy();
                throw damaged("a private key that does not belong to the public key above it");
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
                    .map(key -> PUBLIC_KEY + PublicKeyText.base64(key) + "\n")
                    .orElse("");
            String body = Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(der);
            return (head + BEGIN + "\n" + body + "\n" + END + "\n").getBytes(StandardCharsets.US_ASCII);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Without the encrypted key, which could be attacked offline. */
    @Override
    public String toString() {
        return "EncryptedKeyFile[hidden]";
    }

    /**
     * How a key file is encrypted: PBES2 (RFC 8018). scrypt (RFC 7914) makes the key of AES-256-CBC from a passphrase.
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
        private static final int SALT_BYTES = 16;
        private static final int MOST_COST = 1 << 15;
        private static final int MOST_LANES = 16;
        /** OpenSSL refuses to read files that need more. */
        private static final long MOST_MEMORY = 32L << 20;

        /** New random values, with OpenSSL's defaults for the cost: 16 MiB. */
        static ScryptAes random(SecureRandom random) {
            byte[] bytes = new byte[SALT_BYTES + BLOCK];
            random.nextBytes(bytes);
            return new ScryptAes(
                    ByteString.copyFrom(bytes, 0, SALT_BYTES),
                    1 << 14,
                    8,
                    1,
                    ByteString.copyFrom(bytes, SALT_BYTES, BLOCK));
        }

        /**
         * Reads the parameters.
         *
         * @throws FileFormatException for another algorithm, by its name, and for parameters that cost too much
         * @throws RuntimeException if they are damaged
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
                throw new IllegalArgumentException("no parameters of scrypt and AES");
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
                        "scrypt and AES-256-CBC, as openssl pkcs8 -topk8 -scrypt -v2 aes-256-cbc writes it");
            }
        }

        /** Greater numbers than an int can hold become the next power of two, which is refused as too large. */
        private static int number(ASN1Encodable value) {
            BigInteger number = ASN1Integer.getInstance(value).getPositiveValue();
            if (number.signum() == 0) {
                throw new IllegalArgumentException("zero is no parameter of scrypt");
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
                        "at most N=" + MOST_COST + ", p=" + MOST_LANES + " and 32 MiB; OpenSSL's defaults need 16 MiB");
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

        /** Encrypts whole blocks. */
        ByteString encrypt(byte[] plain, Passphrase passphrase) {
            return ByteString.copyFrom(apply(true, plain, passphrase));
        }

        /** Decrypts whole blocks; the caller wipes the result. */
        byte[] decrypt(ByteString encrypted, Passphrase passphrase) {
            return apply(false, encrypted.toByteArray(), passphrase);
        }

        private byte[] apply(boolean encrypt, byte[] in, Passphrase passphrase) {
            KeyParameter key = key(passphrase);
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

        /** The caller wipes it. */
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
     * What is inside an encrypted key file: PKCS#8 of an Ed25519 key (RFC 8410) and the padding of CBC. The seed is
     * always at the same place, so it is read without a parser, which would leave copies behind in memory.
     */
    static final class Ed25519Pkcs8 {
        /** Everything before the seed: lengths, version, algorithm. */
        private static final byte[] HEAD = HexFormat.of().parseHex("302e020100300506032b657004220420");

        /** Where the version begins; two bytes later if the length before it needs them, as for longer keys. */
        private static final int VERSION_AT = 2;

        private static final int ALGORITHM_AT = 5;

        private Ed25519Pkcs8() {}

        /** Whole blocks, which the caller wipes. */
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
         * Reads decrypted blocks. The first one shows whether the passphrase was right.
         *
         * @param plain at least one block
         */
        static SecretSeed parse(byte[] plain) throws FileFormatException {
            int algorithm = algorithmAt(plain);
            if (algorithm < 0) {
                throw new FileFormatException(
                        FileKind.ENCRYPTED_KEY,
                        FileProblem.WRONG_PASSPHRASE,
                        "",
                        "a passphrase that does not open it",
                        "the one with which it was encrypted");
            }
            boolean ed25519 = algorithm == ALGORITHM_AT
                    && Arrays.equals(plain, ALGORITHM_AT, HEAD.length, HEAD, ALGORITHM_AT, HEAD.length);
            if (!ed25519) {
                throw otherKey(plain, algorithm);
            }
            if (!endsWithPadding(plain)) {
                throw EncryptedKeyFile.damaged("a damaged key behind the right passphrase");
            }
            return SecretSeed.copyOf(plain, HEAD.length, HEAD.length + SecretSeed.BYTES);
        }

        /** Where the algorithm begins, behind a sequence's length and the version 0 or 1; -1 if this is no PKCS#8. */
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

        /** Newer programs add the public key behind the seed, so the length varies. */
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
                        FileKind.ENCRYPTED_KEY, FileProblem.UNSUPPORTED_KEY, "", "a key of " + name, "an Ed25519 key");
            } catch (IOException | RuntimeException e) {
                return EncryptedKeyFile.damaged("a damaged key behind the right passphrase");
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
