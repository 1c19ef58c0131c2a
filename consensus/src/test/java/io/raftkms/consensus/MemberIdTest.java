package io.raftkms.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberIdTest {
    private static final String NONCE = "0123456789abcdef";

    @ParameterizedTest
    @ValueSource(strings = {"a", "-", "abcdefghijklmnopqrstuvwxyz-01234", "56789"})
    void takesNamesOfLowerCaseLettersDigitsAndHyphens(String name) {
        assertThat(MemberId.parse(name + "#" + NONCE).name()).isEqualTo(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "A", "a b", "a\n", "a_b", "a.b", "\u00e4", "abcdefghijklmnopqrstuvwxyz-012345"})
    void refusesOtherNames(String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new MemberId(name, NONCE))
                .withMessageStartingWith("member name");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0123456789abcde", "0123456789abcdef0", "0123456789abcdeF", "g123456789abcdef"})
    void refusesANonceThatIsNotSixteenLowerCaseHexDigits(String nonce) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new MemberId("a", nonce))
                .withMessageStartingWith("member nonce");
    }
}
