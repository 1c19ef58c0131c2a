package io.raftkms.signer.marks.plan;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.report.NextStep;
import io.raftkms.signer.marks.rpc.NodeStatus;
import io.raftkms.signer.marks.rpc.ValidatorSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Decides how one key of a lost cluster returns. The old data may lack the last votes, so its position is only a lower
/// bound, and the key is taken over as if it had no state file.
///
/// The first row that applies:
///
/// | #  | state                                        | plan                                                         |
/// |----|----------------------------------------------|--------------------------------------------------------------|
/// | 1  | sealed in the lost cluster                   | enrol and seal, once                                         |
/// | 2  | the leader has only the key of a pending     | rotate, if the validator set or the operator says so         |
/// |    | rotation                                     |                                                              |
/// | 3  | not enrolled, and the leader lacks the key   | refuse                                                       |
/// | 4  | not enrolled                                 | enrol as paused at the lower bound; the node's requests      |
/// |    |                                              | confirm nothing                                              |
/// | 5  | confirmed, sealed or paused since            | done                                                         |
/// | 6  | the operator says that the chain waits       | refuse on evidence against it; wait until [OpenHeightRule]   |
/// |    |                                              | has heard the network, unless the operator gives the height; |
/// |    |                                              | ask; sign above the last vote that any node shows            |
/// | 7  | the operator gives the height, and RPC shows | ask; the node confirms a mark above it                       |
/// |    | no running chain                             |                                                              |
/// | 8  | RPC cannot be read                           | wait; refuse if there is none                                |
/// | 9  | the height and the fencing are not confirmed | ask                                                          |
/// | 10 | otherwise                                    | raise the mark to that height, and resume; RPC confirms the  |
/// |    |                                              | mark                                                         |
///
/// A key that was paused in the lost cluster gets an ordinary pause where another key is resumed.
public final class RecoveryRule {
    /** The lowest floor that the ledger takes. A key with it can still vote for the first block. */
    public static final HeightRoundStep LOWEST = new HeightRoundStep(1, 0, Step.PROPOSAL);

    private static final String SYNCING =
            "the node is in sync mode, which it also stays in while the whole chain is halted";

    private RecoveryRule() {}

    /**
     * What the old data says about a key.
     *
     * @param lackedStateFile whether the lost cluster itself did not know what an earlier signer had signed
     * @param signBytes what was reserved at the lower bound
     * @param threshold empty for a whole key
     */
    public record OldKey(
            KeyId key,
            HeightRoundStep lowerBound,
            boolean sealed,
            Optional<Pause> pause,
            boolean lackedStateFile,
            Optional<ByteString> signBytes,
            Optional<Integer> threshold) {
        /** A rotation hands the mark and the pause to the next key. */
        public OldKey succeededBy(KeyId next, Optional<Integer> itsThreshold) {
            return new OldKey(next, lowerBound, sealed, pause, lackedStateFile, Optional.empty(), itsThreshold);
        }
    }

    /**
     * What the operator says about the chain.
     *
     * @param givenHeight its newest block, from a source other than RPC
     * @param confirmedHeight the height of a {@link Plan.Ask}, which the operator has confirmed together with the fencing
     */
    public record Claims(boolean chainWaits, OptionalLong givenHeight, OptionalLong confirmedHeight) {
        public static final Claims NONE = new Claims(false, OptionalLong.empty(), OptionalLong.empty());
    }

    /**
     * @param held whether the leader has the key, or a share of it
     * @param heldNext the key of a pending rotation, if the leader has it
     * @param nodes of this cluster and of the lost one; asked only if the chain waits
     */
    public record Facts(
            OldKey old,
            LedgerState ledger,
            boolean held,
            Optional<KeyId> heldNext,
            Claims claims,
            Supplier<LinkedNodes> nodes) {
        String chainId() {
            return old.key().chainId();
        }

        public Optional<KeyState> state() {
            return ledger.key(old.key());
        }
    }

    /** The enrollment that is due. The key cannot sign afterward, so no chain is read. */
    public static Plan enrolment(Facts facts, ChainProbe chain) {
        return judge(proposal(facts, chain), dueEnrolment(facts));
    }

    /**
     * Enrolls a key whose floor has a margin. No height has to be confirmed, so the key gets a pause that an ordinary
     * resumption ends. A key that was resumed or unsealed since an earlier run stays as it is.
     *
     * @param next the key that has replaced this one on its chain; it gets the floor and the pause
     */
    public static Plan withMargin(
            LedgerState ledger,
            ChainProbe chain,
            KeyId key,
            Enrolment.Floor floor,
            boolean sealed,
            boolean withoutFile,
            Optional<KeyId> next) {
        Proposal proposal = Proposal.inherited(key, ledger, chain);
        if (proposal.before.isEmpty()) {
            proposal.add(new Command.Enrol(key, floor, true, withoutFile));
        }
        if (sealed && proposal.before.flatMap(KeyState::seal).isEmpty()) {
            proposal.add(new Command.Seal(key));
        }
        if (proposal.after().flatMap(KeyState::pause).filter(Pause::recovery).isPresent()) {
            proposal.add(new Command.Pause(new KeySelection.One(key), new Pause(OptionalLong.empty())));
        }
        next.ifPresent(successor -> proposal.add(new Command.Rotate(key, successor.publicKey(), true)));
        return Gate.judge(proposal);
    }

    private static Plan judge(Proposal proposal, List<Command> commands) {
        commands.forEach(proposal::add);

        return Gate.judge(proposal);
    }

    /** A height from the operator is the override of this command. */
    private static Proposal proposal(Facts facts, ChainProbe chain) {
        Statement[] stated =
                facts.claims().givenHeight().isPresent() ? new Statement[] {Statement.IGNORE_RPC} : new Statement[0];
        return Proposal.inherited(facts.old().key(), facts.ledger(), chain, stated);
    }

    private static List<Command> dueEnrolment(Facts facts) {
        List<Command> commands = new ArrayList<>();
        if (facts.state().isEmpty() && (facts.held() || facts.old().sealed())) {
            commands.add(enrol(facts.old()));
        }
        OldKey old = facts.old();
        boolean sealIsDue =
                old.sealed() && facts.state().flatMap(KeyState::seal).isEmpty();
        if (sealIsDue) {
            if (!old.lackedStateFile()) {
                // After a chain's reset, the mark may have been lowered below every floor.
                HeightRoundStep mark = facts.state().map(KeyState::mark).orElse(old.lowerBound());
                commands.add(Command.Raise.fromLateFile(old.key(), at(Collections.max(List.of(LOWEST, mark)))));
            }
            commands.add(new Command.Seal(old.key()));
        }
        // The recovery's pause guards the key until it is sealed. An ordinary pause then lets the key come back later.
        if (sealIsDue
                || (old.sealed()
                        && facts.state()
                                .flatMap(KeyState::pause)
                                .filter(Pause::recovery)
                                .isPresent())) {
            commands.add(new Command.Pause(
                    new KeySelection.One(old.key()), old.pause().orElse(new Pause(OptionalLong.empty()))));
        }
        return commands;
    }

    /**
     * Whether an operator's pause must pass a key by. That pause would replace the pause of the recovery, and a resumption
     * would then skip what the recovery has left to do. The operator may choose that for one chain, unless a seal is due.
     *
     * @param named whether the operator has named the key's chain
     * @param movedOut whether a key was sealed in the lost cluster
     */
    public static boolean keepsItsPause(KeyState state, boolean named, Predicate<KeyId> movedOut) {
        return state.pausedForRecovery() && (!named || movedOut.test(state.key()));
    }

    public static Plan plan(Facts facts, ChainProbe chain) {
        if (!dueEnrolment(facts).isEmpty()) {
            return enrolment(facts, chain);
        }
        if (facts.state().isPresent() && !isOpen(facts.state().get(), facts.claims())) {
            return new Plan.Done();
        }
        if (!facts.held()) {
            return withoutKey(facts, chain);
        }
        KeyState state = facts.state().orElseThrow();
        if (facts.claims().chainWaits()) {
            return waitingChain(facts, state, chain);
        }
        OptionalLong given = facts.claims().givenHeight();
        if (given.isPresent() && !chain.isOnTime(0)) {
            return withoutFile(
                    facts, state, Math.max(given.getAsLong(), newest(chain).orElse(0L)), chain, Optional.empty());
        }
        if (given.isPresent()
                && newest(chain)
                        .filter(shown -> given.getAsLong() - shown > MarkChecks.NEAR)
                        .isPresent()) {
            return new Plan.Refuse(
                    MessageCode.RECOVERY_REFUSED,
                    "RPC shows block " + newest(chain).orElseThrow() + ", far below the given height "
                            + given.getAsLong(),
                    Advice.of(
                            "Correct the height, or use another node: ",
                            Remedy.run("state recover").chain(facts.chainId()).with("--rpc", Placeholder.URL)));
        }
        OptionalLong confirmed = facts.claims().confirmedHeight();
        if (confirmed.isPresent() && state.pausedForRecovery()) {
            HeightRoundStep floor = HeightRoundStep.endOf(confirmed.getAsLong());
            return release(
                    facts,
                    proposal(facts, chain),
                    floor.compareTo(state.mark()) > 0 ? List.of(new Command.Raise(state.key(), at(floor))) : List.of());
        }
        return newest(chain)
                .<Plan>map(height -> state.pausedForRecovery()
                        ? new Plan.Ask(Statement.CHAIN_HEIGHT, Math.max(height, given.orElse(0)))
                        : new Plan.Done())
                .orElseGet(() -> unreadable(facts, chain));
    }

    /** Whether the recovery still has a say. A repeated command must not undo what has happened since. */
    private static boolean isOpen(KeyState state, Claims claims) {
        if (state.seal().isPresent() || state.paused()) {
            return state.seal().isEmpty() && state.pausedForRecovery();
        }
        return state.lacksStateFile()
                || (claims.chainWaits()
                        && state.doubt()
                                .filter(doubt -> !doubt.trust().allowsSigning())
                                .isPresent());
    }

    /** A member that lacks an enrolled key does not stand for election, so such a key is not enrolled. */
    private static Plan withoutKey(Facts facts, ChainProbe chain) {
        KeyId key = facts.old().key();
        Advice advice = Advice.of(
                        "For a chain in raftkms.toml, add its tables and key file on every member, and reload. Otherwise run: ",
                        Remedy.run("chain add")
                                .with(key.chainId(), "--key", Placeholder.KEY_FILE)
                                .withIf(
                                        facts.old().threshold().isPresent(),
                                        "--threshold",
                                        facts.old().threshold().orElse(0)))
                .then(again(facts));
        Plan missing = new Plan.Refuse(
                MessageCode.CONFIGURATION_NO_KEY, "the leader does not have the key " + address(key), advice);
        if (facts.heldNext().isEmpty()) {
            return missing;
        }
        KeyId next = facts.heldNext().get();
        Optional<ValidatorSet> set = chain.validators().found();
        if (set.filter(now -> now.contains(address(key))).isPresent()) {
            return missing;
        }
        if (set.filter(now -> now.contains(address(next))).isEmpty()
                && facts.claims().givenHeight().isEmpty()) {
            return new Plan.Wait(Failure.of(
                    MessageCode.CONFIGURATION_NO_KEY,
                    "the leader has only the new key of a rotation, and RPC does not show which key the chain uses",
                    Advice.of(
                            "If the chain uses " + address(next) + ", give the chain's height with --height. If not,"
                                    + " the old key is needed. ",
                            advice)));
        }
        Command rotate = new Command.Rotate(key, next.publicKey(), true);
        return judge(
                proposal(facts, chain),
                facts.state().isPresent() ? List.of(rotate) : List.of(enrol(facts.old()), rotate));
    }

    private static Plan waitingChain(Facts facts, KeyState state, ChainProbe chain) {
        Evidence<ChainProbe.Halt> halt = chain.halt();
        Optional<Long> newest = newest(chain);
        if (halt instanceof Evidence.Absent) {
            return new Plan.Refuse(
                    MessageCode.CHAIN_NOT_WAITING,
                    "RPC does not show chain " + facts.chainId() + " as halted",
                    Advice.of("Run: ", again(facts)));
        }
        OptionalLong given = facts.claims().givenHeight();
        Optional<String> blind = halt.trouble()
                .or(() -> halt.found().flatMap(ChainProbe.Halt::doubt))
                .or(() -> chain.openVotes().trouble());
        if (given.isEmpty() && (blind.isPresent() || newest.isEmpty())) {
            return waitForRpc(
                    chain,
                    Failure.of(
                            MessageCode.WATCH_NOT_DONE,
                            "the votes at the halted height cannot be read: " + blind.orElse(SYNCING),
                            Advice.of(
                                    "If you know what the key has signed, give the newest block with --height. Otherwise, use"
                                            + " a node that was a peer of your node: ",
                                    Remedy.run("state recover")
                                            .chain(facts.chainId())
                                            .with("--chain-waits", "--rpc", Placeholder.URL))));
        }
        long shown =
                halt.found().map(found -> found.waitsAt() - 1).or(() -> newest).orElse(0L);
        // A stuck node looks like a halted chain. The key may have signed every height between the two.
        if (blind.isEmpty() && given.orElse(shown) > shown) {
            return new Plan.Refuse(
                    MessageCode.CHAIN_NOT_WAITING,
                    "the RPC node ends at block " + shown + ", below the given height " + given.getAsLong(),
                    Advice.of(
                            "Give the newest block that a block explorer shows, not the halted height. If the explorer has"
                                    + " the given block, the node is stuck. Then use another node: ",
                            Remedy.run("state recover")
                                    .chain(facts.chainId())
                                    .with("--chain-waits", "--rpc", Placeholder.URL)));
        }
        long last = Math.max(shown, given.orElse(0));
        OpenHeightRule rule = new OpenHeightRule(chain, facts.nodes().get(), HeightRoundStep.endOf(last));
        Ground ground = given.isPresent() ? rule.byOperatorsWord() : rule.byNetwork();
        if (ground instanceof Ground.Missing missing) {
            Remedy again = again(facts).with("--chain-waits");
            Remedy override = again.with("--height", Placeholder.HEIGHT.after(facts.chainId() + "="))
                    .withIf(chain.hasGivenNodes(), "--rpc", Placeholder.URL);
            return new Plan.Wait(MarkAdvice.refusal(missing, again, override, last + 1));
        }
        return withoutFile(facts, state, last, chain, Optional.of(ground));
    }

    /**
     * The old data and the nodes' votes take the place of a state file.
     *
     * @param ground why the key may sign at the halted height; empty if it signs only after new blocks
     */
    private static Plan withoutFile(
            Facts facts, KeyState state, long newest, ChainProbe chain, Optional<Ground> ground) {
        boolean waits = ground.isPresent();
        if (facts.old().lackedStateFile() && state.lacksStateFile()) {
            return new Plan.Refuse(
                    MessageCode.RECOVERY_REFUSED,
                    "the lost cluster took the key over without a state file, so its data does not show the key's last vote",
                    Advice.of(
                            "Run ",
                            Remedy.run("state recover")
                                    .chain(facts.chainId())
                                    .withIf(newest(chain).isEmpty(), "--rpc", Placeholder.URL),
                            ". If the chain waits for this validator, then give the earlier signer's state file: ",
                            Remedy.run("chain take-over")
                                    .with(facts.chainId(), "--state", Placeholder.STATE_FILE, "--chain-waits")
                                    .asOptional()));
        }
        if (waits && state.mark().nextHeight() > newest + 1) {
            return new Plan.Refuse(
                    MessageCode.CHAIN_NOT_WAITING,
                    "chain " + facts.chainId() + " cannot be waiting for this key at height " + (newest + 1)
                            + ", because the mark is already at " + state.mark().asMark());
        }
        if (state.mark().height() > newest + 1) {
            return new Plan.Refuse(
                    MessageCode.RECOVERY_REFUSED,
                    "the mark is already at " + state.mark().asMark() + ", far above block " + newest,
                    Advice.of("Give the chain's newest block, and at least "
                            + (state.mark().height() - 1) + "."));
        }
        // A node that was cut off looks like a halted chain, but another node has the later blocks.
        Optional<ChainProbe.Signature> later = chain.signatureAbove(HeightRoundStep.endOf(newest))
                .found()
                .filter(signed -> signed.at().height() > newest);
        if (later.isPresent()) {
            return new Plan.Refuse(
                    waits ? MessageCode.CHAIN_NOT_WAITING : MessageCode.RECOVERY_REFUSED,
                    "node " + later.get().node() + " has block "
                            + later.get().at().height() + " with a signature of the key, above block " + newest,
                    Advice.of(
                            "Correct the height if you gave one. Otherwise, use a node that has the chain's newest block: ",
                            again(facts).withIf(waits, "--chain-waits").with("--rpc", Placeholder.URL)));
        }
        OpenVotes votes = chain.openVotes();
        Optional<HeightRoundStep> lastVote =
                votes.highestAtHalt(HeightRoundStep.endOf(newest)).map(OpenVotes.Vote::at);
        if (!facts.claims().confirmedHeight().equals(OptionalLong.of(newest))) {
            return new Plan.Ask(
                    waits ? Statement.CHAIN_WAITS : Statement.CHAIN_HEIGHT, newest, warnings(ground, votes, newest));
        }
        List<HeightRoundStep> known = new ArrayList<>(List.of(LOWEST, state.mark(), HeightRoundStep.endOf(newest)));
        lastVote.ifPresent(known::add);
        Enrolment.Floor floor = at(Collections.max(known));
        // The cluster may have been lost between a reservation and its signature, and the chain then needs that vote.
        // But a later leader may have signed other bytes there, so a node must show that it has no such vote.
        boolean needsLastVote = waits
                && state.lacksStateFile()
                && floor.at().equals(facts.old().lowerBound())
                && votes.trouble().isEmpty()
                && !lastVote.equals(Optional.of(floor.at()));
        Command vouch = Command.Raise.fromLateFile(
                state.key(),
                needsLastVote ? new Enrolment.Floor(floor.at(), facts.old().signBytes()) : floor);
        Proposal proposal = proposal(facts, chain);
        ground.ifPresent(found -> {
            proposal.opening =
                    Optional.of(new Proposal.Opening(HeightRoundStep.endOf(newest), false, Optional.empty()));
            proposal.ground = () -> found;
        });
        return release(
                facts,
                proposal,
                waits ? List.of(vouch, Command.Raise.forWaitingChain(state.key(), floor)) : List.of(vouch));
    }

    /** Names the nodes on which the mark depends although they are not trusted, or cannot be read. */
    private static List<String> warnings(Optional<Ground> ground, OpenVotes votes, long newest) {
        List<String> warnings = new ArrayList<>();
        votes.highestAtHalt(HeightRoundStep.endOf(newest))
                .filter(vote -> !vote.trusted())
                .ifPresent(vote -> warnings.add("only node " + vote.node() + " reports the key's vote at " + vote.at()
                        + ", and the key will sign above that vote"));
        ground.flatMap(found -> MarkAdvice.caveat(found, newest + 1)).ifPresent(warnings::add);
        return warnings;
    }

    /** A planned pause becomes a complete one: the ledger cannot loosen a pause without a moment of none. */
    private static Plan release(Facts facts, Proposal proposal, List<Command> first) {
        KeyState state = proposal.before.orElseThrow();
        facts.claims().confirmedHeight().ifPresent(height -> proposal.requested = HeightRoundStep.endOf(height));
        List<Command> commands = new ArrayList<>(first);
        KeySelection key = new KeySelection.One(state.key());
        if (state.pausedForRecovery()) {
            commands.add(facts.old()
                    .pause()
                    .<Command>map(pause -> new Command.Pause(key, pause))
                    .orElse(new Command.Resume(key)));
        }
        return judge(proposal, commands);
    }

    private static Plan unreadable(Facts facts, ChainProbe chain) {
        Failure failure = Failure.of(
                MessageCode.WATCH_NOT_DONE,
                "the chain's height cannot be read: " + chain.status().trouble().orElse(SYNCING),
                NextStep.recoverWithoutRpc(facts.chainId()));
        return waitForRpc(chain, failure);
    }

    private static Plan waitForRpc(ChainProbe chain, Failure failure) {
        return chain.hasRpc() ? new Plan.Wait(failure) : new Plan.Refuse(failure);
    }

    private static Optional<Long> newest(ChainProbe chain) {
        return chain.status().found().filter(node -> !node.catchingUp()).map(NodeStatus::height);
    }

    private static Command enrol(OldKey old) {
        return new Command.Enrol(old.key(), at(old.lowerBound()), true, true);
    }

    private static Enrolment.Floor at(HeightRoundStep position) {
        return new Enrolment.Floor(position, Optional.empty());
    }

    private static Remedy again(Facts facts) {
        return Remedy.run("state recover").chain(facts.chainId());
    }

    private static String address(KeyId key) {
        return ConsensusAddress.of(key.publicKey()).hex();
    }
}
