package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;

import io.raftkms.chaos.cluster.FreePorts.MemberPorts;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import java.nio.file.Files;
import java.nio.file.Path;

/** Clusters of one for {@link TestValidator}, whose chain must be cosmoshub-4: {@code raftkms init} configures that. */
final class SingleMember {
    private SingleMember() {}

    /** Starts a member in a new home, with the validator's key enrolled on a new chain. */
    static Member start(TestValidator validator, String home) throws Exception {
        ProcessCluster one = validator.emptyCluster();
        Member member = made(validator, one, home);
        member.start();
        one.enrolNewChain();
        return member;
    }

    /** Makes a home with the validator's key, as the operator does. */
    static Member made(TestValidator validator, ProcessCluster one, String name) throws Exception {
        Path home = validator.directory().resolve(name);
        Path configuration = home.resolve("raftkms.toml");
        String key = home.resolve("secrets/" + validator.chainId() + "-consensus.key")
                .toString();
        MemberPorts own = MemberPorts.take();
        Program program = validator.program();
        program.mustRun(LIMIT, "init", home.toString());
        program.mustRun(LIMIT, "softsign", "import", validator.key().file().toString(), key);
        own.putInto(configuration);
        Files.writeString(
                configuration, Files.readString(configuration).replace("tcp://127.0.0.1:26658", validator.address()));
        return one.join("a", home, own.http());
    }
}
