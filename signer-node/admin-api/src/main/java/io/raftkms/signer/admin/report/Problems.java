package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The one list of what is wrong in a report. A chain is listed if it has a [ChainJudge#concern]. So is every warning,
/// and a member that is unhealthy, unreachable or drained. The [Concern] of each decides its severity.
///
/// Procedures that take several steps:
///
/// | procedure   | is fine while                                              | is otherwise listed by              |
/// |-------------|------------------------------------------------------------|-------------------------------------|
/// | takeover    | every member has the key, and no node has gone silent      | [DefinedTroubles#ofPrepared]; once  |
/// |             |                                                            |   the key is enrolled, [ChainJudge] |
/// | recovery,   | never                                                      | [Inheritance]                       |
/// |   growth    |                                                            |                                     |
/// | replacement | the old and the new member both answer, and have every key | [SilentMember], [StatusWarnings]    |
/// | rotation    | the chain signs, every member can use the next key, and    | [DefinedTroubles#lacksNextKey], and |
/// |             |   RPC would show the switch                                |   the leader's warnings             |
/// | rename      | the old id signs                                           | [DefinedTroubles#ofPrepared]        |
/// | conversion  | the chain signs, and every member can use the form in the  | [StatusWarnings]                    |
/// |             |   definition                                               |                                     |
@NullMarked
final class Problems {
    /**
     * @param warning whether it is one of the {@link StatusWarnings}, which released scripts read
     * @param explained whether it only follows from another problem
     */
    record Entry(Problem problem, ProblemReport json, boolean warning, boolean explained) {}

    private final ClusterReport report;
    private final Assessment cluster;
    private final List<ChainStatus> chains;
    private final List<Entry> found = new ArrayList<>();

    /** What can explain a warning about a chain. */
    private final List<Problem> causes = new ArrayList<>();

    Problems(ClusterReport report, List<ChainStatus> chains) {
        this.report = report;
        this.chains = chains;
        this.cluster = report.assessment();
        List<Problem> reported =
                report.answering().stream().flatMap(this::reportedBy).toList();
        causes.addAll(reported);
        chains.stream()
                .filter(chain -> !chain.signs())
                .forEach(chain -> causes.add(chain.why()
                        .as(judge(chain.chainId())
                                .concern()
                                .map(Concern::severity)
                                .orElse(Verdict.OK))));
        chains.stream()
                .map(ChainStatus::chainId)
                .filter(id -> cluster.unfitStandbys(id) > 0)
                .forEach(id -> causes.add(
                        ProblemKind.STANDBY_UNFIT.seen("a standby is unfit").ofChain(id)));

        boolean led = report.isLed()
                || report.leading().filter(leader -> !leader.witness()).isPresent();
        Optional<Problem> fault = report.health().fault();
        fault.ifPresent(why -> {
            if (led) {
                add(why.ofMember(report.self()));
            } else {
                add(why, Concern.NO_LEADER, false);
            }
        });

        // An alarm of a second signer comes before all other warnings.
        reported.stream().filter(one -> one.code() == MessageCode.COPIED_KEY).forEach(this::add);
        // Without a leader, the fault of the cluster is the cause for every chain, and names the missing members.
        boolean explained = !led && fault.isPresent();
        chains.stream()
                .filter(chain -> !explained || chain.chainState() != ChainState.NO_LEADER)
                .forEach(this::ofChain);
        if (!explained) {
            Inheritance.growthWithoutImport(report, chains).ifPresent(why -> add(why, Concern.NOT_SIGNING, false));
            unreachable();
        }
        new StatusWarnings(report).all().forEach(warning -> add(warning, Concerns.ofWarning(warning, report), true));
        report.answering().forEach(this::ofMember);
        reported.stream().filter(one -> one.code() != MessageCode.COPIED_KEY).forEach(this::add);
        report.unusedKeys().forEach(this::ofUnusedKey);
        // Listed only in place of OK, because within seconds it usually ends or becomes a diagnosis.
        if (entries().allMatch(Entry::explained)) {
            cluster.connections().unproven().ifPresentOrElse(this::add, this::ofTolerance);
        }
    }

    /** In the order in which they were found. */
    Stream<Entry> entries() {
        return found.stream();
    }

    /** The causes, the worst first. */
    List<ProblemReport> all() {
        return entries()
                .filter(entry -> !entry.explained())
                .map(Entry::json)
                .sorted(Comparator.comparing(ProblemReport::severity).reversed())
                .toList();
    }

    private ChainJudge judge(String chainId) {
        return cluster.judge(chainId).orElseThrow();
    }

    /** The lines of {@link MemberFacts#commits} that have no other cause. A member's problems begin with the same, in order. */
    Stream<String> commitLines(ClusterReport.Member member) {
        List<String> lines = Objects.requireNonNullElse(member.facts().commits(), List.of());
        List<Problem> said = reportedBy(member).toList();
        return IntStream.range(0, lines.size())
                .filter(i -> i >= said.size() || !isExplained(said.get(i)))
                .mapToObj(lines::get);
    }

    private boolean isExplained(Problem warning) {
        Problem.Subject subject = warning.subject();
        if (warning.code() == ProblemKind.RELAY_SILENT) {
            // The line of a chain names the first of its relays.
            return causes.stream()
                    .filter(cause -> cause.code() == ProblemKind.RELAY_SILENT)
                    .flatMap(cause -> Stream.ofNullable(cause.subject().chain()))
                    .flatMap(chain -> judge(chain).evidence().links().stream().limit(1))
                    .anyMatch(link -> link.holder().name().equals(subject.relay()));
        }
        if (warning.code() == ProblemKind.CONNECTION && subject.member() != null) {
            return !cluster.connections().runs(subject.member());
        }
        Optional<ChainJudge> chain = Optional.ofNullable(subject.chain()).flatMap(cluster::judge);
        if (warning.code() == ProblemKind.SLOW_SIGNING) {
            return chain.filter(ChainJudge::blamesSigner).isPresent();
        }
        boolean rpcFails = chain.flatMap(judge -> judge.evidence().rpcTrouble()).isPresent();
        return causes.stream().anyMatch(cause -> Consequences.follows(warning, cause, rpcFails));
    }

    private void ofChain(ChainStatus chain) {
        ChainJudge judge = judge(chain.chainId());
        Optional<Concern> concern = judge.concern();
        if (concern.isPresent() && chain.signs()) {
            add(judge.jailTroubles().orElseThrow().alone().ofChain(chain.chainId()), concern.get(), false);
        } else if (concern.isPresent()) {
            ProblemReport json =
                    ProblemReport.of(chain.why(), concern.get(), chain.chainId(), chain.state(), judge.variant());
            found.add(new Entry(chain.why(), json, false, false));
        }
        // The line of a chain with several keys can be about another key.
        Inheritance inheritance = new Inheritance(report, judge.evidence());
        if (concern.filter(row -> row.severity() == Verdict.DOWN).isEmpty() && inheritance.isRecoveryUnfinished()) {
            Problem why = inheritance.why();
            add(why.with(inheritance.orGiveUp(why.advice())), Concern.NOT_SIGNING, false);
        }
    }

    /** A member that is silent for a drill needs no help, and the drill has its own warning. */
    private void unreachable() {
        List<String> drilled =
                cluster.connections().drill().map(MemberFacts.Drill::members).orElse(List.of());
        for (ClusterReport.Member member : report.members()) {
            if (member.facts() == null && !drilled.contains(member.name())) {
                add(new SilentMember(report, member).why().ofMember(member.name()));
            }
        }
    }

    private void ofMember(ClusterReport.Member member) {
        MemberFacts facts = member.facts();
        Consumer<Problem> own = problem -> add(problem.ofMember(member.name()));
        if (facts.drained()) {
            own.accept(ProblemKind.DRAINED.seen(
                    "it is drained, and does not lead",
                    "when maintenance is finished, run on its host: ",
                    Remedy.run("cluster undrain").onMember(member.name())));
        }
        if (facts.place() != null) {
            facts.place()
                    .drift()
                    .forEach(drift -> own.accept(
                            ProblemKind.CONFIGURATION.seen(drift, "correct its raftkms.toml before its next start")));
        }
        if (facts.outdatedJava() != null) {
            own.accept(ProblemKind.UPGRADE_UNFINISHED.seen(
                    facts.outdatedJava(),
                    Advice.of("while all other members are available, run systemctl restart raftkms on its host."
                                    + " Restart only one member at a time")
                            .then(Remedy.restartMember(member.name()))));
        }
    }

    private void ofUnusedKey(UnusedKey key) {
        if (chains.stream()
                .noneMatch(chain ->
                        chain.chainId().equals(key.chainId()) && chain.chainState() == ChainState.NOT_CONFIGURED)) {
            add(ChainState.NOT_CONFIGURED.seen(
                    "key " + key.address() + " is enrolled on chain " + key.chainId() + ", but no member has it",
                    "if the key is no longer in use, retire it: ",
                    key.retirement()));
        }
    }

    /** A member can answer for its status while Raft hangs there. No other check sees that. */
    private void ofTolerance() {
        Tolerance.Summary tolerance = report.tolerance();
        if (tolerance.mayFail() < 0 || !tolerance.neededNow().isEmpty()) {
            add(ProblemKind.NO_SPARE.seen(
                    tolerance.sentence(),
                    "check the members that are not available: ",
                    Remedy.run("cluster status").asOptional()));
        }
    }

    private void add(Problem problem) {
        add(problem, Concerns.ofWarning(problem, report), false);
    }

    private void add(Problem problem, Concern concern, boolean warning) {
        Problem complete = report.complete(problem);
        found.add(new Entry(complete, ProblemReport.of(complete, concern), warning, isExplained(problem)));
    }

    private Stream<Problem> reportedBy(ClusterReport.Member member) {
        return member.facts().problems().stream()
                .map(ProblemReport::problem)
                .map(one -> one.with(advice(one, member.name())).ofMember(member.name()));
    }

    /** A member's own advice has conditions that only the operator can check, so its steps are optional. */
    private static Advice advice(Problem reported, String member) {
        return reported.code() == MessageCode.CERTIFICATE_ENDS_SOON
                ? Advice.of(
                        "renew the certificate or replace the CA; see docs/members.md#renew-the-certificates. A renewal"
                                + " begins on the member's host with: ",
                        Remedy.run("cluster cert request").onMember(member))
                : reported.advice().map(Remedy::asOptional);
    }
}
