package io.raftkms.signer.operator.join;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings.Member;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.peer.WelcomeOutcome;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.reach.Diagnoses;
import io.raftkms.consensus.reach.MemberPort;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.Welcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the members have told an invited host. The addresses in an invitation can be years old, and a removed member can
 * still answer at one of them. So the host follows the answers to further members, and believes a membership only if a
 * majority of its voters report it. Two such memberships mean that one is false, and the host believes neither.
 */
final class ClusterSurvey {
    /** The contacts, the members that they name, and the members that those name. */
    private static final int ROUNDS = 3;

    private static final int MAX_ADDRESSES = 256;

    private final Map<MemberId, Welcome> answers = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();
    private final List<ConnectionDiagnosis> failures = new ArrayList<>();

    private ClusterSurvey() {}

    /** Asks all addresses of a round at the same time. */
    static ClusterSurvey of(
            List<SocketAddressText> contacts, Function<SocketAddressText, CompletableFuture<WelcomeOutcome>> call) {
        ClusterSurvey survey = new ClusterSurvey();
        Set<SocketAddressText> asked = new HashSet<>();
        List<SocketAddressText> next = contacts;
        for (int round = 0; round < ROUNDS; round++) {
            Map<SocketAddressText, CompletableFuture<WelcomeOutcome>> calls = new LinkedHashMap<>();
            for (SocketAddressText address : next) {
                if (asked.size() < MAX_ADDRESSES && asked.add(address)) {
                    calls.put(address, call.apply(address));
                }
            }
            calls.forEach((address, outcome) -> survey.record(address, outcome.join()));
            next = survey.answers.values().stream()
                    .flatMap(answer -> answer.members().stream())
                    .map(member -> new SocketAddressText(member.host(), member.peerPort()))
                    .toList();
        }
        return survey;
    }

    private void record(SocketAddressText port, WelcomeOutcome outcome) {
        String address = port.toString();
        switch (outcome) {
            case WelcomeOutcome.Reply reply -> {
                Optional<Welcome> answer = read(reply.bytes());
                answer.ifPresent(welcome -> answers.put(reply.member(), welcome));
                if (answer.isEmpty()) {
                    problems.add(address + ": its answer cannot be read");
                } else if (answer.get().members().isEmpty()) {
                    problems.add(address + ": the cluster has not formed yet, or its members are changing");
                }
            }
            case WelcomeOutcome.Failed failed -> failures.add(failed.diagnosis());
        }
    }

    private static Optional<Welcome> read(byte[] bytes) {
        try {
            return Optional.ofNullable(AdminJson.read(bytes, Welcome.class));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /**
     * The cluster as a new member sees it.
     *
     * @param members those for the new member's raftkms.toml, sorted by name, with the new member last. The file allows
     *     each port once, so a silent member at the address of another is left out
     * @param predecessor the member whose address the new member takes
     * @param like the member whose settings are taken over: the one with the median timeout
     * @param revoked the serial numbers that most of the answering members refuse
     * @param ownSettings see {@link Welcome#ownSettings}; from all answering members
     */
    record Found(
            List<Member> members,
            Optional<Member> predecessor,
            Member like,
            Welcome welcome,
            List<String> revoked,
            List<String> ownSettings) {}

    /** Whether it is worth asking again. After every election, the membership is uncommitted for a moment. */
    boolean isUnsettled() {
        return answers.values().stream().anyMatch(answer -> answer.members().isEmpty())
                && answers.values().stream()
                        .allMatch(answer -> confirming(answer).isEmpty());
    }

    /** A first member needs no answer, since it may be the first to start. */
    void requireUnused(MemberId self) {
        requireUnused(self, answers.keySet());
        answers.forEach((member, answer) -> {
            if (!answer.members().isEmpty() && !answer.lists(self)) {
                throw used(self, member);
            }
        });
        requireAccepted(failures);
    }

    /**
     * What was seen at these members' ports, and the likely causes. A port that is only closed is left out, because that
     * is normal for a member that has not started yet or is being replaced.
     */
    List<String> warningsAbout(List<Member> members) {
        return failuresOf(members).stream()
                .filter(seen -> seen.stage() != ConnectionStage.REFUSED && seen.stage() != ConnectionStage.CLOSED)
                .map(seen -> seen.sentence() + ". To do: " + seen.advice(false))
                .toList();
    }

    /**
     * Says that {@link #requireUnused} had nothing to judge by, and what was seen instead. Empty if a member has answered,
     * or if there is no other member.
     */
    Optional<String> whyUnchecked(List<Member> others) {
        if (!answers.isEmpty() || others.isEmpty()) {
            return Optional.empty();
        }
        Stream<String> failed = failuresOf(others).stream()
                .map(seen -> SocketAddressText.join(
                                seen.to().address().host(), seen.to().address().port()) + ": " + seen.seen());
        return Optional.of(
                "could not check whether the invitation is still valid, because no member answered the question"
                        + Stream.concat(problems.stream(), failed)
                                .map(line -> "\n  " + line)
                                .collect(Collectors.joining())
                        + "\nThat is normal if no other member has started yet. Otherwise, check the result on this host with `"
                        + Remedy.named("status") + "`.");
    }

    private List<ConnectionDiagnosis> failuresOf(List<Member> members) {
        return failures.stream()
                .filter(seen -> members.stream()
                        .anyMatch(member -> MemberPort.peerOf(member)
                                .address()
                                .equals(seen.to().address())))
                .toList();
    }

    private static void requireAccepted(List<ConnectionDiagnosis> seen) {
        List<String> refusals = seen.stream()
                .filter(one -> one.stage() == ConnectionStage.CERTIFICATE_REFUSED)
                .map(ConnectionDiagnosis::sentence)
                .toList();
        if (!refusals.isEmpty()) {
            throw new CommandException(
                    MessageCode.INVITATION_UNUSABLE,
                    "the cluster refuses the invitation's certificate. Nothing was written\n"
                            + String.join("\n", refusals),
                    "the invited member was probably removed or replaced, or has used a newer certificate. Then run `"
                            + Remedy.named("cluster invite") + "` with a new name, as NAME=HOST. If that member has"
                            + " never run, check the clocks of the refusing host and of the machine with the CA, and"
                            + " check that you used the current CA. The refusing member's log has the reason.");
        }
    }

    private void requireUnused(MemberId self, Set<MemberId> believed) {
        for (MemberId member : believed) {
            if (answers.get(member).used()) {
                throw used(self, member);
            }
        }
    }

    private static CommandException used(MemberId self, MemberId by) {
        return new CommandException(
                MessageCode.HELLO_BEGUN_ANEW,
                "the invitation was already used: member " + by.name() + " reports that " + self + " has run before",
                "create an invitation with a new name. If you did not use this invitation yourself, someone else has"
                        + " it: send no keys to " + self.name() + ", and remove it if it is a member.");
    }

    /** @throws CommandException if the answers do not show the membership, or the member does not fit into it */
    Found forNewMember(Member self) {
        List<Member> answering = confirmingMembers();
        Member like = answering.stream()
                .sorted(Comparator.comparingInt(member -> answerOf(member).timeoutMinMs()))
                .toList()
                .get(answering.size() / 2);
        requireUnused(self.id(), answering.stream().map(Member::id).collect(Collectors.toSet()));
        if (answerOf(like).lists(self.id())) {
            throw used(self.id(), like.id());
        }
        List<Member> current = membersOf(answerOf(like));
        current.forEach(member -> requireNoClash(self, member));
        requireAccepted(failuresOf(current));
        List<Member> listed = new ArrayList<>();
        Stream.concat(current.stream().filter(this::answered), current.stream()).forEachOrdered(member -> {
            if (!sharePort(member, self) && listed.stream().noneMatch(other -> sharePort(member, other))) {
                listed.add(member);
            }
        });
        listed.sort(Comparator.comparing(member -> member.id().name()));
        listed.add(self);
        return new Found(
                listed,
                current.stream().filter(member -> sharePort(member, self)).findFirst(),
                like,
                answerOf(like),
                revokedByMost(answering),
                answering.stream()
                        .flatMap(member -> answerOf(member).ownSettings().stream())
                        .filter(table -> table.matches("[\\[\\]a-z_]{1,32}"))
                        .distinct()
                        .toList());
    }

    private void requireNoClash(Member self, Member member) {
        String name = member.id().name();
        if (name.equals(self.id().name())) {
            throw new CommandException(
                    MessageCode.GROUP_CHANGE_FAILED,
                    "the cluster already has a member named " + name,
                    "create an invitation with a new name. A reinstalled host can keep its address, but not its name.");
        }
        if (sharePort(member, self) && answered(member)) {
            throw new CommandException(
                    MessageCode.GROUP_CHANGE_FAILED,
                    "member " + name + " is still running at "
                            + SocketAddressText.join(member.host(), member.peerPort()),
                    "stop " + name + " if the new member replaces it. Otherwise, create an invitation with another"
                            + " address or other ports.");
        }
    }

    /** The members that report the one membership which a majority of its voters confirm. */
    private List<Member> confirmingMembers() {
        List<List<Member>> confirmed = answers.values().stream()
                .collect(Collectors.toMap(ClusterSurvey::roles, answer -> answer, (first, _) -> first))
                .values()
                .stream()
                .flatMap(answer -> confirming(answer).stream())
                .toList();
        if (confirmed.size() > 1) {
            throw new CommandException(
                    MessageCode.GROUP_CONFLICT,
                    "these groups of members report different memberships: "
                            + confirmed.stream()
                                    .map(group -> group.stream()
                                            .map(member -> member.id().name())
                                            .collect(Collectors.joining(", ")))
                                    .collect(Collectors.joining("; ")),
                    "stop the members that were removed. Or run `" + Remedy.named("cluster invite")
                            + "` again, and name a current member with --via.");
        }
        if (confirmed.isEmpty()) {
            requireAccepted(failures);
            throw noMajority();
        }
        return confirmed.getFirst();
    }

    private Optional<List<Member>> confirming(Welcome answer) {
        List<Member> members = membersOf(answer);
        List<Member> agreeing = members.stream()
                .filter(member -> answered(member) && roles(answerOf(member)).equals(roles(answer)))
                .toList();
        return Optional.of(agreeing).filter(_ -> 2 * voters(agreeing) > voters(members));
    }

    private CommandException noMajority() {
        String detail = "the new member needs the same answer from a majority of the cluster's voters"
                + Stream.concat(problems.stream(), failures.stream().map(ConnectionDiagnosis::sentence))
                        .map(line -> "\n" + line)
                        .collect(Collectors.joining());
        String causes = failures.isEmpty() ? "" : new Diagnoses(failures, _ -> false).advice() + ". ";
        return new CommandException(
                MessageCode.GROUP_NO_ANSWER,
                detail,
                causes
                        + "A new member can join only after all first members have started. If all these addresses are outdated, run `"
                        + Remedy.named("cluster invite") + "` again, and name a current member with --via.");
    }

    /** One member alone cannot lock another member out of the new one. */
    private List<String> revokedByMost(List<Member> answering) {
        Map<String, Long> counts = answering.stream()
                .flatMap(member -> answerOf(member).revoked().stream().distinct())
                .filter(serial -> serial.matches("[0-9a-f]{1,40}"))
                .collect(Collectors.groupingBy(serial -> serial, Collectors.counting()));
        return counts.entrySet().stream()
                .filter(count -> 2 * count.getValue() > answering.size())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private boolean answered(Member member) {
        return answers.containsKey(member.id());
    }

    private Welcome answerOf(Member member) {
        return answers.get(member.id());
    }

    private static List<Member> membersOf(Welcome answer) {
        return answer.members().stream().map(Welcome.Member::settings).toList();
    }

    /** Leaves out the addresses, which differ between the members while one of them moves. */
    private static Set<String> roles(Welcome answer) {
        return answer.members().stream()
                .map(member -> member.id() + (member.listener() ? " listens" : " votes"))
                .collect(Collectors.toSet());
    }

    private static long voters(List<Member> members) {
        return members.stream().filter(member -> !member.listener()).count();
    }

    private static boolean sharePort(Member one, Member other) {
        boolean sameHost = one.host().equals(other.host())
                || (SocketAddressText.isLoopback(one.host()) && SocketAddressText.isLoopback(other.host()));
        return sameHost
                && Stream.of(one.raftPort(), one.peerPort())
                        .anyMatch(port -> port == other.raftPort() || port == other.peerPort());
    }
}
