package io.raftkms.signer.daemon.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.FreeReport;
import io.raftkms.signer.admin.api.FreeRequest;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.daemon.TestParts;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GuessCommandsTest {
    private static final String CHAIN = "chain-1";
    private static final long RUN = 8;
    private static final long DEAD = 7;

    private final FakeMember member = new FakeMember();
    private final KeyId key = new KeyId(CHAIN, new RecordedKey(1).publicKey());
    private final Set<Guess> unsigned = new HashSet<>();
    private final GuessCommands commands = new GuessCommands(
            member,
            TestParts.ledgerCommands(member, null, () -> List.of(key)),
            RUN,
            (one, guess) -> unsigned.contains(guess));

    @BeforeEach
    void leadAKeyThatSigned() {
        member.lead(1);
        member.commitAtOnce();
        member.commit(new Command.Enrol(key, new Enrolment.NewChain(1)));
        member.commit(new Command.Reserve(key, new Reservation(at(Step.PREVOTE), vote(Step.PREVOTE))));
        member.commit(new Command.FinalizeUpgrade(3));
    }

    @Test
    void aGuessOfADeadRunIsFreedIfItWasNotSigned() {
        unsigned.add(guessed(FakeMember.SELF.toString(), DEAD));

        FreeReport report = free();

        assertThat(report.freed()).containsExactly(new LedgerReport.Mark(5, 0, "precommit"));
        assertThat(member.ledger().key(key).orElseThrow().guesses()).isEmpty();
        assertThat(free().freed()).isEmpty();
    }

    @Test
    void aGuessThatMayHaveBeenSignedStays() {
        guessed(FakeMember.SELF.toString(), DEAD);

        assertRefused("5/0/precommit was guessed by member " + FakeMember.SELF + ", which may have signed");
    }

    @Test
    void onlyTheMemberThatGuessedCanFree() {
        unsigned.add(guessed(FakeMember.B.toString(), DEAD));

        assertRefused("on that member");
    }

    @Test
    void aFollowerNamesTheCommandThatMakesItLead() {
        unsigned.add(guessed(FakeMember.SELF.toString(), DEAD));
        member.follow(FakeMember.B, 2);

        assertRefused("not the leader");
        assertThatThrownBy(this::free)
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refused -> assertThat(refused.failures().get(0).advice().remedies())
                                .containsExactly(Remedy.run("cluster transfer").with("--to", "a")));
    }

    /** It returns its guesses by itself. */
    @Test
    void guessesOfThePresentRunAreLeftAlone() {
        guessed(FakeMember.SELF.toString(), RUN);

        assertRefused("returns the guess");
    }

    private Guess guessed(String by, long run) {
        Guess guess = new Guess(at(Step.PRECOMMIT), by, run, 3);
        member.commit(new Command.Guess(key, guess, vote(Step.PRECOMMIT)));
        return guess;
    }

    private FreeReport free() {
        return commands.free(new FreeRequest(CHAIN, null)).join();
    }

    private void assertRefused(String why) {
        assertThatThrownBy(this::free)
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("RK-2512")
                .hasMessageContaining(why);
    }

    private static HeightRoundStep at(Step step) {
        return new HeightRoundStep(5, 0, step);
    }

    private static ByteString vote(Step step) {
        byte[] hash = new byte[32];
        BlockId block = new BlockId(ByteString.copyFrom(hash), 1, ByteString.copyFrom(hash));
        return SignBytes.vote(CHAIN, new Vote(step.messageType(), 5, 0, block, Instant.EPOCH, ByteString.EMPTY));
    }
}
