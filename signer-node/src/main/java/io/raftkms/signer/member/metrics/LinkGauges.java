package io.raftkms.signer.member.metrics;

import io.raftkms.signer.member.metrics.SignerMetrics.Readings;
import io.raftkms.signer.member.signing.LinkStatus;
import io.raftkms.signer.member.signing.LinkStatus.LinkState;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/** Reads the gauges about links that members and relays both have. */
public final class LinkGauges {
    private LinkGauges() {}

    /** The number of links for each chain and state, also if it is 0. */
    public static void states(List<LinkStatus> links, Readings readings) {
        links.stream()
                .collect(Collectors.groupingBy(
                        link -> link.id().chainId(), Collectors.mapping(LinkStatus::state, Collectors.toList())))
                .forEach((chain, now) -> {
                    for (LinkState state : LinkState.values()) {
                        readings.add(Collections.frequency(now, state), chain, state.text());
                    }
                });
    }

    /** The number of links for each chain and code of an error that some link has. */
    public static void errors(List<LinkStatus> links, Readings readings) {
        links.stream()
                .flatMap(link -> link
                        .error()
                        .map(error -> List.of(link.id().chainId(), error.code().word()))
                        .stream())
                .collect(Collectors.groupingBy(labels -> labels, Collectors.counting()))
                .forEach((labels, count) -> readings.add(count, labels.get(0), labels.get(1)));
    }
}
