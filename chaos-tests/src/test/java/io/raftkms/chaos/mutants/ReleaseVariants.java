package io.raftkms.chaos.mutants;

import io.raftkms.chaos.mutants.ChangedBuild.Edit;
import io.raftkms.chaos.mutants.Mutants.Variant;
import io.raftkms.chaos.mutants.Scene.AskedAgain;
import io.raftkms.chaos.mutants.Scene.AskedAtOnce;
import io.raftkms.chaos.mutants.Scene.AskedForRawBytes;
import io.raftkms.chaos.mutants.Scene.GuessedWrong;
import io.raftkms.chaos.mutants.Scene.LeaderAlone;
import java.util.List;
import java.util.Set;

/** Mutants that release what they should not, or not yet. */
final class ReleaseVariants {
    private static final String SIGNATURES = "signer-node/signing/src/main/java/io/raftkms/signer/signing/leader/";
    private static final String LEADER = SIGNATURES + "LeaderSigning.java";
    private static final String GUESSES = SIGNATURES + "Guesses.java";
    private static final String SUBMISSION =
            "consensus/src/main/java/io/raftkms/consensus/cluster/InProcessSubmission.java";
    private static final String SUBMIT = "appendToLog(command)";
    private static final String DECIDED = "io.raftkms.consensus.rule.DoubleSignRule.decide("
            + "ledger.version(), ledger.key(request.key()), request.reservation())";

    private ReleaseVariants() {}

    static List<Variant> all() {
        Scene alone = new LeaderAlone();
        Scene atOnce = new AskedAtOnce();
        return List.of(
                new Variant(
                        "signs-before-commit",
                        "The leader signs without waiting for the commit.",
                        List.of(beforeCommit()),
                        alone,
                        Set.of("S1", "S2")),
                new Variant(
                        "stale-leader",
                        "When a commit fails, the leader still signs if its own ledger allows the request.",
                        List.of(fromMemory()),
                        alone,
                        Set.of("S1", "S2")),
                new Variant(
                        "decides-before-log",
                        "The leader waits for the commit, but ignores the ledger's decision and uses its own earlier one.",
                        List.of(beforeLog()),
                        atOnce,
                        Set.of("S1")),
                new Variant(
                        "retry-cache",
                        "If two requests have the same position, Raft treats the second as a retry and repeats the first answer.",
                        cachedByPosition(),
                        atOnce,
                        Set.of("S6")),
                new Variant(
                        "extension-alone",
                        "A vote extension is signed for a nil precommit.",
                        extensionForNil(),
                        new AskedAgain(),
                        Set.of("S7")),
                new Variant(
                        "signs-returned-guess",
                        "The leader signs a guessed vote after it has canceled the vote's reservation.",
                        List.of(
                                new Edit(GUESSES, "!own.returned && ", ""),
                                new Edit(GUESSES, "&& !isInLedger(own.guess);", "&& false;"),
                                new Edit(GUESSES, "applied.answer().equals(new Answer.Returned(true))", "false"),
                                new Edit(GUESSES, "!own.made.isDone() || isOpen(asked.at())", "true"),
                                new Edit(GUESSES, "state.guesses().contains(guess)", "state != null")),
                        new GuessedWrong(),
                        Set.of("S1")),
                new Variant(
                        "returns-signed-guess",
                        "The leader cancels the reservation of a guessed vote that it has already signed.",
                        List.of(
                                new Edit(GUESSES, "own.signed = true;", ""),
                                new Edit(
                                        LEADER, "guesses.settle(request.key(), guessed, request.reservation())", "{}")),
                        new GuessedWrong(),
                        Set.of("S1")),
                new Variant(
                        "any-raw-bytes",
                        "Raw bytes of any kind are signed.",
                        List.of(unknownKind()),
                        new AskedForRawBytes(),
                        Set.of("S8")));
    }

    /** Submits the reservation, and does not wait for the outcome. */
    private static Edit beforeCommit() {
        return new Edit(LEADER, SUBMIT, """
                CompletableFuture.completedFuture(%s)
                        .<Submission>thenApply(sent -> new Submission.Applied(new Answer.Decided(%s), 0, 0))""".formatted(SUBMIT, DECIDED));
    }

    /** Without a commit, as when the leader is cut off, decides by its own state. */
    private static Edit fromMemory() {
        return new Edit(
                LEADER, "return notCommitted(unknown.reason());", """
                LedgerState own = member.ledger();
                return release.resultOf(request, %s, remaining);""".formatted(DECIDED.replace("ledger.", "own.")));
    }

    /** Waits for the commit, but then uses the decision that it made when it was asked. */
    private static Edit beforeLog() {
        return new Edit(LEADER, SUBMIT, SUBMIT + """
                        .<Submission>thenApply(outcome -> outcome instanceof Submission.Applied
                                ? new Submission.Applied(new Answer.Decided(%s), 0, 0)
                                : outcome)""".formatted(DECIDED));
    }

    /** Gives requests for one position the same call id, so that Ratis takes the second for a retry of the first. */
    private static List<Edit> cachedByPosition() {
        return List.of(
                new Edit(SUBMISSION, "return submit(CommandCodec.encode(new Entry(now, command)), forSignature);", """
                        byte[] entry = CommandCodec.encode(new Entry(now, command));
                        if (command instanceof Command.Reserve reserve) {
                            var at = reserve.reservation().at();
                            return submit(
                                    entry, true, (1L << 40) + at.height() * 1000 + at.round() * 10 + at.step().ordinal());
                        }
                        return submit(entry, forSignature);"""),
                new Edit(
                        SUBMISSION,
                        "CompletableFuture<Submission> submit(byte[] entry, boolean onApplyingThread) {",
                        """
                        CompletableFuture<Submission> submit(byte[] entry, boolean onApplyingThread) {
                            return submit(entry, onApplyingThread, nextCallId.getAndIncrement());
                        }

                        private CompletableFuture<Submission> submit(
                                byte[] entry, boolean onApplyingThread, long callId) {"""),
                new Edit(
                        SUBMISSION,
                        "ask(message, RaftClientRequest.writeRequestType())",
                        "ask(message, RaftClientRequest.writeRequestType(), callId)"),
                new Edit(SUBMISSION, ".setCallId(nextCallId.getAndIncrement())", ".setCallId(callId)"),
                new Edit(
                        SUBMISSION,
                        "private CompletableFuture<RaftClientReply> ask(Message message, RaftClientRequest.Type type) {",
                        """
                        private CompletableFuture<RaftClientReply> ask(Message message, RaftClientRequest.Type type) {
                            return ask(message, type, nextCallId.getAndIncrement());
                        }

                        private CompletableFuture<RaftClientReply> ask(
                                Message message, RaftClientRequest.Type type, long callId) {"""));
    }

    private static Edit unknownKind() {
        return new Edit(
                "protocol/src/main/java/io/raftkms/protocol/network/Network.java",
                "if (!kinds().contains(raw.uniqueId())) {",
                "if (!kinds().contains(raw.uniqueId())) { return Optional.empty(); } else if (raw == null) {");
    }

    /** Also removes the second safeguard: at the release, an extension needs a precommit for a block. */
    private static List<Edit> extensionForNil() {
        return List.of(
                new Edit(
                        SIGNATURES + "LeaderRequest.java",
                        "step == Step.PRECOMMIT && !vote.blockId().isNil() && !asked.skipExtensionSigning()",
                        "step == Step.PRECOMMIT && !asked.skipExtensionSigning()"),
                new Edit(
                        SIGNATURES + "Release.java",
                        "if (extension.isPresent() && !isPrecommitForBlock(message.get())) {",
                        "if (extension.isPresent() && request.extensionBytes().isEmpty()) {"));
    }
}
