package io.raftkms.signer.signing.leader;

import io.raftkms.signer.fuzz.Refusal;
import java.util.Objects;

/** Gives tests access to the decoders of {@code Sign} calls between members, for any bytes. */
public final class ForwardDoor {
    private ForwardDoor() {}

    public static void request(byte[] bytes) throws Exception {
        Refusal.orResult(ForwardFormatException.class, () -> ForwardCodec.decodeRequest(bytes));
        Refusal.orResult(ForwardFormatException.class, () -> ForwardCodec.decodeRotationQuestion(bytes));
    }

    public static void reply(byte[] bytes) throws Exception {
        Refusal.orResult(ForwardFormatException.class, () -> ForwardCodec.decodeResult(bytes));
        Objects.requireNonNull(ForwardCodec.decodeRotation(bytes));
    }
}
