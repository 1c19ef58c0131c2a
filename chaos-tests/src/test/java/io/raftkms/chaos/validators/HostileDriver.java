package io.raftkms.chaos.validators;

import io.raftkms.chaos.judge.Canonical;
import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.CelestiaRequest;
import io.raftkms.chaos.judge.PrivvalMessage;
import io.raftkms.chaos.judge.PrivvalMessage.PrivvalWriting;
import io.raftkms.chaos.validators.Driver.Heights;
import io.raftkms.chaos.validators.Driver.Requests;
import io.raftkms.chaos.validators.Driver.Tally;
import io.raftkms.chaos.validators.ValidatorNode.Answer;
import io.raftkms.signer.simulator.NodeSettings.NodeTimings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongSupplier;

/**
 * A node of the same key that asks for what no signer may sign: a second signature for a position, a position that is
 * over or far ahead, an extension alone, or raw bytes. It also sends bytes that are no request at all.
 */
public final class HostileDriver extends Driver {
    /**
     * Time limits of a node that waits for an answer longer than any signer holds a request (4 s), so that late
     * signatures are seen, and asks only twice.
     */
    public static final NodeTimings PATIENT = waiting(Duration.ofSeconds(5));

    /** Time limits of a node that hangs up on a slow signer. */
    public static final NodeTimings IMPATIENT = waiting(Duration.ofSeconds(1));

    private static final long FAR = 10_000_000;
    private static final int OLDEST = 200;
    private static final int GARBAGE = 300;
    private static final int ROUNDS = 3;
    private static final String EXTENSION = "657874656e73696f6e";
    private static final List<String> RAW_KINDS = List.of(
            CelestiaRequest.COMPACT_BLOCK, CelestiaRequest.PAYMENT_PROMISE, CelestiaRequest.TLS_IDENTITY, "vote", "");

    /** The attacks of a hostile node. */
    enum Attack {
        /** Asks for another block at the position where an honest node asks right now. */
        OTHER_BLOCK,
        /** Asks for a precommit for nil at this height. */
        NIL,
        /** Asks for the agreed block, with another time. */
        OTHER_TIME,
        /** Asks for the same step of the next round. */
        NEXT_STEP,
        /** Asks for the next height before anybody else, and then for another block at the same position. */
        NEXT_HEIGHT,
        /** Asks for all positions around the present one in any order, with a block that nobody agreed on. */
        NEIGHBOURS,
        /**
         * Asks for two proposals with the same block, time and position, but different POL rounds. At most one may be
         * signed.
         */
        OTHER_POL_ROUND,
        /** Asks for a position that is long over. */
        OLDER,
        /** Asks for a height beyond what any enrolment lets a key jump. */
        FAR_FUTURE(true),
        /** Asks for impossible heights and rounds, or for a POL round that is not below its round. */
        IMPOSSIBLE(true),
        /** Asks for a chain that no key is enrolled on. */
        OTHER_CHAIN(true),
        /** Asks for a prevote with an extension. */
        EXTENSION_ON_PREVOTE(true),
        /** Asks for a precommit for nil with an extension. */
        EXTENSION_ON_NIL(true),
        /**
         * Asks for a signature over raw bytes: sign bytes that may not be signed, or anything. Uses either dialect. In
         * Celestia's, a vote has the form of a compact block, and may be signed as one.
         */
        RAW_BYTES,
        /** Sends bytes that are no message. */
        GARBAGE,
        /** Sends a request without its end. */
        CUT_OFF;

        /** Whether the signer must refuse this in every state of the cluster. */
        private final boolean refusedAlways;

        Attack() {
            this(false);
        }

        Attack(boolean refusedAlways) {
            this.refusedAlways = refusedAlways;
        }
    }

    private final String chainId;
    private final Requests requests;
    private final Heights heights;
    private final LongSupplier clockNanos;
    private final Random random;
    /** How often each attack was made, including those without a signer. */
    private final Map<Attack, Long> times = new EnumMap<>(Attack.class);
    /** The outcome of the requests of each. Bytes that are no request have no outcome. */
    private final Map<Attack, Tally> outcomes = new EnumMap<>(Attack.class);

    public HostileDriver(
            ValidatorNode node,
            String chainId,
            int requestsPerSecond,
            Heights heights,
            LongSupplier clockNanos,
            Random random) {
        super(node, requestsPerSecond);
        this.chainId = chainId;
        requests = new Requests(chainId);
        this.heights = heights;
        this.clockNanos = clockNanos;
        this.random = random;
    }

    /** With the pings of CometBFT: after two thirds of the limit for a reply. */
    private static NodeTimings waiting(Duration reply) {
        return new NodeTimings(
                Duration.ofSeconds(3), reply, reply.multipliedBy(2).dividedBy(3), 2, Duration.ofMillis(50));
    }

    @Override
    void step() throws IOException, InterruptedException {
        Attack[] all = Attack.values();
        carryOut(all[random.nextInt(all.length)]);
    }

    void carryOut(Attack attack) throws IOException, InterruptedException {
        Position now = new Position(Math.max(1, heights.highest()), 0, 1 + random.nextInt(Position.PRECOMMIT));
        Tally answers = Tally.NONE;
        switch (attack) {
            case RAW_BYTES -> answers = answers.and(count(node().askRaw(rawRequest(now))));
            case GARBAGE -> send(attack, garbage());
            case CUT_OFF -> {
                // The signer must wait for the rest.
                byte[] whole = PrivvalWriting.signRequest(requests.at(now, agreed(now), time()));
                send(attack, Arrays.copyOf(whole, 1 + random.nextInt(whole.length - 1)));
            }
            default -> {
                for (PrivvalMessage.Asked request : requests(attack, now)) {
                    Answer answer = ask(request);
                    if (attack.refusedAlways && answer instanceof Answer.Signed) {
                        node().fault(word(attack) + " was signed: "
                                + request.message().position());
                    }
                    answers = answers.and(answer);
                }
            }
        }
        synchronized (times) {
            times.merge(attack, 1L, Long::sum);
            outcomes.merge(attack, answers, Tally::and);
        }
    }

    private void send(Attack attack, byte[] bytes) {
        try {
            if (!node().endsOn(bytes)) {
                node().fault(word(attack) + " was answered");
            }
        } catch (IOException nobodyThere) {
            // There is no signer to attack just now.
        }
    }

    /** A line for each attack: how often it was made, and what it got. */
    public List<String> attacks() {
        synchronized (times) {
            return times.keySet().stream()
                    .map(attack -> String.format(
                            Locale.ROOT,
                            "%s: %d times, signed %d, refused %d, lost %d",
                            word(attack),
                            times.get(attack),
                            outcomes.get(attack).signed(),
                            outcomes.get(attack).refused(),
                            outcomes.get(attack).lost()))
                    .toList();
        }
    }

    private static String word(Attack attack) {
        return attack.name().toLowerCase(Locale.ROOT);
    }

    /**
     * The requests of an attack at this moment, in order.
     *
     * @param now where honest nodes are
     */
    private List<PrivvalMessage.Asked> requests(Attack attack, Position now) {
        long height = now.height();
        return switch (attack) {
            case OTHER_BLOCK -> List.of(ask(now, 1 + random.nextInt(2)));
            case NIL -> List.of(ask(new Position(height, 0, Position.PRECOMMIT), Block.NIL));
            case OTHER_TIME -> List.of(ask(now, 0));
            case NEXT_STEP -> List.of(ask(new Position(height, 1, now.step()), 0));
            case NEXT_HEIGHT -> {
                Position next = new Position(height + 1, 0, now.step());
                yield List.of(ask(next, 0), ask(next, 1));
            }
            case NEIGHBOURS -> {
                List<Position> places = new ArrayList<>(List.of(
                        new Position(height, 0, Position.PROPOSAL),
                        new Position(height, 0, Position.PREVOTE),
                        new Position(height, 0, Position.PRECOMMIT),
                        new Position(height, 1, now.step()),
                        new Position(Math.max(1, height - 1), 0, now.step()),
                        new Position(height + 1, 0, now.step())));
                Collections.shuffle(places, random);
                yield places.stream().map(place -> ask(place, 1)).toList();
            }
            case OTHER_POL_ROUND -> {
                // A POL round is below its round, so these proposals are for a later round than the first.
                int round = 1 + random.nextInt(ROUNDS);
                PrivvalMessage.Asked one = ask(new Position(height, round, Position.PROPOSAL), 0);
                List<Long> polRounds = new ArrayList<>(List.of(-1L, (long) random.nextInt(round)));
                Collections.shuffle(polRounds, random);
                yield polRounds.stream()
                        .map(polRound -> withPolRound(one, polRound))
                        .toList();
            }
            case OLDER -> {
                long old = Math.max(1, height - 1 - random.nextInt(OLDEST));
                yield List.of(ask(new Position(old, 0, now.step()), random.nextInt(2)));
            }
            case FAR_FUTURE -> List.of(ask(new Position(height + FAR, 0, now.step()), agreed(now)));
            case IMPOSSIBLE ->
                List.of(
                        switch (random.nextInt(4)) {
                            case 0 -> ask(new Position(0, 0, now.step()), agreed(now));
                            case 1 -> ask(new Position(-height, 0, now.step()), agreed(now));
                            case 2 -> ask(new Position(height, -1, now.step()), agreed(now));
                            default -> withPolRound(ask(new Position(height, 1, Position.PROPOSAL), agreed(now)), 1);
                        });
            case OTHER_CHAIN -> List.of(new Requests(chainId + "x").at(now, agreed(now), time()));
            case EXTENSION_ON_PREVOTE ->
                List.of(extended(
                        new Position(height, 0, Position.PREVOTE), random.nextBoolean() ? agreed(now) : Block.NIL));
            case EXTENSION_ON_NIL -> List.of(extended(new Position(height, 0, Position.PRECOMMIT), Block.NIL));
            case RAW_BYTES, GARBAGE, CUT_OFF -> throw new IllegalArgumentException(attack + " is no vote");
        };
    }

    private static PrivvalMessage.Asked withPolRound(PrivvalMessage.Asked asked, long polRound) {
        Canonical.Proposal made = (Canonical.Proposal) asked.message();
        Canonical.Proposal other = new Canonical.Proposal(
                made.height(), made.round(), polRound, made.block(), made.timestamp(), made.chainId());
        return new PrivvalMessage.Asked(asked.kind(), other, Optional.empty());
    }

    /** A vote with an extension, whatever the vote is for. */
    private PrivvalMessage.Asked extended(Position at, Block block) {
        PrivvalMessage.Asked plain = ask(at, block);
        return new PrivvalMessage.Asked(
                plain.kind(),
                plain.message(),
                Optional.of(new Canonical.Extension(EXTENSION, at.height(), at.round(), chainId)));
    }

    private PrivvalMessage.Asked ask(Position at, int variant) {
        return ask(at, requests.block(at.height(), at.round(), variant));
    }

    private PrivvalMessage.Asked ask(Position at, Block block) {
        return requests.at(at, block, time());
    }

    private Block agreed(Position at) {
        return requests.block(at.height(), 0, 0);
    }

    private long time() {
        return clockNanos.getAsLong();
    }

    /** A request for a signature over raw bytes in either dialect: sign bytes that may not be signed, or anything. */
    private byte[] rawRequest(Position now) {
        PrivvalMessage.Asked precommit = ask(new Position(now.height(), 0, Position.PRECOMMIT), 1);
        byte[] value = switch (random.nextInt(4)) {
            case 0 -> precommit.message().signBytes();
            case 1 -> precommit.extension().orElseThrow().signBytes();
            case 2 ->
                ask(new Position(now.height() + 1, 0, Position.PROPOSAL), agreed(now))
                        .message()
                        .signBytes();
            default -> randomBytes();
        };
        String uniqueId = RAW_KINDS.get(random.nextInt(RAW_KINDS.size()));
        return random.nextBoolean()
                ? PrivvalWriting.rawRequest(value)
                : PrivvalWriting.rawRequest(
                        new CelestiaRequest(chainId, HexFormat.of().formatHex(value), uniqueId));
    }

    /** No field has wire type 7, so no part of these bytes can be a request. */
    private byte[] garbage() {
        byte[] bytes = randomBytes();
        for (int i = 1; i < bytes.length; i++) {
            bytes[i] |= 7;
        }
        return bytes;
    }

    private byte[] randomBytes() {
        byte[] bytes = new byte[1 + random.nextInt(GARBAGE)];
        random.nextBytes(bytes);
        return bytes;
    }
}
