package io.raftkms.chaos.judge;

import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.Checker.Digest;
import io.raftkms.chaos.judge.Checker.Promise;
import io.raftkms.chaos.judge.Checker.Rule;
import io.raftkms.chaos.judge.Checker.Violation;
import io.raftkms.chaos.judge.PrivvalMessage.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The rules of the judge, one for each promise. */
final class Rules {
    private Rules() {}

    /** A rule that finds each violation as soon as it sees it. */
    private abstract static class Immediate implements Rule {
        private final List<Violation> violations = new ArrayList<>();

        void report(Promise promise, Observation seen, String what) {
            violations.add(new Violation(promise, seen.at(), what, List.of(seen.source())));
        }

        void report(Violation violation) {
            violations.add(violation);
        }

        @Override
        public List<Violation> broken() {
            return List.copyOf(violations);
        }
    }

    /**
     * S1: for one key and chain, no two vote or proposal signatures for the same h/r/s cover different bytes. Extensions may
     * differ between two requests for one precommit, and do.
     */
    static final class OneMessagePerPosition extends Immediate {
        private record First(String signBytes, String source) {}

        private final Map<Observation.Signer, Map<Position, First>> first = new HashMap<>();

        @Override
        public void see(Observation seen) {
            if (!seen.isSignedVote()) {
                return;
            }
            First before = first.computeIfAbsent(seen.signer(), signer -> new HashMap<>())
                    .putIfAbsent(seen.at(), new First(seen.signBytes(), seen.source()));
            if (before != null && !before.signBytes().equals(seen.signBytes())) {
                report(new Violation(
                        Promise.S1,
                        seen.at(),
                        "signed twice: " + before.signBytes() + " and " + seen.signBytes(),
                        List.of(before.source(), seen.source())));
            }
        }
    }

    /**
     * S3: released bytes were requested on some link before anything higher of that key was released, or they are the very
     * bytes of an earlier reservation.
     *
     * <p>A reservation is made from a request, so both cases are one: somebody asked for exactly these bytes before the
     * first higher signature became known. That is a little after its release, so the judge may overlook a violation by
     * that much, but never reports a false one. Reservations from an imported state file were requested from another
     * signer, so the input must include observations of that time.
     *
     * <p>On a chain that guesses votes, a request for a prevote also reserves the precommit with the same block and
     * timestamp. Exactly those bytes may be released later, but only after a node has asked for that precommit.
     */
    static final class AskedBeforeHigher implements Rule {
        private static final long NEVER = Long.MAX_VALUE;

        /** One message: when it was first requested, and when and where it was first released. */
        private static final class Story {
            private long asked = NEVER;
            private long released = NEVER;
            private Observation.Signer signer;
            private Position at;
            private String source;
            private Digest exact;

            void released(Observation seen, Observation.Signer by) {
                if (seen.endNanos() < released) {
                    released = seen.endNanos();
                    signer = by;
                    at = seen.at();
                    source = seen.source();
                    exact = Digest.of(seen.publicKey(), seen.signBytes());
                }
            }
        }

        private final Set<String> guessing;
        private final Map<Digest, Story> stories = new LinkedHashMap<>();
        /** The earliest time at which each precommit could have been guessed. */
        private final Map<Digest, Long> guessed = new HashMap<>();

        private final Map<Observation.Signer, NavigableMap<Position, Long>> released = new HashMap<>();
        /** One shared instance of each signer, because thousands of stories refer to it. */
        private final Map<Observation.Signer, Observation.Signer> signers = new HashMap<>();

        /** @param guessing chains on which a vote may have another time than the request */
        AskedBeforeHigher(Set<String> guessing) {
            this.guessing = Set.copyOf(guessing);
        }

        @Override
        public void see(Observation seen) {
            if (seen.event() == Observation.Event.REQUEST) {
                Story story = story(seen);
                story.asked = Math.min(story.asked, seen.beginNanos());
                guessAfter(seen).ifPresent(precommit -> guessed.merge(precommit, seen.beginNanos(), Math::min));
            } else if (seen.isSignedVote()) {
                Observation.Signer signer = signers.computeIfAbsent(seen.signer(), one -> one);
                story(seen).released(seen, signer);
                released.computeIfAbsent(signer, one -> new TreeMap<>()).merge(seen.at(), seen.endNanos(), Math::min);
            }
        }

        @Override
        public List<Violation> broken() {
            Map<Observation.Signer, NavigableMap<Position, Long>> firstAtOrAbove = new HashMap<>();
            released.forEach((signer, ends) -> firstAtOrAbove.put(signer, earliestFromAbove(ends)));
            List<Violation> violations = new ArrayList<>();
            for (Story story : stories.values()) {
                if (story.released == NEVER) {
                    continue;
                }
                Map.Entry<Position, Long> higher =
                        firstAtOrAbove.get(story.signer).higherEntry(story.at);
                if (story.asked == NEVER) {
                    violations.add(violation(story, "nobody asked for these bytes"));
                } else if (story.asked > story.released) {
                    violations.add(violation(story, "released before anybody asked for it"));
                } else if (higher != null
                        && Math.min(story.asked, guessed.getOrDefault(story.exact, NEVER)) > higher.getValue()) {
                    violations.add(violation(story, "first asked for after something higher was released"));
                }
            }
            return violations;
        }

        /** For each position, the earliest release at or above it. */
        private static NavigableMap<Position, Long> earliestFromAbove(NavigableMap<Position, Long> ends) {
            TreeMap<Position, Long> earliest = new TreeMap<>();
            long least = NEVER;
            for (Map.Entry<Position, Long> end : ends.descendingMap().entrySet()) {
                least = Math.min(least, end.getValue());
                earliest.put(end.getKey(), least);
            }
            return earliest;
        }

        private Story story(Observation seen) {
            Digest message =
                    Digest.of(seen.publicKey(), seen.chainId(), seen.kind().name(), bytes(seen));
            return stories.computeIfAbsent(message, one -> new Story());
        }

        private String bytes(Observation seen) {
            return guessable(seen)
                    .map(vote -> vote.position() + " " + vote.block() + " " + vote.chainId())
                    .orElse(seen.signBytes());
        }

        private Optional<Digest> guessAfter(Observation request) {
            return guessable(request)
                    .filter(vote -> vote.position().step() == Position.PREVOTE
                            && !vote.block().isNil())
                    .map(vote -> new Canonical.Vote(
                            vote.type() + 1,
                            vote.height(),
                            vote.round(),
                            vote.block(),
                            vote.timestamp(),
                            vote.chainId()))
                    .map(vote -> Digest.of(request.publicKey(), HexFormat.of().formatHex(vote.signBytes())));
        }

        private Optional<Canonical.Vote> guessable(Observation seen) {
            if (!guessing.contains(seen.chainId()) || seen.kind() != Kind.VOTE) {
                return Optional.empty();
            }
            try {
                Canonical message = Canonical.decode(seen.kind(), HexFormat.of().parseHex(seen.signBytes()));
                return message instanceof Canonical.Vote vote ? Optional.of(vote) : Optional.empty();
            } catch (MalformedException | IllegalArgumentException reportedByAnotherRule) {
                return Optional.empty();
            }
        }

        private static Violation violation(Story story, String what) {
            return new Violation(Promise.S3, story.at, what, List.of(story.source));
        }
    }

    /** S6: every returned signature verifies under the enrolled public key, and the signer names no other key. */
    static final class SignatureVerifies extends Immediate {
        private final Set<String> enrolled;
        private final Map<String, Ed25519Key> keys = new HashMap<>();
        /** All nodes of a key get the same signature, and verifying it takes most of the judge's time. */
        private final Set<Digest> verified = new HashSet<>();

        /** @param enrolled public keys in lower-case hex */
        SignatureVerifies(Set<String> enrolled) {
            this.enrolled = Set.copyOf(enrolled);
        }

        @Override
        public void see(Observation seen) {
            // What is signed for raw bytes is not what was observed. Their own rule knows it, and calls check.
            if (seen.event() == Observation.Event.SIGNATURE && seen.kind() != Kind.RAW) {
                check(seen, seen.signBytes());
            }
        }

        /**
         * Checks the signature of an observation.
         *
         * @param signed what it has to cover, in hex
         */
        void check(Observation seen, String signed) {
            Digest signature = Digest.of(seen.publicKey(), signed, seen.signature());
            if (!verified.contains(signature)) {
                fault(seen, signed)
                        .ifPresentOrElse(
                                what -> report(Promise.S6, seen, seen.kind() + ": " + what),
                                () -> verified.add(signature));
            }
        }

        private Optional<String> fault(Observation seen, String signed) {
            if (!enrolled.contains(seen.publicKey())) {
                return Optional.of("signed for public key " + seen.publicKey() + ", which is not enrolled");
            }
            try {
                Ed25519Key key = keys.get(seen.publicKey());
                if (key == null) {
                    key = Ed25519Key.of(seen.publicKey());
                    keys.put(seen.publicKey(), key);
                }
                HexFormat hex = HexFormat.of();
                return key.verifies(hex.parseHex(signed), hex.parseHex(seen.signature()))
                        ? Optional.empty()
                        : Optional.of("signature does not verify");
            } catch (MalformedException | IllegalArgumentException bad) {
                return Optional.of(String.valueOf(bad.getMessage()));
            }
        }
    }

    /** S7: a vote extension is signed only in the same reply as the precommit for a block that it belongs to. */
    static final class ExtensionWithPrecommit implements Rule {
        private final Set<Digest> precommitsForBlocks = new HashSet<>();
        /** Extensions whose precommit has not been seen yet. */
        private final Map<Digest, List<Violation>> alone = new LinkedHashMap<>();

        @Override
        public void see(Observation seen) {
            if (seen.event() != Observation.Event.SIGNATURE) {
                return;
            }
            if (isPrecommitForBlock(seen)) {
                precommitsForBlocks.add(reply(seen));
                alone.remove(reply(seen));
            } else if (seen.kind() == Kind.EXTENSION && !precommitsForBlocks.contains(reply(seen))) {
                alone.computeIfAbsent(reply(seen), reply -> new ArrayList<>())
                        .add(new Violation(
                                Promise.S7,
                                seen.at(),
                                "extension signature without a precommit for a block in the same reply",
                                List.of(seen.source())));
            }
        }

        @Override
        public List<Violation> broken() {
            return alone.values().stream().flatMap(List::stream).toList();
        }

        /** Identifies a reply: all its parts have these values in common, and no other reply has them. */
        private static Digest reply(Observation seen) {
            return Digest.of(
                    seen.publicKey(),
                    seen.chainId(),
                    seen.at().toString(),
                    seen.validator(),
                    seen.connection(),
                    String.valueOf(seen.beginNanos()));
        }

        private static boolean isPrecommitForBlock(Observation seen) {
            if (seen.kind() != Kind.VOTE || seen.at().step() != Position.PRECOMMIT) {
                return false;
            }
            try {
                Canonical message = Canonical.decode(seen.kind(), HexFormat.of().parseHex(seen.signBytes()));
                return message instanceof Canonical.Vote vote && !vote.block().isNil();
            } catch (MalformedException | IllegalArgumentException reportedByAnotherRule) {
                return false;
            }
        }
    }

    /**
     * S8, on which the other rules rely: signed bytes are the canonical message of their kind, for the chain, height, round
     * and step that the observer recorded. Raw bytes have {@link RawBytesOfCelestia a rule of their own}.
     */
    static final class SignedWhatItSays extends Immediate {

        @Override
        public void see(Observation seen) {
            if (seen.event() == Observation.Event.SIGNATURE && seen.kind() != Kind.RAW) {
                String fault = fault(seen);
                if (!fault.isEmpty()) {
                    report(Promise.S8, seen, fault);
                }
            }
        }

        private static String fault(Observation seen) {
            try {
                Canonical message = Canonical.decode(seen.kind(), HexFormat.of().parseHex(seen.signBytes()));
                if (!message.position().equals(seen.at())) {
                    return "the bytes are for " + message.position();
                }
                return message.chainId().equals(seen.chainId()) ? "" : "the bytes are for chain " + message.chainId();
            } catch (MalformedException | IllegalArgumentException bad) {
                return String.valueOf(bad.getMessage());
            }
        }
    }

    /**
     * S8 for raw bytes: only a chain of Celestia has any signed, only of the three kinds that its nodes ask for, and behind a
     * prefix with which no vote, proposal or extension begins. A signature without the prefix does not verify, which breaks
     * S6.
     */
    static final class RawBytesOfCelestia extends Immediate {
        private final Set<String> chains;
        private final SignatureVerifies signatures;

        /**
         * @param chains those with raw bytes switched on
         * @param signatures is told what each signature has to cover
         */
        RawBytesOfCelestia(Set<String> chains, SignatureVerifies signatures) {
            this.chains = Set.copyOf(chains);
            this.signatures = signatures;
        }

        @Override
        public void see(Observation seen) {
            if (seen.event() != Observation.Event.SIGNATURE || seen.kind() != Kind.RAW) {
                return;
            }
            try {
                HexFormat hex = HexFormat.of();
                CelestiaRequest request = CelestiaRequest.decode(hex.parseHex(seen.signBytes()));
                if (chains.contains(request.chainId())) {
                    signatures.check(seen, hex.formatHex(request.signBytes()));
                } else {
                    report(Promise.S8, seen, "raw bytes are off for chain " + request.chainId());
                }
            } catch (MalformedException | IllegalArgumentException bad) {
                report(Promise.S8, seen, String.valueOf(bad.getMessage()));
            }
        }
    }
}
