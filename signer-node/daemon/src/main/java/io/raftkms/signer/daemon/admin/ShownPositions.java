package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.ChainOrigin;
import io.raftkms.signer.admin.api.HorcruxCosigners;
import io.raftkms.signer.admin.api.HorcruxHistory;
import io.raftkms.signer.admin.api.HorcruxReport;
import io.raftkms.signer.admin.api.HorcruxRequest;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.ShownPosition.OfKey;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.io.Json;
import io.raftkms.signer.signing.peer.PeerService;
import io.raftkms.signer.signing.peer.UnreadableException;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import tools.jackson.core.JacksonException;

/**
 * Remembers the highest {@link ShownPosition} of each key. The Raft log has no entry for a key that is not enrolled, so
 * each member keeps a file. A position goes to every member that answers, and a plan asks all of them. Both need a majority,
 * so they meet in one member. A member of 0.3.1 answers, but keeps nothing.
 *
 * <p>A {@link ChainOrigin} names a file on one host, so only that member keeps it. The others get it when they ask.
 * The {@link HorcruxHistory} goes to every member, like a position.
 */
@NullMarked
public final class ShownPositions implements RouteGroup, PeerService<OfKey, OfKey> {
    public static final String FILE = "shown.json";

    private static final Duration ANSWER = Duration.ofSeconds(2);

    private final ClusterMember member;
    private final Path file;
    private final Executor blocking;
    private final Clock clock;

    public ShownPositions(ClusterMember member, Path dataDirectory, Executor blocking, Clock clock) {
        this.member = member;
        this.file = dataDirectory.resolve(FILE);
        this.blocking = blocking;
        this.clock = clock;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.SHOW_POSITION, this::exchange);
        AdminRoutes.post(router, AdminRoute.HORCRUX, this::note);
    }

    @Override
    public CompletableFuture<OfKey> answer(MemberId caller, OfKey offered) {
        return CompletableFuture.supplyAsync(() -> keep(offered), blocking);
    }

    /** Passes a position on, and gives the highest that any member has. Fails with {@code NO_LEADER} without a majority. */
    CompletableFuture<OfKey> exchange(OfKey offered) {
        return answer(member.self(), offered).thenCompose(own -> {
            List<CompletableFuture<Optional<OfKey>>> replies = member.group().voters().stream()
                    .map(voter -> ask(voter, own))
                    .toList();
            return CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new))
                    .thenApply(_ -> highestOfMajority(
                            own, replies.stream().map(CompletableFuture::join).toList()));
        });
    }

    /**
     * What is known about the cosigners, if Horcrux is the key's current old signer.
     *
     * @param all the result of {@link #exchange}
     */
    Optional<HorcruxCosigners> horcrux(OfKey all) {
        return all.history().cosigners(stateOf(all), clock.instant());
    }

    /** Asks first, so that the new entry is newer than all that a majority has. */
    private CompletableFuture<HorcruxReport> note(HorcruxRequest request) {
        OfKey key = new OfKey(request.chainId(), request.publicKey(), null, null);
        Optional<KeyState> state = stateOf(key);
        return exchange(key)
                .thenCompose(all -> {
                    HorcruxHistory next = noted(request, all.history(), state);
                    return next.equals(all.history())
                            ? CompletableFuture.completedFuture(all)
                            : exchange(key.and(next));
                })
                .thenApply(all -> new HorcruxReport(
                        member.self().name(), all.history(), horcrux(all).orElse(null)));
    }

    private HorcruxHistory noted(HorcruxRequest request, HorcruxHistory history, Optional<KeyState> state) {
        String self = member.self().name();
        Instant now = clock.instant();
        if (state.isPresent() && !state.get().sealed()) {
            return history;
        }
        if (request.imported() != null) {
            return history.with(self, request.imported(), state, now);
        }
        HorcruxHistory.Check check = request.checked();
        if (check == null) {
            return history;
        }
        Optional<String> counted = history.leftBy(check.homeId(), state, now).filter(other -> !other.equals(self));
        if (check.left() && counted.isPresent()) {
            throw new CommandException(
                    MessageCode.OLD_SIGNER_HAS_KEY,
                    "member " + counted.get() + " has already reported this cosigner",
                    "Run the command for another cosigner, on that cosigner's host.");
        }
        return history.with(self, check, state, now);
    }

    private Optional<KeyState> stateOf(OfKey key) {
        return member.ledger()
                .key(Arguments.usage(() -> new KeyId(key.chainId(), ConsensusPublicKey.ofHex(key.publicKey()))));
    }

    /** An origin belongs to the member that keeps it. It is the only trace of an import by 0.4.0. */
    static OfKey withImportBy(String keeper, OfKey kept) {
        return kept.and(HorcruxHistory.ofOrigin(keeper, kept.origin()));
    }

    private CompletableFuture<Optional<OfKey>> ask(MemberId voter, OfKey own) {
        if (voter.equals(member.self())) {
            return CompletableFuture.completedFuture(Optional.of(own));
        }
        // A member of 0.3.1 replies with its facts.
        return PeerCalls.SHOWN_POSITION
                .ask(member, voter, own.from(null), ANSWER)
                .handle((reply, failure) -> UnreadableException.caused(failure)
                        ? Optional.of(own)
                        : Optional.ofNullable(reply).map(kept -> withImportBy(voter.name(), kept)));
    }

    /** @param replies of each voter; empty if it was silent */
    static OfKey highestOfMajority(OfKey own, List<Optional<OfKey>> replies) {
        List<OfKey> heard = replies.stream().flatMap(Optional::stream).toList();
        if (2 * heard.size() <= replies.size()) {
            throw new CommandException(
                    MessageCode.NO_LEADER,
                    "only " + heard.size() + " of " + replies.size() + " members said which state files of "
                            + own.chainId() + " they have seen");
        }
        return heard.stream().reduce(own, ShownPositions::higher);
    }

    /** The first origin counts. */
    private static OfKey higher(OfKey one, OfKey other) {
        Stream<ShownPosition> both =
                Stream.concat(Stream.ofNullable(one.highest()), Stream.ofNullable(other.highest()));
        return new OfKey(
                one.chainId(),
                one.publicKey(),
                ShownPosition.highest(both).orElse(null),
                one.origin() == null ? other.origin() : one.origin(),
                one.history().and(other.history()));
    }

    private synchronized OfKey keep(OfKey offered) {
        try {
            List<OfKey> all = new ArrayList<>();
            if (!Files.notExists(file)) {
                all.addAll(List.of(Json.LENIENT.readValue(Files.readAllBytes(file), OfKey[].class)));
            }
            OfKey kept = all.stream().filter(offered::isSameKey).findFirst().orElse(offered);
            String self = member.self().name();
            OfKey highest = higher(withImportBy(self, offered), withImportBy(self, kept));
            if ((highest.highest() != null || highest.origin() != null || highest.horcrux() != null)
                    && !all.contains(highest)) {
                all.removeIf(offered::isSameKey);
                all.add(highest);
                DurableFiles.replace(file, Json.LENIENT.writeValueAsBytes(all));
            }
            return highest;
        } catch (IOException | JacksonException _) {
            throw new CommandException(
                    MessageCode.FILE_UNREADABLE,
                    file + " cannot be read or written, and it records how far other signers have signed",
                    "Check the file's owner and the free space. If it is damaged, delete it, and give the old signer's"
                            + " newest state file to the takeover.");
        }
    }
}
