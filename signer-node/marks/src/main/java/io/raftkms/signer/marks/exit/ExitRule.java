package io.raftkms.signer.marks.exit;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.ExitRequest;
import io.raftkms.signer.marks.export.FinalState;
import io.raftkms.signer.marks.plan.Gate;
import io.raftkms.signer.marks.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides whether a key may leave, and which state the next signer gets. That state is the highest of the cluster's
/// position and the given files. A state file cannot say that it may be too low, so there is none unless it is
/// complete.
///
/// Whether the state is complete; the first row that matches:
///
/// | # | condition                                                | complete                                        |
/// |---|----------------------------------------------------------|-------------------------------------------------|
/// | 1 | the operator vouches for it                              | yes                                             |
/// | 2 | a second signer has used the key                         | with a signer's file, and by the rows below     |
/// | 3 | the mark is from a copy of the home, and is unconfirmed  | no: the copy may lack votes                     |
/// |   | or a signer will follow                                  |                                                 |
/// | 4 | the mark is confirmed                                    | yes                                             |
/// | 5 | the mark was recovered from a lost cluster               | no: no file has that cluster's last votes       |
/// | 6 | the mark is the enrolled one, and is only exported again | yes                                             |
/// | 7 | the ledger may lack its own votes, as after a restore    | with a file that is newer than the ledger       |
/// | 8 | the key was taken over without a state file              | with a file that ends near the mark or above it |
/// | 9 | any other unconfirmed mark                               | with the last signer's file                     |
///
/// The plan; the first row that matches:
///
/// | condition                                                           | plan                  |
/// |---------------------------------------------------------------------|-----------------------|
/// | the home is a copy, and the ledger does not know that yet           | refuse                |
/// | the state is complete                                               | seal                  |
/// | files were given, or a file is needed                               | refuse                |
/// | a signer may follow, and its own file may lack votes of the cluster | refuse                |
/// | otherwise                                                           | seal, without a state |
///
/// @param need as in [ExitRequest]
/// @param given the states in the files of other signers
public record ExitRule(KeyState key, Home home, String need, List<FinalState> given, boolean acceptUnconfirmed) {
    /**
     * What the member's home knows about a key.
     *
     * @param copied whether the member runs from a copy, and the ledger still believes the key's mark
     * @param restored whether the mark is from such a copy, and the chain has not confirmed it since
     */
    public record Home(boolean copied, boolean restored, boolean recovered, boolean grown) {}

    /** A sealed key is sealed again, which proves that the ledger was current. */
    public Plan plan() {
        if (home.copied()) {
            return copied(key.key());
        }
        boolean needsState =
                !given.isEmpty() || need.equals(ExitRequest.FILE) || (need.equals(ExitRequest.SAFETY) && hasSigned());
        if (isComplete() || !needsState) {
            return Gate.pass(new Command.Seal(key.key()));
        }
        return new Plan.Refuse(
                MessageCode.MARK_UNCONFIRMED,
                why() + (key.sealed() ? "; the key is sealed" : "; nothing was sealed"),
                Advice.of(
                        "Do not start another signer yet: its own state file alone is not safe. ",
                        cure(),
                        "\n  If you know that the key has signed nothing higher: ",
                        removal().with("--accept-unconfirmed").asOptional(),
                        "\n  If no signer will use the key on this chain again: ",
                        removal().with("--retire").asOptional()));
    }

    /** For a key that is not enrolled. It may have signed in the cluster from which this one was made. */
    public static Plan withoutMark(KeyId key, Home home, String need) {
        if (need.equals(ExitRequest.FILE)) {
            return new Plan.Refuse(MessageCode.EXPORT_REFUSED, "the key is not enrolled on chain " + key.chainId());
        }
        if (need.equals(ExitRequest.SAFETY) && (home.recovered() || home.grown())) {
            return new Plan.Refuse(
                    MessageCode.MARK_UNCONFIRMED,
                    "the key of chain " + key.chainId()
                            + " has signed in an earlier cluster, and has no mark here yet; nothing was changed",
                    Advice.of(
                            "Do not start another signer with its own state file. Finish the "
                                    + (home.grown() ? "growth with raftkms 0.3.1" : "recovery")
                                    + " first. If no signer will use the key on this chain again: ",
                            Remedy.run("chain remove")
                                    .with(key.chainId(), "--retire")
                                    .asOptional()));
        }
        return new Plan.Done();
    }

    /** For bundles too: they would show a confirmed mark, and the mark of a sealed key is never made unconfirmed. */
    public static Plan.Refuse copied(KeyId key) {
        return new Plan.Refuse(
                MessageCode.MARK_UNCONFIRMED,
                "this home was restored or copied, so the key of chain " + key.chainId()
                        + " may have signed above its high-water mark; nothing was sealed or exported");
    }

    /** The state for the next signer; empty if none is wanted, or if it may be too low. */
    public Optional<FinalState> state() {
        return isComplete() && !need.equals(ExitRequest.NOTHING)
                ? Optional.of(FinalState.highest(all()))
                : Optional.empty();
    }

    /** @param repeated whether the key was sealed before this command */
    public List<String> warnings(boolean repeated) {
        List<String> warnings = new ArrayList<>();
        if (state().isEmpty()) {
            return need.equals(ExitRequest.NOTHING) ? List.of() : List.of("no state file is written, because " + why());
        }
        if (repeated) {
            warnings.add(
                    "the key was already sealed, so this state is only a lower bound. If another signer has signed above it since, this file must not be used");
        }
        if (key.doubt().isPresent()) {
            warnings.add(
                    "the chain has not confirmed this mark. If the key has signed above it elsewhere, the next signer can double-sign");
        }
        if (FinalState.conflict(all())) {
            warnings.add("the key may have signed two different messages at "
                    + state().orElseThrow().at() + ". The state file lets the next signer repeat neither");
        }
        return warnings;
    }

    /** Whether the mark is confirmed, or is still what the operator gave at the enrolment. */
    public static boolean isTransferable(KeyState key) {
        return key.doubt().stream().allMatch(doubt -> doubt.trust().allowsSigning() && key.unused());
    }

    private List<FinalState> all() {
        return Stream.concat(Stream.of(FinalState.of(key)), given.stream()).toList();
    }

    private boolean isComplete() {
        if (acceptUnconfirmed) {
            return true;
        }
        if (hasSecondSigner() && given.stream().allMatch(file -> file.at().height() == 0)) {
            return false;
        }
        if (home.restored() && (key.doubt().isPresent() || need.equals(ExitRequest.SAFETY))) {
            return false;
        }
        if (key.doubt().isEmpty()) {
            return true;
        }
        if (isRecovered()) {
            return false;
        }
        return (isTransferable(key) && need.equals(ExitRequest.FILE))
                || given.stream().map(FinalState::at).anyMatch(this::mayBeOfLastSigner);
    }

    private boolean mayBeOfLastSigner(HeightRoundStep file) {
        if (isDistrusted()) {
            int order = file.compareTo(key.mark());
            return mayLackOwnVotes() ? order > 0 : order >= 0;
        }
        if (key.lacksStateFile()) {
            // The last signer was stopped at about the mark. An older file is of another signer, or is our own export.
            return file.height() > 0
                    && key.mark().height() - file.height() <= Command.Raise.LATE_FILE_BELOW
                    && key.seal()
                            .filter(seal -> seal.lifted() && file.compareTo(seal.at()) <= 0)
                            .isEmpty();
        }
        HeightRoundStep first = key.enrolment().mark();
        if (key.horizon().equals(first) && (home.grown() || key.enrolment() instanceof Enrolment.NewChain)) {
            return true;
        }
        // The end of a height is the chain's position, which the signer of a jailed validator has never reached.
        return file.height() > 0 && (first.endsHeight() || key.lowering().isPresent() || file.compareTo(first) >= 0);
    }

    /** Whether something shows that the key may have signed since the file of its earlier signer was written. */
    private boolean hasSigned() {
        // The bytes at a floor came from another signer's file.
        boolean reserved = key.reservations().stream()
                .map(Reservation::at)
                .anyMatch(at -> !at.equals(key.enrolment().mark()) && !at.equals(key.horizon()));
        boolean forgotten = key.lowering().isPresent() || (key.seal().isPresent() && !key.sealed());
        return reserved
                || forgotten
                || mayBeRestored()
                || home.restored()
                || isRecovered()
                || home.grown()
                || mayLackOwnVotes()
                || hasSecondSigner();
    }

    /** A confirmation moves the mark to the end of a height. A copy of the ledger from that moment shows no vote. */
    private boolean mayBeRestored() {
        return isDistrusted() && key.mark().endsHeight();
    }

    /** A restore or a recovery distrusts a mark without moving it to another signer's position. */
    private boolean mayLackOwnVotes() {
        return isDistrusted() && (key.unused() || !key.mark().equals(key.horizon()));
    }

    private boolean isDistrusted() {
        return key.doubt().filter(doubt -> doubt.trust() == MarkTrust.NONE).isPresent();
    }

    private boolean isRecovered() {
        return home.recovered() || key.pause().filter(Pause::recovery).isPresent();
    }

    /** The cause of a pause still counts after the seal. */
    private boolean hasSecondSigner() {
        return key.pause().filter(Pause::copiedKey).isPresent();
    }

    private String why() {
        String chain = key.key().chainId();
        if (home.restored()) {
            return "this home was restored or copied, so the key of chain " + chain + " may have signed above "
                    + key.mark().asMark();
        }
        if (key.doubt().isEmpty()) {
            return "a second signer has used the key of chain " + chain + ", and may have signed above "
                    + key.mark().asMark();
        }
        String unconfirmed = "chain " + chain + " has not confirmed the high-water mark "
                + key.mark().asMark();
        if (isRecovered()) {
            return unconfirmed + ", and the lost cluster may have signed above it";
        }
        return unconfirmed + (given.isEmpty() ? "" : ", and no given file is new enough to show the key's last vote");
    }

    private Advice cure() {
        String chain = key.key().chainId();
        boolean noFileHelps = home.restored()
                || (key.doubt().isPresent()
                        && (isRecovered() || ((mayLackOwnVotes() || mayBeRestored()) && !hasSecondSigner())));
        if (!noFileHelps) {
            return Advice.of(
                    home.grown() && key.unused()
                            ? "Give the state file of the signer that ran before raftkms, or else the file that the growth wrote: "
                            : "Stop the signer that used the key last, and give its state file: ",
                    removal().with("--state", Placeholder.STATE_FILE));
        }
        if (key.sealed() || hasSecondSigner()) {
            return Advice.of("The cluster cannot confirm this mark now.");
        }
        if (isRecovered() && key.lacksStateFile()) {
            return Advice.of(
                    "Let the chain confirm the mark, then repeat this command: ",
                    Remedy.run("state recover").chain(chain));
        }
        Advice resume = key.paused() ? Advice.of(Remedy.run("resume").chain(chain), " && ") : Advice.NONE;
        return Advice.of(
                "Let the chain confirm the mark, then repeat this command: ",
                resume,
                Remedy.run("state confirm").chain(chain).with("--rpc", Placeholder.URL));
    }

    private Remedy removal() {
        return Remedy.run("chain remove").with(key.key().chainId());
    }
}
