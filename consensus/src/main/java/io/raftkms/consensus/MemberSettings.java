package io.raftkms.consensus;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The settings of a member, which the signer reads from raftkms.toml.
 *
 * @param clusterId as in identity.json
 * @param self this member; must match identity.json
 * @param bindHost the address that the Raft and peer ports bind to
 * @param members voters and listeners, including this member; once Raft runs, the membership in its log takes
 *     precedence
 * @param dataDirectory {@code data/}: identity, run.json, raft/, watermark
 * @param allowEven allows starting with an even number of members
 */
public record MemberSettings(
        String clusterId,
        MemberId self,
        String bindHost,
        List<Member> members,
        Path dataDirectory,
        Tls tls,
        Timeouts timeouts,
        boolean allowEven) {
    /**
     * @param host the advertised host name or address, as in the member's certificate
     * @param listener whether the member only keeps a copy of the log: it has no Raft vote, never leads and forwards no
     *     signing requests
     */
    public record Member(MemberId id, String host, int raftPort, int peerPort, boolean listener) {
        /** Creates a voter. */
        public Member(MemberId id, String host, int raftPort, int peerPort) {
            this(id, host, raftPort, peerPort, false);
        }
    }

    /** PEM files: the cluster's CA, this member's certificate chain and its PKCS#8 key. */
    public record Tls(Path ca, Path certificate, Path key) {}

    /** Raft election timeouts. The leader sends a heartbeat every {@code min / 2}. */
    public record Timeouts(Duration min, Duration max) {
        public static final Timeouts LAN = new Timeouts(Duration.ofMillis(150), Duration.ofMillis(300));
        public static final Timeouts REGION = new Timeouts(Duration.ofMillis(300), Duration.ofMillis(600));
        public static final Timeouts CONTINENT = new Timeouts(Duration.ofMillis(500), Duration.ofMillis(1000));

        /** The other durations of a failover. */
        public FailoverBudget budget() {
            return new FailoverBudget(this);
        }
    }
}
