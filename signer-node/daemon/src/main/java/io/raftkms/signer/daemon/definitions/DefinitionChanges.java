package io.raftkms.signer.daemon.definitions;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.Definition;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.daemon.calls.PeerCalls.AppendReply;
import io.raftkms.signer.daemon.definitions.DefinitionFollower.Rejection;
import io.raftkms.signer.home.definitions.DefinitionStatement.Content;
import io.raftkms.signer.home.definitions.DefinitionTrust;
import io.raftkms.signer.home.definitions.SignedDefinition;
import io.raftkms.signer.marks.export.StatementSigner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Changes definitions: signs them, sends them to the leader together, and waits until this member has accepted them. An
 * unchanged definition goes through the log too, which proves that this member's view was the newest. Thread-safe.
 */
final class DefinitionChanges {
    /** Longer than an election. */
    private static final Duration LIMIT = Duration.ofSeconds(8);

    private static final Duration RETRY = Duration.ofMillis(100);

    /** @param next gets the accepted definition of this name. It runs again if that changes, and may throw */
    record Change(String name, Function<Optional<Content>, Content> next) {}

    /**
     * A change as it was derived from this member's view.
     *
     * @param replaces the index of the ledger's definition
     * @param present the accepted definition
     */
    private record Signed(Change change, long replaces, Optional<SignedDefinition> present, SignedDefinition wanted) {}

    private final ClusterMember member;
    private final DefinitionFollower follower;
    private final DefinitionWriter writer;

    DefinitionChanges(ClusterMember member, DefinitionFollower follower, DefinitionWriter writer) {
        this.member = member;
        this.follower = follower;
        this.writer = writer;
    }

    void requireChangeable() {
        if (!member.caughtUp() || member.leadership().role() == RaftRole.STARTING) {
            throw new CommandException(
                    MessageCode.NO_LEADER, "this member is starting and has not caught up with the log yet");
        }
        if (!member.group().isVoterWithKeys(member.self())) {
            throw new CommandException(MessageCode.WITNESS_REFUSED, "only a voter with keys can change a definition");
        }
    }

    /**
     * Sends nothing unless every change can be signed.
     *
     * @param changes each of another name
     * @return false if all definitions were like this already
     */
    boolean make(List<Change> changes) {
        requireChangeable();
        StatementSigner signer = writer.signer();
        DefinitionTrust trust = trust();
        List<Signed> open =
                changes.stream().map(one -> sign(one, signer, trust)).toList();
        long deadline = System.nanoTime() + LIMIT.toNanos();
        boolean changed = false;
        try {
            while (true) {
                changed |= open.stream().anyMatch(one -> !one.wanted().isSameAs(one.present()));
                open = send(open);
                if (open.isEmpty()) {
                    return changed;
                }
                follower.awaitNextCheck(RETRY);
                if (System.nanoTime() - deadline >= 0) {
                    throw unconfirmed(open);
                }
                open = open.stream()
                        .map(one -> isCurrent(one) ? one : sign(one.change(), signer, trust))
                        .toList();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw unconfirmed(open);
        }
    }

    private Signed sign(Change change, StatementSigner signer, DefinitionTrust trust) {
        String name = change.name();
        // In this order: the accepted definition is then never older than the entry that the command replaces.
        long replaces = follower.judgedIndex(name);
        Optional<SignedDefinition> present = follower.accepted().find(name);
        Optional<Content> before = present.map(one -> one.statement().content());
        Content next = change.next().apply(before);
        SignedDefinition wanted = before.equals(Optional.of(next))
                ? writer.signAgain(present.orElseThrow(), signer)
                : writer.sign(present, next, signer);
        if (!wanted.statement().name().equals(name) || wanted.bytes().size() > Definition.MAX_BYTES) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    "the definition " + name + " is too long, or its name does not match");
        }
        // A definition that the members refuse would still replace the good one in the ledger.
        requireNone(follower.problem(name).filter(Rejection::unwritten));
        trust.distrust(wanted).ifPresent(why -> {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    "the members would not accept a definition from this member: " + why,
                    "Check this member's clock and certificate, or run the command on another member.");
        });
        return new Signed(change, replaces, present, wanted);
    }

    /** Whether nothing that the signed change was derived from has changed, so that it can be sent again as it is. */
    private boolean isCurrent(Signed signed) {
        String name = signed.change().name();
        return follower.judgedIndex(name) == signed.replaces()
                && follower.accepted().find(name).equals(signed.present());
    }

    /** Returns the changes that have to be tried again. */
    private List<Signed> send(List<Signed> changes) throws InterruptedException {
        List<AppendReply> replies = writer.send(changes.stream()
                .map(one -> one.wanted().replacing(one.replaces()))
                .toList());
        List<SignedDefinition> taken = new ArrayList<>();
        for (int i = 0; i < changes.size(); i++) {
            if (replies.get(i).refusal() != null) {
                throw new CommandException(
                        MessageCode.DEFINITION_REFUSED, replies.get(i).refusal());
            }
            if (replies.get(i).taken()) {
                taken.add(changes.get(i).wanted());
            }
        }
        follower.awaitJudged(taken);
        List<Signed> open = new ArrayList<>();
        for (Signed one : changes) {
            if (follower.hasJudged(one.wanted())) {
                requireNone(follower.problem(one.change().name()));
            } else {
                open.add(one);
            }
        }
        return open;
    }

    private DefinitionTrust trust() {
        try {
            return follower.currentTrust();
        } catch (MemberFaultException e) {
            throw new CommandException(e.fault(), e.getMessage(), e);
        }
    }

    private static void requireNone(Optional<Rejection> problem) {
        if (problem.isPresent()) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED, problem.get().why().cause());
        }
    }

    private static CommandException unconfirmed(List<Signed> open) {
        return new CommandException(
                MessageCode.OUTCOME_UNKNOWN,
                "no leader has confirmed the definition "
                        + open.getFirst().change().name()
                        + (open.size() > 1 ? " and " + (open.size() - 1) + " more" : "") + " in time");
    }
}
