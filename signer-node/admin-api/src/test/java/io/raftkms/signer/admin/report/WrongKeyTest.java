package io.raftkms.signer.admin.report;

import static io.raftkms.signer.admin.report.ReportSketch.ADDRESS;
import static io.raftkms.signer.admin.report.ReportSketch.CHAIN;
import static io.raftkms.signer.admin.report.ReportSketch.KEY;
import static io.raftkms.signer.admin.report.ReportSketch.key;
import static io.raftkms.signer.admin.report.ReportSketch.link;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.KeyReportBuilder;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** What the status says about an enrolled key that may not be the validator's. */
@NullMarked
class WrongKeyTest {
    private static final String NODE = "tcp://127.0.0.1:27101";
    private static final String OTHER = new RecordedKey(2).publicKey().hex();
    private static final String RETIRE = "chain remove " + CHAIN + " --public-key " + KEY + " --retire";
    private static final LedgerReport.Mark MARK = new LedgerReport.Mark(10, 0, "precommit");

    private final ReportSketch cluster = new ReportSketch();

    WrongKeyTest() {
        enrol(0);
        cluster.links.add(link(NODE, null, null, null));
    }

    @Test
    void keyIsNamedUntilTheNodeAsksForAVote() {
        assertThat(cluster.line().cause()).contains(ADDRESS);
        assertThat(commands()).containsExactly(RETIRE);
        assertThat(cluster.steps()).noneMatch(step -> step.startsWith("chain remove"));

        cluster.links.set(0, link(NODE, "11/0/prevote", null, ReasonCode.UNCONFIRMED));

        assertThat(cluster.line().sentence()).doesNotContain(ADDRESS);
    }

    @Test
    void unconfirmedMarkDoesNotHideTheKey() {
        cluster.keys.set(
                0,
                new KeyReportBuilder(CHAIN, "ed25519", KEY, ADDRESS)
                        .mark(MARK)
                        .reservations(0)
                        .state("enrolled")
                        .unconfirmed(true)
                        .build());

        assertThat(cluster.line().chainState()).isEqualTo(ChainState.MARK_UNCONFIRMED);
        assertThat(cluster.line().next()).contains(ADDRESS).doesNotContain("nothing to do");
    }

    @Test
    void keyThatHasSignedOrIsInTheValidatorSetIsNotDoubted() {
        enrol(1);
        assertThat(cluster.line().sentence()).doesNotContain(ADDRESS);

        enrol(0);
        cluster.observe(10, false, 0.1, false);
        assertThat(cluster.line().sentence()).doesNotContain(ADDRESS);
    }

    @Test
    void replacedKeyMayBeRetiredAfterAQuestion() {
        replaceKeyFile();

        assertThat(cluster.line().chainState()).isEqualTo(ChainState.KEY_UNUSABLE);
        assertThat(commands()).containsExactly("reload", RETIRE);
        assertThat(cluster.steps()).isEmpty();
    }

    @Test
    void replacedKeyIsToBeRestoredIfItHasSignedOrIsInTheValidatorSet() {
        replaceKeyFile();
        enrol(1);
        assertThat(commands()).containsExactly("reload");

        enrol(0);
        cluster.observe(10, false, 0.1, false);
        assertThat(commands()).containsExactly("reload");
    }

    @Test
    void missingKeyStaysVisibleWhileAnotherSigns() {
        replaceKeyFile();
        cluster.keys.add(new KeyReportBuilder(CHAIN, "ed25519", OTHER, "0B")
                .mark(MARK)
                .reservations(3)
                .state("enrolled")
                .build());
        cluster.links.set(0, link(NODE, "10/0/precommit", 100L, null));

        assertThat(cluster.verdict()).isEqualTo(Verdict.DEGRADED);
        assertThat(commands()).containsExactly(RETIRE + " --yes");

        cluster.silent.add("c");
        assertThat(commands()).contains(RETIRE).doesNotContain(RETIRE + " --yes");

        cluster.silent.clear();
        enrol(1);
        assertThat(cluster.verdict()).isEqualTo(Verdict.DEGRADED);
        assertThat(commands()).containsExactly("reload");
    }

    private void enrol(int reservations) {
        cluster.keys.removeIf(key -> key.publicKey().equals(KEY));
        cluster.keys.add(0, key(MARK, reservations, "enrolled", false, false));
    }

    private void replaceKeyFile() {
        cluster.defined = false;
        cluster.inFile = true;
        cluster.held.set(0, new MemberFacts.Key(CHAIN, OTHER, true));
    }

    /** The advised commands about keys, optional or not. */
    private List<String> commands() {
        return cluster.report().overview().problems().stream()
                .flatMap(problem -> problem.remedies().stream())
                .map(step -> (String.join(" ", step.command()) + " " + String.join(" ", step.arguments())).strip())
                .filter(line -> line.matches("(chain remove|reload|doctor).*"))
                .distinct()
                .toList();
    }
}
