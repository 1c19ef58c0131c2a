package io.raftkms.signer.signing.leader;

import com.google.protobuf.ByteString;

/** Reads the replies that members send each other, for tests that intercept them. */
public final class ForwardedReplies {
    private ForwardedReplies() {}

    /** The signature in a signed reply. */
    public static ByteString signature(byte[] reply) {
        try {
            return ((SignatureResult.Signed) ForwardCodec.decodeResult(reply)).signature();
        } catch (ForwardFormatException e) {
            throw new AssertionError(e);
        }
    }

    /** Whether a reply contains a signature. */
    public static boolean isSigned(byte[] reply) {
        try {
            return ForwardCodec.decodeResult(reply) instanceof SignatureResult.Signed;
        } catch (ForwardFormatException e) {
            throw new AssertionError(e);
        }
    }
}
