package io.raftkms.signer.daemon.keys;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.KeyHolding;
import io.raftkms.signer.admin.api.KeyPayload;
import io.raftkms.signer.daemon.calls.PeerCalls.AskedKeys;
import io.raftkms.signer.daemon.calls.PeerCalls.GivenKeys;
import io.raftkms.signer.daemon.calls.PeerCalls.HeldKeys;
import io.raftkms.signer.daemon.calls.PeerCalls.TakenKeys;
import io.raftkms.signer.home.keys.KeyInventory;
import io.raftkms.signer.home.keys.PushedKeyWriter;
import io.raftkms.signer.home.keys.PushedKeys;
import io.raftkms.signer.home.keys.StoredKey;
import io.raftkms.signer.signing.keys.ConsensusKey.KeyTraits;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the keys that a voter with keys gives to this member, and says which keys the member has. No answer contains a
 * secret. A payload that the member has already is accepted and changes nothing. These payloads are refused:
 *
 * <ul>
 *   <li>any, on a witness or a listener,
 *   <li>a secret that does not belong to its public key,
 *   <li>a whole key beside a share, a share beside the whole key, and a second share,
 *   <li>a whole key where a defined chain uses shares, and the reverse. The threshold may differ from the definition,
 *       which a resharing does not change,
 *   <li>an empty share file for a key that was deleted here, unless a defined chain uses the key.
 * </ul>
 *
 * <p>One exception prepares a conversion: a member that has a defined chain's key in the defined form also takes the secret
 * in the other form. Only the definition decides which of the two signs.
 */
public final class KeyReceiver {
    private static final Logger LOG = LoggerFactory.getLogger(KeyReceiver.class);

    private static final String DELETED = "its operator has deleted the key";

    private final ClusterMember member;
    private final boolean keyless;
    private final PushedKeys store;
    private final Supplier<Collection<VerifiedKey>> open;
    private final Supplier<Map<String, ChainDefinition>> chains;
    private final KeyAudit audit;
    private final Executor blocking;

    /**
     * @param keyless whether this member was started as a witness or a listener
     * @param open the keys under {@code [providers]} of this member's own configuration
     * @param chains the accepted definitions by id
     */
    public KeyReceiver(
            ClusterMember member,
            boolean keyless,
            PushedKeys store,
            Supplier<Collection<VerifiedKey>> open,
            Supplier<Map<String, ChainDefinition>> chains,
            KeyAudit audit,
            Executor blocking) {
        this.member = member;
        this.keyless = keyless;
        this.store = store;
        this.open = open;
        this.chains = chains;
        this.audit = audit;
        this.blocking = blocking;
    }

    /** Answers {@link PeerCalls#HELD_KEYS}. */
    public CompletableFuture<HeldKeys> held(MemberId caller, AskedKeys asked) {
        return CompletableFuture.supplyAsync(() -> held(asked), blocking);
    }

    /** Answers {@link PeerCalls#GIVE_KEYS}, when the files are durable. */
    public CompletableFuture<TakenKeys> take(MemberId caller, GivenKeys given) {
        return CompletableFuture.supplyAsync(() -> new TakenKeys(store(caller, given.gifts())), blocking)
                .whenComplete((_, _) -> given.gifts().forEach(KeyPayload::wipe));
    }

    /** The threshold of this member's share of a key; empty if it has none. Reads from the disk. */
    Optional<Integer> thresholdOf(ConsensusPublicKey key, KeyInventory inventory) {
        return holding(key, true, inventory, opened())
                .filter(held -> held.index() > 0)
                .map(KeyHolding::threshold);
    }

    private HeldKeys held(AskedKeys asked) {
        Map<ConsensusPublicKey, VerifiedKey> opened = opened();
        KeyInventory inventory = store.inventory();
        List<KeyHolding> holdings = new ArrayList<>();
        for (String hex : asked.publicKeys()) {
            ConsensusPublicKey key = ConsensusPublicKey.ofHex(hex);
            List<KeyHolding> forms = holdings(key, inventory, opened);
            holdings.addAll(forms);
            if (forms.isEmpty() && asked.unused().contains(key.hex())) {
                unusedHolding(key, inventory).ifPresent(holdings::add);
            }
        }
        try {
            return new HeldKeys(holdings, writer().encrypts(), null);
        } catch (KeyFaultException e) {
            return new HeldKeys(holdings, false, e.getMessage());
        }
    }

    private List<String> store(MemberId caller, List<KeyPayload> gifts) {
        synchronized (store) {
            return storeAll(caller, gifts);
        }
    }

    private List<String> storeAll(MemberId caller, List<KeyPayload> gifts) {
        KeyInventory inventory = store.inventory();
        Set<ConsensusPublicKey> written = new HashSet<>();
        Map<ConsensusPublicKey, VerifiedKey> opened = opened();
        List<ChainDefinition> defined = withRotated(chains.get().values());
        Set<String> refusals = new LinkedHashSet<>();
        PushedKeyWriter writer = null;
        for (KeyPayload payload : gifts) {
            try {
                if (!written.add(payload.key())) {
                    inventory = store.inventory();
                }
                boolean share = payload.threshold() != null;
                boolean converts = payload.hasSecret()
                        && isDefinedAs(payload.key(), !share)
                        && holding(payload.key(), !share, inventory, opened).isPresent();
                if (!converts) {
                    requireDefinedForm(payload, defined, inventory);
                }
                Optional<KeyHolding> present = converts
                        ? holding(payload.key(), share, inventory, opened)
                        : holdings(payload.key(), inventory, opened).stream().findFirst();
                boolean fills = fillsEmptyFile(caller, payload, present);
                if (fills || isNew(payload, present)) {
                    writer = writer == null ? writer() : writer;
                    write(caller, payload, writer, fills);
                    audit.pushed("stored", caller, payload.key(), payload.what());
                    LOG.info("key {}: stored the {} from {}", address(payload), payload.what(), caller.name());
                }
            } catch (KeyFaultException e) {
                // One line for each call, so that a broken member cannot push other lines out of the audit's queue.
                if (refusals.isEmpty()) {
                    audit.pushed("refused", caller, payload.key(), payload.what() + ": " + e.getMessage());
                }
                refusals.add(e.getMessage());
            }
        }
        if (writer != null) {
            store.tellListeners();
        }
        return List.copyOf(refusals);
    }

    private PushedKeyWriter writer() throws KeyFaultException {
        if (keyless || !member.group().isVoterWithKeys(member.self())) {
            throw new KeyFaultException(
                    MessageCode.KEY_NOT_STORED,
                    "this member does not store keys, because it is a witness or is not a voter");
        }
        return store.writer();
    }

    /** The chains that are not removed; one with a pending rotation also as it will be afterwards. */
    static List<ChainDefinition> withRotated(Collection<ChainDefinition> chains) {
        return chains.stream()
                .filter(chain -> !chain.removed())
                .flatMap(chain -> Stream.concat(Stream.of(chain), chain.rotated().stream()))
                .toList();
    }

    private static void requireDefinedForm(
            KeyPayload payload, Collection<ChainDefinition> defined, KeyInventory inventory) throws KeyFaultException {
        List<ChainDefinition> using = defined.stream()
                .filter(chain -> chain.publicKey().equals(payload.publicKey()))
                .toList();
        for (ChainDefinition chain : using) {
            if ((chain.threshold() == null) != (payload.threshold() == null)) {
                throw refusal(
                        payload,
                        "chain " + chain.id() + " uses the key "
                                + (chain.threshold() == null ? "as a whole key" : "as a threshold key"));
            }
        }
        if (!payload.hasSecret() && using.isEmpty() && inventory.deleted().contains(address(payload))) {
            throw refusal(payload, DELETED);
        }
    }

    /** This member's own operator may import a share into a pushed file that has none. */
    private boolean fillsEmptyFile(MemberId caller, KeyPayload payload, Optional<KeyHolding> present) {
        return caller.equals(member.self())
                && payload.hasSecret()
                && payload.threshold() != null
                && Files.exists(store.shareFile(payload.key()))
                && present.filter(held -> held.index() == 0 && held.threshold() != null)
                        .isPresent();
    }

    private static boolean isNew(KeyPayload payload, Optional<KeyHolding> present) throws KeyFaultException {
        if (present.isEmpty()) {
            return true;
        }
        KeyHolding held = present.get();
        if (held.problem() != null) {
            throw refusal(payload, held.problem());
        }
        boolean same = (held.threshold() == null) == (payload.threshold() == null)
                && (payload.threshold() == null
                        || !payload.hasSecret()
                        || (payload.threshold().equals(held.threshold())
                                && held.index() == payload.index()
                                && held.publicShares().contains(hex(share(payload)))));
        if (!same) {
            throw refusal(
                    payload,
                    held.place() + " already holds "
                            + (held.threshold() == null
                                    ? "the whole key"
                                    : "a different share or is waiting for a repair")
                            + ". A key or share is never overwritten");
        }
        return false;
    }

    private void write(MemberId caller, KeyPayload payload, PushedKeyWriter writer, boolean fills)
            throws KeyFaultException {
        if (payload.threshold() == null) {
            try (SecretSeed seed = payload.toSeed().orElseThrow(() -> mismatch(payload))) {
                if (!seed.publicKey().equals(payload.key())) {
                    throw mismatch(payload);
                }
                writer.store(seed);
            }
        } else if (!payload.hasSecret()) {
            writer.store(payload.key(), payload.threshold(), List.of(), false);
        } else {
            KeyShare share = share(payload);
            // One share alone cannot be checked. So it is taken only from this member's own operator.
            boolean ownImport = payload.publicShares().isEmpty() && caller.equals(member.self());
            if (!ownImport && !fits(share, payload.publicShares())) {
                throw mismatch(payload);
            }
            if (payload.splitId() != null) {
                writer.noteSplit(payload.key(), payload.splitId());
            }
            writer.store(payload.key(), payload.threshold(), List.of(share), fills);
        }
    }

    private static KeyShare share(KeyPayload payload) throws KeyFaultException {
        try {
            return payload.toShare();
        } catch (IllegalArgumentException _) {
            throw mismatch(payload);
        }
    }

    private static boolean fits(KeyShare share, List<String> split) {
        Map<Integer, ByteString> points = new HashMap<>();
        for (String point : split) {
            if (!point.matches("[0-9a-f]{64}")) {
                return false;
            }
            points.put(points.size() + 1, ByteString.copyFrom(HexFormat.of().parseHex(point)));
        }
        return share.publicShare().equals(points.get(share.index()))
                && Shares.fit(share.publicKey(), share.threshold(), points);
    }

    private Map<ConsensusPublicKey, VerifiedKey> opened() {
        Map<ConsensusPublicKey, VerifiedKey> byKey = new HashMap<>();
        open.get().forEach(key -> byKey.put(key.publicKey(), key));
        return byKey;
    }

    private boolean isDefinedAs(ConsensusPublicKey key, boolean share) {
        String hex = key.hex();
        return chains.get().values().stream()
                .anyMatch(chain ->
                        !chain.removed() && chain.publicKey().equals(hex) && (chain.threshold() != null) == share);
    }

    /** The key in each form that this member has. The form that the chains use comes first. */
    private List<KeyHolding> holdings(
            ConsensusPublicKey key, KeyInventory inventory, Map<ConsensusPublicKey, VerifiedKey> opened) {
        boolean shareFirst = !isDefinedAs(key, false);
        return Stream.of(shareFirst, !shareFirst)
                .flatMap(share -> holding(key, share, inventory, opened).stream())
                .toList();
    }

    /** What a chain could sign with. A pushed file is opened again, so that damage after the start is noticed. */
    private Optional<KeyHolding> holding(
            ConsensusPublicKey key,
            boolean asShare,
            KeyInventory inventory,
            Map<ConsensusPublicKey, VerifiedKey> opened) {
        String address = ConsensusAddress.of(key).hex();
        Path pushed = asShare ? store.shareFile(key) : store.keyFile(key);
        for (StoredKey file : inventory.of(address)) {
            if (file.path().equals(pushed) && !file.isMissing()) {
                return Optional.of(holding(key, file));
            }
        }
        return Optional.ofNullable(opened.get(key))
                .filter(own -> own.share().isPresent() == asShare)
                .map(own -> own.share()
                        .map(share -> holding(address, share, null))
                        .orElseGet(() -> {
                            boolean inFile = own.traits().equals(KeyTraits.IN_MEMORY);
                            String place = inFile
                                    ? "a configured key file"
                                    : own.traits().place();
                            return new KeyHolding(address, place, inFile, null, 0, List.of(), null, null);
                        }));
    }

    /** A key without a chain also counts in a file whose table was deleted, and is not sent again after its deletion. */
    private Optional<KeyHolding> unusedHolding(ConsensusPublicKey key, KeyInventory inventory) {
        String address = ConsensusAddress.of(key).hex();
        return inventory.deleted().contains(address)
                ? Optional.of(unusable(address, DELETED))
                : inventory.of(address).stream()
                        .filter(file -> !file.isMissing())
                        .findFirst()
                        .map(file -> holding(key, file));
    }

    private KeyHolding holding(ConsensusPublicKey key, StoredKey file) {
        String address = ConsensusAddress.of(key).hex();
        try {
            if (file.isShare()) {
                return holding(address, store.readShare(file), store.splitId(key));
            }
            store.readKey(file).destroy();
            return new KeyHolding(address, file.path().toString(), true, null, 0, List.of(), null, null);
        } catch (KeyFaultException e) {
            return unusable(address, e.getMessage());
        }
    }

    private static KeyHolding unusable(String address, String why) {
        return new KeyHolding(address, "", false, null, 0, List.of(), null, why);
    }

    private static KeyHolding holding(String address, ShareKeyFile file, String splitId) {
        List<KeyShare> shares = file.shares();
        return new KeyHolding(
                address,
                file.path().toString(),
                false,
                file.threshold(),
                shares.isEmpty() ? 0 : shares.getFirst().index(),
                shares.stream().map(KeyReceiver::hex).toList(),
                splitId,
                null);
    }

    private static String hex(KeyShare share) {
        return HexFormat.of().formatHex(share.publicShare().toByteArray());
    }

    private static String address(KeyPayload payload) {
        return ConsensusAddress.of(payload.key()).hex();
    }

    private static KeyFaultException mismatch(KeyPayload payload) {
        return refusal(payload, "the secret does not belong to this public key");
    }

    private static KeyFaultException refusal(KeyPayload payload, String why) {
        return new KeyFaultException(MessageCode.KEY_NOT_STORED, "key " + address(payload) + ": " + why);
    }
}
