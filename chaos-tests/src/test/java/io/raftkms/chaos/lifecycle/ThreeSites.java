package io.raftkms.chaos.lifecycle;

import static io.raftkms.chaos.lifecycle.TestValidator.LIMIT;

import io.raftkms.chaos.cluster.FreePorts.MemberPorts;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Two sites with a member each, and a third with a witness: a in fra, b in ams, and w in lon. */
final class ThreeSites {
    private static final List<String> NAMES = List.of("a", "b", "w");
    private static final List<String> PLACES = List.of(",site=fra", ",site=ams", ",site=lon,witness");

    private ThreeSites() {}

    /** Makes the homes, starts the members, and enrols the key on a new chain. */
    static ProcessCluster running(TestValidator validator) throws Exception {
        ProcessCluster cluster = validator.emptyCluster();
        List<MemberPorts> ports = MemberPorts.take(NAMES.size());
        List<String> init = new ArrayList<>(List.of("cluster", "init", "--chain-id", validator.chainId()));
        for (int i = 0; i < NAMES.size(); i++) {
            init.addAll(List.of("--member", ports.get(i).argument(NAMES.get(i)) + PLACES.get(i)));
        }
        init.addAll(List.of("--validator", validator.address()));
        init.addAll(List.of("--key", validator.key().file().toString()));
        init.addAll(List.of("--out", cluster.homes().toString()));
        validator.program().mustRun(LIMIT, init.toArray(String[]::new));
        for (int i = 0; i < NAMES.size(); i++) {
            Member member = cluster.join(
                    NAMES.get(i),
                    cluster.homes().resolve(NAMES.get(i)),
                    ports.get(i).http());
            Path file = member.configuration();
            Files.writeString(file, Files.readString(file).replace("[cluster]\n", "[cluster]\nwarm_up = false\n"));
        }
        cluster.distance("continent");
        cluster.start();
        cluster.enrolNewChain();
        return cluster;
    }

    /** The member with the key that is not this one. */
    static Member otherWithKey(ProcessCluster cluster, Member than) {
        return cluster.member(than.name().equals("a") ? "b" : "a");
    }
}
