package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftkms.chaos.cluster.FreePorts.MemberPorts;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * A member that is about to join: its home exists and has its keys.
 *
 * @param argument the member, as the leader's command takes it
 */
record Newcomer(Member member, String argument) {
    /**
     * Makes the member's home with a command on member a.
     *
     * @param change the words after {@code cluster} in the first step: add, or replace and the name of the old member
     */
    static Newcomer make(TestValidator validator, ProcessCluster cluster, String name, String... change)
            throws Exception {
        MemberPorts ports = MemberPorts.take();
        Path home = validator.directory().resolve(name);
        List<String> words = new ArrayList<>(List.of("cluster"));
        words.addAll(List.of(change));
        words.addAll(List.of(ports.argument(name), "--out", home.toString(), "--json"));
        words.addAll(List.of("--ca", cluster.homes().resolve("ca").toString()));
        JsonNode made = new ObjectMapper().readTree(cluster.member("a").command(words.toArray(String[]::new)));
        for (JsonNode missing : made.path("missing_keys")) {
            String key = home.resolve(missing.asText()).toString();
            validator
                    .program()
                    .mustRun(LIMIT, "softsign", "import", validator.key().file().toString(), key);
        }
        return new Newcomer(
                cluster.join(name, home, ports.http()), made.path("member").asText());
    }

    /** Waits until the member answers a status request: it runs, but is not in the group yet. */
    void awaitAnswers() {
        Awaitility.await("the new member answers")
                .atMost(LIMIT)
                .until(() -> !member.status().reachable().isEmpty());
    }
}
