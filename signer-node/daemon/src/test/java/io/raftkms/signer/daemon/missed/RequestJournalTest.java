package io.raftkms.signer.daemon.missed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.JournalPage;
import io.raftkms.signer.admin.api.MissReason;
import io.raftkms.signer.admin.api.Observations.Asked;
import io.raftkms.signer.admin.api.Observations.Delay;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.leader.SignatureResult;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RequestJournalTest {
    private long nanos;
    private final RequestJournal journal = RequestJournal.ofRelay("r", () -> nanos);

    @Test
    void requestAppearsWhileItWaitsAndAgainWithItsAnswer() {
        var open = ask("node");
        nanos += TimeUnit.SECONDS.toNanos(1);
        journal.tick();
        JournalPage first = journal.page(0, JournalPage.MOST_ENTRIES, Set.of());
        nanos += TimeUnit.SECONDS.toNanos(1);
        open.complete(signed());

        Asked waiting = first.requests().get(Requests.CHAIN).get(0);
        assertThat(waiting.code()).isEqualTo(Asked.WAITING);
        assertThat(journal.page(first.next(), JournalPage.MOST_ENTRIES, Set.of())
                        .requests()
                        .get(Requests.CHAIN))
                .containsExactly(waiting.until(2000, null, false));
    }

    @Test
    void readerThatWasAwayCatchesUpInPagesOfLimitedSize() {
        for (int i = 0; i < 10_000; i++) {
            ask("node").complete(signed());
        }
        long next = 0;
        for (int pages = 0; pages < 11; pages++) {
            JournalPage page = journal.page(next, JournalPage.MOST_ENTRIES, Set.of());
            assertThat(page.requests().get(Requests.CHAIN)).hasSizeBetween(1, JournalPage.MOST_ENTRIES);
            next = page.next();
        }
        assertThat(next).isEqualTo(10_000);
    }

    @Test
    void relaySpeaksOnlyPlainlyAndOnlyForItselfAndItsChains() {
        ask("node").complete(signed());
        ask("node\n").complete(signed());
        journal.took("other-1", MissReason.SLOW_DISK, TimeUnit.SECONDS.toNanos(1));
        JournalPage page = AdminJson.read(
                AdminJson.bytes(journal.page(0, JournalPage.MOST_ENTRIES, Set.of("other-1"))), JournalPage.class);

        JournalPage kept = page.ofRelay("r", Set.of(Requests.CHAIN));
        assertThat(kept.requests().get(Requests.CHAIN)).extracting(Asked::node).containsExactly("node");
        assertThat(kept.delays()).containsExactly(new Delay("relay r", "", "relay_silent", -1000, 0));
        assertThat(kept.admitted()).isEmpty();
        assertThat(page.ofRelay("r", Set.of()).requests()).isEmpty();
        assertThat(page.ofRelay("s", Set.of(Requests.CHAIN)).requests().get(Requests.CHAIN))
                .isEmpty();
    }

    private CompletableFuture<SignatureResult> ask(String node) {
        return journal.around(MissWorld.NEVER_ANSWERS)
                .sign(node, 1, MissWorld.KEY.publicKey(), Requests.request(Requests.prevote(5)), 0);
    }

    private static SignatureResult signed() {
        return new SignatureResult.Signed(ByteString.EMPTY, Requests.TIME, Optional.empty());
    }
}
