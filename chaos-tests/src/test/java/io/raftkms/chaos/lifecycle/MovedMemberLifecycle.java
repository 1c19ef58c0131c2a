package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A member gets a new address, which its certificate and every configuration file name. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class MovedMemberLifecycle {
    private static final String OLD = "127.0.0.1";
    private static final String NEW = "127.0.0.2";

    @RegisterExtension
    final TestValidator validator = new TestValidator("moved");

    /** The log keeps the address with which the member was added. */
    @Test
    void itLeadsAndTheOthersPassRequestsToItsNewAddress() throws Exception {
        ProcessCluster cluster = validator.running();
        Member moved = cluster.member("c");
        moved.stop();
        for (Member member : cluster.members()) {
            move(moved.name(), member.configuration());
        }
        renew(cluster, moved);
        moved.start();
        for (Member other : cluster.members()) {
            if (other != moved) {
                other.stop();
                other.start();
                cluster.awaitLeader();
            }
        }
        cluster.awaitReady(LIMIT);

        cluster.transferTo(moved);
        validator.sign(1, 5);

        assertThat(cluster.member("a").command("cluster", "status")).contains(NEW);
        // The others must not remember the old address either.
        Member other = cluster.member("a");
        other.stop();
        other.start();
        cluster.awaitReady(LIMIT);
    }

    /** Raft would work, because a leader makes the connections itself. */
    @Test
    void itDoesNotLeadWhileTheOthersHaveItsOldAddress() throws Exception {
        ProcessCluster cluster = validator.running();
        Member moved = cluster.member("c");
        cluster.transferTo(moved);
        moved.stop();
        move(moved.name(), moved.configuration());
        renew(cluster, moved);

        moved.start();
        moved.awaitSaid("cannot reach this member's peer port, so this member leads only if", LIMIT);
        validator.sign(1, 5);

        assertThat(cluster.awaitLeader()).isNotSameAs(moved);
        assertThat(Files.readString(moved.log())).contains("raftkms cluster replace");
    }

    private static void move(String name, Path configuration) throws IOException {
        String text = Files.readString(configuration);
        int member = text.indexOf("name = \"" + name + "\"");
        int host = text.indexOf(OLD, member);
        Files.writeString(configuration, text.substring(0, host) + NEW + text.substring(host + OLD.length()));
    }

    private void renew(ProcessCluster cluster, Member member) throws Exception {
        Path request = member.configuration().resolveSibling("tls").resolve("member.csr");
        Path certificate = validator.directory().resolve("moved.pem");
        member.command("cluster", "cert", "request");
        validator
                .program()
                .mustRun(
                        LIMIT,
                        "cluster",
                        "cert",
                        "renew",
                        "--ca",
                        cluster.homes().resolve("ca").toString(),
                        "--member",
                        member.name(),
                        "--request",
                        request.toString(),
                        "--out",
                        certificate.toString());
        member.command("cluster", "cert", "install", certificate.toString());
    }
}
