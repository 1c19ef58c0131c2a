package io.raftkms.signer.admin.report;

import java.util.List;

/** Builds a {@link RelayReport}. What a test leaves out is empty or absent. */
public final class RelayReportBuilder {
    private final String name;
    private final String address;
    private final String version;
    private long heardMs;
    private String certificateUntil;
    private List<LinkFacts> links = List.of();
    private List<ProbedPort> unreachable = List.of();
    private List<String> warnings = List.of();

    public RelayReportBuilder(String name, String address, String version) {
        this.name = name;
        this.address = address;
        this.version = version;
    }

    public RelayReportBuilder heardMs(long heardMs) {
        this.heardMs = heardMs;
        return this;
    }

    public RelayReportBuilder certificateUntil(String certificateUntil) {
        this.certificateUntil = certificateUntil;
        return this;
    }

    public RelayReportBuilder links(List<LinkFacts> links) {
        this.links = links;
        return this;
    }

    public RelayReportBuilder warnings(List<String> warnings) {
        this.warnings = warnings;
        return this;
    }

    public RelayReportBuilder unreachable(List<ProbedPort> unreachable) {
        this.unreachable = unreachable;
        return this;
    }

    public RelayReport build() {
        return new RelayReport(
                name,
                address,
                version,
                heardMs,
                certificateUntil,
                links,
                warnings,
                null,
                null,
                links.stream().map(LinkFacts::chainId).distinct().toList(),
                null,
                null,
                unreachable);
    }
}
