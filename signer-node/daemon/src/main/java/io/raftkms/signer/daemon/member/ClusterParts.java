package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.AppliedObserver;
import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.RatisClusterMember;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.RemovalMark;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.daemon.audit.AuditLog;
import io.raftkms.signer.daemon.audit.AuditLog.AuditOwner;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.definitions.DefinitionSignal;
import io.raftkms.signer.daemon.definitions.Definitions;
import io.raftkms.signer.daemon.keys.InvitedHost;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.signing.peer.PeerDispatcher;
import io.raftkms.signer.signing.threshold.AppliedIndex;
import io.raftkms.signer.signing.threshold.ThresholdKeys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;

/**
 * A member's place in the cluster, and what the later steps share.
 *
 * @param joiner this member, if it is not in the first membership and has to be added
 * @param peers answers the peer port; early calls wait until {@link StatusParts} has given it the services
 * @param calls receives the service of each of the {@link PeerCalls}
 * @param ticks for requests and links; no task on it may wait for a file
 * @param checks for keys and disk, which may take longer
 */
record ClusterParts(
        RatisClusterMember member,
        MemberSettings settings,
        Optional<MemberSettings.Member> joiner,
        DataDirectory data,
        PeerCallHandler peers,
        PeerDispatcher calls,
        Optional<AuditLog> audit,
        InvitedHost hosts,
        ThresholdKeys shares,
        Definitions definitions,
        ScheduledExecutorService ticks,
        ScheduledExecutorService checks) {
    /** Locks and checks the data directory, opens the ports, and begins the hello. Does not wait for the other members. */
    static ClusterParts join(Startup startup, MemberKeys keys, AcceptedDefinitions saved) throws MemberFaultException {
        Configuration configuration = startup.configuration();
        OpenParts open = startup.open();
        MemberSettings settings = Membership.settings(configuration);
        Optional<MemberSettings.Member> joiner = Membership.joiner(configuration, settings);
        DataDirectory data = new DataDirectory(settings.dataDirectory());
        AuditOwner owner = new AuditOwner(settings.clusterId(), settings.self().toString(), startup.version());
        LongSupplier aboveFloor =
                () -> configuration.audit().directory().toFile().getUsableSpace()
                        - configuration.disk().floorFree();
        Optional<AuditLog> audit = configuration.audit().enabled()
                ? Optional.of(AuditLog.listening(configuration.audit(), owner, startup.clock(), aboveFloor))
                : Optional.empty();
        DefinitionSignal signal = new DefinitionSignal(audit.isPresent() ? audit.get() : AppliedObserver.NONE);
        AppliedIndex applied = new AppliedIndex(signal);

        RelayGrants grants = new RelayGrants(_ -> Optional.empty(), saved);
        PeerCallHandler peers = new PeerCallHandler(grants::isAdmitted);
        FailStop failStop = new RemovalMark(data).watch(startup.failStop());
        RatisClusterMember member =
                open.add(RatisClusterMember.start(settings, peers, failStop, startup.clock(), applied));
        PeerDispatcher calls = peers.dispatchFor(member);

        InvitedHost hosts = new InvitedHost(settings.self(), configuration, startup.random());
        ThresholdKeys shares = open.add(new ThresholdKeys(
                member,
                keys,
                applied,
                data,
                hosts,
                (action, key, detail) -> audit.ifPresent(log -> log.shares(action, key, detail)),
                startup.clock(),
                System::nanoTime,
                startup.random()));
        keys.cosignWith(shares);
        calls.serve(PeerCalls.SHARES, shares);
        Definitions definitions = open.add(
                new Definitions(member, settings, member.certificates(), signal, startup.clock(), startup.random()));
        calls.serve(PeerCalls.DEFINE, definitions);

        // Not before the member has locked the directory. The next start applies again what is applied after the end of
        // the audit.
        audit.ifPresent(log -> open.add(log).begin());
        ScheduledExecutorService ticks = open.addScheduler("signer-tick");
        ScheduledExecutorService checks = open.addScheduler("signer-watch");
        return new ClusterParts(
                member, settings, joiner, data, peers, calls, audit, hosts, shares, definitions, ticks, checks);
    }

    /** How long the cluster may be without a leader before requests and links give up. */
    Duration leaderless() {
        return settings.timeouts().budget().leaderless();
    }

    /** Writes to the audit that a key may sign on the operator's word. */
    void auditOverride(KeyId key, String detail) {
        audit.ifPresent(log -> log.override(key, detail));
    }

    void auditStatements(KeyId key, List<Statement> statements) {
        audit.filter(_ -> !statements.isEmpty()).ifPresent(log -> log.statements(key, statements));
    }

    /** Writes to the audit that another member has passed on an operator's command. */
    void auditForwarded(MemberId from, String path) {
        audit.ifPresent(log -> log.forwarded(from, path));
    }
}
