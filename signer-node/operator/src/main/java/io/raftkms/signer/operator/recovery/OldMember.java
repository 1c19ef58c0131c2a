package io.raftkms.signer.operator.recovery;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.HostConnection;
import io.raftkms.signer.admin.api.RecoveryFile;
import io.raftkms.signer.admin.api.RecoveryRecord;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A member of the lost cluster. It must never sign again.
 *
 * @param name {@code name#nonce}, or the name alone if only the operator knows the member
 * @param addresses known addresses of its peer and Raft ports; never the port of a validator node
 */
public record OldMember(String name, List<PeerAddress> addresses) {
    /** @param host without brackets */
    public record PeerAddress(String host, int port) {
        @Override
        public String toString() {
            return host + ":" + port;
        }
    }

    public OldMember {
        addresses = List.copyOf(addresses);
    }

    public static OldMember at(String name, String host, int peerPort, int raftPort) {
        return new OldMember(name, List.of(new PeerAddress(host, peerPort), new PeerAddress(host, raftPort)));
    }

    public String shortName() {
        int hash = name.indexOf('#');
        return hash < 0 ? name : name.substring(0, hash);
    }

    /**
     * All old members: the owners of the sources, the members that the sources name, and those that the operator adds.
     *
     * @param added members named by the operator; if a source has a member of the same name, it gets their addresses
     */
    static List<OldMember> of(List<RecoverySource> sources, List<OldMember> added) {
        Map<String, Set<PeerAddress>> all = new LinkedHashMap<>();
        for (RecoverySource source : sources) {
            all.computeIfAbsent(source.member(), _ -> new LinkedHashSet<>());
            source.members().forEach(known -> {
                Set<PeerAddress> addresses = all.computeIfAbsent(known.id().toString(), _ -> new LinkedHashSet<>());
                addresses.add(new PeerAddress(
                        known.peerPort().host(), known.peerPort().port()));
                addresses.add(new PeerAddress(
                        known.raftPort().host(), known.raftPort().port()));
            });
        }
        for (OldMember more : added) {
            List<Set<PeerAddress>> named = all.entrySet().stream()
                    .filter(entry ->
                            new OldMember(entry.getKey(), List.of()).shortName().equals(more.shortName()))
                    .map(Map.Entry::getValue)
                    .toList();
            named.forEach(addresses -> addresses.addAll(more.addresses()));
            if (named.isEmpty()) {
                all.put(more.name(), new LinkedHashSet<>(more.addresses()));
            }
        }
        return all.entrySet().stream()
                .map(entry -> new OldMember(entry.getKey(), List.copyOf(entry.getValue())))
                .toList();
    }

    /**
     * Checks whether old members still answer, by a TCP connection to each port that they had opened for the other
     * members, at every address of the host's name. Any process that accepts the connection counts as the member:
     * identifying it would need certificates, which may be lost with it. If nobody answers, this proves nothing: a member
     * behind a network partition does not answer here, and may still sign on its side.
     *
     * @param limit time limit for one connection
     * @return the result for each address, for the record
     * @throws CommandException {@code RECOVERY_MEMBER_ANSWERS}, naming each member that answers
     */
    static Map<OldMember, List<String>> requireNoAnswer(List<OldMember> members, Duration limit) {
        Map<OldMember, List<String>> results = new LinkedHashMap<>();
        List<Failure> answering = new ArrayList<>();
        for (OldMember member : members) {
            List<String> each = new ArrayList<>();
            for (PeerAddress address : member.addresses()) {
                try {
                    connect(address, limit);
                    answering.add(Failure.of(
                            MessageCode.RECOVERY_MEMBER_ANSWERS,
                            "old member " + member.name() + " is still reachable at " + address));
                } catch (IOException e) {
                    each.add(address + ": " + e.getMessage());
                }
            }
            results.put(member, List.copyOf(each));
        }
        if (!answering.isEmpty()) {
            throw new CommandException(answering);
        }
        return results;
    }

    private static void connect(PeerAddress address, Duration limit) throws IOException {
        if (address.port() < 1 || address.port() > 65_535) {
            throw new IOException("no such port");
        }
        try {
            HostConnection.open(address.host(), address.port(), limit).close();
        } catch (UnknownHostException e) {
            throw new IOException("no such host", e);
        }
    }

    /**
     * A cluster that {@code cluster recover} made from the same lost one before. If it was ever started, it has the same
     * keys, so its members are old members, too.
     *
     * @param record the file that tells of it
     */
    record EarlierRecovery(Path record, String clusterId, List<OldMember> members) {

        /**
         * Looks for earlier recoveries in the directories beside the new one. Whatever cannot be read is passed over: an
         * earlier recovery may be anywhere.
         *
         * @param lost id of the lost cluster
         */
        static List<EarlierRecovery> findNextTo(Path directory, String lost) {
            List<EarlierRecovery> found = new ArrayList<>();
            for (Path place : directories(directory.toAbsolutePath().getParent())) {
                Path file = place.resolve(RecoveryFile.NAME);
                try {
                    RecoveryRecord record = RecoveryFile.decode(RecoveryFile.content(file));
                    if (record.oldClusterId().equals(lost)) {
                        found.add(new EarlierRecovery(file, record.newClusterId(), members(place)));
                    }
                } catch (IOException | IllegalArgumentException _) {
                    continue;
                }
            }
            return found;
        }

        private static List<Path> directories(Path parent) {
            try (Stream<Path> all = Files.list(parent)) {
                return all.filter(place -> Files.isRegularFile(place.resolve(RecoveryFile.NAME)))
                        .toList();
            } catch (IOException _) {
                return List.of();
            }
        }

        /** The members by any of the homes. */
        private static List<OldMember> members(Path place) throws IOException {
            try (Stream<Path> homes = Files.list(place)) {
                return homes.map(home -> home.resolve("raftkms.toml"))
                        .filter(Files::isRegularFile)
                        .map(ConfigurationFile::read)
                        .filter(ConfigurationReading.Valid.class::isInstance)
                        .flatMap(read -> ((ConfigurationReading.Valid) read).configuration().cluster().stream())
                        .findFirst()
                        .map(EarlierRecovery::members)
                        .orElse(List.of());
            }
        }

        private static List<OldMember> members(ClusterSettings cluster) {
            return cluster.members().stream()
                    .map(member -> at(member.id().toString(), member.host(), member.peerPort(), member.raftPort()))
                    .toList();
        }
    }
}
