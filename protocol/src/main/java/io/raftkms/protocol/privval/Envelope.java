package io.raftkms.protocol.privval;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Parser;
import com.google.protobuf.Timestamp;
import com.google.protobuf.WireFormat;
import io.raftkms.protocol.privval.UndecodableMessageException.Reason;
import io.raftkms.protocol.privval.wire.PrivvalWire;
import io.raftkms.protocol.privval.wire.PrivvalWire.Message.SumCase;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.GoTime;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;

/** Parses the outermost message, which holds one of several messages in a oneof. */
public final class Envelope {
    private static final Parser<PrivvalWire.Message> PARSER =
            DiscardUnknownFieldsParser.wrap(PrivvalWire.Message.parser());

    private Envelope() {}

    /** @return an envelope whose oneof is set */
    static PrivvalWire.Message read(byte[] body) throws UndecodableMessageException {
        if (body.length == 0) {
            throw new UndecodableMessageException(Reason.EMPTY, "the message is empty");
        }
        PrivvalWire.Message envelope;
        try {
            WireCheck.check(body, PrivvalWire.Message.getDescriptor());
            envelope = PARSER.parseFrom(body);
        } catch (IOException e) {
            throw new UndecodableMessageException(
                    Reason.MALFORMED,
                    "message of " + body.length + " bytes is not valid protobuf: " + e.getMessage(),
                    e);
        }
        if (envelope.getSumCase() == SumCase.SUM_NOT_SET) {
            throw new UndecodableMessageException(
                    Reason.UNKNOWN_MESSAGE, "message of " + body.length + " bytes contains no known request or reply");
        }
        return envelope;
    }

    static UndecodableMessageException wrongDirection(PrivvalWire.Message envelope, String expected) {
        return new UndecodableMessageException(
                Reason.WRONG_DIRECTION, envelope.getSumCase() + " was received where a " + expected + " was expected");
    }

    /**
     * Rejects messages that decoders read in different ways. If a known field has the wrong wire type, the Java decoder
     * treats it as unknown and continues with the value zero, where Go fails. If a field occurs twice, some decoders
     * use the last one and some merge both. No node writes such messages, and a round must not silently read as 0.
     * Allocates almost nothing, however many unknown fields there are.
     */
    static final class WireCheck {
        private WireCheck() {}

        /** @throws IOException if the bytes are not protobuf at all; not every such case is detected here */
        static void check(byte[] body, Descriptor type) throws IOException, UndecodableMessageException {
            check(CodedInputStream.newInstance(body), type);
        }

        private static void check(CodedInputStream in, Descriptor type)
                throws IOException, UndecodableMessageException {
            Set<Object> seen = new HashSet<>();
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
                if (field == null) {
                    if (!in.skipField(tag)) {
                        throw malformed("end-group tag without a matching start-group tag in " + type.getName());
                    }
                    continue;
                }
                if (WireFormat.getTagWireType(tag) != field.getLiteType().getWireType()) {
                    throw malformed("field " + field.getName() + " of " + type.getName() + " has the wrong wire type");
                }
                if (!seen.add(field.getContainingOneof() == null ? field : field.getContainingOneof())) {
                    throw malformed("field " + field.getName() + " of " + type.getName() + " is repeated or conflicts"
                            + " with another field");
                }
                if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                    int outerLimit = in.pushLimit(in.readRawVarint32());
                    check(in, field.getMessageType());
                    in.popLimit(outerLimit);
                } else {
                    in.skipField(tag);
                }
            }
        }

        private static UndecodableMessageException malformed(String what) {
            return new UndecodableMessageException(Reason.MALFORMED, what);
        }
    }

    /** Encodes and decodes fields that votes and proposals share. */
    static final class WireFields {
        private WireFields() {}

        /** Writes a block id as Go does: nil is a block id with an empty part set header. */
        static PrivvalWire.BlockId toWire(BlockId blockId) {
            return PrivvalWire.BlockId.newBuilder()
                    .setHash(blockId.hash())
                    .setPartSetHeader(PrivvalWire.PartSetHeader.newBuilder()
                            // A uint32: the cast keeps the bits, and the sign of the Java int has no meaning.
                            .setTotal((int) blockId.partsTotal())
                            .setHash(blockId.partsHash()))
                    .build();
        }

        static BlockId fromWire(PrivvalWire.BlockId wire) {
            PrivvalWire.PartSetHeader parts = wire.getPartSetHeader();
            return new BlockId(wire.getHash(), Integer.toUnsignedLong(parts.getTotal()), parts.getHash());
        }

        /** @param present whether the field is present: an absent one is Go's zero time, an empty one the Unix epoch */
        static Instant timestamp(boolean present, Timestamp wire) throws UndecodableMessageException {
            if (!present) {
                return GoTime.ZERO;
            }
            return GoTime.fromWire(wire)
                    .orElseThrow(() -> new UndecodableMessageException(
                            Reason.TIMESTAMP_OUT_OF_RANGE,
                            "timestamp of " + wire.getSeconds() + " s and " + wire.getNanos() + " ns is out of range"));
        }
    }
}
