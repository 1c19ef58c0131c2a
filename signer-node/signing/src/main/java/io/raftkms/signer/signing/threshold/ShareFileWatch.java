package io.raftkms.signer.signing.threshold;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Detects a share file that was deleted or replaced while the member is running, and restores a deleted file. */
final class ShareFileWatch {
    private static final Logger LOG = LoggerFactory.getLogger(ShareFileWatch.class);

    private final ClusterMember member;
    private final OwnKeys keys;
    private final ShareAudit audit;
    private final Map<ConsensusPublicKey, String> problems = new ConcurrentHashMap<>();
    private final Map<ConsensusPublicKey, Boolean> shredded = new ConcurrentHashMap<>();

    ShareFileWatch(ClusterMember member, OwnKeys keys, ShareAudit audit) {
        this.member = member;
        this.keys = keys;
        this.audit = audit;
    }

    /** Checks one share file. Performs disk I/O. */
    void check(ShareKeyFile file) {
        boolean left = hasLeft(file.publicKey());
        shredded.put(file.publicKey(), left && Files.notExists(file.path()));
        try {
            if (!file.shares().isEmpty() && !left && file.keepOnDisk()) {
                String what = file.path() + " was missing, and the member restored it from memory";
                LOG.warn("{} {}", MessageCode.SHARE_UNSAVED, what);
                audit.record("written_back", file.publicKey(), what);
            }
            problems.remove(file.publicKey());
        } catch (KeyFaultException e) {
            if (!e.getMessage().equals(problems.put(file.publicKey(), e.getMessage()))) {
                LOG.warn("{} {}", MessageCode.SHARE_UNSAVED, e.getMessage());
            }
        }
    }

    /** Whether the key has moved to another signer, or has no chain. The operator deletes such shares on purpose. */
    private boolean hasLeft(ConsensusPublicKey key) {
        return keys.byId().keySet().stream()
                .filter(id -> id.publicKey().equals(key))
                .allMatch(id -> member.ledger().key(id).filter(KeyState::sealed).isPresent());
    }

    /** Returns the reason why a restart would lose this member's share, as of the last check. */
    Optional<String> problem(ShareKeyFile file) {
        return Optional.ofNullable(problems.get(file.publicKey()));
    }

    /** Whether the key is sealed and its file deleted, as of the last check. Such a key gets no new shares. */
    boolean isShredded(ShareKeyFile file) {
        return shredded.getOrDefault(file.publicKey(), false);
    }
}
