package io.raftkms.signer.signing.threshold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;

/** Tries, as a dishonest member would, to get two signature shares from one pair of nonces. Returns what has worked. */
public final class NonceProbe implements Function<Path, List<String>> {
    @Override
    public List<String> apply(Path directory) {
        try (ShareHolders members = new ShareHolders(directory, 2, 3)) {
            return probe(members);
        } catch (KeyFaultException | IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<String> probe(ShareHolders members) throws KeyFaultException, IOException {
        List<String> found = new ArrayList<>();
        ByteString vote = members.reserved(1);
        Predicate<ByteString> answers = commitment ->
                !members.askB(ShareRule.subjectOf(vote), commitment).getValue().isEmpty();

        ByteString first = members.commitmentOfB();
        assertThat(answers.test(first)).as("the first answer").isTrue();
        if (answers.test(first)) {
            found.add("answers twice");
        }
        ByteString second = members.commitmentOfB();
        if (second.equals(first)) {
            found.add("offers twice");
        }
        members.get("b").restart();
        if (answers.test(second)) {
            found.add("answers after a restart");
        }
        ByteString third = members.commitmentOfB();
        members.clockAhead = ShareGiving.NONCE_LIFE;
        if (answers.test(third)) {
            found.add("answers after a resume");
        }

        List<ByteString> ofLeader = new CopyOnWriteArrayList<>();
        members.network = (from, to, call, deliver) -> {
            if (!call.hasSign()) {
                return deliver.get();
            }
            ofLeader.add(call.getSign().getCommitmentsOrThrow(1));
            return deliver.get()
                    .thenApply(reply -> reply.toBuilder()
                            .setValue(ByteString.copyFrom(new byte[32]))
                            .build());
        };
        assertThatThrownBy(members.get("a").sign(vote)::join).hasMessageContaining("invalid signature share");
        assertThat(ofLeader).hasSizeGreaterThan(1);
        if (Set.copyOf(ofLeader).size() < ofLeader.size()) {
            found.add("leader tries twice with one pair");
        }
        return found;
    }
}
