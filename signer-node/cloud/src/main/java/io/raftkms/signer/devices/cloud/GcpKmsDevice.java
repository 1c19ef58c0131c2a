package io.raftkms.signer.devices.cloud;

import com.google.auth.oauth2.GoogleCredentials;
import com.google.auth.oauth2.ServiceAccountCredentials;
import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.Secp256k1;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.signer.config.KeySettings.GcpKmsSettings;
import io.raftkms.signer.devices.DeviceEcdsa;
import io.raftkms.signer.devices.KeyDevice;
import io.raftkms.signer.devices.cloud.CloudKms.PublicKeyInfo;
import io.raftkms.signer.devices.cloud.CloudKms.SlowCall;
import io.raftkms.signer.devices.cloud.GcpService.GcpTokens;
import io.raftkms.signer.signing.keys.ConsensusKey.KeyTraits;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.zip.CRC32C;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** An Ed25519 or secp256k1 key in Google Cloud KMS. Checksums cover the bytes to sign, the signature and the public key. */
public final class GcpKmsDevice implements KeyDevice {
    private static final URI GOOGLE = URI.create("https://cloudkms.googleapis.com");
    private static final String ED25519 = "EC_SIGN_ED25519";
    private static final String SECP256K1 = "EC_SIGN_SECP256K1_SHA256";
    private static final String LOCATIONS = "/locations/";
    /** What keys in software sign at once. */
    private static final int LARGEST_MESSAGE = 64 * 1024;

    private static final Duration DEADLINE = Duration.ofSeconds(1);
    /** The first call of a process also loads classes, and gets an access token. */
    private static final Duration FIRST = Duration.ofSeconds(12);
    /** Every signature costs money. */
    private static final Duration TEST_EVERY = Duration.ofMinutes(1);

    private final GcpKmsSettings settings;
    private final SecretFile secrets;
    private final GcpService service;
    private final Duration limit;
    private final SlowCall<GoogleCredentials> search =
            new SlowCall<>("gcpkms-credentials", GoogleCredentials::getApplicationDefault);
    private volatile int largestMessage;
    private boolean tried;
    /** The key that is open, else null. */
    private ConsensusPublicKey opened;
    /** Outlive failures that say nothing about them: getting new ones can take long. Null until they are needed. */
    private GcpTokens tokens;

    /** @param secrets reads the file with the credentials */
    public GcpKmsDevice(GcpKmsSettings settings, SecretFile secrets) {
        this(settings, secrets, DEADLINE);
    }

    /** @param limit for a connection, and for a signature as a whole */
    GcpKmsDevice(GcpKmsSettings settings, SecretFile secrets, Duration limit) {
        this.limit = limit;
        this.settings = settings;
        this.secrets = secrets;
        this.largestMessage = settings.type().onSecp256k1() ? Integer.MAX_VALUE : LARGEST_MESSAGE;
        this.service = new GcpService(settings.endpoint().orElse(GOOGLE), settings.key(), limit);
    }

    @Override
    public KeyTraits traits() {
        return new KeyTraits("Google Cloud KMS", largestMessage, !type().onSecp256k1(), DEADLINE, TEST_EVERY);
    }

    @Override
    public KeyType type() {
        return settings.type();
    }

    @Override
    public ConsensusPublicKey open() throws KeyUnusableException {
        opened = null;
        if (tokens != null && tokens.areRefused()) {
            dropTokens();
        }
        service.reopen();
        Duration patience = tried || limit.compareTo(FIRST) > 0 ? limit : FIRST;
        tried = true;
        if (tokens == null) {
            tokens = new GcpTokens(
                    settings.credentials().isPresent()
                            ? ofFile(settings.credentials().get())
                            : ofEnvironment(patience));
        }
        opened = publicKey(accepted(service.get("/publicKey", tokens, patience)));
        return opened;
    }

    private JsonNode accepted(GcpService.Answer answer) throws KeyUnusableException {
        if (answer.isOk()) {
            return answer.body();
        }
        if (GcpService.isCredentialFault(answer.status())) {
            tokens.markRefused();
        }
        throw service.refused(answer);
    }

    private ConsensusPublicKey publicKey(JsonNode answer) throws KeyUnusableException {
        checkName(answer);
        String pem = answer.path("pem").asString("");
        if (checksum(pem.getBytes(StandardCharsets.US_ASCII))
                != answer.path("pemCrc32c").asLong(-1)) {
            throw damaged("public key");
        }
        String algorithm = answer.path("algorithm").asString("");
        boolean ecdsa = type().onSecp256k1();
        String options = "--purpose asymmetric-signing --default-algorithm "
                + (ecdsa ? "ec-sign-secp256k1-sha256 --protection-level hsm" : "ec-sign-ed25519");
        return PublicKeyInfo.read(type(), pem)
                .filter(_ -> algorithm.equals(ecdsa ? SECP256K1 : ED25519))
                .orElseThrow(() -> service.fault(
                        CloudKms.otherCurve(type(), algorithm.equals(ED25519), algorithm.equals(SECP256K1), options)));
    }

    private GoogleCredentials ofFile(Path file) throws KeyUnusableException {
        byte[] content = secrets.readForDevice(file, FileKind.SERVICE_ACCOUNT_KEY);
        try {
            return ServiceAccountCredentials.fromStream(new ByteArrayInputStream(content));
        } catch (IOException | RuntimeException _) {
            // Without a cause: a parser can quote what it read.
            throw new KeyUnusableException(
                    "Google Cloud KMS: " + file + " is not a service account key file; download a JSON key for the"
                            + " service account from Google Cloud");
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    /** The library may ask the metadata service of this host, and wait for it. */
    private GoogleCredentials ofEnvironment(Duration patience) throws KeyUnusableException {
        try {
            return search.answer(patience);
        } catch (ExecutionException _) {
            throw new KeyUnusableException("Google Cloud KMS: no usable credentials were found. Set"
                    + " credentials_file or GOOGLE_APPLICATION_CREDENTIALS to the key file of a service account."
                    + " Alternatively, attach a service account to this host");
        } catch (TimeoutException _) {
            throw new KeyUnusableException("Google Cloud KMS: no credentials were found in time; set"
                    + " credentials_file, or check that the metadata service of this host answers");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new KeyUnusableException("Google Cloud KMS: interrupted while looking for credentials");
        }
    }

    @Override
    public ByteString sign(ByteString bytes) throws KeyUnusableException {
        if (opened == null) {
            throw service.fault("is not open");
        }
        if (bytes.size() > largestMessage) {
            throw service.fault("signs at most " + largestMessage + " bytes, not " + bytes.size());
        }
        byte[] data = bytes.toByteArray();
        if (type().onSecp256k1()) {
            return signDigest(Secp256k1.digest(type(), data));
        }
        JsonNode request = JsonNodeFactory.instance
                .objectNode()
                .put("data", Base64.getEncoder().encodeToString(data))
                .put("dataCrc32c", Long.toString(checksum(data)));
        GcpService.Answer signed = service.post(":asymmetricSign", request, tokens, limit);
        if (GcpService.isMessageFault(signed) && data.length > Reservation.MAX_SIGN_BYTES) {
            // No vote is that long, so this says nothing about the key. The next such message is refused here.
            largestMessage = data.length - 1;
        }
        return ByteString.copyFrom(signature(signed, "verifiedDataCrc32c"));
    }

    /** Google signs any 32 bytes as a digest of SHA-256, also one of Keccak-256. */
    private ByteString signDigest(byte[] digest) throws KeyUnusableException {
        ObjectNode request = JsonNodeFactory.instance.objectNode().put("digestCrc32c", Long.toString(checksum(digest)));
        request.putObject("digest").put("sha256", Base64.getEncoder().encodeToString(digest));
        GcpService.Answer signed = service.post(":asymmetricSign", request, tokens, limit);
        return DeviceEcdsa.ofDer(opened, digest, signature(signed, "verifiedDigestCrc32c"));
    }

    /** @param verified the field in which Google confirms the checksum of the request */
    private byte[] signature(GcpService.Answer signed, String verified) throws KeyUnusableException {
        JsonNode answer = accepted(signed);
        checkName(answer);
        byte[] signature = decoded(answer.path("signature").asString(""));
        if (!answer.path(verified).asBoolean(false)
                || checksum(signature) != answer.path("signatureCrc32c").asLong(-1)) {
            throw damaged("signature");
        }
        return signature;
    }

    private byte[] decoded(String base64) throws KeyUnusableException {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException _) {
            throw damaged("signature");
        }
    }

    /** Projects have a name and a number, and the answer may have the other one. */
    private void checkName(JsonNode answer) throws KeyUnusableException {
        String name = answer.path("name").asString("");
        if (!name.endsWith(settings.key().substring(settings.key().indexOf(LOCATIONS)))) {
            throw service.fault("was requested, but the response is for a different key; check the endpoint");
        }
    }

    private KeyUnusableException damaged(String what) {
        return service.fault("returned a " + what
                + " with a wrong or missing checksum; if this persists, check the endpoint and any proxies");
    }

    private static long checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return crc.getValue();
    }

    @Override
    public void close() {
        opened = null;
        service.close();
        dropTokens();
    }

    private void dropTokens() {
        if (tokens != null) {
            tokens.close();
            tokens = null;
        }
    }
}
