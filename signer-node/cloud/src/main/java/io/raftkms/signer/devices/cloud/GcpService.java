package io.raftkms.signer.devices.cloud;

import com.google.auth.RequestMetadataCallback;
import com.google.auth.oauth2.GoogleCredentials;
import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.ShellWord;
import io.raftkms.protocol.privval.PrintableText;
import io.raftkms.signer.io.BoundedCall;
import io.raftkms.signer.io.Json;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Calls the REST interface of Google Cloud KMS for one key. Time limits cover the whole answer. */
final class GcpService implements AutoCloseable {
    private static final int OK = 200;
    private static final int LONGEST_ANSWER = 64 * 1024;

    private static final int BAD_REQUEST = 400;
    private static final int UNAUTHENTICATED = 401;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int TOO_MANY = 429;
    private static final int SERVER_ERROR = 500;
    private static final int LONGEST_TEXT = 300;

    /** What the service answers; whoever asked checks the status. */
    record Answer(int status, JsonNode body) {
        boolean isOk() {
            return status == OK;
        }
    }

    private volatile HttpClient http;
    private volatile boolean closed;

    private final Duration connect;
    private final URI base;
    private final String key;

    /** @param key resource name of the key version */
    GcpService(URI base, String key, Duration connect) {
        this.base = base;
        this.key = key;
        this.connect = connect;
        this.http = newClient();
    }

    private HttpClient newClient() {
        return BoundedCall.client().connectTimeout(connect).build();
    }

    /** Replaces a closed client. An open client stays, with its connections. */
    void reopen() {
        if (closed) {
            http = newClient();
            closed = false;
        }
    }

    /** Aborts all calls, until {@link #reopen()}. {@link HttpClient#close} would wait for them. */
    @Override
    public void close() {
        closed = true;
        http.shutdownNow();
    }

    Answer get(String method, GcpTokens tokens, Duration limit) throws KeyUnusableException {
        return call(HttpRequest.newBuilder(uri(method)).GET(), tokens, limit);
    }

    Answer post(String method, JsonNode body, GcpTokens tokens, Duration limit) throws KeyUnusableException {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri(method))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body.toString()));
        return call(request, tokens, limit);
    }

    /** Quotes whatever has a meaning in addresses. */
    private URI uri(String method) throws KeyUnusableException {
        String root = base.getPath().replaceAll("/+$", "");
        try {
            return new URI(base.getScheme(), base.getAuthority(), root + "/v1/" + key + method, null, null);
        } catch (URISyntaxException _) {
            throw fault("has an invalid resource name");
        }
    }

    private Answer call(HttpRequest.Builder request, GcpTokens tokens, Duration limit) throws KeyUnusableException {
        long end = System.nanoTime() + limit.toNanos();
        tokens.headers(base, limit).forEach((name, values) -> values.forEach(value -> request.header(name, value)));
        try {
            Duration left = Duration.ofNanos(end - System.nanoTime());
            return parsed(BoundedCall.send(http, request.build(), LONGEST_ANSWER, left));
        } catch (TimeoutException _) {
            throw fault("did not answer in time; check the connection from this host to " + base.getAuthority());
        } catch (ExecutionException e) {
            throw fault("is unreachable: no connection to " + base.getAuthority() + " (" + PlainCause.of(e)
                    + "); check the network, DNS, firewall and endpoint");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw fault("did not answer before the call was interrupted");
        }
    }

    private static Answer parsed(HttpResponse<byte[]> response) {
        try {
            return new Answer(response.statusCode(), Json.LENIENT.readTree(response.body()));
        } catch (JacksonException _) {
            return new Answer(response.statusCode(), MissingNode.getInstance());
        }
    }

    /** Says in an operator's words why there is no signature. */
    KeyUnusableException fault(String cause) {
        return new KeyUnusableException("Google Cloud KMS key " + key + " " + cause);
    }

    /** Whether other credentials might help. */
    static boolean isCredentialFault(int status) {
        return status == UNAUTHENTICATED || status == FORBIDDEN;
    }

    /** Whether the service does not take what it was asked to sign. */
    static boolean isMessageFault(Answer answer) {
        return answer.status() == BAD_REQUEST
                && "INVALID_ARGUMENT"
                        .equals(answer.body().path("error").path("status").asString(""));
    }

    KeyUnusableException refused(Answer refusal) {
        int status = refusal.status();
        JsonNode answer = refusal.body();
        String text = answer.path("error").path("message").asString("");
        String said = text.isBlank() ? "" : ". Google says: " + PrintableText.quote(text, LONGEST_TEXT);
        return fault(cause(status, answer.path("error").path("status").asString("")) + said);
    }

    /** The resource name alternates between labels and values: projects/P/locations/L/keyRings/R/cryptoKeys/K/…/V. */
    private String enableCommand() {
        List<String> parts =
                Arrays.stream(key.split("/", -1)).map(ShellWord::of).toList();
        return "gcloud kms keys versions enable " + parts.get(9) + " --key " + parts.get(7) + " --keyring "
                + parts.get(5) + " --location " + parts.get(3) + " --project " + parts.get(1);
    }

    private String cause(int status, String code) {
        if (status == BAD_REQUEST && "FAILED_PRECONDITION".equals(code)) {
            return "is not enabled; run: " + enableCommand();
        }
        return switch (status) {
            case UNAUTHENTICATED ->
                "cannot be used: the access token was rejected; check the credentials and this host's clock";
            case FORBIDDEN ->
                "cannot be used: access was denied. Give the service account the role roles/cloudkms.signerVerifier"
                        + " on the key";
            case NOT_FOUND -> "does not exist; check the resource name";
            case TOO_MANY ->
                "is throttled: the project makes too many requests. Find out which program sends the requests, or"
                        + " ask Google for a higher quota";
            default ->
                status >= SERVER_ERROR
                        ? "is unavailable because of a Google server error (status " + status
                                + "); see status.cloud.google.com"
                        : "cannot be used: Google returned status " + status;
        };
    }

    /**
     * The access tokens for one account. Google's library gets them on a thread of its own: it replaces a token some minutes
     * before its end while the old one is still used, and a slow token server delays no signature.
     */
    static final class GcpTokens implements AutoCloseable {
        private static final String SCOPE = "https://www.googleapis.com/auth/cloudkms";

        private final GoogleCredentials credentials;
        private final ExecutorService background =
                Executors.newSingleThreadExecutor(DaemonThreads.named("gcpkms-token"));

        /** Whether somebody has refused the account or its token: another one may be there now. */
        private boolean refused;

        GcpTokens(GoogleCredentials credentials) {
            this.credentials = credentials.createScoped(SCOPE);
        }

        /** The headers that prove to the service who asks. */
        Map<String, List<String>> headers(URI service, Duration limit) throws KeyUnusableException {
            CompletableFuture<Map<String, List<String>>> headers = new CompletableFuture<>();
            credentials.getRequestMetadata(service, background, new RequestMetadataCallback() {
                @Override
                public void onSuccess(Map<String, List<String>> metadata) {
                    headers.complete(metadata);
                }

                @Override
                public void onFailure(Throwable failure) {
                    headers.completeExceptionally(failure);
                }
            });
            try {
                return headers.get(limit.toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException _) {
                throw new KeyUnusableException(
                        "Google Cloud KMS: the token server did not answer in time; check the connection from this"
                                + " host to oauth2.googleapis.com");
            } catch (ExecutionException e) {
                refused = true;
                // Without the text of the library, which can repeat what was sent and answered.
                throw new KeyUnusableException("Google Cloud KMS: cannot get an access token for these credentials; "
                        + (PlainCause.hasCause(e, SSLException.class)
                                ? "the token server has no TLS certificate that Java on this host trusts"
                                : "check that the service account key still exists and that this"
                                        + " host's clock is correct"));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new KeyUnusableException("Google Cloud KMS: interrupted while waiting for an access token");
            }
        }

        void markRefused() {
            refused = true;
        }

        boolean areRefused() {
            return refused;
        }

        @Override
        public void close() {
            background.shutdownNow();
        }
    }
}
