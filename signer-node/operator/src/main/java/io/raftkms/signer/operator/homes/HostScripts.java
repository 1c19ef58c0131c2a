package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * The scripts that install and upgrade a cluster over SSH (docs/maintain.md). They are the same for
 * every cluster, and read all that differs from {@code hosts.txt}. Their names have a dot, which no member's name has.
 */
public final class HostScripts {
    /** Moves the homes to their hosts and starts the members. */
    public static final String INSTALL = "install.sh";

    /** Upgrades one host after the other. */
    public static final String UPGRADE = "upgrade.sh";

    static final String HOSTS = "hosts.txt";
    private static final List<String> PARTS = List.of("common.sh", "on-host.sh");

    private HostScripts() {}

    /** Whether the scripts can serve this cluster: every member has a host of its own, and none is this machine's loopback. */
    public static boolean fit(ClusterPlan plan) {
        List<String> hosts = plan.members().stream().map(MemberPlan::host).toList();
        return hosts.stream().noneMatch(SocketAddressText::isLoopback)
                && hosts.stream().distinct().count() == hosts.size();
    }

    /**
     * Writes the scripts and {@code hosts.txt} beside the homes, or nothing if they do not {@link #fit}.
     *
     * @param fingerprint of the CA's certificate, which each host compares with the one in its home
     * @throws java.nio.file.FileAlreadyExistsException if one of the files exists
     */
    public static void write(ClusterPlan plan, String fingerprint, Path directory) throws IOException {
        write(plan, fingerprint, directory, List.of(INSTALL, UPGRADE));
    }

    /** Like {@link #write}, for members that are invited: there are no homes to install. */
    public static void writeUpgrade(ClusterPlan plan, String fingerprint, Path directory) throws IOException {
        write(plan, fingerprint, directory, List.of(UPGRADE));
    }

    private static void write(ClusterPlan plan, String fingerprint, Path directory, List<String> commands)
            throws IOException {
        if (!fit(plan)) {
            return;
        }
        NewFiles.writeSecret(directory.resolve(HOSTS), hosts(plan, fingerprint));
        for (String part : PARTS) {
            NewFiles.writeSecret(directory.resolve(part), resource(part));
        }
        for (String command : commands) {
            NewFiles.writeScript(directory.resolve(command), resource(command));
        }
    }

    private static byte[] hosts(ClusterPlan plan, String fingerprint) {
        StringBuilder text = new StringBuilder("""
                # The hosts for install.sh and upgrade.sh. Edit this file when you add or remove a member.
                #   member NAME HOST     HOST as you would give it to ssh: an address, user@address, or a name in ~/.ssh/config
                #   relay HOST           a validator node's host; the --relay option adds this line
                """);
        text.append("cluster ").append(plan.clusterId()).append('\n');
        text.append("ca ").append(fingerprint).append('\n');
        for (MemberPlan member : plan.members()) {
            text.append("member " + member.id().name() + " " + member.host() + "\n");
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] resource(String name) throws IOException {
        try (InputStream in = HostScripts.class.getResourceAsStream("hosts/" + name)) {
            if (in == null) {
                throw new FileNotFoundException("this build of raftkms lacks " + name);
            }
            return in.readAllBytes();
        }
    }
}
