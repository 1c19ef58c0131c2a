package io.raftkms.signer.operator.init;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationLocation;
import io.raftkms.signer.config.ConfigurationReading;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The members of a cluster and their ports, so that a new member on the same machine gets other ports. A member's HTTP
 * port is only in its own file, so the homes next to a known member's home are read, too.
 */
public final class ExistingMembers {
    private final ClusterSettings cluster;
    private final Map<MemberId, Configuration> files = new LinkedHashMap<>();

    /**
     * @param like configuration of a known member
     * @param directories directories that may contain homes
     */
    public ExistingMembers(Configuration like, List<Path> directories) {
        this.cluster = like.cluster().orElseThrow();
        add(like);
        directories.stream()
                .distinct()
                .flatMap(directory -> ConfigurationLocation.inHomesOf(directory).stream())
                .forEach(file -> {
                    if (ConfigurationFile.read(file) instanceof ConfigurationReading.Valid valid) {
                        add(valid.configuration());
                    }
                });
    }

    /** The members that the known member's file lists. */
    public List<MemberArgument> configured() {
        return cluster.members().stream()
                .map(member -> argument(member, files.get(member.id())))
                .toList();
    }

    /**
     * Members whose homes exist, but which that file does not list: the file may be older, or they have left the
     * cluster.
     */
    public List<MemberArgument> others() {
        List<MemberArgument> others = new ArrayList<>();
        files.forEach((id, file) -> {
            if (cluster.members().stream().noneMatch(member -> member.id().equals(id))) {
                others.add(argument(file.cluster().orElseThrow().self(), file));
            }
        });
        return others;
    }

    private void add(Configuration file) {
        file.cluster()
                .filter(other -> other.id().equals(cluster.id()))
                .ifPresent(other -> files.putIfAbsent(other.self().id(), file));
    }

    private static MemberArgument argument(MemberSettings.Member member, Configuration file) {
        OptionalInt http = file == null
                ? OptionalInt.empty()
                : OptionalInt.of(file.http().listen().port());
        return new MemberArgument(
                member.id().name(), member.host(), member.raftPort(), member.peerPort(), Optional.empty(), http);
    }
}
