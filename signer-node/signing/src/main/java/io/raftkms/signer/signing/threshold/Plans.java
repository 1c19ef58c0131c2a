package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.raftkms.consensus.MemberId;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.signing.threshold.ShareRule.ShareRefusal;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Plan;
import io.raftkms.signer.signing.threshold.wire.ShareWire.PublicShare;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reshare;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Terms;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the plan of a {@link Resharing}. */
final class Plans {
    private static final long ENOUGH_GENERATIONS = 1_000_000;

    private Plans() {}

    /**
     * Returns the highest allowed generation. Without a limit, one member could exhaust the generation numbers. The
     * limit is the same on all members and increases by one every second, so a higher number always becomes available.
     * It also leaves room if the clock is not set.
     */
    static long highestGeneration(Clock clock) {
        return ENOUGH_GENERATIONS + Math.max(0, clock.instant().getEpochSecond());
    }

    /**
     * Returns the bytes that a dealer signs together with its commitments. The plan's maps are sorted, so the bytes are
     * the same on all members.
     */
    static ByteString context(Plan plan) {
        byte[] bytes = new byte[plan.getSerializedSize()];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.useDeterministicSerialization();
        try {
            plan.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteString.copyFrom(bytes);
    }

    /** The index of a receiver's new share; 0 if the plan has none. */
    static int index(Plan plan, MemberId receiver) {
        String id = receiver.toString();
        return plan.getTerms().containsHolders(id)
                ? plan.getTerms().getHoldersOrThrow(id).getIndex()
                : plan.getNewcomerIndicesOrDefault(id, 0);
    }

    static Set<Integer> holderIndices(Terms terms) {
        return terms.getHoldersMap().values().stream()
                .map(PublicShare::getIndex)
                .collect(Collectors.toSet());
    }

    static void requireWellFormed(Plan plan) {
        List<MemberId> receivers = receivers(plan.getTerms());
        long indices = receivers.stream()
                .map(receiver -> index(plan, receiver))
                .filter(index -> index >= 1 && index <= KeyShare.HIGHEST_INDEX)
                .distinct()
                .count();
        int threshold = plan.getTerms().getThreshold();
        ShareRefusal.unless(
                indices == receivers.size()
                        && threshold >= 2
                        && threshold <= indices
                        && plan.getGeneration() > Math.max(0, plan.getTerms().getBase()),
                "the resharing plan is invalid");
    }

    static Reshare.Builder step(Reshare.Step step, Plan plan) {
        return Reshare.newBuilder().setStep(step).setPlan(plan);
    }

    static List<MemberId> receivers(Terms terms) {
        return members(
                Stream.concat(terms.getHoldersMap().keySet().stream(), terms.getNewcomersMap().keySet().stream()));
    }

    static List<MemberId> members(Stream<String> ids) {
        return ids.sorted().map(MemberId::parse).toList();
    }

    static List<String> names(List<MemberId> members) {
        return members.stream().map(MemberId::name).sorted().toList();
    }

    static String describe(Plan plan, MemberId coordinator) {
        String purpose = plan.getPurpose().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        return "generation " + plan.getGeneration() + " (" + purpose + ", started by " + coordinator.name() + "): "
                + describe(plan.getTerms());
    }

    static String describe(Terms terms) {
        return "any " + terms.getThreshold() + " of "
                + receivers(terms).stream()
                        .map(one -> one.name() + (terms.containsNewcomers(one.toString()) ? " (new)" : ""))
                        .collect(Collectors.joining(", "));
    }
}
