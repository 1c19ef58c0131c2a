package io.raftkms.protocol.privval;

import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Writes the length prefix of a message. {@link DelimitedReader} reads it. */
public final class Delimited {
    private Delimited() {}

    /** Returns the varint length and the body in one array, so that one write sends both. */
    public static byte[] frame(byte[] body) {
        byte[] frame = new byte[CodedOutputStream.computeUInt32SizeNoTag(body.length) + body.length];
        CodedOutputStream out = CodedOutputStream.newInstance(frame);
        try {
            out.writeUInt32NoTag(body.length);
            out.writeRawBytes(body);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the message to an array of the computed size", e);
        }
        out.checkNoSpaceLeft();
        return frame;
    }
}
