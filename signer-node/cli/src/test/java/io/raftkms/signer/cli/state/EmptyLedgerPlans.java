package io.raftkms.signer.cli.state;

import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.cli.AdminAnswers;
import io.raftkms.signer.service.api.AdminJson;
import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.service.chain.RpcProbe;
import io.raftkms.signer.service.plan.Facts;
import io.raftkms.signer.service.plan.Intent;
import io.raftkms.signer.service.plan.PlanReport;
import io.raftkms.signer.service.plan.PlanRequest;
import io.raftkms.signer.service.plan.Planner;
import io.raftkms.signer.service.rpc.RpcAddresses;
import java.time.Clock;
import java.time.Instant;

/** Answers the plan route with the real planner, as a member does that has this key and has enrolled nothing. */
record EmptyLedgerPlans(ConsensusPublicKey publicKey) implements AdminAnswers.Computed {
    static final String PATH = AdminRoute.PLAN.path();

    @Override
    public PlanReport answer(byte[] body) {
        PlanRequest request = AdminJson.read(body, PlanRequest.class);
        Intent intent = request.intent(new KeyId(request.chainId(), publicKey));
        RpcProbe chain =
                RpcProbe.of(intent.key(), RpcAddresses.parse(request.nodes().rpc(), null), Clock.systemUTC());
        return PlanReport.of(intent, Planner.plan(intent, Facts.of(LedgerState.EMPTY, chain, Instant.EPOCH)));
    }
}
