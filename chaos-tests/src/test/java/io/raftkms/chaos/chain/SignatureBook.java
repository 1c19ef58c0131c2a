package io.raftkms.chaos.chain;

import io.raftkms.chaos.judge.Canonical.Position;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;

/**
 * Every valid signature of every signer in one history. Thread-safe.
 *
 * <p>Two signatures of one key at one position of a chain conflict if they are for different blocks. If they have the same
 * signer, a different time is a conflict too, as in the judge's rule S1.
 */
public final class SignatureBook {
    /** The name of every remote signer. */
    public static final String CLUSTER = "cluster";

    /**
     * Two signatures that conflict.
     *
     * @param step {@code proposal}, {@code prevote} or {@code precommit}
     * @param firstSigner {@link #CLUSTER}, or the name of a {@link FileSigner}
     * @param acrossReset whether the chain was reset between the two
     */
    public record Conflict(
            String chainId,
            long height,
            int round,
            String step,
            String firstSigner,
            String secondSigner,
            boolean acrossReset) {}

    private record Place(String chainId, String publicKey, Position at) {}

    private record Life(String chainId, int number) {}

    private record Entry(String signer, int life, Message message) {
        boolean conflictsWith(Entry other) {
            return signer.equals(other.signer)
                    ? !message.equals(other.message)
                    : !message.block().equals(other.message.block());
        }
    }

    private final Map<Place, List<Entry>> entries = new HashMap<>();
    private final Set<Conflict> conflicts = new LinkedHashSet<>();
    private final Map<Life, Position> highest = new HashMap<>();
    private final Memo<SignedMessage, Boolean> verified;
    private long count;

    public SignatureBook() {
        this(new Memo<>(SignedMessage::verifies));
    }

    private SignatureBook(Memo<SignedMessage, Boolean> verified) {
        this.verified = verified;
    }

    /** An empty book that need not verify the same signatures again. */
    public SignatureBook forNextHistory() {
        return new SignatureBook(verified);
    }

    boolean verifies(SignedMessage signed) {
        return verified.get(signed);
    }

    /** Records a verified signature; {@code life} is the number of resets that its chain has had. */
    synchronized void add(String signer, int life, SignedMessage signed) {
        count++;
        Message message = signed.message();
        Position at = message.at();
        highest.merge(new Life(message.chainId(), life), at, BinaryOperator.maxBy(Comparator.naturalOrder()));
        Entry entry = new Entry(signer, life, message);
        List<Entry> earlier = entries.computeIfAbsent(
                new Place(message.chainId(), signed.publicKey(), at), place -> new ArrayList<>(1));
        if (earlier.contains(entry)) {
            return;
        }
        for (Entry first : earlier) {
            if (first.conflictsWith(entry)) {
                conflicts.add(new Conflict(
                        message.chainId(),
                        at.height(),
                        (int) at.round(),
                        message.stepName(),
                        first.signer(),
                        signer,
                        first.life() != life));
            }
        }
        earlier.add(entry);
    }

    synchronized Optional<Position> highest(String chainId, int life) {
        return Optional.ofNullable(highest.get(new Life(chainId, life)));
    }

    /** The number of signatures, including repeated ones. */
    public synchronized long count() {
        return count;
    }

    /** The conflicts, oldest first. */
    public synchronized List<Conflict> conflicts() {
        return List.copyOf(conflicts);
    }
}
