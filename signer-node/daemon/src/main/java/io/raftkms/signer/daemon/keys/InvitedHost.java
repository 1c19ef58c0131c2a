package io.raftkms.signer.daemon.keys;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.PlainCause;
import io.raftkms.protocol.hostkey.HostKey;
import io.raftkms.protocol.hostkey.SealingKey;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.calls.PeerCalls.GivenKeys;
import io.raftkms.signer.daemon.calls.PeerCalls.SealingOffer;
import io.raftkms.signer.home.keys.HostKeyFile;
import io.raftkms.signer.signing.threshold.HostKeys;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The host keys as one member sees them: its own if it was invited, and those that its operator has confirmed. An
 * unusable host key keeps the member from receiving keys, but never from signing. Thread-safe.
 */
public final class InvitedHost implements HostKeys {
    private static final Logger LOG = LoggerFactory.getLogger(InvitedHost.class);

    private final MemberId self;
    private final HostKeyFile file;
    private final KnownReceivers known;
    private final SecureRandom random;
    private volatile HostKey own;
    private SealingKey sealing;

    public InvitedHost(MemberId self, Configuration configuration, SecureRandom random) {
        this.self = self;
        this.file = HostKeyFile.beside(configuration.tls().key(), random);
        this.known = new KnownReceivers(configuration);
        this.random = random;
        if (self.isInvited()) {
            try {
                own = file.open();
            } catch (IOException e) {
                LOG.warn("this member cannot receive keys, because its host key is unusable: {}", PlainCause.of(e));
            }
        }
    }

    KnownReceivers known() {
        return known;
    }

    /** Answers {@link PeerCalls#SEALING_KEY}. Reads from the disk if the host key was unusable before. */
    synchronized SealingOffer offer() {
        if (!self.isInvited()) {
            return new SealingOffer(null, null, "it did not join with an invitation");
        }
        try {
            own = own == null ? file.open() : own;
        } catch (IOException e) {
            return new SealingOffer(null, null, "its host key is unusable: " + e.getMessage());
        }
        sealing = sealing == null ? new SealingKey(random) : sealing;
        ByteString key = sealing.publicKey();
        return new SealingOffer(
                key.toByteArray(),
                own.vouch(HostKey.FOR_PUSHED_KEYS, self.toString(), key).toByteArray(),
                null);
    }

    /** Returns the fingerprint of the host that made an offer; empty if the offer is not valid for this member. */
    static Optional<String> fingerprint(MemberId from, SealingOffer offer) {
        return offer.key() == null || offer.voucher() == null
                ? Optional.empty()
                : HostKey.whoVouches(
                        HostKey.FOR_PUSHED_KEYS,
                        from.toString(),
                        ByteString.copyFrom(offer.key()),
                        ByteString.copyFrom(offer.voucher()));
    }

    /** Encrypts keys for an invited member; empty unless the offer comes from the confirmed host. Reads from the disk. */
    Optional<ByteString> seal(MemberId receiver, SealingOffer offer, GivenKeys keys) {
        if (!isConfirmed(receiver, fingerprint(receiver, offer))) {
            return Optional.empty();
        }
        byte[] plain = PeerCalls.GIVE_KEYS.request().writer().apply(keys);
        try {
            return Optional.of(SealingKey.seal(ByteString.copyFrom(offer.key()), plain, random));
        } finally {
            Arrays.fill(plain, (byte) 0);
        }
    }

    /** Decrypts the result of {@link #seal}; empty if it was not made for this process, or contains no list of keys. */
    synchronized Optional<GivenKeys> open(ByteString sealed) {
        return Optional.ofNullable(sealing).flatMap(key -> key.open(sealed)).flatMap(InvitedHost::keysIn);
    }

    private static Optional<GivenKeys> keysIn(byte[] plain) {
        try {
            return Optional.of(PeerCalls.GIVE_KEYS.request().reader().apply(plain));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        } finally {
            Arrays.fill(plain, (byte) 0);
        }
    }

    @Override
    public ByteString vouch(ByteString receivingKey) {
        HostKey key = own;
        return key == null ? ByteString.EMPTY : key.vouch(HostKey.FOR_SHARE_PARTS, self.toString(), receivingKey);
    }

    @Override
    public boolean isConfirmed(MemberId newcomer, ByteString receivingKey, ByteString voucher) {
        return isConfirmed(
                newcomer, HostKey.whoVouches(HostKey.FOR_SHARE_PARTS, newcomer.toString(), receivingKey, voucher));
    }

    private boolean isConfirmed(MemberId member, Optional<String> shown) {
        return shown.isPresent() && shown.equals(known.hostOf(member));
    }
}
