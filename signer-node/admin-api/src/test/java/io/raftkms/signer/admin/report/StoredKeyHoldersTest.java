package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One key that no chain uses, and what the members a, b and c hold of it. */
class StoredKeyHoldersTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            whole whole whole   |
            whole device none   | c
            share nothing share | b
            whole deleted none  | c
            whole down deleted  |
            """)
    void warnsOfTheMembersThatAreKnownToLackTheKey(String held, String lacking) {
        StoredKeyHolders key = StoredKeyHolders.all(report(held)).get(0);

        assertThat(key.lacking()).isEqualTo(lacking == null ? List.of() : List.of(lacking));
        assertThat(key.warning().isPresent()).isEqualTo(lacking != null);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            whole none whole      |   | true
            whole whole whole     | b | true
            whole deleted whole   | b | true
            none none deleted     |   | true
            whole none down       | b | true
            whole none whole      | b | false
            none nothing whole    |   | false
            none down whole       |   | false
            deleted deleted whole |   | false
            """)
    void decidesWhetherCMayLeave(String held, String successor, boolean allowed) {
        List<MessageCode> refusals = new ArrayList<>();
        try {
            SpareShares.require(report(held), new RemoveMemberRequest("c", successor, false));
        } catch (CommandException refused) {
            refused.failures().forEach(failure -> refusals.add(failure.code()));
        }

        assertThat(refusals).isEqualTo(allowed ? List.of() : List.of(MessageCode.KEY_NOT_STORED));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            share share share   | false | false
            share share down    | false | false
            share share share   | true  | true
            share share nothing | false | true
            share share deleted | false | true
            """)
    void keepsAMemberWhoseShareIsStoredButNotOpen(String held, boolean allowNoSpare, boolean allowed) {
        List<MessageCode> refusals = new ArrayList<>();
        try {
            SpareShares.require(report(held), new RemoveMemberRequest("c", "b", allowNoSpare));
        } catch (CommandException refused) {
            refused.failures().forEach(failure -> refusals.add(failure.code()));
        }

        assertThat(refusals).isEqualTo(allowed ? List.of() : List.of(MessageCode.SHARES_TOO_FEW));
    }

    /** @param held {@link StoredKeyFacts#held}, or {@code none} or {@code down} */
    private static ClusterReport report(String held) {
        List<ClusterReport.Member> members = new ArrayList<>();
        for (String word : held.split(" ", -1)) {
            String name = "abc".substring(members.size(), members.size() + 1);
            List<StoredKeyFacts> stored = switch (word) {
                case "none" -> List.of();
                default -> List.of(new StoredKeyFacts("A6F4BC32", word, false));
            };
            MemberPlace place =
                    new MemberPlace(false, 57, 4, List.of(), false, null, null, null, null, List.of(), false);
            MemberFacts facts = new MemberFactsBuilder("1")
                    .place(place)
                    .follows("a")
                    .relays(null)
                    .stored(stored)
                    .build();
            boolean up = !word.equals("down");
            members.add(new ClusterReport.Member(
                    name, "0" + name, name + ":26670", "follower", up, null, 0L, up ? facts : null, false));
        }
        return new ClusterReport(
                true,
                null,
                null,
                "cluster-1",
                "a",
                "a",
                3,
                57,
                57,
                members,
                List.of(),
                List.of(),
                SampleHealth.HEALTHY,
                null);
    }
}
