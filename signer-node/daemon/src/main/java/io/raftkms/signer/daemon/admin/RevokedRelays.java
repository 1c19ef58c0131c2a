package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.admin.api.RevokeReport;
import io.raftkms.signer.admin.api.RevokeRequest;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.calls.RelayNames;
import io.raftkms.signer.daemon.status.ClusterView;
import io.raftkms.signer.signing.peer.PeerService;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The names of relays that may not ask for anything, whichever certificate they have. The list only grows, and is kept
 * in {@code data/revoked-relays}, one name in each line. A member sends its list to every other one until that has
 * confirmed it, so a member that was away or is new has it within a second.
 */
public final class RevokedRelays implements PeerService<Set<String>, Boolean> {
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(RevokedRelays.class);

    private final ClusterMember member;
    private final Path file;
    private final Executor blocking;
    /** The list that each other member has confirmed since this one started. */
    private final Map<MemberId, Set<String>> confirmed = new ConcurrentHashMap<>();

    private final Optional<Problem> unreadable;
    private volatile Set<String> names = Set.of();
    private String lastFailure = "";

    /** @param blocking writes the file */
    public RevokedRelays(ClusterMember member, DataDirectory data, Executor blocking) {
        this.member = member;
        this.file = data.revokedRelays();
        this.blocking = blocking;
        Problem problem = null;
        try {
            names = RelayNames.parse(String.join("\n", SavedFile.lines(file)));
        } catch (NoSuchFileException _) {
            LOG.debug("no relay is revoked");
        } catch (IOException | IllegalArgumentException e) {
            problem = ProblemKind.DISK.seen(
                    "member " + member.self().name() + " serves no relay, because it cannot read " + file + " ("
                            + e.getMessage() + ")",
                    "Copy that file from another member, and restart this member");
            LOG.error("{}", problem);
        }
        unreadable = Optional.ofNullable(problem);
    }

    /** Why the relay of this name may not ask for anything here; empty if it may. */
    public Optional<String> whyBarred(String name) {
        return names.contains(name) ? Optional.of("relay " + name + " is revoked") : unreadable.map(Problem::toString);
    }

    public Optional<Problem> warning() {
        return unreadable;
    }

    CompletableFuture<RevokeReport> revoke(RevokeRequest request) {
        String name = request.name();
        if (name == null || !RelayIdentity.NAME.matcher(name).matches()) {
            throw new CommandException(
                    MessageCode.USAGE, "a relay name must be 1-32 lower-case letters, digits and hyphens");
        }
        return CompletableFuture.runAsync(() -> add(Set.of(name)), blocking)
                .thenCompose(_ -> tellOthers())
                .thenApply(_ -> {
                    Map<Boolean, List<String>> byOutcome = member.group().ids().stream()
                            .sorted(Comparator.comparing(MemberId::name))
                            .collect(Collectors.partitioningBy(
                                    id -> id.equals(member.self())
                                            || confirmed
                                                    .getOrDefault(id, Set.of())
                                                    .contains(name),
                                    Collectors.mapping(MemberId::name, Collectors.toList())));
                    return new RevokeReport(name, byOutcome.get(true), byOutcome.get(false));
                });
    }

    private synchronized void add(Set<String> more) {
        if (names.containsAll(more)) {
            return;
        }
        SortedSet<String> all = new TreeSet<>(names);
        all.addAll(more);
        if (unreadable.isPresent() || all.size() > RelayNames.MOST) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN,
                    unreadable
                            .map(Problem::toString)
                            .orElse(file + " already contains the maximum of " + RelayNames.MOST + " names"));
        }
        try {
            DurableFiles.replace(file, (String.join("\n", all) + "\n").getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN, "writing " + file + " failed: " + e.getMessage(), e);
        }
        more.stream().filter(name -> !names.contains(name)).forEach(name -> LOG.warn("relay {} is revoked", name));
        names = Set.copyOf(all);
    }

    /** Sends the list to the members that have not confirmed it; completes when each has answered or failed. */
    public CompletableFuture<Void> tellOthers() {
        Set<String> now = names;
        return CompletableFuture.allOf(member.group().ids().stream()
                .filter(id -> !id.equals(member.self())
                        && !confirmed.getOrDefault(id, Set.of()).containsAll(now))
                .map(id -> tell(id, now))
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> tell(MemberId other, Set<String> list) {
        return PeerCalls.REVOKED_RELAYS
                .ask(member, other, list, ClusterView.PEER_ANSWER)
                .handle((stored, failure) -> {
                    if (failure == null && stored) {
                        confirmed.merge(other, list, BinaryOperator.maxBy(Comparator.comparing(Set::size)));
                    }
                    return null;
                });
    }

    @Override
    public CompletableFuture<Boolean> answer(MemberId caller, Set<String> list) {
        return CompletableFuture.supplyAsync(() -> addFrom(caller, list), blocking);
    }

    /** The caller repeats its list every second, so the same failure is logged only once. */
    private synchronized boolean addFrom(MemberId caller, Set<String> list) {
        try {
            add(list);
            lastFailure = "";
            return true;
        } catch (CommandException failed) {
            String why = failed.failures().getFirst().detail();
            if (!why.equals(lastFailure)) {
                LOG.error("cannot store the revoked relays that member {} has sent: {}", caller.name(), why);
            }
            lastFailure = why;
            return false;
        }
    }
}
