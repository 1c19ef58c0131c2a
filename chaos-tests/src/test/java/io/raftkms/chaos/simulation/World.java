package io.raftkms.chaos.simulation;

import com.google.protobuf.ByteString;
import io.raftkms.chaos.chain.Answer;
import io.raftkms.chaos.chain.ChainModel;
import io.raftkms.chaos.chain.Disk;
import io.raftkms.chaos.chain.LiveChain;
import io.raftkms.chaos.chain.Request;
import io.raftkms.chaos.chain.SignatureBook;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.SignerFile;
import io.raftkms.signer.marks.confirm.ConfirmationOutcome;
import io.raftkms.signer.marks.confirm.ConfirmationRule;
import io.raftkms.signer.marks.origin.FirstMarks;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One chain, the validator's nodes, a signer with a state file, and a cluster. Every signature is checked as it is made. */
final class World {
    /** A node makes one request per tick, so a step of a history can end between any two votes. */
    private static final Duration TICK = Duration.ofMillis(250);

    private static final int WATCH_TICKS = 24;
    static final long OLD_CHAIN_HEIGHT = 5000;

    enum Signer {
        NONE,
        FILE,
        /** A remote signer that gave the nodes its public key, and was then stopped. The nodes still serve RPC. */
        STOPPED,
        CLUSTER
    }

    final Fixtures fixtures;
    final ChainModel chain;
    final Layout layout;
    final OwnNodes nodes;
    final ModelRpc rpc;
    final boolean needsValidator;
    final List<String> log = new ArrayList<>();
    final Set<Risk> risks = EnumSet.noneOf(Risk.class);
    final Set<Event> events = EnumSet.noneOf(Event.class);
    /** The ledgers that any cluster of this history has had with the key, the oldest first. */
    final List<LedgerState> bundles = new ArrayList<>();
    /** Every state that the signer's file has had, the present one last. */
    final List<byte[]> files = new ArrayList<>();

    Leader leader;
    Signer signer = Signer.NONE;
    Instant now = Instant.parse("2026-01-01T00:00:00Z");
    boolean halted;

    /** Whether the chain is in a member's file. Its nodes then get the public key before the key is enrolled. */
    boolean chainInFile;

    /** While this is false, no request of a node arrives. */
    boolean linked = true;
    /** Whether the operator has been told that the signer with the file may run. */
    boolean fileMayRun = true;
    /** Whether that signer has signed since the cluster last sealed the key. */
    boolean usedElsewhere;
    /** Whether the key was enrolled from a file that is below a signature. */
    boolean importedOldFile;
    /** Whether, in addition, RPC could not show every vote at that time. */
    boolean importedBlindly;
    /** Whether the cluster has signed something new at or below a signature, even if that is an accepted risk. */
    boolean signedTwice;

    /** Whether the old signer still serves the first node, although the nodes were switched to the cluster. */
    boolean oldSignerKeepsNode;

    /** Gets each position at which the key signs twice, or can do so. It throws the violation unless it has an excuse. */
    BiConsumer<HeightRoundStep, Violation> onDoubleSigning = (_, violation) -> {
        throw violation;
    };

    /** The highest state file that the present cluster was shown, as its members remember it. */
    private Optional<ShownPosition> shown = Optional.empty();

    private Leader shownTo;
    /** The part of {@link #shown} that no override has lifted. It outlasts a reset, whose votes the model forgets. */
    private HeightRoundStep bound = HeightRoundStep.ZERO;

    private final SignatureBook book;
    private final Set<HeightRoundStep> excused = new HashSet<>();
    /** The positions signed since the last reset, except for those in {@link #lost}. */
    private final NavigableSet<Position> signed = new TreeSet<>();
    /** Signatures that no node has any longer, and that never reached the network. They cannot become evidence. */
    private final Set<Position> lost = new HashSet<>();
    /** When the signer with the file last signed although the key belonged to the cluster. */
    private Instant secondSignerSigned = Instant.MIN;
    /** The chain's height when the nodes were last unhealthy, or the validator was last jailed. */
    private long lastHindered;

    World(Fixtures fixtures, Layout layout, Random random) throws IOException {
        this(fixtures, layout, random.nextBoolean(), random);
    }

    World(Fixtures fixtures, Layout layout, boolean needsValidator, Random random) throws IOException {
        this(fixtures, layout, needsValidator, true, random);
    }

    /** @param launched false for a chain before its genesis, whose nodes have never run */
    World(Fixtures fixtures, Layout layout, boolean needsValidator, boolean launched, Random random)
            throws IOException {
        this(fixtures, layout, needsValidator ? 40 : 10, launched, random);
    }

    /** @param power of our validator, in percent */
    World(Fixtures fixtures, Layout layout, int power, boolean launched, Random random) throws IOException {
        this(fixtures, layout, power, launched, OptionalLong.empty(), random);
    }

    /** @param initialHeight empty to leave it to the seed */
    World(Fixtures fixtures, Layout layout, int power, boolean launched, OptionalLong initialHeight, Random random)
            throws IOException {
        this.fixtures = fixtures;
        this.book = fixtures.newBook();
        this.layout = layout;
        this.needsValidator = 3 * power >= 100;
        int version = 4 + random.nextInt(2);
        long first = initialHeight.orElse(random.nextInt(6) == 0 && !layout.fromExport() ? 1 : OLD_CHAIN_HEIGHT);
        LiveChain.Settings settings = new LiveChain.Settings(
                Fixtures.CHAIN, Duration.ofSeconds(1), power, first, layout.nodes(), Duration.ZERO, random.nextLong());
        chain = new ChainModel(settings, fixtures.key.publicKey().hex(), book, () -> now, new Random(settings.seed()));
        nodes = new OwnNodes(chain, layout.nodes(), () -> now);
        rpc = new ModelRpc(chain, layout, fixtures.independentNode, () -> now);
        leader = new Leader(fixtures.key, version, FirstMarks.ANY, false, Optional.empty());
        files.add(fixtures.emptyFile);
        log.add(layout + ", power " + power + " %, log version " + version + ", first height " + first);
        if (!launched) {
            return;
        }
        chain.start();
        if (random.nextBoolean()) {
            rpc.set(ModelRpc.Mode.values()[random.nextInt(ModelRpc.Mode.values().length)]);
        }
        if (layout.fromExport()) {
            setHalted(true);
            startNodes(Signer.FILE, false);
            run(WATCH_TICKS);
        } else if (first > 1) {
            startNodes(Signer.FILE, false);
            while (chain.height() < first + 2) {
                run(1);
            }
            runBriefly(random);
        }
    }

    /** Restarts the nodes with this signer. Only the first one runs with the file. */
    void startNodes(Signer next, boolean loseWal) {
        stopNodes();
        signer = next;
        List<Integer> all = nodes.surviving();
        List<Integer> starting = next == Signer.FILE ? all.subList(0, 1) : all;
        noticeLosses(() -> starting.forEach(node -> nodes.start(node, loseWal)));
    }

    void stopNodes() {
        nodes.started().forEach(this::stopNode);
    }

    void stopNode(int node) {
        nodes.stop(node);
        if (nodes.started().isEmpty()) {
            signer = Signer.NONE;
        }
    }

    /** The node's host is destroyed. The cluster still knows its relay. */
    void loseNode(int node) {
        stopNode(node);
        noticeLosses(() -> nodes.lose(node));
    }

    /** Stops a node, and replaces its data. */
    void rebuildNode(int node, Disk disk) {
        stopNode(node);
        noticeLosses(() -> chain.replaceDisk(node, disk));
    }

    void regainPeers(int node) {
        if (chain.heldBy(node).isPresent()) {
            events.add(Event.HELD_VOTE_GOSSIPED);
        }
        chain.regainPeers(node);
    }

    private void noticeLosses(Runnable change) {
        List<Position> kept = openSignatures().filter(this::isKept).toList();
        change.run();
        kept.stream().filter(at -> !isKept(at)).forEach(at -> {
            note("the signature at " + position(at) + " is lost");
            signed.remove(at);
            lost.add(at);
        });
    }

    boolean isKept(Position at) {
        return chain.networkHas(at)
                || chain.stoppedPeerHas(at)
                || nodes.surviving().stream().anyMatch(node -> chain.nodeHas(node, at));
    }

    boolean waitsForLostVote() {
        return chain.waitsForUs() && lost.stream().anyMatch(at -> at.height() == chain.openHeight());
    }

    void stopFileSigner() {
        if (signer == Signer.FILE) {
            stopNodes();
        }
    }

    void setHalted(boolean halt) {
        halted = halt;
        if (halt) {
            chain.halt();
        } else {
            chain.resume();
        }
    }

    /** A testnet starts again, and its node's data and state file are wiped. */
    void reset() {
        stopNodes();
        chain.reset();
        signed.clear();
        lost.clear();
        halted = false;
        rpc.set(rpc.mode());
        install(files.get(0));
    }

    /** The network discards its blocks above this height, and starts again after a while. Each signer keeps its state. */
    void rollBack(long height, Duration standstill) {
        List<Integer> running = nodes.started();
        now = now.plus(standstill);
        chain.rollBack(height);
        rpc.set(rpc.mode());
        running.forEach(node -> nodes.start(node, false));
    }

    /** A command has found or was given this file. */
    void show(byte[] file) {
        Optional<ShownPosition> position = ShownPosition.in(new SignerFile("state.json", file), fixtures.key);
        shown = ShownPosition.highest(Stream.concat(shown().stream(), position.stream()));
        bound = shownTo == leader ? bound : HeightRoundStep.ZERO;
        shownTo = leader;
        if (position.isPresent() && leader.state().isEmpty() && leader.lost.isEmpty()) {
            bound = Collections.max(List.of(bound, positionOf(file)));
        }
    }

    Optional<ShownPosition> shown() {
        return shown.filter(any -> shownTo == leader);
    }

    /** The operator has chosen an override that lets the key sign below the state files. */
    void overrideFiles() {
        bound = HeightRoundStep.ZERO;
    }

    void run(int ticks) {
        for (int tick = 0; tick < ticks; tick++) {
            // A node can restart within one tick.
            noteHindrance();
            now = now.plus(TICK);
            chain.advance();
            nodes.started().stream().filter(node -> linked).forEach(this::serveNext);
            noteHindrance();
            rpc.tick();
            leader.read(rpc, now).ifPresent(this::follow);
        }
        book.conflicts().forEach(this::judge);
    }

    private void noteHindrance() {
        if (chain.height() == 0) {
            // A chain from an export has no blocks to miss below its first height.
            lastHindered = chain.closedHeight();
        } else if (!nodesAreHealthy() || chain.jailed()) {
            lastHindered = chain.height();
        }
    }

    /** Answers a node's next request, if it has one. */
    void serveNext(int node) {
        chain.next(node).ifPresent(request -> serve(node, request));
    }

    private void serve(int node, Request request) {
        Answer answer = switch (node == 0 && oldSignerKeepsNode ? Signer.FILE : signer) {
            case FILE -> askFileSigner(request);
            case STOPPED -> request instanceof Request.Sign ? new Answer.Failed("stopped") : askFileSigner(request);
            case NONE, CLUSTER -> askCluster(node, request);
        };
        boolean valid = chain.answer(node, answer);
        if (valid && request instanceof Request.Sign sign) {
            Position at = sign.message().at();
            signed.add(at);
            if (chain.nodeHas(node, at) && at.height() > chain.height() && !chain.networkHas(at)) {
                events.add(Event.VOTE_HELD);
            }
        }
    }

    /** Often stops right after a vote that no commit has yet, which is when a move is most dangerous. */
    void runBriefly(Random random) {
        if (random.nextInt(3) == 0) {
            run(random.nextInt(4));
            return;
        }
        for (int tick = 0; tick < 6 && highestSigned().height() == chain.height(); tick++) {
            run(1);
        }
    }

    /** Waits for a block unless one is sure to come, and returns whether none came. */
    boolean watchForStall() {
        if (!halted && !needsValidator) {
            return false;
        }
        long before = chain.height();
        runToNextBlock();
        return chain.height() == before && (halted || chain.waitsForUs());
    }

    /** Gives up after a few block times. */
    void runToNextBlock() {
        long before = chain.height();
        for (int tick = 0; tick < WATCH_TICKS && chain.height() == before; tick++) {
            run(1);
        }
    }

    private void follow(ConfirmationOutcome outcome) {
        if (outcome instanceof ConfirmationRule.Alarm alarm) {
            Violation.require(
                    !secondSignerSigned.isBefore(leader.watchingSince()), "a pause needs a second signer's signature");
            events.add(Event.SECOND_SIGNER_PAUSED);
            leader.submit(alarm.command());
        } else if (outcome instanceof ConfirmationRule.Raise raise) {
            leader.submit(raise.command());
        } else if (outcome instanceof ConfirmationRule.Confirm confirm) {
            leader.submit(confirm.command());
            note("RPC confirms: " + leader.describe());
            if (!isAboveAllSignatures(leader.mark())) {
                onDoubleSigning.accept(highestSigned(), new Violation("RPC confirms no mark below a signature"));
            }
        }
    }

    private Answer askFileSigner(Request request) {
        Fixtures.FileAnswer result = fixtures.askFileSigner(file(), request);
        Answer answer = result.answer();
        if (answer instanceof Answer.Signed) {
            boolean isNew = !position(((Request.Sign) request).message().at()).equals(positionOf(file()));
            usedElsewhere |= isNew;
            if (isNew && !fileMayRun) {
                secondSignerSigned = now;
            }
            files.add(result.file().toByteArray());
        }
        return answer;
    }

    private Answer askCluster(int node, Request request) {
        if (!(request instanceof Request.Sign sign)) {
            // A node cannot start, and serves no RPC, until the cluster has the key.
            return leader.state().map(key -> !key.sealed()).orElse(chainInFile)
                    ? new Answer.PublicKey(fixtures.key.publicKey().hex())
                    : new Answer.Failed("not enrolled");
        }
        HeightRoundStep at = position(sign.message().at());
        ByteString bytes = ByteString.copyFrom(sign.message().signBytes());
        Instant time = sign.message().time();
        Decision decision = leader.reserve(new Reservation(at, bytes), nodes.connection(node));
        nodes.record(node, at, decision);
        if (decision instanceof Decision.Refuse refuse) {
            return new Answer.Failed(refuse.reason().name());
        }
        Violation.require(
                decision instanceof Decision.Reuse || shownTo != leader || at.compareTo(bound) > 0,
                "only an override signs at or below a state file that the cluster was shown");
        if (decision instanceof Decision.Reuse reuse) {
            bytes = reuse.signBytes();
            if (CanonicalMessage.parse(bytes).orElseThrow() instanceof CanonicalMessage.CanonicalVote vote) {
                time = vote.timestamp();
            }
        } else if (at.compareTo(highestSigned()) <= 0) {
            // Only luck decides whether the node asks for another block there.
            signedTwice = true;
            note("the cluster signs " + sign.message());
            if (trustsOldFile(at)) {
                risks.add(Risk.IMPORTED_MARK_TOO_LOW);
            } else {
                onDoubleSigning.accept(at, new Violation("the cluster signs nothing new at or below a signature"));
            }
            excused.add(at);
        } else if (lost.contains(sign.message().at())) {
            signedTwice = true;
            risks.add(Risk.SIGNED_OVER_LOST_VOTE);
        }
        return new Answer.Signed(SignatureBook.CLUSTER, time, HexFormat.of().formatHex(fixtures.sign(bytes)));
    }

    /** No RPC call shows who has signed a proposal. */
    private boolean trustsOldFile(HeightRoundStep at) {
        return (importedBlindly || (importedOldFile && at.step() == Step.PROPOSAL))
                && leader.state()
                        .flatMap(KeyState::doubt)
                        .filter(doubt -> doubt.trust().initial() == MarkTrust.NEXT_BLOCK)
                        .isPresent();
    }

    private void judge(SignatureBook.Conflict conflict) {
        HeightRoundStep at = new HeightRoundStep(
                conflict.height(),
                conflict.round(),
                Step.valueOf(conflict.step().toUpperCase(Locale.ROOT)));
        if (lost.stream().map(World::position).anyMatch(at::equals)) {
            excused.add(at);
        }
        if (!excused.contains(at)) {
            note(conflict.toString());
            onDoubleSigning.accept(at, new Violation("no two signatures conflict"));
        }
    }

    HeightRoundStep highestSigned() {
        return signed.isEmpty() ? HeightRoundStep.ZERO : position(signed.last());
    }

    /** The key's signatures at the open height, the last one first. */
    Stream<Position> openSignatures() {
        return signed.tailSet(new Position(chain.openHeight(), 0, 0), true).descendingSet().stream();
    }

    /** Whether all surviving nodes use the cluster, and follow the chain. */
    boolean nodesAreHealthy() {
        return signer == Signer.CLUSTER
                && nodes.surviving().stream().allMatch(node -> chain.isUp(node) && chain.hasPeers(node));
    }

    /** The number of the newest blocks that lack our vote, although the nodes were healthy and the validator not jailed. */
    long blocksMissedByHealthyNodes() {
        return chain.height() - Math.max(chain.lastVotedHeight(), lastHindered);
    }

    /** Whether the key has signed nothing above this position since the last reset. */
    boolean isAboveAllSignatures(HeightRoundStep at) {
        return at.compareTo(highestSigned()) >= 0;
    }

    /** The signer's present state file. */
    byte[] file() {
        return files.get(files.size() - 1);
    }

    /** Fails if a node would not start with this file. */
    void install(byte[] state) {
        files.add(fixtures.askFileSigner(state, new Request.PublicKey(true))
                .file()
                .toByteArray());
    }

    static HeightRoundStep positionOf(byte[] file) {
        try {
            return StateFile.parse(file).at();
        } catch (FileFormatException e) {
            throw new IllegalArgumentException(e);
        }
    }

    static HeightRoundStep position(Position at) {
        return new HeightRoundStep(at.height(), (int) at.round(), Step.ofNumber(at.step()));
    }

    void note(String line) {
        log.add("    " + line);
    }

    String describe() {
        return leader.describe() + " | block " + chain.height() + (halted ? ", halted" : "")
                + (chain.jailed() ? ", jailed" : "") + (chain.waitsForUs() ? ", waits" : "") + ", signed "
                + highestSigned() + ", signer " + signer + ", RPC " + rpc.mode() + ", nodes "
                + IntStream.range(0, layout.nodes()).mapToObj(nodes::describe).toList();
    }
}
