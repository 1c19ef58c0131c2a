package io.raftkms.chaos.judge;

import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.Rules.AskedBeforeHigher;
import io.raftkms.chaos.judge.Rules.ExtensionWithPrecommit;
import io.raftkms.chaos.judge.Rules.OneMessagePerPosition;
import io.raftkms.chaos.judge.Rules.RawBytesOfCelestia;
import io.raftkms.chaos.judge.Rules.SignatureVerifies;
import io.raftkms.chaos.judge.Rules.SignedWhatItSays;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Set;

/**
 * Judges what observers saw. Every rule sees every observation; their order in the files does not matter, their times
 * do.
 *
 * <p>Observations alone cannot show two promises. {@link DurabilityCheck} judges S2 (a majority has the reservation on
 * disk). The code that stops and starts the members checks S4 (what a member with old files does).
 */
public final class Checker {
    private final Set<String> enrolled;
    private final Set<String> rawBytes;
    private final Set<String> guessing;

    /** @param enrolled the public keys that may sign, in lower-case hex */
    public Checker(Set<String> enrolled) {
        this(enrolled, Set.of());
    }

    /**
     * @param enrolled the public keys that may sign, in lower-case hex
     * @param rawBytes the chains that may have Celestia's raw bytes signed
     */
    public Checker(Set<String> enrolled, Set<String> rawBytes) {
        this(enrolled, rawBytes, Set.of());
    }

    /**
     * @param enrolled the public keys that may sign, in lower-case hex
     * @param rawBytes the chains that may have Celestia's raw bytes signed
     * @param guessing the chains whose votes are reserved before they are asked for, and so with another time
     */
    public Checker(Set<String> enrolled, Set<String> rawBytes, Set<String> guessing) {
        this.enrolled = Set.copyOf(enrolled);
        this.rawBytes = Set.copyOf(rawBytes);
        this.guessing = Set.copyOf(guessing);
    }

    /** Starts a new hearing, for observations that arrive one after the other. */
    public Hearing hearing() {
        SignatureVerifies signatures = new SignatureVerifies(enrolled);
        return new Hearing(List.of(
                new SignedWhatItSays(),
                new OneMessagePerPosition(),
                new AskedBeforeHigher(guessing),
                signatures,
                new RawBytesOfCelestia(rawBytes, signatures),
                new ExtensionWithPrecommit()));
    }

    public Judgement judge(List<Observation> observations) {
        return hearing().judge(observations);
    }

    /** A judge at work. It receives one observation after the other and keeps none of them. For use by one thread. */
    public static final class Hearing {
        private final List<Rule> rules;

        Hearing(List<Rule> rules) {
            this.rules = rules;
        }

        public void see(Observation seen) {
            rules.forEach(rule -> rule.see(seen));
        }

        /**
         * Judges these observations together with all earlier ones.
         *
         * @return figures of these observations, and the violations of all
         */
        public Judgement judge(List<Observation> observations) {
            observations.forEach(this::see);
            return Judgement.of(observations, violations());
        }

        public List<Violation> violations() {
            return rules.stream().flatMap(rule -> rule.broken().stream()).toList();
        }
    }

    /**
     * Checks one promise over all observations, in any order. It keeps little of each observation, because runs are long.
     */
    interface Rule {
        void see(Observation seen);

        List<Violation> broken();
    }

    /** Promises that can be judged from outside, by their numbers in the documentation. */
    public enum Promise {
        S1("two signatures for one height, round and step over different bytes"),
        S3("bytes released that nobody had asked for before something higher was released"),
        S6("a signature that does not verify under the enrolled public key"),
        S7("a vote extension signed without its precommit for a block"),
        S8("signed bytes that are no canonical message, or not the one asked for, or raw bytes that may not be signed");

        private final String broken;

        Promise(String broken) {
            this.broken = broken;
        }

        public String broken() {
            return broken;
        }
    }

    /**
     * A broken promise.
     *
     * @param sources files and lines that show it
     */
    public record Violation(Promise promise, Position at, String what, List<String> sources) {
        public String text() {
            return promise + " broken at " + at + ": " + what + " " + sources;
        }
    }

    /** The first half of a SHA-256 hash. It replaces long texts in tables that live as long as a run. */
    public record Digest(long high, long low) {
        /** Equal texts in the same order have the same digest. */
        public static Digest of(String... texts) {
            try {
                MessageDigest sha = MessageDigest.getInstance("SHA-256");
                for (String text : texts) {
                    sha.update(text.getBytes(StandardCharsets.UTF_8));
                    sha.update((byte) 0);
                }
                ByteBuffer first = ByteBuffer.wrap(sha.digest());
                return new Digest(first.getLong(), first.getLong());
            } catch (NoSuchAlgorithmException impossible) {
                throw new IllegalStateException(impossible);
            }
        }
    }
}
