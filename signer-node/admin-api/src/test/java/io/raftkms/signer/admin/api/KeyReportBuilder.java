package io.raftkms.signer.admin.api;

import java.util.List;

/** Builds a {@link KeyReport}. What a test leaves out is empty or absent. */
public final class KeyReportBuilder {
    private final String chainId;
    private final String keyType;
    private final String publicKey;
    private final String address;
    private String enrolment;
    private LedgerReport.Mark mark;
    private int reservations;
    private String state;
    private Long pausedFrom;
    private LedgerReport.Lowered lowering;
    private Boolean unconfirmed;
    private List<LedgerReport.Guessed> guesses = List.of();

    public KeyReportBuilder(String chainId, String keyType, String publicKey, String address) {
        this.chainId = chainId;
        this.keyType = keyType;
        this.publicKey = publicKey;
        this.address = address;
    }

    public KeyReportBuilder enrolment(String enrolment) {
        this.enrolment = enrolment;
        return this;
    }

    public KeyReportBuilder mark(LedgerReport.Mark mark) {
        this.mark = mark;
        return this;
    }

    public KeyReportBuilder reservations(int reservations) {
        this.reservations = reservations;
        return this;
    }

    public KeyReportBuilder state(String state) {
        this.state = state;
        return this;
    }

    public KeyReportBuilder pausedFrom(Long pausedFrom) {
        this.pausedFrom = pausedFrom;
        return this;
    }

    public KeyReportBuilder lowering(LedgerReport.Lowered lowering) {
        this.lowering = lowering;
        return this;
    }

    public KeyReportBuilder unconfirmed(Boolean unconfirmed) {
        this.unconfirmed = unconfirmed;
        return this;
    }

    public KeyReportBuilder guesses(List<LedgerReport.Guessed> guesses) {
        this.guesses = guesses;
        return this;
    }

    public KeyReport build() {
        return new KeyReport(
                chainId,
                keyType,
                publicKey,
                address,
                enrolment,
                mark,
                reservations,
                state,
                pausedFrom,
                lowering,
                unconfirmed,
                guesses,
                null,
                null,
                null,
                null,
                null);
    }
}
