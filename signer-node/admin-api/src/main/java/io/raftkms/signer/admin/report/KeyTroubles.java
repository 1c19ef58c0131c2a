package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.signing.reason.ReasonCode;
import io.raftkms.signer.signing.threshold.ShareStatus.ShareFacts;
import java.util.List;
import java.util.Optional;

/** Why a chain's key signs nothing, whatever the node asks for: the ledger stops the key, or the members cannot use it. */
record KeyTroubles(ClusterReport report, ChainEvidence chain, DefinedTroubles defined, RequestTroubles requests) {

    /** Present if the chain has left the cluster. */
    Optional<ChainTrouble> retired() {
        if (chain.isDefined()) {
            return chain.isRemoved() ? Optional.of(defined.notSealed()) : Optional.empty();
        }
        if (chain.keys().isEmpty() || !chain.notEnrolled().isEmpty()) {
            return Optional.empty();
        }
        if (chain.unsealed().isEmpty()) {
            return Optional.of(ChainTrouble.blocking(ChainState.MOVED_OUT, movedOut()));
        }
        return report.unusedKeys().stream()
                .filter(key -> chain.held().isEmpty() && key.chainId().equals(chain.id()))
                .findFirst()
                .map(key -> ChainTrouble.blocking(
                        ChainState.NOT_CONFIGURED,
                        "no member has chain " + chain.id() + " in its configuration",
                        "if the chain is still running, add it to the configuration of every member and"
                                + " reload the members. If the chain has ended or has a new id, retire its"
                                + " key: ",
                        key.retirement()));
    }

    private Problem movedOut() {
        return ChainState.MOVED_OUT.seen(
                "key of chain " + chain.id() + " is sealed",
                chain.held().isEmpty() ? Advice.of("nothing to do") : NextStep.movedOutOfFile(chain.id()));
    }

    /** The first thing that stops a key of the chain. Only for a member that hears the leader: its ledger is current. */
    Optional<ChainTrouble> find() {
        if (chain.isDefined() && chain.unsealed().isEmpty()) {
            return Optional.of(defined.notTakenOver());
        }
        if (chain.inUse().isEmpty()) {
            return Optional.of(chain.unsealed().isEmpty() ? notEnrolled() : missing());
        }
        List<ChainTrouble> stopped = chain.inUse().stream()
                .flatMap(key -> ofKey(key, report.leading()).or(() -> lowered(key)).stream())
                .toList();
        boolean anotherSigns = stopped.size() < chain.inUse().size();
        return stopped.stream()
                .findFirst()
                .map(first -> new ChainTrouble(first.state(), anotherSigns, first.reason(), first.why()));
    }

    /** @param signer the member on which the key must work; empty if it is not known */
    Optional<ChainTrouble> ofKey(KeyReport key, Optional<ClusterReport.Member> signer) {
        return key.sealed()
                ? Optional.of(ChainTrouble.blocking(ChainState.MOVED_OUT, movedOut()))
                : paused(key).or(() -> unusable(key, signer));
    }

    private ChainTrouble notEnrolled() {
        Inheritance inheritance = new Inheritance(report, chain);
        if (chain.held().isEmpty() && inheritance.isAwaited()) {
            Problem why = inheritance.why();
            return ChainTrouble.blocking(ChainState.NOT_ENROLLED, why.with(inheritance.orGiveUp(why.advice())));
        }
        if (chain.held().isEmpty()) {
            return ChainTrouble.blocking(
                    ChainState.NOT_ENROLLED,
                    "no member has a key for chain " + chain.id(),
                    "add the chain and its key to the configuration of every member, then run on each" + " member: ",
                    Remedy.run("reload").onEveryMember());
        }
        String member = report.nearest(chain.holders()).orElseThrow();
        // The member knows which command its home allows.
        Advice next = report.answering(member).stream()
                .flatMap(one -> one.facts().chains().notEnrolled().stream())
                .filter(key -> key.chainId().equals(chain.id()))
                .map(ChainFacts.NotEnrolled::advice)
                .findFirst()
                .orElseGet(() -> NextStep.takeOver(chain.id()));
        return ChainTrouble.blocking(
                ChainState.NOT_ENROLLED, NotReady.notEnrolled(chain.id(), defined.on(member, next)));
    }

    private ChainTrouble missing() {
        KeyReport key = chain.unsealed().getFirst();
        Advice supply = chain.isDefined()
                ? defined.push()
                : !chain.notEnrolled().isEmpty() && chain.mayBeWrong(key, report)
                        ? WrongKey.replaced(key, false)
                        : Advice.of(
                                "install key " + key.address() + " on every member, then run on each member: ",
                                Remedy.run("reload").onEveryMember());
        return ChainTrouble.blocking(
                ChainState.KEY_UNUSABLE,
                "no reachable member has the key that is enrolled on chain " + chain.id(),
                chain.isRecovering() ? supply.then(NextStep.recover(chain.id()).remedies()) : supply);
    }

    private Optional<ChainTrouble> paused(KeyReport key) {
        ChainState state = key.recovering() == null ? ChainState.PAUSED : ChainState.MARK_UNCONFIRMED;
        String cause = key.secondSigner() != null
                ? " is paused, because another signer has used it"
                : key.recovering() != null ? " has not returned since the recovery" : " is paused";
        if (!isPausedNow(key)) {
            return Optional.empty();
        }
        Problem paused = state.seen(
                "key of chain " + chain.id() + cause, requests.nextStep(key).paused());
        return Optional.of(ChainTrouble.blocking(
                state,
                otherChain(state).map(mismatch -> both(mismatch, paused, key)).orElse(paused)));
    }

    /** Present if a node's request or its RPC names another chain id. The end of a pause does not help then. */
    private Optional<Problem> otherChain(ChainState state) {
        return requests.find()
                .filter(refusal -> refusal.reason().equals(Optional.of(ReasonCode.WRONG_CHAIN)))
                .map(ChainTrouble::why)
                .or(() -> chain.observed()
                        .map(ChainObservation::otherChain)
                        .map(other -> state.because(
                                "the node of " + chain.id() + " reports another chain id",
                                other.seen(chain.id()),
                                chain.isDefined()
                                        ? ChainIdMismatch.ofRpcAfterTakeOver(
                                                chain.id(),
                                                other,
                                                ChainIdMismatch.isConfigured(report, other.reported()))
                                        : Advice.of(
                                                "correct the chain id or rpc in the configuration of every member"))));
    }

    /** The mismatch comes first, unless another signer must be stopped. */
    private static Problem both(Problem mismatch, Problem paused, KeyReport key) {
        if (key.secondSigner() != null) {
            return paused.and("; " + mismatch.cause(), paused.advice());
        }
        // A rename does not enroll the key under the new id while every height is paused.
        String when = key.pausedFrom() == null ? ", before any rename: " : " if the id stays: ";
        return paused.code()
                .because(
                        mismatch.headline(),
                        mismatch.cause() + "; the " + paused.cause(),
                        Advice.of(
                                mismatch.advice(),
                                "; the pause must end too" + when,
                                paused.advice().map(Remedy::asOptional)));
    }

    /** A pause that begins at a later height does not hold anything back yet. */
    static boolean isPausedNow(KeyReport key) {
        return key.state().equals("paused")
                && (key.pausedFrom() == null || key.pausedFrom() <= key.mark().height() + 1);
    }

    private Optional<ChainTrouble> unusable(KeyReport key, Optional<ClusterReport.Member> signer) {
        return signer.flatMap(leader -> {
            // The leader's own test decides, because it may still sign with a whole key while the others have shares.
            KeyTable.Row row = report.assessment().keys().row(chain.id(), key.publicKey());
            if (row.working().contains(leader.name())) {
                return Optional.empty();
            }
            Advice next = row.holders().contains(leader.name())
                    ? Advice.of(
                            startHolders(leader, key),
                            "read the log of member " + leader.name() + ", and test the key there: ",
                            Remedy.run("doctor").onLeader().asOptional())
                    : chain.isDefined()
                            ? defined.push()
                            : Advice.of(
                                    "add the chain and its key to the configuration of member " + leader.name()
                                            + ", then run there: ",
                                    Remedy.run("reload").onLeader());
            return Optional.of(ChainTrouble.blocking(
                    ChainState.KEY_UNUSABLE, "key of chain " + chain.id() + " does not sign on the leader", next));
        });
    }

    /** The beginning of the advice if the leader lacks partners and some show no sign of life; else empty. */
    private Advice startHolders(ClusterReport.Member leader, KeyReport key) {
        Connections connections = report.assessment().connections();
        List<String> down = report.voters().stream()
                .filter(one -> !connections.runs(one.name()) && !one.witness())
                .map(ClusterReport.Member::name)
                .sorted()
                .toList();
        return leader.facts()
                .share(key.publicKey())
                .filter(share -> share.fitting().size() < share.threshold() && !down.isEmpty())
                .map(share -> Advice.of("a signature needs " + share.threshold() + " shares, so start "
                                + String.join(", ", down) + ". If that does not help, ")
                        .then(down.stream().map(Remedy::startMember).toList()))
                .orElse(Advice.NONE);
    }

    /** The advice has no height: operators must bring their own, since the leader may have written the ledger's. */
    private Optional<ChainTrouble> lowered(KeyReport key) {
        List<String> withholding = report.answering().stream()
                .filter(member -> member.facts().chains().unacceptedLowerings().contains(chain.id()))
                .map(ClusterReport.Member::name)
                .sorted()
                .toList();
        Optional<ShareFacts> shares =
                report.leading().flatMap(leader -> leader.facts().share(key.publicKey()));
        if (withholding.isEmpty() || shares.isEmpty()) {
            return Optional.empty();
        }
        long giving = shares.get().fitting().stream()
                .filter(member -> !withholding.contains(member))
                .count();
        if (giving >= shares.get().threshold() && !withholding.contains(report.leader())) {
            return Optional.empty();
        }
        String first = report.nearest(withholding).orElseThrow();
        Remedy accept = NextStep.acceptLowering(chain.id());
        if (key.lowering() != null && !key.lowering().to().position().endsHeight()) {
            accept = accept.with("--round", Placeholder.NUMBER, "--step", Placeholder.NAME);
        }
        String headline = "the lowered mark of chain " + chain.id() + " is not accepted";
        return Optional.of(ChainTrouble.blocking(
                ChainState.KEY_UNUSABLE,
                ChainState.KEY_UNUSABLE.because(
                        headline,
                        headline + " by " + String.join(", ", withholding)
                                + ", so too few members provide a signature share",
                        Advice.of(
                                        "accept the mark only if you lowered it yourself. To accept it, fill in the position"
                                                + " that you chose, and run this on each of these members: ",
                                        defined.on(first, accept))
                                .then(withholding.stream()
                                        .filter(name -> !name.equals(first))
                                        .map(accept::onMember)
                                        .toList()))));
    }
}
