package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.marks.confirm.Authorship;
import io.raftkms.signer.marks.confirm.SecondSignerRule;
import io.raftkms.signer.marks.confirm.SeenVote;
import io.raftkms.signer.marks.confirm.VoteFinding;
import io.raftkms.signer.marks.rpc.NodeStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Compares a mark with what the chain shows. Only something that was found refuses a mark. A chain that cannot be read
 * refuses nothing and proves nothing. Commands without a running member call these rules directly.
 */
public final class ChainGuards {
    private final KeyId key;
    private final String address;
    private final ChainProbe chain;
    private final Instant asked;

    /** @param halted false if the chain runs, but would halt below the mark */
    public record HaltWarning(String text, boolean halted) {}

    /** @param asked what the chain lacked before this moment proves nothing */
    public ChainGuards(KeyId key, ChainProbe chain, Instant asked) {
        this.key = key;
        this.address = ConsensusAddress.of(key.publicKey()).hex();
        this.chain = chain;
        this.asked = asked;
    }

    /**
     * Refuses a mark below a signature in a commit.
     *
     * @param mark the highest position that the mark and this cluster's own signatures account for
     * @param next what to do once no other signer runs
     * @return a note if the commits could not be searched
     * @throws CommandException {@code MARK_BELOW_SIGNATURE}
     */
    public Optional<String> requireNoSignatureAbove(HeightRoundStep mark, Function<ChainProbe.Signature, Advice> next) {
        signatureAbove(mark).ifPresent(found -> {
            throw new CommandException(List.of(MarkAdvice.belowSignature(key, found, mark, next.apply(found))));
        });
        return whyCommitsAreUnread(mark);
    }

    String address() {
        return address;
    }

    Optional<ChainProbe.Signature> signatureAbove(HeightRoundStep mark) {
        return chain.signatureAbove(mark)
                .found()
                .filter(signed -> isAbove(SeenVote.found(signed.at(), signed.onlyClaimed()), Authorship.FOREIGN, mark));
    }

    /** A chain without RPC needs no note. */
    Optional<String> whyCommitsAreUnread(HeightRoundStep mark) {
        return chain.signatureAbove(mark)
                .asOf(asked)
                .trouble()
                .filter(_ -> chain.hasRpc())
                .map(why ->
                        "could not check for signatures from " + address + " on chain " + key.chainId() + ": " + why);
    }

    static boolean isAbove(OpenVotes.Vote vote, KeyState state) {
        Authorship author = state.recent().at(vote.at()).isPresent() ? Authorship.OWN : Authorship.FOREIGN;
        return isAbove(SeenVote.found(vote.at(), true), author, state.reached());
    }

    /** Why the trusted nodes do not show that there is no further vote at the height that is being decided. */
    Optional<String> whyVotesAreUnread() {
        OpenVotes votes = chain.openVotes();
        return votes.trouble()
                .or(() -> new Evidence.Absent<>(votes.readAt()).asOf(asked).trouble())
                .filter(_ -> chain.hasRpc());
    }

    private static boolean isAbove(SeenVote vote, Authorship author, HeightRoundStep mark) {
        return SecondSignerRule.judge(vote, author, SecondSignerRule.Facts.beforeSigning(mark, Optional.empty()))
                == VoteFinding.ABOVE_MARK;
    }

    /** Warns of a mark that closes the height at which the chain is halted, or would halt without this key. */
    public Optional<HaltWarning> haltBelow(HeightRoundStep mark) {
        if (height().filter(newest -> newest + 1 < mark.nextHeight()).isEmpty()) {
            return Optional.empty();
        }
        return chain.halt()
                .found()
                .filter(halt -> halt.waitsAt() < mark.nextHeight())
                .map(halt -> new HaltWarning(describe(halt), true))
                .or(() -> chain.validators()
                        .found()
                        .filter(set -> set.needs(List.of(address)))
                        .map(_ -> new HaltWarning(
                                "this validator has a third of the voting power or more, so chain "
                                        + key.chainId() + " cannot reach " + mark.asMark()
                                        + " without its votes. If you set this mark, the chain halts.",
                                false)));
    }

    private String describe(ChainProbe.Halt halt) {
        if (halt.doubt().isPresent()) {
            return "chain " + key.chainId() + " may be halted: " + halt.doubt().get()
                    + ". With this mark the key never votes at the next height.";
        }
        String power = chain.validators()
                .found()
                .map(set -> ", and this validator has " + Math.round(set.share(List.of(address)) * 100)
                        + " % of the voting power")
                .orElse("");
        return "chain " + key.chainId() + " is halted at height " + halt.waitsAt() + power
                + ". With this mark the key never votes at that height. If the chain needs this validator's vote,"
                + " the chain stays halted.";
    }

    /** Whether a node shows that the chain has no block yet. */
    public boolean isBeforeFirstBlock() {
        return height().equals(Optional.of(0L));
    }

    /** The newest block of a node that follows the chain. */
    Optional<Long> height() {
        return chain.status().found().filter(status -> !status.catchingUp()).map(NodeStatus::height);
    }

    /** The height at which a node's votes prove the chain to be halted. */
    Optional<Long> haltedAt() {
        return chain.halt().found().filter(halt -> halt.doubt().isEmpty()).map(ChainProbe.Halt::waitsAt);
    }
}
