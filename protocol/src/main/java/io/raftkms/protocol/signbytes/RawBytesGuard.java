package io.raftkms.protocol.signbytes;

import com.google.protobuf.ByteString;
import java.util.Set;

/**
 * Prevents the consensus key from signing raw bytes that could be read as a vote, a proposal or an extension.
 *
 * <p>{@link #mayBeSignBytes} is the check for all raw bytes. {@link #looksCanonical} is a stricter check for raw bytes
 * with a fixed prefix, where it cannot reject valid bytes by chance. It deliberately uses no schema. Decoders skip
 * unknown fields, and some also skip known fields with the wrong wire type, so any well-formed protobuf message could
 * be read as an (odd) canonical message. Raw bytes therefore look canonical if any of the following is well-formed
 * protobuf:
 *
 * <ul>
 *   <li>the bytes that the length prefix covers, regardless of what follows them;
 *   <li>all bytes after the length prefix, regardless of the length that it states;
 *   <li>all the bytes.
 * </ul>
 *
 * <p>About one in seventy random strings of 32 bytes looks canonical.
 */
public final class RawBytesGuard {
    private static final int MAX_VARINT_BYTES = 10;
    private static final int WIRE_TYPE_MASK = 0b111;

    /** Field 1 as a varint or as bytes, and field 2 as a fixed number. */
    private static final Set<Integer> FIRST_TAGS = Set.of(0x08, 0x0a, 0x11);

    private final ByteString bytes;
    private final int end;
    private int position;

    private RawBytesGuard(ByteString bytes) {
        this.bytes = bytes;
        this.end = bytes.size();
    }

    /**
     * True if the bytes are, or in a fork with more fields could be, the sign bytes of a vote, a proposal or an
     * extension. A node verifies a signature against bytes that it has encoded itself. Such bytes are prefixed with
     * their exact length, and begin with the type, the extension or the height. Fewer than one in 100,000 random
     * strings of 32 bytes match.
     */
    public static boolean mayBeSignBytes(ByteString bytes) {
        RawBytesGuard prefixed = new RawBytesGuard(bytes);
        long length = prefixed.varint();
        ByteString body = bytes.substring(prefixed.position);
        if (length != body.size()) {
            return false;
        }
        return CanonicalMessage.parse(bytes).isPresent()
                || (!body.isEmpty() && FIRST_TAGS.contains((int) body.byteAt(0)) && isMessage(body));
    }

    /** True if a tolerant decoder could read the bytes as a canonical message; true in case of doubt. */
    public static boolean looksCanonical(ByteString bytes) {
        if (isMessage(bytes)) {
            return true;
        }
        RawBytesGuard prefixed = new RawBytesGuard(bytes);
        long length = prefixed.varint();
        if (length < 0) {
            return false;
        }
        ByteString rest = bytes.substring(prefixed.position);
        return isMessage(rest) || (length <= rest.size() && isMessage(rest.substring(0, (int) length)));
    }

    private static boolean isMessage(ByteString bytes) {
        RawBytesGuard guard = new RawBytesGuard(bytes);
        int openGroups = 0;
        while (guard.position < guard.end) {
            long tag = guard.varint();
            if (tag < 0) {
                return false;
            }
            int wireType = (int) tag & WIRE_TYPE_MASK;
            if (wireType == 3) {
                openGroups++;
            } else if (wireType == 4) {
                openGroups--;
            } else if (!guard.skip(wireType)) {
                return false;
            }
            if (openGroups < 0) {
                return false;
            }
        }
        return openGroups == 0;
    }

    private boolean skip(int wireType) {
        return switch (wireType) {
            case 0 -> varint() >= 0;
            case 1 -> advance(Long.BYTES);
            case 2 -> advance(varint());
            case 5 -> advance(Integer.BYTES);
            default -> false;
        };
    }

    private boolean advance(long count) {
        if (count < 0 || count > end - position) {
            return false;
        }
        position += (int) count;
        return true;
    }

    /**
     * Reads the low 32 bits of a varint, as the most tolerant decoders do for tags and lengths. Returns -1 if the bytes
     * end early or the varint has more than ten bytes.
     */
    private long varint() {
        long value = 0;
        for (int i = 0; i < MAX_VARINT_BYTES && position < end; i++) {
            byte next = bytes.byteAt(position++);
            value |= (long) (next & 0x7f) << (7 * i);
            if (next >= 0) {
                return value & 0xffff_ffffL;
            }
        }
        return -1;
    }
}
