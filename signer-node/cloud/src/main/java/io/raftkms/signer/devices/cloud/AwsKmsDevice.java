package io.raftkms.signer.devices.cloud;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.Secp256k1;
import io.raftkms.signer.config.KeySettings.AwsKmsSettings;
import io.raftkms.signer.devices.DeviceEcdsa;
import io.raftkms.signer.devices.KeyDevice;
import io.raftkms.signer.devices.cloud.CloudKms.PublicKeyInfo;
import io.raftkms.signer.devices.cloud.CloudKms.SlowCall;
import io.raftkms.signer.signing.keys.ConsensusKey.KeyTraits;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.kms.KmsClientBuilder;
import software.amazon.awssdk.services.kms.model.GetPublicKeyResponse;
import software.amazon.awssdk.services.kms.model.MessageType;
import software.amazon.awssdk.services.kms.model.SigningAlgorithmSpec;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/** An Ed25519 or secp256k1 key in AWS KMS. */
public final class AwsKmsDevice implements KeyDevice {
    /** Of Sign with the message type RAW. */
    private static final int LARGEST_MESSAGE = 4096;

    private static final Duration DEADLINE = Duration.ofSeconds(1);
    /** The SDK takes no limit of zero. */
    private static final Duration SHORTEST = Duration.ofMillis(1);
    /** The first call of a process also loads the classes of the SDK. The limits on the connection hold as well. */
    private static final Duration FIRST = Duration.ofSeconds(12);

    /** Every signature costs money. */
    private static final Duration TEST_EVERY = Duration.ofMinutes(1);

    private final AwsKmsSettings settings;
    private final Supplier<AwsCredentialsProvider> credentials;
    private final Duration limit;
    private boolean tried;
    private Caller caller;
    /** Whether AWS has refused the credentials of the caller, or there are none: others may be there now. */
    private boolean refused;
    /** The ARN to which the key of the settings led: an alias may lead to another key later. Null unless it is open. */
    private String opened;
    /** Of the key that is open. */
    private ConsensusPublicKey publicKey;

    /** With credentials from where the AWS SDK looks for them. */
    public AwsKmsDevice(AwsKmsSettings settings) {
        this(settings, AwsKmsDevice::usualCredentials, DEADLINE);
    }

    /** Most credentials that expire are renewed in the background. */
    static AwsCredentialsProvider usualCredentials() {
        return DefaultCredentialsProvider.builder()
                .asyncCredentialUpdateEnabled(true)
                .build();
    }

    /**
     * @param credentials makes the source of credentials for one caller, which closes it
     * @param limit for a connection, for an answer, and for a signature as a whole
     */
    AwsKmsDevice(AwsKmsSettings settings, Supplier<AwsCredentialsProvider> credentials, Duration limit) {
        this.limit = limit;
        this.settings = settings;
        this.credentials = credentials;
    }

    /** Who asks AWS. Outlives failures that say nothing about the credentials: getting new ones can take long. */
    private record Caller(KmsClient client, CallerCredentials credentials, AwsFaults faults) {
        void close() {
            client.close();
            credentials.close();
        }
    }

    @Override
    public KeyTraits traits() {
        boolean ecdsa = type().onSecp256k1();
        return new KeyTraits("AWS KMS", ecdsa ? Integer.MAX_VALUE : LARGEST_MESSAGE, !ecdsa, DEADLINE, TEST_EVERY);
    }

    @Override
    public KeyType type() {
        return settings.type();
    }

    @Override
    public ConsensusPublicKey open() throws KeyUnusableException {
        opened = null;
        if (refused) {
            close();
        }
        if (caller == null) {
            caller = newCaller();
        }
        Duration patience = tried || limit.compareTo(FIRST) > 0 ? limit : FIRST;
        tried = true;
        GetPublicKeyResponse answer = call(
                patience,
                (client, left) -> client.getPublicKey(
                        request -> request.keyId(settings.key()).overrideConfiguration(left)));
        AwsFaults faults = caller.faults();
        publicKey = publicKey(answer).orElseThrow(() -> faults.of(faults.wrongSpec(answer.keySpec())));
        opened = answer.keyId();
        return publicKey;
    }

    private Caller newCaller() throws KeyUnusableException {
        Region region = AwsRegion.of(settings);
        String host = settings.endpoint().map(URI::getAuthority).orElse("kms." + region.id() + ".amazonaws.com");
        AwsFaults faults = new AwsFaults(settings.key(), type(), region.id(), host);
        CallerCredentials source = new CallerCredentials(credentials.get());
        try {
            return new Caller(client(region, source), source, faults);
        } catch (IllegalArgumentException e) {
            source.close();
            throw faults.damagedFiles(e);
        }
    }

    private Optional<ConsensusPublicKey> publicKey(GetPublicKeyResponse answer) {
        return answer.keySpec() == AwsFaults.specOf(type())
                ? PublicKeyInfo.read(
                        type(), ByteString.copyFrom(answer.publicKey().asByteBuffer()))
                : Optional.empty();
    }

    private KmsClient client(Region region, AwsCredentialsProvider source) {
        UrlConnectionHttpClient.Builder http =
                UrlConnectionHttpClient.builder().connectionTimeout(limit).socketTimeout(limit);
        KmsClientBuilder builder = KmsClient.builder()
                .region(region)
                .credentialsProvider(source)
                // Whoever asks for a signature decides whether there is time to try again.
                .overrideConfiguration(
                        calls -> calls.apiCallTimeout(limit).retryStrategy(AwsRetryStrategy.doNotRetry()));
        settings.endpoint().ifPresent(builder::endpointOverride);
        if (settings.endpoint().map(URI::getScheme).filter("http"::equals).isPresent()) {
            // It is on this host, see AwsKmsSettings: a proxy elsewhere would not find it.
            http.proxyConfiguration(
                    proxy -> proxy.useSystemPropertyValues(false).useEnvironmentVariablesValues(false));
        }
        return builder.httpClientBuilder(http).build();
    }

    @Override
    public ByteString sign(ByteString bytes) throws KeyUnusableException {
        if (opened == null) {
            throw new KeyUnusableException("AWS KMS: the key is not open");
        }
        if (type().onSecp256k1()) {
            // AWS signs any 32 bytes as a digest of SHA-256, also one of Keccak-256.
            byte[] digest = Secp256k1.digest(type(), bytes.toByteArray());
            return DeviceEcdsa.ofDer(
                    publicKey, digest, sign(digest, MessageType.DIGEST, SigningAlgorithmSpec.ECDSA_SHA_256));
        }
        if (bytes.size() > LARGEST_MESSAGE) {
            throw caller.faults().of("signs at most " + LARGEST_MESSAGE + " bytes, not " + bytes.size());
        }
        return ByteString.copyFrom(sign(bytes.toByteArray(), MessageType.RAW, SigningAlgorithmSpec.ED25519_SHA_512));
    }

    private byte[] sign(byte[] message, MessageType kind, SigningAlgorithmSpec algorithm) throws KeyUnusableException {
        return call(
                limit,
                (client, left) -> client.sign(request -> request.keyId(opened)
                                .messageType(kind)
                                .signingAlgorithm(algorithm)
                                .message(SdkBytes.fromByteArrayUnsafe(message))
                                .overrideConfiguration(left))
                        .signature()
                        .asByteArray());
    }

    /** A request to AWS KMS. */
    private interface Call<T> {
        /** @param left has the time that is left for it */
        T with(KmsClient client, Consumer<AwsRequestOverrideConfiguration.Builder> left);
    }

    /** @param patience for the credentials and the answer together */
    private <T> T call(Duration patience, Call<T> request) throws KeyUnusableException {
        long begun = System.nanoTime();
        try {
            caller.credentials().prepare(patience);
        } catch (SdkException e) {
            refused = true;
            throw caller.faults().noCredentials(e);
        } catch (TimeoutException _) {
            throw caller.faults().of(AwsFaults.LATE_CREDENTIALS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw caller.faults().of("did not answer before the call was interrupted");
        }
        Duration left = patience.minusNanos(System.nanoTime() - begun);
        try {
            return inTime(
                    caller.client(),
                    request,
                    call -> call.apiCallTimeout(left.compareTo(SHORTEST) < 0 ? SHORTEST : left));
        } catch (SdkException e) {
            refused = AwsFaults.isCredentialFault(e);
            throw caller.faults().of(e);
        }
    }

    /** If AWS refuses the time of this host, the client knows that of AWS afterwards. */
    private static <T> T inTime(
            KmsClient client, Call<T> request, Consumer<AwsRequestOverrideConfiguration.Builder> left) {
        try {
            return request.with(client, left);
        } catch (AwsServiceException e) {
            if (!AwsFaults.isOutOfTime(e)) {
                throw e;
            }
            return request.with(client, left);
        }
    }

    @Override
    public void close() {
        if (caller != null) {
            caller.close();
        }
        caller = null;
        opened = null;
        refused = false;
    }

    /** Finds the region of a key: in the settings, in its ARN, else in the environment or in the AWS configuration file. */
    static final class AwsRegion {
        /** As in {@code arn:aws:kms:eu-central-1:111122223333:key/ID}. */
        private static final int PLACE_IN_ARN = 3;

        private AwsRegion() {}

        static Region of(AwsKmsSettings settings) throws KeyUnusableException {
            Optional<String> named = ofArn(settings.key());
            Optional<String> set = settings.region();
            if (named.isPresent() && set.isPresent() && !named.equals(set)) {
                throw new KeyUnusableException("AWS KMS: the key's ARN is in region " + named.get()
                        + ", but `region` is set to " + set.get() + ". Remove the `region` setting, or use the same"
                        + " region in both places");
            }
            Optional<String> region = set.or(() -> named);
            return region.isPresent() ? Region.of(region.get()) : ofEnvironment();
        }

        private static Optional<String> ofArn(String key) {
            String[] parts = key.split(":", -1);
            boolean hasRegion = "arn".equals(parts[0]) && parts.length > PLACE_IN_ARN && !parts[PLACE_IN_ARN].isEmpty();
            return hasRegion ? Optional.of(parts[PLACE_IN_ARN]) : Optional.empty();
        }

        /** The SDK would also ask the metadata service of the host, which takes seconds where there is none. */
        private static Region ofEnvironment() throws KeyUnusableException {
            try {
                return new AwsRegionProviderChain(new SystemSettingsRegionProvider(), new AwsProfileRegionProvider())
                        .getRegion();
            } catch (SdkClientException e) {
                throw new KeyUnusableException(
                        "AWS KMS: no region is configured; set region = \"...\" in [[providers.awskms]], or"
                                + " AWS_REGION",
                        e);
            }
        }
    }

    /**
     * The credentials with which a member asks AWS. The SDK looks for them before each request, and then waits for AWS STS or
     * the metadata service as long as they take. Here, {@link #prepare} waits, within a limit, and the request takes what was
     * found. Credentials that are still valid are used while new ones are on their way, or cannot be had.
     */
    static final class CallerCredentials implements AwsCredentialsProvider, AutoCloseable {
        /** Enough for credentials that the SDK has at hand. */
        private static final Duration AT_HAND = Duration.ofMillis(100);
        /** A request with credentials that end meanwhile is refused. */
        private static final Duration MARGIN = Duration.ofSeconds(10);

        private final AwsCredentialsProvider source;
        private final SlowCall<AwsCredentials> search;
        private volatile AwsCredentials found;

        /** @param source is closed with this object */
        CallerCredentials(AwsCredentialsProvider source) {
            this.source = source;
            this.search = new SlowCall<>("awskms-credentials", source::resolveCredentials);
        }

        /**
         * Looks for credentials.
         *
         * @throws SdkException if there are none
         * @throws TimeoutException if none were found in time
         */
        void prepare(Duration limit) throws TimeoutException, InterruptedException {
            boolean valid = isValid();
            try {
                found = search.answer(valid && AT_HAND.compareTo(limit) < 0 ? AT_HAND : limit);
            } catch (TimeoutException e) {
                if (!valid) {
                    throw e;
                }
            } catch (ExecutionException e) {
                if (!valid) {
                    throw e.getCause() instanceof SdkException failure
                            ? failure
                            : SdkException.create(String.valueOf(e.getCause().getMessage()), e.getCause());
                }
            }
        }

        /** Those without an end can be replaced at any time. */
        private boolean isValid() {
            return found != null
                    && found.expirationTime()
                            .filter(end -> Instant.now().plus(MARGIN).isBefore(end))
                            .isPresent();
        }

        @Override
        public AwsCredentials resolveCredentials() {
            return found;
        }

        @Override
        public void close() {
            if (source instanceof SdkAutoCloseable closeable) {
                closeable.close();
            }
        }
    }
}
