package io.raftkms.signer.admin.report;

import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.reach.MemberPort;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ConnectionDiagnosis} in JSON, without the names of its two ends.
 *
 * @param raft true for a Raft port, false for a peer port
 * @param stage a {@link ConnectionStage} in lower case
 */
@NullMarked
public record ProbedPort(
        @Nullable String host,
        int port,
        boolean raft,
        @Nullable String stage,
        @Nullable String detail) {
    public static ProbedPort of(ConnectionDiagnosis seen) {
        return new ProbedPort(
                seen.to().address().host(),
                seen.to().address().port(),
                seen.to().raft(),
                seen.stage().name().toLowerCase(Locale.ROOT),
                seen.detail());
    }

    /** Empty if the host is no host name, or a newer release has sent a stage that this one does not know. */
    Optional<ConnectionDiagnosis> diagnosis(String from, Optional<String> member) {
        if (host == null || !host.matches("[\\w.:%-]{1,253}")) {
            return Optional.empty();
        }
        MemberPort to = new MemberPort(member, new SocketAddressText(host, port), raft);
        return Stream.of(ConnectionStage.values())
                .filter(known -> known.name().equalsIgnoreCase(stage))
                .findFirst()
                .map(known -> new ConnectionDiagnosis(from, to, known, Objects.requireNonNullElse(detail, "")));
    }
}
