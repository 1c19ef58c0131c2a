package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.consensus.tls.RelayIdentity.RelayCaller;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.JournalPage;
import io.raftkms.signer.admin.report.FromRelay;
import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.admin.report.RelayKey;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.admin.report.ToRelay;
import io.raftkms.signer.marks.rpc.RelayQuestions;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Answers the question that each relay asks once a second: who leads, who the members are, and which keys and chains there are.
 * Keeps what the relays say about themselves for {@code cluster status}.
 */
final class RelayCalls {
    /** A relay that has ended stays in the status for this long. */
    private static final Duration REMEMBERED = Duration.ofMinutes(10);
    /**
     * For the reports of all copies of one relay; beyond it, the copy that was heard longest ago is forgotten. Members
     * pass reports on with their own facts, and a relay must not be able to make those too long for a message.
     * One report of 200 links fits, even if all of them have failed.
     */
    private static final int MOST_BYTES = 256 * 1024;

    private static final Duration SET_UP = Duration.ofMinutes(15);
    /** Any caller can make up names. Those beyond this number are reported at once. */
    private static final int MOST_WAITING = 100;

    /** @param bytes length of the report as JSON */
    private record Heard(RelayIdentity identity, RelayReport relay, int bytes, long atNanos) {}

    private final ClusterMember member;
    private final Duration leaderless;
    private final RelayGrants grants;
    private final Supplier<List<KeyId>> shownKeys;
    private final Function<String, Network> networks;
    private final BooleanSupplier mayLead;
    private final Consumer<JournalPage> journals;
    private final Clock clock;
    private final LongSupplier nanoTime;
    /** The one that was heard longest ago comes first. */
    private final Map<List<Object>, Heard> heard = new LinkedHashMap<>();
    /** By the relay's name, in nanoseconds. */
    private final Map<String, Long> firstRefused = new HashMap<>();

    /**
     * @param shownKeys the keys of this member that validator nodes may see
     * @param networks the network of each chain, by its id
     * @param mayLead whether nothing keeps this member from leading
     */
    RelayCalls(
            ClusterMember member,
            Duration leaderless,
            RelayGrants grants,
            Supplier<List<KeyId>> shownKeys,
            Function<String, Network> networks,
            BooleanSupplier mayLead,
            Consumer<JournalPage> journals,
            Clock clock,
            LongSupplier nanoTime) {
        this.member = member;
        this.leaderless = leaderless;
        this.grants = grants;
        this.shownKeys = shownKeys;
        this.networks = networks;
        this.mayLead = mayLead;
        this.journals = journals;
        this.clock = clock;
        this.nanoTime = nanoTime;
    }

    /** Whether an operator has admitted the relay's key under its name. */
    boolean admits(RelayIdentity relay) {
        return grants.isAdmitted(relay);
    }

    /**
     * Whether a refusal is part of the normal set-up, in which a relay starts before an operator admits it. That holds
     * only for a new name, and only for a while.
     */
    synchronized boolean awaitsAdmission(RelayIdentity relay) {
        long now = nanoTime.getAsLong();
        if (grants.isNew(relay) && firstRefused.size() < MOST_WAITING) {
            firstRefused.putIfAbsent(relay.name(), now);
        }
        Long first = firstRefused.get(relay.name());
        return grants.isNew(relay) && first != null && now - first < SET_UP.toNanos();
    }

    /** The relay as a reader of its nodes' RPC; empty if it may not ask for anything. */
    Optional<RelayQuestions.Caller> asReader(RelayIdentity relay) {
        return grants.whyBarred(relay).isPresent()
                ? Optional.empty()
                : Optional.of(new RelayQuestions.Caller(
                        relay.name(),
                        relay.fingerprint(),
                        chain -> grants.whyBarred(relay).isEmpty() && grants.mayAsk(relay, chain)));
    }

    ToRelay answer(RelayCaller caller, byte[] report) {
        RelayIdentity relay = caller.identity();
        String self = member.self().name();
        Optional<String> refusal = grants.whyBarred(relay);
        if (refusal.isPresent()) {
            return ToRelay.refusing(self, refusal.get());
        }
        List<String> allowed = grants.chains(relay);
        FromRelay said;
        try {
            said = FromRelay.read(report, allowed);
        } catch (IllegalArgumentException _) {
            return ToRelay.refusing(self, "the relay's report cannot be read");
        }
        Optional<String> belowFloor = UpgradeFloor.check("relay " + relay.name(), said.version());
        if (belowFloor.isPresent()) {
            return ToRelay.refusing(self, belowFloor.get());
        }
        GroupConfiguration group = member.group();
        Leadership leadership = member.leadership();
        boolean caughtUp = member.caughtUp();
        LedgerState ledger = member.ledger();
        List<RelayChain> chains = grants.definitions(relay).stream()
                .map(chain -> chain.inEffect(ledger))
                .map(chain -> RelayChain.of(chain, relay.name(), isActive(chain, ledger, caughtUp)))
                .toList();
        Set<String> served = new HashSet<>(allowed);
        if (said.journal() != null) {
            journals.accept(said.journal().ofRelay(relay.name(), served));
        }
        if (!said.waiting()) {
            remember(caller, said, allowed);
        }
        chains.stream().filter(chain -> !chain.active()).forEach(chain -> served.remove(chain.id()));
        return new ToRelay(
                self,
                null,
                leadership.role() == RaftRole.LEADER && leadership.ready(),
                leadership.leader().isPresent() && member.sinceLeaderHeard().compareTo(leaderless) < 0,
                mayLead.getAsBoolean(),
                group.index(),
                group.votersWithKeys().stream()
                        .map(one -> SocketAddressText.join(one.host(), one.peerPort()))
                        .sorted()
                        .toList(),
                shownKeys.get().stream()
                        .filter(key -> served.contains(key.chainId()))
                        .map(key -> RelayKey.of(key, ledger.key(key), networks.apply(key.chainId())))
                        .toList(),
                caughtUp ? chains : null,
                // An admitted relay is ready before its first chain, which a command may read at once.
                grants.isAdmitted(relay)
                        || chains.stream().anyMatch(chain -> !chain.rpcPorts().isEmpty()));
    }

    /** Until the ledger is complete again, this member's records from before its start say which keys are enrolled. */
    private boolean isActive(ChainDefinition chain, LedgerState ledger, boolean caughtUp) {
        KeyId key = chain.key();
        return !chain.removed()
                && ledger.key(key).map(state -> !state.sealed()).orElseGet(() -> !caughtUp && member.hasRecorded(key));
    }

    private synchronized void remember(RelayCaller caller, FromRelay said, List<String> allowed) {
        RelayIdentity identity = caller.identity();
        List<String> warnings = new ArrayList<>(said.warnings());
        Duration left = Duration.between(clock.instant(), identity.until());
        if (left.toDays() < CertificateWatch.FIRST_WARNING_DAYS) {
            warnings.add(MessageCode.CERTIFICATE_ENDS_SOON + " its certificate "
                    + (left.isNegative() ? "expired" : "expires") + " at " + identity.until()
                    + "; renew it with " + Remedy.named("cluster cert renew"));
        }
        List<String> withheld = grants.withheld(identity);
        if (!withheld.isEmpty()) {
            warnings.add("chain " + withheld.getFirst() + (withheld.size() > 1 ? " and others use" : " uses")
                    + " this relay, but the relay's key is not admitted. To get the command that admits the key, go"
                    + " to the relay's host and run " + Remedy.named("config check") + " on relay.toml");
        }
        RelayReport relay = new RelayReport(
                identity.name(),
                caller.address(),
                said.version(),
                0,
                identity.until().toString(),
                said.links(),
                warnings,
                said.instance(),
                said.process(),
                allowed,
                null,
                said.authorities(),
                said.unreachable());
        heard.remove(relay.copy());
        heard.values()
                .removeIf(one -> one.relay().isSameProcess(relay)
                        && one.relay().address().equals(relay.address()));
        heard.put(relay.copy(), new Heard(identity, relay, AdminJson.bytes(relay).length, nanoTime.getAsLong()));
        List<Heard> copies = heard.values().stream()
                .filter(one -> one.relay().name().equals(relay.name()))
                .toList();
        int bytes = copies.stream().mapToInt(Heard::bytes).sum();
        for (int oldest = 0; bytes > MOST_BYTES; oldest++) {
            heard.remove(copies.get(oldest).relay().copy());
            bytes -= copies.get(oldest).bytes();
        }
    }

    /** The relays that were heard in the last minutes and are not revoked. */
    synchronized List<RelayReport> relays() {
        long now = nanoTime.getAsLong();
        heard.values()
                .removeIf(one -> now - one.atNanos() > REMEMBERED.toNanos()
                        || grants.whyBarred(one.identity()).isPresent());
        return heard.values().stream()
                .map(one -> one.relay().after(TimeUnit.NANOSECONDS.toMillis(now - one.atNanos())))
                .toList();
    }
}
