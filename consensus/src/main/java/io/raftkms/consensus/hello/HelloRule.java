package io.raftkms.consensus.hello;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.hello.HelloMessages.HelloFacts;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.LogPosition;
import io.raftkms.consensus.storage.PeerRecord;
import io.raftkms.consensus.storage.PeersFile;
import java.util.Optional;

/// Decides whether another member may run. The verdict is a pure function of this member's records and the facts that
/// the other member reports. The first matching row applies; "it" is the other member. A member is _formed_ once Raft
/// may run on it. A member is _counted_ if it took part in forming the cluster.
///
/// This member's records against the reported facts:
///
/// | #  | condition                                                                 | verdict                         |
/// |----|---------------------------------------------------------------------------|---------------------------------|
/// | 1  | the other member names a different cluster                                | refuse OTHER_CLUSTER            |
/// | 2  | its removal is known to be committed                                      | refuse REPLACED                 |
/// | 3  | it is not in the membership, and either used to be a member or was not    | refuse REPLACED                 |
/// |    | created to join                                                           |                                 |
/// | 4  | this member is not formed itself, so it has no records                    | accept                          |
/// | 5  | its first start id differs from the one with which it was counted or seen | refuse BEGUN_ANEW               |
/// | 6  | the same start was already accepted                                       | accept (*)                      |
/// | 7  | a start with the same number but a different id was accepted              | refuse TWIN_START               |
/// | 8  | a start with a higher number was accepted                                 | refuse NEWER_START              |
/// | 9  | it was formed before, but now reports that it is not                      | refuse FORMED_BEFORE            |
/// | 10 | it once acknowledged more entries than its log had at this start          | refuse LOG_OLD                  |
/// | 11 | it once reported a higher term than its Raft vote file had at this start  | refuse VOTE_OLD                 |
/// | 12 | an earlier start was accepted                                             | accept unless the earlier start |
/// |    |                                                                           | still answers (*)               |
/// | 13 | no start of it was seen yet                                               | accept (*)                      |
///
/// (*) If it reports that it is not formed, and this member did not count it:
///
/// | # | role in the membership                                               | verdict                             |
/// |---|----------------------------------------------------------------------|-------------------------------------|
/// | 1 | listener: an empty log does no harm, because it only has to catch up | accept, it joins                    |
/// | 2 | never had a role, and was created to join: it must be running before | accept, it joins                    |
/// |   | it can be added                                                      |                                     |
/// | 3 | voter, and this member has counted others or the other member was    | refuse BEGUN_ANEW: it must have run |
/// |   | created to join                                                      | before in order to become a voter   |
/// | 4 | voter, and this member joined after the formation: the other member  | not yet                             |
/// |   | may be the last one to form                                          |                                     |
/// | 5 | unknown                                                              | not yet                             |
public final class HelloRule {
    private HelloRule() {}

    /**
     * @param clusterId the cluster id of this member
     * @param own the records of this member
     * @param place the role of the other member
     * @param told the facts that the other member reports; its certificate has already confirmed its id
     */
    public static HelloVerdict judge(String clusterId, PeersFile own, MembershipRole place, HelloFacts told) {
        if (!told.clusterId().equals(clusterId)) {
            return refuse(HelloReason.OTHER_CLUSTER, "expected cluster " + clusterId);
        }
        boolean gone = switch (place) {
            case REMOVED -> true;
            case ABSENT -> own.hasListed(told.member()) || !told.joins();
            case VOTER, LISTENER, UNKNOWN -> false;
        };
        if (gone) {
            return refuse(HelloReason.REPLACED, "the membership does not include " + told.member());
        }
        if (!own.formed()) {
            return HelloVerdict.Accept.PLAIN;
        }
        Optional<String> first = own.firstStartOf(told.member());
        if (first.isPresent() && !first.get().equals(told.firstStartId())) {
            return refuse(
                    HelloReason.BEGUN_ANEW,
                    "the recorded first start id is " + first.get() + ", not " + told.firstStartId());
        }
        HelloVerdict verdict =
                own.known(told.member()).map(known -> judgeStart(known, told)).orElse(HelloVerdict.Accept.PLAIN);
        boolean uncounted = !told.formed() && !own.counted().containsKey(told.member());
        if (!uncounted) {
            return verdict;
        }
        return switch (verdict) {
            case HelloVerdict.Accept _ -> joining(new HelloVerdict.Accept(true), own, place, told);
            case HelloVerdict.AcceptUnlessPreviousStartRuns _ ->
                joining(new HelloVerdict.AcceptUnlessPreviousStartRuns(true), own, place, told);
            case HelloVerdict.NotYet _, HelloVerdict.Refuse _ -> verdict;
        };
    }

    /** @param ifJoins the verdict if the other member may join */
    private static HelloVerdict joining(HelloVerdict ifJoins, PeersFile own, MembershipRole place, HelloFacts told) {
        boolean ran = told.joins() || !own.counted().isEmpty();
        return switch (place) {
            case LISTENER, ABSENT -> ifJoins;
            case VOTER ->
                ran ? refuse(HelloReason.BEGUN_ANEW, "the member is already a voter") : new HelloVerdict.NotYet();
            case UNKNOWN, REMOVED -> new HelloVerdict.NotYet();
        };
    }

    private static HelloVerdict judgeStart(PeerRecord known, HelloFacts told) {
        if (told.startId().equals(known.startId())) {
            return HelloVerdict.Accept.PLAIN;
        }
        String seen = "the last known start number is " + known.startNumber() + ", and the member now reports start"
                + " number " + told.startNumber();
        if (told.startNumber() == known.startNumber()) {
            return refuse(HelloReason.TWIN_START, seen);
        }
        if (told.startNumber() < known.startNumber()) {
            return refuse(HelloReason.NEWER_START, seen);
        }
        if (known.formed() && !told.formed()) {
            return refuse(HelloReason.FORMED_BEFORE, seen);
        }
        if (endsBefore(told.begun().end(), known.forced())) {
            return refuse(
                    HelloReason.LOG_OLD,
                    "entry " + known.forced().orElseThrow() + " was acknowledged, but "
                            + told.begun()
                                    .end()
                                    .map(end -> "the log ends at entry " + end)
                                    .orElse("the log is empty"));
        }
        if (told.begun().voteTerm() < known.voteTerm()) {
            return refuse(
                    HelloReason.VOTE_OLD,
                    "term " + known.voteTerm() + " was reported, but the Raft vote file contains term "
                            + told.begun().voteTerm());
        }
        return new HelloVerdict.AcceptUnlessPreviousStartRuns(false);
    }

    private static boolean endsBefore(Optional<LogPosition> end, Optional<LogPosition> acknowledged) {
        return acknowledged.isPresent() && (end.isEmpty() || end.get().compareTo(acknowledged.get()) < 0);
    }

    private static HelloVerdict refuse(HelloReason reason, String evidence) {
        return new HelloVerdict.Refuse(reason, evidence);
    }

    /** One member's verdict on whether another member may run. */
    public sealed interface HelloVerdict {
        /**
         * Nothing in this member's records prevents the other member from running.
         *
         * @param joins whether the other member is unformed because it is joining a running cluster; it has never been
         *     a voter
         */
        record Accept(boolean joins) implements HelloVerdict {
            static final Accept PLAIN = new Accept(false);
        }

        /**
         * The other member may run unless the previously accepted start still answers at the member's address.
         *
         * @param joins see {@link Accept}
         */
        record AcceptUnlessPreviousStartRuns(boolean joins) implements HelloVerdict {}

        /** This member cannot tell yet. */
        record NotYet() implements HelloVerdict {}

        /**
         * The other member must not run.
         *
         * @param evidence the evidence from this member's records, in a few words for the operator; printable ASCII
         */
        record Refuse(HelloReason reason, String evidence) implements HelloVerdict {
            /** Explains to operators why the refused member exits, and what to do. */
            String text(MemberId by) {
                if (reason == HelloReason.REPLACED) {
                    return "The cluster has removed this member and continues without it. Member " + by.name()
                            + " reports: " + evidence + ". " + reason.remedy();
                }
                return "Member " + by.name() + " refused this member: " + reason.sentence + " (" + evidence + "). "
                        + reason.remedy();
            }
        }
    }

    /**
     * Why a member refuses to let another member run. The number is part of the wire format: never change or reuse it.
     */
    public enum HelloReason {
        OTHER_CLUSTER(1, MessageCode.HELLO_NOT_A_MEMBER, false, "the two members belong to different clusters"),
        /** The member exits with the same fault as a running member that detects its own removal. */
        REPLACED(2, MessageCode.MEMBER_REMOVED, false, "the cluster has replaced or removed this member"),
        BEGUN_ANEW(
                3,
                MessageCode.HELLO_BEGUN_ANEW,
                false,
                "this member used a different data directory before. The directory was re-created, or the disk was"
                        + " lost, or two machines use the same identity"),
        FORMED_BEFORE(
                4,
                MessageCode.HELLO_BEGUN_ANEW,
                false,
                "this member has run before, but its data directory has no record of an earlier run. The "
                        + "directory is an older copy"),
        LOG_OLD(
                5,
                MessageCode.HELLO_STATE_OLD,
                false,
                "this member has acknowledged more entries than its log holds. The log was lost or "
                        + "replaced by an older copy"),
        VOTE_OLD(
                6,
                MessageCode.HELLO_STATE_OLD,
                false,
                "this member has taken part in a later term than its Raft vote file shows. The file was"
                        + " replaced by an older copy"),
        NEWER_START(
                7,
                MessageCode.HELLO_START_SUPERSEDED,
                false,
                "it has seen a newer start of this member. This data directory is an older copy, or "
                        + "another copy was started in the meantime"),
        TWIN_START(
                8,
                MessageCode.HELLO_START_SUPERSEDED,
                false,
                "it has seen a different start with the same number. Two copies of this member's data "
                        + "directory were started"),
        /** The member keeps asking for a while, because the older process may be shutting down. */
        RUNS_TWICE(9, MessageCode.HELLO_RUNS_TWICE, true, "an earlier start of this member is still running");

        private static final String REPLACE =
                "Never restore or copy a member. Replace this member with a new member, which starts with an "
                        + "empty data directory and catches up from the others.";

        private final int number;
        private final MessageCode fault;
        private final boolean passing;
        private final String sentence;

        HelloReason(int number, MessageCode fault, boolean passing, String sentence) {
            this.number = number;
            this.fault = fault;
            this.passing = passing;
            this.sentence = sentence;
        }

        int number() {
            return number;
        }

        public MessageCode fault() {
            return fault;
        }

        /** True if the refusal may resolve itself within seconds. */
        boolean isTemporary() {
            return passing;
        }

        /** The reason in words, to follow the name of the refusing member. */
        String sentence() {
            return sentence;
        }

        private String remedy() {
            return switch (this) {
                case OTHER_CLUSTER -> "Make sure that raftkms.toml, tls/ and data/ belong to the same cluster.";
                case REPLACED ->
                    "If the removal was intended, shred this member's home directory and never start the member"
                            + " again. The member's id cannot be reused. To run a member on this host again, create a"
                            + " new "
                            + "home directory.";
                case RUNS_TWICE, TWIN_START, NEWER_START ->
                    "Find the other process with this member's identity and stop one of the two processes. Use a data"
                            + " directory on one machine only, and never start a member from a copy. If you are not "
                            + "sure which directory is the original, use neither. " + REPLACE;
                case BEGUN_ANEW, FORMED_BEFORE, LOG_OLD, VOTE_OLD ->
                    "If a volume is not mounted, mount it. If the path is wrong, correct it. In all other cases, this"
                            + " member "
                            + "cannot run again. " + REPLACE;
            };
        }

        static HelloReason of(int number) {
            for (HelloReason reason : values()) {
                if (reason.number == number) {
                    return reason;
                }
            }
            throw new IllegalArgumentException("unknown refusal reason " + number);
        }
    }
}
