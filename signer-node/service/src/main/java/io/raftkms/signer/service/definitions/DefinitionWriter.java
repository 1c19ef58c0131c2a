package io.raftkms.signer.service.definitions;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.Submission;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.signer.service.api.ChainDefinition;
import io.raftkms.signer.service.api.RelayDefinition;
import io.raftkms.signer.service.calls.PeerCalls;
import io.raftkms.signer.service.calls.PeerCalls.DefineReply;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Signs definitions with this member's TLS key, and has the leader append them to the log. Its methods block. */
final class DefinitionWriter {
    private static final Duration CALL = Duration.ofSeconds(2);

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

    /** The leader's side of {@link PeerCalls#DEFINE}. */
    static CompletableFuture<DefineReply> append(ClusterMember member, Command.Define command) {
        if (!member.leadership().ready() || member.ledger().version() < command.firstVersion()) {
            return CompletableFuture.completedFuture(DefineReply.NOT_TAKEN);
        }
        return member.submit(command).thenApply(outcome -> {
            Answer answer = outcome instanceof Submission.Applied applied ? applied.answer() : null;
            return new DefineReply(
                    new Answer.Defined(true).equals(answer),
                    answer instanceof Answer.Refused refused ? refused.reason() : null);
        });
    }

    /**
     * Signs a new definition; exactly one of chain and relay is not null. Its number is at least the next log index, so it is
     * also above that of a definition that this member has not accepted.
     */
    SignedDefinition sign(Optional<SignedDefinition> accepted, ChainDefinition chain, RelayDefinition relay) {
        long basedOn = accepted.map(one -> one.statement().number()).orElse(0L);
        return sign(1 + Math.max(basedOn, member.status().appliedIndex()), basedOn, chain, relay);
    }

    /** Keeps the number, so that this can never make an old definition the newest. */
    SignedDefinition signAgain(SignedDefinition definition) {
        DefinitionStatement same = definition.statement();
        return sign(same.number(), same.basedOn(), same.chain(), same.relay());
    }

    private SignedDefinition sign(long number, long basedOn, ChainDefinition chain, RelayDefinition relay) {
        DefinitionStatement statement = new DefinitionStatement(
                DefinitionStatement.FORMAT,
                settings.clusterId(),
                number,
                basedOn,
                member.self().toString(),
                clock.instant().toString(),
                chain,
                relay);
        try {
            // Read anew every time, since certificates are renewed while the member runs.
            return SignedDefinition.sign(
                    statement,
                    PemFiles.certificates(settings.tls().certificate()).get(0),
                    PemFiles.privateKey(settings.tls().key()),
                    random);
        } catch (MemberFaultException | GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw new CommandException(
                    MessageCode.TLS_INVALID,
                    "this member cannot sign a definition with its TLS key: " + e.getMessage(),
                    e);
        }
    }

    /** Not taken also means that there is no leader, or that the outcome is unknown. */
    DefineReply send(SignedDefinition definition, long replaces) throws InterruptedException {
        Command.Define command = new Command.Define(definition.statement().name(), replaces, definition.bytes());
        Optional<MemberId> leader = member.leadership().leader();
        if (leader.isEmpty()) {
            return DefineReply.NOT_TAKEN;
        }
        CompletableFuture<DefineReply> reply = leader.get().equals(member.self())
                ? append(member, command)
                : PeerCalls.DEFINE.ask(member, leader.get(), command, CALL);
        try {
            return reply.get(CALL.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException lost) {
            return DefineReply.NOT_TAKEN;
        }
    }
}
