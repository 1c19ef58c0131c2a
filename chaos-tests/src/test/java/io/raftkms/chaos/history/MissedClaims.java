package io.raftkms.chaos.history;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** {@link Check#TRUTH}: after all that a history has done, {@code chain missed} accounts for each height of its record once. */
final class MissedClaims {
    private MissedClaims() {}

    static void check(Operator operator) throws Exception {
        for (Validator validator : operator.validators()) {
            if (validator.custody != Custody.INSIDE) {
                continue;
            }
            Reply reply = operator.shell()
                    .run(operator.anyMember(), "chain missed " + validator.id() + " --json")
                    .required();
            JsonNode report = new ObjectMapper()
                    .readTree(reply.text().substring(reply.text().indexOf('{')));
            long missed = report.path("missed").asLong();
            long accounted = report.path("voted").asLong()
                    + report.path("outside").asLong()
                    + missed
                    + blocksIn(report, "not_seen");
            if (missed != blocksIn(report, "block") || accounted != length(report.path("heights"))) {
                throw new Finding.Fatal(Check.TRUTH, "the missed blocks do not add up", reply.text());
            }
            operator.journal().count("records of missed blocks");
        }
    }

    private static long blocksIn(JsonNode report, String kind) {
        return Site.each(report.path("rows"))
                .filter(row -> row.path("kind").asString().equals(kind))
                .mapToLong(MissedClaims::length)
                .sum();
    }

    private static long length(JsonNode range) {
        return range.isNull()
                ? 0
                : range.path("to").asLong() - range.path("from").asLong() + 1;
    }
}
