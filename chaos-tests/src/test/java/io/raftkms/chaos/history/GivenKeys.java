package io.raftkms.chaos.history;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.cluster.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The keys that the members were given, and {@link Check#KEYS}: the check reads their files, not their status. */
final class GivenKeys {
    private final Site site;
    private final Shell shell;
    private final Map<String, String> chainsByAddress = new TreeMap<>();

    GivenKeys(Site site, Shell shell) {
        this.site = site;
        this.shell = shell;
    }

    void add(Validator validator, ConsensusKey key) {
        chainsByAddress.put(key.address(), validator.id());
    }

    /** The operator has deleted the key. */
    void forget(ConsensusKey key) {
        chainsByAddress.remove(key.address());
    }

    /** More members are destroyed than a key tolerates. */
    void forgetAll() {
        chainsByAddress.clear();
    }

    void check() throws IOException, InterruptedException {
        List<String> lost = lostAmong(site.members());
        if (!lost.isEmpty()) {
            throw new Finding.Fatal(Check.KEYS, "lost", "the members' files no longer give " + lost);
        }
    }

    boolean surviveOn(Member member) throws IOException, InterruptedException {
        return lostAmong(List.of(member)).isEmpty();
    }

    boolean surviveWithout(Member member) throws IOException, InterruptedException {
        return lostAmong(
                        site.members().stream().filter(other -> other != member).toList())
                .isEmpty();
    }

    static boolean isStored(Member member, String fileName) {
        return !files(List.of(member), fileName).isEmpty();
    }

    private List<String> lostAmong(List<Member> members) throws IOException, InterruptedException {
        List<String> lost = new ArrayList<>();
        for (Map.Entry<String, String> key : chainsByAddress.entrySet()) {
            if (!canProduce(members, key.getKey())) {
                lost.add("key " + key.getKey() + " of " + key.getValue());
            }
        }
        return lost;
    }

    private boolean canProduce(List<Member> members, String address) throws IOException, InterruptedException {
        for (Path whole : files(members, address + ".key")) {
            if (holds(whole, address)) {
                return true;
            }
        }
        // A file can be empty or outdated, so try every subset.
        List<Path> shares = files(members, address + ".share");
        for (int subset = (1 << shares.size()) - 1; subset > 0; subset--) {
            Path combined = site.newPath("combined.json");
            String chosen = BitSet.valueOf(new long[] {subset}).stream()
                    .mapToObj(index -> " " + shares.get(index))
                    .collect(Collectors.joining());
            if (Integer.bitCount(subset) > 1
                    && shell.run("softsign combine --out " + combined + chosen).ok()
                    && ConsensusKey.read(combined).address().equals(address)) {
                return true;
            }
        }
        return false;
    }

    private boolean holds(Path file, String address) throws IOException, InterruptedException {
        Path exported = site.newPath("exported.json");
        return shell.run("softsign export " + file + " " + exported).ok()
                && ConsensusKey.read(exported).address().equals(address);
    }

    /** The directories in which a member keeps keys and shares. They need not exist. */
    static List<Path> directories(Member member) {
        return List.of(member.home().resolve("pushed-keys"), member.home().resolve("secrets"));
    }

    private static List<Path> files(List<Member> members, String name) {
        return members.stream()
                .flatMap(member -> directories(member).stream())
                .map(directory -> directory.resolve(name))
                .filter(Files::exists)
                .toList();
    }
}
