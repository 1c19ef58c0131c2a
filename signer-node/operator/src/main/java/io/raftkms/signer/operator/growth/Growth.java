package io.raftkms.signer.operator.growth;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.homes.ClusterPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Records which cluster the homes in a directory belong to. It is written in one step with the homes. So a growth that
 * was interrupted continues with the same homes, and never with those of another cluster.
 *
 * @param form version of this format, 1
 * @param fromCluster id of the cluster of one that grows
 * @param fromMember the member of that cluster, as {@code name#nonce}
 * @param clusterId id of the new cluster
 * @param caFingerprint fingerprint of the new CA's certificate
 * @param keysElsewhere paths of keys that are not in the homes and must be copied to every new host
 * @param keys the keys with which the new homes sign
 */
public record Growth(
        int form,
        String fromCluster,
        String fromMember,
        String madeAt,
        String clusterId,
        String caFingerprint,
        List<Member> members,
        List<String> keysElsewhere,
        List<Key> keys) {
    /** Name of the file, next to the homes. */
    public static final String FILE = "growth.json";

    /** Version of the format. */
    public static final int FORM = 1;

    private static final int MAX_BYTES = 1 << 20;

    public Growth {
        members = List.copyOf(members);
        keysElsewhere = List.copyOf(keysElsewhere);
        keys = List.copyOf(keys);
    }

    /**
     * A new member.
     *
     * @param bind null if it is the same as the host
     * @param site null if it has none
     */
    public record Member(
            String name,
            String nonce,
            String host,
            int raftPort,
            int peerPort,
            String bind,
            int httpPort,
            String site) {
        public static Member of(MemberPlan plan) {
            return new Member(
                    plan.id().name(),
                    plan.id().nonce(),
                    plan.host(),
                    plan.raftPort(),
                    plan.peerPort(),
                    plan.bind().orElse(null),
                    plan.httpPort(),
                    plan.site().orElse(null));
        }

        MemberPlan plan() {
            return new MemberPlan(
                    new MemberId(name, nonce),
                    host,
                    raftPort,
                    peerPort,
                    Optional.ofNullable(bind),
                    httpPort,
                    Optional.ofNullable(site));
        }

        /** Whether both are the same member. Ignores the nonce, which differs each time. */
        boolean isSameMember(MemberPlan other) {
            return plan().id().isWitness() == other.id().isWitness()
                    && equals(of(new MemberPlan(
                            new MemberId(other.id().name(), nonce),
                            other.host(),
                            other.raftPort(),
                            other.peerPort(),
                            other.bind(),
                            other.httpPort(),
                            other.site())));
        }
    }

    /** @param publicKey lower-case hex */
    public record Key(String chainId, String publicKey) {}

    /**
     * Reads the record in a directory; empty if there is none yet.
     *
     * @throws CommandException {@code GROWTH_OTHER_DIRECTORY} if the directory contains something else
     */
    public static Optional<Growth> in(Path directory) {
        Path file = directory.resolve(FILE);
        try {
            if (Files.size(file) > MAX_BYTES) {
                throw other(file + " was not written by cluster grow", null);
            }
            Growth read = AdminJson.read(Files.readAllBytes(file), Growth.class);
            if (read.form != FORM || read.clusterId == null || read.fromMember == null) {
                throw other(file + " has an unsupported format", null);
            }
            return Optional.of(read);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException | IllegalArgumentException | NullPointerException e) {
            throw other(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** The same record with the fingerprint of the CA that was made for the cluster. */
    public Growth withFingerprint(String fingerprint) {
        return new Growth(form, fromCluster, fromMember, madeAt, clusterId, fingerprint, members, keysElsewhere, keys);
    }

    /** The file's content. */
    public byte[] bytes() {
        return AdminJson.bytes(this);
    }

    /**
     * @param planned the members that the command asks for now
     * @throws CommandException {@code GROWTH_OTHER_DIRECTORY} if they differ from the members whose homes are there
     */
    public void requireMembers(Path directory, List<MemberPlan> planned) {
        boolean same = planned.size() == members.size();
        for (int i = 0; same && i < planned.size(); i++) {
            same = members.get(i).isSameMember(planned.get(i));
        }
        if (!same) {
            throw other(directory + " contains the home directories of different members", null);
        }
    }

    /** @throws CommandException {@code GROWTH_OTHER_DIRECTORY} if the homes were made for the keys of another member */
    void requireMadeFor(Path directory, String cluster, String member) {
        if (!fromCluster.equals(cluster) || !fromMember.equals(member)) {
            throw other(
                    directory + " is for member " + fromMember + " of cluster " + fromCluster + ", not for " + member
                            + " of " + cluster,
                    null);
        }
    }

    /** The only member of the old cluster, as {@code name#nonce}. */
    static String ownerIn(ClusterReport old) {
        ClusterReport.Member self = old.members().get(0);
        return self.name() + "#" + self.nonce();
    }

    /** The plan of the new cluster, as far as its homes need it. */
    public ClusterPlan plan() {
        return new ClusterPlan(
                clusterId,
                keys.isEmpty() ? clusterId : keys.get(0).chainId(),
                members.stream().map(Member::plan).toList(),
                List.of(),
                false,
                Duration.ZERO,
                Duration.ZERO);
    }

    private static CommandException other(String detail, Exception cause) {
        return new CommandException(MessageCode.GROWTH_OTHER_DIRECTORY, detail, cause);
    }
}
