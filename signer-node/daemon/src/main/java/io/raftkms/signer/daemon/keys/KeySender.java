package io.raftkms.signer.daemon.keys;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.cluster.RatisClusterMember;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.KeyHoldersReport;
import io.raftkms.signer.admin.api.KeyHoldersReport.Holder;
import io.raftkms.signer.admin.api.KeyHoldersRequest;
import io.raftkms.signer.admin.api.KeyPayload;
import io.raftkms.signer.admin.api.KeyPushReport;
import io.raftkms.signer.admin.api.KeyPushRequest;
import io.raftkms.signer.admin.api.KeyPushRequest.Confirmation;
import io.raftkms.signer.admin.api.KeyPushRequest.Delivery;
import io.raftkms.signer.admin.calls.Nothing;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.calls.PeerCalls.AskedKeys;
import io.raftkms.signer.daemon.calls.PeerCalls.GivenKeys;
import io.raftkms.signer.daemon.calls.PeerCalls.HeldKeys;
import io.raftkms.signer.daemon.calls.PeerCalls.SealingOffer;
import io.raftkms.signer.daemon.calls.PeerCalls.TakenKeys;
import io.raftkms.signer.devices.KeyStores;
import io.raftkms.signer.home.keys.KeyInventory;
import io.raftkms.signer.home.keys.PushedKeys;
import io.raftkms.signer.home.keys.StoredKey;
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
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends keys to other members for a command on this member's own socket. Nothing else calls it, so no member pushes by
 * itself and no peer can ask for a key.
 *
 * <p>The operator first sees the {@link #holders} and confirms them. Each {@link #push} then opens a connection of its own,
 * whose handshake accepts only the confirmed certificate. So a membership entry that was forged in between adds no receiver.
 * A thief may have the certificate of an invited member, so its keys are also sealed for the confirmed host.
 */
public final class KeySender {
    private static final Logger LOG = LoggerFactory.getLogger(KeySender.class);
    private static final Pattern HOST_FINGERPRINT = Pattern.compile("[0-9a-f]{4}(-[0-9a-f]{4}){7}");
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
    private final InvitedHost hosts;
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
            InvitedHost hosts,
            KeyAudit audit,
            Executor blocking) {
        this.member = member;
        this.own = own;
        this.store = store;
        this.configuration = configuration;
        this.files = files;
        this.chains = chains;
        this.unused = unused;
        this.hosts = hosts;
        this.known = hosts.known();
        this.audit = audit;
        this.blocking = blocking;
    }

    /** Asks every voter that is no witness for its certificate and for what it has of some keys. Changes nothing. */
    public CompletableFuture<KeyHoldersReport> holders(KeyHoldersRequest request) {
        requireHolder();
        if (request.joiner() != null) {
            return describe(joiner(request.joiner()), null)
                    .thenApply(one -> new KeyHoldersReport(
                            member.self().toString(), List.of(one), List.of(), List.of(), List.of()));
        }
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
        } catch (IllegalArgumentException _) {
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

    private static MemberSettings.Member joiner(KeyHoldersRequest.Joiner joiner) {
        return new MemberSettings.Member(parsed(joiner.id()), String.valueOf(joiner.host()), 0, joiner.peerPort());
    }

    private static MemberId parsed(String id) {
        try {
            return MemberId.parse(String.valueOf(id));
        } catch (IllegalArgumentException e) {
            throw new CommandException(MessageCode.USAGE, e.getMessage());
        }
    }

    /** @param asked null for a member that is not in the cluster yet, which would refuse every key */
    private CompletableFuture<Holder> describe(MemberSettings.Member other, AskedKeys asked) {
        return CompletableFuture.supplyAsync(() -> fingerprint(other), blocking)
                .thenCompose(fingerprint -> held(other, fingerprint, asked)
                        .thenCombineAsync(
                                other.id().isInvited()
                                        ? offer(other, fingerprint)
                                        : CompletableFuture.completedFuture(new SealingOffer(null, null, null)),
                                (held, offer) -> holder(other, fingerprint, held, offer),
                                blocking))
                .exceptionally(failure -> unreachable(other, cause(failure)));
    }

    private CompletableFuture<HeldKeys> held(MemberSettings.Member other, String fingerprint, AskedKeys asked) {
        if (asked == null) {
            return CompletableFuture.completedFuture(new HeldKeys(List.of(), false, null));
        }
        return other.id().equals(member.self())
                ? own.held(other.id(), asked)
                : call(
                        PeerCalls.HELD_KEYS,
                        other,
                        fingerprint,
                        new AskedKeys(
                                asked.publicKeys(), asked.unused(), other.id().isInvited()),
                        ANSWER.multipliedBy(2));
    }

    private Holder holder(MemberSettings.Member other, String fingerprint, HeldKeys held, SealingOffer offer) {
        if (held.holdings() == null) {
            return unreachable(other, "it is starting");
        }
        MemberId id = other.id();
        Optional<String> host = InvitedHost.fingerprint(id, offer);
        Optional<String> confirmed = known.hostOf(id);
        boolean isKnown = id.isInvited()
                ? host.isPresent() && host.equals(confirmed)
                : known.ids().contains(id.toString());
        String refusal = id.isInvited() && host.isEmpty()
                ? Objects.requireNonNullElse(offer.refusal(), "it shows no host fingerprint, because it is starting")
                : held.refusal();
        return new Holder(
                id.toString(),
                id.name(),
                SocketAddressText.join(other.host(), other.peerPort()),
                fingerprint,
                null,
                isKnown || id.equals(member.self()),
                held.encrypts(),
                refusal,
                held.holdings(),
                host.orElse(null),
                host.isPresent() && confirmed.isPresent() && !host.equals(confirmed));
    }

    private static Holder unreachable(MemberSettings.Member other, String why) {
        MemberId id = other.id();
        String address = SocketAddressText.join(other.host(), other.peerPort());
        return new Holder(id.toString(), id.name(), address, null, why, false, false, null, List.of(), null, false);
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
                .whenComplete((_, _) ->
                        request.deliveries().forEach(one -> one.gifts().forEach(KeyPayload::wipe)));
    }

    private void remember(Confirmation confirmed) {
        String host = confirmed.hostFingerprint();
        if (parsed(confirmed.member()).isInvited()
                ? host == null || !HOST_FINGERPRINT.matcher(host).matches()
                : host != null) {
            throw new CommandException(
                    MessageCode.USAGE, "only an invited member has a host fingerprint, and it needs a valid one");
        }
        try {
            known.confirmed(confirmed.member(), host, memberIds());
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN,
                    "cannot record the confirmed receiver in data/key-receivers: " + PlainCause.of(e),
                    e);
        }
    }

    /** A member that was not invited becomes known with its first delivery. */
    private void delivered(MemberId receiver) {
        try {
            if (receiver.isInvited()) {
                known.forgetAllBut(memberIds());
            } else {
                known.confirmed(receiver.toString(), null, memberIds());
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot write data/key-receivers, so a new receiver has to be confirmed again: {}",
                    PlainCause.of(e));
        }
    }

    private List<String> memberIds() {
        return member.group().members().stream().map(one -> one.id().toString()).toList();
    }

    private CompletableFuture<KeyPushReport> deliverAll(KeyPushRequest request) {
        requireHolder();
        request.confirmations().forEach(this::remember);
        if (request.deliveries().isEmpty()) {
            return CompletableFuture.completedFuture(new KeyPushReport(List.of()));
        }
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
                List<KeyPayload> gifts = new ArrayList<>(delivery.gifts());
                for (String address : delivery.defined()) {
                    ChainDefinition chain = defined.get(address);
                    StoredKey file = withoutChain.get(address);
                    try {
                        gifts.add(
                                chain == null
                                        ? secrets.payloadFor(
                                                file.publicKey().orElseThrow(),
                                                file.isShare() ? file.threshold() : null)
                                        : secrets.payloadFor(chain.key().publicKey(), thresholdOf(chain, inventory)));
                    } catch (KeyFaultException e) {
                        problems.add(member.self().name() + " cannot send "
                                + (chain == null ? "key " + address : "the key of " + chain.id()) + ": "
                                + e.getMessage());
                    }
                }
                outcomes.add(deliver(delivery, gifts).whenComplete((_, _) -> gifts.forEach(KeyPayload::wipe)));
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

    private CompletableFuture<List<String>> deliver(Delivery delivery, List<KeyPayload> gifts) {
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
            sent = sent.thenCompose(_ -> give(receiver.get(), String.valueOf(delivery.fingerprint()), part))
                    .thenAccept(taken -> Objects.requireNonNullElse(taken.refusals(), List.of("it is starting"))
                            .forEach(why -> problems.add(name + " refuses: " + why)));
        }
        return sent.handleAsync(
                (_, failure) -> {
                    if (failure != null) {
                        problems.add(undelivered(name, failure));
                    } else if (!gifts.isEmpty()) {
                        delivered(receiver.get().id());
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
        if (!receiver.id().isInvited()) {
            auditSent(receiver.id(), part, "certificate " + fingerprint);
            return call(PeerCalls.GIVE_KEYS, receiver, fingerprint, part, STORE);
        }
        return offer(receiver, fingerprint)
                .thenComposeAsync(
                        offer -> {
                            Optional<ByteString> sealed = hosts.seal(receiver.id(), offer, part);
                            if (sealed.isEmpty()) {
                                return CompletableFuture.completedFuture(
                                        new TakenKeys(
                                                List.of(
                                                        "it does not prove that it runs on the host that you confirmed, so no key was sent")));
                            }
                            auditSent(
                                    receiver.id(),
                                    part,
                                    "host "
                                            + InvitedHost.fingerprint(receiver.id(), offer)
                                                    .orElseThrow());
                            return call(PeerCalls.SEALED_KEYS, receiver, fingerprint, sealed.get(), STORE);
                        },
                        blocking);
    }

    /** Before the call: the secret may arrive even if the answer is lost. */
    private void auditSent(MemberId receiver, GivenKeys part, String addressee) {
        part.gifts()
                .forEach(payload ->
                        audit.pushed("sent", receiver, payload.key(), payload.what() + ", only to " + addressee));
    }

    private CompletableFuture<SealingOffer> offer(MemberSettings.Member from, String fingerprint) {
        return from.id().equals(member.self())
                ? CompletableFuture.supplyAsync(hosts::offer, blocking)
                : call(PeerCalls.SEALING_KEY, from, fingerprint, Nothing.NOTHING, ANSWER.multipliedBy(2));
    }

    private <Q, R> CompletableFuture<R> call(
            PeerCall<Q, R> call, MemberSettings.Member to, String fingerprint, Q question, Duration limit) {
        byte[] body = call.request().writer().apply(question);
        byte[] message = call.marker().before(body);
        Arrays.fill(body, (byte) 0);
        return member.callStatusOfCertificate(to, fingerprint, message, limit)
                .whenComplete((_, _) -> Arrays.fill(message, (byte) 0))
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
                .thenApply(_ -> futures.stream().map(CompletableFuture::join).toList());
    }
}
