package io.raftkms.signer.marks.plan;

import static org.assertj.core.api.Assertions.assertThat;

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

        assertThat(rule(1, OLD, null, KEY.closed()).plan()).isInstanceOf(Plan.Refuse.class);
        assertThat(rule(1, OLD, reservation.withRemoved(true), KEY.closed()).plan())
                .isInstanceOf(Plan.Refuse.class);
        assertThat(rule(1, changed, reservation, KEY.closed()).report().wanted())
                .isEqualTo(changed.withId("new"));
    }

    @Test
    void aPreparedOrPausedKeyIsNotEnrolled() {
        assertThat(rule(1, OLD, null).plan()).isEqualTo(new Plan.Done());
        assertThat(rule(1, OLD, null, KEY.with(Optional.of(new Pause(OptionalLong.empty()))))
                        .plan())
                .isInstanceOf(Plan.Refuse.class);
    }

    @Test
    void aCorrectedInitialHeightRaisesTheMarkButNeverLowersIt() {
        KeyState enrolled = KeyState.enrolled(NEW.key(), new Enrolment.NewChain(50));
        ChainDefinition removed = OLD.withRemoved(true);

        assertThat(rule(50, removed, NEW, KEY.closed(), enrolled).plan()).isEqualTo(new Plan.Done());
        assertThat(rule(60, removed, NEW, KEY.closed(), enrolled).report().raises())
                .isTrue();
        assertThat(rule(40, removed, NEW, KEY.closed(), enrolled).plan()).isInstanceOf(Plan.Refuse.class);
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
