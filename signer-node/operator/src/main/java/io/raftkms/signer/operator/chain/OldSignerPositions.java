package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.signer.admin.api.ChainOrigin;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.ShownPosition.OfKey;
import io.raftkms.signer.admin.api.SignerFile;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.marks.origin.SignedHeights;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Tells the cluster what an old signer's directory says about a key: how far it has signed, and for which nodes. The
 * directory may be gone at the takeover.
 */
@NullMarked
final class OldSignerPositions {
    private OldSignerPositions() {}

    static void show(CommandRun run, KeyId key, OldSigner signer) {
        Optional<ShownPosition> highest = ShownPosition.highest(signer.statePlaces(key.chainId()).stream()
                .filter(Files::isRegularFile)
                .flatMap(file -> read(run, file, key).stream()));
        OfKey found = OfKey.of(key, highest).from(signer.origin(key.chainId()));
        if (!run.dryRun() && exchange(run, found).isEmpty() && highest.isPresent()) {
            run.say("warning: this member is too old to remember that " + key.chainId() + " was signed up to "
                    + highest.get().at() + ". If the chain is below that, take it over with --state");
        }
    }

    /** Empty if no member has imported the chain. */
    static Optional<ChainOrigin> origin(CommandRun run, KeyId key) {
        run.connection().awaitAnyLeader();
        return exchange(run, OfKey.of(key, Optional.empty())).flatMap(HorcruxImports::origin);
    }

    /** Empty if the member runs 0.3.1. */
    private static Optional<OfKey> exchange(CommandRun run, OfKey offered) {
        try {
            return Optional.of(run.connection().call(AdminRoute.SHOW_POSITION, offered));
        } catch (CommandException failed) {
            if (failed.failures().getFirst().code() != MessageCode.MEMBER_TOO_OLD) {
                throw failed;
            }
            return Optional.empty();
        }
    }

    private static Optional<ShownPosition> read(CommandRun run, Path file, KeyId key) {
        try (InputStream in = Files.newInputStream(file)) {
            if (file.endsWith(SignedHeights.FILE)) {
                return SignedHeights.in(file.getParent()).passed(key).map(at -> ShownPosition.of(at, file));
            }
            Optional<ShownPosition> position = ShownPosition.in(
                    new SignerFile(file.toString(), in.readNBytes(FileKind.STATE.maxBytes() + 1)), key);
            if (position.isEmpty()) {
                run.say("warning: " + file + " is damaged, or of another key, so it cannot bound the key's mark");
            }
            return position;
        } catch (IOException e) {
            throw Text.notRead(file, e);
        }
    }
}
