package io.raftkms.signer.admin.report;

import io.raftkms.signer.signing.link.LinkReasons;
import io.raftkms.signer.signing.link.UnsignedRequests;
import io.raftkms.signer.signing.reason.ReasonCode;

/** Builds a {@link LinkFacts}. What a test leaves out is empty or absent. */
public final class LinkFactsBuilder {
    private final String chainId;
    private final String validator;
    private final String state;
    private long sinceSeconds;
    private long requests;
    private String lastAsked;
    private String lastError;
    private Double roundTripMs;
    private MemberFacts.Answers answers;
    private LinkReasons reasons = LinkReasons.NONE;

    public LinkFactsBuilder(String chainId, String validator, String state) {
        this.chainId = chainId;
        this.validator = validator;
        this.state = state;
    }

    public LinkFactsBuilder sinceSeconds(long sinceSeconds) {
        this.sinceSeconds = sinceSeconds;
        return this;
    }

    public LinkFactsBuilder requests(long requests) {
        this.requests = requests;
        return this;
    }

    public LinkFactsBuilder lastAsked(String lastAsked) {
        this.lastAsked = lastAsked;
        return this;
    }

    public LinkFactsBuilder lastError(String lastError) {
        this.lastError = lastError;
        return this;
    }

    public LinkFactsBuilder roundTripMs(Double roundTripMs) {
        this.roundTripMs = roundTripMs;
        return this;
    }

    public LinkFactsBuilder answers(MemberFacts.Answers answers) {
        this.answers = answers;
        return this;
    }

    public LinkFactsBuilder reasons(LinkReasons reasons) {
        this.reasons = reasons;
        return this;
    }

    /** Gives the failure in {@link #answers} this code. Call it after {@link #lastAsked}. */
    public LinkFactsBuilder because(ReasonCode code) {
        UnsignedRequests last = new UnsignedRequests(
                code.word(),
                answers.reason(),
                "vote",
                answers.refused(),
                answers.failures(),
                answers.failedMs(),
                lastAsked,
                null,
                false,
                null);
        return reasons(new LinkReasons(null, last, null, null));
    }

    public LinkFacts build() {
        return new LinkFacts(
                chainId,
                validator,
                state,
                sinceSeconds,
                requests,
                lastAsked,
                lastError,
                roundTripMs,
                answers,
                reasons,
                null);
    }
}
