package io.raftkms.signer.operator.join;

import io.raftkms.consensus.MemberSettings.Member;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.home.StartLine;
import io.raftkms.signer.home.keys.HostKeyFile;
import io.raftkms.signer.operator.init.MemberArgument;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;

/**
 * What {@code join} prints.
 *
 * @param member {@code name#nonce=host:raft,peer}
 * @param first whether the member is one of those that form a new cluster
 * @param start the command that starts the member; null if its service was started
 * @param hostFingerprint null for a witness
 * @param replaces the name of the member whose address this member takes; else null
 * @param next the command to run on a member of the cluster; null for a first member
 */
public record JoinReport(
        String home,
        String clusterId,
        String member,
        boolean first,
        boolean started,
        String start,
        String hostFingerprint,
        String replaces,
        String next,
        List<String> warnings) {
    /** @param predecessor the member whose address the new member takes */
    static JoinReport of(
            Configuration configuration,
            boolean first,
            boolean started,
            Optional<String> hostFingerprint,
            Optional<Member> predecessor,
            List<String> warnings) {
        ClusterSettings cluster = configuration.cluster().orElseThrow();
        Member self = cluster.self();
        Remedy next = admission(self, predecessor.map(old -> old.id().name()));
        return new JoinReport(
                configuration.home().toString(),
                cluster.id(),
                self.id() + "=" + SocketAddressText.join(self.host(), self.raftPort()) + "," + self.peerPort(),
                first,
                started,
                started ? null : StartLine.of(configuration.file()),
                hostFingerprint.orElse(null),
                predecessor.map(old -> old.id().name()).orElse(null),
                first ? null : next.toString(),
                List.copyOf(warnings));
    }

    /** The command that adds the member, or puts it in the place of the named member. */
    private static Remedy admission(Member self, Optional<String> replaced) {
        return replaced.map(name -> Remedy.local("cluster replace").with(name))
                .orElseGet(() -> Remedy.local("cluster add"))
                .with(MemberArgument.shortest(self))
                .withIf(self.listener(), "--listener");
    }

    public void print(PrintWriter out, Member self) {
        String name = self.id().name();
        out.println("Created the home of member " + name + " of cluster " + clusterId + " in " + home + ".");
        out.println(started ? "The member is running, and starts at every boot." : "Start the member: " + start);
        if (hostFingerprint != null) {
            out.println(HostKeyFile.line(name, hostFingerprint));
            out.println("Keep this fingerprint. You must compare it before another member sends keys to " + name + ".");
        }
        if (first) {
            out.println("A new cluster forms as soon as all of its first members run.");
            return;
        }
        // The other members of a cluster usually run as services too.
        String sudo = started ? "sudo " : "";
        if (replaces != null) {
            out.println("Next, on a member that has the keys: " + sudo + next);
            return;
        }
        out.println("Next, run one of these commands on a member that has the keys.");
        out.println("  To replace the member NAME: " + sudo + admission(self, Optional.of("NAME")));
        out.println("  To add a member: " + sudo + next);
    }
}
