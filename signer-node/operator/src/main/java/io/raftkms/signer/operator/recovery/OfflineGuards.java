package io.raftkms.signer.operator.recovery;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.marks.evidence.RpcProbe;
import io.raftkms.signer.marks.plan.ChainGuards;
import io.raftkms.signer.operator.rpc.ChainReading;
import java.time.Clock;
import java.util.function.Consumer;

/** Applies the planner's guards to a mark that includes a margin. No member runs, so the command reads the chain. */
public final class OfflineGuards {
    private final RpcAddresses nodes;
    private final Clock clock;
    private final Consumer<String> say;

    public OfflineGuards(RpcAddresses nodes, Clock clock, Consumer<String> say) {
        this.nodes = nodes;
        this.clock = clock;
        this.say = say;
    }

    /**
     * Refuses a mark below a signature of the key.
     *
     * @param next what to do once no other signer runs
     */
    public void requireAbove(KeyId key, HeightRoundStep mark, String next) {
        guards(key).requireNoSignatureAbove(mark, found -> Advice.of(next)).ifPresent(say);
    }

    /**
     * Warns of a mark that would halt the chain. Asks if there is a terminal.
     *
     * @param instead what to do if the chain waits for this validator
     */
    public void warnIfHaltedBelow(KeyId key, HeightRoundStep mark, String instead) {
        guards(key).haltBelow(mark).ifPresent(warning -> {
            say.accept("warning: " + warning.text() + (warning.halted() ? " " + instead : ""));
            if (System.console() != null) {
                ChainReading.askToAcceptHalt();
            }
        });
    }

    private ChainGuards guards(KeyId key) {
        return new ChainGuards(key, Arguments.usage(() -> RpcProbe.of(key, nodes, clock)), clock.instant());
    }
}
