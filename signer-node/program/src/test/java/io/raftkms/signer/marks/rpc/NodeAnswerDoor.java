package io.raftkms.signer.marks.rpc;

import io.raftkms.signer.fuzz.Refusal;
import java.io.IOException;
import java.util.HashMap;

/** Gives tests access to the parser of answers from a validator node's RPC, for any bytes. */
public final class NodeAnswerDoor {
    private NodeAnswerDoor() {}

    public static void answer(byte[] body) throws Exception {
        Refusal.orResult(IOException.class, () -> TestRpc.answer(200, body).status("chain-1"));
        Refusal.orResult(IOException.class, () -> TestRpc.answer(200, body).commit("chain-1", 1));
        Refusal.orResult(IOException.class, () -> TestRpc.answer(200, body).consensusState());
        Refusal.orResult(IOException.class, () -> TestRpc.answer(200, body).validators(new HashMap<>()));
        Refusal.orResult(IOException.class, () -> TestRpc.answer(500, body));
        Refusal.orResult(IOException.class, () -> ProposalEvents.proposed(ProposalEvents.answer(body)));
    }
}
