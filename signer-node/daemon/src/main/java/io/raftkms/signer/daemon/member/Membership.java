package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.consensus.storage.MembersFile;
import io.raftkms.signer.admin.calls.Nothing;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.calls.PeerCalls.NewestMembership;
import io.raftkms.signer.signing.peer.PeerService;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who the members of the cluster are, where the log does not say it yet.
 *
 * <ul>
 *   <li>At the start: the configuration's {@code [cluster]} table or, without one, identity.json says which member of
 *       which cluster this is. The others' addresses are those that this member saved last, or else those of the table.
 *   <li>Whenever the membership has changed, it is saved for the next start, so that nobody has to edit raftkms.toml. If
 *       that fails, a warning names the difference.
 *   <li>A member that was away while others were added would refuse the messages of a new one, which may lead now. So
 *       while it hears no leader, it asks those that it knows for the newest membership, and admits the members in it.
 *       Their messages bring the log up to date, which then says who is a member.
 * </ul>
 */
final class Membership implements PeerService<Nothing, NewestMembership> {
    /** Keeps a membership for the next start. */
    @FunctionalInterface
    interface MembershipStore {
        void save(List<MemberSettings.Member> members) throws IOException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final Duration ANSWER = Duration.ofSeconds(1);

    private final ClusterMember member;
    private final Duration leaderless;
    private final MembershipStore saving;
    private List<MemberSettings.Member> known;
    private List<MemberSettings.Member> saved = List.of();
    private boolean stopped;
    private volatile List<String> drift = List.of();

    /**
     * @param known the members that this start began with
     * @param leaderless how long no leader was heard before others are asked
     */
    Membership(
            ClusterMember member,
            Collection<MemberSettings.Member> known,
            MembershipStore saving,
            Duration leaderless) {
        this.member = member;
        this.known = List.copyOf(known);
        this.saving = saving;
        this.leaderless = leaderless;
    }

    /** The member that a configuration belongs to, and its cluster. */
    static MemberSettings settings(Configuration configuration) throws MemberFaultException {
        Identity identity = Identity.read(new DataDirectory(configuration.dataDirectory()));
        if (configuration.cluster().isEmpty() && !identity.clusterId().startsWith(ClusterSettings.PREFIX_OF_ONE)) {
            throw new MemberFaultException(
                    MessageCode.IDENTITY_MISMATCH,
                    "The data directory " + configuration.dataDirectory() + " belongs to member "
                            + identity.member().name() + " of cluster " + identity.clusterId() + ", but "
                            + configuration.file() + " has no [cluster] table. Without that table, the member would"
                            + " run alone."
                            + " Restore the [cluster] and [[cluster.member]] tables.");
        }
        MemberSettings settings =
                configuration.withSavedMembers().memberSettings(identity.clusterId(), identity.member());
        if (settings.members().size() == 1) {
            LOG.info("this is a single-member cluster: if this process or its disk fails, signing stops. To move to"
                    + " three members, see docs/replace-tmkms.md");
        }
        return settings;
    }

    /** This member, if it was created to join a running cluster. */
    static Optional<MemberSettings.Member> joiner(Configuration configuration, MemberSettings settings)
            throws MemberFaultException {
        boolean joins =
                Identity.read(new DataDirectory(configuration.dataDirectory())).joins();
        return settings.members().stream()
                .filter(member -> joins && member.id().equals(settings.self()))
                .findFirst();
    }

    static MembershipStore storeFor(Configuration configuration) {
        DataDirectory data = new DataDirectory(configuration.dataDirectory());
        return members -> {
            if (configuration.cluster().isPresent()) {
                ClusterSettings cluster = configuration.cluster().get();
                new MembersFile(cluster.id(), cluster.self().id(), cluster.members(), members).write(data);
            }
        };
    }

    void start(ScheduledExecutorService scheduler) {
        PeriodicCheck.start(scheduler, CHECK_INTERVAL, "the check for new members", this::askWithoutLeader);
        PeriodicCheck.start(scheduler, CHECK_INTERVAL, "the membership check", this::saveChange);
    }

    /** Where the next start would begin with other members than those of the cluster, because they were not saved. */
    List<String> drift() {
        return drift;
    }

    /**
     * Saves a committed membership immediately, because the home of the next new member is created from the file. Skips
     * the older memberships that a joining member sees while it copies the log, which deserve no warning.
     */
    void changed() {
        if (member.group().ids().contains(member.self())) {
            saveChange();
        }
    }

    /** Saves a last change. Nothing is written afterward, because the data directory is about to be unlocked. */
    synchronized void stop() {
        changed();
        stopped = true;
    }

    /** Also runs periodically, to retry a failed write. */
    synchronized void saveChange() {
        GroupConfiguration group = member.group();
        if (stopped || !group.settled()) {
            return;
        }
        boolean isNew =
                !driftBetween(known, group).isEmpty() && !group.members().equals(saved);
        if (isNew && group.ids().contains(member.self()) && save(group)) {
            saved = group.members();
            known = saved.stream().map(this::atNextStart).toList();
        }
        List<String> now = driftBetween(known, group);
        if (!now.equals(drift)) {
            now.forEach(one -> LOG.warn("{}. This member uses the membership from the Raft log", one));
            drift = now;
        }
    }

    /** This member's own addresses always come from raftkms.toml. */
    private MemberSettings.Member atNextStart(MemberSettings.Member one) {
        return known.stream()
                .filter(own -> own.id().equals(member.self()) && own.id().equals(one.id()))
                .findFirst()
                .orElse(one);
    }

    private boolean save(GroupConfiguration group) {
        try {
            saving.save(group.members());
            LOG.info("saved these members for the next start: {}", group.ids());
            return true;
        } catch (IOException e) {
            if (drift.isEmpty()) {
                LOG.warn("cannot save the membership for the next start: {}", e.getMessage());
            }
            return false;
        }
    }

    void askWithoutLeader() {
        GroupConfiguration own = member.group();
        if (own.index() < 0 || member.sinceLeaderHeard().compareTo(leaderless) < 0) {
            return;
        }
        own.ids().stream()
                .filter(other -> !other.equals(member.self()))
                .forEach(other -> PeerCalls.MEMBERS
                        .ask(member, other, Nothing.NOTHING, ANSWER)
                        .thenAccept(newest -> hear(other, newest, own.index())));
    }

    private void hear(MemberId from, NewestMembership newest, long known) {
        if (newest.members() == null || newest.entry() <= known) {
            return;
        }
        Set<MemberId> members = newest.members().stream().map(MemberId::parse).collect(Collectors.toUnmodifiableSet());
        if (members.contains(member.self())) {
            LOG.info("{} reports a newer membership, from log entry {}: {}", from.name(), newest.entry(), members);
            member.acceptMessagesFrom(members);
        }
    }

    @Override
    public CompletableFuture<NewestMembership> answer(MemberId caller, Nothing request) {
        GroupConfiguration group = member.group();
        List<String> members =
                group.settled() ? group.ids().stream().map(MemberId::toString).toList() : null;
        return CompletableFuture.completedFuture(new NewestMembership(group.index(), members));
    }

    /**
     * Where the members in raftkms.toml differ from the membership that the cluster has agreed on, which counts: one
     * sentence for each difference; none while the log does not hold a membership yet.
     */
    static List<String> driftBetween(Collection<MemberSettings.Member> configured, GroupConfiguration group) {
        if (group.index() < 0) {
            return List.of();
        }
        List<String> drift = new ArrayList<>();
        for (MemberSettings.Member one : configured) {
            Optional<MemberSettings.Member> there = group.find(one.id());
            if (there.isEmpty()) {
                drift.add("member " + one.id().name() + " (nonce " + one.id().nonce()
                        + ") is in raftkms.toml but not in the cluster: remove its [[cluster.member]] table");
            } else if (!there.get().equals(one)) {
                drift.add("member " + one.id().name() + " is " + text(one) + " in raftkms.toml but " + text(there.get())
                        + " in the cluster");
            }
        }
        for (MemberSettings.Member one : group.members()) {
            if (configured.stream().noneMatch(known -> known.id().equals(one.id()))) {
                drift.add("member " + one.id().name() + " (nonce " + one.id().nonce() + ", " + text(one)
                        + ") is in the cluster but not in raftkms.toml: add its [[cluster.member]] table");
            }
        }
        return List.copyOf(drift);
    }

    private static String text(MemberSettings.Member member) {
        return (member.listener() ? "a listener" : "a voter") + " at " + member.host() + ":" + member.raftPort() + ","
                + member.peerPort();
    }
}
