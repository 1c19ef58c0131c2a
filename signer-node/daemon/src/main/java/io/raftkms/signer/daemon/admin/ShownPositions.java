package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.ChainOrigin;
import io.raftkms.signer.admin.api.HorcruxCosigners;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Remembers the highest {@link ShownPosition} of each key. The Raft log has no entry for a key that is not enrolled, so
 * each member keeps a file. A position goes to every member that answers, and a plan asks all of them. Both need a majority,
 * so they meet in one member. A member of 0.3.1 answers, but keeps nothing.
 *
 * <p>A {@link ChainOrigin} names a file on one host, so only that member keeps it. The others get it when they ask.
 */
@NullMarked
public final class ShownPositions implements RouteGroup, PeerService<OfKey, OfKey> {
    public static final String FILE = "shown.json";

    private static final Duration ANSWER = Duration.ofSeconds(2);

    private final ClusterMember member;
    private final Path file;
    private final Executor blocking;

    public ShownPositions(ClusterMember member, Path dataDirectory, Executor blocking) {
        this.member = member;
        this.file = dataDirectory.resolve(FILE);
        this.blocking = blocking;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.post(router, AdminRoute.SHOW_POSITION, this::exchange);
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
                    .thenApply(all -> highestOfMajority(
                            own, replies.stream().map(CompletableFuture::join).toList()));
        });
    }

    /**
     * What is known about the cosigners, if Horcrux is the key's current old signer.
     *
     * @param all the result of {@link #exchange}
     */
    Optional<HorcruxCosigners> horcrux(OfKey all) {
        KeyId key = new KeyId(all.chainId(), ConsensusPublicKey.ofHex(all.publicKey()));
        return Optional.ofNullable(all.origin())
                .map(ChainOrigin::horcruxKey)
                .filter(any -> member.ledger().key(key).isEmpty())
                .map(any -> new HorcruxCosigners(List.of(), 0));
    }

    private CompletableFuture<Optional<OfKey>> ask(MemberId voter, OfKey own) {
        if (voter.equals(member.self())) {
            return CompletableFuture.completedFuture(Optional.of(own));
        }
        // A member of 0.3.1 replies with its facts.
        return PeerCalls.SHOWN_POSITION
                .ask(member, voter, own.from(null), ANSWER)
                .handle((reply, failure) -> Optional.ofNullable(UnreadableException.caused(failure) ? own : reply));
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
                one.origin() == null ? other.origin() : one.origin());
    }

    private synchronized OfKey keep(OfKey offered) {
        try {
            List<OfKey> all = new ArrayList<>();
            if (!Files.notExists(file)) {
                all.addAll(List.of(Json.LENIENT.readValue(Files.readAllBytes(file), OfKey[].class)));
            }
            OfKey highest = higher(
                    offered, all.stream().filter(offered::isSameKey).findFirst().orElse(offered));
            if ((highest.highest() != null || highest.origin() != null) && !all.contains(highest)) {
                all.removeIf(offered::isSameKey);
                all.add(highest);
                DurableFiles.replace(file, Json.LENIENT.writeValueAsBytes(all));
            }
            return highest;
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_UNREADABLE,
                    file + " cannot be read or written, and it records how far other signers have signed",
                    "Check the file's owner and the free space. If it is damaged, delete it, and give the old signer's"
                            + " newest state file to the takeover.");
        }
    }
}
