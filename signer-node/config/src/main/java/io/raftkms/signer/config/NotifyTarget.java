package io.raftkms.signer.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.protocol.Sha256;
import java.net.URI;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * One table of {@link NotifyFile}: a place that gets messages, or the heartbeat. Its tokens and addresses are secrets, so
 * {@code toString} returns only the {@link #name}.
 */
@NullMarked
public sealed interface NotifyTarget {
    /** For people, and never a secret: {@code telegram}, and {@code telegram #2} for the second table of a service. */
    String name();

    /** 8 hex digits of SHA-256 over the service and all of its settings. Members compare their targets by it. */
    String fingerprint();

    /** Whether the target gets the messages about an incident of this severity. */
    boolean wants(Verdict severity);

    /** Whether the service keeps an alert open until it is told that the alert is over. */
    default boolean keepsAlertsOpen() {
        return switch (this) {
            case PagerDuty _, Webhook _ -> true;
            case Telegram _, Discord _, Slack _, Heartbeat _ -> false;
        };
    }

    /**
     * A chat that a Telegram bot writes to.
     *
     * @param apiUrl has no slash at its end
     * @param chatId a number, or {@code @} and the name of a channel
     */
    record Telegram(String name, Verdict minSeverity, URI apiUrl, String token, String chatId) implements NotifyTarget {
        @Override
        public String fingerprint() {
            return digest("telegram", minSeverity.name(), apiUrl.toString(), token, chatId);
        }

        @Override
        public boolean wants(Verdict severity) {
            return severity.compareTo(minSeverity) >= 0;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /** The webhook of a Discord channel. */
    record Discord(String name, Verdict minSeverity, URI url) implements NotifyTarget {
        @Override
        public String fingerprint() {
            return digest("discord", minSeverity.name(), url.toString());
        }

        @Override
        public boolean wants(Verdict severity) {
            return severity.compareTo(minSeverity) >= 0;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /** The incoming webhook of a Slack channel. */
    record Slack(String name, Verdict minSeverity, URI url) implements NotifyTarget {
        @Override
        public String fingerprint() {
            return digest("slack", minSeverity.name(), url.toString());
        }

        @Override
        public boolean wants(Verdict severity) {
            return severity.compareTo(minSeverity) >= 0;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /** An integration of PagerDuty's Events API v2. */
    record PagerDuty(String name, Verdict minSeverity, URI url, String routingKey) implements NotifyTarget {
        @Override
        public String fingerprint() {
            return digest("pagerduty", minSeverity.name(), url.toString(), routingKey);
        }

        @Override
        public boolean wants(Verdict severity) {
            return severity.compareTo(minSeverity) >= 0;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /** A receiver of Alertmanager's webhook. */
    record Webhook(String name, Verdict minSeverity, URI url, Optional<String> bearerToken) implements NotifyTarget {
        @Override
        public String fingerprint() {
            return digest("webhook", minSeverity.name(), url.toString(), bearerToken.orElse(""));
        }

        @Override
        public boolean wants(Verdict severity) {
            return severity.compareTo(minSeverity) >= 0;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /** An address that is requested while the cluster has a leader. It gets no messages. */
    record Heartbeat(String name, URI url) implements NotifyTarget {
        @Override
        public String fingerprint() {
            return digest("heartbeat", url.toString());
        }

        @Override
        public boolean wants(Verdict severity) {
            return false;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /** No setting can contain a line feed, so different settings never give the same input. */
    private static String digest(String... settings) {
        return Sha256.hex(String.join("\n", settings).getBytes(UTF_8)).substring(0, 8);
    }
}
