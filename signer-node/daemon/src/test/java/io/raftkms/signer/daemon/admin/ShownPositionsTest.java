package io.raftkms.signer.daemon.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.ChainOrigin;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.ShownPosition.OfKey;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ShownPositionsTest {
    private static final OfKey NONE = new OfKey("c-1", "ab", null, null);
    private static final OfKey AT_99 =
            new OfKey("c-1", "ab", ShownPosition.of(HeightRoundStep.endOf(99), "old.json"), null);

    @Test
    void oneMemberOfAMajorityIsEnoughToKnowAPosition() {
        List<Optional<OfKey>> replies = List.of(Optional.of(NONE), Optional.empty(), Optional.of(AT_99));

        assertThat(ShownPositions.highestOfMajority(NONE, replies)).isEqualTo(AT_99);
    }

    @Test
    void horcruxOfAnOlderMemberIsNotHiddenByAnotherOrigin() {
        OfKey tmkms = NONE.from(new ChainOrigin(null, List.of(), false));
        OfKey horcrux = NONE.from(new ChainOrigin("/h/c-1_shard.json", List.of(), false));

        OfKey all = ShownPositions.highestOfMajority(
                tmkms, List.of(Optional.of(tmkms), Optional.of(ShownPositions.withImportBy("b", horcrux))));

        assertThat(all.history().importOf("b")).isPresent();
    }

    @Test
    void silenceOfHalfOfTheMembersIsNotTakenForNoPosition() {
        List<Optional<OfKey>> replies =
                List.of(Optional.of(NONE), Optional.of(NONE), Optional.empty(), Optional.empty());

        assertThatThrownBy(() -> ShownPositions.highestOfMajority(NONE, replies))
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refused -> assertThat(refused.failures().get(0).code()).isEqualTo(MessageCode.NO_LEADER));
    }
}
