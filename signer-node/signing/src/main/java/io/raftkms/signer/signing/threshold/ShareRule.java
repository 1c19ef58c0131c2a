package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.rule.DoubleSignRule;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/**
 * Decides whether this member gives its signature share. It asks only its own applied ledger and its own configuration,
 * so promises S2, S7 and S8 hold for each member by itself, whatever the caller says.
 *
 * <table>
 * <caption>When a share is given</caption>
 * <tr><td>vote or proposal<td>the ledger has these bytes at this position, and not as a guess; and {@link GivenShares}
 *     has no others. The bytes come from the ledger, not from the caller
 * <tr><td>vote extension<td>the ledger has a precommit for a block at its height and round; the key is not sealed
 * <tr><td>raw bytes<td>the chain's network here has them on its allow-list; the key is neither sealed nor paused; they
 *     do not belong to a height far above the mark
 * <tr><td>the text of the self-test<td>always
 * <tr><td>anything else<td>never
 * </table>
 */
final class ShareRule {
    /** Each chain whose record a newcomer takes over keeps a file open. */
    private static final int MOST_CHAINS = 500;

    private final ClusterMember member;
    private final OwnKeys keys;
    private final GivenShares given;

    ShareRule(ClusterMember member, OwnKeys keys, GivenShares given) {
        this.member = member;
        this.keys = keys;
        this.given = given;
    }

    /** How the member that signs names these bytes to the others. */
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

    /**
     * The bytes for which a share may be given now.
     *
     * @throws ShareRefusal otherwise
     */
    ByteString admit(ConsensusPublicKey key, Subject subject) {
        if (isSelfTest(subject)) {
            return VerifiedKey.SELF_TEST;
        }
        if (subject.hasReserved()) {
            return reserved(key, subject.getReserved());
        }
        ByteString text = subject.getText();
        if (CanonicalMessage.parse(text).orElse(null) instanceof CanonicalExtension extension) {
            KeyState state = state(key, extension.chainId());
            ShareRefusal.unless(!state.sealed(), "the key is sealed");
            ShareRefusal.unless(
                    state.recent().ascending().stream().anyMatch(one -> isPrecommitOf(extension, one, state)),
                    "its ledger has no precommit for a block that belongs to this extension");
            return text;
        }
        return rawBytes(key, text);
    }

    private ByteString rawBytes(ConsensusPublicKey key, ByteString text) {
        String why = "the bytes are no vote extension and no raw bytes";
        for (KeyId id : keys.byId().keySet()) {
            for (Network network : id.publicKey().equals(key) ? Network.all() : List.<Network>of()) {
                Optional<SignRawBytes> request = network.requestOf(id.chainId(), text)
                        .filter(raw -> network.violation(raw).isEmpty());
                if (request.isPresent() && network.equals(keys.network(id.chainId()))) {
                    KeyState state = state(key, id.chainId());
                    ShareRefusal.unless(!state.sealed() && state.pause().isEmpty(), "the key is sealed or paused");
                    ShareRefusal.unless(
                            !network.isPremature(request.get(), state.mark().height()),
                            "the raw bytes belong to a height far above its mark");
                    return text;
                }
                if (request.isPresent()) {
                    why = "it lacks " + network.setting() + " in its [[chain]] table";
                }
            }
        }
        throw new ShareRefusal(why);
    }

    private ByteString reserved(ConsensusPublicKey key, Reserved named) {
        KeyState state = state(key, named.getChainId());
        HeightRoundStep at = position(named);
        // A forged snapshot could put the bytes of an old position under a new one.
        ByteString bytes = state.recent()
                .at(at)
                .filter(one -> state.guessAt(at).isEmpty() && DoubleSignRule.wellFormed(state.key(), one))
                .map(Reservation::signBytes)
                .filter(found -> GivenShares.sha256(found).equals(named.getSha256()))
                .orElseThrow(() -> new ShareRefusal("its ledger has not reserved these bytes at " + at));
        try {
            if (!given.allows(state, at, named.getSha256())) {
                throw new ShareRefusal("it has known other bytes at or above " + at + "; see raftkms cluster status");
            }
        } catch (IOException e) {
            throw unrecorded(e);
        }
        return bytes;
    }

    private KeyState state(ConsensusPublicKey key, String chainId) {
        KeyId id = new KeyId(chainId, key);
        ShareRefusal.unless(member.caughtUp(), "it has not applied its log again yet");
        ShareRefusal.unless(keys.byId().containsKey(id), "it does not have the key on chain " + chainId);
        return member.ledger().key(id).orElseThrow(() -> new ShareRefusal("the key is not enrolled in its ledger"));
    }

    /**
     * Brings the record of each chain of a key up to the ledger.
     *
     * @throws ShareRefusal if the record cannot be written
     */
    void keepUp(ConsensusPublicKey key) {
        try {
            for (KeyState state : member.caughtUp() ? member.ledger().keys() : List.<KeyState>of()) {
                if (state.key().publicKey().equals(key) && keys.byId().containsKey(state.key())) {
                    given.keepUp(state);
                }
            }
        } catch (IOException e) {
            throw unrecorded(e);
        }
    }

    /** This member's record of each chain of a key, for a newcomer; also if the leader has emptied the ledger. */
    List<Reserved> positions(ConsensusPublicKey key) {
        keepUp(key);
        List<Reserved> all = new ArrayList<>();
        try {
            for (KeyId id : keys.byId().keySet()) {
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

    /** A newcomer refuses what this holder would refuse, whatever its own ledger says, and also on chains that it gets later. */
    void takeOver(ConsensusPublicKey key, List<Reserved> positions) {
        List<Reserved> floors =
                positions.stream().filter(one -> one.getSha256().isEmpty()).toList();
        ShareRefusal.unless(floors.size() <= MOST_CHAINS, "a holder reports too many chains for one key");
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

    private static boolean isPrecommitOf(CanonicalExtension extension, Reservation reserved, KeyState state) {
        HeightRoundStep at = reserved.at();
        return at.height() == extension.height()
                && at.round() == extension.round()
                && at.step() == Step.PRECOMMIT
                && state.guessAt(at).isEmpty()
                && CanonicalMessage.parse(reserved.signBytes()).orElse(null) instanceof CanonicalVote vote
                && !vote.blockId().isNil();
    }

    /** A member does not do what it was asked. The message says why, speaks of the member as "it", and has no secret. */
    static final class ShareRefusal extends RuntimeException {
        private static final long serialVersionUID = 1L;

        ShareRefusal(String why) {
            super(why, null, false, false);
        }

        static void unless(boolean condition, String why) {
            if (!condition) {
                throw new ShareRefusal(why);
            }
        }

        /** The message of the failure of a future. */
        static String reason(Throwable failure) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            return cause.getMessage() == null ? "no answer in time" : cause.getMessage();
        }
    }
}
