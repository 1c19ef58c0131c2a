package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.signer.admin.api.GroupReport;
import io.raftkms.signer.admin.api.KeyHoldersReport;
import io.raftkms.signer.admin.api.KeyHoldersRequest;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import io.raftkms.signer.admin.api.ReshareRequest;
import io.raftkms.signer.admin.api.SharesOutcome;
import io.raftkms.signer.admin.api.SharesReport;
import io.raftkms.signer.admin.api.SharesRequest;
import io.raftkms.signer.admin.api.TransferRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.operator.chain.KeyPush;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.init.JoiningMember;
import io.raftkms.signer.operator.init.MemberArgument;
import io.raftkms.signer.signing.threshold.Reshared;
import java.io.PrintWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The steps of a {@link JoinRun} as calls to the member of this host. */
final class JoinCalls implements JoinRun.Cluster {
    /** With many keys, a resharing takes minutes. */
    private static final Duration RESHARING = Duration.ofMinutes(10);

    private final JoinGoal goal;
    private final MemberConnection connection;
    private final KeyPush push;
    private final Clock clock;
    private final PrintWriter err;
    private final SeenMembers seen;
    private final Poller.Wait run;

    JoinCalls(
            JoinGoal goal, MemberConnection connection, KeyPush push, Clock clock, PrintWriter err, SeenMembers seen) {
        this.seen = seen;
        this.goal = goal;
        this.connection = connection;
        this.push = push;
        this.clock = clock;
        this.err = err;
        // JoinRun has a limit for each step.
        this.run = connection.poller().start(ChronoUnit.FOREVER.getDuration());
    }

    @Override
    public ClusterReport status() {
        ClusterReport status = connection.awaitLeader();
        seen.note(status.members());
        return status;
    }

    @Override
    public MemberId find() {
        return NewMemberSearch.find(connection.configuration(), goal.address(), clock);
    }

    @Override
    public void compare(MemberId id) {
        MemberArgument at = goal.address();
        err.println(goal.name() + " answers, and will "
                + goal.old().map(old -> "replace " + old).orElse("be added") + ".");
        err.flush();
        push.confirmNewMember(new MemberSettings.Member(id, at.host(), at.raftPort(), at.peerPort(), goal.listener()));
        if (!goal.listener() && !id.isWitness()) {
            requireEncryption(id, new KeyHoldersRequest.Joiner(id.toString(), at.host(), at.peerPort()));
        }
    }

    private void requireEncryption(MemberId id, KeyHoldersRequest.Joiner joiner) {
        boolean sender = holders(null).asked().encrypts();
        boolean receiver = sender && holders(joiner).holders().stream().anyMatch(KeyHoldersReport.Holder::encrypts);
        JoinEncryption.require(
                goal, id, sender, receiver, connection.configuration().file());
    }

    /** @param joiner null for the voters */
    private KeyHoldersReport holders(KeyHoldersRequest.Joiner joiner) {
        return connection.call(AdminRoute.KEY_HOLDERS, new KeyHoldersRequest(List.of(), List.of(), joiner));
    }

    @Override
    public GroupReport add(MemberId id) {
        return connection.onLeader(
                AdminRoute.ADD_MEMBER,
                new JoiningMember(id, goal.address()).request(goal.listener()),
                AdminRoute.GROUP_CHANGE_LIMIT,
                goal.command());
    }

    @Override
    public void sendKeys() {
        KeyPush.Result sent = push.toNewMember(goal.name());
        // Without the repairs, which must wait until the old member is gone.
        new KeyPush.Result(false, sent.members(), List.of(), sent.notes()).print(err);
        err.flush();
    }

    @Override
    public void moveLeadership(Optional<String> to) {
        connection.onLeader(AdminRoute.TRANSFER, new TransferRequest(to.orElse(null)), goal.command());
    }

    @Override
    public void askLeader(RemoveMemberRequest request) {
        connection.onLeader(AdminRoute.CHECK_REMOVAL, request, goal.command());
    }

    @Override
    public GroupReport remove(RemoveMemberRequest request) {
        return connection.onLeader(AdminRoute.REMOVE_MEMBER, request, AdminRoute.GROUP_CHANGE_LIMIT, goal.command());
    }

    @Override
    public JoinRun.Consents consent(JoinStep.Consent consent) {
        SharesReport report = consent.raise()
                .map(to -> connection.call(
                        AdminRoute.RESHARE,
                        new ReshareRequest(to.chainId().orElse(null), to.threshold(), to.holders(), false),
                        RESHARING))
                .orElseGet(() ->
                        connection.call(AdminRoute.REPAIR_SHARE, new SharesRequest(null, goal.name()), RESHARING));
        Reshared slowest = report.keys().stream()
                .map(SharesOutcome::reshared)
                .max(Comparator.comparingInt(Reshared::missing))
                .orElseThrow();
        return new JoinRun.Consents(slowest.dealers(), slowest.missing());
    }

    @Override
    public Duration pause() {
        run.again();
        return run.elapsed();
    }
}
