package io.raftkms.signer.service.metrics;

import io.raftkms.consensus.rule.RefusalReason;
import io.raftkms.signer.service.report.ChainState;
import io.raftkms.signer.signing.SigningPhase;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.link.RequestOutcome;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The text of docs/metrics.md: what {@code /metrics} shows, from {@link MetricFamily}. */
final class MetricsPage {
    private MetricsPage() {}

    static String text() {
        StringBuilder page = new StringBuilder("""
                # Metrics

                <!-- Generated from MetricFamily; MetricsPageTest compares. -->

                Every member serves these for Prometheus at `/metrics`, on the address of
                [`[http] listen`](configuration.md#http). Names, types and labels stay the same from release to release.

                ## Alerts and dashboard

                | file | use |
                |---|---|
                | [raftkms.rules.yml](../deploy/prometheus/raftkms.rules.yml) | alerts, each with what to do |
                | [prometheus.yml](../deploy/prometheus/prometheus.yml) | example that scrapes three members |
                | [raftkms.json](../deploy/grafana/raftkms.json) | dashboard to import into Grafana |

                The alerts take the members of one Prometheus job for one cluster. So give each cluster its own job,
                with a name that begins with `raftkms`. To see all of this run, start
                [a trial in containers](docker.md#a-trial-with-monitoring).

                An alert about signing has the label `chain`, and no chain raises an alert about the whole cluster.
                A chain is expected to sign while a member has it in its configuration, and its key is enrolled and
                not sealed. A key that is paused and has not signed here yet is being prepared. The rules record the
                chains that are expected to sign as `raftkms:chain_in_use`.

                ## List

                | metric | type | labels | meaning |
                |---|---|---|---|
                """);
        families(page, false);
        page.append("""

                ## Of a relay

                A [relay](relay.md) serves these. Its job needs a name that begins with `relay`.

                | metric | type | labels | meaning |
                |---|---|---|---|
                """);
        families(page, true);
        page.append("""

                ## Labels

                | label | values |
                |---|---|
                | `chain` | chain id |
                | `member` | name of a member |
                | `validator` | address of a validator node, as in `raftkms.toml`; on a member also `relay:NAME` |
                | `address` | address of a consensus key, in hexadecimal |
                | `kind` | `proposal`, `prevote`, `precommit`, `public_key`, `ping`, `raw` |
                | `runtime` | `native`, `jvm` |
                | `code` | the [code of a reason](reasons.md) |
                """);
        row(page, "`outcome`", words(RequestOutcome.values(), MetricsPage::word));
        row(page, "`reason`", words(RefusalReason.values(), MetricsPage::word));
        row(page, "`phase`", words(SigningPhase.values(), SigningPhase::text));
        row(
                page,
                "`state`",
                "of a link: " + words(LinkState.values(), LinkState::text) + "; of a [chain](status.md): "
                        + words(ChainState.values(), ChainState::word));
        return page.toString();
    }

    private static void families(StringBuilder page, boolean ofRelay) {
        for (MetricFamily family : MetricFamily.values()) {
            if (family.isOfRelay() == ofRelay) {
                String type = family.type().text();
                row(page, quoted(List.of(family.metricName())), type, quoted(family.labels()), family.help());
            }
        }
    }

    private static void row(StringBuilder page, String... cells) {
        page.append("| ").append(String.join(" | ", cells)).append(" |\n");
    }

    private static <T> String words(T[] values, Function<T, String> word) {
        return quoted(Arrays.stream(values).map(word).toList());
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static String quoted(List<String> words) {
        return words.stream().map(word -> "`" + word + "`").collect(Collectors.joining(", "));
    }
}
