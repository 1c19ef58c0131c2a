package io.raftkms.signer.member.admin;

import io.raftkms.signer.member.admin.AdminApi.LedgerReport;
import io.raftkms.signer.member.admin.ClusterReport.MemberFacts;
import io.raftkms.signer.member.admin.ClusterReport.UnusedKey;
import io.raftkms.signer.member.admin.RelayReports.Relay;
import io.raftkms.signer.member.signing.LinkStatus.LinkState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Whether the cluster signs, judged in this one place for {@code cluster status}, the page, {@code top}, {@code doctor},
 * {@code /readyz} and the log. It follows from what became of the last requests on the links of all members, so that
 * every member says the same, also one that is cut off or wrongly configured.
 *
 * <table>
 * <caption>Not signed, by the first that applies to a chain</caption>
 * <tr><td>nobody leads</td><td>the cause that this member knows</td></tr>
 * <tr><td>its key is not enrolled, paused or sealed, or the leader cannot use it</td><td>the command of
 *     {@link NotReady}</td></tr>
 * <tr><td>the node's last votes were refused, and no other node's were signed</td><td>why, and what helps</td></tr>
 * <tr><td>the last votes got no answer</td><td>why</td></tr>
 * <tr><td>a node is connected and asks for no votes</td><td>to look at the node</td></tr>
 * <tr><td>no node asks any member</td><td>what the links show: it does not run, or it asks somebody else</td></tr>
 * </table>
 *
 * @param signing whether votes are signed
 * @param headline a few words, for a small screen: {@code SIGNING: CHAIN at POSITION} or {@code NOT SIGNING: CAUSE}
 * @param cause the whole cause; null while votes are signed
 * @param next the command that helps, or what to look at; null while votes are signed
 * @param warnings what is wrong on single members or links although votes are signed, one sentence each
 */
public record SigningVerdict(boolean signing, String headline, String cause, String next, List<String> warnings) {
    private static final int MOST_CHAINS = 3;
    /** A prevote and a precommit: a whole height is lost. */
    private static final int LOST = 2;
    /** A node asks again within seconds for what was not answered. */
    private static final long JUST_NOW_MS = TimeUnit.SECONDS.toMillis(30);
    /** Longer than the blocks of any chain take. The alert for a chain that is not signed waits as long. */
    private static final long QUIET_MS = TimeUnit.MINUTES.toMillis(3);

    private static final NotReady NO_LINK = new NotReady(
            "no member has a link to a validator node",
            "start its relay, or add its [[validator]] to raftkms.toml and run raftkms reload -c FILE");

    private static final Pattern HEIGHT = Pattern.compile("([0-9]{1,18})/.*");

    /** {@code SIGNING: CHAIN at POSITION}, or {@code NOT SIGNING: CAUSE: COMMAND}. */
    public String sentence() {
        return signing ? headline : "NOT SIGNING: " + cause + ": " + next;
    }

    static SigningVerdict of(ClusterReport report) {
        return new Judge(report).verdict();
    }

    /** Why votes are lost although the cluster is ready for them; empty if none are, or none were asked for. */
    static Optional<NotReady> lost(ClusterReport report) {
        Judge judge = new Judge(report);
        return judge.chains.stream()
                .flatMap(chain -> judge.lost(chain).stream())
                .findFirst();
    }

    /** @param holder {@code member NAME} or {@code relay NAME} */
    private record MemberLink(String holder, MemberFacts.Link link) {
        boolean admitted() {
            return LinkState.ADMITTED.text().equals(link.state());
        }

        boolean connected() {
            return LinkState.PARKED.text().equals(link.state())
                    || LinkState.HANDSHAKE.text().equals(link.state());
        }

        boolean signedWithin(long millis) {
            return link.answers() != null
                    && link.answers().signedMs() != null
                    && link.answers().signedMs() < millis;
        }

        boolean refuses() {
            return admitted()
                    && link.answers() != null
                    && link.answers().refused()
                    && link.answers().failures() >= LOST;
        }

        boolean unanswered() {
            return link.answers() != null
                    && link.answers().failures() > 0
                    && !link.answers().refused()
                    && link.answers().failedMs() < JUST_NOW_MS;
        }
    }

    /** Looks at one report. */
    private static final class Judge {
        private final ClusterReport report;
        private final List<ClusterReport.Member> answering;
        private final List<Relay> relays;
        private final List<MemberLink> links;
        private final List<String> chains;
        private final Optional<String> otherLeader;

        Judge(ClusterReport report) {
            this.report = report;
            this.answering = report.members().stream()
                    .filter(member -> member.facts() != null)
                    .toList();
            this.relays = report.relays();
            Stream<MemberLink> direct = answering.stream()
                    .flatMap(member ->
                            links(member).stream().map(link -> new MemberLink("member " + member.name(), link)));
            Stream<MemberLink> relayed = relays.stream()
                    .filter(Relay::reachable)
                    .flatMap(relay ->
                            relay.links().stream().map(link -> new MemberLink("relay " + relay.name(), link)));
            this.links = Stream.concat(direct, relayed).toList();
            this.chains = Stream.concat(
                            links.stream().map(seen -> seen.link().chainId()),
                            answering.stream()
                                    .flatMap(member -> member.facts().keys().stream())
                                    .map(MemberFacts.Key::chainId))
                    .distinct()
                    .sorted()
                    .filter(this::isOfCluster)
                    .toList();
            this.otherLeader = answering.stream()
                    .filter(member -> !member.name().equals(report.self()))
                    .filter(member -> member.facts().leads(member.name()))
                    .map(ClusterReport.Member::name)
                    .findFirst();
        }

        SigningVerdict verdict() {
            List<String> warnings = warnings();
            return trouble()
                    .map(why ->
                            new SigningVerdict(false, "NOT SIGNING: " + why.brief(), why.cause(), why.next(), warnings))
                    .orElseGet(() -> new SigningVerdict(true, signing(), null, null, warnings));
        }

        private Optional<NotReady> trouble() {
            Optional<NotReady> own = report.ready()
                    ? Optional.empty()
                    : Optional.of(new NotReady(String.valueOf(report.cause()), String.valueOf(report.next())));
            boolean led = report.leader() != null;
            if (!led && otherLeader.isEmpty()) {
                return own.or(() -> Optional.of(new NotReady("no leader", "ask again in a moment")));
            }
            // What this member lacks is not what the cluster lacks, as long as the others sign.
            boolean proven = !chains.isEmpty() && chains.stream().allMatch(this::isSigned);
            if (own.isPresent() && !proven) {
                return chains.stream()
                        .flatMap(chain -> lost(chain).stream())
                        .findFirst()
                        .or(() -> own);
            }
            if (chains.isEmpty() && links.isEmpty()) {
                return Optional.of(NO_LINK);
            }
            return chains.stream()
                    // Without a leader, this member's ledger is old.
                    .flatMap(chain -> (led ? ofKey(chain) : Optional.<NotReady>empty())
                            .or(() -> lost(chain)).or(() -> notAsked(chain)).stream())
                    .findFirst();
        }

        /**
         * A chain on which no key is enrolled is a mistyped id, or not set up yet, if only a minority has it, or if its
         * key is signing on another chain: nobody waits for it.
         */
        private boolean isOfCluster(String chain) {
            if (enrolled(chain).findAny().isPresent()) {
                return true;
            }
            boolean signsElsewhere = answering.stream()
                    .flatMap(member -> member.facts().keys().stream())
                    .filter(key -> key.chainId().equals(chain))
                    .anyMatch(key -> report.keys().stream()
                            .anyMatch(other -> other.publicKey().equals(key.publicKey()) && isSigned(other.chainId())));
            if (signsElsewhere && links(chain).noneMatch(MemberLink::admitted)) {
                return false;
            }
            long having =
                    answering.stream().filter(member -> has(member, chain)).count();
            long able = answering.stream()
                    .filter(member ->
                            !member.facts().keys().isEmpty() || !links(member).isEmpty())
                    .count();
            return 2 * having > able;
        }

        private static List<MemberFacts.Link> links(ClusterReport.Member member) {
            return member.facts().links() == null ? List.of() : member.facts().links();
        }

        private static boolean has(ClusterReport.Member member, String chain) {
            return member.facts().keys().stream().anyMatch(key -> key.chainId().equals(chain))
                    || links(member).stream().anyMatch(link -> link.chainId().equals(chain));
        }

        /** The enrolled keys of a chain that are in use. A sealed one that no member has any more is done with. */
        private Stream<LedgerReport.Key> enrolled(String chain) {
            // Members of older versions do not report unused keys.
            List<UnusedKey> unused = report.unusedKeys() == null ? List.of() : report.unusedKeys();
            return report.keys().stream()
                    .filter(key -> key.chainId().equals(chain))
                    .filter(key -> unused.stream()
                            .noneMatch(one -> one.chainId().equals(chain)
                                    && one.publicKey().equals(key.publicKey())))
                    .filter(key -> !key.state().equals(LedgerReport.Key.SEALED) || isHeld(key));
        }

        private boolean isHeld(LedgerReport.Key key) {
            return answering.stream()
                    .flatMap(member -> member.facts().keys().stream())
                    .anyMatch(one -> one.chainId().equals(key.chainId())
                            && one.publicKey().equals(key.publicKey()));
        }

        private Stream<MemberLink> links(String chain) {
            return links.stream().filter(seen -> seen.link().chainId().equals(chain));
        }

        private boolean isSigned(String chain) {
            return links(chain).anyMatch(seen -> seen.admitted() && seen.signedWithin(QUIET_MS) && !seen.refuses());
        }

        private Optional<NotReady> ofKey(String chain) {
            if (enrolled(chain).findAny().isEmpty()) {
                NotReady plain =
                        NotReady.notEnrolled(chain, "raftkms state import (or state init) -c FILE --chain-id " + chain);
                if (plain.cause().equals(report.cause())) {
                    // The member knows which command its home allows.
                    return Optional.of(new NotReady(report.cause(), report.next()));
                }
                boolean another = report.keys().stream()
                        .anyMatch(key ->
                                key.chainId().equals(chain) && !key.state().equals(LedgerReport.Key.SEALED));
                return Optional.of(
                        another
                                ? new NotReady(
                                        "no member that answers has the key that is enrolled on chain " + chain,
                                        "put it in its place and run raftkms reload -c FILE")
                                : plain);
            }
            return enrolled(chain)
                    .map(NotReady::ofState)
                    .flatMap(Optional::stream)
                    .findFirst();
        }

        private Optional<NotReady> lost(String chain) {
            return unanswered(chain)
                    .or(() -> links(chain)
                            .filter(MemberLink::refuses)
                            .filter(seen -> !isSigned(chain))
                            .findFirst()
                            .map(seen -> refused(chain, seen)));
        }

        private Optional<NotReady> unanswered(String chain) {
            List<MemberLink> unanswered =
                    links(chain).filter(MemberLink::unanswered).toList();
            long failures = unanswered.stream()
                    .mapToLong(seen -> seen.link().answers().failures())
                    .sum();
            return unanswered.stream()
                    .filter(seen -> failures >= LOST)
                    .min(Comparator.comparing(seen -> seen.link().answers().failedMs()))
                    .filter(last -> links(chain)
                            .noneMatch(seen ->
                                    seen.signedWithin(last.link().answers().failedMs())))
                    .map(last -> new NotReady(
                            "votes of " + chain + " get no answer: "
                                    + last.link().answers().reason(),
                            "raftkms doctor -c FILE on each member; the leader's log says more"));
        }

        /** The node gets every refusal as a sentence that ends with what helps, if a command does. */
        private NotReady refused(String chain, MemberLink seen) {
            String reason = String.valueOf(seen.link().answers().reason());
            String all = "every vote of " + chain + " is refused: ";
            long asked = height(seen.link().lastAsked());
            Optional<LedgerReport.Mark> mark =
                    enrolled(chain).map(LedgerReport.Key::mark).findFirst();
            if (mark.isPresent() && asked >= 0 && asked <= mark.get().height() && reason.contains("regression")) {
                return new NotReady(
                        all + "the node asks for height " + asked + ", and heights up to "
                                + mark.get().height() + " may have been signed",
                        "let the node catch up with the chain; it is signed for again above that height");
            }
            if (reason.contains("state raise")) {
                return new NotReady(
                        all + reason.replaceFirst(";.*", ""),
                        "if the chain really is there, raftkms state raise -c FILE --chain-id " + chain + " --height "
                                + asked);
            }
            int help = reason.lastIndexOf("; ");
            return help < 0 || reason.startsWith("; asked for ", help)
                    ? new NotReady(all + reason, helpWith(reason, seen))
                    : new NotReady(
                            all + reason.substring(0, help),
                            reason.substring(help + 2).replaceFirst("^run: ", ""));
        }

        private static String helpWith(String reason, MemberLink seen) {
            if (reason.startsWith("this link signs on chain ")) {
                return "correct the chain id in raftkms.toml, or the address of the node, and run raftkms reload -c"
                        + " FILE";
            }
            if (reason.contains("max_height")) {
                return "raise or remove max_height in raftkms.toml if the chain goes on, and run raftkms reload -c FILE";
            }
            if (reason.startsWith("conflicting")) {
                return "raftkms audit conflicts -c FILE names the node that asked; look for a second node with the key";
            }
            return "the log of " + seen.holder() + " has each refusal";
        }

        private Optional<NotReady> notAsked(String chain) {
            Optional<MemberLink> admitted = links(chain)
                    .filter(MemberLink::admitted)
                    // Members of older versions do not report what became of requests.
                    .max(Comparator.comparing(seen -> seen.link().answers() == null || seen.signedWithin(QUIET_MS)));
            if (admitted.isPresent()) {
                MemberFacts.Link link = admitted.get().link();
                boolean arrived = TimeUnit.SECONDS.toMillis(link.sinceSeconds()) < JUST_NOW_MS;
                return link.answers() == null || arrived || admitted.get().signedWithin(QUIET_MS)
                        ? Optional.empty()
                        : Optional.of(new NotReady(
                                "the node of " + chain + " is connected, but asks for no votes",
                                "see in its /status whether it is catching_up, and whether its validator is active"));
            }
            String nobody = "no node of " + chain + " asks for signatures";
            if (links(chain).findAny().isEmpty()) {
                return relays.stream()
                        .filter(relay -> relay.links().stream()
                                .anyMatch(link -> link.chainId().equals(chain)))
                        .findFirst()
                        .map(relay -> new NotReady(
                                nobody + ": " + silence(relay),
                                "start it there, or open the members' peer ports to it"))
                        .or(() -> links.isEmpty() ? Optional.of(NO_LINK) : Optional.empty());
            }
            boolean hangs = links(chain)
                    .map(seen -> seen.link().lastError())
                    .anyMatch(error -> error != null && error.startsWith("no data from the validator node"));
            if (hangs && links(chain).anyMatch(MemberLink::connected)) {
                return Optional.of(new NotReady(
                        nobody + ": it takes connections and sends nothing", "see whether the node's process hangs"));
            }
            if (links(chain).anyMatch(MemberLink::connected)) {
                return Optional.of(elsewhere(nobody));
            }
            String error = links(chain)
                    .map(seen -> seen.link().lastError())
                    .filter(Objects::nonNull)
                    .findFirst()
                    .map(text -> " (" + text + ")")
                    .orElse("");
            return Optional.of(new NotReady(nobody + error, "start the node, or check its priv_validator_laddr"));
        }

        private static String silence(Relay relay) {
            return "relay " + relay.name() + " at " + relay.address() + " has not been heard for "
                    + TimeUnit.MILLISECONDS.toSeconds(relay.heardMs()) + " s";
        }

        /** The node takes connections, so it runs. It serves one signer at a time. */
        private NotReady elsewhere(String nobody) {
            String silent = report.members().stream()
                    .filter(member -> member.facts() == null)
                    .map(ClusterReport.Member::name)
                    .collect(Collectors.joining(", "));
            return silent.isEmpty()
                    ? new NotReady(
                            nobody + ", though it runs: another signer may serve it",
                            "stop any other signer of this node for good, such as an old tmkms; if there is none,"
                                    + " restart the node")
                    : new NotReady(
                            nobody + ", though it runs: it may still wait for " + silent + ", without an answer here",
                            "wait some seconds; if this stays, restart the node");
        }

        private String signing() {
            List<String> positions = chains.stream()
                    .filter(chain -> links(chain).findAny().isPresent())
                    .flatMap(chain -> enrolled(chain)
                            .filter(key -> !key.state().equals(LedgerReport.Key.SEALED))
                            .map(key -> chain + position(key, chain)))
                    .toList();
            if (positions.isEmpty()) {
                return "SIGNING";
            }
            int more = positions.size() - MOST_CHAINS;
            return "SIGNING: " + positions.stream().limit(MOST_CHAINS).collect(Collectors.joining(", "))
                    + (more > 0 ? " and " + more + " more" : "");
        }

        /**
         * A mark at the end of a height comes from an enrolment or import: nothing was signed here since. A member that
         * is cut off has an old ledger, and the links of the others know better.
         */
        private String position(LedgerReport.Key key, String chain) {
            LedgerReport.Mark mark = key.mark();
            Optional<String> newer = links(chain)
                    .filter(seen -> seen.signedWithin(QUIET_MS))
                    .map(seen -> seen.link().lastAsked())
                    .filter(asked -> height(asked) > mark.height() + 1)
                    .max(Comparator.comparing(Judge::height));
            if (newer.isPresent()) {
                return " at " + newer.get();
            }
            if (key.unconfirmed() != null && mark.round() == Integer.MAX_VALUE) {
                return " once the chain has confirmed the mark " + mark.height();
            }
            return mark.round() == Integer.MAX_VALUE
                    ? " from height " + (mark.height() + 1)
                    : " at " + mark.height() + "/" + mark.round() + "/" + mark.step();
        }

        private static long height(String position) {
            Matcher parts = HEIGHT.matcher(position == null ? "" : position);
            return parts.matches() ? Long.parseLong(parts.group(1)) : -1;
        }

        private static boolean canSign(ClusterReport.Member member, LedgerReport.Key key) {
            return member.role().equals("listener")
                    || member.witness()
                    || member.facts().keys().contains(new MemberFacts.Key(key.chainId(), key.publicKey(), true));
        }

        private List<String> warnings() {
            List<String> warnings = new ArrayList<>();
            Optional<String> leader = Optional.ofNullable(report.leader()).or(() -> otherLeader);
            for (ClusterReport.Member member : answering) {
                if (leader.isPresent() && "".equals(member.facts().follows())) {
                    warnings.add("member " + member.name() + " runs, but hears no leader, while " + leader.get()
                            + " leads: the Raft port of " + member.address()
                            + " must be open to the others, and theirs to it");
                }
                Set<String> strange = new HashSet<>();
                member.facts().keys().stream()
                        .map(MemberFacts.Key::chainId)
                        .filter(chain -> !chains.contains(chain) && strange.add(chain))
                        .forEach(chain -> warnings.add("member " + member.name() + ": no key is enrolled on chain "
                                + chain + "; if the id is mistyped, correct it in its raftkms.toml and run raftkms"
                                + " reload -c FILE there"));
                chains.stream()
                        .flatMap(this::enrolled)
                        .filter(key -> strange.isEmpty()
                                && !key.state().equals(LedgerReport.Key.SEALED)
                                && !canSign(member, key))
                        .forEach(key -> warnings.add("member " + member.name() + " cannot sign for chain "
                                + key.chainId() + ": it lacks the enrolled key, or the key does not work; raftkms"
                                + " doctor -c FILE there says more"));
            }
            for (Relay relay : relays) {
                if (relay.reachable()) {
                    relay.warnings().forEach(warning -> warnings.add("relay " + relay.name() + ": " + warning));
                } else {
                    warnings.add(silence(relay));
                }
            }
            links.stream()
                    .filter(seen ->
                            seen.signedWithin(QUIET_MS) && seen.link().answers().late() >= LOST)
                    .forEach(seen -> warnings.add("the last "
                            + seen.link().answers().late() + " signatures for node "
                            + seen.link().validator() + " took more than a second each, and may have missed their"
                            + " blocks: raftkms doctor -c FILE on the leader measures its disk"));
            links.stream()
                    .filter(MemberLink::refuses)
                    .filter(seen -> isSigned(seen.link().chainId()))
                    .forEach(seen -> warnings.add(seen.holder() + " refuses the votes of node "
                            + seen.link().validator() + ", while another node's are signed: "
                            + seen.link().answers().reason()));
            warnings.addAll(SiteWarnings.of(report));
            return List.copyOf(warnings);
        }
    }
}
