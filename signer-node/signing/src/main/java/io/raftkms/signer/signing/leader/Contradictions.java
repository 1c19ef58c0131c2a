package io.raftkms.signer.signing.leader;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.signing.leader.LeaderRequest.SigningRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Decides which conflicts are an alarm. Two declared nodes build different proposals and can vote differently, so a
/// conflict between them is normal. It has no influence on what is signed. Thread-safe.
///
/// A request was refused as a conflict; the first matching row applies:
///
/// | situation                                                  | result                                           |
/// |------------------------------------------------------------|--------------------------------------------------|
/// | the same link got the signature before the node restarted, | no alarm: a node that replays its WAL builds its |
/// |   and the request is a proposal                            |   proposal again, with a new time                |
/// | the same link got the signature before the node restarted, | no alarm: the node or the chain was rolled back  |
/// |   and the node began below the last signed height          |                                                  |
/// | the node is undeclared, or the chain's only node           | alarm                                            |
/// | the same node got the signature for that position          | alarm                                            |
/// | an undeclared node got the signature                       | alarm                                            |
/// | another declared node got the signature, or an earlier     | no alarm                                         |
/// |   leader released it                                       |                                                  |
///
/// A node counts as restarted if its connection got no signature at that position or at a lower height. Two nodes that
/// run side by side under one link name therefore still raise the alarm.
///
/// A new leader does not know which node got an earlier signature. The member or relay that holds a link therefore also
/// checks whether its own node got that signature.
public final class Contradictions {
    /** Twice the number of reservations that the ledger keeps. Only a kept reservation can cause a conflict. */
    private static final int POSITIONS = 64;

    /** Limits the memory that the connections of one relay can take. */
    private static final int NODES = 16;

    private final DeclaredNodes declared;
    private final Alarm alarm;
    private final Map<String, Map<HeightRoundStep, Position>> chains = new HashMap<>();

    /** Receives each alarm. Must return immediately. */
    @FunctionalInterface
    public interface Alarm {
        void raise(String chainId, String link, HeightRoundStep at);
    }

    private record Connection(String link, long number) {}

    private static final class Position {
        final Set<Connection> signedOver = new HashSet<>();
        /** The connections of nodes that were rolled back below this position. */
        final Set<Connection> rolledBack = new HashSet<>();

        final Set<String> signedFor = new HashSet<>();
        boolean signedForUndeclared;
        /** A relay can send one request to several members, and the leader can also hold the link. */
        boolean reported;
    }

    public Contradictions(DeclaredNodes declared, Alarm alarm) {
        this.declared = declared;
        this.alarm = alarm;
    }

    /** The leader has decided to sign a request. */
    void granted(SigningRequest request) {
        Optional<String> node = declared.senderOf(request);
        granted(
                request.key().chainId(),
                node.orElse(request.validator()),
                new Connection(request.validator(), request.connection()),
                request.reservation().at(),
                node.isEmpty());
    }

    /** A link of this process has sent a signature to its node. */
    public void grantedOnLink(String chainId, String link, long connection, HeightRoundStep at) {
        granted(chainId, link, new Connection(link, connection), at, false);
    }

    private synchronized void granted(
            String chainId, String node, Connection over, HeightRoundStep at, boolean undeclared) {
        Position position = position(chainId, at);
        position.signedForUndeclared |= undeclared;
        addWithinLimit(position.signedFor, node);
        addWithinLimit(position.signedOver, over);
    }

    private static <T> void addWithinLimit(Set<T> known, T node) {
        if (known.size() < NODES) {
            known.add(node);
        }
    }

    /** The leader has refused a request as a conflict. Returns whether that raised an alarm. */
    synchronized boolean conflict(SigningRequest request) {
        String chainId = request.key().chainId();
        HeightRoundStep at = request.reservation().at();
        Position position = position(chainId, at);
        boolean normal = !position.signedForUndeclared
                && declared.senderOf(request)
                        .filter(node -> !position.signedFor.contains(node))
                        .isPresent();
        return !normal
                && !followsRestart(chainId, new Connection(request.validator(), request.connection()), at)
                && raise(chainId, request.validator(), at);
    }

    /** A link of this process has told its node of a conflict. */
    public synchronized void conflictOnLink(String chainId, String link, long connection, HeightRoundStep at) {
        if (position(chainId, at).signedFor.contains(link)
                && !followsRestart(chainId, new Connection(link, connection), at)) {
            raise(chainId, link, at);
        }
    }

    /** The first two rows of the table. */
    private boolean followsRestart(String chainId, Connection over, HeightRoundStep at) {
        Position position = position(chainId, at);
        if (position.signedOver.stream().noneMatch(earlier -> earlier.link().equals(over.link()))) {
            return false;
        }
        Map<HeightRoundStep, Position> known = chains.get(chainId);
        boolean restarted = !position.signedOver.contains(over)
                && known.entrySet().stream()
                        .noneMatch(one -> one.getKey().height() < at.height()
                                && one.getValue().signedOver.contains(over));
        if (restarted && known.keySet().stream().anyMatch(later -> later.height() > at.height())) {
            known.values().forEach(one -> addWithinLimit(one.rolledBack, over));
        }
        return position.rolledBack.contains(over) || (restarted && at.step() == Step.PROPOSAL);
    }

    private boolean raise(String chainId, String link, HeightRoundStep at) {
        Position position = position(chainId, at);
        if (position.reported) {
            return false;
        }
        position.reported = true;
        alarm.raise(chainId, link, at);
        return true;
    }

    private Position position(String chainId, HeightRoundStep at) {
        Map<HeightRoundStep, Position> positions = chains.computeIfAbsent(chainId, _ -> new LinkedHashMap<>());
        Position position = positions.computeIfAbsent(at, _ -> new Position());
        if (positions.size() > POSITIONS) {
            positions.remove(positions.keySet().iterator().next());
        }
        return position;
    }
}
