package io.raftkms.signer.signing.threshold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftkms.signer.signing.keys.KeyCondition;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Call;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The table in the class comment of {@link VerifiedKey}. */
@Timeout(60)
class KeyConditionTest {
    private static final Duration SHORT = Duration.ofMillis(600);

    @AutoClose
    private ShareHolders members;

    private VerifiedKey key;

    @BeforeEach
    void twoOfThree(@TempDir Path directory) throws Exception {
        members = new ShareHolders(directory, 2, 3);
        key = members.get("a").own;
    }

    @Test
    void idleKeyIsCheckedWithoutNoncesOrSignatures() {
        List<Call> calls = new CopyOnWriteArrayList<>();
        members.network = (from, to, call, deliver) -> {
            calls.add(call);
            return deliver.get();
        };

        members.get("a").keys.checked().join();

        assertThat(checked()).isEqualTo(KeyCondition.USABLE);
        assertThat(calls)
                .hasSize(2)
                .allMatch(call -> call.hasOffer() && call.getOffer().getCount() == 0);
    }

    @Test
    void keyWithoutPartnersIsUnusableButSignsAsSoonAsTheyAreBack() {
        members.network = (from, to, call, deliver) -> CompletableFuture.failedFuture(new IOException("refused"));
        assertThat(checked()).isEqualTo(KeyCondition.UNUSABLE);

        members.network = ShareHolders.SOUND;
        ByteString vote = members.reserved(5);

        assertThat(key.takesRequests()).isTrue();
        assertThat(members.verifies(vote, key.sign(vote, ShareHolders.LIMIT))).isTrue();
        assertThat(key.report().condition()).isEqualTo(KeyCondition.USABLE);
    }

    @Test
    void selfTestThatTimesOutChangesNothing() {
        assertThat(checked()).isEqualTo(KeyCondition.USABLE);
        hangOnSignatures();

        assertThat(key.selfTest(SHORT).join().condition()).isEqualTo(KeyCondition.USABLE);
        assertThat(key.takesRequests()).isTrue();
    }

    @Test
    void voteAndSelfTestThatTimeOutMakeTheKeyUnusableUntilItSignsAgain() {
        assertThat(checked()).isEqualTo(KeyCondition.USABLE);
        hangOnSignatures();

        assertThatThrownBy(key.sign(members.reserved(5), SHORT)::join).isNotNull();

        assertThat(key.report().condition()).as("the vote alone").isEqualTo(KeyCondition.USABLE);
        assertThat(key.needsSignature()).isTrue();
        assertThat(key.selfTest(SHORT).join().condition()).isEqualTo(KeyCondition.UNUSABLE);
        assertThat(checked()).as("although the partners respond").isEqualTo(KeyCondition.UNUSABLE);
        await().until(key::takesRequests);
        members.network = ShareHolders.SOUND;
        assertThat(key.selfTest(ShareHolders.LIMIT).join().condition()).isEqualTo(KeyCondition.USABLE);
    }

    @Test
    void refusedVoteLeavesTheDecisionToASelfTest() {
        assertThat(checked()).isEqualTo(KeyCondition.USABLE);
        members.network = (from, to, call, deliver) -> deliver.get()
                .thenApply(reply ->
                        call.hasSign() ? reply.toBuilder().setRefusal("no").build() : reply);

        assertThatThrownBy(key.sign(members.reserved(5), ShareHolders.LIMIT)::join)
                .hasCauseInstanceOf(KeyUnusableException.class);

        assertThat(key.report().condition()).isEqualTo(KeyCondition.USABLE);
        assertThat(key.needsSignature()).isTrue();
        assertThat(key.selfTest(ShareHolders.LIMIT).join().condition()).isEqualTo(KeyCondition.UNUSABLE);
        assertThat(checked()).isEqualTo(KeyCondition.UNUSABLE);
    }

    private void hangOnSignatures() {
        members.network = (from, to, call, deliver) -> call.hasSign() ? new CompletableFuture<>() : deliver.get();
    }

    private KeyCondition checked() {
        return key.check(ShareHolders.LIMIT).join().condition();
    }
}
