package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.admin.api.FileChain;
import io.raftkms.signer.admin.api.FileChainsReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Nothing;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.signing.peer.PeerService;
import io.vertx.ext.web.Router;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Collects the chains in the files of all voters with keys: {@link AdminRoute#FILE_CHAINS}. A definition replaces the settings
 * of every member, so {@code chain adopt} compares them first.
 */
public final class FileChains implements RouteGroup, PeerService<Nothing, FileChainsReport.Member> {
    private static final Duration ANSWER = Duration.ofSeconds(2);

    private final ClusterMember member;
    private final Path file;
    private final Executor blocking;

    /** @param file this member's configuration */
    public FileChains(ClusterMember member, Path file, Executor blocking) {
        this.member = member;
        this.file = file;
        this.blocking = blocking;
    }

    @Override
    public void addTo(Router router) {
        AdminRoutes.get(router, AdminRoute.FILE_CHAINS, this::ofAllMembers);
    }

    @Override
    public CompletableFuture<FileChainsReport.Member> answer(MemberId caller, Nothing request) {
        return CompletableFuture.supplyAsync(this::own, blocking);
    }

    private CompletableFuture<FileChainsReport> ofAllMembers() {
        List<CompletableFuture<FileChainsReport.Member>> asked = member.group().voters().stream()
                .filter(id -> !id.isWitness())
                .sorted(Comparator.comparing(MemberId::name))
                .map(this::ask)
                .toList();
        return CompletableFuture.allOf(asked.toArray(new CompletableFuture<?>[0]))
                .thenApply(_ -> new FileChainsReport(
                        asked.stream().map(CompletableFuture::join).toList()));
    }

    private CompletableFuture<FileChainsReport.Member> ask(MemberId id) {
        CompletableFuture<FileChainsReport.Member> asked = id.equals(member.self())
                ? answer(id, Nothing.NOTHING)
                : PeerCalls.FILE_CHAINS.ask(member, id, Nothing.NOTHING, ANSWER);
        return asked.handle(
                (reply, failure) -> new FileChainsReport.Member(id.name(), failure == null ? reply.chains() : null));
    }

    private FileChainsReport.Member own() {
        String name = member.self().name();
        if (!(ConfigurationFile.read(file) instanceof ConfigurationReading.Valid valid)) {
            return new FileChainsReport.Member(name, null);
        }
        Configuration read = valid.configuration();
        return new FileChainsReport.Member(
                name,
                read.chains().stream().map(chain -> FileChain.of(read, chain)).toList());
    }
}
