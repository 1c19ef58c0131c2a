package io.raftkms.signer.daemon.definitions;

import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.daemon.calls.LeaderAppend;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.calls.PeerCalls.AppendReply;
import io.raftkms.signer.home.definitions.DefinitionStatement;
import io.raftkms.signer.home.definitions.DefinitionStatement.Content;
import io.raftkms.signer.home.definitions.SignedDefinition;
import io.raftkms.signer.marks.export.StatementSigner;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Signs definitions with this member's TLS key, and has the leader append them to the log. Its methods block. */
final class DefinitionWriter {
    private static final Duration CALL = Duration.ofSeconds(2);
    /** The most entries that are under way. A reservation or a heartbeat may have to wait behind them. */
    private static final int GROUP = 16;

    private final ClusterMember member;
    private final MemberSettings settings;
    private final Clock clock;
    private final SecureRandom random;

    DefinitionWriter(ClusterMember member, MemberSettings settings, Clock clock, SecureRandom random) {
        this.member = member;
        this.settings = settings;
        this.clock = clock;
        this.random = random;
    }

    /** Both sides of {@link PeerCalls#DEFINE}. */
    static LeaderAppend<Command.Define> appendOn(ClusterMember member) {
        return new LeaderAppend<>(member, PeerCalls.DEFINE, new Answer.Defined(true)::equals);
    }

    /** Reads this member's certificate and key. */
    StatementSigner signer() {
        try {
            return StatementSigner.read(
                    settings.tls().certificate(), settings.tls().key(), random);
        } catch (GeneralSecurityException e) {
            throw cannotSign(e);
        }
    }

    /**
     * Signs a new definition. Its number is at least the next log index, so it is also above that of a definition that
     * this member has not accepted.
     */
    SignedDefinition sign(Optional<SignedDefinition> accepted, Content content, StatementSigner signer) {
        long basedOn = accepted.map(one -> one.statement().number()).orElse(0L);
        return sign(1 + Math.max(basedOn, member.status().appliedIndex()), basedOn, content, signer);
    }

    /** Keeps the number, so that this can never make an old definition the newest. */
    SignedDefinition signAgain(SignedDefinition definition, StatementSigner signer) {
        DefinitionStatement same = definition.statement();
        return sign(same.number(), same.basedOn(), same.content(), signer);
    }

    private SignedDefinition sign(long number, long basedOn, Content content, StatementSigner signer) {
        DefinitionStatement statement = new DefinitionStatement(
                DefinitionStatement.FORMAT,
                settings.clusterId(),
                number,
                basedOn,
                member.self().toString(),
                clock.instant().toString(),
                content.chain(),
                content.relay());
        try {
            return SignedDefinition.sign(statement, signer);
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw cannotSign(e);
        }
    }

    private static CommandException cannotSign(Exception cause) {
        return new CommandException(
                MessageCode.TLS_INVALID,
                "this member cannot sign a definition with its TLS key: " + cause.getMessage(),
                cause);
    }

    /**
     * Sends the commands in groups, whose entries share the fsyncs of the log. It stops after a group of which none was
     * taken, so that a slow leader gets no more work.
     *
     * @return the reply to each command. Not taken also means that there is no leader, or that the outcome is unknown
     */
    List<AppendReply> send(List<Command.Define> commands) throws InterruptedException {
        List<AppendReply> replies = new ArrayList<>();
        boolean progress = true;
        while (progress && replies.size() < commands.size()) {
            List<AppendReply> group =
                    sendTogether(commands.subList(replies.size(), Math.min(replies.size() + GROUP, commands.size())));
            replies.addAll(group);
            progress = group.stream().anyMatch(AppendReply::taken);
        }
        replies.addAll(Collections.nCopies(commands.size() - replies.size(), AppendReply.NOT_TAKEN));
        return replies;
    }

    private List<AppendReply> sendTogether(List<Command.Define> commands) throws InterruptedException {
        List<CompletableFuture<AppendReply>> asked = commands.stream()
                .map(command -> appendOn(member).ask(command, CALL))
                .toList();
        long deadline = System.nanoTime() + CALL.toNanos();
        List<AppendReply> replies = new ArrayList<>();
        for (CompletableFuture<AppendReply> reply : asked) {
            try {
                replies.add(reply.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
            } catch (ExecutionException | TimeoutException _) {
                replies.add(AppendReply.NOT_TAKEN);
            }
        }
        return replies;
    }
}
