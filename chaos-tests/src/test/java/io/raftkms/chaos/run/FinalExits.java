package io.raftkms.chaos.run;

import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Member.Exit;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.faults.Fault;
import io.raftkms.chaos.faults.Nemesis;
import io.raftkms.chaos.faults.Nemesis.FaultKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Judges the exits after which systemd would leave a member down. Each such exit is a breach unless an {@link Excuse}
 * covers that very process, also if the storm has started the member again since. Thread-safe.
 */
@NullMarked
final class FinalExits {
    /** The only reasons for a final exit. No fault of a storm destroys or copies fsynced data. */
    enum Excuse {
        /** A write or an fsync failed with EIO. */
        DISK_ERROR(23),
        /** The wall clock was past the expiry of the certificates. */
        EXPIRED_CERTIFICATE(13),
        /** The operator has removed or replaced the member. */
        REMOVAL(24);

        private final int code;

        Excuse(int code) {
            this.code = code;
        }
    }

    /** An excuse for the starts of a member from {@code first} to {@code last}. */
    private record Grant(Excuse excuse, String member, int first, int last) {
        boolean covers(Exit exit) {
            return exit.member().equals(member)
                    && exit.code() == excuse.code
                    && exit.start() >= first
                    && exit.start() <= last;
        }
    }

    private static final String UNIT = "deploy/systemd/raftkms.service";
    private static final String SETTING = "RestartPreventExitStatus=";
    private static final Map<FaultKind, Excuse> EXCUSES =
            Map.of(Fault.EIO, Excuse.DISK_ERROR, Fault.EXPIRE, Excuse.EXPIRED_CERTIFICATE);

    private final Set<Integer> finalCodes;
    private final List<Grant> grants = new CopyOnWriteArrayList<>();

    /** @param home the root of the project, whose systemd unit lists the final exit codes */
    FinalExits(Path home) throws IOException {
        finalCodes = Files.readAllLines(home.resolve(UNIT)).stream()
                .filter(line -> line.startsWith(SETTING))
                .flatMap(line -> Stream.of(line.substring(SETTING.length()).split(" ")))
                .map(Integer::valueOf)
                .collect(Collectors.toUnmodifiableSet());
        if (finalCodes.isEmpty()) {
            throw new IllegalStateException(UNIT + " has no " + SETTING);
        }
    }

    void excuse(Excuse excuse, String member, int firstStart, int lastStart) {
        grants.add(new Grant(excuse, member, firstStart, lastStart));
    }

    /** Returns the same fault. If the fault is an excuse, it covers the processes that run while it lasts. */
    Nemesis watching(FaultKind fault, Nemesis nemesis, ProcessCluster cluster) {
        Excuse excuse = EXCUSES.get(fault);
        if (excuse == null) {
            return nemesis;
        }
        return new Nemesis() {
            private final Map<String, Integer> firstStarts = new HashMap<>();

            @Override
            public String begin() throws IOException, InterruptedException {
                String victims = nemesis.begin();
                for (Member member : cluster.everMembers()) {
                    if (List.of(victims.split(" ")).contains(member.name())) {
                        firstStarts.put(member.name(), member.starts());
                    }
                }
                return victims;
            }

            @Override
            public void heal() throws IOException, InterruptedException {
                firstStarts.forEach((name, first) ->
                        excuse(excuse, name, first, cluster.member(name).starts()));
                nemesis.heal();
            }
        };
    }

    /** The exits that are final and have no excuse. Call this only after all faults are healed. */
    List<Exit> unexcused(List<Exit> exits) {
        return exits.stream()
                .filter(exit -> finalCodes.contains(exit.code()))
                .filter(exit -> grants.stream().noneMatch(grant -> grant.covers(exit)))
                .toList();
    }
}
