package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.ChainOrigin;
import io.raftkms.signer.admin.api.HorcruxHistory;
import io.raftkms.signer.admin.api.HorcruxRequest;
import io.raftkms.signer.admin.api.ShownPosition.OfKey;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.operator.keys.HorcruxConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Tells the cluster that a key comes from Horcrux, so that its takeover waits for a {@link HorcruxDeparture}. */
@NullMarked
final class HorcruxImports {
    private HorcruxImports() {}

    static void ofHome(CommandRun run, KeyId key, HorcruxChains horcrux) {
        ChainOrigin origin = horcrux.origin(key.chainId());
        send(run, key, origin.horcruxKey(), origin.horcruxHome(), horcrux.shardThreshold());
    }

    static void ofShard(CommandRun run, KeyId key, GivenKey shard) {
        Optional<Path> inHome = shard.file().filter(HorcruxImports::isInHome);
        send(
                run,
                key,
                inHome.map(Path::toString).orElse(null),
                inHome.map(Path::getParent).map(Path::toString).orElse(null),
                shard.threshold());
    }

    /** The origin for the steps of a takeover. It names Horcrux if any member has imported the key from there. */
    static Optional<ChainOrigin> origin(OfKey all) {
        Optional<ChainOrigin> origin = Optional.ofNullable(all.origin());
        if (origin.map(ChainOrigin::horcruxHome).isPresent()) {
            return origin;
        }
        Optional<String> keyFile = origin.map(ChainOrigin::horcruxKey);
        return all.history().imports().stream()
                .map(HorcruxHistory.Entry::seen)
                .filter(imported -> keyFile.isEmpty() || keyFile.get().equals(imported.keyFile()))
                .findFirst()
                .map(imported -> new ChainOrigin(
                        imported.keyFile() == null ? all.chainId() + "_shard.json" : imported.keyFile(),
                        origin.map(ChainOrigin::nodes).orElse(List.of()),
                        origin.filter(ChainOrigin::ofSeveralChains).isPresent(),
                        imported.likelyHome().orElse(null)))
                .or(() -> origin);
    }

    /** A copy of a shard often has a config.yaml beside it too, for the threshold. */
    private static boolean isInHome(Path shard) {
        return HorcruxConfiguration.thresholdBeside(shard).isPresent()
                && Files.isDirectory(shard.resolveSibling("state"));
    }

    private static void send(
            CommandRun run, KeyId key, @Nullable String keyFile, @Nullable String home, int threshold) {
        if (run.dryRun()) {
            return;
        }
        String configuration =
                run.connection().configuration().file().toAbsolutePath().toString();
        HorcruxHistory.Import imported = new HorcruxHistory.Import(keyFile, home, threshold, configuration);
        run.connection().awaitAnyLeader();
        try {
            run.connection().call(AdminRoute.HORCRUX, HorcruxRequest.of(key, imported));
        } catch (CommandException failed) {
            if (failed.failures().getFirst().code() != MessageCode.MEMBER_TOO_OLD) {
                throw failed;
            }
            run.say("warning: this member is too old to remember that " + key.chainId()
                    + " comes from Horcrux. Restart the member, and repeat the command");
        }
    }
}
