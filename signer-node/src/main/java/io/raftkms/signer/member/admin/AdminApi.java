package io.raftkms.signer.member.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Lowering;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.common.Json;
import io.raftkms.signer.common.message.CommandException;
import io.raftkms.signer.common.message.CommandException.Failure;
import io.raftkms.signer.common.message.MessageCode;
import io.raftkms.signer.member.metrics.RecentAnswers.AnswerHistory;
import io.raftkms.signer.member.threshold.ThresholdKeys.Refreshed;
import io.raftkms.signer.member.threshold.ThresholdKeys.Repaired;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * What the calls of the admin socket take and give, as JSON; {@code AdminRoute} is the table of routes.
 * Each request stands before its report. Everywhere:
 *
 * <ul>
 *   <li>{@code publicKey} is lower-case hex; in a request it may be null where the chain has one key.
 *   <li>{@code step} is proposal, prevote or precommit.
 *   <li>{@code already} says that the state was like this before the call, so that nothing changed.
 *   <li>{@code note} is what the operator should know about it, null if nothing.
 * </ul>
 */
public final class AdminApi {
    private AdminApi() {}

    /** The one JSON form of reports and admin calls: snake_case, absent values as null, unknown fields ignored. */
    public static final class AdminJson {
        private static final ObjectMapper MAPPER = Json.LENIENT
                .rebuild()
                .enable(SerializationFeature.INDENT_OUTPUT)
                .build();

        private AdminJson() {}

        /** @throws IllegalStateException if the value cannot be written as JSON, which is a defect */
        public static byte[] bytes(Object value) {
            try {
                return MAPPER.writeValueAsBytes(value);
            } catch (JsonProcessingException e) {
                throw new IllegalStateException("cannot write " + value.getClass() + " as JSON", e);
            }
        }

        /** As {@link #bytes}, as text. */
        public static String text(Object value) {
            return new String(bytes(value), StandardCharsets.UTF_8);
        }

        /** @throws IllegalArgumentException if the bytes do not hold a value of this type */
        public static <T> T read(byte[] bytes, Class<T> type) {
            try {
                return MAPPER.readValue(bytes, type);
            } catch (IOException e) {
                // The message of Jackson names Java classes.
                throw new IllegalArgumentException("it is not the expected JSON", e);
            }
        }
    }

    /**
     * Body of {@code AdminRoute.INIT}: exactly one of initialHeight and height is given.
     *
     * @param initialHeight first height of a new chain
     * @param height the key never signs at or below this height, in any round; with round and step: never at or below that
     *     position
     */
    public record EnrolRequest(
            String chainId, String publicKey, Long initialHeight, Long height, Integer round, String step) {}

    /**
     * Body of {@code AdminRoute.IMPORT}.
     *
     * @param file content of the state file
     * @param dryRun only report what would be done
     * @param raise the key is already enrolled: raise its mark to that of the file
     * @param neverUsedElsewhere the key is sealed, and no other signer ever used it: the file may be exactly at the seal
     * @param handedOverTo the cluster for which {@code cluster grow} wrote the file; null for any other file, and from
     *     members of older versions
     */
    public record ImportRequest(
            String chainId,
            String publicKey,
            byte[] file,
            boolean dryRun,
            boolean raise,
            boolean neverUsedElsewhere,
            String handedOverTo) {
        /** With a file that was not handed over by {@code cluster grow}. */
        public ImportRequest(
                String chainId,
                String publicKey,
                byte[] file,
                boolean dryRun,
                boolean raise,
                boolean neverUsedElsewhere) {
            this(chainId, publicKey, file, dryRun, raise, neverUsedElsewhere, null);
        }
    }

    /**
     * What an enrolment or import did; of a dry run, what it would do.
     *
     * @param action {@link #ENROL}, {@link #RAISE} or {@link #UNSEAL}
     * @param done false for a dry run
     * @param file the program whose state file was imported, null for none
     */
    public record EnrolmentReport(
            String chainId,
            String publicKey,
            LedgerReport.Mark mark,
            String action,
            boolean done,
            boolean already,
            String file,
            String note) {
        public static final String ENROL = "enrol";
        public static final String RAISE = "raise";
        public static final String UNSEAL = "unseal";

        static EnrolmentReport done(
                KeyId key, HeightRoundStep mark, String action, boolean already, String file, String note) {
            String hex = key.publicKey().hex();
            return new EnrolmentReport(
                    key.chainId(), hex, LedgerReport.Mark.of(mark), action, true, already, file, note);
        }

        EnrolmentReport with(Optional<String> more) {
            String all =
                    more.map(text -> note == null ? text : note + "; " + text).orElse(note);
            return new EnrolmentReport(chainId, publicKey, mark, action, done, already, file, all);
        }

        /** The same report after the mark was raised further. */
        public EnrolmentReport at(LedgerReport.Mark raised) {
            return new EnrolmentReport(chainId, publicKey, raised, action, done, already, file, note);
        }

        EnrolmentReport notDone() {
            return new EnrolmentReport(chainId, publicKey, mark, action, false, already, file, note);
        }
    }

    /**
     * Body of {@code AdminRoute.EXPORT}.
     *
     * @param format name of an {@link io.raftkms.signer.common.export.SealedFile.ExportFormat}
     * @param last whether to seal the key first, so that another signer may continue from the file
     * @param acceptUnconfirmed whether the operator vouches for a mark that the chain has not confirmed
     */
    public record ExportRequest(
            String chainId, String publicKey, String format, boolean last, boolean acceptUnconfirmed) {
        /** For a confirmed mark. */
        public ExportRequest(String chainId, String publicKey, String format, boolean last) {
            this(chainId, publicKey, format, last, false);
        }
    }

    /**
     * The result of an export.
     *
     * @param mark where the key is sealed, or its present mark; null if it is not enrolled
     * @param sealed whether the key has stopped signing here
     * @param content of the exported file
     */
    public record ExportReport(
            String chainId,
            String publicKey,
            String format,
            LedgerReport.Mark mark,
            boolean sealed,
            boolean already,
            String note,
            byte[] content) {}

    /**
     * Body of {@code AdminRoute.RECOVER}.
     *
     * @param clusterId the cluster that the recovery was made for
     */
    public record RecoverRequest(String clusterId, List<Key> keys) {
        /**
         * @param keyType name of a {@link io.raftkms.protocol.KeyType}
         * @param floorHeight the key never signs at or below this height, in any round
         * @param sealed whether to seal the key once it is enrolled
         * @param floorWithin a position in that height as {@code 7/0/prevote}, above which the key signs because the chain
         *     waits there; else null
         */
        public record Key(
                String chainId,
                String keyType,
                String publicKey,
                long floorHeight,
                boolean sealed,
                String floorWithin) {
            /** With a floor at the end of its height. */
            public Key(String chainId, String keyType, String publicKey, long floorHeight, boolean sealed) {
                this(chainId, keyType, publicKey, floorHeight, sealed, null);
            }
        }
    }

    /**
     * The result of a recovery.
     *
     * @param keys the recovered keys, in their present state
     */
    public record RecoverReport(List<Key> keys) {
        /**
         * @param state paused, sealed, or enrolled if it was resumed since; null if the key was left out
         * @param mark null if the key was left out
         * @param leftOut why the key is not enrolled; null if it is
         */
        public record Key(
                String chainId,
                String publicKey,
                String state,
                LedgerReport.Mark mark,
                boolean already,
                String leftOut) {}
    }

    /**
     * Body of {@code AdminRoute.RAISE}.
     *
     * @param height the new mark: the end of this height or, with round and step, that position
     * @param chainWaits whether the chain is halted right above this position and waits for this validator
     */
    public record RaiseRequest(
            String chainId, String publicKey, Long height, Integer round, String step, boolean chainWaits) {
        public static RaiseRequest of(String chainId, String publicKey, HeightRoundStep mark, boolean chainWaits) {
            return mark.endsHeight()
                    ? new RaiseRequest(chainId, publicKey, mark.height(), null, null, chainWaits)
                    : new RaiseRequest(
                            chainId,
                            publicKey,
                            mark.height(),
                            mark.round(),
                            mark.step().toString(),
                            chainWaits);
        }
    }

    /**
     * Body of {@code AdminRoute.LOWER}.
     *
     * @param height the new mark: the end of this height or, with round and step, that position
     * @param forgetRecent whether to forget the kept reservations, too
     * @param reason the operator's reason, one line
     */
    public record LowerRequest(
            String chainId,
            String publicKey,
            Long height,
            Integer round,
            String step,
            boolean forgetRecent,
            String reason) {}

    /**
     * The result of a command that moves a mark.
     *
     * @param binding after a lowering: how many reservations above the mark are still binding
     */
    public record MarkReport(
            String chainId, String publicKey, LedgerReport.Mark mark, int binding, boolean already, String note) {
        static MarkReport of(KeyId key, HeightRoundStep mark, int binding, boolean already) {
            return new MarkReport(
                    key.chainId(), key.publicKey().hex(), LedgerReport.Mark.of(mark), binding, already, null);
        }

        MarkReport with(Optional<String> more) {
            return new MarkReport(chainId, publicKey, mark, binding, already, more.orElse(note));
        }
    }

    /**
     * Body of {@code AdminRoute.FREE}.
     *
     * @param publicKey lower-case hex, null for the only key of the chain
     */
    public record FreeRequest(String chainId, String publicKey) {}

    /** @param freed the positions at which anything may be signed again */
    public record FreeReport(String chainId, String publicKey, List<LedgerReport.Mark> freed) {}

    /**
     * Body of {@code AdminRoute.PAUSE}.
     *
     * @param chainId null for every enrolled key
     * @param publicKey lower-case hex, null for every key of the chain
     * @param atHeight the first height that is not signed, null for every height
     */
    public record PauseRequest(String chainId, String publicKey, Long atHeight) {}

    /**
     * Body of {@code AdminRoute.RESUME}.
     *
     * @param chainId null for every enrolled key
     * @param publicKey lower-case hex, null for every key of the chain
     */
    public record ResumeRequest(String chainId, String publicKey) {}

    /**
     * The keys after a pause or resume.
     *
     * @param keys the keys that the command selected, in their present state
     */
    public record PauseReport(List<LedgerReport.Key> keys, String note) {}

    /**
     * Body of {@code AdminRoute.TRANSFER}.
     *
     * @param to member name, or null for the most up-to-date follower
     */
    public record TransferRequest(String to) {}

    /** An empty body: the call itself says all. */
    public record Request() {}

    /** The new leader, and how long the transfer took. */
    public record TransferReport(String leader, long milliseconds) {}

    /** The member that has stepped down; it may win the election that follows. */
    public record StepDownReport(String member) {}

    /**
     * The state after a drain or its end.
     *
     * @param drained whether the member is drained now
     * @param leader the current leader, null if none is known
     */
    public record DrainReport(String member, boolean drained, String leader) {}

    /**
     * Adds a member to the cluster.
     *
     * @param id as {@code name#nonce}
     * @param listener true for a copy without a vote
     */
    public record AddMemberRequest(String id, String host, int raftPort, int peerPort, boolean listener) {}

    /**
     * Removes a member from the cluster.
     *
     * @param name of the member
     * @param successor name of the member that takes its place, which must be able to sign with every enrolled key; or null
     */
    public record RemoveMemberRequest(String name, String successor) {}

    /**
     * The membership after a change.
     *
     * @param entry index of the log entry that holds it
     * @param milliseconds how long the change took
     * @param witnesses those of the voters that are witnesses; null from members of older versions
     */
    public record GroupReport(
            long entry,
            List<String> voters,
            List<String> listeners,
            long milliseconds,
            boolean already,
            List<String> witnesses) {
        /** For a membership without witnesses. */
        public GroupReport(
                long entry, List<String> voters, List<String> listeners, long milliseconds, boolean already) {
            this(entry, voters, listeners, milliseconds, already, List.of());
        }

        static GroupReport of(GroupConfiguration group, long milliseconds, boolean already) {
            return new GroupReport(
                    group.index(),
                    names(group.voters()),
                    names(group.listeners()),
                    milliseconds,
                    already,
                    names(group.voters().stream().filter(MemberId::isWitness).toList()));
        }

        /** The report on two changes, of which this was the second. */
        public GroupReport after(GroupReport first) {
            return new GroupReport(
                    entry, voters, listeners, first.milliseconds + milliseconds, first.already && already, witnesses);
        }

        private static List<String> names(Collection<MemberId> members) {
            return members.stream().map(MemberId::name).sorted().toList();
        }
    }

    /** Body of {@code AdminRoute.FINALIZE_UPGRADE}: empty, since the upgrade always goes to the next version. */
    public record UpgradeRequest() {}

    /**
     * The version of log entries after {@code cluster finalize-upgrade}.
     *
     * @param version the version that new entries get
     */
    public record UpgradeReport(int version, boolean already) {}

    /**
     * The process that serves the socket.
     *
     * @param start as {@code MemberRoutes.startOf} reads it; null if it cannot be read
     */
    public record ProcessReport(String member, long pid, String start) {}

    /**
     * The result of a reload.
     *
     * @param changed what has taken effect, in a few words each; empty if the files hold nothing new
     * @param needsRestart changed settings that a running member cannot take over, each with its code
     */
    public record ReloadReport(List<String> changed, List<String> needsRestart) {}

    /**
     * What {@code state show} shows: the ledger as this member has applied it.
     *
     * @param hash of the whole ledger, lower-case hex: equal on members that applied the same entries
     */
    public record LedgerReport(String self, long appliedIndex, String hash, List<Key> keys) {
        /**
         * One enrolled key.
         *
         * @param address upper-case hex, as CometBFT shows it
         * @param enrolment how the key was enrolled
         * @param reservations how many reservations are kept with their bytes
         * @param state enrolled, paused or sealed
         * @param pausedFrom while the key is paused, the first height that it does not sign; null for every height
         * @param lowering the last time that the mark was lowered; null if it never was
         * @param unconfirmed true while the mark came from outside and the chain has not confirmed it; else null
         * @param guesses votes above the mark that were reserved before they were asked for; null if there are none
         */
        public record Key(
                String chainId,
                String keyType,
                String publicKey,
                String address,
                String enrolment,
                Mark mark,
                int reservations,
                String state,
                Long pausedFrom,
                Lowered lowering,
                Boolean unconfirmed,
                List<Guessed> guesses) {
            static final String SEALED = "sealed";

            static Key of(KeyState key) {
                String state = key.sealed() ? SEALED : key.pause().isPresent() ? "paused" : "enrolled";
                return new Key(
                        key.key().chainId(),
                        key.key().publicKey().type().wireName(),
                        key.key().publicKey().hex(),
                        ConsensusAddress.of(key.key().publicKey()).hex(),
                        key.enrolment().toString(),
                        Mark.of(key.mark()),
                        key.reservations().size(),
                        state,
                        pausedFrom(key),
                        key.lowering().map(Lowered::of).orElse(null),
                        key.doubt().isPresent() ? true : null,
                        key.guesses().isEmpty()
                                ? null
                                : key.guesses().stream().map(Guessed::of).toList());
            }

            private static Long pausedFrom(KeyState key) {
                return key.pause()
                        .filter(pause -> pause.fromHeight().isPresent())
                        .map(pause -> pause.fromHeight().getAsLong())
                        .orElse(null);
            }
        }

        /**
         * A vote that may have been signed.
         *
         * @param member the name of the member that guessed it
         */
        public record Guessed(Mark at, String member) {
            static Guessed of(Guess guess) {
                return new Guessed(Mark.of(guess.at()), guess.member().replaceFirst("#.*", ""));
            }
        }

        /**
         * A lowering of the mark.
         *
         * @param index of its log entry
         * @param reason as the operator typed it
         */
        public record Lowered(long index, Mark from, Mark to, boolean forgotRecent, String reason) {
            static Lowered of(Lowering done) {
                return new Lowered(
                        done.index(), Mark.of(done.from()), Mark.of(done.to()), done.forgotRecent(), done.reason());
            }
        }

        /** @param step none, proposal, prevote or precommit */
        public record Mark(long height, int round, String step) {
            static Mark of(HeightRoundStep at) {
                return new Mark(at.height(), at.round(), at.step().toString());
            }

            public HeightRoundStep position() {
                return new HeightRoundStep(height, round, Step.valueOf(step.toUpperCase(Locale.ROOT)));
            }
        }

        static LedgerReport of(String self, long appliedIndex, LedgerState ledger) {
            return new LedgerReport(self, appliedIndex, HexFormat.of().formatHex(ledger.hash()), keys(ledger));
        }

        public static List<Key> keys(LedgerState ledger) {
            return ledger.keys().stream().map(Key::of).toList();
        }
    }

    /**
     * What {@code cluster cert show} prints.
     *
     * @param own the certificate that this member presents in new handshakes
     * @param authorities the CAs whose certificates it accepts
     * @param revoked serial numbers of the certificates that it refuses
     */
    public record CertificateReport(
            String self, Certificate own, List<Certificate> authorities, List<Peer> peers, List<String> revoked) {
        /**
         * @param serial in hexadecimal, as revoked.txt takes it
         * @param from RFC 3339
         * @param daysLeft whole days; negative once it has expired
         */
        public record Certificate(
                String subject, String serial, String fingerprint, String from, String until, long daysLeft) {
            static Certificate of(CertificateFacts facts, Instant now) {
                return new Certificate(
                        facts.subject(),
                        facts.serial(),
                        facts.fingerprint(),
                        facts.from().toString(),
                        facts.until().toString(),
                        Math.floorDiv(
                                Duration.between(now, facts.until()).toSeconds(),
                                Duration.ofDays(1).toSeconds()));
            }
        }

        /**
         * Result of a handshake with another member, made for this report.
         *
         * @param certificate null if there was no handshake
         * @param error why the handshake failed, null if it succeeded
         */
        public record Peer(String name, Certificate certificate, String error) {}
    }

    /**
     * The latest answers on the links of all members. Each answer has its age at the time of this report, so clocks of
     * different hosts are never compared.
     *
     * @param members a member that did not report has no answers, and null as its start
     */
    public record AnswersReport(List<Member> members) {
        /** @param start differs after every restart of the member; null if it did not report */
        public record Member(String name, String start, List<Answer> answers) {
            /** The same answers, each older by this much. */
            Member aged(long micros) {
                return new Member(
                        name,
                        start,
                        answers.stream()
                                .map(one -> new Answer(
                                        one.number(), one.ageMicros() + micros, one.tookMicros(), one.signed()))
                                .toList());
            }
        }

        /**
         * One answer to a vote or proposal.
         *
         * @param number position among the member's answers since its start, from 1
         * @param ageMicros how long ago it was given
         * @param tookMicros from the receipt of the whole request to the answer
         * @param signed false if the request got no answer
         */
        public record Answer(long number, long ageMicros, long tookMicros, boolean signed) {}
    }

    /**
     * What {@code GET /api/live} answers: the last minutes of the cluster. All times are ages, so clocks of different hosts
     * are never compared.
     *
     * @param periodMs length of the periods in which each member counts its requests
     * @param lateMs signatures that take longer count as late
     * @param leaders changes of leadership that the asked member has seen, the oldest first
     */
    public record LiveReport(long periodMs, long lateMs, List<Member> members, List<LeaderChange> leaders) {
        static LiveReport of(List<Member> members, List<LeaderChange> leaders) {
            return new LiveReport(AnswerHistory.PERIOD.toMillis(), AnswerHistory.LATE.toMillis(), members, leaders);
        }

        /**
         * The requests on the links of one member.
         *
         * @param chains since the member's start; null if it did not report
         * @param requests number of requests in each period, the present period first; without the refused ones
         * @param slowestMs the slowest answer of each of these periods, 0 if there was none
         */
        public record Member(String name, List<Chain> chains, List<Long> requests, List<Double> slowestMs) {
            static Member silent(String name) {
                return new Member(name, null, List.of(), List.of());
            }

            /** False for the answer of an older program, which is a report of another kind. */
            boolean isComplete() {
                return name != null && chains != null && requests != null && slowestMs != null;
            }
        }

        /** Numbers of requests on one chain, as {@link AnswerHistory.Counts} defines them. */
        public record Chain(String chainId, long signed, long late, long unanswered, long refused) {
            static Chain of(String chainId, AnswerHistory.Counts counts) {
                return new Chain(chainId, counts.signed(), counts.late(), counts.unanswered(), counts.refused());
            }
        }

        /**
         * A new leader, or the loss of one.
         *
         * @param leader null if there was none from then on
         */
        public record LeaderChange(long ageMs, long term, String leader) {}
    }

    /**
     * Body of {@code AdminRoute.CONFIRM}.
     *
     * @param publicKey lower-case hex, null for the only key of the chain
     * @param rpc addresses to read besides those of the leader's configuration; null for none
     */
    public record ConfirmRequest(String chainId, String publicKey, List<String> rpc) {}

    /** @param waiting why the mark is not confirmed yet; null once it is */
    public record ConfirmReport(
            String chainId, String publicKey, LedgerReport.Mark mark, boolean confirmed, String waiting) {}

    /** Body of {@code AdminRoute.REVOKE_RELAY}. */
    public record RevokeRequest(String name) {}

    /**
     * @param stored the members that refuse the relay now
     * @param missing the members that did not answer, and get the name when they are back
     */
    public record RevokeReport(String name, List<String> stored, List<String> missing) {}

    /**
     * @param chainId selects the keys of one chain; null for all
     * @param member the name of the member that gets a share, for a repair
     */
    public record SharesRequest(String chainId, String member) {}

    /** The position to which the operator has lowered the mark; the end of the height if round and step are null. */
    public record LoweringRequest(String chainId, Long height, Integer round, String step) {}

    /** What was done, for each key. */
    public record SharesReport(List<SharesOutcome> keys) {}

    /**
     * One of the last three is present.
     *
     * @param address of the key, as CometBFT shows it
     * @param loweredTo the mark above which the member signs again
     */
    public record SharesOutcome(String address, Refreshed refreshed, Repaired repaired, String loweredTo) {}

    /** Takes the members of a site away for some seconds. */
    public record SiteRequest(String site, long seconds) {}

    /** @param leader null unless this member hears a leader that is no witness */
    public record LeaderReport(String leader, long term) {}

    /** The expected failures of an admin call, as they are sent back to the command. */
    public record FailureReport(List<One> failures) {
        /**
         * @param code as RK-1502
         * @param toDo null if the general advice of the code applies
         */
        public record One(String code, String detail, String toDo) {}

        static FailureReport of(CommandException failed) {
            return new FailureReport(failed.failures().stream()
                    .map(one ->
                            new One(one.code().code(), one.detail(), one.toDo().orElse(null)))
                    .toList());
        }

        CommandException toException() {
            return new CommandException(failures.stream()
                    .map(one -> new Failure(code(one.code()), one.detail(), Optional.ofNullable(one.toDo())))
                    .toList());
        }

        private static MessageCode code(String text) {
            return Arrays.stream(MessageCode.values())
                    .filter(code -> code.code().equals(text))
                    .findFirst()
                    .orElse(MessageCode.UNEXPECTED);
        }
    }
}
