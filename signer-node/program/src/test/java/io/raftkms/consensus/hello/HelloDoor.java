package io.raftkms.consensus.hello;

import io.raftkms.consensus.hello.HelloMessages.HelloFormatException;
import io.raftkms.signer.fuzz.Refusal;

/** Gives tests access to the decoders of hello messages, for any bytes. */
public final class HelloDoor {
    private HelloDoor() {}

    public static void request(byte[] bytes) throws Exception {
        Refusal.orResult(HelloFormatException.class, () -> HelloMessages.request(bytes));
    }

    public static void reply(byte[] bytes) throws Exception {
        Refusal.orResult(HelloFormatException.class, () -> HelloMessages.reply(bytes));
    }
}
