package io.raftkms.signer.devices.vault;

import io.raftkms.consensus.PlainCause;
import io.raftkms.protocol.privval.PrintableText;
import io.raftkms.signer.config.KeySettings.VaultSettings;
import io.raftkms.signer.io.BoundedCall;
import io.raftkms.signer.io.Json;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Calls the HTTP API of a server. The limits on time and size cover the whole call, from the connection to the last
 * byte of the answer. Redirects are not followed, since the token would go with them. Safe for several threads, except
 * {@link #prepare()} and {@link #close()}.
 */
final class VaultServer implements AutoCloseable {
    /** A key with a thousand versions has about 200 KiB. */
    private static final int MAX_ANSWER = 1024 * 1024;

    /** Includes the first TLS handshake of a process. */
    private static final Duration CONNECT = Duration.ofSeconds(10);

    /** A standby of Vault Enterprise says this until it has what the active server has written, such as a new token. */
    private static final int NOT_YET = 412;

    private static final Duration FIRST_PAUSE = Duration.ofMillis(20);

    /** What a server says about the certificate of this member. */
    private static final Pattern REFUSED =
            Pattern.compile("fatal alert: .*(certificate|unknown_ca|access_denied|decrypt_error|handshake_failure)");

    private static final int REDIRECTS = 300;
    private static final int ERRORS = 400;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;
    private static final Duration LIMIT = Duration.ofSeconds(1);

    private final VaultSettings settings;
    private final SecretFile secrets;
    private final String base;
    private volatile HttpClient http;
    private volatile boolean closed;
    private VaultTrust trust;
    /** Whether the server has accepted a connection of this client. */
    private volatile boolean accepted;

    VaultServer(VaultSettings settings, SecretFile secrets) {
        this.settings = settings;
        this.secrets = secrets;
        this.base = settings.address().toString().replaceAll("/+$", "");
    }

    /** Makes the client. An open client stays, with its connections, unless the certificates have changed. */
    void prepare() throws KeyUnusableException {
        VaultTrust wanted = VaultTrust.read(settings, secrets);
        if (http != null && !closed && wanted.equals(trust)) {
            return;
        }
        HttpClient old = http;
        http = BoundedCall.client()
                .connectTimeout(CONNECT)
                .sslContext(wanted.context())
                .build();
        trust = wanted;
        accepted = false;
        closed = false;
        if (old != null) {
            // A renewal of the token may still finish.
            old.shutdown();
        }
    }

    boolean isClosed() {
        return closed;
    }

    /** Aborts all calls, until the next {@link #prepare()}. {@link HttpClient#close} would wait for them. */
    @Override
    public void close() {
        closed = true;
        if (http != null) {
            http.shutdownNow();
        }
    }

    /**
     * Reads a path below {@code /v1/}.
     *
     * @param caller nobody for paths that need no token
     */
    VaultAnswer get(String path, Caller caller, Duration limit) throws KeyUnusableException {
        return call(request(path, caller).GET().build(), caller, limit);
    }

    /** Writes to a path below {@code /v1/}. */
    VaultAnswer post(String path, String json, Caller caller, Duration limit) throws KeyUnusableException {
        HttpRequest.BodyPublisher body = HttpRequest.BodyPublishers.ofString(json);
        return call(request(path, caller).POST(body).build(), caller, limit);
    }

    /** That of the mount. */
    Optional<String> namespace() {
        return settings.namespace();
    }

    /** Whoever has this token, in the namespace of the mount. */
    Caller caller(String token) {
        return new Caller(token, namespace());
    }

    /**
     * Who asks.
     *
     * @param namespace that the path is in; empty for the root
     */
    record Caller(String token, Optional<String> namespace) {
        static final Caller NOBODY = new Caller("", Optional.empty());

        /** Leaves out the secret. */
        @Override
        public String toString() {
            return "Caller[" + namespace + "]";
        }
    }

    /** As messages name it. */
    @Override
    public String toString() {
        return "Vault at " + base;
    }

    private HttpRequest.Builder request(String path, Caller caller) {
        // Agents and proxies of Vault may insist on the first.
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(base + "/v1/" + path)).header("X-Vault-Request", "true");
        if (!caller.token().isEmpty()) {
            request.header("X-Vault-Token", caller.token());
        }
        caller.namespace().ifPresent(namespace -> request.header("X-Vault-Namespace", namespace));
        return request;
    }

    private VaultAnswer call(HttpRequest request, Caller caller, Duration limit) throws KeyUnusableException {
        long begun = System.nanoTime();
        try {
            HttpResponse<byte[]> whole = BoundedCall.send(http, request, MAX_ANSWER, limit);
            accepted = true;
            Duration pause = FIRST_PAUSE;
            while (whole.statusCode() == NOT_YET) {
                Duration left = limit.minusNanos(System.nanoTime() - begun).minus(pause);
                // With less, the next answer would come too late, and this one says more than none.
                if (left.compareTo(pause) < 0) {
                    break;
                }
                Thread.sleep(pause.toMillis());
                whole = BoundedCall.send(http, request, MAX_ANSWER, left);
                pause = pause.multipliedBy(2);
            }
            return VaultAnswer.parse(whole.statusCode(), whole.body(), caller.token());
        } catch (TimeoutException e) {
            throw new KeyUnusableException(this + " did not answer in time: check its load and the network", e);
        } catch (ExecutionException e) {
            throw unreachable(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KeyUnusableException("a call to " + this + " was interrupted", e);
        }
    }

    private KeyUnusableException unreachable(Throwable failure) {
        String host = settings.address().getHost();
        if (PlainCause.hasCause(failure, UnresolvedAddressException.class)) {
            return new KeyUnusableException(this + ": cannot resolve the host name " + host, failure);
        }
        if (PlainCause.hasCause(failure, SSLException.class)) {
            return new KeyUnusableException(noTls(rootOf(failure)), failure);
        }
        return new KeyUnusableException(
                this + " cannot be reached (" + text(failure)
                        + "): check that Vault is running and that the `address` setting in [[providers.vault]] is"
                        + " correct."
                        + (failure instanceof ConnectException ? "" : perhapsRefused()),
                failure);
    }

    private String noTls(Throwable root) {
        if (root instanceof java.security.GeneralSecurityException) {
            String remedy = settings.ca()
                    .map(file -> "the certificate must name "
                            + settings.address().getHost() + ", be valid now and be issued by the CA in " + file)
                    .orElse("set `ca` in [[providers.vault]] to the certificate of the server's CA");
            return this + " presented a certificate that is not trusted (" + text(root) + "): " + remedy;
        }
        if (REFUSED.matcher(text(root)).find()) {
            return this + " refused the TLS handshake (" + text(root) + "): " + ownCertificate();
        }
        return this + " cannot be reached with TLS (" + text(root) + "): check that Vault serves https on this port."
                + perhapsRefused();
    }

    /** Some servers end the connection before they have said that they want another certificate. */
    private String perhapsRefused() {
        return accepted || settings.address().getScheme().equals("http")
                ? ""
                : " Vault may have rejected this member: " + ownCertificate();
    }

    private String ownCertificate() {
        return settings.client()
                .map(client -> "client_cert " + client.certificate() + " in [[providers.vault]] must be valid now,"
                        + " be issued by a CA that the server trusts, and match client_key")
                .orElse("if Vault requires a client certificate, set client_cert and client_key in"
                        + " [[providers.vault]]");
    }

    private static Throwable rootOf(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root;
    }

    /** Java leaves out the message of some failures, as of a refused connection. */
    private static String text(Throwable failure) {
        if (failure instanceof ConnectException && failure.getMessage() == null) {
            return "connection refused";
        }
        return failure.getMessage() == null ? PlainCause.of(failure) : failure.getMessage();
    }

    /** A line of a policy. */
    static String policy(String path, String capability) {
        return "path \"" + path + "\" { capabilities = [\"" + capability + "\"] }";
    }

    /**
     * The key was not shown.
     *
     * @param tokenValid as far as the server told
     */
    KeyUnusableException refusedToRead(VaultAnswer answer, boolean tokenValid) {
        if (answer.status() == FORBIDDEN && !tokenValid) {
            return new KeyUnusableException(this + " does not accept the token in " + settings.tokenFile()
                    + ": the token has expired or was revoked. Write a new token to the file. The new token's"
                    + " policy needs "
                    + policies());
        }
        if (answer.status() == FORBIDDEN) {
            return forbidden("read");
        }
        if (answer.status() == NOT_FOUND && answer.reason().isEmpty()) {
            return new KeyUnusableException(this + " has no key " + settings.key() + " in the transit engine at "
                    + settings.mount() + ": correct the `key` setting in [[providers.vault]], or create the key"
                    + " with type=ed25519");
        }
        if (answer.status() == NOT_FOUND) {
            return new KeyUnusableException(this + " has no transit engine at " + settings.mount() + " ("
                    + answer.reason() + "): correct the `mount` or `namespace` setting in [[providers.vault]]");
        }
        return refused(settings.mount() + "/keys/" + settings.key(), answer);
    }

    /** Nothing was signed. */
    KeyUnusableException refusedToSign(VaultAnswer answer) {
        return answer.status() == FORBIDDEN
                ? forbidden("sign with")
                : refused(settings.mount() + "/sign/" + settings.key(), answer);
    }

    /** Any call was refused for a reason that does not lie in the call. */
    KeyUnusableException refused(String path, VaultAnswer answer) {
        if (answer.status() >= REDIRECTS && answer.status() < ERRORS) {
            return new KeyUnusableException(this + " redirects to another server, so it is probably a standby."
                    + " raftkms does not follow redirects: set `address` in [[providers.vault]] to the active server");
        }
        if (answer.status() == NOT_YET) {
            return new KeyUnusableException(
                    this + " is a standby that lags behind the active server: if this persists, set `address` in"
                            + " [[providers.vault]] to the active server");
        }
        if (answer.reason().contains("active cluster node not found")) {
            return new KeyUnusableException(
                    this + " is a standby and finds no active server: start or unseal the other Vault servers");
        }
        return answer.status() == UNAVAILABLE ? unavailable(path, answer) : plain(path, answer);
    }

    private KeyUnusableException unavailable(String path, VaultAnswer answer) {
        try {
            VaultAnswer seal = get("sys/seal-status", Caller.NOBODY, LIMIT);
            if (seal.isOk() && !seal.body().path("initialized").asBoolean(true)) {
                return new KeyUnusableException(this + " is not initialized: initialize it with `operator init`");
            }
            if (seal.isOk() && seal.body().path("sealed").asBoolean(false)) {
                return new KeyUnusableException(
                        this + " is sealed, for example after a restart: unseal it with `operator unseal`");
            }
        } catch (KeyUnusableException _) {
            // The first answer has to do.
        }
        return plain(path, answer);
    }

    private KeyUnusableException plain(String path, VaultAnswer answer) {
        return new KeyUnusableException(
                this + " answered " + path + " with status " + answer.status() + " " + answer.reason());
    }

    private KeyUnusableException forbidden(String what) {
        return new KeyUnusableException("the token in " + settings.tokenFile() + " is not permitted to " + what
                + " the key " + settings.key() + " on " + this + ". The token's policy needs " + policies());
    }

    private String policies() {
        return policy(settings.mount() + "/keys/" + settings.key(), "read") + " and "
                + policy(settings.mount() + "/sign/" + settings.key(), "update");
    }

    /**
     * An answer of the server.
     *
     * @param body missing if it is no JSON
     * @param reason why the call was refused, as the server says it and without line breaks; may be empty
     */
    record VaultAnswer(int status, JsonNode body, String reason) {
        private static final int OK = 200;
        private static final int MAX_REASON_CHARS = 300;

        /** @param token must not appear in the reason, even if the server repeats what it was sent */
        static VaultAnswer parse(int status, byte[] bytes, String token) {
            JsonNode body;
            try {
                body = Json.LENIENT.readTree(bytes);
            } catch (JacksonException _) {
                // Its message may quote the answer, which may have the token.
                body = MissingNode.getInstance();
            }
            return new VaultAnswer(status, body, status == OK ? "" : reason(body, bytes, token));
        }

        private static String reason(JsonNode body, byte[] bytes, String token) {
            List<String> errors = new ArrayList<>();
            body.path("errors").forEach(error -> errors.add(error.asString("")));
            String text = body.isMissingNode() ? new String(bytes, StandardCharsets.UTF_8) : String.join("; ", errors);
            String shown = (token.isEmpty() ? text : text.replace(token, "(the token)"))
                    .replaceAll("\\s+", " ")
                    .strip();
            return shown.isEmpty() ? "" : PrintableText.quote(shown, MAX_REASON_CHARS);
        }

        boolean isOk() {
            return status == OK;
        }

        /** What the call returns, without the envelope. */
        JsonNode data() {
            return body.path("data");
        }

        /** Leaves out the body: that of a look-up has the token. */
        @Override
        public String toString() {
            return "VaultAnswer[" + status + " " + reason + "]";
        }
    }
}
