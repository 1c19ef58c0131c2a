package io.raftkms.signer.marks.exit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.RenameRequest;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class RenameRuleTest {
    private static final ChainDefinition OLD = new ChainDraft(
                    "old", new RecordedKey(1).publicKey().hex(), null)
            .validators(List.of("tcp://127.0.0.1:1"))
            .definition();
    private static final ChainDefinition NEW = OLD.withId("new");
    private static final KeyState KEY = KeyState.enrolled(OLD.key(), new Enrolment.NewChain(1));

    @Test
    void onlyItsOwnSealLetsARenameContinue() {
        ChainDefinition reservation = rule(1, OLD, null, KEY).report().reservation();
        ChainDefinition changed = new ChainDraft(OLD).guessVotes(true).definition();

        assertRefused(rule(1, OLD, null, KEY.closed()));
        assertRefused(rule(1, OLD, reservation.withRemoved(true), KEY.closed()));
        assertThat(rule(1, changed, reservation, KEY.closed()).report().wanted())
                .isEqualTo(changed.withId("new"));
    }

    @Test
    void aPreparedOrPausedKeyIsNotEnrolled() {
        assertThat(rule(1, OLD, null).change()).isEqualTo(RenameRule.Change.NONE);
        assertRefused(rule(1, OLD, null, KEY.with(Optional.of(new Pause(OptionalLong.empty())))));
    }

    @Test
    void aCorrectedInitialHeightRaisesTheMarkButNeverLowersIt() {
        KeyState enrolled = KeyState.enrolled(NEW.key(), new Enrolment.NewChain(50));
        ChainDefinition removed = OLD.withRemoved(true);

        assertThat(rule(50, removed, NEW, KEY.closed(), enrolled).change()).isEqualTo(RenameRule.Change.NONE);
        assertThat(rule(60, removed, NEW, KEY.closed(), enrolled).report().raises())
                .isTrue();
        assertRefused(rule(40, removed, NEW, KEY.closed(), enrolled));
    }

    private static void assertRefused(RenameRule rule) {
        assertThatThrownBy(rule::change)
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refused -> assertThat(refused.failures().getFirst().code())
                                .isEqualTo(MessageCode.DEFINITION_REFUSED));
    }

    private static RenameRule rule(long initialHeight, ChainDefinition old, ChainDefinition present, KeyState... keys) {
        return new RenameRule(
                new RenameRequest("old", "new", initialHeight),
                old,
                Optional.ofNullable(present),
                false,
                List.of(keys));
    }
}
