package io.raftkms.signer.home.definitions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.Entry;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.NextKey;
import io.raftkms.signer.admin.api.ChainDraft;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The rows of the table of rotations in {@link ChainChanges}. */
class ChainChangesTest {
    private static final ChainDefinition CHAIN = new ChainDraft("c-1", key(1), null).definition();
    private static final ChainDefinition PENDING = rotating(CHAIN, 2);
    private static final ChainDefinition ROTATED = PENDING.rotated().orElseThrow();

    private LedgerState ledger = LedgerState.EMPTY;
    private long index;

    @Test
    void theKeyChangesOnlyToTheNextOneAndOnlyAfterTheSwitch() {
        enrol(CHAIN);
        refused("is defined with", ROTATED, PENDING);

        switchKeys();

        allowed(ROTATED, PENDING);
        refused("is defined with", ROTATED, CHAIN);
        refused("is defined with", new ChainDraft(ROTATED).key(key(2), 2).definition(), PENDING);
        refused("is defined with", CHAIN, ROTATED);
    }

    @Test
    void aRotationIsCancelledOnlyBeforeTheSwitch() {
        enrol(CHAIN);
        allowed(CHAIN, PENDING);

        switchKeys();

        refused("already switched", CHAIN, PENDING);
        refused("already switched", PENDING.withRemoved(true), PENDING);
        allowed(
                new ChainDraft(PENDING)
                        .network(Optional.of(Network.ofRawBytes()))
                        .definition(),
                PENDING);
    }

    @Test
    void aCancelledRotationBlocksNothingAndCanBeTakenUpAgain() {
        ChainDefinition cancelled = PENDING.cancelling(PENDING.next());
        ChainDefinition other = new ChainDraft("c-2", key(4), null).definition();
        enrol(CHAIN);

        allowed(cancelled, PENDING);
        allowed(PENDING, cancelled);
        allowed(rotating(cancelled, 3), cancelled);
        allowed(cancelled.withRemoved(true), cancelled);
        allowed(CHAIN, cancelled);
        refused("former key of c-1", rotating(other, 2), other, rotating(cancelled, 3));

        switchKeys();

        allowed(ROTATED, cancelled);
        refused("already switched", cancelled, PENDING);
        refused("already switched", CHAIN, cancelled);
        refused("already switched", rotating(cancelled, 3), cancelled);
    }

    @Test
    void aDefinitionWithoutACancelledKeyStaysReadableForTheLastRelease() {
        ChainDefinition cancelled = PENDING.cancelling(PENDING.next());

        assertThat(new String(AdminJson.bytes(PENDING), UTF_8)).doesNotContain("cancelled");
        assertThat(AdminJson.read(AdminJson.bytes(PENDING), ChainDefinition.class))
                .isEqualTo(PENDING);
        assertThat(AdminJson.read(AdminJson.bytes(cancelled), ChainDefinition.class))
                .isEqualTo(cancelled);
    }

    @Test
    void aCancellationThatTheSwitchHasOvertakenCanBeUndone() {
        enrol(CHAIN);
        switchKeys();

        allowed(PENDING, CHAIN);
    }

    @Test
    void aPendingRotationIsNeitherReplacedNorRemoved() {
        enrol(CHAIN);

        refused("is pending", rotating(CHAIN, 3), PENDING);
        refused("is pending", CHAIN.withRemoved(true), PENDING);
    }

    @Test
    void theNextKeyIsNew() {
        ChainDefinition other = new ChainDraft("c-2", key(3), null).definition();
        enrol(CHAIN);
        enrol(new ChainDraft("in-a-file", key(5), null).definition());
        allowed(PENDING, CHAIN, other);

        refused("former key of c-2", rotating(CHAIN, 3), CHAIN, other);
        refused("former key of c-2", rotating(CHAIN, 3), CHAIN, other.withRemoved(true));
        refused("former key of c-2", rotating(CHAIN, 4), CHAIN, rotating(other, 4));
        refused("former key of in-a-file", rotating(CHAIN, 5), CHAIN);
        switchKeys();
        refused("former key of c-1", rotating(ROTATED, 1), ROTATED);
    }

    @Test
    void aRemovedOrRecoveredChainMayHaveAnyKey() {
        allowed(PENDING);
        allowed(CHAIN, ROTATED.withRemoved(true));
    }

    @Test
    void aKeyChangesItsFormOnlyByItselfAndWithoutAChainInAFile() {
        ChainDefinition shared = new ChainDraft(CHAIN).key(CHAIN.publicKey(), 2).definition();
        enrol(CHAIN);
        allowed(shared, CHAIN);
        allowed(CHAIN, shared);
        refused("is defined with", new ChainDraft(shared).maxHeight(9L).definition(), CHAIN);
        refused(
                "is defined with",
                new ChainDraft(CHAIN).key(CHAIN.publicKey(), 3).definition(),
                shared);
        refused("is pending", new ChainDraft(PENDING).key(CHAIN.publicKey(), 2).definition(), PENDING);

        ChainDefinition other = new ChainDraft("c-2", CHAIN.publicKey(), null).definition();
        enrol(other);
        refused("c-2 uses the same key", shared, CHAIN);
        allowed(shared, CHAIN, other);
    }

    private void allowed(ChainDefinition wanted, ChainDefinition... present) {
        assertThatCode(() -> ChainChanges.requireAllowed(List.of(present), wanted, ledger))
                .doesNotThrowAnyException();
    }

    private void refused(String why, ChainDefinition wanted, ChainDefinition... present) {
        assertThatThrownBy(() -> ChainChanges.requireAllowed(List.of(present), wanted, ledger))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining(why);
    }

    private void switchKeys() {
        apply(new Command.Seal(CHAIN.key()));
        enrol(ROTATED);
    }

    private void enrol(ChainDefinition chain) {
        apply(new Command.Enrol(chain.key(), new Enrolment.Floor(HeightRoundStep.endOf(5), Optional.empty())));
    }

    private void apply(Command command) {
        ledger = ledger.apply(new Entry(1, command), ++index).next();
    }

    private static ChainDefinition rotating(ChainDefinition chain, int to) {
        return new ChainDraft(chain).next(new NextKey(key(to), null)).definition();
    }

    private static String key(int number) {
        return new RecordedKey(number).publicKey().hex();
    }
}
