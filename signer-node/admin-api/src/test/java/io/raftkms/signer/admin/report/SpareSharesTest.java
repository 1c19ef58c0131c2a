package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpareSharesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2 | a b c x                   |   | true  | true
            2 | a b c x:down              | c | true  | true
            3 | a b c d:down x:down       | c | true  | true
            2 | a b w:witness x:empty     |   | true  | true
            2 | a b w:witness x:old       |   | true  | true
            3 | a b c x:witness,down      |   | true  | true
            2 | a:whole b:whole x:down    |   | true  | true
            3 | a b c x                   |   | false | true
            3 | a b c x:deaf              |   | false | true
            2 | a b w:witness x:down      |   | false | true
            2 | a b w:witness x           | b | false | true
            3 | a b c:empty x:down        |   | false | true
            3 | a b c:old x               |   | false | false
            """)
    void decidesWhetherXMayLeave(int threshold, String members, String successor, boolean plain, boolean withOption) {
        assertThat(allows(threshold, members, new RemoveMemberRequest("x", successor, false)))
                .isEqualTo(plain);
        assertThat(allows(threshold, members, new RemoveMemberRequest("x", successor, true)))
                .isEqualTo(withOption);
    }

    private static boolean allows(int threshold, String members, RemoveMemberRequest request) {
        try {
            SpareShares.require(SampleShares.of(threshold, members), request);
            return true;
        } catch (CommandException refused) {
            assertThat(refused.failures().get(0).code()).isEqualTo(MessageCode.SHARES_TOO_FEW);
            return false;
        }
    }
}
