package io.raftkms.signer.cli.state;

import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.PlanReport;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.marks.evidence.RpcProbe;
import io.raftkms.signer.marks.plan.Facts;
import io.raftkms.signer.marks.plan.Gate;
import io.raftkms.signer.marks.plan.Intent;
import io.raftkms.signer.marks.plan.PlanMessages;
import io.raftkms.signer.program.AdminAnswers;
import java.time.Clock;
import java.time.Instant;

/** Answers the plan route with the real gate, as a member does that has this key and has enrolled nothing. */
record EmptyLedgerPlans(ConsensusPublicKey publicKey) implements AdminAnswers.Computed {
    static final String PATH = AdminRoute.PLAN.path();

    @Override
    public PlanReport answer(byte[] body) {
        PlanRequest request = AdminJson.read(body, PlanRequest.class);
        Intent intent = PlanMessages.intent(request, new KeyId(request.chainId(), publicKey));
        RpcProbe chain =
                RpcProbe.of(intent.key(), RpcAddresses.parse(request.nodes().rpc(), null), Clock.systemUTC());
        return PlanMessages.report(Gate.plan(intent, Facts.of(LedgerState.EMPTY, chain, Instant.EPOCH)));
    }
}
