package io.raftkms.consensus.hello;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.hello.HelloExchange.FormationStep;
import io.raftkms.consensus.hello.HelloMessages.HelloFacts;
import io.raftkms.consensus.hello.HelloMessages.HelloReply;
import io.raftkms.consensus.hello.HelloRule.HelloVerdict;
import io.raftkms.consensus.storage.PeersFile;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Makes {@link FormationStep} available to tests in other packages. */
public final class FormationDecisions {
    private FormationDecisions() {}

    /** The kind of next step. */
    public enum Kind {
        WAIT,
        COUNT,
        FORM
    }

    /**
     * @param count empty for {@link Kind#WAIT}
     */
    public record Next(Kind kind, Map<MemberId, String> count) {}

    /** The answer of another member. */
    public record Heard(HelloVerdict verdict, HelloFacts facts) {}

    /** The next step of an unformed member that was not created to join. */
    public static Next next(PeersFile own, Set<MemberId> others, Set<MemberId> voters, Map<MemberId, Heard> heard) {
        Map<MemberId, HelloReply> answers = new HashMap<>();
        heard.forEach((member, answer) -> answers.put(member, new HelloReply(answer.verdict(), answer.facts())));
        FormationStep step = FormationStep.of(own, false, others, voters, answers);
        if (step instanceof FormationStep.Count count) {
            return new Next(Kind.COUNT, count.count());
        }
        return step instanceof FormationStep.Form form
                ? new Next(Kind.FORM, form.count())
                : new Next(Kind.WAIT, Map.of());
    }
}
