package io.raftkms.signer.service.keys;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.cluster.RatisClusterMember;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.HostPort;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.devices.KeyStores;
import io.raftkms.signer.service.api.ChainDefinition;
import io.raftkms.signer.service.api.KeyGift;
import io.raftkms.signer.service.api.KeyHoldersReport;
import io.raftkms.signer.service.api.KeyHoldersReport.Holder;
import io.raftkms.signer.service.api.KeyHoldersRequest;
import io.raftkms.signer.service.api.KeyPushReport;
import io.raftkms.signer.service.api.KeyPushRequest;
import io.raftkms.signer.service.api.KeyPushRequest.Delivery;
import io.raftkms.signer.service.calls.PeerCalls;
import io.raftkms.signer.service.calls.PeerCalls.AskedKeys;
import io.raftkms.signer.service.calls.PeerCalls.GivenKeys;
import io.raftkms.signer.service.calls.PeerCalls.TakenKeys;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.peer.PeerCall;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/**
 * Sends keys to other members for a command on this member's own socket. Nothing else calls it, so no member pushes by
 * itself and no peer can ask for a key.
 *
 * <p>The operator first sees the {@link #holders} and confirms them. Each {@link #push} then opens a connection of its own,
 * whose handshake accepts only the confirmed certificate. So a membership entry that was forged in between adds no receiver.
 */
public final class KeySender {
    private static final Duration ANSWER = Duration.ofSeconds(2);
    /** For the fsyncs of one call, and for loading the keys. */
    private static final Duration STORE = Duration.ofSeconds(20);

    private final RatisClusterMember member;
    private final KeyReceiver own;
    private final PushedKeys store;
    private final Supplier<Configuration> configuration;
    private final KeyStores files;
    private final Supplier<Map<String, ChainDefinition>> chains;
    private final Supplier<List<StoredKey>> unused;
    private final KnownReceivers known;
    private final KeyAudit audit;
    private final Executor blocking;

    /**
     * @param files opens the key files of the configuration without asking for a passphrase
     * @param chains the accepted definitions by id
     * @param unused one file for each stored key that no chain uses
     */
    public KeySender(
            RatisClusterMember member,
            KeyReceiver own,
            PushedKeys store,
            Supplier<Configuration> configuration,
            KeyStores files,
            Supplier<Map<String, ChainDefinition>> chains,
            Supplier<List<StoredKey>> unused,
            KeyAudit audit,
            Executor blocking) {
        this.member = member;
        this.own = own;
        this.store = store;
        this.configuration = configuration;
        this.files = files;
        this.chains = chains;
        this.unused = unused;
        this.known = new KnownReceivers(configuration.get());
        this.audit = audit;
        this.blocking = blocking;
    }

    /** Asks every voter that is no witness for its certificate and for what it has of some keys. Changes nothing. */
    public CompletableFuture<KeyHoldersReport> holders(KeyHoldersRequest request) {
        requireHolder();
        Map<String, ChainDefinition> defined = chains.get();
        List<ChainDefinition> wanted = request.chains() == null
                ? defined.values().stream().filter(chain -> !chain.removed()).toList()
                : request.chains().stream()
                        .distinct()
                        .map(id -> inUse(defined, id))
                        .toList();
        Set<String> keys = new LinkedHashSet<>(Objects.requireNonNullElse(request.publicKeys(), List.of()));
        List<ChainDefinition> forms = KeyReceiver.withRotated(wanted);
        forms.forEach(chain -> keys.add(chain.publicKey()));
        Map<String, StoredKey> withoutChain = request.chains() == null ? sendable() : Map.of();
        List<String> unusedKeys = withoutChain.values().stream()
                .map(file -> file.publicKey().orElseThrow().hex())
                .toList();
        keys.addAll(unusedKeys);
        AskedKeys asked;
        try {
            asked = new AskedKeys(new ArrayList<>(keys), unusedKeys);
        } catch (IllegalArgumentException e) {
            throw new CommandException(MessageCode.USAGE, "a public key is not valid");
        }
        return all(holders().stream().map(one -> describe(one, asked)).toList())
                .thenApply(holders -> new KeyHoldersReport(
                        member.self().toString(),
                        holders,
                        forms.stream()
                                .map(chain -> new KeyHoldersReport.Chain(
                                        chain.id(),
                                        address(chain),
                                        chain.threshold() == null
                                                ? null
                                                : KeyHoldersReport.thresholdOf(holders, address(chain))
                                                        .orElse(chain.threshold()),
                                        !chain.equals(defined.get(chain.id()))))
                                .toList(),
                        member.ledger().keys().stream()
                                .map(state -> ConsensusAddress.of(state.key().publicKey())
                                        .hex())
                                .distinct()
                                .toList(),
                        List.copyOf(withoutChain.keySet())));
    }

    /** By address, the keys without a chain that this member can help another member to get. */
    private Map<String, StoredKey> sendable() {
        Map<String, StoredKey> byAddress = new TreeMap<>();
        unused.get().stream()
                .filter(file -> file.hasSecret() && file.publicKey().isPresent())
                .forEach(file -> byAddress.put(file.address().orElseThrow(), file));
        return byAddress;
    }

    private CompletableFuture<Holder> describe(MemberSettings.Member other, AskedKeys asked) {
        MemberId id = other.id();
        String address = HostPort.of(other.host(), other.peerPort());
        boolean self = id.equals(member.self());
        return CompletableFuture.supplyAsync(() -> fingerprint(other), blocking)
                .thenCompose(fingerprint -> (self
                                ? own.held(id, asked)
                                : call(PeerCalls.HELD_KEYS, other, fingerprint, asked, ANSWER.multipliedBy(2)))
                        .thenApplyAsync(
                                held -> held.holdings() == null
                                        ? unreachable(id, address, "it is starting, or runs an older version")
                                        : new Holder(
                                                id.toString(),
                                                id.name(),
                                                address,
                                                fingerprint,
                                                null,
                                                self || known.ids().contains(id.toString()),
                                                held.encrypts(),
                                                held.refusal(),
                                                held.holdings()),
                                blocking))
                .exceptionally(failure -> unreachable(id, address, cause(failure)));
    }

    private static Holder unreachable(MemberId id, String address, String why) {
        return new Holder(id.toString(), id.name(), address, null, why, false, false, null, List.of());
    }

    private String fingerprint(MemberSettings.Member other) {
        try {
            return (other.id().equals(member.self())
                            ? member.certificates().own()
                            : member.certificates().handshakeWith(other, ANSWER))
                    .fingerprint();
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    /** Sends each receiver its keys. A receiver that fails does not keep the others from getting theirs. */
    public CompletableFuture<KeyPushReport> push(KeyPushRequest request) {
        return CompletableFuture.supplyAsync(() -> deliverAll(request), blocking)
                .thenCompose(delivered -> delivered)
                .whenComplete((report, failure) ->
                        request.deliveries().forEach(one -> one.gifts().forEach(KeyGift::wipe)));
    }

    private CompletableFuture<KeyPushReport> deliverAll(KeyPushRequest request) {
        requireHolder();
        Map<String, ChainDefinition> defined = new HashMap<>();
        KeyReceiver.withRotated(chains.get().values()).forEach(chain -> defined.put(address(chain), chain));
        Map<String, StoredKey> withoutChain = sendable();
        if (!request.deliveries().stream()
                .flatMap(delivery -> delivery.defined().stream())
                .allMatch(address -> defined.containsKey(address) || withoutChain.containsKey(address))) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    "one of the keys to send neither belongs to a defined chain nor is stored here without a chain",
                    "Run this command again.");
        }
        List<CompletableFuture<List<String>>> outcomes = new ArrayList<>();
        Set<String> problems = new LinkedHashSet<>();
        KeyInventory inventory = store.inventory();
        try (OwnSecrets secrets = new OwnSecrets(inventory, files)) {
            for (Delivery delivery : request.deliveries()) {
                List<KeyGift> gifts = new ArrayList<>(delivery.gifts());
                for (String address : delivery.defined()) {
                    ChainDefinition chain = defined.get(address);
                    StoredKey file = withoutChain.get(address);
                    try {
                        gifts.add(
                                chain == null
                                        ? secrets.giftFor(
                                                file.publicKey().orElseThrow(),
                                                file.isShare() ? file.threshold() : null)
                                        : secrets.giftFor(chain.key().publicKey(), thresholdOf(chain, inventory)));
                    } catch (KeyFaultException e) {
                        problems.add(member.self().name() + " cannot send "
                                + (chain == null ? "key " + address : "the key of " + chain.id()) + ": "
                                + e.getMessage());
                    }
                }
                outcomes.add(
                        deliver(delivery, gifts).whenComplete((refusals, failure) -> gifts.forEach(KeyGift::wipe)));
            }
        }
        return all(outcomes).thenApply(refusals -> {
            refusals.forEach(problems::addAll);
            return new KeyPushReport(List.copyOf(problems));
        });
    }

    /** A resharing changes the threshold in the share files, not in the definition. */
    private Integer thresholdOf(ChainDefinition chain, KeyInventory inventory) {
        return chain.threshold() == null
                ? null
                : own.thresholdOf(chain.key().publicKey(), inventory).orElse(chain.threshold());
    }

    private CompletableFuture<List<String>> deliver(Delivery delivery, List<KeyGift> gifts) {
        Optional<MemberSettings.Member> receiver = holders().stream()
                .filter(one -> one.id().toString().equals(delivery.member()))
                .findFirst();
        if (receiver.isEmpty()) {
            return CompletableFuture.completedFuture(List.of(delivery.member() + " is not a voter with keys"));
        }
        String name = receiver.get().id().name();
        List<String> problems = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);
        for (int from = 0; from < gifts.size(); from += GivenKeys.MOST) {
            GivenKeys part = new GivenKeys(gifts.subList(from, Math.min(from + GivenKeys.MOST, gifts.size())));
            sent = sent.thenCompose(before -> give(receiver.get(), String.valueOf(delivery.fingerprint()), part))
                    .thenAccept(taken -> Objects.requireNonNullElse(taken.refusals(), List.of("it is starting"))
                            .forEach(why -> problems.add(name + " refuses: " + why)));
        }
        return sent.handleAsync(
                (done, failure) -> {
                    if (failure != null) {
                        problems.add(undelivered(name, failure));
                    } else if (!gifts.isEmpty()) {
                        known.confirmed(
                                delivery.member(),
                                holders().stream()
                                        .map(one -> one.id().toString())
                                        .toList());
                    }
                    return problems;
                },
                blocking);
    }

    /** Only a connection that was opened can have failed because of the certificate. */
    static String undelivered(String name, Throwable failure) {
        for (Throwable inner = failure; inner != null; inner = inner.getCause()) {
            if (inner instanceof SSLException || inner instanceof CertificateException) {
                return name + " presented a certificate other than the confirmed one, or TLS failed: " + cause(failure);
            }
        }
        return name + " is unreachable: " + cause(failure);
    }

    private CompletableFuture<TakenKeys> give(MemberSettings.Member receiver, String fingerprint, GivenKeys part) {
        if (receiver.id().equals(member.self())) {
            return own.take(member.self(), part);
        }
        // Before the call: the secret may arrive even if the answer is lost.
        part.gifts()
                .forEach(gift -> audit.pushed(
                        "sent", receiver.id(), gift.key(), gift.what() + ", only to certificate " + fingerprint));
        return call(PeerCalls.GIVE_KEYS, receiver, fingerprint, part, STORE);
    }

    private <Q, R> CompletableFuture<R> call(
            PeerCall<Q, R> call, MemberSettings.Member to, String fingerprint, Q question, Duration limit) {
        byte[] body = call.request().writer().apply(question);
        byte[] message = call.marker().before(body);
        Arrays.fill(body, (byte) 0);
        return member.callStatusOfCertificate(to, fingerprint, message, limit)
                .whenComplete((reply, failure) -> Arrays.fill(message, (byte) 0))
                .thenApply(call.reply().reader());
    }

    private List<MemberSettings.Member> holders() {
        return member.group().votersWithKeys().stream()
                .sorted(Comparator.comparing(one -> one.id().toString()))
                .toList();
    }

    private void requireHolder() {
        if (configuration.get().isKeyless()
                || holders().stream().noneMatch(one -> one.id().equals(member.self()))) {
            throw new CommandException(
                    MessageCode.KEY_NOT_STORED,
                    member.self().name() + " cannot send keys, because it is not a voter with keys",
                    "Run the command on a voter that is not a witness.");
        }
    }

    private static ChainDefinition inUse(Map<String, ChainDefinition> defined, String id) {
        ChainDefinition chain = defined.get(String.valueOf(id));
        if (chain == null || chain.removed()) {
            throw new CommandException(
                    MessageCode.DEFINITION_REFUSED,
                    chain == null ? "the cluster defines no chain " + id : id + " was removed",
                    Advice.of(
                            "To see the chains, run: ", Remedy.run("chain list").asOptional()));
        }
        return chain;
    }

    private static String address(ChainDefinition chain) {
        return ConsensusAddress.of(chain.key().publicKey()).hex();
    }

    private static String cause(Throwable failure) {
        return PlainCause.of(failure instanceof CompletionException ? failure.getCause() : failure);
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }
}
