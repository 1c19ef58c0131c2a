package io.raftkms.signer.marks.origin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * A single member's own record, outside of {@code data/}, of how high each key may have signed. Nobody else knows it
 * when {@code data/} is lost. Heights are written some way ahead, so that the file changes every few minutes and still
 * covers every signature.
 *
 * @param format version of the file, 1
 * @param note for whoever opens the file
 * @param original what tells the member's {@code data/} from a copy of it; null if it is not known
 * @param restored the keys whose marks are from a copy of the home, and are not confirmed yet
 */
public record SignedHeights(
        int format,
        String note,
        List<Key> keys,
        String original,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<RestoredKey> restored) {
    public static final String FILE = "signed.json";

    private static final int FORMAT = 1;
    private static final long AHEAD = 100;

    /**
     * @param publicKey lower-case hex
     * @param height nothing was signed above it
     * @param sealed true if the key was handed over at this height, and may sign elsewhere since; else null
     */
    public record Key(String chainId, String publicKey, long height, Boolean sealed) {
        private boolean is(KeyId id) {
            return chainId.equals(id.chainId())
                    && publicKey.equals(id.publicKey().hex());
        }
    }

    public SignedHeights {
        keys = List.copyOf(keys);
        restored = restored == null ? List.of() : List.copyOf(restored);
    }

    private static SignedHeights of(List<Key> keys, String original, List<RestoredKey> restored) {
        return new SignedHeights(
                FORMAT,
                "raftkms writes here how high each key may have signed, in case that data/ is lost. Never edit or"
                        + " remove it.",
                keys,
                original,
                restored);
    }

    /**
     * Reads the file of a home; without keys if there is none.
     *
     * @throws IOException also if the file is damaged
     */
    public static SignedHeights in(Path home) throws IOException {
        return HomeOrigin.read(home.resolve(FILE), SignedHeights.class).orElse(of(List.of(), null, List.of()));
    }

    public void write(Path home) throws IOException {
        DurableFiles.replace(home.resolve(FILE), HomeOrigin.text(this).getBytes(StandardCharsets.UTF_8));
    }

    /** The height above which the key has signed nothing here; empty if it has never signed here. */
    OptionalLong of(KeyId id) {
        return keys.stream().filter(key -> key.is(id)).mapToLong(Key::height).findFirst();
    }

    /** A position that the key's mark has certainly passed here. */
    public Optional<HeightRoundStep> passed(KeyId id) {
        long height = of(id).orElse(0) - (isHandedOver(id) ? 0 : AHEAD) - 1;
        return height > 0 ? Optional.of(HeightRoundStep.endOf(height)) : Optional.empty();
    }

    public SignedHeights withOriginal(String now) {
        return of(keys, now, restored);
    }

    /**
     * Forgets the restored keys whose marks have been confirmed.
     *
     * @param copy whether this ledger is from a copy, so that all of its keys are restored
     */
    public SignedHeights withRestored(List<KeyState> ledger, boolean copy) {
        return of(
                keys,
                original,
                Stream.concat(restored.stream(), copy ? ledger.stream().map(RestoredKey::of) : Stream.empty())
                        .filter(key -> ledger.stream().anyMatch(key::appliesTo))
                        .distinct()
                        .toList());
    }

    /** Whether any key has signed on the chain. */
    public boolean hasSignedOn(String chainId) {
        return keys.stream().anyMatch(key -> key.chainId().equals(chainId));
    }

    /** Whether the key was handed to another signer or cluster. */
    boolean isHandedOver(KeyId id) {
        return keys.stream().anyMatch(key -> key.is(id) && key.sealed() != null);
    }

    /**
     * The height up to which the key has signed, if the ledger knows less: then {@code data/} is an older copy. Empty if
     * the ledger knows enough, or if an operator lowered the mark.
     */
    public OptionalLong beyond(KeyState state) {
        OptionalLong known = of(state.key());
        boolean older = known.isPresent()
                && state.lowering().isEmpty()
                && known.getAsLong() - AHEAD > state.mark().height();
        return older && !state.sealed() ? known : OptionalLong.empty();
    }

    /**
     * What the file has to say with these keys in the ledger; empty if it says so already. Other keys stay. No height
     * falls, unless an operator lowered the mark.
     */
    public Optional<SignedHeights> with(List<KeyState> ledger) {
        List<Key> next = new ArrayList<>(keys);
        for (KeyState state : ledger) {
            // What came with the enrolment was signed elsewhere, and the same file may bring it again.
            boolean signed = state.mark().compareTo(state.enrolment().mark()) > 0
                    || state.lowering().isPresent();
            if ((signed || state.sealed()) && !says(state)) {
                long mark = state.mark().height();
                next.removeIf(key -> key.is(state.key()));
                next.add(new Key(
                        state.key().chainId(),
                        state.key().publicKey().hex(),
                        state.sealed() ? mark : Math.addExact(mark, AHEAD),
                        state.sealed() ? true : null));
            }
        }
        return next.equals(keys) ? Optional.empty() : Optional.of(of(next, original, restored));
    }

    private boolean says(KeyState state) {
        long mark = state.mark().height();
        OptionalLong known = of(state.key());
        if (known.isEmpty() || state.sealed() != isHandedOver(state.key())) {
            return false;
        }
        long height = known.getAsLong();
        boolean mayFall = state.lowering().isPresent();
        return state.sealed() ? height == mark : height >= mark + AHEAD / 2 && (height <= mark + AHEAD || !mayFall);
    }
}
