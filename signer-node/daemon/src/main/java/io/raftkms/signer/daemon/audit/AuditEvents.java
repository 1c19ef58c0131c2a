package io.raftkms.signer.daemon.audit;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.AppliedObserver.AppliedEntry;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.CommandCodec;
import io.raftkms.consensus.ledger.Entry;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.RefusalReason;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.io.Json;
import io.raftkms.signer.signing.leader.SignatureResult.Signed;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.RequestOutcome;
import io.raftkms.signer.signing.reason.Reason;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/**
 * Turns what happens on a member into lines of the chain. Only the thread that writes them builds their text. An event
 * may wait for long, so it keeps only what its line needs, and never a node's request.
 */
final class AuditEvents {
    private static final int MAX_TEXT = 2000;

    /** Raw bytes up to this size are recorded in full, such as a checkpoint. Longer ones are known by their hash. */
    private static final int MAX_RAW_BYTES = 256;

    /** The limit for a name or hash that a node or relay has chosen. No valid one comes close. */
    private static final int MAX_NAME = 256;

    private AuditEvents() {}

    /** An event on its way to the chain. */
    @FunctionalInterface
    interface AuditEvent {
        void write(AuditWriter chain, Consumer<Conflict> alarm) throws IOException;
    }

    /** The member applied a command. An entry that is already in the chain, by its index, is a replay, and skipped. */
    static AuditEvent applied(AppliedEntry applied) {
        // Taken out here, so that the queue does not keep the ledger in memory.
        long index = applied.index();
        long term = applied.term();
        Entry entry = applied.entry();
        Answer answer = applied.answer();
        Optional<Reservation> reserved = answer instanceof Answer.Decided decided
                        && isConflict(decided.decision())
                        && entry.command() instanceof Command.Reserve asked
                ? reserved(applied.after(), asked.key(), asked.reservation())
                : Optional.empty();
        return (chain, alarm) -> {
            if (index <= chain.coveredIndex()) {
                return;
            }
            chain.noteLogIndex(index);
            Command command = entry.command();
            ObjectNode fields = fields().put("index", index)
                    .put("term", term)
                    .put("command", command.getClass().getSimpleName().toLowerCase(Locale.ROOT));
            if (command instanceof Command.OnKey onKey) {
                key(fields, onKey.key());
            }
            switch (command) {
                case Command.Noop _ -> {}
                case Command.Reserve reserve
                when answer instanceof Answer.Decided(Decision decision) -> {
                    Reservation asked = reserve.reservation();
                    position(fields, asked.at());
                    decision(fields, decision);
                    payload(fields, asked.signBytes());
                    chain.append("applied", fields);
                    if (isConflict(decision)) {
                        new Conflict(reserve.key(), Optional.empty(), OptionalLong.of(index), asked, reserved)
                                .write(chain, alarm);
                    }
                }
                case Command.Guess guess -> {
                    position(fields, guess.guess().at());
                    payload(fields, guess.signBytes());
                    chain.append("applied", fields.put("taken", answer.equals(new Answer.Guessed(true))));
                }
                case Command.Return ended -> {
                    position(fields, ended.guess().at());
                    chain.append("applied", fields.put("ended", answer.equals(new Answer.Returned(true))));
                }
                case Command.Enrol enrol -> {
                    fields.put("enrolment", enrol.enrolment() + (enrol.paused() ? ", paused" : ""));
                    chain.append("applied", withEntry(fields, entry, answer));
                }
                case Command.Rotate rotate -> {
                    fields.put("successor", name(rotate.successor()));
                    chain.append("applied", withTextAndEntry(fields, entry, answer));
                }
                case Command.Define define -> {
                    // The first line is the statement, and the second its signature.
                    fields.put("definition", text(define.signed().toStringUtf8().split("\n", 2)[0]));
                    chain.append("applied", withTextAndEntry(fields, entry, answer));
                }
                case Command.Reserve _,
                        Command.Raise _,
                        Command.Lower _,
                        Command.Confirm _,
                        Command.Distrust _,
                        Command.Seal _,
                        Command.Unseal _,
                        Command.Pause _,
                        Command.Resume _,
                        Command.FinalizeUpgrade _ -> chain.append("applied", withTextAndEntry(fields, entry, answer));
            }
        };
    }

    /** Fits every command: the encoded entry is complete, and the text says most of it. */
    private static ObjectNode withTextAndEntry(ObjectNode fields, Entry entry, Answer answer) {
        return withEntry(fields.put("text", text(plain(entry.command()))), entry, answer);
    }

    private static ObjectNode withEntry(ObjectNode fields, Entry entry, Answer answer) {
        return fields.put("answer", text(plain(answer)))
                .put("entry", HexFormat.of().formatHex(CommandCodec.encode(entry)));
    }

    /** As text, without the object identities that some texts contain. */
    private static String plain(Object value) {
        return value.toString().replaceAll("ByteString@[0-9a-f]+", "ByteString");
    }

    /** A snapshot replaced the state. */
    static AuditEvent restored(long index) {
        return (chain, _) -> {
            if (index > chain.coveredIndex()) {
                ObjectNode fields = fields().put("why", "snapshot")
                        .put("from_index", chain.coveredIndex() + 1)
                        .put("to_index", index);
                chain.noteLogIndex(index);
                chain.append("gap", fields);
            }
        };
    }

    /** The leader answered from its applied state, without a new log entry. */
    static AuditEvent answeredLocally(
            KeyId key, String link, Reservation asked, Decision decision, LedgerState ledger) {
        String validator = cut(link, MAX_NAME);
        Optional<Reservation> reserved = reserved(ledger, key, asked);
        return (chain, alarm) -> {
            ObjectNode fields = fields();
            key(fields, key);
            fields.put("validator", text(validator));
            position(fields, asked.at());
            decision(fields, decision);
            Proposed.of(asked.signBytes()).ifPresent(said -> fields.put("block", block(said.block())));
            chain.append("local", fields);
            if (isConflict(decision)) {
                new Conflict(key, Optional.of(validator), OptionalLong.empty(), asked, reserved).write(chain, alarm);
            }
        };
    }

    /**
     * The leader signed or refused raw bytes, of which the log knows nothing. A line of the same kind as other decisions
     * without a log entry, so that every release can read it.
     *
     * @param refusal the reason; empty if they were signed
     */
    static AuditEvent decidedRawBytes(
            KeyId key, String link, PrivvalRequest.SignRawBytes request, Optional<Reason> refusal) {
        String validator = cut(link, MAX_NAME);
        Consumer<ObjectNode> asked = asked(request);
        Optional<String> rawBytes = Optional.of(request.rawBytes())
                .filter(raw -> raw.size() <= MAX_RAW_BYTES)
                .map(AuditEvents::hex);
        return (chain, _) -> {
            ObjectNode fields = fields();
            key(fields, key);
            fields.put("validator", text(validator));
            asked.accept(fields);
            rawBytes.ifPresent(hex -> fields.put("raw_bytes", hex));
            fields.put("decision", refusal.isPresent() ? "refuse" : "sign");
            refusal.ifPresent(reason -> fields.put("reason", text(reason.sentence()))
                    .put("code", reason.code().word()));
            chain.append("local", fields);
        };
    }

    /** Another member passed an operator's command on to this one, the leader. */
    static AuditEvent forwarded(String from, String path) {
        return (chain, _) ->
                chain.append("forwarded", fields().put("from", from).put("command", path));
    }

    /** The operator's word has replaced a check of a key's earlier votes. */
    static AuditEvent override(KeyId key, String detail) {
        return (chain, _) -> {
            ObjectNode fields = fields();
            key(fields, key);
            chain.append("override", fields.put("detail", text(detail)));
        };
    }

    static AuditEvent statements(KeyId key, List<Statement> made) {
        return (chain, _) -> {
            ObjectNode fields = fields();
            key(fields, key);
            String names = made.stream()
                    .map(statement -> statement.name().toLowerCase(Locale.ROOT))
                    .collect(Collectors.joining(" "));
            chain.append("statements", fields.put("detail", names));
        };
    }

    /** A key or a share left or reached this member. */
    static AuditEvent keyPushed(String action, String other, ConsensusPublicKey key, String detail) {
        return (chain, _) -> chain.append(
                "push",
                fields().put("action", action)
                        .put("peer", other)
                        .put("address", ConsensusAddress.of(key).hex())
                        .put("detail", text(detail)));
    }

    /** Something happened to this member's share of a key. */
    static AuditEvent shares(String action, ConsensusPublicKey key, String detail) {
        return (chain, _) -> chain.append(
                "shares",
                fields().put("action", action)
                        .put("address", ConsensusAddress.of(key).hex())
                        .put("detail", text(detail)));
    }

    /** A link has a verified signature for its node. */
    static AuditEvent released(KeyId key, LinkId link, PrivvalRequest request, Signed signature, Duration took) {
        Consumer<ObjectNode> asker = link(link);
        Consumer<ObjectNode> asked = asked(request);
        boolean dated = !(request instanceof PrivvalRequest.SignRawBytes);
        return (chain, _) -> {
            ObjectNode fields = fields();
            key(fields, key);
            asker.accept(fields);
            asked.accept(fields);
            if (dated) {
                fields.put("signed_time", signature.timestamp().toString());
            }
            fields.put("signature", hex(signature.signature()));
            signature.extensionSignature().ifPresent(extension -> fields.put("extension_signature", hex(extension)));
            signature
                    .secondExtensionSignature()
                    .ifPresent(second -> fields.put("second_extension_signature", hex(second)));
            chain.append("release", fields.put("ms", took.toMillis()));
        };
    }

    /** A request ended without a signature. */
    static AuditEvent unsigned(
            LinkId link, PrivvalRequest request, RequestOutcome outcome, Optional<Reason> why, Duration took) {
        String chainId = link.chainId();
        Consumer<ObjectNode> asker = link(link);
        Consumer<ObjectNode> asked = asked(request);
        return (chain, _) -> {
            ObjectNode fields = fields().put("chain", text(chainId));
            asker.accept(fields);
            asked.accept(fields);
            fields.put("outcome", outcome.name().toLowerCase(Locale.ROOT))
                    .put("detail", text(why.map(Reason::sentence).orElse("")));
            why.ifPresent(reason -> fields.put("code", reason.code().word()));
            chain.append("answer", fields.put("ms", took.toMillis()));
        };
    }

    /** A conflict as the leader sees it, which knows the link that asked. */
    static Conflict conflict(KeyId key, String link, Reservation asked, LedgerState ledger) {
        return new Conflict(
                key, Optional.of(cut(link, MAX_NAME)), OptionalLong.empty(), asked, reserved(ledger, key, asked));
    }

    static boolean isConflict(Decision decision) {
        return decision instanceof Decision.Refuse refuse && refuse.reason() == RefusalReason.CONFLICT;
    }

    /** The reservation at the requested position, if it is still kept. */
    private static Optional<Reservation> reserved(LedgerState ledger, KeyId key, Reservation asked) {
        return ledger.key(key).flatMap(state -> state.recent().at(asked.at()));
    }

    /**
     * A validator node asked for a signature over other bytes than those that are reserved at that position. Both are
     * recorded as evidence.
     *
     * @param validator the link that asked, if known; a log entry does not name it
     * @param index of the log entry with the request, if there is one
     * @param reserved the existing reservation; empty if it is not kept any more
     */
    record Conflict(
            KeyId key,
            Optional<String> validator,
            OptionalLong index,
            Reservation asked,
            Optional<Reservation> reserved) {

        private void write(AuditWriter chain, Consumer<Conflict> alarm) throws IOException {
            if (!proposesSameBlock()) {
                chain.append("conflict", fields());
                alarm.accept(this);
            }
        }

        /** The leader has found this to be an alarm, so it is listed even if it proposes the same block. */
        void writeAsAlarm(AuditWriter chain, Consumer<Conflict> alarm) throws IOException {
            if (proposesSameBlock()) {
                chain.append("conflict", fields());
                alarm.accept(this);
            }
        }

        /** Two healthy nodes often build the same block, and each puts its own time into the proposal. */
        private boolean proposesSameBlock() {
            Optional<Proposed> kept = reserved.map(Reservation::signBytes).flatMap(Proposed::of);
            return kept.isPresent()
                    && Proposed.of(asked.signBytes())
                            .map(one -> new Proposed(one.block(), kept.get().time(), one.polRound(), one.blob()))
                            .equals(kept);
        }

        ObjectNode fields() {
            ObjectNode fields = AuditEvents.fields();
            index.ifPresent(at -> fields.put("index", at));
            AuditEvents.key(fields, key);
            validator.ifPresent(name -> fields.put("validator", text(name)));
            position(fields, asked.at());
            payload(fields.putObject("asked"), asked);
            reserved.ifPresent(before -> payload(fields.putObject("reserved"), before));
            return fields;
        }

        private static void payload(ObjectNode to, Reservation reservation) {
            AuditEvents.payload(to, reservation.signBytes());
            Proposed.of(reservation.signBytes()).ifPresent(said -> {
                to.put("time", said.time().toString());
                said.polRound().ifPresent(round -> to.put("pol_round", round));
            });
        }

        /**
         * Names the difference: two proposals of the same block with different times conflict too, and would otherwise
         * look the same.
         */
        String sentence() {
            Optional<Proposed> wanted = Proposed.of(asked.signBytes());
            Optional<Proposed> kept = reserved.map(Reservation::signBytes).flatMap(Proposed::of);
            String difference = wanted.isEmpty() || kept.isEmpty()
                    ? "the difference is no longer known"
                    : "differences (requested / reserved): "
                            + String.join(", ", wanted.get().differences(kept.get()));
            return "chain " + key.chainId()
                    + validator.map(name -> ", validator " + name).orElse("") + ": at h/r/s "
                    + asked.at() + ", block " + block(wanted) + " was requested but block " + block(kept)
                    + " is reserved; " + difference + ". The request was refused. " + Remedy.named("audit conflicts")
                    + " shows both"
                    + " payloads";
        }

        private static String block(Optional<Proposed> proposed) {
            return proposed.map(said -> AuditEvents.block(said.block())).orElse("unknown");
        }
    }

    /**
     * What the sign bytes of a vote or proposal contain, besides chain and position.
     *
     * @param polRound proof-of-lock round of a proposal; a vote has none
     * @param blob the blob of a proposal, or {@link BlockId#NIL}
     */
    private record Proposed(BlockId block, Instant time, OptionalLong polRound, BlockId blob) {
        /** Empty for anything other than a vote or a proposal. */
        static Optional<Proposed> of(ByteString signBytes) {
            return CanonicalMessage.parse(signBytes).flatMap(message -> switch (message) {
                case CanonicalVote vote ->
                    Optional.of(new Proposed(vote.blockId(), vote.timestamp(), OptionalLong.empty(), BlockId.NIL));
                case CanonicalProposal proposal ->
                    Optional.of(new Proposed(
                            proposal.blockId(),
                            proposal.timestamp(),
                            OptionalLong.of(proposal.polRound()),
                            proposal.blobId()));
                case CanonicalMessage.CanonicalExtension _ -> Optional.empty();
            });
        }

        /** The differences from another one, each with both values, this one's first; empty if there are none. */
        List<String> differences(Proposed other) {
            List<String> found = new ArrayList<>();
            if (!block.hash().equals(other.block.hash())) {
                found.add("block " + AuditEvents.block(block) + " / " + AuditEvents.block(other.block));
            } else if (!block.equals(other.block)) {
                found.add("parts of the same block");
            }
            if (!blob.equals(other.blob)) {
                found.add("blob " + AuditEvents.block(blob) + " / " + AuditEvents.block(other.blob));
            }
            if (!polRound.equals(other.polRound)) {
                found.add("POL round " + text(polRound) + " / " + text(other.polRound));
            }
            if (!time.equals(other.time)) {
                found.add("time " + time + " / " + other.time);
            }
            return found;
        }

        private static String text(OptionalLong number) {
            return number.isPresent() ? Long.toString(number.getAsLong()) : "none";
        }
    }

    /** For the fields of a new line. */
    static ObjectNode fields() {
        return Json.STRICT.createObjectNode();
    }

    static String hex(ByteString bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    /** Cuts text that comes from outside, which may be long. */
    private static String text(String text) {
        return cut(text, MAX_TEXT);
    }

    private static String cut(String text, int limit) {
        return text.length() <= limit ? text : text.substring(0, limit) + "...";
    }

    private static void key(ObjectNode to, KeyId key) {
        to.put("chain", key.chainId()).put("key", name(key.publicKey()));
    }

    private static String name(ConsensusPublicKey key) {
        return key.type().wireName() + ":" + hex(key.bytes());
    }

    /** The link that asked. Copies of a relay have the same name, so the line also says which one it was. */
    private static Consumer<ObjectNode> link(LinkId link) {
        String validator = cut(link.validator(), MAX_NAME);
        Consumer<ObjectNode> named = to -> to.put("validator", validator);
        return link.relay()
                .map(copy -> {
                    String address = copy.address();
                    String node = cut(copy.node(), MAX_NAME);
                    String instance = cut(copy.instance(), MAX_NAME);
                    return named.andThen(to -> {
                        to.put("relay_address", address).put("relay_node", node);
                        if (!instance.isEmpty()) {
                            to.put("relay_instance", instance);
                        }
                    });
                })
                .orElse(named);
    }

    private static void position(ObjectNode to, HeightRoundStep at) {
        to.put("height", at.height())
                .put("round", at.round())
                .put("step", at.step().toString());
    }

    private static void decision(ObjectNode to, Decision decision) {
        switch (decision) {
            case Decision.Reserve _ -> to.put("decision", "reserve");
            case Decision.Reuse _ -> to.put("decision", "reuse");
            case Decision.Refuse(RefusalReason reason, HeightRoundStep last) ->
                to.put("decision", "refuse")
                        .put("reason", reason.name().toLowerCase(Locale.ROOT))
                        .put("last", last.toString());
        }
    }

    /** The sign bytes, and the block that they name. */
    private static void payload(ObjectNode to, ByteString signBytes) {
        Proposed.of(signBytes).ifPresent(said -> to.put("block", block(said.block())));
        to.put("sign_bytes", hex(signBytes));
    }

    /** The hash in upper case, as explorers show it; nil if there is none. */
    private static String block(BlockId block) {
        return block(block.hash().toByteArray());
    }

    private static String block(byte[] hash) {
        return hash.length == 0 ? "nil" : HexFormat.of().withUpperCase().formatHex(hash);
    }

    /** Takes the fields out of a request, even out of one that no rule would accept. */
    private static Consumer<ObjectNode> asked(PrivvalRequest request) {
        return switch (request) {
            case PrivvalRequest.SignVote asked -> {
                Vote vote = asked.vote();
                int type = vote.messageType();
                Step step = type == Step.PREVOTE.messageType() ? Step.PREVOTE : Step.PRECOMMIT;
                yield asked(
                        vote.height(),
                        vote.round(),
                        type == step.messageType() ? step.toString() : "type " + type,
                        vote.blockId());
            }
            case PrivvalRequest.SignProposal asked -> {
                Proposal proposal = asked.proposal();
                yield asked(proposal.height(), proposal.round(), Step.PROPOSAL.toString(), proposal.blockId());
            }
            case PrivvalRequest.SignRawBytes raw -> {
                String uniqueId = cut(raw.uniqueId(), MAX_NAME);
                int size = raw.rawBytes().size();
                String sha256 = Sha256.hex(raw.rawBytes().toByteArray());
                yield to -> to.put("request", "rawbytes")
                        .put("unique_id", uniqueId)
                        .put("bytes", size)
                        .put("sha256", sha256);
            }
            case PrivvalRequest.PubKey _, PrivvalRequest.Ping _, PrivvalRequest.RawBytes _ -> {
                String kind = request.getClass().getSimpleName().toLowerCase(Locale.ROOT);
                yield to -> to.put("request", kind);
            }
        };
    }

    private static Consumer<ObjectNode> asked(long height, int round, String step, BlockId block) {
        byte[] hash = block.hash()
                .substring(0, Math.min(block.hash().size(), MAX_NAME))
                .toByteArray();
        return to ->
                to.put("height", height).put("round", round).put("step", step).put("block", cut(block(hash), MAX_NAME));
    }
}
