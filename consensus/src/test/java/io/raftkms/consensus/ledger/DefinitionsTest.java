package io.raftkms.consensus.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The ledger keeps definitions without reading them, and takes a new one only in the place of the one that it names. */
class DefinitionsTest {
    private static final ByteString FIRST = ByteString.copyFromUtf8("first");
    private static final ByteString SECOND = ByteString.copyFromUtf8("second");

    private LedgerState state = LedgerState.EMPTY;
    private long index;

    @Test
    void takesADefinitionOnlyInThePlaceOfThePresentOne() {
        apply(new Command.FinalizeUpgrade(4));

        assertThat(apply(new Command.Define("chain.a", 0, FIRST))).isEqualTo(new Answer.Defined(true));
        assertThat(apply(new Command.Define("chain.a", 0, SECOND))).isEqualTo(new Answer.Defined(false));
        assertThat(apply(new Command.Define("chain.a", 0, FIRST))).isEqualTo(new Answer.Defined(true));
        assertThat(state.definitions().values()).containsExactly(new Definition("chain.a", 2, FIRST));
        assertThat(apply(new Command.Define("chain.a", 2, SECOND))).isEqualTo(new Answer.Defined(true));
        assertThat(state.definitions().values()).containsExactly(new Definition("chain.a", 5, SECOND));
    }

    @Test
    void refusesADefinitionBeforeTheUpgradeAndWhenItIsFull() {
        assertThat(apply(new Command.Define("chain.a", 0, FIRST))).isInstanceOf(Answer.Refused.class);
        apply(new Command.FinalizeUpgrade(4));
        for (int i = 0; i < Definition.MAX_COUNT; i++) {
            apply(new Command.Define("chain." + i, 0, FIRST));
        }

        assertThat(apply(new Command.Define("chain.a", 0, FIRST))).isInstanceOf(Answer.Refused.class);
        assertThat(apply(new Command.Define("chain.0", 3, SECOND))).isEqualTo(new Answer.Defined(true));
    }

    @Test
    void longestDefinitionSurvivesTheEncodingOfEntryAndState() throws UnknownEntryException {
        apply(new Command.FinalizeUpgrade(4));
        LedgerState before = state;
        Command longest = new Command.Define("c".repeat(64), 0, ByteString.copyFrom(new byte[Definition.MAX_BYTES]));
        apply(longest);

        assertThat(CommandCodec.decode(CommandCodec.encode(longest)).command()).isEqualTo(longest);
        assertThat(LedgerState.decode(state.encoded())).isEqualTo(state).isNotEqualTo(before);
        assertThatThrownBy(() -> new Entry(3, longest)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void refusesInvalidNamesSizesAndIndexes() {
        ByteString tooLong = ByteString.copyFrom(new byte[Definition.MAX_BYTES + 1]);

        assertThatIllegalArgumentException().isThrownBy(() -> new Definition("../a", 1, FIRST));
        assertThatIllegalArgumentException().isThrownBy(() -> new Definition("a", 0, FIRST));
        assertThatIllegalArgumentException().isThrownBy(() -> new Definition("a", 1, ByteString.EMPTY));
        assertThatIllegalArgumentException().isThrownBy(() -> new Command.Define("a", 0, tooLong));
        assertThatIllegalArgumentException().isThrownBy(() -> new Command.Define("a", -1, FIRST));
    }

    @Test
    void aStateHoldsNoDefinitionsBeforeVersionFourOrBeyondTheLimit() {
        List<Definition> tooMany = IntStream.rangeClosed(0, Definition.MAX_COUNT)
                .mapToObj(i -> new Definition("chain." + i, 1, FIRST))
                .toList();
        List<Definition> one = tooMany.subList(0, 1);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> state.withVersion(3).withDefinitions(one));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> state.withVersion(4).withDefinitions(tooMany));
    }

    @Test
    void printsTheNameOfADefinitionWithoutItsContent() {
        for (Object value : List.of(new Definition("chain.a", 7, FIRST), new Command.Define("chain.a", 7, FIRST))) {
            assertThat(value.toString()).contains("chain.a", "7").doesNotContain(FIRST.toStringUtf8());
        }
    }

    private Answer apply(Command command) {
        Transition next = state.apply(new Entry(command.firstVersion(), command), ++index);
        state = next.next();
        return next.answer();
    }
}
