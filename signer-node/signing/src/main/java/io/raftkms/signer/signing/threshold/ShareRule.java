package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.DoubleSignRule;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrivvalRequest.SignRawBytes;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalExtension;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reserved;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Subject;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Decides whether this member provides its signature share. The decision is based only on this member's own log,
/// record and configuration, regardless of what the caller claims.
///
/// When a signature share is provided:
///
/// | subject            | condition                                                                                  |
/// |--------------------|--------------------------------------------------------------------------------------------|
/// | vote or proposal   | The ledger contains these bytes at this position, they are not a guess, and [GivenShares]  |
/// |                    |   has not recorded different bytes. The bytes are taken from the ledger, not from the      |
/// |                    |   caller.                                                                                  |
/// | vote or proposal,  | The caller is the leader, and the ledger will contain these bytes if this member's log is  |
/// |   [early][Early]   |   committed. [GivenShares] has not recorded different bytes. The threshold is              |
/// |                    |   [low][ProvenHolders], so nothing is recorded.                                            |
/// | guess, early       | As in the previous row. In addition, the guess belongs to the caller, and the key is not   |
/// |                    |   paused.                                                                                  |
/// | vote extension     | A share may be provided for a precommit for a block at the same height and round. The key  |
/// |                    |   is neither sealed nor paused at that height, and [ExtensionLimit] allows the extension.  |
/// | raw bytes          | The bytes are on the allow-list of the network that this member has configured for the     |
/// |                    |   chain. The key is neither sealed nor paused, and the bytes do not belong to a height far |
/// |                    |   above the mark.                                                                          |
/// | the self-test text | Always.                                                                                    |
/// | anything else      | Never.                                                                                     |
///
/// A member records only bytes that are committed. Any other entry can be lost in a crash or overwritten by the next
/// leader, even after this member has fsynced it. The member would then refuse the vote that takes its place.
final class ShareRule {
    /** Limits open files: a newcomer keeps one file open for each chain whose record it copies. */
    private static final int MOST_CHAINS = 500;

    /** Without this limit, a holder could report a far higher position and prevent a newcomer from ever signing. */
    private static final int MOST_HEIGHTS_AHEAD = 100;

    private final ClusterMember member;
    private final OwnKeys keys;
    private final GivenShares given;
    private final ExtensionLimit extensions;

    /**
     * The context of a signature share for an entry that may be uncommitted or a guess.
     *
     * @param ledger the ledger that contains the entry
     * @param low whether the threshold is {@link ProvenHolders low} for this signature
     */
    record Early(MemberId caller, LedgerState ledger, boolean low) {}

    /** The reservation that a vote, proposal or extension needs. */
    private record Needed(KeyId key, HeightRoundStep at, Predicate<ByteString> fits, String ifMissing) {
        /** @param guesser the member whose guesses count */
        Optional<ByteString> in(LedgerState ledger, Optional<MemberId> guesser) {
            return ledger.key(key)
                    .filter(state -> state.guessAt(at).isEmpty()
                            || state.guessAt(at).map(Guess::member).equals(guesser.map(MemberId::toString)))
                    .flatMap(state -> state.recent().at(at))
                    // A forged snapshot could put the bytes of an old position at a new position.
                    .filter(one -> DoubleSignRule.wellFormed(key, one))
                    .map(Reservation::signBytes)
                    .filter(fits);
        }

        boolean isGuessedIn(LedgerState ledger) {
            return ledger.key(key).flatMap(state -> state.guessAt(at)).isPresent();
        }
    }

    ShareRule(ClusterMember member, OwnKeys keys, GivenShares given, Clock clock) {
        this.extensions = new ExtensionLimit(clock);
        this.member = member;
        this.keys = keys;
        this.given = given;
    }

    /** Returns the subject that identifies these bytes in calls to other members. */
    static Subject subjectOf(ByteString bytes) {
        Optional<CanonicalMessage> message = CanonicalMessage.parse(bytes);
        Optional<HeightRoundStep> at = message.flatMap(CanonicalMessage::at);
        if (at.isEmpty()) {
            return Subject.newBuilder().setText(bytes).build();
        }
        return Subject.newBuilder()
                .setReserved(named(message.get().chainId(), at.get()).setSha256(GivenShares.sha256(bytes)))
                .build();
    }

    private static Reserved.Builder named(String chainId, HeightRoundStep at) {
        return Reserved.newBuilder()
                .setChainId(chainId)
                .setHeight(at.height())
                .setRound(at.round())
                .setStep(at.step().number());
    }

    private static HeightRoundStep position(Reserved named) {
        return new HeightRoundStep(named.getHeight(), named.getRound(), Step.ofNumber(named.getStep()));
    }

    static boolean isSelfTest(Subject subject) {
        return subject.getText().equals(VerifiedKey.SELF_TEST);
    }

    private static Optional<Needed> needed(ConsensusPublicKey key, Subject subject) {
        if (subject.hasReserved()) {
            Reserved named = subject.getReserved();
            return Optional.of(new Needed(
                    new KeyId(named.getChainId(), key),
                    position(named),
                    bytes -> GivenShares.sha256(bytes).equals(named.getSha256()),
                    "its ledger has not reserved these bytes at "));
        }
        if (CanonicalMessage.parse(subject.getText()).orElse(null) instanceof CanonicalExtension extension) {
            return Optional.of(new Needed(
                    new KeyId(extension.chainId(), key),
                    new HeightRoundStep(extension.height(), Math.toIntExact(extension.round()), Step.PRECOMMIT),
                    bytes -> CanonicalMessage.parse(bytes).orElse(null) instanceof CanonicalVote vote
                            && !vote.blockId().isNil(),
                    "the vote extension needs a precommit for a block, but its ledger has none at "));
        }
        return Optional.empty();
    }

    /** Whether the subject belongs to a guess that is open in the applied ledger. */
    boolean isGuessed(ConsensusPublicKey key, Subject subject) {
        return needed(key, subject)
                .filter(one -> one.isGuessedIn(member.ledger()))
                .isPresent();
    }

    /** Whether the entry that the subject needs is missing but can still arrive. */
    static boolean awaitsEntry(ConsensusPublicKey key, Subject subject, Early early) {
        return needed(key, subject)
                .filter(one -> one.in(early.ledger, Optional.of(early.caller)).isEmpty())
                .flatMap(one ->
                        early.ledger.key(one.key).filter(state -> state.mark().compareTo(one.at) < 0))
                .isPresent();
    }

    /**
     * Returns the bytes for which a signature share may be provided now.
     *
     * @param early empty if only applied reservations count
     * @throws ShareRefusal if no signature share may be provided
     */
    ByteString admit(ConsensusPublicKey key, Subject subject, Optional<Early> early) {
        if (isSelfTest(subject)) {
            return VerifiedKey.SELF_TEST;
        }
        Optional<Needed> needed = needed(key, subject);
        if (needed.isEmpty()) {
            return rawBytes(key, subject.getText());
        }
        ByteString reserved = reserved(needed.get(), early);
        return subject.hasReserved() ? reserved : extension(needed.get(), subject.getText(), early);
    }

    /**
     * An additional check for a signature that does not need the caller's own key share. Call it after {@link #admit},
     * whose record rules out different bytes from then on.
     *
     * @throws ShareRefusal if this member may already have provided a signature share for different bytes
     */
    void requireCompleteRecord(ConsensusPublicKey key, Subject subject) {
        ShareRefusal.unless(
                needed(key, subject)
                        .map(one -> given.isCompleteAt(one.key, one.at))
                        .orElse(true),
                "at this position, it only contributes to signatures that include the requesting member's own share");
    }

    private ByteString extension(Needed precommit, ByteString text, Optional<Early> early) {
        requireSigning(precommit, early.map(Early::ledger).orElseGet(member::ledger));
        ShareRefusal.unless(
                extensions.allows(precommit.key, precommit.at, GivenShares.sha256(text)),
                "it has already provided signature shares for " + ExtensionLimit.MOST
                        + " other extensions of this precommit");
        return text;
    }

    private static void requireSigning(Needed needed, LedgerState ledger) {
        KeyState state = ledger.key(needed.key).orElseThrow();
        ShareRefusal.unless(!state.sealed(), "the key is sealed");
        ShareRefusal.unless(
                state.pause().filter(pause -> pause.covers(needed.at.height())).isEmpty(), "the key is paused");
    }

    private ByteString rawBytes(ConsensusPublicKey key, ByteString text) {
        String why = "the bytes are neither a vote extension nor allowed raw bytes";
        for (KeyId id : keys.byId().keySet()) {
            for (Network network : id.publicKey().equals(key) ? Network.all() : List.<Network>of()) {
                Optional<SignRawBytes> request = network.requestOf(id.chainId(), text)
                        .filter(raw -> network.violation(raw).isEmpty());
                if (request.isPresent() && network.equals(keys.network(id.chainId()))) {
                    KeyState state = state(key, id.chainId());
                    ShareRefusal.unless(!state.sealed() && !state.pausedForRawBytes(), "the key is sealed or paused");
                    ShareRefusal.unless(
                            !network.isPremature(request.get(), state.mark().height()),
                            "the raw bytes belong to a height far above its mark");
                    return text;
                }
                if (request.isPresent()) {
                    why = "it does not set " + network.setting() + " in its [[chain]] table";
                }
            }
        }
        throw new ShareRefusal(why);
    }

    private ByteString reserved(Needed needed, Optional<Early> early) {
        // Read the state second, so that it includes the reservation that was found.
        Optional<ByteString> applied = needed.in(member.ledger(), Optional.empty());
        KeyState state = state(needed.key.publicKey(), needed.key.chainId());
        ByteString bytes = applied.or(() -> early.flatMap(terms -> expected(needed, terms)))
                .orElseThrow(() -> new ShareRefusal(needed.ifMissing + needed.at));
        ByteString hash = GivenShares.sha256(bytes);
        try {
            boolean allowed = applied.isPresent()
                    ? given.allows(state, needed.at, hash)
                    : given.allowsEarly(state, needed.at, hash, !early.orElseThrow().low);
            if (!allowed) {
                throw new ShareRefusal("it has already recorded different bytes at or above " + needed.at + "; see "
                        + Remedy.named("cluster status"));
            }
        } catch (IOException e) {
            throw unrecorded(e);
        }
        return bytes;
    }

    private Optional<ByteString> expected(Needed needed, Early early) {
        // This member signs a guess of its own only after Guesses has made sure that it will never return it.
        // ShareGiving refuses early calls that come in this member's name.
        if (!early.caller.equals(member.self())) {
            ShareRefusal.unless(
                    member.leadership().leader().equals(Optional.of(early.caller)),
                    "it does not recognize the" + " requesting member as the leader");
            ShareRefusal.unless(
                    early.low,
                    "it does not provide signature shares for guesses or uncommitted entries with this threshold");
            if (needed.isGuessedIn(early.ledger)) {
                requireSigning(needed, early.ledger);
            }
        }
        return needed.in(early.ledger, Optional.of(early.caller));
    }

    private KeyState state(ConsensusPublicKey key, String chainId) {
        KeyId id = new KeyId(chainId, key);
        ShareRefusal.unless(member.caughtUp(), "it has not finished replaying its log");
        ShareRefusal.unless(keys.byId().containsKey(id), "it does not have the key on chain " + chainId);
        return member.ledger().key(id).orElseThrow(() -> new ShareRefusal("the key is not enrolled in its ledger"));
    }

    /**
     * Updates the record of each of the key's chains from the ledger.
     *
     * @throws ShareRefusal if the record cannot be written
     */
    void keepUp(ConsensusPublicKey key) {
        try {
            for (KeyState state : member.caughtUp() ? member.ledger().keys() : List.<KeyState>of()) {
                VerifiedKey own =
                        state.key().publicKey().equals(key) ? keys.byId().get(state.key()) : null;
                if (own != null && !given.awaitsFirstShare(state.key(), own)) {
                    given.keepUp(state);
                }
            }
        } catch (IOException e) {
            throw unrecorded(e);
        }
    }

    /**
     * Returns this member's record of each of the key's chains, for a newcomer. This works even if the leader has
     * emptied the ledger.
     */
    List<Reserved> positions(ConsensusPublicKey key) {
        keepUp(key);
        List<Reserved> all = new ArrayList<>();
        // The ledger adds the chains that were removed: they can be added again.
        Set<KeyId> chains = new LinkedHashSet<>(keys.byId().keySet());
        member.ledger().keys().forEach(state -> chains.add(state.key()));
        try {
            for (KeyId id : chains) {
                if (id.publicKey().equals(key)) {
                    GivenShares.Positions known = given.positions(id);
                    all.add(named(id.chainId(), known.floor()).build());
                    known.hashes()
                            .forEach((at, hash) -> all.add(
                                    named(id.chainId(), at).setSha256(hash).build()));
                }
            }
        } catch (IOException e) {
            throw unrecorded(e);
        }
        return all;
    }

    /**
     * Copies a holder's record to this newcomer. The newcomer then refuses everything that the holder would refuse,
     * regardless of its own ledger. This includes chains that are configured on the newcomer later.
     */
    void takeOver(ConsensusPublicKey key, MemberId holder, List<Reserved> positions) {
        for (Reserved one : positions) {
            Optional<KeyState> state = member.ledger().key(new KeyId(one.getChainId(), key));
            long mark = state.map(known -> known.mark().height()).orElse(0L);
            ShareRefusal.unless(
                    one.getHeight() - mark <= MOST_HEIGHTS_AHEAD
                            || state.flatMap(known -> known.recent().at(position(one)))
                                    .isPresent(),
                    holder.name() + " has recorded height " + one.getHeight() + " on chain " + one.getChainId()
                            + ", but this member's mark is at height " + mark
                            + "; wait until this member has caught up and, if the mark was lowered, until every share"
                            + " holder has accepted the lowering. Then repeat the command. If it still fails, "
                            + holder.name() + " or the leader is faulty");
        }
        List<Reserved> floors =
                positions.stream().filter(one -> one.getSha256().isEmpty()).toList();
        ShareRefusal.unless(floors.size() <= MOST_CHAINS, "a share holder reports too many chains for one key");
        try {
            for (Reserved floor : floors) {
                Map<HeightRoundStep, ByteString> hashes = positions.stream()
                        .filter(one -> one.getChainId().equals(floor.getChainId())
                                && one.getSha256().size() == Sha256.BYTES)
                        .collect(Collectors.toMap(ShareRule::position, Reserved::getSha256));
                given.takeOver(new KeyId(floor.getChainId(), key), new GivenShares.Positions(position(floor), hashes));
            }
            given.force();
        } catch (IOException e) {
            throw unrecorded(e);
        }
    }

    private static ShareRefusal unrecorded(IOException e) {
        return new ShareRefusal("it cannot record its position in data/given-shares: " + e.getMessage());
    }

    /**
     * A member refuses a request. The message states the reason, refers to the member as "it", and contains no secret.
     */
    static final class ShareRefusal extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final String why;

        ShareRefusal(String why) {
            super(why, null, false, false);
            this.why = why;
        }

        /** The refusal of another member. The message begins with its name. */
        ShareRefusal(MemberId by, String why) {
            super(by.name() + ": " + why, null, false, false);
            this.why = why;
        }

        static void unless(boolean condition, String why) {
            if (!condition) {
                throw new ShareRefusal(why);
            }
        }

        /** The message of the failure of a future. */
        static String reason(Throwable failure) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            return cause.getMessage() == null ? "the request timed out" : cause.getMessage();
        }

        /** As {@link #reason}, without the name of the member that has refused. */
        static String unnamedReason(Throwable failure) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            return cause instanceof ShareRefusal refusal ? refusal.why : reason(failure);
        }
    }
}
