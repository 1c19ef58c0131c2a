package io.raftkms.consensus.hello;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.hello.HelloRule.HelloReason;
import io.raftkms.consensus.hello.HelloRule.HelloVerdict;
import io.raftkms.consensus.hello.wire.AcceptRecord;
import io.raftkms.consensus.hello.wire.CountedRecord;
import io.raftkms.consensus.hello.wire.FactsRecord;
import io.raftkms.consensus.hello.wire.ForcedRecord;
import io.raftkms.consensus.hello.wire.GroupRecord;
import io.raftkms.consensus.hello.wire.HelloRequest;
import io.raftkms.consensus.hello.wire.MemberRecord;
import io.raftkms.consensus.hello.wire.NotYetRecord;
import io.raftkms.consensus.hello.wire.PositionRecord;
import io.raftkms.consensus.hello.wire.RefuseRecord;
import io.raftkms.consensus.hello.wire.WhoRecord;
import io.raftkms.consensus.storage.LogPosition;
import io.raftkms.consensus.storage.PeerRecord;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Encodes and decodes the messages of the hello. Each has exactly one encoding; decoding rejects everything else. */
public final class HelloMessages {
    static final int VERSION = 1;
    /** Far more than the largest cluster needs. */
    static final int MAX_BYTES = 64 * 1024;

    private static final int MAX_EVIDENCE = 500;

    private HelloMessages() {}

    static byte[] encode(HelloCall call) {
        HelloRequest.Builder wire = HelloRequest.newBuilder().setVersion(VERSION);
        switch (call) {
            case HelloCall.Greeting(HelloFacts facts) -> wire.setGreeting(record(facts));
            case HelloCall.MissedMembership(GroupConfiguration missed) -> {
                GroupRecord.Builder group = GroupRecord.newBuilder().setIndex(missed.index());
                missed.members()
                        .forEach(one -> group.addMembers(MemberRecord.newBuilder()
                                .setMember(one.id().toString())
                                .setHost(one.host())
                                .setRaftPort(one.raftPort())
                                .setPeerPort(one.peerPort())
                                .setListener(one.listener())));
                wire.setGroup(group);
            }
            case HelloCall.WhichStart _ -> wire.setWho(WhoRecord.getDefaultInstance());
        }
        return wire.build().toByteArray();
    }

    static HelloCall request(byte[] bytes) throws HelloFormatException {
        HelloRequest wire;
        try {
            wire = HelloRequest.parseFrom(bounded(bytes));
        } catch (InvalidProtocolBufferException e) {
            throw new HelloFormatException("it is not a hello message", e);
        }
        requireVersion(wire.getVersion());
        HelloCall call = switch (wire.getCallCase()) {
            case WHO -> new HelloCall.WhichStart();
            case GREETING -> new HelloCall.Greeting(facts(wire.getGreeting()));
            case GROUP -> new HelloCall.MissedMembership(group(wire.getGroup()));
            case CALL_NOT_SET ->
                throw new HelloFormatException("it contains no request that this version of raftkms supports");
        };
        requireSame(bytes, encode(call), wire);
        return call;
    }

    private static GroupConfiguration group(GroupRecord wire) throws HelloFormatException {
        try {
            return new GroupConfiguration(
                    wire.getIndex(),
                    true,
                    false,
                    wire.getMembersList().stream()
                            .map(one -> new MemberSettings.Member(
                                    MemberId.parse(one.getMember()),
                                    one.getHost(),
                                    one.getRaftPort(),
                                    one.getPeerPort(),
                                    one.getListener()))
                            .toList());
        } catch (IllegalArgumentException e) {
            throw new HelloFormatException("it contains an invalid value: " + e.getMessage(), e);
        }
    }

    static byte[] encode(HelloReply reply) {
        var wire = io.raftkms.consensus.hello.wire.HelloReply.newBuilder()
                .setVersion(VERSION)
                .setFacts(record(reply.facts()));
        switch (reply.verdict()) {
            case HelloVerdict.Accept(boolean joins) ->
                wire.setAccept(AcceptRecord.newBuilder().setJoins(joins));
            case HelloVerdict.Refuse(HelloReason reason, String evidence) ->
                wire.setRefuse(
                        RefuseRecord.newBuilder().setReason(reason.number()).setEvidence(evidence));
            case HelloVerdict.NotYet _, HelloVerdict.AcceptUnlessPreviousStartRuns _ ->
                wire.setNotYet(NotYetRecord.getDefaultInstance());
        }
        return wire.build().toByteArray();
    }

    static HelloReply reply(byte[] bytes) throws HelloFormatException {
        io.raftkms.consensus.hello.wire.HelloReply wire;
        try {
            wire = io.raftkms.consensus.hello.wire.HelloReply.parseFrom(bounded(bytes));
        } catch (InvalidProtocolBufferException e) {
            throw new HelloFormatException("it is not a reply to a hello", e);
        }
        requireVersion(wire.getVersion());
        HelloReply reply = new HelloReply(verdict(wire), facts(wire.getFacts()));
        requireSame(bytes, encode(reply), wire);
        return reply;
    }

    private static HelloVerdict verdict(io.raftkms.consensus.hello.wire.HelloReply wire) throws HelloFormatException {
        return switch (wire.getVerdictCase()) {
            case ACCEPT -> new HelloVerdict.Accept(wire.getAccept().getJoins());
            case NOT_YET -> new HelloVerdict.NotYet();
            case REFUSE -> refusal(wire.getRefuse());
            case VERDICT_NOT_SET ->
                throw new HelloFormatException("it contains no verdict that this version of raftkms supports");
        };
    }

    private static HelloVerdict refusal(RefuseRecord wire) throws HelloFormatException {
        String evidence = wire.getEvidence();
        if (!evidence.matches("[ -~]{0," + MAX_EVIDENCE + "}")) {
            throw new HelloFormatException("its evidence field is not a short line of printable ASCII");
        }
        try {
            return new HelloVerdict.Refuse(HelloReason.of(wire.getReason()), evidence);
        } catch (IllegalArgumentException e) {
            throw new HelloFormatException(e.getMessage(), e);
        }
    }

    private static FactsRecord record(HelloFacts facts) {
        FactsRecord.Builder wire = FactsRecord.newBuilder()
                .setClusterId(facts.clusterId())
                .setMember(facts.member().toString())
                .setFirstStartId(facts.firstStartId())
                .setStartNumber(facts.startNumber())
                .setStartId(facts.startId())
                .setJoins(facts.joins())
                .setFormed(facts.formed())
                .setBegun(record(facts.begun()))
                .setNow(record(facts.now()));
        facts.countedInOrder()
                .forEach((id, first) ->
                        wire.addCounted(CountedRecord.newBuilder().setMember(id).setFirstStartId(first)));
        return wire.build();
    }

    private static HelloFacts facts(FactsRecord wire) throws HelloFormatException {
        try {
            Map<MemberId, String> counted = new HashMap<>();
            wire.getCountedList().forEach(one -> counted.put(MemberId.parse(one.getMember()), one.getFirstStartId()));
            return new HelloFacts(
                    wire.getClusterId(),
                    MemberId.parse(wire.getMember()),
                    wire.getFirstStartId(),
                    wire.getStartNumber(),
                    wire.getStartId(),
                    wire.getJoins(),
                    wire.getFormed(),
                    counted,
                    forced(wire.getBegun()),
                    forced(wire.getNow()));
        } catch (IllegalArgumentException e) {
            throw new HelloFormatException("it contains an invalid value: " + e.getMessage(), e);
        }
    }

    private static ForcedRecord record(DurableState forced) {
        ForcedRecord.Builder wire = ForcedRecord.newBuilder().setVoteTerm(forced.voteTerm());
        forced.end()
                .ifPresent(end -> wire.setEnd(
                        PositionRecord.newBuilder().setTerm(end.term()).setIndex(end.index())));
        return wire.build();
    }

    private static DurableState forced(ForcedRecord wire) {
        return new DurableState(
                wire.getVoteTerm(),
                wire.hasEnd()
                        ? Optional.of(new LogPosition(
                                wire.getEnd().getTerm(), wire.getEnd().getIndex()))
                        : Optional.empty());
    }

    private static byte[] bounded(byte[] bytes) throws HelloFormatException {
        if (bytes.length > MAX_BYTES) {
            throw new HelloFormatException("it has " + bytes.length + " bytes, more than the limit of " + MAX_BYTES);
        }
        return bytes;
    }

    private static void requireVersion(int version) throws HelloFormatException {
        if (version != VERSION) {
            throw new HelloFormatException("it has version " + Integer.toUnsignedString(version)
                    + ", but this version of raftkms supports only " + VERSION);
        }
    }

    private static void requireSame(byte[] bytes, byte[] again, Message wire) throws HelloFormatException {
        if (!Arrays.equals(bytes, again)) {
            throw new HelloFormatException("it contains unknown fields or is not canonically encoded ("
                    + wire.getSerializedSize() + " bytes)");
        }
    }

    /**
     * The facts that a member reports about itself.
     *
     * @param clusterId the cluster for which it is configured
     * @param member its id, which its certificate confirms
     * @param firstStartId the id of the first start ever on its data directory
     * @param startNumber the number of this start, starting at 1
     * @param startId the id of this start
     * @param joins whether it was created to join a running cluster; it then takes no part in the formation
     * @param formed whether the member is formed, so that Raft may run on it
     * @param counted the first start ids that it counted to form the cluster; empty before that
     * @param begun the durable state of its disk when this start began
     * @param now the current durable state of its disk, up to the last entry that it knows to be committed
     */
    public record HelloFacts(
            String clusterId,
            MemberId member,
            String firstStartId,
            long startNumber,
            String startId,
            boolean joins,
            boolean formed,
            Map<MemberId, String> counted,
            DurableState begun,
            DurableState now) {
        public HelloFacts {
            if (startNumber < 1 || !PeerRecord.isStartId(startId) || !PeerRecord.isStartId(firstStartId)) {
                throw new IllegalArgumentException(
                        "the start number must be at least 1, and start ids must be 32 hex digits");
            }
            counted = Map.copyOf(counted);
        }

        /** The counted start ids, sorted by member id. */
        Map<String, String> countedInOrder() {
            Map<String, String> ordered = new TreeMap<>();
            counted.forEach((id, first) -> ordered.put(id.toString(), first));
            return ordered;
        }
    }

    /** A hello request from one member to another. */
    sealed interface HelloCall {
        /** Asks which start of a member answers at this address. */
        record WhichStart() implements HelloCall {}

        /** Asks whether the caller may run. */
        record Greeting(HelloFacts facts) implements HelloCall {}

        /** Tells a member which decided membership its log lacks: see {@link MissedGroup}. */
        record MissedMembership(GroupConfiguration group) implements HelloCall {}
    }

    /**
     * A member's answer to a greeting.
     *
     * @param verdict the verdict on the member that sent the greeting
     * @param facts the facts of the member that answers
     */
    record HelloReply(HelloVerdict verdict, HelloFacts facts) {}

    /** Thrown if the bytes are not a hello message that this program supports. The message states why. */
    static final class HelloFormatException extends Exception {
        private static final long serialVersionUID = 1L;

        HelloFormatException(String reason) {
            super(reason);
        }

        HelloFormatException(String reason, Throwable cause) {
            super(reason, cause);
        }
    }

    /**
     * The durable state of a member's disk.
     *
     * @param voteTerm the term in its Raft vote file; 0 before the first vote
     * @param end the last entry in the log or snapshot; empty if there is none
     */
    public record DurableState(long voteTerm, Optional<LogPosition> end) {
        public static final DurableState NOTHING = new DurableState(0, Optional.empty());

        public DurableState {
            if (voteTerm < 0) {
                throw new IllegalArgumentException("the Raft vote term must not be negative: " + voteTerm);
            }
        }
    }
}
