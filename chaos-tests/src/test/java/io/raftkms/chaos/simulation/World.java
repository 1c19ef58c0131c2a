package io.raftkms.chaos.simulation;

import com.google.protobuf.ByteString;
import io.raftkms.chaos.chain.Answer;
import io.raftkms.chaos.chain.ChainModel;
import io.raftkms.chaos.chain.FileSigner;
import io.raftkms.chaos.chain.LiveChain;
import io.raftkms.chaos.chain.Request;
import io.raftkms.chaos.chain.SignatureBook;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.service.origin.FirstMarks;
import io.raftkms.signer.service.plan.ConfirmationRule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** One chain, its node, a signer with a state file, and a cluster. Every signature is checked as it is made. */
final class World {
    /** The node makes one request per tick, so a step of a history can end between any two votes. */
    private static final Duration TICK = Duration.ofMillis(250);

    private static final int WATCH_TICKS = 24;
    static final long OLD_CHAIN_HEIGHT = 5000;

    enum Signer {
        NONE,
        FILE,
        CLUSTER
    }

    /** The node's last request to the cluster, which was refused. */
    record Refusal(HeightRoundStep asked, Decision.Refuse decision) {}

    final Fixtures fixtures;
    final ChainModel chain;
    final ModelRpc rpc;
    final boolean needsValidator;
    final List<String> log = new ArrayList<>();
    final Set<Risk> risks = EnumSet.noneOf(Risk.class);
    /** Every state that the signer's file has had, the present one last. */
    final List<byte[]> files = new ArrayList<>();

    Leader leader;
    Signer signer = Signer.NONE;
    Optional<Refusal> refusal = Optional.empty();
    Instant now = Instant.parse("2026-01-01T00:00:00Z");
    boolean halted;
    /** Whether the node's last request since its start was signed. */
    boolean answered;
    /** Whether the operator has been told that the signer with the file may run. */
    boolean fileMayRun = true;
    /** Whether that signer has signed since the cluster last sealed the key. */
    boolean usedElsewhere;
    /** Whether that signer was started by accident after a takeover. */
    boolean secondSignerRan;
    /** Whether the key was enrolled from a file that is below a signature. */
    boolean importedOldFile;
    /** Whether, in addition, RPC could not show every vote at that time. */
    boolean importedBlindly;

    private final SignatureBook book = new SignatureBook();
    private final FileSigner fileSigner;
    private final Set<HeightRoundStep> excused = new HashSet<>();
    private long connection;

    World(Fixtures fixtures, Random random) throws IOException {
        this.fixtures = fixtures;
        needsValidator = random.nextBoolean();
        int power = needsValidator ? 40 : 10;
        int version = 4 + random.nextInt(2);
        long first = random.nextInt(6) == 0 ? 1 : OLD_CHAIN_HEIGHT;
        LiveChain.Settings settings = new LiveChain.Settings(
                Fixtures.CHAIN, Duration.ofSeconds(1), power, first, 1, Duration.ZERO, random.nextLong());
        chain = new ChainModel(settings, fixtures.key.publicKey().hex(), book, () -> now, new Random(settings.seed()));
        rpc = new ModelRpc(chain, () -> now);
        leader = new Leader(fixtures.key, version, FirstMarks.ANY, false, Optional.empty());
        fileSigner = fixtures.newSigner("validator");
        copyFile();
        log.add("power " + power + " %, log version " + version + ", first height " + first);
        chain.start();
        if (random.nextBoolean()) {
            rpc.set(ModelRpc.Mode.values()[random.nextInt(ModelRpc.Mode.values().length)]);
        }
        if (first > 1) {
            startNode(Signer.FILE, false);
            while (chain.height() < first + 2) {
                run(1);
            }
            runBriefly(random);
        }
    }

    void startNode(Signer next, boolean loseWal) {
        stopNode();
        signer = next;
        connection++;
        chain.startNode(0, loseWal);
        chain.setConnected(0, true);
    }

    void stopNode() {
        chain.stopNodes();
        signer = Signer.NONE;
        refusal = Optional.empty();
        answered = false;
    }

    void stopFileSigner() {
        if (signer == Signer.FILE) {
            stopNode();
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
        stopNode();
        chain.reset();
        halted = false;
        rpc.set(rpc.mode());
        install(files.get(0));
    }

    void run(int ticks) {
        for (int tick = 0; tick < ticks; tick++) {
            now = now.plus(TICK);
            chain.advance();
            chain.next(0)
                    .ifPresent(request ->
                            chain.answer(0, signer == Signer.FILE ? askFileSigner(request) : askCluster(request)));
            rpc.tick();
            leader.read(rpc, now).ifPresent(this::follow);
        }
        book.conflicts().forEach(this::judge);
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
        for (int tick = 0; tick < WATCH_TICKS && chain.height() == before; tick++) {
            run(1);
        }
        return chain.height() == before && (halted || chain.waitsForUs());
    }

    private void follow(ConfirmationRule.Outcome outcome) {
        if (outcome instanceof ConfirmationRule.Alarm alarm) {
            Violation.require(secondSignerRan, "an alarm needs a second signer");
            leader.submit(alarm.command());
        } else if (outcome instanceof ConfirmationRule.Raise raise) {
            leader.submit(raise.command());
        } else if (outcome instanceof ConfirmationRule.Confirm confirm) {
            leader.submit(confirm.command());
            note("RPC confirms: " + leader.describe());
            Violation.require(isAboveAllSignatures(leader.mark()), "RPC confirms no mark below a signature");
        }
    }

    private Answer askFileSigner(Request request) {
        Answer answer = fileSigner.answer(request);
        if (answer instanceof Answer.Signed) {
            usedElsewhere |= !position(((Request.Sign) request).message().at()).equals(positionOf(file()));
            copyFile();
        }
        return answer;
    }

    private Answer askCluster(Request request) {
        if (!(request instanceof Request.Sign sign)) {
            return new Answer.PublicKey(fixtures.key.publicKey().hex());
        }
        HeightRoundStep at = position(sign.message().at());
        ByteString bytes = ByteString.copyFrom(sign.message().signBytes());
        Instant time = sign.message().time();
        Decision decision = leader.reserve(new Reservation(at, bytes), connection);
        answered = !(decision instanceof Decision.Refuse);
        if (decision instanceof Decision.Refuse refuse) {
            refusal = Optional.of(new Refusal(at, refuse));
            return new Answer.Failed(refuse.reason().name());
        }
        refusal = Optional.empty();
        if (decision instanceof Decision.Reuse reuse) {
            bytes = reuse.signBytes();
            if (CanonicalMessage.parse(bytes).orElseThrow() instanceof CanonicalMessage.CanonicalVote vote) {
                time = vote.timestamp();
            }
        } else if (at.compareTo(highestSigned()) <= 0) {
            // Only luck decides whether the node asks for another block there.
            note("the cluster signs " + sign.message());
            Violation.require(trustsOldFile(at), "the cluster signs nothing new at or below a signature");
            risks.add(Risk.IMPORTED_MARK_TOO_LOW);
            excused.add(at);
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
        if (!excused.contains(at)) {
            note(conflict.toString());
            throw new Violation("no two signatures conflict");
        }
    }

    HeightRoundStep highestSigned() {
        return chain.highestSigned().map(World::position).orElse(HeightRoundStep.ZERO);
    }

    /** Whether the key has signed nothing above this position since the last reset. */
    boolean isAboveAllSignatures(HeightRoundStep at) {
        return at.compareTo(highestSigned()) >= 0;
    }

    /** The signer's present state file. */
    byte[] file() {
        return files.get(files.size() - 1);
    }

    void install(byte[] state) {
        try {
            Files.write(fileSigner.stateFile(), state);
            fileSigner.load();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        files.add(state);
    }

    private void copyFile() {
        try {
            files.add(Files.readAllBytes(fileSigner.stateFile()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static HeightRoundStep positionOf(byte[] file) {
        try {
            return StateFile.parse(file).at();
        } catch (FileFormatException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static HeightRoundStep position(Position at) {
        return new HeightRoundStep(at.height(), (int) at.round(), Step.ofNumber(at.step()));
    }

    void note(String line) {
        log.add("    " + line);
    }

    String describe() {
        return leader.describe() + " | block " + chain.height() + (halted ? ", halted" : "")
                + (chain.jailed() ? ", jailed" : "") + (chain.waitsForUs() ? ", waits" : "") + ", signed "
                + highestSigned() + ", signer " + signer + ", RPC " + rpc.mode();
    }
}
