package io.raftkms.protocol.privval;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/**
 * The kinds of raw bytes that Celestia nodes request. No other kind is signed. New kinds appear only with a new
 * Celestia release, and are added here only after a review of what a signature over them authorizes.
 */
public enum CelestiaPayload {
    /**
     * The proposer's announcement of its block: one length-prefixed protobuf message. The fields are not checked, so
     * that a new field does not cause the validator to miss proposals.
     */
    COMPACT_BLOCK("compactBlock") {
        @Override
        public Optional<String> fault(ByteString bytes) {
            return isDelimitedMessage(bytes)
                    ? Optional.empty()
                    : Optional.of("are not a single length-prefixed" + " message");
        }
    },

    /** A promise to store a Fibre blob: seven fields of fixed length. */
    PAYMENT_PROMISE("fibre/pp:v0") {
        @Override
        public Optional<String> fault(ByteString bytes) {
            return bytes.size() == PROMISE_BYTES
                    ? Optional.empty()
                    : Optional.of("have a length of " + bytes.size() + ", not " + PROMISE_BYTES);
        }
    },

    /** Binds the TLS key of a Fibre server to the validator: a fixed text and a DER sequence. */
    TLS_IDENTITY("celestia-fibre-tls-v1") {
        @Override
        public Optional<String> fault(ByteString bytes) {
            if (!bytes.startsWith(TLS_PREFIX)) {
                return Optional.of("do not begin with " + TLS_PREFIX.toStringUtf8());
            }
            ByteString binding = bytes.substring(TLS_PREFIX.size());
            return binding.size() <= MAX_DER_BYTES && isDerSequence(binding)
                    ? Optional.empty()
                    : Optional.of(
                            "do not contain a DER sequence of at most " + MAX_DER_BYTES + " bytes after the prefix");
        }
    };

    private static final int PROMISE_BYTES = 125;
    private static final int MAX_DER_BYTES = 4_096;
    private static final ByteString TLS_PREFIX = ByteString.copyFromUtf8("celestia-fibre-tls:");
    private static final int DER_SEQUENCE = 0x30;
    private static final int DER_LONG_FORM = 0x80;

    private final String uniqueId;

    CelestiaPayload(String uniqueId) {
        this.uniqueId = uniqueId;
    }

    /** The id in the request, which is signed with the bytes. */
    public String uniqueId() {
        return uniqueId;
    }

    /**
     * Returns the problem with the bytes, worded as the end of a sentence, or empty if they are valid for this kind.
     */
    public abstract Optional<String> fault(ByteString bytes);

    /** @throws java.util.NoSuchElementException if no kind has this id */
    public static CelestiaPayload of(String uniqueId) {
        return Arrays.stream(values())
                .filter(known -> known.uniqueId.equals(uniqueId))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isDelimitedMessage(ByteString bytes) {
        CodedInputStream in = bytes.newCodedInput();
        try {
            int length = in.readRawVarint32();
            if (length <= 0 || length != bytes.size() - in.getTotalBytesRead()) {
                return false;
            }
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (!in.skipField(tag)) {
                    return false;
                }
            }
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** Whether the bytes are one sequence whose length is written in the only way that DER allows. */
    private static boolean isDerSequence(ByteString bytes) {
        if (bytes.size() < 2 || bytes.byteAt(0) != DER_SEQUENCE) {
            return false;
        }
        int first = Byte.toUnsignedInt(bytes.byteAt(1));
        if (first < DER_LONG_FORM) {
            return first == bytes.size() - 2;
        }
        int digits = first - DER_LONG_FORM;
        int content = bytes.size() - 2 - digits;
        int shortest = content < DER_LONG_FORM ? 0 : content < 1 << Byte.SIZE ? 1 : 2;
        if (content < 0 || digits != shortest || digits == 0) {
            return false;
        }
        int length = 0;
        for (int i = 0; i < digits; i++) {
            length = length << Byte.SIZE | Byte.toUnsignedInt(bytes.byteAt(2 + i));
        }
        return length == content;
    }
}
