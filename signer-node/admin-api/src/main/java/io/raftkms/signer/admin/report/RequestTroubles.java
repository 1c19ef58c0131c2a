package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.signing.link.UnsignedRequests;
import io.raftkms.signer.signing.reason.HolderKind;
import io.raftkms.signer.signing.reason.ReasonCode;
import io.raftkms.signer.signing.reason.RpcSituation;
import io.raftkms.signer.signing.reason.Situation;
import io.raftkms.signer.signing.reason.Situation.Holder;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Why the last request of a chain's node got no signature. A node never repeats a refused request, and on a halted chain
 * it makes no other. So one refusal stays the chain's state until a later request is signed.
 */
record RequestTroubles(ClusterReport report, ChainEvidence chain) {
    /** A prevote and a precommit: a whole height is lost, and the next vote would be lost too. */
    static final int LOST = 2;
    /** A node asks again within seconds for what was not answered. */
    private static final long RETRIED_MS = TimeUnit.SECONDS.toMillis(30);
    /** Without RPC, a chain counts as halted if its node has asked for nothing for this long after a refusal. */
    static final long HALTED_MS = TimeUnit.SECONDS.toMillis(10);

    Optional<ChainTrouble> find() {
        return chain.lastUnsigned()
                .flatMap(link -> link.unsigned()
                        .flatMap(request -> request.refused() ? refused(link, request) : unanswered(link, request)));
    }

    private Optional<ChainTrouble> refused(HeldLink link, UnsignedRequests request) {
        // A node that is refused its public key exits, so a refusal also counts for a while without a connection.
        boolean nodeIsGone = !chain.nodeAsks() && !link.admitted() && request.agoMs() >= HeldLink.QUIET_MS;
        if (chain.signs() || nodeIsGone) {
            return Optional.empty();
        }
        boolean lost = request.inRow() >= LOST && link.admitted();
        String refused = (lost ? "every vote of " : "the last request of ") + chain.id() + " is refused";
        ReasonCode code = request.reasonCode();
        ChainState state = switch (code) {
            case UNCONFIRMED -> ChainState.MARK_UNCONFIRMED;
            case PAUSED -> ChainState.PAUSED;
            default -> ChainState.REFUSED;
        };
        String by = link.relayed() ? " at " + link.holder() : "";
        OptionalLong halted = haltedAt(request);
        String silence = halted.isPresent() && chain.haltedAt().isEmpty()
                ? ", and the node has sent no request since"
                : halted.isPresent()
                        ? ", and " + (chain.isHaltProven() ? "the chain is halted" : "RPC shows no new block")
                        : "";
        Problem why = state.because(
                refused + ": " + code.summary(),
                refused + by + ": " + request.sentence() + silence,
                ofGuess(request).orElseGet(() -> advice(request, link.holder())));
        return Optional.of(new ChainTrouble(state, !lost, Optional.of(code), why));
    }

    /** One request without an answer is part of every failover. */
    private Optional<ChainTrouble> unanswered(HeldLink link, UnsignedRequests request) {
        long inRow = Stream.concat(chain.links().stream(), chain.misdirected().stream())
                .flatMap(one -> one.unsigned().stream())
                .filter(one -> !one.refused() && one.agoMs() < RETRIED_MS)
                .mapToLong(UnsignedRequests::inRow)
                .sum();
        if (inRow < LOST) {
            return Optional.empty();
        }
        String unanswered = "votes of " + chain.id() + " get no answer";
        ReasonCode code = request.reasonCode();
        Problem why = ChainState.UNANSWERED.because(
                unanswered + ": " + code.summary(),
                unanswered + ": " + request.sentence(),
                afterNoAnswer(request, link.holder()));
        return Optional.of(new ChainTrouble(ChainState.UNANSWERED, false, Optional.of(code), why));
    }

    /** The table of reasons cannot know that the members run, or that their hosts are starved. */
    private Advice afterNoAnswer(UnsignedRequests request, Holder holder) {
        Connections connections = report.assessment().connections();
        Advice general = request.advice(situation(holder));
        boolean majorityRuns =
                2 * connections.missing().size() < report.members().size();
        return switch (request.reasonCode()) {
            case MEMBERS_UNREACHABLE ->
                connections.loadFirst(
                        majorityRuns
                                ? Advice.of("a majority of the members is running, so check the load on their hosts and"
                                        + " on the host of " + holder + ". If it is low, allow connections to their"
                                        + " peer ports from " + holder)
                                : general);
            case NO_LEADER ->
                connections.loadFirst(
                        majorityRuns
                                ? Advice.of(
                                        "a majority of the members is running, so check the load on their hosts, and"
                                                + " test their ports: ",
                                        Remedy.run("doctor").asOptional())
                                : general);
            case LEADER_UNREACHABLE, NOT_COMMITTED, TOO_LATE -> connections.loadFirst(general);
            default -> general;
        };
    }

    /** What to do about a refusal. */
    Advice advice(UnsignedRequests request, Holder holder) {
        if (request.reasonCode() == ReasonCode.WRONG_CHAIN && request.otherChain() != null && isDefined(holder)) {
            return forOtherChain(request.otherChain(), holder);
        }
        Situation situation = situation(holder, haltedAt(request)).about(request.request());
        // A link does not say which key it signs with, but a refusal names the key's mark.
        return chain.inUse().stream()
                .max(Comparator.comparing(key ->
                        situation.request().mark().equals(Optional.of(key.mark().position()))))
                .map(key -> nextStep(key, situation).afterRefusal(request.reasonCode()))
                .orElseGet(() -> request.advice(situation));
    }

    /** Whether the holder's link comes from the chain's definition. A relay can have links in its own file. */
    private boolean isDefined(Holder holder) {
        return chain.definition()
                .filter(defined ->
                        holder.kind() != HolderKind.RELAY || defined.relays().contains(holder.name()))
                .isPresent();
    }

    private Advice forOtherChain(String reported, Holder holder) {
        Remedy set = Remedy.run("chain set").with(chain.id());
        Advice otherAddress = Advice.of(
                "give the signer address of each node of " + chain.id() + ": ",
                holder.kind() == HolderKind.RELAY
                        ? set.with("--relay", Placeholder.PORT.after(holder.name() + ":"))
                        : set.with("--validator", Placeholder.ADDRESS));
        return new ChainIdMismatch(chain.id(), reported, ChainIdMismatch.isConfigured(report, reported))
                .ofRequests(otherAddress);
    }

    /** The gate's table for a key, by the ledger and RPC alone. */
    NextStep nextStep(KeyReport key) {
        OptionalLong halted = chain.haltedAt().map(OptionalLong::of).orElseGet(OptionalLong::empty);
        return nextStep(key, situation(new Holder(HolderKind.THIS_MEMBER, report.self()), halted));
    }

    /** Present if a restart of the node would not be enough, because the mark does not allow the vote that it lacks. */
    Optional<Advice> beforeRepetition(HeldLink link) {
        OptionalLong halted = waitsAt();
        return chain.inUse().stream()
                .filter(key -> key.unconfirmed() != null
                        && link.askedHeight().filter(key::isOpenAt).isEmpty())
                .findFirst()
                .map(key -> nextStep(key, situation(link.holder(), halted)).unconfirmed());
    }

    private NextStep nextStep(KeyReport key, Situation situation) {
        return new NextStep(
                key,
                situation,
                chain.haltedAt()
                        .map(open -> open - 1)
                        .or(() -> chain.observed()
                                .filter(seen -> seen.trouble() == null)
                                .map(ChainObservation::height)
                                .filter(height -> height > 0)),
                Optional.of(Duration.ofMillis(chain.nodes().blockMillis()))
                        .filter(usual -> !usual.isZero() && chain.haltedAt().isEmpty()),
                report.isRecovered(chain.id(), key.address()),
                report.leading()
                        .flatMap(leader -> leader.facts().share(key.publicKey()))
                        .isPresent(),
                chain.inUse().size() > 1,
                chain.observed().map(ChainObservation::height).equals(Optional.of(0L)));
    }

    /** Only the member that made a guess can know that it signed nothing from it. */
    private Optional<Advice> ofGuess(UnsignedRequests request) {
        if (request.reasonCode() != ReasonCode.GUESSED) {
            return Optional.empty();
        }
        return chain.inUse().stream()
                .flatMap(key -> (key.guesses() == null ? List.<LedgerReport.Guessed>of() : key.guesses()).stream())
                .map(LedgerReport.Guessed::member)
                .findFirst()
                .map(member -> {
                    boolean runs = report.assessment().connections().runs(member);
                    Advice transfer = member.equals(report.leader())
                            ? Advice.NONE
                            : Advice.of(
                                    Remedy.run("cluster transfer")
                                            .with("--to", member)
                                            .onMember(member)
                                            .asOptional(),
                                    " && ");
                    Advice advice = Advice.of(
                                    "the next vote is not affected. If the chain is waiting for this vote, "
                                            + (runs
                                                    ? "wait a few seconds until member " + member
                                                            + " has returned its guess"
                                                    : "start member " + member + ", which returns its guess")
                                            + ". Then restart the node. If the guess remains, run this on member "
                                            + member
                                            + " before you restart the node: ",
                                    transfer,
                                    Remedy.run("state free")
                                            .chain(chain.id())
                                            .onMember(member)
                                            .asOptional())
                            .then(chain.restartIfWaiting());
                    return runs ? advice : advice.after(Remedy.startMember(member));
                });
    }

    /** Present if the chain seems to wait for a vote that got no signature, even if the cause has ended since. */
    OptionalLong waitsAt() {
        return chain.lastUnsigned()
                .filter(HeldLink::admitted)
                .map(link -> haltedAt(link.askedHeight(), link.unsignedMs().orElseThrow()))
                .orElse(OptionalLong.empty());
    }

    private OptionalLong haltedAt(UnsignedRequests request) {
        return haltedAt(request.request().asked().map(HeightRoundStep::height), request.agoMs());
    }

    /** The height at which the chain waits, as far as RPC or the node's silence after a request shows it. */
    private OptionalLong haltedAt(Optional<Long> asked, long agoMs) {
        Optional<Long> halted;
        if (chain.observed().map(ChainObservation::halted).isPresent()) {
            // A node that is behind, or on a fork, does not ask for the height at which the chain waits.
            halted = chain.haltedAt().filter(height -> asked.equals(Optional.of(height)));
        } else {
            halted = asked.filter(_ -> chain.nodeAsks() && agoMs >= HALTED_MS);
        }
        return halted.map(OptionalLong::of).orElseGet(OptionalLong::empty);
    }

    /** The facts for advice that does not depend on a halt. */
    Situation situation(Holder holder) {
        return situation(holder, OptionalLong.empty());
    }

    private Situation situation(Holder holder, OptionalLong haltedAt) {
        RpcSituation rpc = chain.isWatched() ? RpcSituation.CONFIRMS : RpcSituation.NONE;
        Situation situation = new Situation(chain.id(), ConfigurationPaths.ofSelf(report), holder, rpc, haltedAt);
        return chain.isDefined() ? situation.ofDefinedChain() : situation;
    }
}
