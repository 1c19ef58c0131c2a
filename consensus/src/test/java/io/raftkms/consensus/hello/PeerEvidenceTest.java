package io.raftkms.consensus.hello;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberStart;
import io.raftkms.consensus.hello.HelloMessages.DurableState;
import io.raftkms.consensus.hello.HelloMessages.HelloFacts;
import io.raftkms.consensus.hello.HelloRule.HelloReason;
import io.raftkms.consensus.hello.HelloRule.HelloVerdict;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.consensus.storage.LogPosition;
import io.raftkms.consensus.storage.PeersStore;
import io.raftkms.consensus.storage.RunRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a member records about other members, and what it must not record. */
class PeerEvidenceTest {
    private static final String CLUSTER = "c1";
    private static final MemberId SELF = new MemberId("a", "000000000000000a");
    private static final MemberId JOINER = new MemberId("d", "000000000000000d");
    private static final String OWN_START = "a1".repeat(16);
    private static final String START = "d1".repeat(16);
    private static final String OTHER_START = "d2".repeat(16);
    private static final MemberStart FIRST = new MemberStart(JOINER, START);
    private static final MemberStart SECOND = new MemberStart(JOINER, OTHER_START);
    private static final MembershipRole.Found FOUND = new MembershipRole.Found(MembershipRole.VOTER, true);

    @TempDir
    Path home;

    private PeersStore peers;
    private Duration now = Duration.ofHours(1);
    private PeerEvidence evidence;

    @BeforeEach
    void form() throws Exception {
        DataDirectory directory = new DataDirectory(Files.createDirectories(home.resolve("data")));
        RunRecord run = new RunRecord(SELF, 1, OWN_START, false, Optional.empty(), 0);
        peers = PeersStore.open(directory, run, (fault, detail, cause) -> {
            throw new AssertionError(fault.name() + ": " + detail, cause);
        });
        peers.updateDurably(file -> file.formedWith(Map.of(SELF, OWN_START)));
        evidence = new PeerEvidence(peers, () -> now.toNanos());
    }

    /**
     * The leader that wrote the entry may be partitioned and its entry truncated. The joining member may then be added
     * again.
     */
    @Test
    void doesNotRecordAnUncommittedMembership() {
        for (MembershipRole place : new MembershipRole[] {MembershipRole.VOTER, MembershipRole.LISTENER}) {
            evidence.accepted(joiner(), new MembershipRole.Found(place, false));
        }

        assertThat(peers.current().hasListed(JOINER)).isFalse();
        assertThat(HelloRule.judge(CLUSTER, peers.current(), MembershipRole.ABSENT, joiner()))
                .isInstanceOf(HelloVerdict.Accept.class);
    }

    /** A new leader truncates entry 452, and the power fails before the entries that replace it are on disk. */
    @Test
    void acceptsAMemberWhoseUncommittedEntriesWereTruncatedAfterItsStart() throws Exception {
        evidence.accepted(started(1, new LogPosition(17, 452)).get(), FOUND);

        assertThat(verdictOn(started(2, new LogPosition(17, 451))))
                .isInstanceOf(HelloVerdict.AcceptUnlessPreviousStartRuns.class);
        assertThat(votedTerm()).isEqualTo(17);
    }

    @Test
    void refusesAMemberThatLostAnEntryWhichItReportedAsCommitted() throws Exception {
        OwnFacts first = started(1, new LogPosition(17, 452));
        first.forced(new DurableState(17, Optional.of(new LogPosition(17, 452))));
        evidence.accepted(first.get(), FOUND);

        assertThat(verdictOn(started(2, new LogPosition(17, 451))))
                .isInstanceOfSatisfying(
                        HelloVerdict.Refuse.class,
                        refuse -> assertThat(refuse.reason()).isEqualTo(HelloReason.LOG_OLD));
    }

    /** The facts of a formed member that starts with this end of its log. */
    private OwnFacts started(int number, LogPosition end) throws Exception {
        DataDirectory directory = new DataDirectory(Files.createDirectories(home.resolve("start-" + number)));
        PeersStore own = PeersStore.open(
                directory, new RunRecord(JOINER, 1, START, false, Optional.empty(), 0), (fault, detail, cause) -> {
                    throw new AssertionError(fault.name() + ": " + detail, cause);
                });
        own.updateDurably(file -> file.formedWith(Map.of(JOINER, START)));
        RunRecord run = new RunRecord(JOINER, number, number == 1 ? START : OTHER_START, false, Optional.empty(), 0);
        return new OwnFacts(new Identity(CLUSTER, JOINER), run, own, new DurableState(end.term(), Optional.of(end)));
    }

    private HelloVerdict verdictOn(OwnFacts member) {
        return HelloRule.judge(CLUSTER, peers.current(), MembershipRole.VOTER, member.get());
    }

    @Test
    void recordsACommittedMembershipPermanently() {
        evidence.accepted(joiner(), new MembershipRole.Found(MembershipRole.VOTER, false));
        evidence.accepted(joiner(), new MembershipRole.Found(MembershipRole.VOTER, true));
        evidence.accepted(joiner(), new MembershipRole.Found(MembershipRole.ABSENT, true));

        assertThat(peers.current().hasListed(JOINER)).isTrue();
        assertThat(HelloRule.judge(CLUSTER, peers.current(), MembershipRole.ABSENT, joiner()))
                .isInstanceOfSatisfying(
                        HelloVerdict.Refuse.class,
                        refused -> assertThat(refused.reason()).isEqualTo(HelloReason.REPLACED));
    }

    @Test
    void recordsAcknowledgementsOfAKnownStart() {
        evidence.accepted(joiner(), FOUND);
        evidence.acknowledged(FIRST, new LogPosition(3, 8));
        evidence.acknowledged(FIRST, new LogPosition(3, 7));

        evidence.saveEvidence();

        assertThat(forced()).hasValue(new LogPosition(3, 8));
    }

    @Test
    void recordsVotesOfAKnownStart() {
        evidence.accepted(joiner(), FOUND);

        evidence.voted(FIRST, 7);
        evidence.voted(FIRST, 6);
        evidence.saveEvidence();

        assertThat(votedTerm()).isEqualTo(7);
        assertThat(forced()).isEmpty();
    }

    @Test
    void collectsTheNewestAcknowledgementsFirst() {
        evidence.accepted(joiner(), FOUND);
        evidence.setAcknowledgementSource(() -> evidence.acknowledged(FIRST, new LogPosition(3, 9)));

        evidence.saveEvidence();

        assertThat(forced()).hasValue(new LogPosition(3, 9));
    }

    @Test
    void recordsAnAcknowledgementLongAfterTheLastGreeting() {
        evidence.accepted(joiner(), FOUND);
        now = now.plusMinutes(1);

        evidence.acknowledged(FIRST, new LogPosition(3, 8));
        evidence.saveEvidence();

        assertThat(forced()).hasValue(new LogPosition(3, 8));
    }

    /** A newer start takes part in Raft while its greeting, and older greetings before it, wait for a slow disk. */
    @Test
    void acceptsAStartWhoseRepliesHaveOvertakenItsGreeting() throws Exception {
        HelloFacts first = started(1, new LogPosition(3, 5)).get();
        evidence.accepted(first, FOUND);
        evidence.acknowledged(FIRST, new LogPosition(3, 7));

        evidence.accepted(first, FOUND);
        evidence.acknowledged(SECOND, new LogPosition(4, 9));
        evidence.voted(SECOND, 4);
        evidence.saveEvidence();

        assertThat(forced()).hasValue(new LogPosition(3, 7));
        assertThat(verdictOn(started(2, new LogPosition(3, 7))))
                .isInstanceOf(HelloVerdict.AcceptUnlessPreviousStartRuns.class);
    }

    @Test
    void refusesARestoredStartWhoseRepliesHaveOvertakenItsGreeting() throws Exception {
        evidence.accepted(started(1, new LogPosition(3, 5)).get(), FOUND);
        evidence.acknowledged(FIRST, new LogPosition(3, 7));

        evidence.acknowledged(SECOND, new LogPosition(3, 9));
        evidence.saveEvidence();

        assertThat(verdictOn(started(2, new LogPosition(3, 6))))
                .isInstanceOfSatisfying(
                        HelloVerdict.Refuse.class,
                        refuse -> assertThat(refuse.reason()).isEqualTo(HelloReason.LOG_OLD));
    }

    @Test
    void holdsAMemberOfThePreviousReleaseToItsRepliesWhileItGreets() {
        MemberStart unnamed = new MemberStart(JOINER, MemberStart.UNNAMED);
        evidence.accepted(joiner(), FOUND);

        evidence.acknowledged(unnamed, new LogPosition(3, 7));
        now = now.plusSeconds(2);
        evidence.acknowledged(unnamed, new LogPosition(3, 8));
        evidence.saveEvidence();

        assertThat(forced()).hasValue(new LogPosition(3, 7));
    }

    /** The member has returned to the previous release. */
    @Test
    void doesNotAttributeAnUnnamedReplyToAStartThatNamesItself() {
        evidence.accepted(joiner(), FOUND);
        evidence.acknowledged(FIRST, new LogPosition(3, 7));

        evidence.acknowledged(new MemberStart(JOINER, MemberStart.UNNAMED), new LogPosition(3, 8));
        evidence.saveEvidence();

        assertThat(forced()).hasValue(new LogPosition(3, 7));
    }

    @Test
    void doesNotAttributeAcknowledgementsToALaterStart() {
        evidence.accepted(joiner(), FOUND);
        evidence.acknowledged(FIRST, new LogPosition(3, 7));
        evidence.accepted(joiner(OTHER_START), FOUND);

        evidence.saveEvidence();

        assertThat(forced()).isEmpty();
    }

    /** Its port is blocked, or the other one has an old address for it. */
    @Test
    void noticesAMemberThatAnswersButDoesNotCall() {
        evidence.answered(joiner());
        assertThat(evidence.membersUnableToCall())
                .as("it may still be connecting")
                .isEmpty();

        now = now.plusSeconds(9);
        assertThat(evidence.membersUnableToCall()).as("it may be gone").isEmpty();
        evidence.answered(joiner());
        assertThat(evidence.membersUnableToCall()).containsExactly(JOINER);
        evidence.reachedBy(JOINER);

        assertThat(evidence.membersUnableToCall()).isEmpty();
    }

    private long votedTerm() {
        return peers.current().known(JOINER).orElseThrow().voteTerm();
    }

    private Optional<LogPosition> forced() {
        return peers.current().known(JOINER).orElseThrow().forced();
    }

    private static HelloFacts joiner() {
        return joiner(START);
    }

    private static HelloFacts joiner(String start) {
        return new HelloFacts(
                CLUSTER, JOINER, START, 1, start, true, true, Map.of(), DurableState.NOTHING, DurableState.NOTHING);
    }
}
