package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Problem;
import java.util.List;
import java.util.Map;

/** Builds a {@link MemberFacts}. What a test leaves out is empty or absent. */
public final class MemberFactsBuilder {
    private static final long UPTIME_MS = 3_600_000;

    private final String version;
    private List<LinkFacts> links = List.of();
    private List<MemberFacts.Key> keys = List.of();
    private MemberFacts.Disk disk;
    private MemberPlace place;
    private MemberFacts.Certificate certificate;
    private List<String> commits;
    private Long timeMs;
    private List<String> warnings = List.of();
    private ReachFacts reach = new ReachFacts(UPTIME_MS, UPTIME_MS, Map.of(), List.of(), List.of());
    private List<ProblemReport> problems = List.of();
    private String follows;
    private List<RelayReport> relays = List.of();
    private String httpListen;
    private String configuration;
    private ChainFacts chains;
    private List<StoredKeyFacts> stored = List.of();

    public MemberFactsBuilder(String version) {
        this.version = version;
    }

    public MemberFactsBuilder links(List<LinkFacts> links) {
        this.links = links;
        return this;
    }

    public MemberFactsBuilder keys(List<MemberFacts.Key> keys) {
        this.keys = keys;
        return this;
    }

    public MemberFactsBuilder disk(MemberFacts.Disk disk) {
        this.disk = disk;
        return this;
    }

    public MemberFactsBuilder place(MemberPlace place) {
        this.place = place;
        return this;
    }

    public MemberFactsBuilder certificate(MemberFacts.Certificate certificate) {
        this.certificate = certificate;
        return this;
    }

    public MemberFactsBuilder commits(List<String> commits) {
        this.commits = commits;
        return this;
    }

    public MemberFactsBuilder timeMs(Long timeMs) {
        this.timeMs = timeMs;
        return this;
    }

    public MemberFactsBuilder warnings(List<String> warnings) {
        this.warnings = warnings;
        return this;
    }

    public MemberFactsBuilder follows(String follows) {
        this.follows = follows;
        return this;
    }

    public MemberFactsBuilder relays(List<RelayReport> relays) {
        this.relays = relays;
        return this;
    }

    public MemberFactsBuilder configuration(String configuration) {
        this.configuration = configuration;
        return this;
    }

    public MemberFactsBuilder chains(ChainFacts chains) {
        this.chains = chains;
        return this;
    }

    public MemberFactsBuilder stored(List<StoredKeyFacts> stored) {
        this.stored = stored;
        return this;
    }

    public MemberFactsBuilder httpListen(String httpListen) {
        this.httpListen = httpListen;
        return this;
    }

    public MemberFactsBuilder reach(ReachFacts value) {
        reach = value;
        return this;
    }

    public MemberFactsBuilder problems(List<Problem> found) {
        problems = found.stream().map(ProblemReport::of).toList();
        return this;
    }

    public MemberFacts build() {
        return new MemberFacts(
                version,
                links,
                keys,
                disk,
                place,
                certificate,
                commits,
                timeMs,
                warnings,
                follows,
                relays,
                configuration,
                chains,
                stored,
                httpListen,
                null,
                reach,
                null,
                problems);
    }
}
