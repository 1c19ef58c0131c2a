package io.raftkms.consensus.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The known entries are 300 in term 1 and 500 in term 3. */
class KnownLogTest {
    private final KnownLog known = new KnownLog(List.of(new LogPosition(3, 500), new LogPosition(1, 300)));

    @ParameterizedTest(name = "entry {0} of term {1}")
    @CsvSource({"0,0", "299,1", "300,1", "301,1", "301,2", "499,3", "500,3", "501,3", "501,9"})
    void acceptsEntriesThatFitTheKnownLog(long index, long term) {
        assertThatCode(() -> known.require(new LogPosition(term, index))).doesNotThrowAnyException();
    }

    @ParameterizedTest(name = "entry {0} of term {1}")
    @CsvSource({"299,2", "300,0", "300,2", "301,0", "301,4", "500,2", "500,4", "501,2"})
    void refusesWhatCannot(long index, long term) {
        MemberFaultException refusal =
                catchThrowableOfType(MemberFaultException.class, () -> known.require(new LogPosition(term, index)));

        assertThat(refusal.fault()).isEqualTo(MessageCode.WATERMARK_REGRESSION);
        assertThat(refusal)
                .hasMessageContaining("contains entry " + new LogPosition(term, index))
                .hasMessageContaining("logs differ");
        assertThat(refusal).hasMessageContaining("Never restore a member");
    }

    @Test
    void acceptsEverythingIfNothingIsKnown() {
        KnownLog nothing = new KnownLog(List.of());

        assertThat(nothing.lastIndex()).isEqualTo(-1);
        assertThatCode(() -> nothing.require(new LogPosition(7, 0))).doesNotThrowAnyException();
    }
}
