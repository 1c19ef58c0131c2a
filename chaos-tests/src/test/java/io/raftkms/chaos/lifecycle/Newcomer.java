package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;

import io.raftkms.chaos.cluster.FreePorts.MemberPorts;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Printed;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * A member that is about to join: its home exists and has its keys.
 *
 * @param argument the member, as the leader's command takes it
 * @param fingerprint of its host, for {@code --to}
 */
record Newcomer(Member member, String argument, String fingerprint) {
    /** Invites a member, and gives it the chain of member a. */
    static Newcomer make(TestValidator validator, ProcessCluster cluster, String name) throws Exception {
        return make(
                validator, cluster, MemberPorts.take(), validator.directory().resolve(name));
    }

    /** @param home its last part is the member's name */
    static Newcomer make(TestValidator validator, ProcessCluster cluster, MemberPorts ports, Path home)
            throws Exception {
        Newcomer newcomer = invite(validator, cluster, ports, home, "");
        newcomer.copyChain(validator, cluster.member("a"));
        return newcomer;
    }

    /**
     * Invites a member, and gives it no chain.
     *
     * @param suffix for the member's address
     * @param options of {@code cluster invite}
     */
    static Newcomer invite(
            TestValidator validator,
            ProcessCluster cluster,
            MemberPorts ports,
            Path home,
            String suffix,
            String... options)
            throws Exception {
        String name = home.getFileName().toString();
        List<String> words = new ArrayList<>(List.of("cluster", "invite", ports.argument(name) + suffix));
        words.addAll(List.of("--ca", cluster.homes().resolve("ca").toString()));
        words.addAll(List.of(options));
        Path invitation = Files.writeString(
                home.resolveSibling(name + ".invitation"),
                validator.program().mustRun(LIMIT, words.toArray(String[]::new)));
        String joined = validator.program().mustRun(LIMIT, "join", invitation.toString(), "--home", home.toString());
        Member member = cluster.join(name, home, ports.http());
        MemberPorts.withoutWarmUp(member.configuration());
        String nonce =
                Printed.find("name = \"" + name + "\"\nnonce = \"(\\w+)\"", Files.readString(member.configuration()));
        String argument = name + "#" + nonce + "=127.0.0.1:" + ports.raft() + "," + ports.peer();
        return new Newcomer(member, argument, Printed.find("Host fingerprint of " + name + ": (\\S+)", joined));
    }

    /** An invitation does not carry a chain of raftkms.toml, so the operator copies its tables and makes its files. */
    private void copyChain(TestValidator validator, Member from) throws Exception {
        String other = Files.readString(from.configuration());
        String tables = other.substring(other.indexOf("[[chain]]"));
        Files.writeString(member.configuration(), "\n" + tables, StandardOpenOption.APPEND);
        Program program = validator.program();
        program.mustRun(
                LIMIT,
                "softsign",
                "keygen",
                member.home().resolve("secrets/kms-identity.key").toString());
        String key = Printed.find("(?m)^path = \"(.*)\"", tables);
        String file = member.home().resolve(key).toString();
        if (!key.endsWith(".share")) {
            program.mustRun(LIMIT, "softsign", "import", validator.key().file().toString(), file);
            return;
        }
        JsonNode share = new ObjectMapper()
                .readTree(program.mustRun(
                        LIMIT, "softsign", "show", from.home().resolve(key).toString(), "--json"));
        program.mustRun(
                LIMIT,
                "softsign",
                "empty-share",
                "--threshold",
                share.required("threshold").asString(),
                "--public-key",
                share.required("public_key_hex").asString(),
                file);
    }

    /** Waits until the member answers a status request: it runs, but is not in the group yet. */
    void awaitAnswers() {
        Awaitility.await("the new member answers")
                .atMost(LIMIT)
                .until(() -> !member.status().reachable().isEmpty());
    }
}
