package io.raftkms.chaos.year;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/** What happens to the cluster during an operator's command. The command runs on a follower. */
enum CommandFault {
    NONE,
    /** The other follower is stopped before the command, and started after it. */
    MEMBER_DOWN,
    /** The leader gets SIGKILL while the command runs, and is started after it. */
    LEADER_KILLED;

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(1);

    /** Recognizes the middle of a command. */
    @FunctionalInterface
    interface Middle {
        boolean isReached(ChildProcess command) throws IOException;

        static Middle afterPrinting(String text) {
            return command -> Files.readString(command.log()).contains(text);
        }
    }

    /** Returns the member for the next command. With {@link #MEMBER_DOWN}, stops the other follower. */
    Member prepare(HostedMembers members) throws InterruptedException {
        Member leader = members.leader();
        List<Member> followers =
                members.all().stream().filter(member -> member != leader).toList();
        if (this == MEMBER_DOWN) {
            followers.get(1).stop();
        }
        return followers.get(0);
    }

    /** Starts a command, and {@linkplain #finish finishes} it. */
    ChildProcess attempt(HostedMembers members, Member asked, List<String> words, Middle middle)
            throws IOException, InterruptedException {
        Member leader = members.leader();
        return finish(members.startOn(asked, words), leader, middle);
    }

    /** Runs a command to its end, whatever its exit code. With {@link #LEADER_KILLED}, kills the leader in its middle. */
    ChildProcess finish(ChildProcess command, Member leader, Middle middle) throws InterruptedException {
        if (this == LEADER_KILLED) {
            Awaitility.await("the middle of " + command.name())
                    .atMost(Waiting.LIMIT)
                    .pollInSameThread()
                    .pollInterval(CHECK_INTERVAL)
                    .until(() -> !command.isAlive() || middle.isReached(command));
            boolean running = command.isAlive();
            leader.process().kill9();
            assertThat(running)
                    .withFailMessage("%s ended before the kill:%n%s", command.name(), command.logTail(20))
                    .isTrue();
        }
        command.awaitExit(Waiting.LIMIT);
        return command;
    }
}
