package io.raftkms.protocol.privval;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import com.google.protobuf.WireFormat;
import io.raftkms.protocol.privval.UndecodableMessageException.Reason;
import java.io.IOException;

/**
 * Reads and writes single protobuf fields by their numbers. Different forks use the same field number for different
 * purposes, so their additions cannot be part of the common schema. This class is as strict as {@link Envelope}: a
 * field that is read must have the right wire type, and occur at most once.
 */
public final class Fields {
    private Fields() {}

    /**
     * Reads bytes, text or a message; empty if absent.
     *
     * @param path the field numbers, from the outermost message to the field itself
     */
    public static ByteString bytes(ByteString message, int... path) throws UndecodableMessageException {
        ByteString found = message;
        for (int number : path) {
            ByteString value =
                    find(found, number, WireFormat.WIRETYPE_LENGTH_DELIMITED).value();
            found = value.isEmpty() ? value : value.substring(varintSize(value));
        }
        return found;
    }

    /** Reads a varint; 0 if absent. */
    public static long number(ByteString message, int number) throws UndecodableMessageException {
        ByteString value = find(message, number, WireFormat.WIRETYPE_VARINT).value();
        try {
            return value.isEmpty() ? 0 : value.newCodedInput().readRawVarint64();
        } catch (IOException e) {
            throw notProtobuf(e);
        }
    }

    /** Writes a field of bytes, text or a message, even if it is empty. Concatenated fields are a message. */
    public static ByteString of(int number, ByteString value) {
        return write(number, Field.newBuilder().addLengthDelimited(value));
    }

    /** Writes a varint field; nothing for 0. */
    public static ByteString of(int number, long value) {
        return value == 0 ? ByteString.EMPTY : write(number, Field.newBuilder().addVarint(value));
    }

    /**
     * Appends fields to a message within a message.
     *
     * @throws IllegalArgumentException if {@code message} is not protobuf
     */
    public static ByteString append(ByteString message, ByteString fields, int... path) {
        try {
            return append(message, fields, path, 0);
        } catch (UndecodableMessageException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static ByteString append(ByteString message, ByteString fields, int[] path, int depth)
            throws UndecodableMessageException {
        if (depth == path.length) {
            return message.concat(fields);
        }
        Found inner = find(message, path[depth], WireFormat.WIRETYPE_LENGTH_DELIMITED);
        return message.substring(0, inner.start())
                .concat(of(path[depth], append(bytes(message, path[depth]), fields, path, depth + 1)))
                .concat(message.substring(inner.end()));
    }

    /** @param value the bytes of the field after the tag; empty if the field is absent */
    private record Found(int start, int end, ByteString value) {}

    private static Found find(ByteString message, int number, int wireType) throws UndecodableMessageException {
        Found found = new Found(message.size(), message.size(), ByteString.EMPTY);
        CodedInputStream in = message.newCodedInput();
        try {
            while (!in.isAtEnd()) {
                int start = in.getTotalBytesRead();
                int tag = in.readTag();
                int afterTag = in.getTotalBytesRead();
                if (!in.skipField(tag)) {
                    throw new UndecodableMessageException(
                            Reason.MALFORMED, "end-group tag without a matching" + " start-group tag");
                }
                if (WireFormat.getTagFieldNumber(tag) == number) {
                    if (WireFormat.getTagWireType(tag) != wireType
                            || !found.value().isEmpty()) {
                        throw new UndecodableMessageException(
                                Reason.MALFORMED, "field " + number + " is repeated or has the wrong wire type");
                    }
                    int end = in.getTotalBytesRead();
                    found = new Found(start, end, message.substring(afterTag, end));
                }
            }
        } catch (IOException e) {
            throw notProtobuf(e);
        }
        return found;
    }

    private static int varintSize(ByteString bytes) {
        int size = 1;
        while (bytes.byteAt(size - 1) < 0) {
            size++;
        }
        return size;
    }

    private static ByteString write(int number, Field.Builder field) {
        return UnknownFieldSet.newBuilder()
                .addField(number, field.build())
                .build()
                .toByteString();
    }

    private static UndecodableMessageException notProtobuf(IOException cause) {
        return new UndecodableMessageException(Reason.MALFORMED, "not valid protobuf: " + cause.getMessage(), cause);
    }
}
