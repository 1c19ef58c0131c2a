package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * The latest answers on the links of all members. Each answer has its age at the time of this report, so clocks of
 * different hosts are never compared.
 *
 * @param members a member that did not report has no answers, and null as its start
 */
public record AnswersReport(List<Member> members) {
    /**
     * @param start differs after every restart of the member; null if it did not report
     * @param terms the latest terms in which the member has heard a leader
     */
    public record Member(String name, String start, List<Answer> answers, List<Term> terms) {

        public Member(String name, String start, List<Answer> answers) {
            this(name, start, answers, List.of());
        }

        /** The same answers, each older by this much. */
        public Member aged(long micros) {
            return new Member(
                    name,
                    start,
                    answers.stream()
                            .map(one ->
                                    new Answer(one.number(), one.ageMicros() + micros, one.tookMicros(), one.signed()))
                            .toList(),
                    terms.stream()
                            .map(one -> new Term(one.term(), one.ageMicros() + micros))
                            .toList());
        }
    }

    /**
     * One answer to a vote or proposal.
     *
     * @param number position among the member's answers since its start, from 1
     * @param ageMicros how long ago it was given
     * @param tookMicros from the receipt of the whole request to the answer
     * @param signed false if the request got no answer
     */
    public record Answer(long number, long ageMicros, long tookMicros, boolean signed) {}

    /** @param ageMicros how long ago the member first heard the leader of this term */
    public record Term(long term, long ageMicros) {}
}
