package io.raftkms.signer.operator.homes;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.protocol.files.SoftsignFormat;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.config.NetworkSetting;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The raftkms.toml of a new home. All paths in it are relative, or as another member has them, so that the home can be
 * copied to its host.
 */
public final class NewConfiguration {
    private static final Pattern HEADER = Pattern.compile("\\s*\\[\\[?\\s*\"?([A-Za-z0-9_-]+).*");
    private static final Pattern CHAIN_HEADER = Pattern.compile("(?m)^[ \\t]*\\[\\[[ \\t]*\"?chain\"?[ \\t]*]].*");
    private static final Set<String> OF_ONE_HOST = Set.of("cluster", "http", "tls", "admin");
    /**
     * Where the signer before the other member kept its state. That state is outdated, since the other member has
     * signed more.
     */
    private static final Pattern OLD_STATE = Pattern.compile("\\s*\"?state_file\"?\\s*=.*");
    /** Tables that listeners and witnesses do not use, since they have neither keys nor links. */
    private static final Set<String> OF_SIGNING = Set.of("chain", "validator", "providers");
    /**
     * An anchor file outside of the home. If two members wrote to one anchor, each would make the other's audit look
     * cut off.
     */
    private static final Pattern ANCHOR_ELSEWHERE = Pattern.compile(
            "(?m)(^\\s*\\[\\s*audit\\s*].*\\R(?:(?!\\s*\\[).*\\R)*?)\\s*anchor\\s*=\\s*[\"'](?:/|\\.\\./).*(?:\\R|\\z)");

    /** Begins each line of a table that a recovery has turned off. */
    static final String KEY_MISSING = "# key missing: ";

    private static final String ANY_NUMBER =
            "# The replicated membership, not this file, decides who votes.\nallow_even = true\n";

    private NewConfiguration() {}

    /** @param format of the file with the whole key; empty if the member has a share instead */
    static String forNewCluster(ClusterPlan cluster, MemberPlan self, Optional<SoftsignFormat> format) {
        StringBuilder toml = new StringBuilder();
        appendCluster(toml, cluster.clusterId(), cluster.members(), self, cluster.allowEven());
        if (cluster.chainId() == null) {
            return toml.append("# Chains are defined in the cluster, not in this file. See docs/move-in.md.\n")
                    .toString();
        }
        if (self.id().isWitness()) {
            appendOfWitness(toml, List.of(cluster.chainId()));
            return toml.toString();
        }
        appendChain(toml, new NewChain(cluster.chainId(), new KeyFormat.Hex(), cluster.network()));
        if (cluster.directLinks().size() > 1) {
            toml.append("# The validator nodes below belong to one validator and use the same key.\nshared_key"
                    + " = true\n");
        }
        for (String address : cluster.directLinks()) {
            appendValidator(toml, cluster.chainId(), address);
        }
        if (format.isPresent()) {
            appendKey(toml, cluster.chainId(), format.get());
        } else {
            toml.append("\n[[providers.threshold]]\n");
            toml.append("chain_ids = [\"").append(cluster.chainId()).append("\"]\n");
            append(toml, "path", cluster.sharePath());
        }
        return toml.toString();
    }

    /** The file for a cluster of one; the operator has to fill in the addresses of the validator nodes. */
    static String forSingleMember(String clusterId, MemberPlan self, List<NewChain> chains) {
        StringBuilder toml = new StringBuilder();
        appendCluster(toml, clusterId, List.of(self), self, false);
        for (int i = 0; i < chains.size(); i++) {
            NewChain chain = chains.get(i);
            appendChain(toml.append(i == 0 ? "" : "\n"), chain);
            toml.append("\n# Set addr to the address at which this host reaches the validator node's"
                    + " priv_validator_laddr.");
            appendValidator(toml, chain.id(), "tcp://127.0.0.1:" + (26658 + 100 * i));
            appendKey(toml, chain.id(), SoftsignFormat.BASE64);
        }
        return toml.toString();
    }

    private static void appendChain(StringBuilder toml, NewChain chain) {
        toml.append("[[chain]]\n");
        append(toml, "id", chain.id());
        switch (chain.keyFormat()) {
            case KeyFormat.Bech32(String accountKeyPrefix, String consensusKeyPrefix) ->
                toml.append("key_format = { type = \"bech32\", account_key_prefix = \"")
                        .append(accountKeyPrefix)
                        .append("\", consensus_key_prefix = \"")
                        .append(consensusKeyPrefix)
                        .append("\" }\n");
            case KeyFormat.Hex _, KeyFormat.CosmosJson _ -> toml.append("key_format = { type = \"hex\" }\n");
        }
        chain.network().network().ifPresent(network -> append(toml, "network", network.name()));
    }

    private static void appendCluster(
            StringBuilder toml, String clusterId, List<MemberPlan> members, MemberPlan self, boolean allowEven) {
        toml.append("# raftkms, member ")
                .append(self.id().name())
                .append(". See docs/reference/configuration.md for all settings. Check changes" + " with \""
                        + Remedy.named("config check") + " raftkms.toml\".\n\n");
        toml.append("[cluster]\n");
        append(toml, "id", clusterId);
        append(toml, "self", self.id().name());
        self.bind().ifPresent(bind -> append(toml, "bind", bind));
        appendTimeouts(toml, MemberSettings.Timeouts.LAN);
        if (allowEven) {
            toml.append("allow_even = true\n");
        }
        members.forEach(member -> appendMember(toml, member.settings(false), member.site()));
        appendHttp(toml, self);
    }

    /** Names the profile if there is one, so that the operator finds the same setting on every member. */
    private static void appendTimeouts(StringBuilder toml, MemberSettings.Timeouts timeouts) {
        Optional<String> profile = ClusterSettings.profileOf(timeouts);
        if (profile.isPresent()) {
            toml.append("# Distance between the members: lan, region or continent.\n");
            append(toml, "profile", profile.get());
        } else {
            toml.append("timeout_min_ms = ").append(timeouts.min().toMillis()).append('\n');
            toml.append("timeout_max_ms = ").append(timeouts.max().toMillis()).append('\n');
        }
    }

    private static void appendMember(StringBuilder toml, MemberSettings.Member member, Optional<String> site) {
        toml.append("\n[[cluster.member]]\n");
        append(toml, "name", member.id().name());
        append(toml, "nonce", member.id().nonce());
        append(toml, "host", member.host());
        toml.append("raft_port = ").append(member.raftPort()).append('\n');
        toml.append("peer_port = ").append(member.peerPort()).append('\n');
        if (member.listener()) {
            toml.append("listener = true\n");
        }
        if (member.id().isWitness()) {
            toml.append("witness = true\n");
        }
        site.ifPresent(name -> append(toml, "site", name));
    }

    /** A witness uses no chain, but commands check {@code --chain-id} against the file. */
    private static void appendOfWitness(StringBuilder toml, List<String> chainIds) {
        toml.append("# This member is a witness: it has no validator nodes and no keys.\n");
        for (String id : chainIds) {
            toml.append("[[chain]]\n");
            append(toml, "id", id);
            toml.append("key_format = { type = \"hex\" }\n\n");
        }
    }

    private static void appendHttp(StringBuilder toml, MemberPlan self) {
        appendHttp(toml, self.httpListen());
    }

    private static void appendHttp(StringBuilder toml, SocketAddressText listen) {
        toml.append("\n[http]\n");
        append(toml, "listen", listen.toString());
        toml.append('\n');
    }

    static void appendValidator(StringBuilder toml, String chainId, String address) {
        toml.append("\n[[validator]]\n");
        append(toml, "chain_id", chainId);
        append(toml, "addr", address);
        append(toml, "secret_key", HomeLayout.CONNECTION_KEY);
    }

    private static void appendKey(StringBuilder toml, String chainId, SoftsignFormat format) {
        toml.append("\n[[providers.softsign]]\n");
        toml.append("chain_ids = [\"").append(chainId).append("\"]\n");
        append(toml, "key_type", "consensus");
        append(toml, "key_format", format.toString());
        append(toml, "path", HomeLayout.consensusKey(chainId));
    }

    /** The values come from checked options and configurations: names, ids and addresses. */
    private static void append(StringBuilder toml, String key, String value) {
        toml.append(key)
                .append(" = \"")
                .append(value.replace("\\", "\\\\").replace("\"", "\\\""))
                .append("\"\n");
    }

    /**
     * Makes the file of a new member from that of another member. {@code [cluster]} is written anew, with the timing of
     * the other member. Tables that concern a single host ({@code [http]}, {@code [tls]}, {@code [admin]}) get their
     * defaults. Everything else is copied as it is, with comments: chains, validator nodes, keys and the rest, except
     * for {@code state_file}.
     *
     * @param template the other member's file
     * @param purpose what the member is for; the first line of the file ends with it
     * @param members all members of the cluster, this one included
     * @param anyNumber whether to start with any number of members: the membership in the log decides who has a vote
     * @throws IOException if the configuration has errors
     */
    static Derived basedOn(
            Configuration other,
            String template,
            String purpose,
            String clusterId,
            List<MemberSettings.Member> members,
            Map<MemberId, String> sites,
            boolean anyNumber,
            MemberPlan self)
            throws IOException {
        StringBuilder toml = beginning(
                purpose,
                clusterId,
                self,
                other.timeouts(),
                other.links().toString().toLowerCase(Locale.ROOT));
        if (!other.warmUp()) {
            toml.append("warm_up = false\n");
        }
        if (anyNumber) {
            toml.append(ANY_NUMBER);
        }
        members.forEach(member -> appendMember(toml, member, Optional.ofNullable(sites.get(member.id()))));
        appendHttp(toml, self);
        if (self.id().isWitness()) {
            appendOfWitness(toml, other.chains().stream().map(ChainSettings::id).toList());
        }
        boolean keyless = self.id().isWitness()
                || members.stream().anyMatch(member -> member.id().equals(self.id()) && member.listener());
        boolean keeps = false;
        for (String line :
                ANCHOR_ELSEWHERE.matcher(template).replaceFirst("$1").lines().toList()) {
            Matcher header = HEADER.matcher(line);
            if (header.matches()) {
                String table = header.group(1);
                keeps = !OF_ONE_HOST.contains(table) && !(keyless && OF_SIGNING.contains(table));
            }
            if (line.startsWith(KEY_MISSING)
                    ? !keyless
                    : keeps && !OLD_STATE.matcher(line).matches()) {
                toml.append(line).append('\n');
            }
        }
        return withImpliedNetworks(Derived.of(toml.toString()), other);
    }

    /**
     * The file of an invited member of a running cluster. Its chains are defined in the cluster.
     *
     * @param members including this one
     */
    static String forInvited(
            String clusterId,
            List<MemberSettings.Member> members,
            MemberPlan self,
            MemberSettings.Timeouts timeouts,
            String links,
            SocketAddressText http) {
        StringBuilder toml = beginning("created by `" + Remedy.named("join") + "`", clusterId, self, timeouts, links)
                .append(ANY_NUMBER);
        members.forEach(
                member -> appendMember(toml, member, member.id().equals(self.id()) ? self.site() : Optional.empty()));
        appendHttp(toml, http);
        return toml.toString();
    }

    /** The first line, and the settings under {@code [cluster]} that every new member takes over. */
    private static StringBuilder beginning(
            String purpose, String clusterId, MemberPlan self, MemberSettings.Timeouts timeouts, String links) {
        StringBuilder toml = new StringBuilder();
        toml.append("# raftkms, member ")
                .append(self.id().name())
                .append(", ")
                .append(purpose)
                .append(".\n\n[cluster]\n");
        append(toml, "id", clusterId);
        append(toml, "self", self.id().name());
        self.bind().ifPresent(bind -> append(toml, "bind", bind));
        appendTimeouts(toml, timeouts);
        append(toml, "links", links);
        return toml;
    }

    /** In a tmkms.toml a known chain id sets the network. The new file has another name, so it must name the network. */
    private static Derived withImpliedNetworks(Derived copy, Configuration other) throws IOException {
        Iterator<ChainSettings> chains = copy.configuration().chains().iterator();
        return Derived.of(CHAIN_HEADER.matcher(copy.text()).replaceAll(_ -> {
            Optional<Network> implied = Optional.ofNullable(chains.hasNext() ? chains.next() : null)
                    .filter(chain -> chain.namedNetwork().isEmpty())
                    .flatMap(chain -> other.chain(chain.id()))
                    .flatMap(ChainSettings::namedNetwork);
            return "$0"
                    + implied.map(network -> "\n" + NetworkSetting.line(network))
                            .orElse("");
        }));
    }

    /**
     * A configuration that was made from that of another member. The home will be copied to another host, where its path
     * is not known yet. So its paths stay relative, or as they are written.
     */
    record Derived(String text, Configuration configuration) {
        /** A directory that exists on no host. Absolute paths in the file must not begin with it. */
        private static final Path SOMEWHERE = Path.of("/home-of-the-new-raftkms-member");

        static Derived of(String text) throws IOException {
            ConfigurationReading.Valid valid = ConfigurationFile.parse(
                            text, SOMEWHERE.resolve(HomeLayout.CONFIGURATION))
                    .requireMember(problems -> new IOException("the configuration created from it has errors: "
                            + problems.getFirst().text()));
            return new Derived(text, valid.configuration());
        }
    }
}
