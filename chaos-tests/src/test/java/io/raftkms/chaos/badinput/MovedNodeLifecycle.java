package io.raftkms.chaos.badinput;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.run.InCi;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A validator node that comes back at another address, under the same name. Java's own hosts file replaces a name
 * server. Java reads its settings for names only once, so this needs a process.
 */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class MovedNodeLifecycle {
    private static final Duration START = Duration.ofSeconds(90);
    /** Less than the 30 s for which Java keeps an address that it has found. */
    private static final Duration MOVE = Duration.ofSeconds(20);

    private Path directory;

    @BeforeEach
    void makeADirectory() throws IOException {
        directory = Workplace.create();
    }

    @AfterEach
    void removeEverything() throws IOException {
        Workplace.remove(directory);
    }

    @Test
    @InCi
    void isDialledThereBeforeJavaWouldLookItsNameUpAgain() throws Exception {
        OneMember member = OneMember.create(Program.find(), directory.resolve("m"));
        int port = FreePorts.take();
        member.edit("tcp://127.0.0.1:26658", "tcp://node.example:" + port);
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 node.example\n");
        List<String> command = new ArrayList<>(
                member.program().serving("start", "-c", member.configuration().toString()));
        // Only the launcher reads the first variable. A JVM without a launcher needs the second.
        String option = "=-Djdk.net.hosts.file=" + hosts;
        command.addAll(0, List.of("env", "RAFTKMS_JAVA_OPTS" + option, "JAVA_TOOL_OPTIONS" + option));

        try (ChildProcess process = ChildProcess.start("member", command, member.log())) {
            awaitCall("127.0.0.1", port, START);
            Files.writeString(hosts, "127.0.0.2 node.example\n");
            awaitCall("127.0.0.2", port, MOVE);
        }
    }

    /** Fails if nobody connects in time. */
    private static void awaitCall(String host, int port, Duration limit) throws IOException {
        try (ServerSocket node = new ServerSocket(port, 8, InetAddress.getByName(host))) {
            node.setSoTimeout(Math.toIntExact(limit.toMillis()));
            node.accept().close();
        }
    }
}
