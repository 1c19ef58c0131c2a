package io.raftkms.signer.devices.vault;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.signer.devices.vault.VaultServer.VaultAnswer;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Keeps a valid token at hand. When half of its time is over, it takes the token that an agent has put into the file in
 * the meantime, or else renews the old one. Both happen on a thread of their own, beside the signatures.
 */
final class TokenRenewal {
    private static final Logger LOG = LoggerFactory.getLogger(TokenRenewal.class);
    private static final int FORBIDDEN = 403;
    /** Nobody waits for these calls. */
    private static final Duration LIMIT = Duration.ofSeconds(5);
    /** The server counts in whole seconds. */
    private static final Duration EXACTNESS = Duration.ofSeconds(1);

    private final RepeatedFailures failures = new RepeatedFailures();
    private final VaultServer server;
    private final Path file;
    private final SecretFile secrets;
    private final LongSupplier nanoTime;
    private final AtomicReference<VaultToken> held = new AtomicReference<>();
    private final AtomicBoolean busy = new AtomicBoolean();
    private final AtomicBoolean warned = new AtomicBoolean();
    /** The namespaces that the token can be from: that of the mount, each one above it, and the root, which is empty. */
    private final List<Optional<String>> namespaces;
    /** The one in which the server last answered. */
    private volatile Optional<String> origin;

    TokenRenewal(VaultServer server, Path file, SecretFile secrets, LongSupplier nanoTime) {
        this.server = server;
        this.file = file;
        this.secrets = secrets;
        this.nanoTime = nanoTime;
        this.namespaces = upwards(server.namespace());
        this.origin = namespaces.getFirst();
    }

    private static List<Optional<String>> upwards(Optional<String> namespace) {
        List<Optional<String>> all = new ArrayList<>();
        String left = namespace.orElse("");
        while (!left.isEmpty()) {
            all.add(Optional.of(left));
            left = left.substring(0, Math.max(0, left.lastIndexOf('/')));
        }
        all.add(Optional.empty());
        return all;
    }

    /** Reads the token from its file and asks the server about it. */
    VaultToken open(Duration limit) throws KeyUnusableException {
        VaultToken token = lookUp(read(), limit);
        held.set(token);
        warnIfLost();
        return token;
    }

    /** The token that is valid now. */
    String text() {
        return held.get().text();
    }

    /** Whether the server knew the token when it was opened, and its time is not over since. */
    boolean isValid() {
        VaultToken token = held.get();
        return token.known() && !token.hasEnded(nanoTime.getAsLong());
    }

    /** To be called often, as after each signature: starts what is due, and returns at once. */
    void check() {
        VaultToken token = held.get();
        if (token.isDue(nanoTime.getAsLong()) && busy.compareAndSet(false, true)) {
            DaemonThreads.named("vault-token").newThread(() -> attend(token)).start();
        }
    }

    private void attend(VaultToken old) {
        try {
            VaultToken next = next(old);
            failures.end(this);
            // A session that was opened again in the meantime has read the file itself.
            held.compareAndSet(old, next);
        } catch (KeyUnusableException | RuntimeException e) {
            if (!server.isClosed() && failures.isNew(this, String.valueOf(e.getMessage()))) {
                LOG.warn("the token for {} in {} was not renewed: {}", server, file, e.getMessage());
            }
            long now = nanoTime.getAsLong();
            held.compareAndSet(old, old.failedAt(now));
        } finally {
            warnIfLost();
            busy.set(false);
        }
    }

    private VaultToken next(VaultToken old) throws KeyUnusableException {
        String stored = read();
        if (!stored.equals(old.text())) {
            VaultToken exchanged = lookUp(stored, LIMIT);
            if (exchanged.known()) {
                return exchanged;
            }
            throw new KeyUnusableException("the server does not recognize the new token in the file");
        }
        return old.renewable() ? renew(old) : old.after(false, old.leftAt(nanoTime.getAsLong()), nanoTime.getAsLong());
    }

    private VaultToken renew(VaultToken old) throws KeyUnusableException {
        VaultAnswer answer = ask(old.text(), caller -> server.post("auth/token/renew-self", "{}", caller, LIMIT));
        if (answer.status() == FORBIDDEN) {
            throw new KeyUnusableException(
                    "the token's policy needs " + VaultServer.policy("auth/token/renew-self", "update"));
        }
        if (!answer.isOk()) {
            throw server.refused("auth/token/renew-self", answer);
        }
        long now = nanoTime.getAsLong();
        Duration left = Duration.ofSeconds(
                answer.body().path("auth").path("lease_duration").asLong(0));
        // At its largest age, a token is "renewed" without effect.
        boolean moved = left.compareTo(old.leftAt(now).plus(EXACTNESS)) > 0;
        return old.after(moved, left, now);
    }

    private VaultToken lookUp(String text, Duration limit) throws KeyUnusableException {
        VaultAnswer answer = ask(text, caller -> server.get("auth/token/lookup-self", caller, limit));
        if (answer.status() == FORBIDDEN) {
            return VaultToken.unknown(text, nanoTime.getAsLong());
        }
        if (!answer.isOk()) {
            throw server.refused("auth/token/lookup-self", answer);
        }
        if (answer.data().path("num_uses").asLong(0) > 0) {
            throw new KeyUnusableException(
                    "the token for " + server + " in " + file + " has a use limit: create a token without a use limit");
        }
        return VaultToken.parse(text, answer.data(), nanoTime.getAsLong());
    }

    /** A call about the token of the caller. */
    private interface TokenCall {
        VaultAnswer by(VaultServer.Caller caller) throws KeyUnusableException;
    }

    /** Asks in each namespace until one answers: policies of the token need not hold for these paths in all of them. */
    private VaultAnswer ask(String text, TokenCall question) throws KeyUnusableException {
        Optional<String> known = origin;
        VaultAnswer first = question.by(new VaultServer.Caller(text, known));
        if (first.status() != FORBIDDEN) {
            return first;
        }
        for (Optional<String> namespace : namespaces) {
            if (!namespace.equals(known)) {
                VaultAnswer answer = question.by(new VaultServer.Caller(text, namespace));
                if (answer.isOk()) {
                    origin = namespace;
                    return answer;
                }
            }
        }
        return first;
    }

    private String read() throws KeyUnusableException {
        byte[] bytes;
        try (Passphrase secret = secrets.readForDevice(file)) {
            bytes = secret.copy();
        }
        try {
            for (byte one : bytes) {
                // Java would refuse it as a header, and show it in the message.
                if (one <= ' ' || one > '~') {
                    throw new KeyUnusableException("the token for " + server + " in " + file
                            + " contains a space or another invalid character");
                }
            }
            return new String(bytes, StandardCharsets.US_ASCII);
        } finally {
            Arrays.fill(bytes, (byte) 0);
        }
    }

    private void warnIfLost() {
        Optional<String> expiry = expiry();
        if (!warned.getAndSet(expiry.isPresent())) {
            expiry.ifPresent(end -> LOG.warn("{}. Write a new token to the file. No restart is needed", end));
        }
    }

    /** Says when the token ends, if it is lost. */
    Optional<String> expiry() {
        long now = nanoTime.getAsLong();
        return Optional.ofNullable(held.get())
                .filter(token -> token.isLost(now))
                .map(token -> "the token for " + server + " in " + file
                        + (token.hasEnded(now)
                                ? " has expired"
                                : " expires at "
                                        + Instant.now().plus(token.leftAt(now)).truncatedTo(ChronoUnit.MINUTES))
                        + " and cannot be renewed");
    }

    /**
     * A token and what is known about its end. Its text is never shown.
     *
     * @param known false if its policies do not let it look itself up; the other facts are then missing
     * @param renewable whether its end can be moved
     * @param failed whether the last attempt to renew or exchange it failed
     * @param whole how long it was valid when it was made; zero if it has no end
     * @param left how long it is still valid, seen from {@code asOf}
     * @param asOf as {@link System#nanoTime}
     */
    record VaultToken(
            String text, boolean known, boolean renewable, boolean failed, Duration whole, Duration left, long asOf) {
        /** For people who renew tokens by hand, a tenth of a month is time enough. An agent has acted long before. */
        private static final int LAST_PART = 10;

        /** How soon a lost token is exchanged for a new one in the file, which ends the alarm. */
        private static final Duration RETRY = Duration.ofMinutes(1);

        /** What the server says in {@code auth/token/lookup-self}. */
        static VaultToken parse(String text, JsonNode data, long now) {
            boolean ends = data.hasNonNull("expire_time");
            Duration left = Duration.ofSeconds(ends ? data.path("ttl").asLong(0) : 0);
            Duration whole = Duration.ofSeconds(
                    ends ? Math.max(1, data.path("creation_ttl").asLong(0)) : 0);
            return new VaultToken(text, true, data.path("renewable").asBoolean(false), false, whole, left, now);
        }

        static VaultToken unknown(String text, long now) {
            return new VaultToken(text, false, false, false, Duration.ZERO, Duration.ZERO, now);
        }

        /** The same token, after an attempt to renew it. */
        VaultToken after(boolean stillRenewable, Duration nowLeft, long now) {
            return new VaultToken(text, known, stillRenewable, false, whole, nowLeft, now);
        }

        VaultToken failedAt(long now) {
            return new VaultToken(text, known, renewable, true, whole, leftAt(now), now);
        }

        Duration leftAt(long now) {
            Duration rest = left.minusNanos(now - asOf);
            return rest.isNegative() ? Duration.ZERO : rest;
        }

        boolean hasEnded(long now) {
            return !whole.isZero() && leftAt(now).isZero();
        }

        /** Whether half of the time is over, so that there is time for more attempts. */
        boolean isDue(long now) {
            return (!whole.isZero() && leftAt(now).compareTo(left.dividedBy(2)) <= 0)
                    || (isLost(now) && now - asOf >= RETRY.toNanos());
        }

        /** Whether it ends soon, and nothing can be done about it. */
        boolean isLost(long now) {
            return !whole.isZero() && (!renewable || failed) && leftAt(now).compareTo(whole.dividedBy(LAST_PART)) <= 0;
        }

        /** Leaves out the secret. */
        @Override
        public String toString() {
            return "VaultToken[" + left + " left]";
        }
    }
}
