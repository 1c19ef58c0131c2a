package io.raftkms.signer.admin.report;

import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.KeyReport;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A key that is enrolled in the ledger but missing on a member, which could not sign with it as leader. Usually another
 * key lies where the enrolled one should be. In that case no advice may suggest enrolling that other key too.
 * If the enrolled key has never signed, it may be the {@link WrongKey} itself.
 */
public final class LackingKey {
    private LackingKey() {}

    /**
     * The first such key, as a message; empty if the member has every key that is enrolled and not sealed.
     *
     * @param own keys of the member, one for each chain that they sign on
     */
    public static Optional<Failure> first(LedgerState ledger, Collection<KeyId> own) {
        return all(ledger, own, _ -> true).findFirst();
    }

    /** Likewise, without keys that are paused or have not signed yet: their chain is still being prepared. */
    public static Optional<Failure> firstInUse(LedgerState ledger, Collection<KeyId> own) {
        return all(ledger, own, key -> !key.unused() && key.pause().isEmpty()).findFirst();
    }

    /** Likewise, but only if another key of the member lies in the place of the enrolled one. */
    public static Optional<Failure> firstReplaced(LedgerState ledger, Collection<KeyId> own) {
        return all(ledger, own, _ -> true)
                .filter(failure -> failure.code() == MessageCode.KEY_NOT_ENROLLED)
                .findFirst();
    }

    private static Stream<Failure> all(LedgerState ledger, Collection<KeyId> own, Predicate<KeyState> which) {
        Set<KeyId> held = Set.copyOf(own);
        return ledger.keys().stream()
                .filter(enrolled -> !enrolled.sealed() && which.test(enrolled))
                .map(KeyState::key)
                .filter(enrolled -> !held.contains(enrolled))
                .map(enrolled -> message(enrolled, ledger, own));
    }

    private static Failure message(KeyId enrolled, LedgerState ledger, Collection<KeyId> own) {
        String chain = enrolled.chainId();
        String shown = ConsensusPublicKey.brief(enrolled.publicKey().hex());
        if (DefinedChain.isIn(ledger, chain)) {
            return Failure.of(
                    MessageCode.CONFIGURATION_NO_KEY,
                    "key " + shown + " is enrolled on chain " + chain + ", but this member does not have it",
                    Advice.of(
                            "on a member that has the key, run: ",
                            Remedy.local("chain push").with(chain)));
        }
        String strangers = own.stream()
                .filter(key -> key.chainId().equals(chain))
                .filter(key -> ledger.key(key).isEmpty())
                .map(key -> ConsensusPublicKey.brief(key.publicKey().hex()))
                .collect(Collectors.joining(", "));
        Optional<Advice> ifWrong = ledger.key(enrolled)
                .map(KeyReport::of)
                .filter(key -> WrongKey.isPossible(key)
                        && own.stream().anyMatch(other -> other.chainId().equals(chain)))
                .map(key -> WrongKey.replaced(key, false));
        if (strangers.isEmpty()) {
            return Failure.of(
                    MessageCode.CONFIGURATION_NO_KEY,
                    "key " + shown + " is enrolled on chain " + chain + ", but this member does not have it",
                    ifWrong.orElseGet(() -> Advice.of(
                            "add the key's table under [providers] on this member and run ", Remedy.run("reload"))));
        }
        return Failure.of(
                MessageCode.KEY_NOT_ENROLLED,
                "this member's key for chain " + chain + " is " + strangers + ", but the enrolled key is " + shown,
                ifWrong.orElseGet(() -> Advice.of(
                        "install the enrolled key on this member (" + Remedy.named("softsign show")
                                + " prints a file's public key) and" + " run ",
                        Remedy.run("reload"))));
    }
}
