package io.raftkms.signer.operator.recovery;

import io.raftkms.protocol.ConsensusPublicKey;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/** What a {@link ClusterRecovery} asks the command for, each at its own point among the checks. */
@NullMarked
public interface RecoveryDialogue {
    /** The chain's height, if the operator or a node knows it. */
    OptionalLong height(String chainId);

    /** How each of these members was destroyed or fenced. Fails unless all are accounted for. */
    Map<OldMember, String> fates(List<OldMember> members);

    /** Fails if new blocks show a signature of the key. Does nothing unless the operator asked for a watch. */
    void watch(String chainId, ConsensusPublicKey key);
}
