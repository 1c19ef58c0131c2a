package io.raftkms.signer.devices.cloud;

import io.raftkms.consensus.PlainCause;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.privval.PrintableText;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.retry.ClockSkew;
import software.amazon.awssdk.services.kms.model.KeySpec;

/**
 * Says in an operator's words why AWS KMS gives no signature. The exceptions of the SDK are not passed on: an answer to
 * a badly signed request can repeat the session token.
 */
final class AwsFaults {
    static final String LATE_CREDENTIALS =
            "cannot be used: the request for AWS credentials timed out. Check the connection from this host to AWS"
                    + " STS, or to the service that provides credentials for this host's IAM role";

    /** The signature covers the time, too. */
    private static final Set<String> BAD_SIGNATURE = Set.of(
            "InvalidSignatureException",
            "SignatureDoesNotMatch",
            "IncompleteSignature",
            "RequestExpired",
            "RequestTimeTooSkewed");

    /** As long as the same credentials are used, the same refusal follows. */
    private static final Set<String> BAD_CALLER = Set.of(
            "AccessDeniedException",
            "AccessDenied",
            "ExpiredTokenException",
            "ExpiredToken",
            "UnrecognizedClientException",
            "InvalidClientTokenId",
            "MissingAuthenticationToken");

    private static final int SERVER_ERROR = 500;
    private static final int LONGEST_TEXT = 300;

    private final String key;
    private final KeyType type;
    private final String region;
    private final String host;

    /** @param host where the requests go */
    AwsFaults(String key, KeyType type, String region, String host) {
        this.key = key;
        this.type = type;
        this.region = region;
        this.host = host;
    }

    KeyUnusableException of(String cause) {
        return new KeyUnusableException("AWS KMS key " + key + " in " + region + " " + cause);
    }

    KeyUnusableException of(SdkException failure) {
        return of(failure instanceof AwsServiceException refusal ? refused(refusal) : unanswered(failure));
    }

    /** The spec that a key of this type has. */
    static KeySpec specOf(KeyType type) {
        return type.onSecp256k1() ? KeySpec.ECC_SECG_P256_K1 : KeySpec.ECC_NIST_EDWARDS25519;
    }

    String wrongSpec(KeySpec found) {
        return CloudKms.otherCurve(
                type,
                found == KeySpec.ECC_NIST_EDWARDS25519,
                found == KeySpec.ECC_SECG_P256_K1,
                "--key-spec " + specOf(type) + " --key-usage SIGN_VERIFY");
    }

    /** @param failure of the search for credentials */
    KeyUnusableException noCredentials(SdkException failure) {
        String reason = CredentialSearch.failures(String.valueOf(failure.getMessage()));
        String cause = reason.isEmpty()
                ? "no credentials were found. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give the host an"
                        + " IAM role"
                : "AWS returned no credentials: " + PrintableText.quote(reason, LONGEST_TEXT);
        return of("cannot be used: " + cause
                + ". Check that `aws sts get-caller-identity` works for the user that runs the member");
    }

    /** @param failure of the SDK's reader, which does not ignore a byte-order mark */
    KeyUnusableException damagedFiles(IllegalArgumentException failure) {
        return of("cannot be used: an AWS configuration file (usually in ~/.aws) is invalid: "
                + PrintableText.quote(String.valueOf(failure.getMessage()), LONGEST_TEXT)
                + ". If the file looks correct, save the file as UTF-8 without a byte-order mark");
    }

    /** Whether other credentials might help. */
    static boolean isCredentialFault(SdkException failure) {
        return failure instanceof AwsServiceException refusal
                && (BAD_CALLER.contains(code(refusal)) || BAD_SIGNATURE.contains(code(refusal)));
    }

    /** Whether AWS did not accept the time of a request, because the clock of this host is wrong. */
    static boolean isOutOfTime(AwsServiceException refusal) {
        return BAD_SIGNATURE.contains(code(refusal))
                && ClockSkew.isClockSkewed(
                        Instant.now(),
                        ClockSkew.getServerTime(refusal.awsErrorDetails().sdkHttpResponse())
                                .orElse(null));
    }

    private static String code(AwsServiceException refusal) {
        return refusal.awsErrorDetails() == null
                ? ""
                : String.valueOf(refusal.awsErrorDetails().errorCode());
    }

    private String refused(AwsServiceException refusal) {
        String code = code(refusal);
        if (BAD_SIGNATURE.contains(code)) {
            return "cannot be used: the secret access key does not match the access key, or this host's clock is wrong";
        }
        return switch (code) {
            case "AccessDeniedException", "AccessDenied" ->
                "cannot be used: access was denied. In the key policy or the caller's IAM policy, allow the actions"
                        + " kms:GetPublicKey and kms:Sign" + said(refusal);
            case "ExpiredTokenException", "ExpiredToken" -> "cannot be used: the credentials have expired; renew them";
            case "UnrecognizedClientException", "InvalidClientTokenId", "MissingAuthenticationToken" ->
                "cannot be used: AWS does not know the access key. Check AWS_ACCESS_KEY_ID. With temporary"
                        + " credentials, also check AWS_SESSION_TOKEN";
            case "DisabledException" -> "is disabled; run: aws kms enable-key --key-id " + key;
            case "KMSInvalidStateException" ->
                "cannot sign in its current state. If the key is pending deletion, run `aws kms"
                        + " cancel-key-deletion --key-id " + key + "` and then `aws kms enable-key --key-id " + key
                        + "`" + said(refusal);
            case "NotFoundException", "InvalidArnException" ->
                "does not exist; check the `key` and `region`" + " settings" + said(refusal);
            case "InvalidKeyUsageException", "UnsupportedOperationException" ->
                wrongSpec(KeySpec.UNKNOWN_TO_SDK_VERSION);
            case "ThrottlingException", "Throttling", "RequestLimitExceeded", "TooManyRequestsException" ->
                "is throttled: this account makes too many requests in the region. Find out which program sends the"
                        + " requests, or ask AWS for a higher quota";
            default -> other(refusal, code);
        };
    }

    private static String other(AwsServiceException refusal, String code) {
        return refusal.statusCode() >= SERVER_ERROR
                ? "is unavailable because of an AWS server error (" + refusal.statusCode() + " " + code
                        + "); see health.aws.amazon.com"
                : "cannot be used: AWS returned " + refusal.statusCode() + " " + code + said(refusal);
    }

    private static String said(AwsServiceException refusal) {
        String text = refusal.awsErrorDetails() == null
                ? null
                : refusal.awsErrorDetails().errorMessage();
        return text == null || text.isBlank() ? "" : ". AWS says: " + PrintableText.quote(text, LONGEST_TEXT);
    }

    private String unanswered(SdkException failure) {
        if (PlainCause.hasCause(failure, UnknownHostException.class)) {
            return "is unreachable: cannot resolve the host " + host + "; check the region and DNS";
        }
        if (failure instanceof ApiCallTimeoutException
                || failure instanceof ApiCallAttemptTimeoutException
                || failure instanceof AbortedException
                || PlainCause.hasCause(failure, SocketTimeoutException.class)) {
            return "did not answer in time; check the connection from this host to " + host;
        }
        if (PlainCause.hasCause(failure, ConnectException.class)) {
            return "is unreachable: cannot connect to " + host + "; check the network, firewall and endpoint";
        }
        if (PlainCause.hasCause(failure, SSLException.class)) {
            return "is unreachable: " + host + " has no TLS certificate that Java on this host trusts";
        }
        return "is unreachable: " + reason(failure);
    }

    private static String reason(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null && root.getCause() != root) {
            root = root.getCause();
        }
        return Optional.ofNullable(root.getMessage())
                .map(text -> PrintableText.quote(text, LONGEST_TEXT))
                .orElseGet(() -> PlainCause.of(failure));
    }

    /**
     * What the SDK says after it has looked for credentials in vain: one text with a part for each place, or the part of the
     * place that has worked before. Only places that somebody has set up are of interest.
     */
    static final class CredentialSearch {
        private static final String ALL_PLACES = "CredentialsProviderChain(";
        private static final Pattern NEXT_PLACE = Pattern.compile("(?:, |: \\[)(?=[A-Z]\\w*CredentialsProvider\\()");
        private static final Pattern PLACE = Pattern.compile("^\\w+CredentialsProvider\\(.*?\\)+: ");
        /** Of places that nobody has set up. */
        private static final List<String> UNUSED = List.of(
                "Unable to load credentials",
                "must be set",
                "for profile 'default'",
                "neither AWS_CONTAINER_CREDENTIALS_FULL_URI",
                "IMDS credentials have been disabled");
        /** Lists the names in the files below ~/.aws. */
        private static final Pattern FILE = Pattern.compile(": ProfileFile\\(.*");
        /** A session token has some hundred characters. */
        private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9+/=_.%-]{90,}");

        private CredentialSearch() {}

        /** Why places give no credentials, in one line and without secrets; empty if there are no such places. */
        static String failures(String text) {
            Stream<String> parts = text.contains(ALL_PLACES)
                    ? Arrays.stream(NEXT_PLACE.split(text))
                            .filter(part -> PLACE.matcher(part).find())
                            .map(part -> PLACE.matcher(part).replaceFirst(""))
                    : Stream.of(text);
            return parts.filter(part -> UNUSED.stream().noneMatch(part::contains))
                    .map(CredentialSearch::shown)
                    .filter(part -> !part.isEmpty())
                    .collect(Collectors.joining("; "));
        }

        /** A service repeats a badly signed request from the second line of its answer on, and with it the token. */
        private static String shown(String part) {
            String line = part.lines().findFirst().orElse("");
            return TOKEN.matcher(FILE.matcher(line).replaceFirst(""))
                    .replaceAll("(a token)")
                    .replaceFirst("[\\]\\s]+$", "");
        }
    }
}
