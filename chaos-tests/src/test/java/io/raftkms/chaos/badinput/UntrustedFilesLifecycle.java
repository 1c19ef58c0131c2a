package io.raftkms.chaos.badinput;

import static io.raftkms.chaos.badinput.Damage.cut;
import static io.raftkms.chaos.badinput.Damage.flip;
import static io.raftkms.chaos.badinput.Damage.halve;
import static io.raftkms.chaos.badinput.Damage.replace;
import static io.raftkms.chaos.badinput.Damage.tear;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A member starts with files that are missing, cut, changed in one bit, of a later version of the program, or of
 * another cluster. It must say which file, what is wrong and what to do, and end in time.
 */
class UntrustedFilesLifecycle {
    private static final Refusal IDENTITY = new Refusal("RK-2001", 20, "The identity file … is damaged: …");
    private static final Refusal RUN_RECORD = new Refusal("RK-2002", 20, "The run record … is damaged: …");
    private static final Refusal NO_RUN_RECORD =
            new Refusal("RK-2011", 20, "The run record … is missing… has run before… Replace the member");
    private static final Refusal PEERS = new Refusal("RK-2602", 20, "The file … is damaged: …");
    private static final Refusal WATERMARK = new Refusal("RK-2003", 20, "The watermark … is damaged: …");
    private static final Refusal NO_WATERMARK = new Refusal(
            "RK-2015",
            20,
            "The watermark … is missing, but run.json says that this member has applied the log up to …");
    private static final Refusal NO_RAFT_DATA = new Refusal("RK-2006", 20, "There is no Raft data in … not mounted");
    private static final Refusal NO_LOG =
            new Refusal("RK-2006", 20, "The Raft data in … is empty, but … says that this member has applied entry …");
    private static final Refusal SHORT_LOG =
            new Refusal("RK-2006", 20, "The Raft data in …, but … says that this member has applied entry …");
    private static final Refusal LOG = new Refusal("RK-2005", 20, "The log segment … is damaged at byte … checksum");
    private static final Refusal TORN_LOG = new Refusal(
            "RK-2012",
            20,
            "The last record of the log, in …, is incomplete … Power was probably lost during the write");
    private static final Refusal VOTE = new Refusal(
            "RK-2013", 20, "The Raft vote file … This member may have lost the record of a Raft vote that it cast");
    private static final Refusal MEMBERS =
            new Refusal("RK-2017", 20, "The membership file … does not contain a valid membership");
    private static final Refusal SNAPSHOT = new Refusal("RK-2007", 20, "The snapshot … is damaged: …");
    private static final Refusal OTHER_CLUSTER = new Refusal(
            "RK-2101",
            21,
            "The identity … belongs to a member of a different cluster: …, but the configuration belongs to …");
    private static final Refusal OTHER_GROUP =
            new Refusal("RK-2102", 21, "The Raft directory … holds the Raft group … a different cluster");
    private static final Refusal LATER =
            new Refusal("RK-2008", 20, "was written by a different version of raftkms: … Install the version");
    private static final Refusal LATER_ENTRY = new Refusal("RK-2402", 24, "Log entry … cannot be applied: … version 9");

    private static Path directory;
    private static OneMember killed;
    /** This member ended in order, so it has a snapshot. */
    private static OneMember stopped;

    private static OneMember another;

    /** @param says key phrases of the message, in order; … stands for any text */
    private record Refusal(String code, int exit, String says) {
        Refusal and(String more) {
            return new Refusal(code, exit, says + " " + more);
        }
    }

    private record Row(String name, OneMember member, Damage damage, Refusal refusal) {
        @Override
        public String toString() {
            return name + ": " + refusal.code();
        }
    }

    @BeforeAll
    static void leaveFiles() throws Exception {
        directory = Workplace.create();
        killed = enrolled("k");
        stopped = killed.copyTo(directory.resolve("s"));
        try (ChildProcess process = stopped.start()) {
            stopped.awaitReady();
            process.terminate();
            process.awaitExit(Duration.ofSeconds(30));
        }
        another = enrolled("o");
    }

    private static OneMember enrolled(String name) throws Exception {
        OneMember member = OneMember.create(Program.find(), directory.resolve(name));
        try (ChildProcess process = member.start()) {
            member.enrol();
            // Several refusals compare the damaged file with run.json.
            member.awaitRecordedProgress();
            process.kill9();
        }
        OneMember.assertFitForPeople(Files.readString(member.log()), member.key());
        return member;
    }

    @AfterAll
    static void removeEverything() throws IOException {
        Workplace.remove(directory);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("damages")
    @Timeout(value = 4, unit = TimeUnit.MINUTES)
    void areRefusedForSafety(Row row) throws Exception {
        OneMember member =
                row.member().copyTo(Files.createTempDirectory(directory, "d").resolve("m"));
        row.damage().to(member);

        Program.Outcome outcome = member.failingStart();

        assertThat(outcome.errors())
                .contains("\n" + row.refusal().code() + " ", "To do: ")
                .containsSubsequence(row.refusal().says().split("…"));
        assertThat(outcome.exitCode()).isEqualTo(row.refusal().exit());
        assertThat(outcome.output()).isEmpty();
        OneMember.assertFitForPeople(outcome.errors(), member.key());
    }

    static Stream<Row> damages() {
        return Stream.of(
                killed("half an identity", m -> halve(m.data("identity.json")), IDENTITY),
                killed("bit flipped in the identity", m -> flip(m.data("identity.json"), 36), IDENTITY.and("checksum")),
                killed("no run record", m -> Files.delete(m.data("run.json")), NO_RUN_RECORD),
                killed("empty run record", m -> cut(m.data("run.json"), 0), RUN_RECORD.and("Replace the member")),
                killed("bit flipped in the run record", m -> flip(m.data("run.json"), 40), RUN_RECORD),
                killed("half a list of peers", m -> halve(m.data("peers.json")), PEERS),
                killed("no watermark", m -> Files.delete(m.data("watermark")), NO_WATERMARK),
                killed(
                        "half a watermark",
                        m -> cut(m.data("watermark"), 300),
                        WATERMARK.and("whole number of records")),
                killed("watermark with a flipped header", m -> flip(m.data("watermark"), 20), WATERMARK.and("header")),
                killed("watermark with both slots gone", Damage::bothSlots, WATERMARK.and("unreadable")),
                killed("no Raft data", m -> Workplace.remove(m.data("raft")), NO_RAFT_DATA),
                killed("no log", Damage::noLog, NO_LOG),
                killed("log cut to nothing", m -> cut(m.raft("log_inprogress"), 8), SHORT_LOG),
                killed("bit flipped in the log", m -> flip(m.raft("log_inprogress"), 40), LOG),
                killed("torn log", m -> tear(m.raft("log_inprogress")), TORN_LOG),
                killed("no vote", m -> Files.delete(m.raft("raft-meta")), VOTE),
                killed("empty votes", Damage::emptyVotes, VOTE),
                killed("half a vote", m -> halve(m.raft("raft-meta")), VOTE),
                killed("bit flipped in the vote", Damage::flipVote, VOTE),
                killed("garbage for Raft's members", m -> Files.writeString(m.raft("raft-meta.conf"), "zzz"), MEMBERS),
                stopped("half a snapshot", m -> halve(m.raft("snapshot.")), SNAPSHOT.and("Replace the member")),
                stopped("bit flipped in the snapshot", m -> flip(m.raft("snapshot."), 40), SNAPSHOT),
                killed("data of another cluster", m -> replace(m.data(""), another.data("")), OTHER_CLUSTER),
                killed("Raft data of another cluster", m -> replace(m.data("raft"), another.data("raft")), OTHER_GROUP),
                killed("Raft data of another group", Damage::renameGroup, OTHER_GROUP),
                stopped("identity of a later version", m -> Forgery.laterJson(m.data("identity.json")), LATER),
                stopped("run record of a later version", m -> Forgery.laterJson(m.data("run.json")), LATER),
                stopped("list of peers of a later version", m -> Forgery.laterJson(m.data("peers.json")), LATER),
                stopped("watermark of a later version", m -> Forgery.laterWatermark(m.data("watermark")), LATER),
                stopped("snapshot of a later version", m -> Forgery.laterSnapshot(m.raft("snapshot.")), LATER),
                killed("log entry of a later version", m -> Forgery.laterEntry(m.raft("log_inprogress")), LATER_ENTRY));
    }

    private static Row killed(String name, Damage damage, Refusal refusal) {
        return new Row(name, killed, damage, refusal);
    }

    private static Row stopped(String name, Damage damage, Refusal refusal) {
        return new Row(name, stopped, damage, refusal);
    }
}
